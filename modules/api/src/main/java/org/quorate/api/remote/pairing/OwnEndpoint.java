package org.quorate.api.remote.pairing;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.cluster.pki.Fingerprint;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.remote.pairing.Endpoint;
import org.quorate.remote.pairing.PeerAddress;
import org.quorate.remote.pairing.Pin;

/**
 * How another cluster reaches and verifies this one.
 *
 * @param port of this node's API, once it is open
 */
public record OwnEndpoint(ClusterView cluster, ClusterKeys keys, Supplier<Optional<Integer>> port) {
  /** Fails before a token is issued, if the node is not ready. */
  Function<Secret, Endpoint> prepare() throws IOException {
    int apiPort = port.get().orElse(PeerAddress.DEFAULT_PORT);
    List<PeerAddress> addresses =
        cluster.info().nodes().stream()
            .filter(node -> !node.ip().isEmpty())
            .map(node -> new PeerAddress(node.ip(), apiPort))
            .toList();
    if (addresses.isEmpty()) {
      throw new Refused(
          Message.of(
              "remote.no-own-address",
              "cannot create a token: no node of this cluster has an address. See 'pvecm status'"));
    }
    Pin pin = new Pin(Pin.Kind.AUTHORITY, Fingerprint.of(keys.readPairingCertificate()).value());
    return token -> new Endpoint(addresses, pin, token);
  }
}
