package org.quorate.access.tfa;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the users whose second factors only Proxmox VE can verify. */
public final class UnusableFactors {
  /** Proxmox VE's file, below {@code /etc/pve}. */
  public static final String PATH = ProxmoxFactors.PATH;

  private UnusableFactors() {}

  /** Those who have no other factor, from the text of the file; empty if it is corrupt. */
  public static Optional<List<String>> users(String text) {
    return ProxmoxFactors.read(text)
        .map(all ->
            all.entrySet().stream()
                .filter(
                    user -> user.getValue().stream().anyMatch(Factor.Elsewhere.class::isInstance))
                .filter(user -> Factor.usable(user.getValue()).isEmpty())
                .map(Map.Entry::getKey)
                .toList());
  }
}
