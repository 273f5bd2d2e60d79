package org.quorate.host.system;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.host.command.HostCommands;

/** Reads the system journal with journalctl(1). */
public final class SystemLog {

  private final HostCommands host;

  public SystemLog(HostCommands host) {
    this.host = host;
  }

  /** The last {@code limit} lines between two local times, of one unit or of all. */
  public List<String> ofUnit(
      Optional<String> unit, Optional<String> since, Optional<String> until, int limit)
      throws IOException, InterruptedException {
    List<String> more = new ArrayList<>();
    unit.ifPresent(name -> more.add("--unit=" + name));
    since.ifPresent(time -> more.add("--since=" + time));
    until.ifPresent(time -> more.add("--until=" + time));
    return lines(limit, more);
  }

  /** At most {@code limit} lines between two times, in seconds since 1970, or journal cursors. */
  public List<String> between(
      Optional<String> since,
      Optional<String> until,
      Optional<String> startCursor,
      Optional<String> endCursor,
      int limit)
      throws IOException, InterruptedException {
    List<String> more = new ArrayList<>();
    since.ifPresent(time -> more.add("--since=@" + time));
    until.ifPresent(time -> more.add("--until=@" + time));
    startCursor.ifPresent(cursor -> more.add("--after-cursor=" + cursor));
    endCursor.ifPresent(cursor -> more.addAll(List.of("--cursor=" + cursor, "--reverse")));
    return lines(limit, more);
  }

  private List<String> lines(int limit, List<String> more)
      throws IOException, InterruptedException {
    List<String> argv =
        new ArrayList<>(
            List.of("journalctl", "--no-pager", "--quiet", "--output=short", "--lines=" + limit));
    argv.addAll(more);
    return host.run(argv).lines().toList();
  }
}
