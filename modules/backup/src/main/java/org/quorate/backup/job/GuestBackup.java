package org.quorate.backup.job;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.backup.BackupOptions;
import org.quorate.backup.FileBackupOptions;
import org.quorate.backup.job.BackupHook.Phase;
import org.quorate.datastore.BootTest;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.GuestWaits;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.tasks.CurrentTask;
import org.quorate.storage.StoredFiles;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeReservations.Hold;

/** One guest's part of a run of vzdump: its hook phases, archive, notes and pruning. Used once. */
final class GuestBackup {
  /** What the guests of a run share. */
  record Run(
      BackupRequest request,
      Storages storages,
      Journal journal,
      NodeName node,
      Supplier<String> cluster,
      BackupRunner.Steered ha,
      BackupRunner.Prunable prunable,
      InstantSource clock,
      BackupReport.Recorder report) {
    /** Gives a new backup its notes and protection. */
    void annotate(StoredFiles files, VolumeId id, String vmid, String name) throws IOException {
      files.note(
          id,
          request.notes(
              Map.of(
                  "vmid",
                  vmid,
                  "guestname",
                  name,
                  "node",
                  node.value(),
                  "cluster",
                  cluster.get())));
      if (request.kept()) {
        files.keep(id, true);
      }
    }
  }

  private record Archive(StoredFiles files, VolumeId id) {}

  private final Run run;
  private final BackupRequest request;
  private final BackupRunner.Source source;
  private final GuestDriver driver;
  private final VmId vmid;
  private final GuestLog log;
  private final Progress progress;

  /** Gains the guest's mode, its name and its archive as they become known. */
  private BackupHook hook;

  /** Set when the archive is complete; a later failure does not remove it. */
  private @Nullable Archive archive;

  /** Set by a failure of the script that must not keep the guest down or end the copy. */
  private @Nullable IOException restartFailure;

  GuestBackup(Run run, BackupRunner.Source source, VmId vmid, BackupHook jobHook) {
    this.run = run;
    this.request = run.request();
    this.source = source;
    this.driver = source.driver();
    this.vmid = vmid;
    this.log = new GuestLog(run.report());
    this.progress = new VzdumpProgress(log);
    this.hook =
        jobHook
            .forGuest(request.mode(), vmid, log)
            .with("VMTYPE", driver.type().apiName())
            .with("HOSTNAME", driver.type().label(vmid));
  }

