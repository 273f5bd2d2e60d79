package org.quorate.firewall.kernel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.quorate.model.io.ReadLimit;

/**
 * Finds other programs' rules for the host's IP packets. Their {@code ct state new}, {@code ct
 * state established} and NAT would miss an untracked packet. Thread-safe.
 */
public final class OtherFirewalls {
  private static final List<Path> LEGACY_TABLES =
      List.of(Path.of("/proc/net/ip_tables_names"), Path.of("/proc/net/ip6_tables_names"));

  /** That of the ruleset when {@link #hooked} was last read. The kernel never uses 0. */
  private int generation;

  private boolean hooked;

  /** Also true if it is unknown. */
  public synchronized boolean mayExist() {
    try {
      for (Path names : LEGACY_TABLES) {
        if (Files.exists(names) && !ReadLimit.DEFAULT.readString(names).isBlank()) {
          return true;
        }
      }
      int now = TableQueries.generation();
      if (now != generation) {
        hooked = TableQueries.otherBaseChainsExist();
        generation = now;
      }
      return hooked;
    } catch (IOException unknown) {
      return true;
    }
  }
}
