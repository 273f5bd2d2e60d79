package org.quorate.operations.schedule;

import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.format.DateTimeParseException;
import java.util.function.UnaryOperator;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;

/**
 * Until when the due jobs have been started. The next daemon continues from there, so a restart
 * skips no run. A crash right after a start repeats that run. Not thread-safe.
 */
final class CheckedPeriod {
  private final Path file;

  /** Advanced by each check. */
  private LocalDateTime end;

  /**
   * @param file below {@code /run}, because it is written at every check
   */
  CheckedPeriod(Path file, LocalDateTime now) {
    this.file = file;
    try {
      end = LocalDateTime.parse(ReadLimit.DEFAULT.readString(file));
    } catch (IOException | DateTimeParseException unknown) {
      end = now;
    }
  }

  void extend(UnaryOperator<LocalDateTime> check) throws IOException {
    end = check.apply(end);
    DurableFile.writeUnsynced(file, end.toString());
  }
}
