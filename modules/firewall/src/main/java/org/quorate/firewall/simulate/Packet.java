package org.quorate.firewall.simulate;

import java.util.Optional;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.Service;

/** An IP packet after reassembly. */
public record Packet(Address source, Address destination, int protocol, Header header, State state)
    implements Payload {
  /** What connection tracking makes of a packet. */
  public enum State {
    NEW,
    ESTABLISHED,
    RELATED,
    INVALID
  }

  /** The fields of the transport header that a filter reads. */
  public sealed interface Header {}

  /**
   * Of a protocol with ports.
   *
   * @param tcpFlags the bits of the TCP header; 0 for other protocols
   */
  public record Ports(int source, int destination, int tcpFlags) implements Header {}

  /**
   * Of ICMP or ICMPv6.
   *
   * @param target the address that a neighbor advertisement is for; empty for the packet's source
   */
  public record Icmp(int type, int code, Optional<Address> target) implements Header {}

  /** Of any other protocol. */
  public record Opaque() implements Header {}

  public static final int FIN = 0x01;
  public static final int SYN = 0x02;
  public static final int RST = 0x04;
  public static final int PSH = 0x08;
  public static final int ACK = 0x10;
  public static final int URG = 0x20;

  public Packet {
    if (source.family() != destination.family()) {
      throw new IllegalArgumentException(
          "different IP versions: " + source + " and " + destination);
    }
  }

  /** The first packet of a connection of TCP, UDP or another protocol with ports. */
  public static Packet withPorts(
      Address source, Address destination, int protocol, int sourcePort, int destinationPort) {
    Ports ports = new Ports(sourcePort, destinationPort, protocol == Service.TCP ? SYN : 0);
    return new Packet(source, destination, protocol, ports, State.NEW);
  }

  /** ICMP or ICMPv6, as the addresses require. */
  public static Packet icmp(Address source, Address destination, int type, int code) {
    int protocol = source.family() == Family.IPV4 ? Service.ICMP : Service.ICMPV6;
    return new Packet(
        source, destination, protocol, new Icmp(type, code, Optional.empty()), State.NEW);
  }

  /** The first packet of a protocol without ports, such as GRE. */
  public static Packet other(Address source, Address destination, int protocol) {
    return new Packet(source, destination, protocol, new Opaque(), State.NEW);
  }

  public Packet in(State changed) {
    return new Packet(source, destination, protocol, header, changed);
  }

  public Family family() {
    return source.family();
  }
}
