package org.quorate.health.checks;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.quorate.guest.remote.job.RemoteSyncRow;
import org.quorate.health.CheckOutcome;
import org.quorate.health.CheckOutcome.Coverage;
import org.quorate.health.Finding;
import org.quorate.health.Words;
import org.quorate.model.Message;

/** The check {@code remote-replication}: the jobs that replicate guests to other clusters. */
public record RemoteReplicationCheck(Callable<List<RemoteSyncRow>> syncs) {
  public CheckOutcome run() throws Exception {
    List<RemoteSyncRow> rows = syncs.call().stream().filter(RemoteSyncRow::enabled).toList();
    if (rows.isEmpty()) {
      return CheckOutcome.unused(
          Message.of("health.remote-replication.unused", "no guest is replicated to a remote"));
    }
    List<Finding> findings =
        rows.stream()
            .filter(row -> row.error().isPresent() || row.overdue())
            .map(RemoteReplicationCheck::finding)
            .toList();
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
        .with(unsynced > 0 ? Coverage.PARTIAL : Coverage.COUNTED);
  }

  private static Finding finding(RemoteSyncRow row) {
    Message problem =
        row.error()
            .map(
                error ->
                    Message.of(
                        "finding.remote-replication.failed",
                        "remote replication job {job} failed for guest {vmid}: {reason}",
                        row.job(),
                        row.guest(),
                        error))
            .orElseGet(
                () ->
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
