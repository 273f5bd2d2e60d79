package org.quorate.guest.backup.job;

import java.time.LocalDateTime;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.Section;
import org.quorate.operations.schedule.JobSchedule;

/** Which guests the backup jobs cover. */
public final class BackupCoverage {
  private final BackupJobList jobs;
  private final Function<String, List<VmId>> pools;

  /**
   * @param pools the guests of a pool
   */
  public BackupCoverage(BackupJobList jobs, Function<String, List<VmId>> pools) {
    this.jobs = jobs;
    this.pools = pools;
  }

  /** All jobs, also the disabled ones. */
  public List<Section> all() {
    return jobs.all();
  }

  /**
   * Whether a job selects the guest and can run on its node.
   *
   * @param defaults this node's, which stand in for those of the guest's node
   */
  public boolean isCovered(VmId vmid, NodeName node, BackupDefaults defaults) {
    return jobs.all().stream()
        .anyMatch(job -> selects(job, vmid, node) && canRun(job, node, defaults));
  }

  /** The first run after a time of the jobs that select the guest; empty if there is none. */
  public Optional<LocalDateTime> nextRun(VmId vmid, NodeName node, LocalDateTime after) {
    return jobs.all().stream()
        .filter(job -> selects(job, vmid, node))
        .flatMap(job -> JobSchedule.next(job, after).stream())
        .min(Comparator.naturalOrder());
  }

  private boolean canRun(Section job, NodeName node, BackupDefaults defaults) {
    try {
      return jobs.target(BackupJobList.runnable(job, defaults))
          .map(storage -> storage.nodes().isEmpty() || storage.nodes().contains(node))
          .orElse(true);
    } catch (InvalidInput cannot) {
      return false;
    }
  }

  /** Whether the job selects the guest. */
  public boolean selects(Section job, VmId vmid, NodeName node) {
    try {
      BackupRequest request = BackupRequest.of(job.properties());
      boolean here = job.get("node").map(node.value()::equals).orElse(true);
      boolean meant =
          !request.guests().isEmpty()
              ? request.guests().contains(vmid)
              : request.pool().isEmpty() || pools.apply(request.pool()).contains(vmid);
      return here && meant && !request.exclude().contains(vmid);
    } catch (InvalidInput broken) {
      return false;
    }
  }
}
