package org.quorate.api.remote.replicas;

import java.time.Duration;
import java.time.Instant;
import org.quorate.tree.remote.ReplicaIndex;

/**
 * A recovery point in a list.
 *
 * @param taken in seconds since 1970
 * @param age in seconds
 * @param bytes what it stores in addition to the point before it
 * @param stopped whether the guest was stopped when it was taken
 * @param suspect whether it may lack a write that the change tracking has missed
 */
public record ReplicaPointRow(
    String point, long taken, long age, long bytes, boolean stopped, boolean suspect) {
  static ReplicaPointRow of(ReplicaIndex.Point point, Instant now) {
    Instant taken = Instant.ofEpochMilli(point.taken());
    long age = Math.max(0, Duration.between(taken, now).toSeconds());
    return new ReplicaPointRow(
        point.id(),
        taken.getEpochSecond(),
        age,
        point.bytes(),
        point.last(),
        point.mayLackWrites());
  }
}
