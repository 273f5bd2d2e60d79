package org.quorate.operations.tasks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.quorate.model.Upid;
import org.quorate.model.io.ReadLimit;

/** Reads the log of one task. */
public record TaskLog(TaskList tasks, Upid upid) {
  private static final String INCOMPLETE =
      "this log is incomplete: it could not be written. Check the free space for /var/log;"
          + " 'journalctl -u quorate-api' has the missing lines";

  /** Above the 4 Mi characters that a task may write, at three bytes each. */
  private static final ReadLimit LIMIT = ReadLimit.mebibytes(16);

  /**
   * Consecutive lines of a log.
   *
   * @param total the number of lines in the whole log
   */
  public record Excerpt(List<String> lines, long total) {}

  /** Whether the task has a log, or had one that could not be written. */
  public boolean exists() {
    return Files.exists(tasks.log(upid)) || tasks.hasIncompleteLog(upid);
  }

  public String text() throws IOException {
    return LIMIT.readString(tasks.log(upid));
  }

  /**
   * Reads some lines. A log that could not be written completely ends with a line that says so.
   *
   * @param start the number of lines to skip
   * @param limit 0 for all
   */
  public Excerpt read(int start, int limit) throws IOException {
    List<String> lines = new ArrayList<>();
    long total = 0;
    try (Stream<String> all = lines()) {
      for (String line : (Iterable<String>) all::iterator) {
        if (++total > start && (limit == 0 || lines.size() < limit)) {
          lines.add(line);
        }
      }
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
    return new Excerpt(lines, total);
  }

  @SuppressWarnings("StreamResourceLeak") // the caller closes it
  private Stream<String> lines() throws IOException {
    Stream<String> notice = Stream.of(INCOMPLETE).filter(line -> tasks.hasIncompleteLog(upid));
    try {
      return Stream.concat(Files.lines(tasks.log(upid)), notice);
    } catch (FileSystemException unopened) {
      if (Files.exists(tasks.log(upid))) {
        throw unopened;
      }
      return notice;
    }
  }
}
