package org.quorate.firewall.reachability;

import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.VmId;

/** A sender, router or receiver, as a user names it. */
public sealed interface EndpointName {
  /**
   * A machine that no node filters.
   *
   * @param device the host's interface that leads to it
   */
  record Outside(Optional<String> device) implements EndpointName {}

  /** A node. */
  record Host(NodeName node) implements EndpointName {}

  /**
   * A guest on any node.
   *
   * @param device such as {@code net1}; empty for its first
   */
  record Guest(GuestType type, VmId vmid, Optional<String> device) implements EndpointName {}

  /**
   * Also reads {@code BRIDGE/PORT} of pve-firewall(8), a machine behind that bridge.
   *
   * @param local the node that a plain {@code host} names
   */
  static EndpointName parse(String parameter, String text, NodeName local) {
    return read(text, local)
        .orElseThrow(() ->
            Refused.parameter(
                parameter,
                Message.of(
                    "firewall.simulate.endpoint",
                    "'{value}' is not an endpoint: use outside, outside/INTERFACE, host,"
                        + " host/NODE, vmID, ctID or vmID/netN",
                    Quoted.of(text))));
  }

  private static Optional<EndpointName> read(String text, NodeName local) {
    if (!text.matches("[\\w.-]+(/[\\w.-]+)?")) {
      return Optional.empty();
    }
    String[] parts = text.split("/", 2);
    Optional<String> detail = Stream.of(parts).skip(1).findFirst();
    if (parts[0].matches("(vm|ct)[0-9]+")) {
      GuestType type = text.startsWith("vm") ? GuestType.VM : GuestType.CONTAINER;
      return Optional.of(parts[0].substring(2))
          .filter(VmId::isValid)
          .map(id -> new Guest(type, VmId.parse(id), detail));
    }
    return switch (parts[0]) {
      case "outside" -> Optional.of(new Outside(detail));
      case "host" -> NodeName.of(detail.orElse(local.value())).map(Host::new);
      default -> detail.map(_ -> new Outside(Optional.of(parts[0])));
    };
  }
}
