package org.quorate.firewall.differential;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.Service;
import org.quorate.firewall.simulate.Packet;

/** What Linux's connection tracking makes of the generated packets. */
final class Tracking {
  private Tracking() {}

  /** The packet with the state that it has if it belongs to no known connection. */
  static Packet withoutConnection(Packet packet) {
    return packet.in(
        opensConnection(packet) || isDiscovery(packet) ? Packet.State.NEW : Packet.State.INVALID);
  }

  static boolean opensConnection(Packet packet) {
    return switch (packet.header()) {
      case Packet.Ports ports ->
          packet.protocol() != Service.TCP
              || ports.tcpFlags() == Packet.SYN
              || ports.tcpFlags() == Packet.ACK;
      case Packet.Icmp icmp ->
          isIcmpOfItsFamily(packet)
              && (packet.family() == Family.IPV4 ? Set.of(8, 13, 15, 17) : Set.of(128, 139))
                  .contains(icmp.type());
      case Packet.Opaque _ -> true;
    };
  }

  /** These are never tracked. */
  private static boolean isDiscovery(Packet packet) {
    return packet.family() == Family.IPV6
        && isIcmpOfItsFamily(packet)
        && packet.header() instanceof Packet.Icmp(int type, _, _)
        && ((type >= 130 && type <= 136) || type == 143);
  }

  private static boolean isIcmpOfItsFamily(Packet packet) {
    return packet.protocol() == (packet.family() == Family.IPV4 ? Service.ICMP : Service.ICMPV6);
  }

  /** Equal for packets that may belong to one connection, in either direction. */
  static List<String> connection(Packet packet) {
    Packet.Ports ports =
        packet.header() instanceof Packet.Ports own ? own : new Packet.Ports(0, 0, 0);
    return Stream.of(
            packet.source() + " " + ports.source(),
            packet.destination() + " " + ports.destination(),
            "" + packet.protocol())
        .sorted()
        .toList();
  }

  static Packet reply(Packet request) {
    Packet.Header header =
        switch (request.header()) {
          case Packet.Ports(int from, int to, int flags) ->
              new Packet.Ports(to, from, flags == 0 ? 0 : flags | Packet.ACK);
          case Packet.Icmp(int type, int code, _) ->
              new Packet.Icmp(type == 8 ? 0 : type + 1, code, Optional.empty());
          case Packet.Opaque same -> same;
        };
    return new Packet(
        request.destination(),
        request.source(),
        request.protocol(),
        header,
        Packet.State.ESTABLISHED);
  }

  /** "Time exceeded". */
  static Packet error(Packet request) {
    return Packet.icmp(
            request.destination(), request.source(), request.family() == Family.IPV4 ? 11 : 3, 0)
        .in(Packet.State.RELATED);
  }
}
