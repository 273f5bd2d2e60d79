package org.quorate.api.remote.replicas;

import java.time.Instant;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.tree.remote.ReplicaIndex;

/**
 * A replica in a list.
 *
 * @param source the guest's ID in the other cluster
 * @param storage of its recovery points
 * @param bytes the size of its recovery points
 * @param age of the newest point, in seconds
 * @param activated whether a point has become the guest, and none has arrived since
 */
public record ReplicaRow(
    int vmid,
    String type,
    String name,
    String identity,
    String remote,
    int source,
    String node,
    String storage,
    int points,
    long bytes,
    Optional<Long> age,
    boolean activated,
    Optional<Message> problem) {
  static ReplicaRow of(ReplicaIndex index, Instant now) {
    return new ReplicaRow(
        index.vmid(),
        index.type().apiName(),
        index.name(),
        index.identity(),
        index.remote(),
        index.sourceId(),
        index.node(),
        index.history(),
        index.points().size(),
        index.bytes(),
        index.points().stream().findFirst().map(point -> ReplicaPointRow.of(point, now).age()),
        index.activated(),
        Optional.ofNullable(index.problem())
            .map(ReplicaIndex.Problem::message)
            .or(index::suspicion));
  }
}
