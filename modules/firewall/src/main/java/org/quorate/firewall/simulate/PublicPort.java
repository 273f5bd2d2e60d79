package org.quorate.firewall.simulate;

import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import org.quorate.firewall.rules.Action;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.rules.Service;
import org.quorate.model.Message;

/** Whether a node's firewall admits an unknown client, such as an ACME server, to a TCP port. */
public final class PublicPort {
  /** From the ranges for documentation, so that no rule names them. */
  private static final String STRANGER_IPV4 = "203.0.113.80";

  private static final String STRANGER_IPV6 = "3fff::80";

  static final int CLIENT_PORT = 50_000;

  private PublicPort() {}

  static Address stranger(Family family) {
    return Address.parse(family == Family.IPV4 ? STRANGER_IPV4 : STRANGER_IPV6).orElseThrow();
  }

  /**
   * What keeps the client out; empty if it reaches one of the node's addresses.
   *
   * @param devices the interface of each address of the node
   */
  public static Optional<Message> obstacle(
      NodeRules rules, Map<InetAddress, String> devices, int port) {
    Optional<Message> reason = Optional.empty();
    for (Map.Entry<InetAddress, String> device : devices.entrySet()) {
      Address own = Address.of(device.getKey().getAddress());
      Address stranger = stranger(own.family());
      PacketVerdict verdict =
          FirewallSimulator.simulate(
              PacketEnd.OUTSIDE,
              new PacketEnd.Host(rules, device.getValue()),
              Packet.withPorts(stranger, own, Service.TCP, CLIENT_PORT, port));
      if (verdict.action() == Action.ACCEPT) {
        return Optional.empty();
      }
      reason = Optional.of(verdict.decisions().getLast().reason());
    }
    return reason.map(why ->
        Message.of(
            "acme.port-filtered",
            "the node's firewall does not admit every client to this port ({reason}): add the"
                + " rule '{rule}' to its host.fw",
            why,
            "IN ACCEPT -p tcp -dport " + port));
  }
}
