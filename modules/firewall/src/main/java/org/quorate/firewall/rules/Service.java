package org.quorate.firewall.rules;

import java.util.List;
import java.util.OptionalInt;

/**
 * An IP protocol, optionally narrowed. ICMP matches only in IPv4, and ICMPv6 only in IPv6.
 *
 * @param sourcePorts empty for any; the ranges may overlap. Only for protocols that have ports.
 */
public record Service(
    int protocol,
    List<PortRange> sourcePorts,
    List<PortRange> destinationPorts,
    OptionalInt icmpType,
    OptionalInt icmpCode) {
  public static final int ICMP = 1;
  public static final int TCP = 6;
  public static final int UDP = 17;
  public static final int ICMPV6 = 58;

  public Service {
    sourcePorts = List.copyOf(sourcePorts);
    destinationPorts = List.copyOf(destinationPorts);
  }
}
