package org.quorate.firewall.simulate;

import java.util.stream.IntStream;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.Service;

/** The kinds of traffic that built-in steps name. */
final class KnownTraffic {
  private KnownTraffic() {}

  static boolean isIgmp(Packet packet) {
    return packet.family() == Family.IPV4 && packet.protocol() == 2;
  }

  static boolean isIcmpError(Packet packet) {
    return packet.family() == Family.IPV4
        && packet.protocol() == Service.ICMP
        && hasType(packet, 3, 4, 11);
  }

  static boolean isIcmpv6(Packet packet, int... types) {
    return packet.family() == Family.IPV6
        && packet.protocol() == Service.ICMPV6
        && hasType(packet, types);
  }

  private static boolean hasType(Packet packet, int... types) {
    return packet.header() instanceof Packet.Icmp icmp && isOneOf(icmp.type(), types);
  }

  /** Neighbor solicitations, neighbor advertisements and MLD. */
  static boolean isAddressResolution(Packet packet) {
    return isIcmpv6(packet, 130, 131, 132, 135, 136, 143);
  }

  static boolean isNdp(Packet packet) {
    return isAddressResolution(packet) || isIcmpv6(packet, 133, 134);
  }

  static boolean isDhcp(Packet packet, boolean toClient) {
    int server = packet.family() == Family.IPV4 ? 67 : 547;
    int client = packet.family() == Family.IPV4 ? 68 : 546;
    return packet.protocol() == Service.UDP
        && packet.header() instanceof Packet.Ports(int from, int to, _)
        && (toClient ? from == server && to == client : from == client && to == server);
  }

  static boolean isManagement(Packet packet) {
    return packet.protocol() == Service.TCP
        && packet.header() instanceof Packet.Ports(_, int to, _)
        && (isOneOf(to, 22, 3128, 8006)
            || (to >= 5900 && to <= 5999)
            || (to >= 60000 && to <= 60050));
  }

  static boolean isCorosync(Packet packet) {
    return packet.protocol() == Service.UDP
        && packet.header() instanceof Packet.Ports(_, int to, _)
        && to >= 5405
        && to <= 5412;
  }

  static boolean hasNoisyPorts(Packet packet) {
    return packet.header() instanceof Packet.Ports(int from, int to, _)
        && switch (packet.protocol()) {
          case Service.TCP -> isOneOf(to, 43, 135, 139, 445);
          case Service.UDP ->
              isOneOf(to, 135, 137, 138, 139, 445, 1900)
                  || from == 53
                  || (from == 137 && to >= 1024);
          default -> false;
        };
  }

  static boolean hasIllegalTcpFlags(Packet packet) {
    if (packet.protocol() != Service.TCP || !(packet.header() instanceof Packet.Ports ports)) {
      return false;
    }
    int flags = ports.tcpFlags() & 0x3f; // without those of ECN
    return flags == 0
        || flags == (Packet.FIN | Packet.PSH | Packet.URG)
        || ((flags & Packet.SYN) != 0 && (flags & (Packet.FIN | Packet.RST)) != 0)
        || ((flags & (Packet.SYN | Packet.ACK)) == Packet.SYN && ports.source() == 0);
  }

  private static boolean isOneOf(int number, int... candidates) {
    return IntStream.of(candidates).anyMatch(candidate -> candidate == number);
  }
}
