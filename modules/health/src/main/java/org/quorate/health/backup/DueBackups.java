package org.quorate.health.backup;

import java.io.IOException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.quorate.guest.backup.job.BackupCoverage;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.Section;
import org.quorate.operations.schedule.JobSchedule;

/** When a guest's next backup is due. A job has missed no run from before it got its schedule. */
public final class DueBackups {
  private final BackupCoverage jobs;
  private final Instant now;

  /** By job ID, in seconds since 1970; absent until a node has recorded the present schedule. */
  private final Map<String, Long> scheduledSince = new HashMap<>();

  public DueBackups(
      BackupRecords records, BackupCoverage jobs, Collection<NodeName> nodes, Instant now)
      throws IOException {
    this.jobs = jobs;
    this.now = now;
    for (NodeName node : nodes) {
      Map<String, JobRecord> parts = records.jobs(node);
      for (Section job : jobs.all()) {
        JobRecord part = parts.getOrDefault(job.id(), JobRecord.NONE);
        if (part.expectedSince() != 0 && part.schedule().equals(JobSchedule.schedule(job))) {
          scheduledSince.merge(job.id(), part.expectedSince(), Math::min);
        }
      }
    }
  }

  /**
   * The first run after a time of the jobs that select the guest; empty if there is none.
   *
   * @param after in seconds since 1970
   */
  public Optional<Instant> next(VmId vmid, NodeName node, long after) {
    ZoneId zone = ZoneId.systemDefault();
    return jobs.all().stream()
        .filter(job -> jobs.selects(job, vmid, node))
        .flatMap(
            job -> {
              long since = scheduledSince.getOrDefault(job.id(), now.getEpochSecond());
              Instant from = Instant.ofEpochSecond(Math.max(after, since));
              return JobSchedule.next(job, LocalDateTime.ofInstant(from, zone)).stream();
            })
        .map(time -> time.atZone(zone).toInstant())
        .min(Comparator.naturalOrder());
  }
}
