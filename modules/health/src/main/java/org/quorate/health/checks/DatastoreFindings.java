package org.quorate.health.checks;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.RunningWriter;
import org.quorate.health.Finding;
import org.quorate.health.HealthStatus;
import org.quorate.health.Words;
import org.quorate.health.backup.DueConfiguration;
import org.quorate.health.datastore.DatastoreState;
import org.quorate.health.datastore.DatastoreSurvey;
import org.quorate.health.datastore.StalledRestores;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.key.KeyStatus;
import org.quorate.storage.tracking.MissedWrite;
import org.quorate.storage.tracking.TrackingRecord;

/** The findings about a datastore's content and key, and about restores from it. */
final class DatastoreFindings {
  /** The time that an administrator has between creating a key and exporting it. */
  private static final Duration SETUP = Duration.ofMinutes(15);

  private DatastoreFindings() {}

  static String id(DatastoreState state, String part) {
    return "datastores/" + state.instance().key() + "/" + part;
  }

  static List<Finding> of(DatastoreState state, Map<VmId, TrackingRecord> tracking) {
    // By ID: a mismatch is in the guest's record, and in the manifest while that backup exists.
    Map<String, Finding> findings = new LinkedHashMap<>();
    Consumer<Finding> add = finding -> findings.put(finding.id(), finding);
    tracking.forEach((guest, record) ->
        record.missed().stream()
            .filter(write -> wasFoundLatelyIn(state, write))
            .forEach(write -> add.accept(mismatch(state, guest, write))));
    state
        .record()
        .survey()
        .ifPresent(survey -> {
          for (DatastoreSurvey.Problem problem : survey.problems()) {
            BackupId.parse(problem.backup())
                .ifPresent(backup -> add.accept(of(state, problem, backup)));
          }
          for (DatastoreSurvey.Suspects suspects : survey.suspects()) {
            BackupId.parse(suspects.backup())
                .ifPresent(backup -> add.accept(suspect(state, suspects, backup)));
          }
          survey.writers().forEach(writer -> add.accept(unfinished(state, writer)));
          if (survey.exposing() > 0) {
            add.accept(exposed(state, survey.exposing()));
          }
          if (!survey.unaccounted().isEmpty()) {
            add.accept(unaccounted(state, survey.unaccounted()));
          }
        });
    return List.copyOf(findings.values());
  }

  private static boolean wasFoundLatelyIn(DatastoreState state, MissedWrite write) {
    return write.storage().equals(state.instance().id().value())
        && state.instance().node().map(NodeName::value).orElse(write.node()).equals(write.node())
        && write.found() > state.now().minus(DatastoreSurvey.MISMATCH_SHOWN).getEpochSecond();
  }

  private static Finding mismatch(DatastoreState state, VmId guest, MissedWrite write) {
    BackupId backup =
        new BackupId(write.backupType(), guest.toString(), Instant.ofEpochSecond(write.found()));
    return of(
        state,
        new DatastoreSurvey.Problem(
            DatastoreSurvey.Kind.BITMAP_MISMATCH,
            backup.toString(),
            Message.verbatim(write.disk())),
        backup);
  }

  private static Finding suspect(
      DatastoreState state, DatastoreSurvey.Suspects suspects, BackupId backup) {
    StorageId storage = state.instance().id();
    return aboutGuest(
        Finding.of(
            suspects.newest() ? HealthStatus.CRITICAL : HealthStatus.WARNING,
            id(state, "suspect/" + backup.group()),
            Message.of(
                "finding.datastores.suspect",
                "{count} {count|backup|backups} in {datastore} may lack writes that the change tracking had missed; the newest is '{backup}'",
                suspects.count(),
                state.instance().label(),
                backup),
            Message.of(
                "remedy.datastores.suspect",
                "If it is the guest's newest backup there, make a new one, which is complete. 'pvesm list {storage}' names the suspect backups. The finding ends when they are pruned or removed.",
                storage)),
        storage,
        backup);
  }

