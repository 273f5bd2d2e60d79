package org.quorate.migration.replication.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.node.StorageContents;
import org.quorate.tree.replication.LocalData;

/**
 * The storage on which each volume of this node's replicas was first seen, one a line: {@code POINT
 * VOLUME STORAGE-IDENTITY MOUNT-POINT}. A volume of the same name on another one is no replica.
 *
 * @param directory that of the {@link ReplicaRecords}
 */
public record ReplicaOrigins(Path directory) {
  private static final String FILE = "origins";
  private static final Pattern LINE = Pattern.compile("(\\S+) (\\S+) (\\S+) (/\\P{Cntrl}*)");

  /** A volume of a recovery point. */
  public record Copy(String point, String volume) {}

  /** As in {@link StorageContents}. */
  public record Origin(String identity, Path mount) {
    /** What became of a volume from there, as far as its storage shows that. */
    public LocalData.State stateOn(StorageContents now) {
      if (now.isUnmounted(mount)) {
        return LocalData.State.UNAVAILABLE;
      }
      return now.identity().equals(Optional.of(identity))
          ? LocalData.State.PRESENT
          : LocalData.State.REPLACED;
    }
  }

  /** Damaged lines are skipped. */
  public Map<Copy, Origin> read() throws IOException {
    Map<Copy, Origin> origins = new HashMap<>();
    Path file = directory.resolve(FILE);
    if (Files.exists(file)) {
      new String(ReadLimit.DEFAULT.readBytes(file), StandardCharsets.UTF_8)
          .lines()
          .map(LINE::matcher)
          .filter(Matcher::matches)
          .forEach(line ->
              origins.put(
                  new Copy(line.group(1), line.group(2)),
                  new Origin(line.group(3), Path.of(line.group(4)))));
    }
    return origins;
  }

  public void write(Map<Copy, Origin> origins) throws IOException {
    StringBuilder text = new StringBuilder();
    origins.forEach((copy, origin) ->
        text.append(
            String.join(
                " ", copy.point(), copy.volume(), origin.identity(), origin.mount() + "\n")));
    DurableFile.write(directory, FILE, text.toString());
  }
}
