package org.quorate.health.checks;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.quorate.backup.job.BackupCoverage;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.health.CheckOutcome;
import org.quorate.health.CheckOutcome.Coverage;
import org.quorate.health.Finding;
import org.quorate.health.Words;
import org.quorate.health.backup.BackupRecord;
import org.quorate.health.backup.BackupRecords;
import org.quorate.health.backup.DueBackups;
import org.quorate.health.node.NodeReport;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StoredTimes;
import org.quorate.model.VmId;
import org.quorate.model.json.JsonData;
import org.quorate.tree.remote.GuestCopies;

/** The checks {@code backups} and {@code replication}. */
public record DataProtectionChecks(
    ClusterFacts cluster, BackupRecords records, Callable<BackupCoverage> coverage) {
  /** A node's jobs run one after the other, and their results are recorded when each ends. */
  static final Duration BACKUP_GRACE = Duration.ofHours(12);

  /** A run that has not begun by then, on a node without another backup, was missed. */
  private static final Duration START_GRACE = Duration.ofMinutes(15);

  /** A guest outside all jobs gets no further backup that would clear its failure. */
  private static final Duration MANUAL_FAILURE_SHOWN = Duration.ofDays(1);

  /** A due replication waits for a free slot, or for another operation on its guest. */
  private static final Duration REPLICATION_GRACE = Duration.ofHours(1);

  private record PublishedTask(String type, Optional<Long> endtime) {}

  public CheckOutcome backups() throws Exception {
    Map<VmId, BackupRecord> results = records.all(cluster.nodes());
    Instant now = cluster.clock().instant();
    BackupCoverage jobs = coverage.call();
    DueBackups runs = new DueBackups(records, jobs, cluster.nodes(), now);
    Set<VmId> scheduled = new HashSet<>();
    List<Finding> findings = new ArrayList<>();
    Set<NodeName> idle = null; // read only if a backup is late
    int current = 0;
    int failed = 0;
    int overdue = 0;
    int pending = 0;
    int removed = 0;
    int first = 0;
    int uncovered = 0;
    int undated = 0;
    Predicate<NodeName> withoutReports = cluster.withoutReports();
    List<NodeName> unrecorded = new ArrayList<>();
    for (ReportedGuest row : cluster.guests()) {
      GuestType type = row.type();
      VmId vmid = row.vmid();
      NodeName node = row.node();
      BackupRecord record = results.getOrDefault(vmid, BackupRecord.NONE);
      // A job that has only just selected the guest has missed no run.
      long from =
          record.coveredSince() == 0
              ? 0
              : Math.max(
                  StoredTimes.orNever(record.success(), now),
                  StoredTimes.orNever(record.coveredSince(), now));
      Optional<Instant> due = runs.next(vmid, node, from == 0 ? now.getEpochSecond() : from);
      due.ifPresent(_ -> scheduled.add(vmid));
      if (idle == null && due.filter(now::isAfter).isPresent()) {
        idle = withoutRecentBackupTask(now);
      }
      if (due.isPresent() && withoutReports.test(node)) {
        unrecorded.add(node);
      } else if (record.failed()
          && (due.isPresent()
              || now.getEpochSecond() - record.failure() < MANUAL_FAILURE_SHOWN.toSeconds())) {
        failed++;
        findings.add(failed(type, vmid, record));
      } else if (due.isEmpty()) {
        uncovered++;
      } else if (StoredTimes.isFuture(record.kept().time(), now)) {
        undated++;
        findings.add(undated(type, vmid, record));
      } else if (idle != null
          && now.isAfter(due.get().plus(idle.contains(node) ? START_GRACE : BACKUP_GRACE))) {
        overdue++;
        findings.add(overdue(type, vmid, node, record, due.get(), now));
      } else if (lacksLastRun(record, runs.next(vmid, node, record.kept().time()))) {
        removed++;
        findings.add(removed(type, vmid, record, now));
      } else if (record.success() == 0) {
        first++;
      } else if (now.isAfter(due.get())) {
        pending++;
      } else {
        current++;
      }
    }
    findings.addAll(new UnprotectedGuests(cluster, jobs, scheduled).findings());
    int all =
        current
            + undated
            + failed
            + overdue
            + pending
            + removed
            + first
            + uncovered
            + unrecorded.size();
    if (all == uncovered && findings.isEmpty()) {
      return CheckOutcome.unused(
          Message.of("health.backups.unused", "no guest is in a backup job"));
    }
    Message summary =
        Message.joined(
            "; ",
            List.of(
                Message.of(
                    "health.backups.current",
                    "{current} of {all} {all|guest|guests} with a current backup",
                    current,
                    all),
                part(failed, Message.of("health.backups.failed", "{count} failed", failed)),
                part(overdue, Message.of("health.backups.overdue", "{count} overdue", overdue)),
                part(
                    undated,
                    Message.of("health.backups.undated", "{count} of unknown age", undated)),
                part(pending, Message.of("health.backups.due", "{count} due", pending)),
                part(
                    removed,
                    Message.of(
                        "health.backups.removed",
                        "{count} whose last backup was removed",
                        removed)),
                part(
                    first,
                    Message.of(
                        "health.backups.first", "{count} without a recorded backup yet", first)),
                part(
                    unrecorded.size(),
                    Message.of(
                        "health.backups.unrecorded",
                        "{count} on a node that records no backups",
                        unrecorded.size())),
                part(
                    uncovered,
                    Message.of(
                        "health.backups.uncovered", "{count} in no backup job", uncovered))));
    return CheckOutcome.of(summary, findings)
        .with(first > 0 ? Coverage.UNTESTED : current == all ? Coverage.COUNTED : Coverage.PARTIAL)
        .without(new TreeSet<>(unrecorded));
  }

  /** The removal of an extra backup leaves the one of the last scheduled run. */
  private static boolean lacksLastRun(BackupRecord record, Optional<Instant> runAfterKept) {
    return record.removed()
        && (record.kept().time() == 0
            || runAfterKept.filter(run -> run.getEpochSecond() <= record.success()).isPresent());
  }

  private static Finding removed(GuestType type, VmId vmid, BackupRecord record, Instant now) {
    Message left =
        record.kept().time() == 0
            ? Message.of("health.backups.none-left", "no other is left")
            : Message.of(
                "health.backups.newest-left",
                "the newest that is left is {age} old",
                age(record, now));
    return Finding.warning(
            "backups/" + vmid,
            Message.of(
                "finding.backups.removed",
                "the last backup of {guest} no longer exists; {remaining}",
                type.label(vmid),
                left),
            Message.of("remedy.backups.removed", "Back up the guest again."))
        .about(Finding.VMID, vmid);
  }

  private static Finding undated(GuestType type, VmId vmid, BackupRecord record) {
    return Finding.warning(
            "backups/" + vmid,
            Message.of(
                "finding.backups.undated",
                "the age of the last backup of {guest} is unknown: its time, {time}, is in the future",
                type.label(vmid),
                Words.time(record.kept().time() * 1000, ZoneId.systemDefault())),
            Message.of(
                "remedy.backups.undated", "Check the nodes' clocks, and back up the guest again."))
        .about(Finding.VMID, vmid);
  }

  private static Message age(BackupRecord record, Instant now) {
    return Words.period(Duration.between(Instant.ofEpochSecond(record.kept().time()), now));
  }

  private static Message part(int count, Message counted) {
    return count == 0 ? Message.EMPTY : counted;
  }

  /** The nodes that are known to run no backup, and whose last one has had time to be recorded. */
  private Set<NodeName> withoutRecentBackupTask(Instant now) {
    PublishedStatus published = new PublishedStatus(cluster.view());
    long recent = now.minus(START_GRACE).getEpochSecond();
    Predicate<PublishedTask> busy =
        task ->
            "vzdump".equals(task.type()) && task.endtime().map(end -> end > recent).orElse(true);
    return cluster.publishing(PublishedStatus.TASKS).stream()
        .filter(node ->
            JsonData.readList(published.tasks(node), PublishedTask.class).stream().noneMatch(busy))
        .collect(Collectors.toSet());
  }

  /** The backup itself has sent a notification. */
  private static Finding failed(GuestType type, VmId vmid, BackupRecord record) {
    return Finding.warning(
            "backups/" + vmid,
            Message.of(
                "finding.backups.failed",
                "the last backup of {guest} failed: {reason}",
                type.label(vmid),
                record.error()),
            Message.of(
                "remedy.backups.failed",
                "Read the log of its vzdump task, correct the cause, and run the backup again."))
        .about(Finding.VMID, vmid)
        .notNotified();
  }

  private static Finding overdue(
      GuestType type, VmId vmid, NodeName node, BackupRecord record, Instant due, Instant now) {
    Message last =
        record.kept().time() == 0
            ? Message.of("health.backups.none-recorded", "none is recorded")
            : Message.of("health.backups.last", "the last one is {age} old", age(record, now));
    return Finding.warning(
            "backups/" + vmid,
            Message.of(
                "finding.backups.overdue",
                "the backup of {guest} that was due at {time} did not finish; {last}",
                type.label(vmid),
                Words.time(due.toEpochMilli(), ZoneId.systemDefault()),
                last),
            Message.of(
                "remedy.backups.overdue",
                "Check that its node is online and has quorum, and run the backup job now."))
        .about(Finding.VMID, vmid)
        .causedBy(QuorumChecks.offline(node));
  }

  public CheckOutcome replication() throws IOException {
    Set<VmId> copies = GuestCopies.all(cluster.ha().tree());
    SortedMap<NodeName, List<NodeReport.ReplicationStatus>> reported =
        cluster.reported(NodeReport::replication);
    long now = cluster.clock().instant().getEpochSecond();
    List<Finding> findings = new ArrayList<>();
    Set<NodeName> offline = cluster.except(cluster.members());
    long oldest = now;
    int count = 0;
    int unsynced = 0;
    for (Map.Entry<NodeName, List<NodeReport.ReplicationStatus>> node : reported.entrySet()) {
      for (NodeReport.ReplicationStatus job : node.getValue()) {
        boolean enabled = job.nextSync() != 0 || job.lastTry() == 0;
        if (enabled && copies.stream().noneMatch(copy -> copy.toString().equals(job.vmid()))) {
          count++;
          unsynced += job.lastSync() == 0 ? 1 : 0;
          oldest = job.lastSync() == 0 ? oldest : Math.min(oldest, job.lastSync());
          problem(job, offline, now)
              .ifPresent(finding ->
                  findings.add(
                      finding
                          .about(Finding.VMID, job.vmid())
                          .about(Finding.JOB, job.id())
                          .about(Finding.NODE, node.getKey())
                          .causedBy(
                              QuorumChecks.offline(job.target()),
                              LostDiskFindings.id(job.vmid()))));
        }
      }
    }
    if (count == 0) {
      return CheckOutcome.unused(
              Message.of("health.replication.unused", "no replication job is enabled"))
          .without(cluster.except(reported.keySet()));
    }
    Message summary =
        Message.joined(
            "; ",
            List.of(
                Message.of(
                    "health.replication.jobs",
                    "{count} {count|replication job|replication jobs}",
                    count),
                part(
                    findings.size(),
                    Message.of(
                        "health.replication.problems", "{count} with a problem", findings.size())),
                unsynced > 0
                    ? Message.of(
                        "health.replication.unsynced", "{count} without a replica yet", unsynced)
                    : Message.of(
                        "health.replication.oldest",
                        "the oldest replica is {age} old",
                        Words.period(Duration.ofSeconds(now - oldest)))));
    return CheckOutcome.of(summary, findings)
        .with(unsynced > 0 ? Coverage.UNTESTED : Coverage.COUNTED)
        .without(cluster.except(reported.keySet()));
  }

  /** What a failover to a replica of this age, in seconds, would lose. */
  static Message replicaRisk(Optional<Long> age) {
    return age.isEmpty()
        ? Message.of("health.replication.no-replica", "There is no replica yet.")
        : Message.of(
            "health.replication.loss",
            "A failover would lose the writes of the last {time}.",
            Words.period(Duration.ofSeconds(age.get())));
  }

  private static Optional<Finding> problem(
      NodeReport.ReplicationStatus job, Set<NodeName> offline, long now) {
    String id = "replication/" + job.id();

    Message age =
        replicaRisk(job.lastSync() == 0 ? Optional.empty() : Optional.of(now - job.lastSync()));
    Message remedy =
        Message.of("remedy.replication", "{risk} See 'pvesr status' on the guest's node.", age);
    if (NodeName.of(job.target()).filter(offline::contains).isPresent()) {
      return Optional.of(
          Finding.warning(
              id,
              Message.of(
                  "finding.replication.target-offline",
                  "replication job {job} to node {node} cannot run: its target is offline",
                  job.id(),
                  job.target()),
              remedy));
    }
    if (job.failures() > 0) {
      return Optional.of(
          Finding.warning(
              id,
              Message.of(
                  "finding.replication.failed",
                  "replication job {job} to node {node} failed: {reason}",
                  job.id(),
                  job.target(),
                  job.problem()),
              remedy));
    }
    if (!job.problem().isEmpty()) {
      // The next sync usually corrects it, such as after a disk was added.
      return Optional.of(
          Finding.warning(
                  id,
                  Message.of(
                      "finding.replication.unusable",
                      "replication job {job} to node {node}: {reason}",
                      job.id(),
                      job.target(),
                      job.problem()),
                  remedy)
              .notifiedAfter(REPLICATION_GRACE));
    }
    boolean late = job.lastTry() != 0 && now - job.nextSync() > REPLICATION_GRACE.toSeconds();
    return late
        ? Optional.of(
            Finding.warning(
                id,
                Message.of(
                    "finding.replication.overdue",
                    "replication job {job} to node {node} is overdue",
                    job.id(),
                    job.target()),
                remedy))
        : Optional.empty();
  }
}
