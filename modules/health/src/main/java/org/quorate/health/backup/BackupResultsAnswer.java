package org.quorate.health.backup;

import java.util.List;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/** The answer of {@code /cluster/quorate/backups}; {@link BackupResults} explains its times. */
public record BackupResultsAnswer(List<BackupJobResult> jobs, List<BackupGuestResult> guests) {
  /** One job, on each node that it concerns. */
  public record BackupJobResult(String id, List<BackupNodeResult> nodes) {}

  /** A job's last run on one node; it has no end time and no counts before the first. */
  public record BackupNodeResult(
      NodeName node,
      Optional<Long> endtime,
      Optional<Integer> guests,
      Optional<Integer> failed,
      Optional<Message> error,
      Optional<String> upid,
      Optional<Long> due) {}

  /**
   * One guest's backups.
   *
   * @param removed the time of its last backup, if that no longer exists
   * @param jobs the IDs of those that select it
   */
  public record BackupGuestResult(
      VmId vmid,
      Optional<Long> success,
      Optional<Long> removed,
      Optional<Long> failure,
      Optional<Message> error,
      Optional<String> upid,
      Optional<Long> due,
      List<String> jobs) {}
}
