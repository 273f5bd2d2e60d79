package org.quorate.firewall.log;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.Service;

/** Describes an IP packet's headers with the field names of netfilter's logs. RFC 791, RFC 8200. */
final class PacketText {
  private static final List<String> TCP_FLAGS =
      List.of("FIN", "SYN", "RST", "PSH", "ACK", "URG", "ECE", "CWR");
  private static final int FRAGMENT = 44;
  private static final Set<Integer> EXTENSION_HEADERS = Set.of(0, 43, FRAGMENT, 60);
  private static final Map<Integer, String> PROTOCOLS =
      Map.of(
          1, "ICMP", 2, "IGMP", 6, "TCP", 17, "UDP", 33, "DCCP", 58, "ICMPV6", 132, "SCTP", 136,
          "UDPLITE");
  private static final Set<Integer> WITH_PORTS = Set.of(6, 17, 33, 132, 136);

  private final ByteBuffer packet;
  private final StringBuilder text = new StringBuilder();

  private PacketText(ByteBuffer packet) {
    this.packet = packet;
  }

  /** Each field follows a space. The bytes may be anything, and appear only as numbers. */
  static String of(ByteBuffer packet) {
    PacketText fields = new PacketText(packet);
    try {
      if (fields.u8(0) >> 4 == 6) {
        fields.ipv6();
      } else {
        fields.ipv4();
      }
    } catch (IndexOutOfBoundsException cut) {
      fields.text.append(" TRUNCATED");
    }
    return fields.text.toString();
  }

  private void ipv4() {
    addresses(12, 4);
    field("LEN", u16(2));
    field("TOS", "0x%02X".formatted(u8(1) & 0x1e));
    field("PREC", "0x%02X".formatted(u8(1) & 0xe0));
    field("TTL", u8(8));
    field("ID", u16(4));
    text.append((u8(6) & 0x40) == 0 ? "" : " DF").append((u8(6) & 0x20) == 0 ? "" : " MF");
    transport(u8(9), (u8(0) & 0xf) * 4, u16(6) & 0x1fff);
  }

  private void ipv6() {
    addresses(8, 16);
    field("LEN", u16(4));
    field("TC", (u16(0) >> 4) & 0xff);
    field("FLOWLBL", u32(0) & 0xfffff);
    field("HOPLIMIT", u8(7));
    int next = u8(6);
    int at = 40;
    int fragmentOffset = 0;
    while (fragmentOffset == 0 && EXTENSION_HEADERS.contains(next)) {
      boolean fragment = next == FRAGMENT;
      fragmentOffset = fragment ? u16(at + 2) >> 3 : 0;
      next = u8(at);
      at += fragment ? 8 : (u8(at + 1) + 1) * 8;
    }
    transport(next, at, fragmentOffset);
  }

  private void transport(int protocol, int at, int fragmentOffset) {
    field("PROTO", PROTOCOLS.getOrDefault(protocol, Integer.toString(protocol)));
    if (fragmentOffset != 0) {
      field("FRAG", fragmentOffset);
      return;
    }
    if (WITH_PORTS.contains(protocol)) {
      field("SPT", u16(at));
      field("DPT", u16(at + 2));
    }
    switch (protocol) {
      case Service.TCP -> tcp(at);
      case Service.UDP -> field("LEN", u16(at + 4));
      case Service.ICMP, Service.ICMPV6 -> {
        field("TYPE", u8(at));
        field("CODE", u8(at + 1));
      }
      default -> {}
    }
  }

  private void tcp(int at) {
    field("SEQ", u32(at + 4));
    field("ACK", u32(at + 8));
    field("WINDOW", u16(at + 14));
    for (int bit = TCP_FLAGS.size() - 1; bit >= 0; bit--) {
      if ((u8(at + 13) & (1 << bit)) != 0) {
        text.append(' ').append(TCP_FLAGS.get(bit));
      }
    }
  }

  private void addresses(int at, int length) {
    field("SRC", Address.of(bytes(packet, at, length)));
    field("DST", Address.of(bytes(packet, at + length, length)));
  }

  static byte[] bytes(ByteBuffer buffer, int at, int length) {
    byte[] bytes = new byte[length];
    buffer.get(at, bytes);
    return bytes;
  }

  private void field(String name, Object value) {
    text.append(' ').append(name).append('=').append(value);
  }

  private int u8(int at) {
    return Byte.toUnsignedInt(packet.get(at));
  }

  private int u16(int at) {
    return packet.getChar(at);
  }

  private long u32(int at) {
    return Integer.toUnsignedLong(packet.getInt(at));
  }
}