  private static Finding of(
      DatastoreState state, DatastoreSurvey.Problem problem, BackupId backup) {
    Message datastore = state.instance().label();
    StorageId storage = state.instance().id();
    String group = backup.group();
    Finding finding =
        switch (problem.kind()) {
          case NEWEST_DAMAGED, OLDER_DAMAGED ->
              Finding.of(
                  problem.kind() == DatastoreSurvey.Kind.NEWEST_DAMAGED
                      ? HealthStatus.CRITICAL
                      : HealthStatus.WARNING,
                  id(state, "damaged/" + group),
                  Message.of(
                      "finding.datastores.damaged",
                      "backup '{backup}' in {datastore} is damaged: {reason}",
                      backup,
                      datastore,
                      problem.reason()),
                  Message.of(
                      "remedy.datastores.damaged",
                      "Check the datastore's disks. Make a new backup, which rewrites the damaged chunks that it needs. Then run 'pvesm verify {storage}', and remove the backups that are still damaged.",
                      storage));
          case BITMAP_MISMATCH ->
              Finding.critical(
                  id(state, "bitmap-mismatch/" + group),
                  Message.of(
                      "finding.datastores.bitmap-mismatch",
                      "backup '{backup}' in {datastore} found changes that the change tracking had missed: {detail}",
                      backup,
                      datastore,
                      problem.reason()),
                  Message.of(
                      "remedy.datastores.bitmap-mismatch",
                      "The backups since the last full read are suspect, and the next backup to each datastore reads all data. Check the disk's storage, and whether anything but the guest writes to the disk. The finding ends after 7 days."));
          case BOOT_FAILED ->
              Finding.warning(
                  id(state, "boot-test/" + group),
                  Message.of(
                      "finding.datastores.boot-test",
                      "backup '{backup}' in {datastore} failed its boot test: {reason}",
                      backup,
                      datastore,
                      problem.reason()),
                  Message.of(
                      "remedy.datastores.boot-test",
                      "Restore it as a new guest and watch its console: it must start its guest agent without a network. Repeat the test with 'pvesm boot-test {volume}'.",
                      VolumeId.of(storage, backup)));
        };
    return aboutGuest(finding, storage, backup);
  }

  private static Finding aboutGuest(Finding finding, StorageId storage, BackupId backup) {
    return !backup.type().equals(BackupId.HOST) && VmId.isValid(backup.id())
        ? finding
            .about(Finding.VMID, backup.id())
            .about(Finding.ACCESS, "/vms/" + backup.id() + " /storage/" + storage)
        : finding;
  }

  private static Finding exposed(DatastoreState state, int count) {
    return Finding.warning(
        id(state, "secrets"),
        Message.of(
            "finding.datastores.secrets",
            "{datastore} has {count} unencrypted {count|backup|backups} with a cluster's keys and passwords",
            state.instance().label(),
            count),
        Message.of(
            "remedy.datastores.secrets",
            "Run 'vzdump --cluster-config 1 --storage {storage}', which omits them. Remove the older backups with the format cluster-config, and run 'pvesm gc {storage}'. If others could read the datastore, renew the cluster's keys and passwords.",
            state.instance().id()));
  }

  private static Finding unaccounted(DatastoreState state, List<Message> found) {
    return Finding.warning(
        id(state, "unaccounted"),
        Message.of(
            "finding.datastores.unaccounted",
            "{datastore} has misplaced, missing or unknown content: {reason}",
            state.instance().label(),
            Message.joined("; ", found)),
        Message.of(
            "remedy.datastores.unaccounted",
            "Run 'pvesm verify {storage}', which names every such entry with its remedy. To keep a backup, protect it instead of renaming it.",
            state.instance().id()));
  }

