package org.quorate.datastore;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.datastore.format.ContentDigest;

/**
 * The writers for which the trash of earlier garbage collections waits. Losing a record only delays
 * the deletion, because the next collection takes that trash into its own generation.
 */
final class TrashGenerations {
  static final String DIRECTORY = ".generations";

  private final Path directory;
  private final Set<String> recorded = new HashSet<>();
  private final Set<String> released = new HashSet<>();

  private TrashGenerations(Path directory) {
    this.directory = directory;
  }

  /** Call it before the mark phase. */
  static TrashGenerations read(Datastore store, Writers writers) throws IOException {
    TrashGenerations all = new TrashGenerations(store.root().resolve(DIRECTORY));
    Map<String, List<String>> awaited = new HashMap<>();
    for (String generation : Directories.names(all.directory)) {
      if (!Directories.isUuid(generation)) {
        continue; // being written, or not the datastore's
      }
      Path file = all.directory.resolve(generation);
      String text = Directories.text(file).orElse("");
      List<String> names = text.lines().skip(1).toList();
      if (text.equals(encode(names))) {
        awaited.put(generation, names);
      } else {
        Files.deleteIfExists(file);
      }
    }
    // After the records, or a new record's writers would seem to have ended.
    List<String> running = names(writers.current());
    awaited.forEach((generation, names) -> {
      all.recorded.add(generation);
      if (Collections.disjoint(names, running)) {
        all.released.add(generation);
      }
    });
    return all;
  }

  /** The writers must have been listed after the generation's last rename. */
  static void record(Datastore store, String generation, List<RunningWriter> writers)
      throws IOException {
    FreeSpace.withReserve(
        store.root(),
        () ->
            Directories.replace(
                Directories.ensure(store.root().resolve(DIRECTORY)).resolve(generation),
                encode(names(writers))));
  }

  private static List<String> names(List<RunningWriter> writers) {
    return writers.stream().map(RunningWriter::name).toList();
  }

  /** With a checksum, because a damaged name would look like a writer that has ended. */
  private static String encode(List<String> names) {
    String lines = String.join("\n", names) + "\n";
    return ContentDigest.sha256(StandardCharsets.UTF_8.encode(lines)) + "\n" + lines;
  }

  boolean isRecorded(String generation) {
    return recorded.contains(generation);
  }

  /** Whether all its writers have ended. */
  boolean isReleased(String generation) {
    return released.contains(generation);
  }

  void forgetReleased() throws IOException {
    for (String generation : released) {
      Files.deleteIfExists(directory.resolve(generation));
    }
  }
}
