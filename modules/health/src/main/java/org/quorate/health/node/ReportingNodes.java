package org.quorate.health.node;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.quorate.cluster.status.ClusterResources;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;

/**
 * The current reports of the cluster's members. A status value outlives the daemon that published
 * it, so a report counts only while it keeps changing. That needs no synchronized clocks.
 */
public final class ReportingNodes {
  /** Covers a restart of quorate-api. */
  private static final Duration LIFETIME = NodeReporter.INTERVAL.multipliedBy(6);

  /**
   * @param changedNs empty if the value is known to be old, or not known to be new
   */
  private record Seen(byte[] value, Optional<NodeReport> report, OptionalLong changedNs) {}

  private final ClusterView cluster;
  private final InstantSource clock;
  private final LongSupplier nanos;

  /** The last value read for each node; replaced when it changes or the node leaves. */
  private final Map<NodeName, Seen> seen = new HashMap<>();

  private final NodeStarts starts = new NodeStarts();

  /** Replaced by {@link #expect}. */
  private volatile Seen own = new Seen(new byte[0], Optional.empty(), OptionalLong.empty());

  public ReportingNodes(ClusterView cluster, InstantSource clock, LongSupplier nanos) {
    this.cluster = cluster;
    this.clock = clock;
    this.nanos = nanos;
  }

  /** By node; members without a current report are absent. */
  public synchronized SortedMap<NodeName, NodeReport> reports() {
    ClusterInfo info = cluster.info();
    SortedMap<NodeName, NodeReport> reports = new TreeMap<>();
    for (ClusterNode node : info.nodes()) {
      boolean online = ClusterResources.isOnline(info, node);
      cluster
          .published(node.name(), NodeReport.KEY)
          .map(value -> see(node.name(), value, online))
          .filter(now ->
              now.changedNs().isPresent()
                  && nanos.getAsLong() - now.changedNs().getAsLong() < LIFETIME.toNanos())
          .flatMap(Seen::report)
          .ifPresent(report -> reports.put(node.name(), report));
    }
    starts.observe(info, reports.keySet(), clock.instant(), nanos.getAsLong());
    return reports;
  }

  /** Saves parsing a value that this node is about to publish. It never blocks. */
  void expect(byte[] value, NodeReport report) {
    own = new Seen(value, Optional.of(report), OptionalLong.empty());
  }

  /** Notes how long ago this node booted. */
  public void booted(Duration ago) {
    starts.bootedAt(nanos.getAsLong() - ago.toNanos());
  }

  /** Whether this node has just booted, and has not reported to a quorum yet. It never blocks. */
  public boolean isBooting() {
    return starts.isBooting(nanos.getAsLong());
  }

  /** Whether a member has rejoined so recently that its daemons may still be starting. */
  public synchronized boolean isStarting(NodeName node) {
    var unused = reports();
    return starts.isStarting(node);
  }

  /** When an absent or starting node was last seen before it left; empty if unknown. */
  public synchronized Optional<Instant> leftAt(NodeName node) {
    var unused = reports();
    return starts.leftAt(node);
  }

  private Seen see(NodeName node, byte[] value, boolean online) {
    Seen before = seen.get(node);
    if (before != null
        && Arrays.equals(before.value(), value)
        && (online || before.changedNs().isEmpty())) {
      return before;
    }
    Seen expected = own;
    Optional<NodeReport> report =
        Arrays.equals(expected.value(), value)
            ? expected.report()
            : CompressedJson.read(value, NodeReport.class);
    boolean recent =
        before != null
            || report
                .filter(first -> Math.abs(clock.millis() - first.timeMs()) < LIFETIME.toMillis())
                .isPresent();
    Seen now =
        new Seen(
            value,
            report,
            online && recent ? OptionalLong.of(nanos.getAsLong()) : OptionalLong.empty());
    seen.put(node, now);
    return now;
  }

  /** The reporting nodes by name; empty without quorum. */
  public List<NodeName> quorate() {
    try {
      ClusterInfo info = cluster.info();
      return info.quorate() || !info.clustered() ? able() : List.of();
    } catch (Refused unavailable) {
      return List.of();
    }
  }

  /** A node that cannot change {@code /etc/pve} could record nothing, so others take its place. */
  private List<NodeName> able() {
    SortedMap<NodeName, NodeReport> reports = reports();
    List<NodeName> all = List.copyOf(reports.keySet());
    reports.values().removeIf(NodeReport::refuses);
    return reports.isEmpty() ? all : List.copyOf(reports.keySet());
  }

  /** Whether this node reports the cluster's alerts and incidents. */
  public boolean isFirst(NodeName node) {
    return quorate().indexOf(node) == 0;
  }
}
