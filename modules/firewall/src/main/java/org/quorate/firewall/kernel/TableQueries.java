package org.quorate.firewall.kernel;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.quorate.firewall.nft.NftTable;
import org.quorate.firewall.nft.ObjectName;
import org.quorate.firewall.nft.ObjectName.Kind;
import org.quorate.linux.kernel.KernelException;
import org.quorate.linux.kernel.NetfilterMessage;
import org.quorate.linux.kernel.NetfilterSocket;

/** Asks the kernel about the firewall's tables. Source: linux/netfilter/nf_tables.h. */
final class TableQueries {
  static final int SUBSYSTEM = 10 << 8;
  private static final int GETTABLE = 1;
  private static final int GETCHAIN = 4;
  private static final int GETSET = 10;
  private static final int GETGEN = 16;
  private static final int GETOBJ = 19;
  private static final int NFPROTO_INET = 1;
  private static final int NFPROTO_IPV4 = 2;
  private static final int NFPROTO_BRIDGE = 7;
  private static final int NFPROTO_IPV6 = 10;

  /** The same attribute in the messages about a table and about anything in it. */
  private static final int TABLE_NAME = 1;

  private static final Pattern COPY = Pattern.compile(NftTable.NAME + "_[0-9]{1,10}");
  private static final int TABLE_FLAGS = 2;
  private static final int OWNER = 2;
  private static final int GEN_ID = 1;
  private static final int CHAIN_NAME = 3;
  private static final int CHAIN_HOOK = 4;
  private static final int SET_NAME = 2;
  private static final int SET_FLAGS = 3;
  private static final int OBJ_NAME = 2;
  private static final int SET_ANONYMOUS = 1;
  private static final int SET_MAP = 8;

  private TableQueries() {}

  static boolean isOurs(NetfilterMessage message) {
    return (message.family() == NFPROTO_INET || message.family() == NFPROTO_BRIDGE)
        && message.text(TABLE_NAME).equals(NftTable.NAME);
  }

  private static boolean isCopy(NetfilterMessage message) {
    return COPY.matcher(message.text(TABLE_NAME)).matches();
  }

  /** The names of the tables of {@link OwnedCopy}. Their owners are alive. */
  static List<String> ownedCopies() throws KernelException {
    return dump(GETTABLE, 0, TableQueries::isCopy).stream()
        .filter(table -> (table.value(TABLE_FLAGS).map(ByteBuffer::getInt).orElse(0) & OWNER) != 0)
        .map(table -> table.text(TABLE_NAME))
        .toList();
  }

  /** In the family {@code inet}. */
  static boolean hasChain(String table, String name) throws KernelException {
    return !dump(
            GETCHAIN,
            NFPROTO_INET,
            chain -> chain.text(TABLE_NAME).equals(table) && chain.text(CHAIN_NAME).equals(name))
        .isEmpty();
  }

  static boolean tablesExist() throws KernelException {
    return !dump(GETTABLE).isEmpty();
  }

  /** Whether another table has a chain on a hook of IPv4 or IPv6. */
  static boolean otherBaseChainsExist() throws KernelException {
    for (int family : List.of(NFPROTO_INET, NFPROTO_IPV4, NFPROTO_IPV6)) {
      if (!dump(
              GETCHAIN,
              family,
              chain -> !isOurs(chain) && !isCopy(chain) && chain.value(CHAIN_HOOK).isPresent())
          .isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /** Each transaction on any table increments it. */
  static int generation() throws KernelException {
    try (NetfilterSocket socket = NetfilterSocket.open()) {
      return socket
          .request(new NetfilterMessage(SUBSYSTEM | GETGEN, 0, 0, 0, new byte[0]))
          .getFirst()
          .value(GEN_ID)
          .orElseThrow()
          .getInt();
    }
  }

  static List<ObjectName> objects() throws KernelException {
    List<ObjectName> names = new ArrayList<>();
    dump(GETCHAIN).forEach(chain -> names.add(name(chain, Kind.CHAIN, CHAIN_NAME)));
    dump(GETOBJ).forEach(object -> names.add(name(object, Kind.HELPER, OBJ_NAME)));
    for (NetfilterMessage set : dump(GETSET)) {
      int flags = set.value(SET_FLAGS).map(ByteBuffer::getInt).orElse(0);
      if ((flags & SET_ANONYMOUS) == 0) {
        names.add(name(set, (flags & SET_MAP) == 0 ? Kind.SET : Kind.MAP, SET_NAME));
      }
    }
    return names;
  }

  private static ObjectName name(NetfilterMessage message, Kind kind, int attribute) {
    return new ObjectName(
        message.family() == NFPROTO_INET ? NftTable.INET : NftTable.BRIDGE,
        kind,
        message.text(attribute));
  }

  private static List<NetfilterMessage> dump(int type) throws KernelException {
    return dump(type, 0, TableQueries::isOurs);
  }

  private static List<NetfilterMessage> dump(
      int type, int family, Predicate<NetfilterMessage> wanted) throws KernelException {
    List<NetfilterMessage> found = new ArrayList<>();
    try (NetfilterSocket socket = NetfilterSocket.open()) {
      socket.request(
          new NetfilterMessage(SUBSYSTEM | type, NetfilterMessage.DUMP, family, 0, new byte[0]),
          answer -> {
            if (wanted.test(answer)) {
              found.add(answer);
            }
          });
    }
    return found;
  }
}
