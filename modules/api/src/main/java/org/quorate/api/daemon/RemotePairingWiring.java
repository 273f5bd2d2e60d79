package org.quorate.api.daemon;

import java.util.List;
import org.quorate.api.MethodSet;
import org.quorate.api.remote.link.RemoteClients;
import org.quorate.api.remote.link.TunnelOffers;
import org.quorate.remote.pairing.Pairing;
import org.quorate.remote.pairing.Pairings;

/** Builds the pairings with other clusters, and the calls and tunnels between them. */
final class RemotePairingWiring {
  private final RemoteClients clients = new RemoteClients();
  private final TunnelOffers tunnels = new TunnelOffers();
  private final Pairings remotes;

  RemotePairingWiring(RemoteWiring.Context context) {
    remotes = new Pairings(context.node().sectionFile(Pairing.FILE), clients);
  }

  Pairings remotes() {
    return remotes;
  }

  TunnelOffers tunnels() {
    return tunnels;
  }

  List<MethodSet> methods() {
    return List.of(tunnels);
  }

  void close() {
    clients.close();
  }
}
