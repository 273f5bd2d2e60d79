package org.quorate.fencing.ceph;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.quorate.model.io.TcpProbe;

/**
 * Finds out which hosts answer on Ceph's network. The kernel answers a TCP connection, so the load
 * of a daemon does not matter. An answer proves that a host runs; silence proves nothing.
 */
@FunctionalInterface
interface HostProbe {
  /** Twenty times the longest round trip that Ceph allows between two sites. */
  Duration LIMIT = Duration.ofMillis(200);

  /** Connects to all endpoints in parallel. */
  HostProbe TCP =
      endpoints -> {
        Map<Endpoint, CompletableFuture<Boolean>> asked = new HashMap<>();
        for (Endpoint one : endpoints) {
          asked.put(
              one, CompletableFuture.supplyAsync(() -> answers(one), Thread::startVirtualThread));
        }
        Set<String> hosts = new HashSet<>();
        asked.forEach((one, answer) -> {
          if (answer.join()) {
            hosts.add(one.host());
          }
        });
        return hosts;
      };

  /** The hosts that accept or refuse a connection to one of these endpoints. */
  Set<String> answering(Collection<Endpoint> endpoints);

  private static boolean answers(Endpoint endpoint) {
    return TcpProbe.to(endpoint.address(), LIMIT).hostAnswered();
  }
}
