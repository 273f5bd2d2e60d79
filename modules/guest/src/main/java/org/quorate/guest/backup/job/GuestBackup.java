package org.quorate.guest.backup.job;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.BackupOptions;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.GuestWaits;
import org.quorate.guest.backup.job.BackupHook.Phase;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.process.Uninterruptible;
import org.quorate.operations.journal.Journal;
import org.quorate.storage.BackupName;
import org.quorate.storage.Content;
import org.quorate.storage.Retention;
import org.quorate.storage.StoredFile;
import org.quorate.storage.StoredFiles;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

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
      BackupReport.Recorder report) {}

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
    try {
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
    if (hook.isSet()) {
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
      if (archive == null) {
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
    String mode = running ? request.mode() : "stop";
    if (running && request.stopped() && run.ha().isSteered(vmid)) {
      log.warn(driver.type().label(vmid) + " is managed by HA and is backed up without a shutdown");
      mode = "snapshot";
    }
    hook = hook.forGuest(mode, vmid, log).with("HOSTNAME", name);
    hook.run(Phase.BACKUP_START);

    StoredFiles files = request.open(run.storages()); // checked before a guest is shut down
    Archive made;
    if (mode.equals("stop") && driver.running(vmid)) {
      made = whileShutDown(files, name);
    } else {
      made = write(files, name, this::betweenStopAndRestart, Optional.empty());
    }
    if (restartFailure != null) {
      throw restartFailure;
    }
    if (request.prune()) {
      prune(made);
    }
    return made;
  }

  private Archive whileShutDown(StoredFiles files, String name)
      throws IOException, InterruptedException {
    driver.requireConfiguredVolumes(vmid); // the shutdown would discard a deleted file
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
    LocalDateTime now = LocalDateTime.ofInstant(run.clock().instant(), ZoneId.systemDefault());
    BackupOptions how =
        new BackupOptions(
            request.storage(),
            request.compression(),
            request.bytesPerSecond(),
            request.files(),
            request.dumpDirectory(),
            pointInTime,
            request.format(),
            restart);
    VolumeId id = source.archiver().take(vmid, how, now.withNano(0), progress);
    Archive made = new Archive(files, id);
    archive = made;
    String path = files.path(id).toString();
    hook = hook.with("TARGET", path).with("TARFILE", path); // older scripts read TARFILE
    files.note(
        id,
        request.notes(
            Map.of(
                "vmid", vmid.toString(),
                "guestname", name,
                "node", run.node().value(),
                "cluster", run.cluster().get())));
    if (request.kept()) {
      files.keep(id, true);
    }
    return made;
  }

  /** A guest has one of the two options. */
  private Optional<String> name() throws IOException {
    Optional<String> name = driver.option(vmid, "name");
    return name.isPresent() ? name : driver.option(vmid, "hostname");
  }

  private void prune(Archive made) throws IOException {
    StoredFiles files = made.files();
    LocalDateTime time = BackupName.parse(made.id().name()).orElseThrow().time();
    Retention retention =
        request
            .retention()
            .or(() -> storageRules().map(Retention::parse))
            .orElseGet(() -> new Retention(Map.of()));
    for (Map.Entry<StoredFile, String> mark : retention.marks(backups(files), time).entrySet()) {
      VolumeId id = mark.getKey().id();
      if (mark.getValue().equals("remove")) {
        files.delete(id);
        log.line("INFO: removed backup '" + files.label(id) + "'");
      } else if (BackupName.parse(id.name()).orElseThrow().time().isAfter(time)) {
        log.line("INFO: '" + files.label(id) + "' is dated in the future and is not pruned");
      }
    }
  }

  private List<StoredFile> backups(StoredFiles files) throws IOException {
    List<StoredFile> own = new ArrayList<>();
    for (StoredFile file : files.list(Content.BACKUP)) {
      boolean named =
          BackupName.parse(file.id().name())
              .filter(
                  name -> name.type().equals(driver.type().apiName()) && name.vmid().equals(vmid))
              .isPresent();
      if (named && run.prunable().test(file)) {
        own.add(file);
      }
    }
    return own;
  }

  private Optional<String> storageRules() {
    try {
      return request.dumpDirectory().isPresent()
          ? Optional.empty()
          : run.storages().definition(request.storage()).option("prune-backups");
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }
}
