package org.quorate.firewall.reachability;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.quorate.firewall.config.IcmpTypes;
import org.quorate.firewall.config.Ports;
import org.quorate.firewall.config.Protocols;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.Service;
import org.quorate.firewall.simulate.Packet;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;

/** The first packet of a connection, as far as a user describes it. */
public record PacketQuery(
    Optional<Address> source,
    Optional<Address> dest,
    String protocol,
    Optional<String> sport,
    Optional<String> dport,
    Optional<String> icmpType) {
  /** The first dynamic port (RFC 6335), which no service has. */
  private static final int ANY_PORT = 49152;

  /** From the parameters of the REST API, of which empty ones count as absent. */
  public static PacketQuery of(Map<String, String> parameters) {
    Function<String, Optional<String>> given =
        name -> Optional.ofNullable(parameters.get(name)).filter(value -> !value.isBlank());
    Function<String, Optional<Address>> address =
        name ->
            given
                .apply(name)
                .map(text ->
                    Address.parse(text)
                        .orElseThrow(() ->
                            Refused.parameter(
                                name,
                                Message.of(
                                    "firewall.simulate.address",
                                    "'{value}' is not a single IP address",
                                    Quoted.of(text)))));
    return new PacketQuery(
        address.apply("source"),
        address.apply("dest"),
        given.apply("protocol").orElse("tcp"),
        given.apply("sport"),
        given.apply("dport"),
        given.apply("icmp-type"));
  }

  /** The IP version that the addresses or the protocol require. */
  Optional<Family> family() {
    Optional<Family> ofProtocol =
        switch (number()) {
          case Service.ICMP -> Optional.of(Family.IPV4);
          case Service.ICMPV6 -> Optional.of(Family.IPV6);
          default -> Optional.empty();
        };
    List<Family> required =
        Stream.of(source.map(Address::family), dest.map(Address::family), ofProtocol)
            .flatMap(Optional::stream)
            .distinct()
            .toList();
    if (required.size() > 1) {
      throw Refused.parameter(
          ofProtocol.isPresent() ? "protocol" : "dest",
          Message.of(
              "firewall.simulate.families",
              "the addresses and the protocol must be of one IP version; ICMP for IPv6 is icmpv6"));
    }
    return required.stream().findFirst();
  }

  Packet between(Address from, Address to) {
    int number = number();
    boolean icmp = number == Service.ICMP || number == Service.ICMPV6;
    if (!icmp) {
      requireAbsent("icmp-type", icmpType);
    }
    if (Protocols.hasPorts(number)) {
      return Packet.withPorts(from, to, number, port("sport", sport), port("dport", dport));
    }
    requireAbsent("sport", sport);
    requireAbsent("dport", dport);
    if (!icmp) {
      return Packet.other(from, to, number);
    }
    String name = icmpType.orElse("echo-request");
    Service type =
        IcmpTypes.service(number, name)
            .filter(found -> found.icmpType().isPresent())
            .orElseThrow(() -> unknown("icmp-type", name, "echo-request"));
    return Packet.icmp(from, to, type.icmpType().orElseThrow(), type.icmpCode().orElse(0));
  }

  private int number() {
    return Protocols.number(protocol).orElseThrow(() -> unknown("protocol", protocol, "tcp"));
  }

  private static int port(String parameter, Optional<String> given) {
    return given
        .map(text -> Ports.number(text).orElseThrow(() -> unknown(parameter, text, "ssh")))
        .orElse(ANY_PORT);
  }

  private void requireAbsent(String parameter, Optional<String> given) {
    if (given.isPresent()) {
      throw Refused.parameter(
          parameter,
          Message.of(
              "firewall.simulate.not-applicable",
              "does not apply to the protocol {protocol}",
              protocol));
    }
  }

  private static Refused unknown(String parameter, String text, String example) {
    return Refused.parameter(
        parameter,
        Message.of(
            "firewall.simulate.unknown-name",
            "'{value}' is neither a valid number nor a name such as {example}",
            Quoted.of(text),
            example));
  }
}
