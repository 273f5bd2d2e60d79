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

  private ConntrackUsage() {}

  public static Optional<Message> warning() {
    return warning(Path.of("/proc/sys/net/netfilter"));
  }

  /** It omits the count, so that a node's published report does not change with each round. */
  static Optional<Message> warning(Path sysctls) {
    try {
      long max = number(sysctls.resolve("nf_conntrack_max"));
      long count = number(sysctls.resolve("nf_conntrack_count"));
      if (max == 0 || count * 100 < max * WARNING_PERCENT) {
        return Optional.empty();
      }
      return Optional.of(
          Message.of(
              "nftables.conntrack-filling",
              "at least {percent} % of the {max} conntrack entries are in use",
              WARNING_PERCENT,
              max));
    } catch (IOException unreadable) {
      return Optional.of(ErrorText.message(unreadable));
    }
  }

  private static long number(Path file) throws IOException {
    return Long.parseLong(ReadLimit.DEFAULT.readString(file).strip());
  }
}
