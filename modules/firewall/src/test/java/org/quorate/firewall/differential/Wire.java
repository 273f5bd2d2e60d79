package org.quorate.firewall.differential;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.Service;
import org.quorate.firewall.simulate.Frame;
import org.quorate.firewall.simulate.Packet;
import org.quorate.firewall.simulate.Payload;

/** Encodes frames with valid checksums. Each ends with a token by which replay.py recognizes it. */
final class Wire {
  static final int SCTP = 132;

  /** Also IGMP, GRE, ESP and OSPF. */
  static final List<Integer> PROTOCOLS =
      List.of(Service.ICMP, Service.TCP, Service.UDP, Service.ICMPV6, SCTP, 2, 47, 50, 89);

  private static final int SEQUENCE = 1000;

  private final ByteBuffer buffer = ByteBuffer.allocate(400);

  private Wire() {}

  /**
   * Adds the Ethernet header.
   *
   * @param serviceTag whether the second VLAN tag is one of 802.1ad
   */
  static byte[] ethernet(Route route, Frame frame, boolean serviceTag, byte[] body) {
    Wire wire =
        new Wire()
            .mac(
                frame.group()
                    ? groupMac(frame)
                    : (route.routed() ? Station.HOST : route.to()).mac())
            .mac(frame.sourceMac().orElseThrow());
    int tag = 0x8100;
    for (int vlan : route.sendersTags()) {
      wire.words(tag, vlan);
      tag = serviceTag ? 0x88a8 : tag;
    }
    int type =
        switch (frame.payload()) {
          case Packet packet -> packet.family() == Family.IPV4 ? 0x0800 : 0x86dd;
          case Payload.Arp _ -> 0x0806;
          case Payload.Other other -> other.etherType();
        };
    return wire.words(type).bytes(body).done();
  }

  private static String groupMac(Frame frame) {
    return switch (frame.payload() instanceof Packet packet
        ? packet.destination().toString()
        : "") {
      case "224.0.0.1" -> "01:00:5e:00:00:01";
      case "ff02::1" -> "33:33:00:00:00:01";
      default -> "ff:ff:ff:ff:ff:ff";
    };
  }

  /** The content of all frames that are neither IP nor ARP, because newer kernels look into it. */
  static byte[] pppoe(byte[] ip) {
    return new Wire()
        .words(0x1100, 1, ip.length + 2, ip[0] >> 4 == 4 ? 0x21 : 0x57)
        .bytes(ip)
        .done();
  }

  static byte[] arp(Payload.Arp arp, long token) {
    return new Wire()
        .words(1, 0x0800, 0x0604, 1)
        .mac(arp.senderMac())
        .address(arp.sender())
        .words(0, 0, 0)
        .address(Station.OUTSIDE.address(Family.IPV4))
        .token(token)
        .done();
  }

  /**
   * An IP packet.
   *
   * @param options whether IPv4 options or an IPv6 extension header move the transport header
   * @param quote the packet that an ICMP error is about, or nothing
   */
  static byte[] ip(Packet packet, boolean options, byte[] quote, long token) {
    byte[] body = transport(packet, quote, token);
    int extra = options ? 8 : 0;
    Wire wire = new Wire();
    if (packet.family() == Family.IPV4) {
      wire.words(
              options ? 0x4700 : 0x4500,
              20 + extra + body.length,
              1,
              0,
              0xff00 | packet.protocol(),
              0)
          .addresses(packet)
          .bytes(new byte[extra]);
      wire.buffer.putShort(10, checksum(wire.done()));
    } else {
      wire.words(0x6000, 0, extra + body.length, (options ? 60 : packet.protocol()) << 8 | 0xff)
          .addresses(packet);
      if (options) {
        wire.words(packet.protocol() << 8, 0x0104, 0, 0);
      }
    }
    return wire.bytes(body).done();
  }

  private static byte[] transport(Packet packet, byte[] quote, long token) {
    Wire wire = new Wire();
    return switch (packet.header()) {
      case Packet.Ports(int from, int to, int flags) ->
          switch (packet.protocol()) {
            case Service.TCP ->
                wire.words(
                        from,
                        to,
                        0,
                        SEQUENCE,
                        0,
                        (flags & Packet.ACK) == 0 ? 0 : SEQUENCE + (flags == Packet.ACK ? 0 : 1),
                        0x5000 | flags,
                        8192,
                        0,
                        0)
                    .token(token)
                    .summed(packet, 16);
            case Service.UDP -> wire.words(from, to, 16, 0).token(token).summed(packet, 6);
            default -> wire.words(from, to).sctpInit(token);
          };
      case Packet.Icmp icmp -> {
        wire.words(icmp.type() << 8 | icmp.code(), 0, 0, 0).bytes(quote);
        icmp.target().ifPresent(wire::address);
        yield wire.bytes(new byte[48]).token(token).summed(packet, 2);
      }
      case Packet.Opaque _ -> wire.bytes(new byte[16]).token(token).summed(packet, 12);
    };
  }

  /** RFC 9260, 3.3.2, with the token in a parameter that receivers skip. */
  private byte[] sctpInit(long token) {
    words(0, 0, 0, 0, 0x0100, 32, 0, 1, 0, 8192, 1, 1, 0, 1, 0x8fff, 12).token(token);
    CRC32C crc = new CRC32C();
    crc.update(done());
    buffer.putInt(8, Integer.reverseBytes((int) crc.getValue()));
    return done();
  }

  private byte[] summed(Packet packet, int at) {
    Wire covered = new Wire();
    if (packet.family() == Family.IPV6 || packet.header() instanceof Packet.Ports) {
      covered.addresses(packet).words(packet.protocol(), buffer.position());
    }
    buffer.putShort(at, checksum(covered.bytes(done()).done()));
    return done();
  }

  /** RFC 1071; never 0, which UDP reserves. */
  private static short checksum(byte[] bytes) {
    return (short) ~(ByteBuffer.wrap(bytes).asCharBuffer().chars().sum() % 0xffff);
  }

  private Wire words(int... words) {
    IntStream.of(words).forEach(word -> buffer.putShort((short) word));
    return this;
  }

  private Wire addresses(Packet packet) {
    return address(packet.source()).address(packet.destination());
  }

  private Wire address(Address address) {
    for (int shift = address.family().bits() - 16; shift >= 0; shift -= 16) {
      words(address.value().shiftRight(shift).intValue());
    }
    return this;
  }

  private Wire mac(String mac) {
    return bytes(HexFormat.ofDelimiter(":").parseHex(mac));
  }

  private Wire token(long token) {
    buffer.putLong(token);
    return this;
  }

  private Wire bytes(byte[] bytes) {
    buffer.put(bytes);
    return this;
  }

  private byte[] done() {
    return Arrays.copyOf(buffer.array(), buffer.position());
  }
}
