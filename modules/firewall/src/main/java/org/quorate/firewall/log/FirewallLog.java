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
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.quorate.firewall.nft.Ruleset;
import org.quorate.linux.kernel.KernelException;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.tree.identity.GuestStamps;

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

  /**
   * Call before a guest's ports are filtered. The lines that its VMID has until its first start on
   * this node are those of other guests; their times cannot tell that.
   */
  public void begin(VmId vmid, GuestIdentities identities) throws IOException {
    GuestStamps stamps = stamps(identities);
    if (stamps.read(vmid).filter(GuestStamps.Stamp::present).isEmpty()) {
      OptionalLong any = OptionalLong.empty();
      List<Line> last = read(new LogQuery(Optional.of(vmid), -1, 1, any, any)).lines();
      stamps.write(vmid, last.isEmpty() ? "" : last.getFirst().t());
    }
  }

  private GuestStamps stamps(GuestIdentities identities) {
    return new GuestStamps(path.resolveSibling("quorate-firewall-guests"), identities);
  }

  /** As {@link #read(LogQuery)}, without the lines of former guests with the query's VMID. */
  public Page readOfPresentGuest(LogQuery query, GuestIdentities identities) throws IOException {
    Optional<GuestStamps.Stamp> stamp = stamps(identities).read(query.guest().orElseThrow());
    return stamp.map(GuestStamps.Stamp::present).orElse(true)
        ? readAfter(query, stamp.map(GuestStamps.Stamp::note).orElse(""))
        : new Page(0, List.of());
  }

  public Page read(LogQuery query) throws IOException {
    return readAfter(query, "");
  }

  /** If the log no longer has the line, all of its lines are later ones. */
  private Page readAfter(LogQuery query, String lastOmitted) throws IOException {
    Deque<Line> kept = new ArrayDeque<>();
    int[] total = {0};
    file.read(line -> {
      if (!lastOmitted.isEmpty() && line.equals(lastOmitted)) {
        kept.clear();
        total[0] = 0;
        return;
      }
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
