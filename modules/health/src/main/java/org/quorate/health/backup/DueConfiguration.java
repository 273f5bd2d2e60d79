package org.quorate.health.backup;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.backup.job.BackupCoverage;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.config.Section;
import org.quorate.operations.schedule.JobSchedule;

/**
 * A run of a backup job that is to save the cluster configuration on one node.
 *
 * @param error why it or a later run has failed; empty text if none has
 */
public record DueConfiguration(String job, Instant time, Message error) {
  /**
   * The first run after a time of each job that saves to the datastore.
   *
   * @param after in seconds since 1970
   */
  public static List<DueConfiguration> on(
      NodeName node, StorageId storage, long after, BackupRecords records, BackupCoverage jobs)
      throws IOException {
    List<DueConfiguration> runs = new ArrayList<>();
    for (Section job : jobs.all()) {
      if (!jobs.configurationTarget(job, node).equals(Optional.of(storage))) {
        continue;
      }
      JobRecord part = records.jobs(node).getOrDefault(job.id(), JobRecord.NONE);
      if (part.expectedSince() != 0 && part.schedule().equals(JobSchedule.schedule(job))) {
        Instant from = Instant.ofEpochSecond(Math.max(after, part.expectedSince()));
        JobSchedule.next(job, from, records.zone(node))
            .map(time ->
                new DueConfiguration(
                    job.id(),
                    time,
                    part.last().end() >= time.getEpochSecond()
                        ? part.last().error()
                        : Message.EMPTY))
            .ifPresent(runs::add);
      }
    }
    return runs;
  }
}
