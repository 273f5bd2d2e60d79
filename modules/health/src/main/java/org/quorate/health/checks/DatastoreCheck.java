package org.quorate.health.checks;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.quorate.backup.job.BackupCoverage;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.datastore.BackupId;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.Words;
import org.quorate.health.backup.BackupRecords;
import org.quorate.health.backup.DueConfiguration;
import org.quorate.health.datastore.DatastoreInstance;
import org.quorate.health.datastore.DatastoreState;
import org.quorate.health.datastore.DatastoreSurvey;
import org.quorate.health.datastore.JobHistory;
import org.quorate.health.datastore.MaintenanceJob;
import org.quorate.health.datastore.MaintenanceRun;
import org.quorate.health.datastore.StalledRestores;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.key.KeyRing;
import org.quorate.storage.tracking.ChangeTracking;
import org.quorate.storage.tracking.TrackingRecord;

/** The check {@code datastores}. It reads what the nodes have recorded, never a datastore. */
public record DatastoreCheck(
    ClusterFacts cluster, BackupRecords records, Callable<BackupCoverage> coverage) {
  /** Covers a reboot of the node that runs the job. */
  private static final Duration START_GRACE = Duration.ofHours(1);

  /** Enough to read 15 TiB at 100 MiB/s. */
  private static final Duration LONGEST_RUN = Duration.ofDays(2);

  /** A job that is due after an outage or a change of its schedule begins within this time. */
  private static final Duration CATCH_UP = Duration.ofMinutes(15);

  public CheckOutcome run() throws Exception {
    List<DatastoreState> all = cluster.datastores().enabled();
    List<Finding> findings = new ArrayList<>();
    for (NodeName node : cluster.members()) {
      StalledRestores.of(cluster.view(), node)
          .restores()
          .forEach(restore -> findings.add(DatastoreFindings.stalled(node, restore)));
    }
    if (all.isEmpty() && findings.isEmpty()) {
      return CheckOutcome.unused(Message.of("health.datastores.unused", "no datastore is enabled"));
    }
    BackupCoverage jobs = coverage.call();
    KeyRing keys = new KeyRing(cluster.ha().tree().root());
    for (StorageDefinition storage :
        all.stream().map(state -> state.instance().storage()).distinct().toList()) {
      DatastoreFindings.ofKey(storage.id(), keys.status(storage)).ifPresent(findings::add);
    }
    Map<VmId, TrackingRecord> tracking = new ChangeTracking(cluster.ha().tree().root()).all();
    for (DatastoreState state : all) {
      List<Finding> own = new ArrayList<>(DatastoreFindings.of(state, tracking));
      if (state.hasSuspendedJobs()) {
        own.add(DatastoreFindings.readOnly(state));
      }
      Stream.concat(
              Stream.concat(unreadable(state).stream(), configuration(state, jobs).stream()),
              state.jobs().stream().flatMap(job -> job(state, job).stream()))
          .map(finding -> finding.causedBy("storages/" + state.instance().id()))
          .map(finding ->
              state
                  .instance()
                  .node()
                  .map(node -> finding.causedBy(QuorumChecks.offline(node)))
                  .orElse(finding))
          .forEach(own::add);
      for (Finding finding : own) {
        Finding named = finding.about(Finding.STORAGE, state.instance().id());
        findings.add(
            state.instance().node().map(node -> named.about(Finding.NODE, node)).orElse(named));
      }
    }
    List<DatastoreSurvey> surveys =
        all.stream().flatMap(state -> state.record().survey().stream()).toList();
    Message summary =
        Message.of(
            "health.datastores.ok",
            "{count} {count|backup|backups}, none known to be damaged; {unverified} not verified yet",
            surveys.stream().mapToInt(DatastoreSurvey::backups).sum(),
            surveys.stream().mapToInt(DatastoreSurvey::unverified).sum());
    return findings.isEmpty() && surveys.size() < all.size()
        ? CheckOutcome.ok(
                Message.of(
                    "health.datastores.unread",
                    "{count} of {all} {all|datastore|datastores} not examined yet",
                    all.size() - surveys.size(),
                    all.size()))
            .with(CheckOutcome.Coverage.UNTESTED)
        : CheckOutcome.of(summary, findings)
            .with(
                findings.isEmpty() && surveys.stream().anyMatch(survey -> survey.unverified() > 0)
                    ? CheckOutcome.Coverage.UNTESTED
                    : CheckOutcome.Coverage.VERIFIED);
  }

  /** Compares the newest backup of the cluster configuration with the jobs' schedules. */
  private Optional<Finding> configuration(DatastoreState state, BackupCoverage jobs)
      throws IOException {
    Optional<DatastoreSurvey> survey = state.record().survey();
    if (survey.isEmpty()) {
      return Optional.empty();
    }
    ClusterInfo info = cluster.info();
    String name = BackupId.hostId(info.clustered() ? info.cluster() : info.node().value());
    long newest = survey.get().configurations().getOrDefault(name, state.record().since());
    List<DueConfiguration> runs = new ArrayList<>();
    for (NodeName node : cluster.nodes()) {
      if (state.instance().node().orElse(node).equals(node)) {
        runs.addAll(DueConfiguration.on(node, state.instance().id(), newest, records, jobs));
      }
    }
    Instant late = state.now().minus(DataProtectionChecks.BACKUP_GRACE);
    return runs.stream()
        .filter(run -> !run.error().isEmpty())
        .findFirst()
        .map(run -> DatastoreFindings.configurationFailed(state, run))
        .or(() ->
            runs.stream()
                .filter(run -> run.time().isBefore(late))
                .findFirst()
                .map(run ->
                    DatastoreFindings.configurationOverdue(state, run).notifiedAfter(CATCH_UP)));
  }

  private static Optional<Finding> unreadable(DatastoreState state) {
    return state
        .record()
        .unreadable()
        .map(reason ->
            Finding.warning(
                    DatastoreFindings.id(state, "unreadable"),
                    Message.of(
                        "finding.datastores.unreadable",
                        "the backups in {datastore} cannot be examined: {reason}",
                        state.instance().label(),
                        reason),
                    Message.of(
                        "remedy.datastores.unreadable",
                        "Check that its file system is mounted, and that root can read and write its directory."))
                .notifiedAfter(CATCH_UP));
  }

  private static Optional<Finding> job(DatastoreState state, MaintenanceJob job) {
    DatastoreInstance instance = state.instance();
    String id = DatastoreFindings.id(state, job.word());
    String command =
        "pvesm "
            + job.word()
            + " "
            + instance.id()
            + (job == MaintenanceJob.SYNC ? " " + instance.syncTarget().orElse("") : "");
    Optional<JobHistory.Begun> running = state.running(job);
    Duration elapsed =
        Duration.ofSeconds(
            running.map(run -> state.now().getEpochSecond() - run.starttime()).orElse(0L));
    if (elapsed.compareTo(LONGEST_RUN) > 0) {
      return running.map(run ->
          Finding.warning(
              id,
              Message.of(
                  "finding.datastores.job-slow",
                  "the {job} of {datastore} has been running for {time}",
                  job.label(),
                  instance.label(),
                  Words.period(elapsed)),
              Message.of(
                  "remedy.datastores.job-slow",
                  "Read its task log on node {node}. If it does not advance, check the datastore's disks or server.",
                  run.node())));
    }
    Optional<Message> error = state.record().job(job).last().flatMap(MaintenanceRun::error);
    if (error.isPresent()) {
      return Optional.of(
          Finding.warning(
              id,
              Message.of(
                  "finding.datastores.job-failed",
                  "the last {job} of {datastore} failed: {reason}",
                  job.label(),
                  instance.label(),
                  error.get()),
              Message.of(
                  "remedy.datastores.job-failed",
                  "Read its task log, correct the cause, and run '{command}'.",
                  command)));
    }
    return state
        .next(job)
        .filter(due -> running.isEmpty() && state.now().isAfter(due.plus(START_GRACE)))
        .map(due ->
            Finding.warning(
                    id,
                    Message.of(
                        "finding.datastores.job-overdue",
                        "the {job} of {datastore} that was due at {time} has not run",
                        job.label(),
                        instance.label(),
                        Words.time(due.toEpochMilli(), ZoneId.systemDefault())),
                    Message.of(
                        "remedy.datastores.job-overdue",
                        "It runs as soon as a node with quorum can access the datastore. Check 'pvesm status', or run '{command}'.",
                        command))
                .causedBy(DatastoreFindings.id(state, "unreadable"))
                .notifiedAfter(CATCH_UP));
  }
}