  private static Finding unfinished(DatastoreState state, RunningWriter writer) {
    return Finding.warning(
        id(state, "writer/" + writer.name()),
        Message.of(
            "finding.datastores.writer",
            "a backup that host '{host}' began at {time} in {datastore} is unfinished, and keeps the garbage collection from freeing space",
            Quoted.of(writer.host()),
            Words.time(writer.started() * 1000, ZoneId.systemDefault()),
            state.instance().label()),
        Message.of(
            "remedy.datastores.writer",
            "Start that host, which then cleans up. If it is permanently gone, run 'pvesm gc {storage} --abort-writer {name}'.",
            state.instance().id(),
            Quoted.of(writer.name())));
  }

  static Optional<Finding> ofKey(StorageId storage, KeyStatus key) {
    String id = "datastores/" + storage + "/key";
    Optional<Finding> finding =
        switch (key.state()) {
          case NONE, READY -> Optional.empty();
          case UNEXPORTED ->
              Optional.of(
                  Finding.warning(
                          id,
                          Message.of(
                              "finding.datastores.key-unexported",
                              "datastore '{storage}' takes no backups until its encryption key has been exported",
                              storage),
                          Message.of(
                              "remedy.datastores.key-unexported",
                              "Run 'pvesm key export {storage} --output FILE', and keep the file outside this cluster.",
                              storage))
                      .notifiedAfter(SETUP));
          case MISSING, DAMAGED ->
              Optional.of(
                  Finding.critical(
                      id,
                      Message.of(
                          "finding.datastores.key-missing",
                          "the encryption key of datastore '{storage}' is missing or damaged, so its backups and restores fail",
                          storage),
                      Message.of(
                          "remedy.datastores.key-missing",
                          "Import the exported key with 'pvesm key import {storage} FILE'.",
                          storage)));
        };
    return finding.map(found -> found.about(Finding.STORAGE, storage));
  }

  static Finding stalled(NodeName node, StalledRestores.Restore restore) {
    return Finding.critical(
            "datastores/live-restore:" + restore.vmid(),
            Message.of(
                "finding.datastores.live-restore",
                "the live restore of VM {vmid} has stopped at {percent} %: {reason}",
                String.valueOf(restore.vmid()),
                restore.percent(),
                restore
                    .error()
                    .orElseGet(() ->
                        Message.of(
                            "health.datastores.no-progress",
                            "no progress since {time}",
                            Words.time(restore.lastProgress() * 1000, ZoneId.systemDefault())))),
            Message.of(
                "remedy.datastores.live-restore",
                "The VM cannot read what is not restored yet; its writes are kept. Check the datastore and the VM's storage, then run 'qm live-restore resume {vmid}' on node {node}.",
                String.valueOf(restore.vmid()),
                node))
        .about(Finding.VMID, restore.vmid())
        .about(Finding.NODE, node);
  }

  static Finding readOnly(DatastoreState state) {
    return Finding.warning(
        id(state, "read-only"),
        Message.of(
            "finding.datastores.read-only",
            "{datastore} is read-only, so its scheduled jobs do not run",
            state.instance().label()),
        Message.of(
            "remedy.datastores.read-only",
            "Check its mount and the kernel log on each node. If it is meant to be read-only, set its schedules to 'never'."));
  }

  /** The job itself has sent a notification. */
  static Finding configurationFailed(DatastoreState state, DueConfiguration run) {
    return Finding.warning(
            id(state, "cluster-config"),
            Message.of(
                "finding.datastores.config-failed",
                "backup job '{job}' failed without saving the cluster configuration to {datastore}: {reason}",
                run.job(),
                state.instance().label(),
                run.error()),
            Message.of(
                "remedy.datastores.config-failed",
                "Read the log of its vzdump task, correct the cause, and run the backup job again."))
        .notNotified();
  }

  static Finding configurationOverdue(DatastoreState state, DueConfiguration run) {
    return Finding.warning(
        id(state, "cluster-config"),
        Message.of(
            "finding.datastores.config-overdue",
            "{datastore} has no backup of the cluster configuration since job '{job}' was due at {time}",
            state.instance().label(),
            run.job(),
            Words.time(run.time().toEpochMilli(), ZoneId.systemDefault())),
        Message.of(
            "remedy.datastores.config-overdue",
            "Check 'pvesm status', and run the backup job now."));
  }
}