  /**
   * Backs up the guest; a failure is logged and reported, and not thrown.
   *
   * @return false if another operation took the guest first, so that there is no result yet
   */
  boolean run(GuestWaits waits) throws InterruptedException {
    BackupReport.Recorder report = run.report();
    report.begin();
    VzdumpLines.started(vmid, driver.type(), run.clock().instant()).forEach(log::line);
    String name = "";
    try (Hold held =
        request.dumpDirectory().isPresent()
            ? () -> {}
            : run.storages().reservations().holdFiles(CurrentTask.upid(), request.storage())) {
      name = name().orElse("");
      Archive made = save();
      long bytes =
          made.files()
              .find(made.id())
              .orElseThrow(() -> new NoSuchFileException(made.files().label(made.id())))
              .bytes();
      hook.run(Phase.BACKUP_END);
      VzdumpLines.finished(vmid, bytes, report.seconds(), run.clock().instant()).forEach(log::line);
      report.succeeded(vmid, name, made.files().label(made.id()), bytes);
    } catch (IOException | InvalidInput | Refused reason) {
      if (archive == null && waits.explains(reason, driver, vmid)) {
        log.line("INFO: the backup is postponed: " + ErrorText.describe(reason));
        hook.runOrWarn(Phase.BACKUP_ABORT);
        return false;
      }
      abort(name, ErrorText.message(reason));
    } catch (InterruptedException | RuntimeException fatal) {
      abort(
          name,
          fatal instanceof InterruptedException
              ? BackupReport.INTERRUPTED
              : Message.verbatim(fatal.toString()));
      throw fatal;
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (hook.isSet() || (archive != null && archive.id().backupId().isPresent())) {
      endLog();
    }
    return true;
  }

  private void abort(String name, Message reason) throws InterruptedException {
    VzdumpLines.failed(vmid, reason, run.clock().instant()).forEach(log::line);
    run.report().failed(vmid, name, reason);
    hook.runOrWarn(Phase.BACKUP_ABORT);
  }

  private void endLog() throws InterruptedException {
    try {
      if (archive == null || archive.files().isEncrypted()) {
        log.showTo(hook);
      } else {
        Path file = archive.files().log(archive.id(), log.text());
        hook.with("LOGFILE", file.toString()).run(Phase.LOG_END);
      }
    } catch (IOException | InvalidInput failed) {
      log.warn(ErrorText.describe(failed));
    }
  }

  private Archive save() throws IOException, InterruptedException {
    String name = name().orElse(driver.type().label(vmid));
    boolean running = driver.running(vmid);
    driver.backupOmissions(vmid).ifPresent(omitted -> log.line("INFO: " + omitted));
    String mode = running ? request.mode() : "stop";
    if (running && request.stopped() && run.ha().isSteered(vmid)) {
      log.warn(driver.type().label(vmid) + " is managed by HA and is backed up without a shutdown");
      mode = "snapshot";
    }
    hook = hook.forGuest(mode, vmid, log).with("HOSTNAME", name);
    hook.run(Phase.BACKUP_START);

    StoredFiles files = request.open(run.storages()); // checked before a guest is shut down
    if (request.kept()) {
      files.requireProtectable(driver.type(), vmid);
    }
    Archive made;
    if (mode.equals("stop") && driver.running(vmid)) {
      made = whileShutDown(files, name);
    } else {
      made = write(files, name, this::betweenStopAndRestart, Optional.empty());
    }
    if (restartFailure != null) {
      throw restartFailure;
    }
    Optional<Message> unbootable = bootFailure(made.id()); // retention depends on the result
    RunRetention.apply(run, made.files(), made.id(), log);
    if (unbootable.isPresent()) {
      throw new ExplainedIOException(unbootable.get());
    }
    return made;
  }

  private Optional<Message> bootFailure(VolumeId backup) throws IOException, InterruptedException {
    if (!request.datastore().bootTest()
        || backup.backupId().isEmpty()
        || source.tester().isEmpty()) {
      return Optional.empty();
    }
    BootTest test = source.tester().get().run(backup, progress);
    Message text = test.describe(backup.toString());
    if (test.state() == BootTest.State.NOT_TESTED
        && BootTest.appliesTo(backup.backupId().orElseThrow())) {
      log.warn(text.text());
    } else {
      log.line("INFO: " + text);
    }
    return Optional.of(text).filter(_ -> test.state() == BootTest.State.FAILED);
  }

  private Archive whileShutDown(StoredFiles files, String name)
      throws IOException, InterruptedException {
    driver.requireConfiguredVolumes(vmid); // the shutdown would discard a deleted file
    driver.requireMayRestart(vmid); // before the script prepares for a stop
    hook.run(Phase.PRE_STOP);
    Downtime downtime = new Downtime(run, driver, vmid, this::restartPhase, progress);
    try {
      downtime.begin();
      return write(files, name, BackupOptions.PointInTime.PLAIN, Optional.of(downtime::endEarly));
    } finally {
      downtime.end();
    }
  }

  private void betweenStopAndRestart(Uninterruptible.Action step)
      throws IOException, InterruptedException {
    hook.run(Phase.PRE_STOP);
    try {
      step.run();
    } finally {
      restartPhase(Phase.PRE_RESTART);
      restartPhase(Phase.POST_RESTART);
    }
  }

  private void restartPhase(Phase phase) throws InterruptedException {
    try {
      hook.run(phase);
    } catch (IOException failed) {
      log.warn(ErrorText.describe(failed));
      restartFailure = failed;
    }
  }

  private Archive write(
      StoredFiles files,
      String name,
      BackupOptions.PointInTime pointInTime,
      Optional<BackupOptions.Restart> restart)
      throws IOException, InterruptedException {
    Instant begun = run.clock().instant();
    if (begun.getEpochSecond() == run.storages().formerGuests(vmid).lastEnd()) {
      begun = begun.plusSeconds(1); // that second belongs to the guest that had the ID
    }
    LocalDateTime now = LocalDateTime.ofInstant(begun, ZoneId.systemDefault());
    BackupOptions how =
        new BackupOptions(
            request.storage(),
            request.compression(),
            request.bytesPerSecond(),
            fileOptions(),
            request.dumpDirectory(),
            pointInTime,
            request.format(),
            restart,
            request.fullRead());
    VolumeId id = source.archiver().take(vmid, how, now.withNano(0), progress);
    Archive made = new Archive(files, id);
    archive = made;
    String path = files.path(id).toString();
    hook = hook.with("TARGET", path);
    // Older scripts read TARFILE, and would take a datastore's indexes for a complete backup.
    hook =
        id.backupId().isPresent() ? hook.with("VOLID", id.toString()) : hook.with("TARFILE", path);
    run.annotate(files, id, vmid.toString(), name);
    return made;
  }

  /** A {@code tmpdir} that is not mounted is left out, because the backup works without one. */
  private FileBackupOptions fileOptions() throws IOException {
    FileBackupOptions given = request.files();
    String path = given.temporaryDirectory().orElse("");
    try {
      if (path.matches("/\\P{Cntrl}*")) {
        run.storages().requireMounted("tmpdir", Path.of(path));
      }
      return given;
    } catch (InvalidInput unmounted) {
      log.warn(ErrorText.describe(unmounted));
      return new FileBackupOptions(
          given.suspend(),
          given.compressor(),
          Optional.empty(),
          given.excluded(),
          given.standardExcludes());
    }
  }

  /** A guest has one of the two options. */
  private Optional<String> name() throws IOException {
    Optional<String> name = driver.option(vmid, "name");
    return name.isPresent() ? name : driver.option(vmid, "hostname");
  }
}
