package org.quorate.bench.storage;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.blocks.Mirrors;
import org.quorate.blocks.changes.SyncPoint;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.migration.replication.nodes.ReplicaHost;
import org.quorate.migration.replication.nodes.ReplicaInventory;
import org.quorate.migration.replication.nodes.SyncRequest;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.storage.node.Storages;
import org.quorate.tree.Quorum;

/** A node on the same machine that keeps replicas; the calls between the two take no time. */
final class OtherNode implements ClusterPeers, ReplicaHost {
  private final NodeName name;
  private final GuestModulesWiring guests;

  OtherNode(GuestSettings settings, Storages storages) {
    name = settings.node();
    guests = GuestModulesWiring.unguarded(settings, storages, this, Quorum.of(this::quorate));
  }

  private interface Call<T> {
    T run() throws IOException, InterruptedException;
  }

  private static <T> T called(Call<T> call) throws IOException {
    try {
      return call.run();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", stopped);
    }
  }

  @Override
  public boolean quorate() {
    return true;
  }

  @Override
  public Set<NodeName> online() {
    return Set.of(name);
  }

  @Override
  public Optional<String> address(NodeName node) {
    return Optional.of("127.0.0.1");
  }

  @Override
  public TargetNode target(NodeName node) {
    throw new IllegalStateException("this benchmark does not migrate to node '" + node + "'");
  }

  @Override
  public ReplicaHost replicas(NodeName node) {
    return this;
  }

  @Override
  public ReplicaInventory holding(VmId guest) throws IOException {
    return guests.migration.replicating.replication.holding(guest);
  }

  @Override
  public Mirrors.Peer open(SyncRequest arrival, Optional<String> network) throws IOException {
    return called(() -> guests.migration.replicating.replication.open(arrival, network));
  }

  @Override
  public void keep(VmId guest, SyncPoint point) throws IOException {
    var kept =
        called(() -> {
          guests.migration.replicating.replication.keep(guest, point);
          return true;
        });
  }

  @Override
  public ReplicaInventory complete(VmId guest, SyncPoint point) throws IOException {
    return guests.migration.replicating.replication.complete(guest, point);
  }

  @Override
  public void remove(VmId guest) throws IOException {
    var removed =
        called(() -> {
          guests.migration.replicating.replication.removeHere(guest);
          return true;
        });
  }

  @Override
  public Mirrors.Peer openMirrors(SyncRequest arrival, Optional<String> network)
      throws IOException {
    return called(() -> guests.migration.replicating.replication.openMirrors(arrival, network));
  }
}
