package org.quorate.tree.replication;

import java.util.Comparator;
import java.util.List;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * Whether a guest can start from one node's replica, and how old that is.
 *
 * @param seconds of its recovery point, since 1970
 * @param sequence as {@link RecoveryPoint#sequence()}
 * @param gaps the required disks that it does not provide
 * @param current whether it is known to hold the guest's last write
 */
public record ReplicaState(
    NodeName node, long seconds, long sequence, List<Gap> gaps, boolean current) {
  /** Equal for replicas of the same point. */
  public static final Comparator<ReplicaState> NEWEST_FIRST =
      Comparator.comparingLong(ReplicaState::sequence)
          .thenComparingLong(ReplicaState::seconds)
          .reversed();

  /** Why a replica does not provide a disk. */
  public enum Reason {
    MISSING(Message.of("replica.gap.missing", "is not in the replica"), true),
    REPLACED(
        Message.of(
            "replica.gap.replaced", "was replaced, restored or rolled back after the last sync"),
        true),
    RESIZED(Message.of("replica.gap.resized", "was resized after the last sync"), true),
    LOST(
        Message.of(
            "replica.gap.lost",
            "is no longer on the target, which was reinstalled or has lost the volume"),
        true),
    UNAVAILABLE(
        Message.of("replica.gap.unavailable", "is on a storage that is unavailable on the target"),
        true),
    SUSPECT(
        Message.of(
            "replica.gap.suspect", "is suspect, because the change tracking has missed a write"),
        true),
    EXCLUDED(Message.of("replica.gap.excluded", "has replicate=0"), false),
    HOST_DEVICE(Message.of("replica.gap.host-device", "is a host device"), false),
    MEMORY(
        Message.of("replica.gap.memory", "holds hibernation state, which is not replicated"),
        false);

    private final Message text;
    private final boolean closedBySync;

    Reason(Message text, boolean closedBySync) {
      this.text = text;
      this.closedBySync = closedBySync;
    }

    /** Whether the job's next run closes the gap. */
    public boolean isClosedBySync() {
      return closedBySync;
    }
  }

  /**
   * A disk that a replica does not provide.
   *
   * @param key its option, {@code scsi1}
   */
  public record Gap(String key, Reason reason) {
    public Message message() {
      return Message.of("replica.gap", "{key} {reason}", key, reason.text);
    }

    @Override
    public String toString() {
      return message().text();
    }
  }

  public ReplicaState {
    gaps = List.copyOf(gaps);
  }

  /** A replica that is not known to be current. */
  public ReplicaState(NodeName node, long seconds, long sequence, List<Gap> gaps) {
    this(node, seconds, sequence, gaps, false);
  }

  public boolean canStart() {
    return gaps.isEmpty();
  }

  /** Whether an administrator can start the guest from it, if need be with suspect data. */
  public boolean hasAllDisks() {
    return gaps.stream().allMatch(gap -> gap.reason() == Reason.SUSPECT);
  }

  /** Whether the guest's disks changed in a way that calls for a sync now. */
  public boolean isOutdated() {
    return gaps.stream().anyMatch(gap -> gap.reason().isClosedBySync());
  }

  /** Whether it lacks a disk for this reason. */
  public boolean lacks(Reason reason) {
    return gaps.stream().anyMatch(gap -> gap.reason() == reason);
  }

  /** For example {@code scsi1 is not in the replica, scsi2 has replicate=0}. */
  public Message gapsMessage() {
    return Message.joined(", ", gaps.stream().map(Gap::message).toList());
  }

  public String gapsText() {
    return gapsMessage().text();
  }
}
