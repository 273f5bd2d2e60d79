package org.quorate.firewall.connections;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.Service;
import org.quorate.linux.kernel.KernelException;
import org.quorate.linux.kernel.NetfilterMessage;
import org.quorate.linux.kernel.NetfilterSocket;
import org.quorate.model.io.ErrorText;

/** The kernel's connection tracking table. Source: linux/netfilter/nfnetlink_conntrack.h. */
final class ConntrackTable {
  private static final int CT_NEW = 0x100;
  private static final int CT_GET = 0x101;
  private static final int NLM_F_EXCL = 0x200;
  private static final int NLM_F_CREATE = 0x400;
  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;

  private static final int TUPLE_ORIG = 1;
  private static final int TUPLE_REPLY = 2;
  private static final int STATUS = 3;
  private static final int PROTOINFO = 4;
  private static final int TIMEOUT = 7;
  private static final int ZONE = 18;
  private static final int TUPLE_IP = 1;
  private static final int TUPLE_PROTO = 2;
  private static final int IP_V4_SRC = 1;
  private static final int IP_V6_SRC = 3;
  private static final int PROTO_NUM = 1;
  private static final int PROTO_SRC_PORT = 2;
  private static final int PROTO_DST_PORT = 3;
  private static final int PROTOINFO_TCP = 1;
  private static final int TCP_STATE = 1;
  private static final int TCP_FLAGS_ORIGINAL = 4;
  private static final int TCP_FLAGS_REPLY = 5;

  private static final int SEEN_REPLY = 2;
  private static final int ASSURED = 4;
  private static final int CONFIRMED = 8;
  private static final int BE_LIBERAL = 8;
  private static final int MAXACK_SET = 0x20;

  private ConntrackTable() {}

  /** Visits the TCP and UDP entries of these zones, without keeping them. */
  static void forEach(IntPredicate zones, Consumer<ConntrackEntry> visitor) throws IOException {
    try (NetfilterSocket socket = NetfilterSocket.open()) {
      socket.request(
          new NetfilterMessage(CT_GET, NetfilterMessage.DUMP, 0, 0, new byte[0]),
          answer -> {
            if (zones.test(Attributes.number(answer.attributes(), ZONE))) {
              entry(answer).ifPresent(visitor);
            }
          });
    }
  }

  private static Optional<ConntrackEntry> entry(NetfilterMessage answer) {
    byte[] all = answer.attributes();
    int protocol = Attributes.number(all, TUPLE_ORIG, TUPLE_PROTO, PROTO_NUM);
    if (protocol != Service.TCP && protocol != Service.UDP) {
      return Optional.empty();
    }
    int source = answer.family() == AF_INET ? IP_V4_SRC : IP_V6_SRC;
    return Optional.of(
        new ConntrackEntry(
            protocol,
            readTuple(Attributes.find(all, TUPLE_ORIG), source),
            readTuple(Attributes.find(all, TUPLE_REPLY), source),
            Attributes.number(all, PROTOINFO, PROTOINFO_TCP, TCP_STATE),
            (Attributes.number(all, STATUS) & SEEN_REPLY) != 0,
            Attributes.number(all, TIMEOUT)));
  }

  private static ConntrackEntry.Tuple readTuple(byte[] tuple, int source) {
    return new ConntrackEntry.Tuple(
        readEnd(tuple, source, PROTO_SRC_PORT), readEnd(tuple, source + 1, PROTO_DST_PORT));
  }

  private static Connection.End readEnd(byte[] tuple, int address, int port) {
    return new Connection.End(
        Address.of(Attributes.find(tuple, TUPLE_IP, address)),
        Attributes.number(tuple, TUPLE_PROTO, port));
  }

  /** Creates or updates the entries. One that the kernel refuses does not keep out the others. */
  static void put(int zone, List<Connection> connections) throws IOException {
    List<KernelException> failures = new ArrayList<>();
    try (NetfilterSocket socket = NetfilterSocket.open()) {
      for (Connection connection : connections) {
        try {
          socket.request(message(zone, connection), _ -> {});
        } catch (KernelException refused) {
          if (!refused.is(KernelException.EEXIST)) {
            failures.add(refused);
          }
        }
      }
    }
    if (!failures.isEmpty()) {
      throw new IOException(
          "the kernel refused %s conntrack entries: %s"
              .formatted(failures.size(), ErrorText.describe(failures.getFirst())));
    }
  }

  /** An unanswered attempt replaces nothing: this node may have seen its answer. */
  private static NetfilterMessage message(int zone, Connection one) {
    return new NetfilterMessage(
        CT_NEW,
        NLM_F_CREATE | (one.replied() ? 0 : NLM_F_EXCL),
        one.client().address().family() == Family.IPV4 ? AF_INET : AF_INET6,
        0,
        Attributes.join(
            tuple(TUPLE_ORIG, one.protocol(), one.client(), one.server()),
            tuple(TUPLE_REPLY, one.protocol(), one.server(), one.client()),
            Attributes.of(STATUS, 4, CONFIRMED | (one.replied() ? SEEN_REPLY | ASSURED : 0)),
            Attributes.of(ZONE, 2, zone),
            Attributes.of(TIMEOUT, 4, one.timeoutSeconds()),
            one.protocol() == Service.TCP ? tcp(one.tcpState()) : new byte[0]));
  }

  private static byte[] tuple(int type, int protocol, Connection.End from, Connection.End to) {
    Family family = from.address().family();
    int source = family == Family.IPV4 ? IP_V4_SRC : IP_V6_SRC;
    int bytes = family.bits() / Byte.SIZE;
    return Attributes.nested(
        type,
        Attributes.nested(
            TUPLE_IP,
            Attributes.of(source, bytes, from.address().value()),
            Attributes.of(source + 1, bytes, to.address().value())),
        Attributes.nested(
            TUPLE_PROTO,
            Attributes.of(PROTO_NUM, 1, protocol),
            Attributes.of(PROTO_SRC_PORT, 2, from.port()),
            Attributes.of(PROTO_DST_PORT, 2, to.port())));
  }

  /** Turns window tracking off: this node has no sequence numbers, or those of an earlier stay. */
  private static byte[] tcp(int state) {
    byte[] flagsAndMask = {BE_LIBERAL, BE_LIBERAL | MAXACK_SET};
    return Attributes.nested(
        PROTOINFO,
        Attributes.nested(
            PROTOINFO_TCP,
            Attributes.of(TCP_STATE, 1, state),
            Attributes.of(TCP_FLAGS_ORIGINAL, flagsAndMask),
            Attributes.of(TCP_FLAGS_REPLY, flagsAndMask)));
  }
}
