package org.quorate.operations.tasks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.DigestUtils;
import org.quorate.model.Upid;
import org.quorate.model.io.DurableFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files below /var/log/pve/tasks: one log per task, in a directory named after the last
 * hexadecimal digit of its start time; {@code index} and the older {@code index.1} for finished
 * tasks; {@code active} for running ones.
 */
public final class TaskFiles {
  /** About 2,500 tasks; two such files are kept, with the logs that they name. */
  public static final long MAX_INDEX_BYTES = 256 * 1024;

  /** NAME_MAX of Linux file systems. */
  private static final int MAX_NAME_BYTES = 255;

  private static final String INDEX = "index";
  private static final String OLD_INDEX = "index.1";
  private static final String ACTIVE = "active";

  private static final Logger LOG = LoggerFactory.getLogger(TaskFiles.class);

  private final Path directory;

  /** The lines of the last {@link #readNewest}, parsed. */
  private volatile Map<String, Optional<TaskRow>> newest = Map.of();

  TaskFiles(Path directory) {
    this.directory = directory;
  }

  /**
   * Creates the directory and denies access to the host's other accounts, since logs cover all
   * tenants.
   */
  void restrictAccess() throws IOException {
    Files.createDirectories(directory);
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-x---"));
  }

  TaskErrorCodes codes() {
    return new TaskErrorCodes(directory.resolve("quorate-codes"));
  }

  Path log(Upid upid) {
    String start = String.format("%08X", upid.startTime());
    Path parent = directory.resolve(start.substring(start.length() - 1));
    String name = upid.toString();
    if (name.length() <= MAX_NAME_BYTES && name.chars().allMatch(c -> c < 0x80)) {
      return parent.resolve(name);
    }
    // The user's name makes it too long for a file name, or the daemon's locale may not encode it.
    Path hashed = parent.resolve("UPID-" + DigestUtils.sha256Hex(name));
    try {
      Path ofEarlierRelease = parent.resolve(name);
      return Files.exists(ofEarlierRelease) ? ofEarlierRelease : hashed;
    } catch (InvalidPathException notEncodable) {
      return hashed;
    }
  }

  Writer openLog(Upid upid) throws IOException {
    Path log = log(upid);
    Files.createDirectories(log.getParent());
    return Files.newBufferedWriter(
        log, StandardCharsets.UTF_8, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
  }

  Optional<String> lastLine(Upid upid) throws IOException {
    try (Stream<String> lines = Files.lines(log(upid))) {
      return lines.reduce((first, next) -> next);
    } catch (NoSuchFileException gone) {
      return Optional.empty();
    }
  }

  /** Appends a line to a finished task's log; a deleted log is not recreated. */
  void addLine(Upid upid, String line) throws IOException {
    Path log = log(upid);
    if (Files.exists(log)) {
      Files.writeString(log, line + "\n", StandardOpenOption.APPEND);
    }
  }

  void writeActive(Collection<Upid> running) throws IOException {
    DurableFile.writeUnsynced(
        directory.resolve(ACTIVE), running.stream().map(Upid::toString).toList());
  }

  List<TaskRow> readActive() throws IOException {
    return rows(ACTIVE);
  }

  void append(TaskRow ended) throws IOException {
    Files.createDirectories(directory);
    Path index = directory.resolve(INDEX);
    if (Files.exists(index) && Files.size(index) > MAX_INDEX_BYTES) {
      deleteOldLogs();
      Files.move(
          index,
          directory.resolve(OLD_INDEX),
          StandardCopyOption.ATOMIC_MOVE,
          StandardCopyOption.REPLACE_EXISTING);
    }
    Files.writeString(
        index, ended.line() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  /** Deletes the logs that the index to be dropped names. A failure does not stop the rotation. */
  private void deleteOldLogs() {
    try {
      for (TaskRow dropped : rows(OLD_INDEX)) {
        Files.deleteIfExists(log(dropped.upid()));
        codes().delete(dropped.upid());
      }
    } catch (IOException | UncheckedIOException failed) {
      LOG.warn("cannot delete old task logs in {}: {}", directory, failed.toString());
    }
  }

  /** The ended tasks, newest first. */
  List<TaskRow> readIndex() throws IOException {
    List<TaskRow> out = new ArrayList<>(rows(OLD_INDEX));
    out.addAll(rows(INDEX));
    return out.reversed();
  }

  /** The last tasks that have ended, newest first; the others are not parsed. */
  List<TaskRow> readNewest(int max) throws IOException {
    Map<String, Optional<TaskRow>> parsed = new HashMap<>();
    List<TaskRow> out = new ArrayList<>();
    for (String name : List.of(INDEX, OLD_INDEX)) {
      if (out.size() < max) {
        try (Stream<String> lines = Files.lines(directory.resolve(name))) {
          lines.toList().reversed().stream()
              .flatMap(line ->
                  parsed
                      .computeIfAbsent(
                          line,
                          _ ->
                              Objects.requireNonNullElseGet(
                                  newest.get(line), () -> TaskRow.parse(line)))
                      .stream())
              .limit(max - out.size())
              .forEach(out::add);
        } catch (NoSuchFileException none) {
          // No task has ended, or the index was not rotated yet.
        }
      }
    }
    newest = parsed;
    return out;
  }

  private List<TaskRow> rows(String name) throws IOException {
    try (Stream<String> lines = Files.lines(directory.resolve(name))) {
      return lines.flatMap(line -> TaskRow.parse(line).stream()).toList();
    } catch (NoSuchFileException none) {
      return List.of();
    }
  }
}
