package org.quorate.api.daemon;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.clusterfs.client.status.NodeFeature;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.firewall.lockout.ConnectionReview;
import org.quorate.firewall.node.FirewallCluster;
import org.quorate.firewall.node.FirewallReport;
import org.quorate.firewall.node.NodeNetworks;
import org.quorate.firewall.required.RequiredTrafficSource;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.guest.firewall.FilteredPorts;
import org.quorate.health.node.NodeReporter;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.PropertyString;
import org.quorate.tree.Quorum;

/** The cluster as the firewall sees it. */
final class FirewallPeers implements FirewallCluster {
  private final NodeName self;
  private final ClusterView cluster;
  private final Quorum quorum;
  private final RequiredTrafficSource traffic;
  private final ConnectionReview review;
  private final NodeReporter.Publisher publisher;
  private final NodeNetworks networks = new NodeNetworks();

  /** The last result of {@link #blocked}. */
  private volatile List<Message> known = List.of();

  FirewallPeers(
      NodeName self,
      ClusterView cluster,
      Quorum quorum,
      RequiredTrafficSource traffic,
      ConnectionReview review,
      NodeReporter.Publisher publisher) {
    this.review = review;
    this.self = self;
    this.cluster = cluster;
    this.quorum = quorum;
    this.traffic = traffic;
    this.publisher = publisher;
  }

  @Override
  public Quorum.View quorum() {
    return quorum.look();
  }

  @Override
  public Optional<AddressSet> network(NodeName node) {
    List<String> reported =
        node.equals(self) ? List.of() : report(node).map(FirewallReport::network).orElse(List.of());
    if (!reported.isEmpty()) {
      return Optional.of(
          AddressSet.of(
              reported.stream().flatMap(text -> AddressRange.parse(text).stream()).toList()));
    }
    try {
      return cluster
          .info()
          .node(node)
          .map(ClusterNode::ip)
          .flatMap(Address::parse)
          .flatMap(address ->
              node.equals(self)
                  ? networks.of(address)
                  : networks
                      .of(address)
                      .or(() -> Optional.of(AddressSet.of(List.of(AddressRange.of(address))))));
    } catch (Refused unavailable) {
      return Optional.empty();
    }
  }

  @Override
  public List<RequiredTraffic> required(NodeName node) {
    return traffic.of(node);
  }

  @Override
  public List<Message> blocked(NodeRules rules) {
    try {
      known = review.ofLoaded(rules);
    } catch (IOException | Refused unreadable) {
      // The report says that the files cannot be read.
    }
    return known;
  }

  @Override
  public boolean hasUpgradingPeer() {
    return cluster.info().nodes().stream()
        .map(ClusterNode::name)
        .filter(node -> !node.equals(self))
        .anyMatch(node ->
            report(node)
                .map(FirewallReport::upgraded)
                .orElseGet(() -> NodeFeature.FIREWALL.isMissingOn(cluster, node)));
  }

  @Override
  public Optional<GuestInterface> device(GuestType type, VmId vmid, int index, String value) {
    PropertyString device = PropertyString.parse(value, type == GuestType.VM ? "model" : "name");
    return FilteredPorts.of(type, vmid, index, device).map(FilteredGuests::device);
  }

  @Override
  public boolean runs(VmId vmid) {
    try {
      return new PublishedStatus(cluster)
          .running(self)
          .filter(running -> running.contains(vmid.toString()))
          .isPresent();
    } catch (Refused unavailable) {
      return false; // the next round reports that the cluster file system is unavailable
    }
  }

  @Override
  public void publish(FirewallReport report) throws IOException {
    byte[] value = CompressedJson.codedBytes(report);
    if (!Arrays.equals(value, cluster.current(self, FirewallReport.KEY).orElse(null))) {
      publisher.publish(FirewallReport.KEY, value);
    }
  }

  private Optional<FirewallReport> report(NodeName node) {
    return cluster
        .published(node, FirewallReport.KEY)
        .flatMap(value -> CompressedJson.read(value, FirewallReport.class));
  }
}
