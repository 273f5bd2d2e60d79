package org.quorate.firewall.config;

import java.util.Optional;
import java.util.function.Predicate;
import org.quorate.firewall.rules.AddressRange;

/**
 * A line of an IP set.
 *
 * @param cidr an address, a network or an alias
 * @param nomatch whether it takes its addresses out of the set
 */
public record IpSetEntry(String cidr, boolean nomatch, String comment) {
  static IpSetEntry parse(Line line) {
    String content = line.content();
    boolean nomatch = content.startsWith("!");
    return new IpSetEntry(
        nomatch ? Words.strip(content.substring(1)) : content, nomatch, line.comment());
  }

  static Predicate<IpSetEntry> naming(String cidr) {
    Optional<AddressRange> range = AddressRange.parse(cidr);
    return entry ->
        range.isPresent()
            ? range.equals(AddressRange.parse(entry.cidr))
            : entry.cidr.equalsIgnoreCase(cidr);
  }
}
