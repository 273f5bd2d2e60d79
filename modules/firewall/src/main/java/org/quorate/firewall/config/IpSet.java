package org.quorate.firewall.config;

import java.util.List;
import java.util.Optional;

/** A named set of addresses, as it is written. The comment may be empty. */
public record IpSet(String name, String comment, List<IpSetEntry> entries) {
  public IpSet {
    entries = List.copyOf(entries);
  }

  /** The entry for that alias or network, in any spelling. */
  public Optional<IpSetEntry> entry(String cidr) {
    return entries.stream().filter(IpSetEntry.naming(cidr)).findFirst();
  }
}
