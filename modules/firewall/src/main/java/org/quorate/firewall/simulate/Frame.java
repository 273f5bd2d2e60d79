package org.quorate.firewall.simulate;

import java.util.Optional;

/**
 * An Ethernet frame.
 *
 * @param sourceMac empty for the sender's own
 * @param vlanTags how many it has on a guest's interface
 * @param group whether it goes to a broadcast or multicast MAC address
 */
public record Frame(Payload payload, Optional<String> sourceMac, int vlanTags, boolean group) {
  /** An untagged frame from the sender's own MAC address. */
  public static Frame of(Packet packet) {
    return new Frame(packet, Optional.empty(), 0, Matching.isGroup(packet.destination()));
  }
}
