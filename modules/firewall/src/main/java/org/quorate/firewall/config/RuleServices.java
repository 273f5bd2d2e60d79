package org.quorate.firewall.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.quorate.firewall.rules.Service;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** What a rule's macro, protocol, ports and ICMP type select together. */
final class RuleServices {
  private RuleServices() {}

  /** Empty for all protocols; meaningless if the fields have errors afterwards. */
  static List<Service> of(RuleFields fields) {
    // Protocol 0, "ip", stands for all protocols, as in iptables(8).
    int protocol = fields.read(RuleOption.PROTO, Protocols::require).orElse(0);
    if (fields.errors().containsKey(RuleOption.PROTO.key())) {
      return List.of();
    }
    String name = fields.entry().macro();
    if (name.isEmpty()) {
      List<Service> services = written(fields, protocol);
      return protocol == 0 ? List.of() : services;
    }
    Optional<Macro> macro = Macro.find(name);
    if (macro.isEmpty()) {
      fields.reject(
          "macro",
          Message.of(
              "firewall-file.no-macro",
              "unknown macro '{name}': 'pvesh get /cluster/firewall/macros' lists them",
              Quoted.of(name)));
      return List.of();
    }
    return narrowed(macro.get(), fields, protocol);
  }

  private static List<Service> narrowed(Macro macro, RuleFields fields, int protocol) {
    boolean ports = fields.has(RuleOption.DPORT) || fields.has(RuleOption.SPORT);
    boolean type = fields.has(RuleOption.ICMP_TYPE);
    if (protocol == 0 && !ports && !type) {
      return macro.services();
    }
    List<Service> services = new ArrayList<>();
    for (Service service : macro.services()) {
      int own = service.protocol();
      boolean selected =
          protocol != 0 ? own == protocol : type ? Protocols.isIcmp(own) : Protocols.hasPorts(own);
      if (selected) {
        written(fields, own).forEach(wanted -> common(service, wanted).ifPresent(services::add));
      }
    }
    if (services.isEmpty()) {
      fields.reject(
          "macro",
          Message.of(
              "firewall-file.macro-conflict",
              "the macro {name} does not include the rule's protocol or ports: remove them or the"
                  + " macro",
              macro.name()));
    }
    return services;
  }

  private static List<Service> written(RuleFields fields, int protocol) {
    boolean icmp = Protocols.isIcmp(protocol);
    // Files from before -icmp-type have the type in -dport.
    RuleOption type =
        icmp && !fields.has(RuleOption.ICMP_TYPE) ? RuleOption.DPORT : RuleOption.ICMP_TYPE;
    for (RuleOption port : List.of(RuleOption.DPORT, RuleOption.SPORT)) {
      if (port != type && fields.has(port) && !Protocols.hasPorts(protocol)) {
        fields.reject(port.key(), needsProtocol(Protocols.WITH_PORTS));
      }
    }
    if (fields.has(type)) {
      if (!icmp) {
        fields.reject(type.key(), needsProtocol(List.of("icmp", "icmpv6")));
      }
      return fields.read(type, text -> IcmpTypes.list(protocol, text)).orElse(List.of());
    }
    return List.of(
        new Service(
            protocol,
            fields.read(RuleOption.SPORT, Ports::list).orElse(List.of()),
            fields.read(RuleOption.DPORT, Ports::list).orElse(List.of()),
            OptionalInt.empty(),
            OptionalInt.empty()));
  }

  private static Optional<Service> common(Service ofMacro, Service wanted) {
    if (wanted.icmpType().isPresent()) {
      return wanted.icmpType().equals(ofMacro.icmpType()) ? Optional.of(wanted) : Optional.empty();
    }
    return Ports.common(ofMacro.sourcePorts(), wanted.sourcePorts())
        .flatMap(from ->
            Ports.common(ofMacro.destinationPorts(), wanted.destinationPorts())
                .map(to ->
                    new Service(
                        ofMacro.protocol(), from, to, ofMacro.icmpType(), ofMacro.icmpCode())));
  }

  private static Message needsProtocol(List<String> protocols) {
    return Message.of(
        "firewall-file.needs-protocol", "requires one of the protocols {protocols}", protocols);
  }
}
