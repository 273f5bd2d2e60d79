package org.quorate.operations.journal;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.model.Upid;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.io.TooLargeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Stores each record as JSON in a file named {@code KIND.SUBJECT.json}. A record that the next
 * daemon can derive from other files is only held in memory.
 */
final class RecordFiles {
  private static final Logger LOG = LoggerFactory.getLogger(RecordFiles.class);
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final String SUFFIX = ".json";

  private final Path persistent;
  private final Path untilReboot;

  /** The invalid files that were logged already. */
  private final Set<Path> reported = ConcurrentHashMap.newKeySet();

  /** The records without a file, by ID; dropped when the record is written or removed. */
  private final Map<String, Operation> held = new ConcurrentHashMap<>();

  /** The marker files of 0.1.0 or 0.2.0 that are not deleted yet, by record ID. */
  private final Map<String, Path> markers = new ConcurrentHashMap<>();

  RecordFiles(Path persistent, Path untilReboot) {
    this.persistent = persistent;
    this.untilReboot = untilReboot;
  }

  private Path directory(OperationKind kind) {
    return switch (kind.lifetime()) {
      case PERSISTENT -> persistent;
      case UNTIL_REBOOT -> untilReboot;
    };
  }

  private static String name(OperationKind kind, String subject) {
    return kind.name() + "." + subject + SUFFIX;
  }

  void write(Operation operation) throws IOException {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("kind", operation.kind().name());
    fields.put("subject", operation.subject());
    operation.task().ifPresent(task -> fields.put("upid", task.toString()));
    fields.put("phase", operation.phase());
    fields.put("allocated", operation.allocated());
    fields.put("details", new TreeMap<>(operation.details()));
    String text = JSON.writeValueAsString(fields) + "\n";
    Path directory = directory(operation.kind());
    Path file = directory.resolve(name(operation.kind(), operation.subject()));
    switch (operation.kind().lifetime()) {
      case PERSISTENT -> writeDurably(directory, file, text);
      case UNTIL_REBOOT -> DurableFile.writeUnsynced(file, text);
    }
    held.remove(operation.id());
    deleteMarker(operation.id());
  }

  private static void writeDurably(Path directory, Path file, String text) throws IOException {
    boolean first = !Files.isDirectory(directory);
    uninterruptibly(() -> {
      DurableFile.write(file, text.getBytes(StandardCharsets.UTF_8));
      if (first) {
        DurableFile.sync(directory.resolve(".."));
      }
    });
  }

  /** Adds a record in memory. A record with a file takes precedence. */
  void hold(Operation operation) {
    held.put(operation.id(), operation);
  }

  /**
   * Replaces a marker file by a record. If that fails, as on a full disk, the record is held in
   * memory and the marker stays until the record is next written or removed.
   */
  void importMarker(Path marker, Operation operation) {
    hold(operation);
    markers.put(operation.id(), marker);
    try {
      // A record with a file is the result of an earlier import, and may have advanced since.
      write(read(operation.kind(), operation.subject()).orElse(operation));
    } catch (IOException failure) {
      LOG.warn(
          "cannot convert {} to a journal record yet: {}", marker, ErrorText.describe(failure));
    }
  }

  private void deleteMarker(String id) throws IOException {
    Path marker = markers.get(id);
    if (marker != null) {
      delete(marker);
      markers.remove(id);
    }
  }

  void remove(OperationKind kind, String subject) throws IOException {
    String id = kind.id(subject);
    deleteMarker(id);
    delete(directory(kind).resolve(name(kind, subject)));
    held.remove(id);
  }

  /** Deletes a file so that a power failure does not bring it back. */
  private static void delete(Path file) throws IOException {
    if (Files.deleteIfExists(file)) {
      uninterruptibly(() -> DurableFile.sync(file.resolveSibling(".")));
    }
  }

