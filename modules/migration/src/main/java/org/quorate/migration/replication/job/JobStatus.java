package org.quorate.migration.replication.job;

import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.config.Section;
import org.quorate.tree.replication.GuestReplicas;
import org.quorate.tree.replication.ReplicaState;
import org.quorate.tree.replication.ReplicationJob;

/**
 * A job as its guest's node sees it now.
 *
 * @param job reversed already if the guest has come to its target
 * @param replicas empty for a job that is being removed or cannot be read
 * @param diskLoss the problem and its remedies, if this node has lost one of the disks
 * @param absentDisk the warning about an unused disk that syncs skip
 * @param reinstalledSeconds when this node or the target was last reinstalled; 0 for never
 */
public record JobStatus(
    Section job,
    JobState state,
    Optional<GuestReplicas> replicas,
    Optional<Message> diskLoss,
    Optional<Message> absentDisk,
    long reinstalledSeconds) {
  /** The replica on its target. */
  Optional<ReplicaState> replica() {
    return replicas.flatMap(all -> job.get("target").flatMap(NodeName::of).flatMap(all::on));
  }

  boolean needsReplica() {
    return replicas.filter(GuestReplicas::needsReplica).isPresent();
  }

  /** Whether the replica is missing, or the guest's disks changed since it was made. */
  private boolean needsSync() {
    // A sync to an unavailable storage would only fail, and its replica may come back.
    return needsReplica()
        && replica().map(ReplicaState::isOutdated).orElse(true)
        && !lacks(ReplicaState.Reason.UNAVAILABLE);
  }

  private boolean lacks(ReplicaState.Reason reason) {
    return replica().filter(replica -> replica.lacks(reason)).isPresent();
  }

  /** When it runs next, in seconds since 1970; empty if it is disabled or cannot be read. */
  Optional<Long> next(long now) {
    try {
      ReplicationJob read = ReplicationJob.of(job);
      boolean ending = read.removal() != ReplicationJob.Removal.NONE;
      if (!read.enabled() && !ending) {
        return Optional.empty();
      }
      boolean failing = state.failures() > 0 && !state.wanted() && !lacks(ReplicaState.Reason.LOST);
      // A failure of the former host, or during the join, says nothing about the new one.
      boolean outdated =
          failing && state.lastTry() < reinstalledSeconds + JobState.CLOCK_TOLERANCE_SECONDS;
      return state.next(
          read.schedule(), now, failing && !outdated, outdated || ending || needsSync());
    } catch (InvalidInput unreadable) {
      return Optional.empty();
    }
  }

  /** The time of the last sync is that of the replica itself. */
  long lastSync() {
    return needsReplica() ? replica().map(ReplicaState::seconds).orElse(0L) : state.lastSync();
  }

  /** Its most basic problem. */
  Optional<Message> error(NodeName node) {
    try {
      if (ReplicationJob.of(job).target().equals(node)) {
        return Optional.of(JobReversal.noTarget(job.id()));
      }
    } catch (InvalidInput unreadable) {
      return Optional.of(unreadable.message());
    }
    return diskLoss
        .filter(_ -> replica().isPresent())
        .or(() -> Optional.of(state.error()).filter(error -> !error.isEmpty()))
        .or(() -> gaps(true));
  }

  /** As {@link #warning()}, or else that the job has not kept its schedule. */
  Optional<Message> warning(long now) {
    return warning()
        .or(() ->
            replicas
                .flatMap(all ->
                    replica()
                        .filter(one ->
                            all.needsReplica()
                                && !one.current()
                                && now > all.overdueSeconds(one.node())))
                .map(_ ->
                    Message.of(
                        "replica.overdue",
                        "the replica is older than its schedule allows: HA fails over to it only if max-replica-age accepts that")));
  }

  Optional<Message> warning() {
    return gaps(false).or(() -> absentDisk).or(() -> replicas.flatMap(GuestReplicas::imageWarning));
  }

  private Optional<Message> gaps(boolean outdated) {
    return replica()
        .filter(replica -> !replica.canStart() && replica.isOutdated() == outdated)
        .map(replica ->
            Message.of(
                "replica.no-failover",
                "HA cannot fail over to this replica: {gaps}",
                replica.gapsMessage()));
  }
}
