package org.quorate.firewall.rules;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32;

/**
 * Gives the guests of each bridge and VLAN a conntrack zone. A packet between two guests is tracked
 * once, so a zone for each port would separate a request from its reply.
 */
public final class ConntrackZones {
  /** The host's, and that of all ports without another. */
  public static final int DEFAULT = 0;

  private static final int ZONES = 65_535;

  private ConntrackZones() {}

  /** The same on all nodes. */
  public static int of(String segment) {
    CRC32 sum = new CRC32();
    sum.update(segment.getBytes(StandardCharsets.UTF_8));
    return (int) (sum.getValue() % ZONES) + 1;
  }

  /**
   * The zone of each filtered port. A frame to a guest is recognized by its MAC address, so that
   * must be enforced and unambiguous. Where the host has an address, it may route only one
   * direction of a connection.
   */
  public static Map<GuestInterface, Integer> ofPorts(NodeRules node, TrackingFacts facts) {
    boolean asymmetric = node.host().filter(host -> host.tracking().allowInvalid()).isPresent();
    Map<String, Integer> byMac = new HashMap<>();
    Map<GuestInterface, Integer> zones = new LinkedHashMap<>();
    for (GuestFilter guest : node.guests()) {
      for (GuestFilter.Port port : guest.ports()) {
        String segment = port.device().segment();
        int zone =
            asymmetric
                    || !guest.macFilter()
                    || segment.isEmpty()
                    || facts.hostSegments().contains(segment)
                ? DEFAULT
                : of(segment);
        byMac.merge(port.device().mac(), zone, (one, other) -> one.equals(other) ? one : DEFAULT);
        zones.put(port.device(), zone);
      }
    }
    zones.replaceAll((port, _) -> byMac.getOrDefault(port.mac(), DEFAULT));
    return zones;
  }
}
