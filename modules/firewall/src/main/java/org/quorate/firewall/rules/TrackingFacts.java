package org.quorate.firewall.rules;

import java.util.Set;

/**
 * What the host contributes to the guests' connection tracking.
 *
 * @param tableSize the kernel's {@code nf_conntrack_max}
 * @param hostSegments the {@link GuestInterface#segment segments} in which the host has an address
 */
public record TrackingFacts(long tableSize, Set<String> hostSegments) {
  public static final TrackingFacts DEFAULT = new TrackingFacts(262_144, Set.of());

  public TrackingFacts {
    hostSegments = Set.copyOf(hostSegments);
  }
}
