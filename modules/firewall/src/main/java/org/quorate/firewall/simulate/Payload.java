package org.quorate.firewall.simulate;

import org.quorate.firewall.rules.Address;

/** What an Ethernet frame carries. */
public sealed interface Payload permits Packet, Payload.Arp, Payload.Other {
  /** An ARP request or reply. */
  record Arp(String senderMac, Address sender) implements Payload {}

  /** Neither IP nor ARP. */
  record Other(int etherType) implements Payload {}
}
