package org.quorate.operations.journal;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.model.Upid;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.io.TooLargeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Stores each record as JSON in a file named {@code KIND.SUBJECT.json}. */
final class RecordFiles {
  private static final Logger LOG = LoggerFactory.getLogger(RecordFiles.class);
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final String SUFFIX = ".json";

  private final Path persistent;
  private final Path untilReboot;

  /** The invalid files that were logged already. */
  private final Set<Path> reported = ConcurrentHashMap.newKeySet();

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
    boolean first = !Files.isDirectory(directory);
    uninterruptibly(
        () -> {
          DurableFile.write(directory, name(operation.kind(), operation.subject()), text);
          if (first) {
            DurableFile.sync(directory.resolve(".."));
          }
        });
  }

  void remove(OperationKind kind, String subject) throws IOException {
    delete(directory(kind).resolve(name(kind, subject)));
  }

  /** Deletes a file so that a power failure does not bring it back. */
  static void delete(Path file) throws IOException {
    if (Files.deleteIfExists(file)) {
      uninterruptibly(() -> DurableFile.sync(file.resolveSibling(".")));
    }
  }

  /** Empty if there is no such record. An invalid file is logged, ignored and kept. */
  Optional<Operation> read(OperationKind kind, String subject) throws IOException {
    Path file = directory(kind).resolve(name(kind, subject));
    try {
      return Optional.of(parse(kind, subject, JSON.readTree(ReadLimit.DEFAULT.readBytes(file))));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    } catch (JacksonException | IllegalArgumentException | TooLargeException invalid) {
      if (reported.add(file)) {
        LOG.warn("ignoring the invalid journal record {}: {}", file, invalid.getMessage());
      }
      return Optional.empty();
    }
  }

  private static Operation parse(OperationKind kind, String subject, JsonNode json) {
    Map<String, String> details = new TreeMap<>();
    json.required("details").forEachEntry((key, value) -> details.put(key, value.stringValue()));
    return new Operation(
        kind,
        subject,
        Optional.ofNullable(json.get("upid")).map(upid -> Upid.parse(upid.stringValue())),
        json.required("phase").stringValue(),
        json.required("allocated").valueStream().map(JsonNode::stringValue).toList(),
        details);
  }

  /** The records of a kind, sorted by subject. */
  List<Operation> list(OperationKind kind) throws IOException {
    Path directory = directory(kind);
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    List<Operation> records = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, name(kind, "*"))) {
      for (Path file : files) {
        String name = String.valueOf(file.getFileName());
        String subject = name.substring(kind.name().length() + 1, name.length() - SUFFIX.length());
        read(kind, subject).ifPresent(records::add);
      }
    }
    records.sort(Comparator.comparing(Operation::subject));
    return records;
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
