package org.quorate.firewall.edit;

import java.io.IOException;
import java.util.Map;

/** May refuse a valid change before it is written. */
@FunctionalInterface
public interface ChangeGuard {
  ChangeGuard NONE = _ -> {};

  /**
   * Runs under the lock of the firewall files.
   *
   * @param replaced the new texts, by their paths below {@code /etc/pve}
   */
  void check(Map<String, String> replaced) throws IOException;
}
