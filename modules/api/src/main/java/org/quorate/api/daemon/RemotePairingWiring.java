package org.quorate.api.daemon;

import java.util.List;
import org.quorate.api.MethodSet;
import org.quorate.api.remote.link.RemoteClients;
import org.quorate.api.remote.link.TunnelOffers;
import org.quorate.api.remote.pairing.OwnEndpoint;
import org.quorate.api.remote.pairing.PairingMethods;
import org.quorate.api.remote.pairing.RemoteAccounts;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.remote.pairing.Pairing;
import org.quorate.remote.pairing.PairingEditor;
import org.quorate.remote.pairing.Pairings;
import org.quorate.remote.pairing.PeerAccounts;

/** Builds the pairings with other clusters, and the calls and tunnels between them. */
final class RemotePairingWiring {
  private final RemoteClients clients = new RemoteClients();
  private final TunnelOffers tunnels = new TunnelOffers();
  private final Pairings remotes;
  private final PairingMethods methods;

  RemotePairingWiring(RemoteWiring.Context context) {
    NodeContext node = context.node();
    remotes = new Pairings(node.sectionFile(Pairing.FILE), clients);
    PeerAccounts accounts =
        new RemoteAccounts(context.access().control(), context.storage().storages());
    methods =
        new PairingMethods(
            remotes,
            new PairingEditor(remotes, accounts, clients),
            accounts,
            new OwnEndpoint(
                node.cluster(), new ClusterKeys(node.settings().etcPve()), node.https()::port));
  }

  Pairings remotes() {
    return remotes;
  }

  TunnelOffers tunnels() {
    return tunnels;
  }

  List<MethodSet> methods() {
    return List.of(methods, tunnels);
  }

  void close() {
    clients.close();
  }
}
