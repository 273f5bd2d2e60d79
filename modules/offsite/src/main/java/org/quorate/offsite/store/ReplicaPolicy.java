package org.quorate.offsite.store;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.quorate.model.StorageId;
import org.quorate.model.config.PropertyString;
import org.quorate.offsite.store.history.StoredPoint;
import org.quorate.storage.Retention;
import org.quorate.storage.Storage;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.ReplicaOptions;

/**
 * What this cluster keeps for a remote, from the options of its section.
 *
 * @param recent all points that arrived within this time are kept
 * @param rules for older points; empty keeps none of them
 * @param maxBytes of one replica's history, and of its disks
 * @param reservePercent of each storage, which replicas leave free
 */
record ReplicaPolicy(
    Optional<StorageId> historyStorage,
    Duration recent,
    Optional<Retention> rules,
    long maxBytes,
    int maxPoints,
    int reservePercent) {
  private static final String MINUTES = "keep-minutes";

  static ReplicaPolicy of(StoreContext.Options options, RemoteName remote) throws IOException {
    PropertyString keep =
        ReplicaOptions.keep(
            options.get(remote, ReplicaOptions.KEEP).orElse(ReplicaOptions.DEFAULT_KEEP));
    return new ReplicaPolicy(
        options.get(remote, ReplicaOptions.HISTORY_STORAGE).map(StorageId::new),
        Duration.ofMinutes(keep.get(MINUTES).map(Long::parseLong).orElse(0L)),
        Optional.of(Retention.parse(keep.without(MINUTES).toString()))
            .filter(rules -> !rules.counts().isEmpty()),
        options
            .get(remote, ReplicaOptions.MAX_SIZE)
            .map(ReplicaOptions::maxSize)
            .orElse(Long.MAX_VALUE),
        options
            .get(remote, ReplicaOptions.MAX_POINTS)
            .map(ReplicaOptions::maxPoints)
            .orElse(ReplicaOptions.DEFAULT_POINTS),
        options
            .get(remote, ReplicaOptions.RESERVE)
            .map(ReplicaOptions::reservePercent)
            .orElse(ReplicaOptions.DEFAULT_RESERVE_PERCENT));
  }

  /**
   * The points to keep, by the times at which they arrived. The newest always stays. One that is
   * dated in the future, because this cluster's clock was wrong, stays and displaces no other.
   *
   * @param points the oldest first, like the result
   */
  List<StoredPoint> kept(List<StoredPoint> points, Instant now, ZoneId zone) {
    List<StoredPoint> past =
        points.reversed().stream()
            .filter(one -> one.receivedMillis() <= now.toEpochMilli())
            .toList();
    Function<StoredPoint, LocalDateTime> time =
        point -> LocalDateTime.ofInstant(Instant.ofEpochMilli(point.receivedMillis()), zone);
    Set<StoredPoint> byRule = rules.map(all -> all.kept(past, time)).orElse(Set.of());
    long since = now.minus(recent).toEpochMilli();
    return points.stream()
        .filter(point ->
            point.receivedMillis() > since
                || byRule.contains(point)
                || point.equals(points.getLast()))
        .toList();
  }

  /** Whether the storage keeps its reserve if this much is added. */
  boolean hasRoom(Storage.Space space, long bytes) {
    return space.total() == 0 || space.available() - bytes >= space.total() / 100 * reservePercent;
  }
}
