package org.quorate.health.node;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.quorate.cluster.drift.Drift;
import org.quorate.cluster.link.LinkInterface;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.config.FileNotice;

/**
 * What only a node itself can find out. Each part is empty if the node could not read it.
 *
 * @param timeMs when it was published, by that node's clock; so every report differs from the last
 * @param runningVersion the package version with which quorate-api was started
 * @param rebootReason why the node needs a reboot; empty text if it needs none
 * @param nameProblem what is wrong with the resolution of its name; empty text if nothing is
 * @param notices about its files outside /etc/pve, by absolute path
 * @param drift what is configured or installed, but not in effect
 * @param refusal why it refuses changes of /etc/pve; empty text if it takes them
 */
public record NodeReport(
    long timeMs,
    String runningVersion,
    Optional<String> installedVersion,
    Optional<Message> rebootReason,
    Optional<DiskSpace> rootDisk,
    Optional<List<PeerLink>> links,
    Optional<Message> nameProblem,
    Optional<List<ReplicationStatus>> replication,
    Optional<List<FileNotice>> notices,
    Optional<List<Drift>> drift,
    Optional<String> refusal,
    Optional<List<LinkInterface>> interfaces) {
  /** A report of release 0.3.0 has no drift, no refusal and no interfaces. */
  public NodeReport {
    drift = Objects.requireNonNullElse(drift, Optional.empty());
    refusal = Objects.requireNonNullElse(refusal, Optional.empty());
    interfaces = Objects.requireNonNullElse(interfaces, Optional.empty());
  }

  /** The status key, whose value is in {@link CompressedJson}. */
  public static final String KEY = "quorate-health";

  /** In bytes; what is available excludes the blocks reserved for root. */
  public record DiskSpace(long total, long used, long available) {
    /** As df(1) computes it. */
    public double usedRatio() {
      return used + available == 0 ? 0 : (double) used / (used + available);
    }
  }

  /** One Corosync link from this node to another. */
  public record PeerLink(int link, int peerId, boolean connected, Optional<Double> latencyMs) {}

  /**
   * A replication job of one of the node's guests. Times are seconds since 1970, or 0.
   *
   * @param nextSync 0 for a disabled job
   * @param problem why it failed, or why its replica is unusable; empty text if neither
   */
  public record ReplicationStatus(
      String id,
      String target,
      long lastSync,
      long lastTry,
      long nextSync,
      double duration,
      int failures,
      Message problem) {

    public String vmid() {
      return id.split("-", 2)[0];
    }
  }

  /** Whether it refuses changes of {@code /etc/pve}. */
  public boolean refuses() {
    return refusal.filter(why -> !why.isEmpty()).isPresent();
  }

  /** Without its time, the root disk and the latencies, which differ in every report. */
  public NodeReport withoutMeasurements() {
    return new NodeReport(
        0,
        runningVersion,
        installedVersion,
        rebootReason,
        Optional.empty(),
        links.map(all ->
            all.stream()
                .map(one ->
                    new PeerLink(one.link(), one.peerId(), one.connected(), Optional.empty()))
                .toList()),
        nameProblem,
        replication,
        notices,
        drift,
        refusal,
        interfaces);
  }

  NodeReport withoutReplication() {
    return new NodeReport(
        timeMs,
        runningVersion,
        installedVersion,
        rebootReason,
        rootDisk,
        links,
        nameProblem,
        Optional.empty(),
        notices,
        drift,
        refusal,
        interfaces);
  }

  /** The time of a node's last report, by its own clock. */
  public static Optional<Instant> publishedTime(ClusterView cluster, NodeName node) {
    return cluster
        .current(node, KEY)
        .flatMap(value -> CompressedJson.read(value, NodeReport.class))
        .map(report -> Instant.ofEpochMilli(report.timeMs()));
  }
}
