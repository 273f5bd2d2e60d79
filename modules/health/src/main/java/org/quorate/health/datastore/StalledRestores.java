package org.quorate.health.datastore;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.quorate.backup.liverestore.RestoreStatus;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/** The status value in which a node names its live restores that do not advance. */
public record StalledRestores(List<Restore> restores) {
  public static final String KEY = "quorate-stalled-restores";

  private static final StalledRestores NONE = new StalledRestores(List.of());

  /** Longer than a restart of the daemon or of a file server. */
  private static final Duration STALL = Duration.ofMinutes(5);

  /** A status value is small. */
  private static final int MAX_RESTORES = 50;

  /**
   * @param lastProgress in seconds since 1970
   */
  public record Restore(int vmid, int percent, Optional<Message> error, long lastProgress) {
    public static Restore of(RestoreStatus status) {
      return new Restore(
          status.vmid().value(),
          status.percent(),
          status.error().map(why -> why.shortened(DatastoreSurvey.MAX_REASON_CHARS)),
          status.lastProgress());
    }
  }

  public StalledRestores {
    restores = List.copyOf(restores);
  }

  public static StalledRestores of(ClusterView cluster, NodeName node) {
    return cluster
        .current(node, KEY)
        .flatMap(value -> CompressedJson.read(value, StalledRestores.class))
        .orElse(NONE);
  }

  /** The value that the node has to publish; empty if the present one stands. */
  public static Optional<byte[]> update(
      ClusterView cluster, NodeName node, List<Restore> unfinished, Instant now) {
    StalledRestores stalled =
        new StalledRestores(
            unfinished.stream()
                .filter(restore ->
                    restore.error().isPresent()
                        || now.getEpochSecond() - restore.lastProgress() > STALL.toSeconds())
                .limit(MAX_RESTORES)
                .toList());
    return stalled.equals(of(cluster, node))
        ? Optional.empty()
        : Optional.of(CompressedJson.bytes(stalled));
  }
}
