package org.quorate.health.checks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.quorate.health.CheckOutcome;
import org.quorate.health.CheckOutcome.Coverage;
import org.quorate.health.Finding;
import org.quorate.health.Words;
import org.quorate.model.Message;
import org.quorate.offsite.job.RemoteSyncRow;

/** The check {@code remote-replication}: the jobs that replicate guests to other clusters. */
public record RemoteReplicationCheck(Callable<List<RemoteSyncRow>> syncs) {
  /** Longer than the maintenance for which a job is disabled. */
  private static final Duration PAUSE = Duration.ofDays(1);

  public CheckOutcome run() throws Exception {
    List<RemoteSyncRow> all = syncs.call();
    List<RemoteSyncRow> rows = all.stream().filter(RemoteSyncRow::enabled).toList();
    List<Finding> findings = new ArrayList<>();
    for (RemoteSyncRow row : all) {
      if (!row.enabled() && row.lastPoint().isPresent()) {
        findings.add(paused(row));
      } else if (row.enabled() && (row.error().isPresent() || row.overdue())) {
        findings.add(finding(row));
      }
      if (!row.warnings().isEmpty()) {
        findings.add(warnings(row));
      }
    }
    if (rows.isEmpty()) {
      Message none =
          Message.of("health.remote-replication.unused", "no guest is replicated to a remote");
      return findings.isEmpty() ? CheckOutcome.unused(none) : CheckOutcome.of(none, findings);
    }
    long unsynced = rows.stream().filter(row -> row.age().isEmpty()).count();
    long oldest = rows.stream().mapToLong(row -> row.age().orElse(0L)).max().orElseThrow();
    Message summary =
        unsynced > 0
            ? Message.of(
                "health.remote-replication.unsynced",
                "{count} of {all} replicated {all|guest|guests} without a recovery point yet",
                unsynced,
                rows.size())
            : Message.of(
                "health.remote-replication.ok",
                "{count} {count|guest is|guests are} replicated to a remote; the oldest of their last recovery points is {age} old",
                rows.size(),
                Words.period(Duration.ofSeconds(oldest)));
    return CheckOutcome.of(summary, findings)
        .with(unsynced > 0 ? Coverage.UNTESTED : Coverage.COUNTED);
  }

  private static Finding paused(RemoteSyncRow row) {
    return Finding.warning(
            "remote-replication/disabled:" + row.guest(),
            Message.of(
                "finding.remote-replication.disabled",
                "guest {vmid} is not replicated to remote '{remote}', because job {job} is disabled",
                row.guest(),
                row.remote(),
                row.job()),
            Message.of(
                "remedy.remote-replication.disabled",
                "{risk} Run 'quorate remote job set {job} --disable 0', or remove the job.",
                DataProtectionChecks.replicaRisk(row.age()),
                row.job()))
        .about(Finding.VMID, row.guest())
        .about(Finding.JOB, row.job())
        .notifiedAfter(PAUSE);
  }

  private static Finding warnings(RemoteSyncRow row) {
    return Finding.warning(
            "remote-replication/failover:" + row.guest(),
            Message.of(
                "finding.remote-replication.failover",
                "remote '{remote}' warns about a failover of guest {vmid}: {reason}",
                row.remote(),
                row.guest(),
                String.join("; ", row.warnings())),
            Message.of(
                "remedy.remote-replication.failover",
                "Provide there what the guest needs, or change the guest. The next sync checks it again."))
        .about(Finding.VMID, row.guest())
        .about(Finding.JOB, row.job());
  }

  private static Finding finding(RemoteSyncRow row) {
    Message problem =
        row.error()
            .map(error ->
                Message.of(
                    "finding.remote-replication.failed",
                    "remote replication job {job} failed for guest {vmid}: {reason}",
                    row.job(),
                    row.guest(),
                    error))
            .orElseGet(() ->
                Message.of(
                    "finding.remote-replication.overdue",
                    "remote replication job {job} is overdue for guest {vmid}",
                    row.job(),
                    row.guest()));
    return Finding.warning(
            "remote-replication/" + row.guest(),
            problem,
            Message.of(
                "remedy.remote-replication",
                "{risk} See 'quorate remote job log {vmid}'.",
                DataProtectionChecks.replicaRisk(row.age()),
                row.guest()))
        .about(Finding.VMID, row.guest())
        .about(Finding.JOB, row.job())
        .about(Finding.NODE, row.node())
        .causedBy(QuorumChecks.offline(row.node()));
  }
}