  /** Empty if there is no such record. An invalid file is logged, ignored and kept. */
  Optional<Operation> read(OperationKind kind, String subject) throws IOException {
    Optional<Operation> inMemory = Optional.ofNullable(held.get(kind.id(subject)));
    return readFile(kind, subject).or(() -> inMemory);
  }

  boolean mayHave(String id) {
    String name = id.replace('/', '.') + SUFFIX;
    return held.containsKey(id)
        || !Files.notExists(persistent.resolve(name))
        || !Files.notExists(untilReboot.resolve(name));
  }

  private Optional<Operation> readFile(OperationKind kind, String subject) throws IOException {
    Path file = directory(kind).resolve(name(kind, subject));
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(parse(kind, subject, JSON.readTree(ReadLimit.DEFAULT.readBytes(file))));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    } catch (JacksonException | IllegalArgumentException | TooLargeException invalid) {
      if (reported.add(file)) {
        LOG.warn("ignoring the invalid journal record {}: {}", file, ErrorText.describe(invalid));
      }
      return Optional.empty();
    }
  }

  private static Operation parse(OperationKind kind, String subject, JsonNode json) {
    Map<String, String> details = new TreeMap<>();
    json.required("details").forEachEntry((key, value) -> details.put(key, value.asString()));
    return new Operation(
        kind,
        subject,
        Optional.ofNullable(json.get("upid")).map(upid -> Upid.parse(upid.asString())),
        json.required("phase").asString(),
        json.required("allocated").valueStream().map(JsonNode::asString).toList(),
        details);
  }

  /** The records of a kind, sorted by subject. */
  List<Operation> list(OperationKind kind) throws IOException {
    return list(kind, names(kind));
  }

  /** The files of all kinds that have this one's lifetime. */
  List<String> names(OperationKind kind) throws IOException {
    List<String> names = new ArrayList<>();
    if (Files.isDirectory(directory(kind))) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory(kind))) {
        files.forEach(file -> names.add(String.valueOf(file.getFileName())));
      }
    }
    return names;
  }

  /** As {@link #list(OperationKind)}, given its {@link #names}. */
  List<Operation> list(OperationKind kind, List<String> names) throws IOException {
    if (names.isEmpty() && held.isEmpty()) {
      return List.of();
    }
    Set<String> subjects = new TreeSet<>();
    for (Operation operation : held.values()) {
      if (operation.kind().equals(kind)) {
        subjects.add(operation.subject());
      }
    }
    String prefix = kind.name() + ".";
    for (String name : names) {
      if (name.startsWith(prefix) && name.substring(prefix.length()).endsWith(SUFFIX)) {
        subjects.add(name.substring(prefix.length(), name.length() - SUFFIX.length()));
      }
    }
    List<Operation> records = new ArrayList<>();
    for (String subject : subjects) {
      read(kind, subject).ifPresent(records::add);
    }
    return records;
  }

  /** The files of a kind that {@link #list} leaves out because they are invalid. */
  List<Path> invalid(OperationKind kind) throws IOException {
    String prefix = kind.name() + ".";
    List<Path> invalid = new ArrayList<>();
    for (String name : names(kind)) {
      if (name.startsWith(prefix) && name.substring(prefix.length()).endsWith(SUFFIX)) {
        Path file = directory(kind).resolve(name);
        String subject = name.substring(prefix.length(), name.length() - SUFFIX.length());
        if (readFile(kind, subject).isEmpty() && reported.contains(file) && Files.exists(file)) {
          invalid.add(file);
        }
      }
    }
    return invalid;
  }

  private interface Write {
    void run() throws IOException;
  }

  /** Stopping a task interrupts its thread, which closes file channels; the write is repeated. */
  private static void uninterruptibly(Write write) throws IOException {
    boolean interrupted = false;
    try {
      while (true) {
        interrupted |= Thread.interrupted();
        try {
          write.run();
          return;
        } catch (ClosedByInterruptException again) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
