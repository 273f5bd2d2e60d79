package org.quorate.guest.backup.job;

import java.io.IOException;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.quorate.guest.Ownership;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.model.config.Section;
import org.quorate.model.tree.SectionFile;
import org.quorate.operations.schedule.JobSchedule;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.operations.tasks.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the backup jobs when they come due, each node for its own guests. */
public final class BackupJobs {
  static final String TYPE = "vzdump";

  private static final Logger LOG = LoggerFactory.getLogger(BackupJobs.class);
  private final SectionFile file;
  private final BackupRunner backups;
  private final Ownership ownership;
  private final NodeName node;
  private final InstantSource clock;

  public BackupJobs(
      SectionFile file,
      BackupRunner backups,
      Ownership ownership,
      NodeName node,
      InstantSource clock) {
    this.file = file;
    this.backups = backups;
    this.ownership = ownership;
    this.node = node;
    this.clock = clock;
  }

  /** Runs the scheduler until interrupted. */
  public void schedule(Scheduler scheduler, Tasks tasks) {
    JobSchedule.watch(scheduler, "backup-jobs", now(), seen -> look(seen, tasks));
  }

  private LocalDateTime now() {
    return LocalDateTime.ofInstant(clock.instant(), ZoneId.systemDefault());
  }

  /**
   * Starts the jobs that came due since the last check.
   *
   * @return the start of the next check's interval; jobs that could not be started are retried
   */
  public LocalDateTime look(LocalDateTime seen, Tasks tasks) {
    LocalDateTime now = now();
    // Without quorum /etc/pve may be gone, and its jobs with it.
    if (!ownership.isPresent()) {
      return seen;
    }
    try {
      start(due(seen, now), tasks);
      return now;
    } catch (IOException | RuntimeException again) {
      LOG.warn("backup jobs are postponed: {}", again.getMessage());
      return seen;
    }
  }

  /** The jobs that came due between two checks. */
  public List<Section> due(LocalDateTime seen, LocalDateTime now) throws IOException {
    return JobSchedule.due(BackupJobList.read(file).all(), TYPE, seen, now).stream()
        .filter(this::isHere)
        .toList();
  }

  private boolean isHere(Section job) {
    return job.get("node").map(node.value()::equals).orElse(true);
  }

  private void start(List<Section> due, Tasks tasks) {
    if (due.isEmpty()) {
      return;
    }
    // Jobs run sequentially: they share the node's disks and its link to the storage.
    var started =
        tasks.start(
            TYPE,
            "",
            UserId.ROOT,
            log -> {
              IOException failed = null;
              for (Section job : due) {
                log.line("INFO: job '" + job.id() + "'");
                try {
                  run(job, log);
                } catch (IOException | InvalidInput | Refused reason) {
                  log.line("ERROR: job '" + job.id() + "': " + reason.getMessage());
                  failed = new IOException(reason.getMessage(), reason);
                }
              }
              if (failed != null) {
                throw failed;
              }
            });
    LOG.info("backup jobs started as task {}", started);
  }

  private void run(Section job, Progress log) throws IOException, InterruptedException {
    Map<String, String> options = BackupRequest.options(job);
    options.put("job-id", job.id());
    BackupRequest request;
    List<VmId> chosen;
    try {
      request = BackupRequest.of(options, backups.defaults());
      chosen = backups.here(request);
    } catch (IOException | InvalidInput | Refused reason) {
      backups.reportFailure(BackupRecipients.of(options), String.valueOf(reason.getMessage()), log);
      throw reason;
    }
    backups.run(request, chosen, backup -> true, log);
  }
}
