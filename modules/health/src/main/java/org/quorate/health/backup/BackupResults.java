package org.quorate.health.backup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.quorate.guest.backup.job.BackupCoverage;
import org.quorate.model.NodeName;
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
  public Map<String, Object> data(Predicate<VmId> visible) throws IOException {
    Map<NodeName, Map<String, JobRecord>> byNode = new HashMap<>();
    Map<NodeName, ZoneId> zones = new HashMap<>();
    for (NodeName node : nodes) {
      zones.put(node, records.zone(node));
      byNode.put(node, records.jobs(node));
    }
    Map<VmId, BackupRecord> results = records.all(nodes);
    Map<VmId, List<String>> selectedBy = new HashMap<>();
    List<Map<String, Object>> jobRows = new ArrayList<>();
    for (Section job : jobs.all()) {
      Set<NodeName> concerned = new HashSet<>();
      guests.forEach(
          (vmid, node) -> {
            if (jobs.selects(job, vmid, node)) {
              concerned.add(node);
              selectedBy.computeIfAbsent(vmid, _ -> new ArrayList<>()).add(job.id());
            }
          });
      Map<NodeName, JobRecord> parts = new TreeMap<>();
      byNode.forEach((node, own) -> parts.put(node, own.getOrDefault(job.id(), JobRecord.NONE)));
      jobRows.add(Map.of("id", job.id(), "nodes", nodeRows(job, parts, concerned, zones)));
    }
    DueBackups runs = new DueBackups(records, jobs, nodes, now);
    List<Map<String, Object>> guestRows = new ArrayList<>();
    new TreeMap<>(guests)
        .forEach(
            (vmid, node) -> {
              if (visible.test(vmid)) {
                Map<String, Object> row =
                    guestRow(vmid, node, results.getOrDefault(vmid, BackupRecord.NONE), runs);
                row.put("jobs", selectedBy.getOrDefault(vmid, List.of()));
                guestRows.add(row);
              }
            });
    return Map.of("jobs", jobRows, "guests", guestRows);
  }

  private List<Map<String, Object>> nodeRows(
      Section job,
      Map<NodeName, JobRecord> parts,
      Set<NodeName> concerned,
      Map<NodeName, ZoneId> zones) {
    long latest = parts.values().stream().mapToLong(part -> part.last().end()).max().orElse(0);
    List<Map<String, Object>> rows = new ArrayList<>();
    parts.forEach(
        (node, part) -> {
          JobRecord.Run run = part.last();
          long from = Math.max(run.end(), part.expectedSince());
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
          Map<String, Object> row = new LinkedHashMap<>();
          row.put("node", node.value());
          if (run.end() != 0) {
            row.put("endtime", run.end());
            row.put("guests", run.guests());
            row.put("failed", run.failed());
            putText(row, "error", run.error());
            putText(row, "upid", run.task());
          }
          if (concerned.contains(node)
              && part.expectedSince() != 0
              && part.schedule().equals(JobSchedule.schedule(job))) {
            next.filter(this::hasPassed).ifPresent(time -> row.put("due", time));
          }
          rows.add(row);
        });
    return rows;
  }

  private Map<String, Object> guestRow(
      VmId vmid, NodeName node, BackupRecord record, DueBackups runs) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("vmid", vmid.value());
    if (record.kept().time() != 0) {
      row.put("success", record.kept().time());
    }
    if (record.removed()) {
      row.put("removed", record.success());
    }
    if (record.failed()) {
      row.put("failure", record.failure());
      row.put("error", record.error());
    }
    putText(row, "upid", record.task());
    if (record.coveredSince() != 0) {
      long from = Math.max(Math.max(record.success(), record.failure()), record.coveredSince());
      runs.next(vmid, node, from)
          .map(Instant::getEpochSecond)
          .filter(this::hasPassed)
          .ifPresent(time -> row.put("due", time));
    }
    return row;
  }

  private boolean hasPassed(long time) {
    return now.isAfter(Instant.ofEpochSecond(time).plus(START_DELAY));
  }

  private static void putText(Map<String, Object> row, String key, String text) {
    if (!text.isEmpty()) {
      row.put(key, text);
    }
  }
}
