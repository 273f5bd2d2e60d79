package org.quorate.health.checks;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.cluster.status.ReportedStorage;
import org.quorate.clusterfs.client.DatabaseSpace;
import org.quorate.clusterfs.client.status.GuestState;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.corosync.conf.ConfiguredVotes;
import org.quorate.firewall.node.FirewallReport;
import org.quorate.ha.files.DefaultsFile;
import org.quorate.ha.files.PlacementFiles;
import org.quorate.ha.loss.NodeInterfaces;
import org.quorate.ha.manage.live.LiveCluster;
import org.quorate.ha.manage.report.HaStatusInputs;
import org.quorate.ha.observed.NodeObservation;
import org.quorate.ha.scheduling.SchedulerMode;
import org.quorate.ha.watchdog.WatchdogState;
import org.quorate.health.datastore.StalledRestores;
import org.quorate.health.node.NodeReport;
import org.quorate.model.NodeName;
import org.quorate.tree.replication.ReplicationJob;

/**
 * What the checks read, without the timestamps and measurements that change in a healthy cluster.
 * Whatever can give a check a finding, or leave a node unchecked, must change these values.
 */
public record CheckInputs(ClusterFacts cluster) {
  /**
   * The membership, the configuration, and what the nodes publish about hosts, storages and tasks.
   */
  public Optional<?> ofNodes() {
    Optional<Long> version = cluster.view().settingsVersion();
    if (version.isEmpty()) {
      return version;
    }
    List<Object> all = new ArrayList<>(List.of(version, cluster.info()));
    for (Map.Entry<NodeName, NodeReport> report : cluster.reporting().reports().entrySet()) {
      all.add(report.getKey());
      all.add(report.getValue().withoutMeasurements());
      all.add(
          report.getValue().rootDisk().map(disk -> disk.usedRatio() >= StorageChecks.NEARLY_FULL));
    }
    for (NodeName node : cluster.nodes()) {
      all.add(cluster.published(node, ConfiguredVotes.WITNESS_KEY));
      all.add(cluster.view().current(node, StalledRestores.KEY).map(ByteBuffer::wrap));
      all.add(cluster.view().published(node, NodeObservation.KEY).map(ByteBuffer::wrap));
      all.add(cluster.view().published(node, PublishedStatus.TASKS).map(ByteBuffer::wrap));
      all.add(cluster.view().published(node, PublishedStatus.STORAGES).isPresent());
      all.add(
          cluster
              .view()
              .published(node, DatabaseSpace.STATUS_KEY)
              .flatMap(DatabaseSpace::parse)
              .map(DatabaseSpace::level));
    }
    for (ReportedStorage row : cluster.resources().storages()) {
      all.add(
          List.of(
              row.node(),
              row.storage(),
              row.absent(),
              StorageChecks.usedRatio(row) >= StorageChecks.NEARLY_FULL));
    }
    return Optional.of(all);
  }

  /** The same, and the states of the guests and of HA. */
  public Optional<?> ofGuests() throws IOException {
    Optional<?> nodes = ofNodes();
    if (nodes.isEmpty()) {
      return nodes;
    }
    List<Object> all = new ArrayList<>(List.of(nodes));
    all.add(HaStatusInputs.read(cluster.ha(), cluster.view(), cluster.clock().instant()));
    for (NodeName node : cluster.nodes()) {
      all.add(cluster.view().current(node, PublishedStatus.GUESTS).isPresent());
      all.add(guestsByState(node));
    }
    return Optional.of(all);
  }

  /**
   * As {@link #ofGuests}, and the nodes' sizes. Unknown if time or usage counts: with replicas, HA
   * by default or the dynamic scheduler.
   */
  public Optional<?> ofFailover() throws IOException {
    if (!cluster.ha().tree().read(ReplicationJob.FILE).orElse("").isBlank()
        || DefaultsFile.read(cluster.ha()).isEnabledAnywhere()
        || new PlacementFiles(cluster.ha()).settings().effectiveMode() == SchedulerMode.DYNAMIC) {
      return Optional.empty();
    }
    LiveCluster live = new LiveCluster(cluster.view());
    List<Object> sizes = new ArrayList<>();
    for (NodeName node : cluster.nodes()) {
      sizes.add(live.load(node).map(load -> List.of(load.maxCpus(), load.maxMemoryBytes())));
    }
    return ofGuests().map(guests -> List.of(guests, sizes));
  }

  /** As {@link #ofNodes}, and the nodes' networks and watchdogs. */
  public Optional<?> ofInfrastructure() {
    List<Object> all = new ArrayList<>();
    for (NodeName node : cluster.nodes()) {
      all.add(cluster.view().published(node, NodeInterfaces.KEY).map(ByteBuffer::wrap));
      all.add(cluster.view().published(node, WatchdogState.KEY).map(HaStatusInputs::watchdog));
    }
    return ofNodes().map(nodes -> List.of(nodes, all));
  }

  /** The membership, the configuration, and what the nodes that report say of their firewalls. */
  public Optional<?> ofFirewall() {
    List<Object> all = new ArrayList<>(cluster.reporting().reports().keySet());
    for (NodeName node : cluster.nodes()) {
      all.add(cluster.view().current(node, FirewallReport.KEY).map(ByteBuffer::wrap));
      all.add(cluster.hasRun(node));
    }
    return cluster.view().settingsVersion().map(version -> List.of(version, cluster.info(), all));
  }

  private Map<List<?>, Set<String>> guestsByState(NodeName node) {
    Map<List<?>, Set<String>> guests = new HashMap<>();
    new PublishedStatus(cluster.view())
        .states(node)
        .forEach((id, row) -> {
          List<?> state =
              Arrays.asList(
                  row.get("status"),
                  row.get(GuestState.QMP_STATUS),
                  row.get(GuestState.REASON),
                  row.containsKey(GuestState.HELD));
          guests.computeIfAbsent(state, _ -> new HashSet<>()).add(id);
        });
    return guests;
  }
}
