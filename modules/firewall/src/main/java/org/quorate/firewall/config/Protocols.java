package org.quorate.firewall.config;

import java.util.List;
import java.util.OptionalInt;
import org.quorate.firewall.rules.Service;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** IP protocols by name or number. */
public final class Protocols {
  private static final NameTable NAMES = new NameTable("protocols.txt");

  /** The transport headers that nft(8) describes with ports. */
  static final List<String> WITH_PORTS = List.of("tcp", "udp", "udplite", "sctp", "dccp");

  private static final List<Integer> NUMBERS_WITH_PORTS =
      WITH_PORTS.stream().map(Protocols::require).toList();

  private Protocols() {}

  public static OptionalInt number(String text) {
    return Words.number(NAMES.translate(text), 255);
  }

  public static boolean hasPorts(int protocol) {
    return NUMBERS_WITH_PORTS.contains(protocol);
  }

  static boolean isIcmp(int protocol) {
    return protocol == Service.ICMP || protocol == Service.ICMPV6;
  }

  static int require(String text) {
    return number(text)
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "firewall-file.protocol",
                    "'{value}' is not a protocol: use a name such as tcp, or a number up to"
                        + " 255",
                    Quoted.of(text))));
  }
}
