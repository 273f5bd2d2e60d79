package org.quorate.firewall.config;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.quorate.firewall.rules.Service;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** The message types of ICMP and ICMPv6. */
public final class IcmpTypes {
  private static final NameTable IPV4 = new NameTable("icmp.txt");
  private static final NameTable IPV6 = new NameTable("icmpv6.txt");

  private IcmpTypes() {}

  /** Reads a name, {@code any}, {@code TYPE} or {@code TYPE/CODE}; empty for other protocols. */
  public static Optional<Service> service(int protocol, String text) {
    String[] parts = (protocol == Service.ICMP ? IPV4 : IPV6).translate(text).split("/", 2);
    OptionalInt type = Words.number(parts[0], 255);
    OptionalInt code = parts.length == 2 ? Words.number(parts[1], 255) : OptionalInt.empty();
    boolean valid =
        text.equalsIgnoreCase("any")
            || (type.isPresent() && (parts.length == 1 || code.isPresent()));
    return valid && Protocols.isIcmp(protocol)
        ? Optional.of(new Service(protocol, List.of(), List.of(), type, code))
        : Optional.empty();
  }

  /** Reads a list with commas, or throws {@link InvalidInput}. */
  static List<Service> list(int protocol, String text) {
    return Stream.of(text.split(",", Ports.LIST_MAX))
        .map(item ->
            service(protocol, item)
                .orElseThrow(() ->
                    new InvalidInput(
                        Message.of(
                            "firewall-file.icmp-type",
                            "'{value}' is not an ICMP type of this protocol: use a name"
                                + " such as echo-request, TYPE or TYPE/CODE",
                            Quoted.of(item)))))
        .toList();
  }
}
