package org.quorate.firewall.log;

import java.io.IOException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.firewall.nft.Ruleset;
import org.quorate.linux.kernel.KernelException;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;

/** A node's {@code pve-firewall.log}. Thread-safe. A failure of the log never affects filtering. */
public final class FirewallLog implements AutoCloseable {
  /** About 30,000 lines, in each of two files. */
  private static final int FILE_BYTES = 8 << 20;

  /**
   * A line of the log.
   *
   * @param n its position among the matching lines, from 1
   */
  public record Line(int n, String t) {}

  /**
   * The answer to a query.
   *
   * @param total all matching lines
   */
  public record Page(int total, List<Line> lines) {}

  private final Path path;
  private final RotatedLog file;

  /** Null while no rule logs. */
  private @Nullable PacketReader reader;

  /** The failure of the last write. */
  private volatile Optional<Message> problem = Optional.empty();

  /** The lines since the last successful write; only the reader uses it. */
  private long lost;

  public FirewallLog(Path directory) {
    path = directory.resolve("pve-firewall.log");
    file = new RotatedLog(path, FILE_BYTES);
  }

  /** Receives packets from now on if any rule logs, and otherwise stops. */
  public synchronized void follow(boolean logs) throws IOException {
    if (!logs) {
      close();
    } else if (reader == null || !reader.isRunning()) {
      try {
        reader = PacketReader.start(this::write);
      } catch (KernelException refused) {
        throw new ExplainedIOException(
            Message.of(
                "nftables.log-group",
                "cannot receive logged packets: {reason}. Check that no other program uses NFLOG"
                    + " group {group}.",
                ErrorText.reason(refused),
                Integer.toString(Ruleset.LOG_GROUP)),
            refused);
      }
    }
  }

  /** Why lines are being lost. */
  public Optional<Message> problem() {
    return problem;
  }

  void write(List<String> lines) {
    List<String> all = new ArrayList<>(lines);
    if (lost > 0) {
      all.addFirst(
          LogLine.warning(
              ZonedDateTime.now(ZoneId.systemDefault()),
              "lines lost while the log was not writable: " + lost));
    }
    try {
      file.append(all);
      lost = 0;
      problem = Optional.empty();
    } catch (IOException failed) {
      lost += lines.size();
      problem =
          Optional.of(
              Message.of(
                  "nftables.log-write",
                  "cannot write {file}: {reason}",
                  path.toString(),
                  ErrorText.reason(failed)));
    }
  }

  public Page read(LogQuery query) throws IOException {
    Deque<Line> kept = new ArrayDeque<>();
    int[] total = {0};
    file.read(line -> {
      if (!query.matches(line)) {
        return;
      }
      total[0]++;
      if (query.start() < 0) {
        kept.add(new Line(total[0], line));
        if (kept.size() > -query.start()) {
          kept.remove();
        }
      } else if (total[0] > query.start() && kept.size() < query.limit()) {
        kept.add(new Line(total[0], line));
      }
    });
    return new Page(total[0], kept.stream().limit(query.limit()).toList());
  }

  @Override
  public synchronized void close() {
    if (reader != null) {
      reader.stop();
    }
    reader = null;
    problem = Optional.empty();
  }
}
