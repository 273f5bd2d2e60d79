package org.quorate.firewall.log;

import java.util.Optional;
import java.util.OptionalLong;
import org.quorate.model.VmId;

/**
 * Selects lines of the log, oldest first.
 *
 * @param guest empty for the lines of the host and of all guests
 * @param start how many matching lines to skip; if negative, how many of the last to begin with
 * @param limit 0 for {@link #LINES_MAX}
 * @param since in seconds of the epoch, inclusive like {@code until}
 */
public record LogQuery(
    Optional<VmId> guest, int start, int limit, OptionalLong since, OptionalLong until) {
  /** Bounds an answer to about 3 MiB. */
  public static final int LINES_MAX = 10_000;

  public LogQuery {
    limit = limit <= 0 ? LINES_MAX : Math.min(limit, LINES_MAX);
    start = Math.max(start, -LINES_MAX);
  }

  boolean matches(String line) {
    if (guest.isPresent() && !line.startsWith(guest.get() + " ")) {
      return false;
    }
    return (since.isEmpty() && until.isEmpty())
        || LogLine.time(line)
            .filter(time -> time >= since.orElse(time) && time <= until.orElse(time))
            .isPresent();
  }
}
