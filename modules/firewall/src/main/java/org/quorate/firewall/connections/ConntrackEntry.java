package org.quorate.firewall.connections;

import java.util.Optional;
import java.util.Set;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.Service;

/**
 * An entry of this node's table. Its two tuples mirror each other unless the host translates it.
 */
record ConntrackEntry(
    int protocol, Tuple original, Tuple reply, int tcpState, boolean replied, int timeoutSeconds) {
  private static final int TCP_ESTABLISHED = 3;
  private static final int HOUR_SECONDS = 3600;

  record Tuple(Connection.End source, Connection.End destination) {}

  boolean isEstablished() {
    return replied && (protocol == Service.UDP || tcpState == TCP_ESTABLISHED);
  }

  /** As the guest's port sees it. An attempt to reach the guest counts only once it is answered. */
  Optional<Connection> ofGuest(Set<Address> addresses) {
    if (addresses.contains(original.source().address())) {
      return Optional.of(
          between(original.source(), original.destination(), Connection.Role.CLIENT));
    }
    return replied && addresses.contains(reply.source().address())
        ? Optional.of(between(reply.destination(), reply.source(), Connection.Role.SERVER))
        : Optional.empty();
  }

  Optional<Connection> notOfHost(Set<Address> host) {
    return replied
            && !host.contains(original.source().address())
            && !host.contains(original.destination().address())
        ? Optional.of(between(original.source(), original.destination(), Connection.Role.UNKNOWN))
        : Optional.empty();
  }

  /** A long timeout is rounded up, so that an unchanged connection keeps its line. */
  private Connection between(Connection.End client, Connection.End server, Connection.Role guest) {
    int timeout =
        timeoutSeconds > HOUR_SECONDS
            ? Math.ceilDiv(timeoutSeconds, HOUR_SECONDS) * HOUR_SECONDS
            : Math.max(1, timeoutSeconds);
    return new Connection(protocol, client, server, tcpState, replied, timeout, guest);
  }
}
