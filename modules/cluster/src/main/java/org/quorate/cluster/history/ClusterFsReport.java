package org.quorate.cluster.history;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.quorate.clusterfs.client.DatabaseSpace;
import org.quorate.clusterfs.client.Durability;
import org.quorate.clusterfs.client.WriteMetrics;

/** The state of a node's cluster file system; see {@link Durability} and {@link WriteMetrics}. */
public record ClusterFsReport(
    String node,
    String cluster,
    boolean quorate,
    boolean synced,
    boolean foreign,
    List<String> unresponsive,
    boolean writable,
    boolean majority,
    long epoch,
    String because,
    long version,
    long seconds,
    long transactions,
    long rowBytes,
    long diskBytes,
    @JsonProperty("p50-micros") long p50Micros,
    @JsonProperty("p99-micros") long p99Micros,
    List<DiscardedMergeRow> discarded,
    Optional<DatabaseSpaceRow> space) {

  /**
   * @param notice empty unless a whole database was discarded
   */
  public record DiscardedMergeRow(long time, int changes, String directory, String notice) {
    public DiscardedMergeRow {
      notice = Objects.requireNonNullElse(notice, "");
    }
  }

  /** As {@link DatabaseSpace}. */
  public record DatabaseSpaceRow(
      String level,
      long freeBytes,
      long totalBytes,
      long reserveBytes,
      long growthBytes,
      String noReserve,
      String warning) {}

  public ClusterFsReport {
    cluster = Objects.requireNonNullElse(cluster, "");
    unresponsive = Objects.requireNonNullElse(unresponsive, List.of());
    discarded = Objects.requireNonNullElse(discarded, List.of());
  }
}
