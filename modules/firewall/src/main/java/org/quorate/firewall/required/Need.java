package org.quorate.firewall.required;

import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.quorate.firewall.rules.Direction;
import org.quorate.firewall.rules.PortRange;
import org.quorate.firewall.rules.Service;
import org.quorate.model.io.ServerPorts;

/**
 * Required traffic whose peer is not resolved yet.
 *
 * @param peer a host as in {@link ServerPorts}, {@link #NODES} or {@link #LINK_NETWORKS}
 */
public record Need(
    String purpose, Direction direction, String peer, Service service, boolean untracked) {
  /** All addresses of all nodes. */
  public static final String NODES = "<nodes>";

  /** The networks of this host's interfaces that carry a Corosync link. */
  public static final String LINK_NETWORKS = "<link networks>";

  /** The same connection as its peer sees it, if that is a node too. */
  public Need otherEnd() {
    return new Need(
        purpose,
        direction == Direction.IN ? Direction.OUT : Direction.IN,
        NODES,
        service,
        untracked);
  }

  /** Connections to these servers. */
  public static List<Need> to(String purpose, List<ServerPorts> servers) {
    return of(purpose, Direction.OUT, servers);
  }

  /** Connections from these hosts to the same ports of this one. */
  public static List<Need> from(String purpose, List<ServerPorts> hosts) {
    return of(purpose, Direction.IN, hosts);
  }

  public static List<Need> between(String purpose, List<ServerPorts> hosts) {
    return Stream.concat(from(purpose, hosts).stream(), to(purpose, hosts).stream()).toList();
  }

  private static List<Need> of(String purpose, Direction direction, List<ServerPorts> hosts) {
    return hosts.stream()
        .map(host ->
            new Need(
                purpose,
                direction,
                host.host(),
                ports(
                    host.transport() == ServerPorts.Transport.TCP ? Service.TCP : Service.UDP,
                    List.of(),
                    List.of(new PortRange(host.first(), host.last()))),
                false))
        .toList();
  }

  static Service ports(int protocol, List<PortRange> from, List<PortRange> to) {
    return new Service(protocol, from, to, OptionalInt.empty(), OptionalInt.empty());
  }
}
