package org.quorate.health.backup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.quorate.backup.job.BackupCoverage;
import org.quorate.health.backup.BackupResultsAnswer.BackupGuestResult;
import org.quorate.health.backup.BackupResultsAnswer.BackupJobResult;
import org.quorate.health.backup.BackupResultsAnswer.BackupNodeResult;
import org.quorate.model.NodeName;
import org.quorate.model.StoredTimes;
import org.quorate.model.VmId;
import org.quorate.model.config.Section;
import org.quorate.operations.schedule.JobSchedule;

/**
 * The last result of each backup job and of each guest. Times are seconds since 1970; {@code due}
 * is the time of a scheduled run that has no result, because it was missed or has not ended. A
 * guest's {@code success} is its newest backup that still exists.
 *
 * @param guests all guests of the cluster, with their nodes
 */
public record BackupResults(
    BackupRecords records,
    BackupCoverage jobs,
    Collection<NodeName> nodes,
    Map<VmId, NodeName> guests,
    Instant now) {
  /** The scheduler looks every ten seconds. */
  private static final Duration START_DELAY = Duration.ofSeconds(30);

  /** The answer of the API. */
  public BackupResultsAnswer data(Predicate<VmId> visible) throws IOException {
    Map<NodeName, Map<String, JobRecord>> byNode = new HashMap<>();
    Map<NodeName, ZoneId> zones = new HashMap<>();
    for (NodeName node : nodes) {
      zones.put(node, records.zone(node));
      byNode.put(node, records.jobs(node));
    }
    Map<VmId, BackupRecord> results = records.all(nodes);
    Map<VmId, List<String>> selectedBy = new HashMap<>();
    List<BackupJobResult> jobRows = new ArrayList<>();
    for (Section job : jobs.all()) {
      Set<NodeName> concerned = new HashSet<>();
      guests.forEach((vmid, node) -> {
        if (jobs.selects(job, vmid, node)) {
          concerned.add(node);
          selectedBy.computeIfAbsent(vmid, _ -> new ArrayList<>()).add(job.id());
        }
      });
      Map<NodeName, JobRecord> parts = new TreeMap<>();
      byNode.forEach((node, own) -> parts.put(node, own.getOrDefault(job.id(), JobRecord.NONE)));
      jobRows.add(new BackupJobResult(job.id(), nodeRows(job, parts, concerned, zones)));
    }
    DueBackups runs = new DueBackups(records, jobs, nodes, now);
    List<BackupGuestResult> guestRows = new ArrayList<>();
    new TreeMap<>(guests)
        .forEach((vmid, node) -> {
          if (visible.test(vmid)) {
            guestRows.add(
                guestRow(
                    vmid,
                    node,
                    results.getOrDefault(vmid, BackupRecord.NONE),
                    runs,
                    selectedBy.getOrDefault(vmid, List.of())));
          }
        });
    return new BackupResultsAnswer(jobRows, guestRows);
  }

  private List<BackupNodeResult> nodeRows(
      Section job,
      Map<NodeName, JobRecord> parts,
      Set<NodeName> concerned,
      Map<NodeName, ZoneId> zones) {
    long latest =
        parts.values().stream()
            .mapToLong(part -> StoredTimes.orNever(part.last().end(), now))
            .max()
            .orElse(0);
    List<BackupNodeResult> rows = new ArrayList<>();
    parts.forEach((node, part) -> {
      JobRecord.Run run = part.last();
      long from = Math.max(StoredTimes.orNever(run.end(), now), part.expectedSince());
      Optional<Long> next =
          JobSchedule.next(
                  job,
                  Instant.ofEpochSecond(from),
                  zones.getOrDefault(node, ZoneId.systemDefault()))
              .map(Instant::getEpochSecond);
      // The result of a node that its guests have left counts until the job's next run.
      boolean outdated = run.end() == 0 || next.filter(time -> time <= latest).isPresent();
      if (outdated && !concerned.contains(node)) {
        return;
      }
      Optional<JobRecord.Run> ended = run.end() == 0 ? Optional.empty() : Optional.of(run);
      boolean expected =
          concerned.contains(node)
              && part.expectedSince() != 0
              && part.schedule().equals(JobSchedule.schedule(job));
      rows.add(
          new BackupNodeResult(
              node,
              ended.map(JobRecord.Run::end),
              ended.map(JobRecord.Run::guests),
              ended.map(JobRecord.Run::failed),
              ended.map(JobRecord.Run::error).filter(error -> !error.isEmpty()),
              ended.flatMap(last -> text(last.task())),
              next.filter(time -> expected && hasPassed(time))));
    });
    return rows;
  }

  private BackupGuestResult guestRow(
      VmId vmid, NodeName node, BackupRecord record, DueBackups runs, List<String> selectedBy) {
    long from = Math.max(StoredTimes.orNever(record.lastAttempt(), now), record.coveredSince());
    Optional<Instant> next =
        record.coveredSince() == 0 ? Optional.empty() : runs.next(vmid, node, from);
    return new BackupGuestResult(
        vmid,
        Optional.of(record.kept().time()).filter(time -> time != 0),
        Optional.of(record).filter(BackupRecord::removed).map(BackupRecord::success),
        Optional.of(record).filter(BackupRecord::failed).map(BackupRecord::failure),
        Optional.of(record).filter(BackupRecord::failed).map(BackupRecord::error),
        text(record.task()),
        next.map(Instant::getEpochSecond).filter(this::hasPassed),
        selectedBy);
  }

  private boolean hasPassed(long time) {
    return now.isAfter(Instant.ofEpochSecond(time).plus(START_DELAY));
  }

  private static Optional<String> text(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(text);
  }
}
