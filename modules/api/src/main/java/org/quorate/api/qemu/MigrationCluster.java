package org.quorate.api.qemu;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.quorate.api.NodeForwarder;
import org.quorate.api.lxcnodes.RemoteContainerTarget;
import org.quorate.api.replication.ReplicaHostClient;
import org.quorate.blocks.Exports;
import org.quorate.blocks.stream.StreamTls;
import org.quorate.cluster.route.FallbackTransfers;
import org.quorate.cluster.route.NodeRoutes;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.firewall.node.FirewallReport;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.nodes.ContainerTarget;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.migration.nodes.TransferNetworks;
import org.quorate.migration.nodes.TransferRoute;
import org.quorate.migration.replication.nodes.ReplicaHost;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.tree.Quorum;

/**
 * The cluster as a migration needs it; while membership is unknown, this node counts as standalone.
 */
public final class MigrationCluster implements ClusterPeers {
  private final ClusterView cluster;
  private final NodeForwarder others;
  private final Quorum quorum;
  private final StreamTls streams;
  private final NodeRoutes routes;
  private final FallbackTransfers transfers;

  public MigrationCluster(
      ClusterView cluster,
      NodeForwarder others,
      Quorum quorum,
      StreamTls streams,
      NodeRoutes routes) {
    this.routes = routes;
    this.transfers = new FallbackTransfers(routes);
    this.streams = streams;
    this.cluster = cluster;
    this.others = others;
    this.quorum = quorum;
  }

  private Optional<ClusterInfo> info() {
    try {
      return Optional.of(cluster.info());
    } catch (Refused away) {
      return Optional.empty();
    }
  }

  @Override
  public boolean quorate() {
    return quorum.look().state() == Quorum.State.PRESENT;
  }

  @Override
  public Set<NodeName> online() {
    Set<NodeName> online = new TreeSet<>();
    info().ifPresent(info -> online.addAll(info.working()));
    return online;
  }

  @Override
  public Set<NodeName> nodes() {
    Set<NodeName> nodes = new TreeSet<>();
    info().ifPresent(info -> info.nodes().forEach(node -> nodes.add(node.name())));
    return nodes;
  }

  @Override
  public Optional<String> address(NodeName node) {
    return info()
        .flatMap(info -> info.node(node))
        .map(ClusterNode::ip)
        .filter(Predicate.not(String::isEmpty));
  }

  @Override
  public boolean lacksFirewall(NodeName node) {
    return cluster.published(node, PublishedStatus.NODE).isPresent()
        && cluster.published(node, FirewallReport.KEY).isEmpty();
  }

  @Override
  public TransferRoute route(
      NodeName node, Optional<String> network, TransferRoute.Purpose purpose, Progress log)
      throws InterruptedException {
    return transfers
        .admit(node, network, purpose == TransferRoute.Purpose.MIGRATION, log)
        .map(to ->
            new TransferRoute(
                Optional.of(TransferNetworks.parse(to.network().hostOnly().toString())),
                to.configured(),
                to.bytesPerSecond(),
                to.release()))
        .orElse(TransferRoute.USUAL);
  }

  /** The last port is the least likely to belong to a transfer. */
  @Override
  public void requireVolumePorts(NodeName node, Optional<String> network)
      throws InterruptedException {
    routes.requireReachable(node, network, Exports.LAST_PORT);
  }

  @Override
  public boolean isApiClosed(NodeName node) throws InterruptedException {
    return routes.isApiClosed(node);
  }

  @Override
  public TargetNode target(NodeName node) {
    return new RemoteTargetNode(node, others);
  }

  @Override
  public ReplicaHost replicas(NodeName node) {
    return new ReplicaHostClient(node, others);
  }

  @Override
  public ContainerTarget containers(NodeName node) {
    return new RemoteContainerTarget(node, others);
  }

  @Override
  public StreamTls streams() {
    return streams;
  }
}
