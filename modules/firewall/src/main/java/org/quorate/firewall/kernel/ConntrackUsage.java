package org.quorate.firewall.kernel;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;

/**
 * Warns before the connection table is full, when the kernel drops connections ahead of any rule.
 */
public final class ConntrackUsage {
  private static final int WARNING_PERCENT = 75;
  private static final int NEARLY_FULL_PERCENT = 90;
  private static final Path SYSCTLS = Path.of("/proc/sys/net/netfilter");

  private ConntrackUsage() {}

  public static Optional<Message> warning() {
    return warning(SYSCTLS);
  }

  /** It omits the count, so that a node's published report does not change with each round. */
  static Optional<Message> warning(Path sysctls) {
    try {
      return reachedLimit(sysctls, WARNING_PERCENT)
          .map(max ->
              Message.of(
                  "nftables.conntrack-filling",
                  "at least {percent} % of the {max} conntrack entries are in use",
                  WARNING_PERCENT,
                  max));
    } catch (IOException unreadable) {
      return Optional.of(ErrorText.message(unreadable));
    }
  }

  /** Once nearly full, the table counts as such until the warning ends. */
  public static boolean isNearlyFull(boolean before) {
    return isNearlyFull(SYSCTLS, before);
  }

  static boolean isNearlyFull(Path sysctls, boolean before) {
    try {
      return reachedLimit(sysctls, before ? WARNING_PERCENT : NEARLY_FULL_PERCENT).isPresent();
    } catch (IOException unreadable) {
      return before; // the warning reports it
    }
  }

  /** The table's size, if that share of it is in use. */
  private static Optional<Long> reachedLimit(Path sysctls, int percent) throws IOException {
    long count = number(sysctls.resolve("nf_conntrack_count"));
    return Optional.of(number(sysctls.resolve("nf_conntrack_max")))
        .filter(max -> max > 0 && count * 100 >= max * percent);
  }

  private static long number(Path file) throws IOException {
    return Long.parseLong(ReadLimit.DEFAULT.readString(file).strip());
  }
}
