package org.quorate.vm.lifecycle;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.quorate.blocks.changes.SavedBitmaps;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.guest.BootQueue;
import org.quorate.guest.ClusterClaims;
import org.quorate.guest.GuardedStop;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.HookScript;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.node.Storages;
import org.quorate.vm.cleanup.PostStopHooks;
import org.quorate.vm.cleanup.RuntimeCleanup;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.qemu.RunFiles;
import org.quorate.vm.runtime.MigrationRecords;
import org.quorate.vm.runtime.QemuProcesses;

/** Stops one guest, either immediately or by a graceful shutdown. */
public final class GuestStop implements GuardedStop.Steps {
  /** The page cache may hold gigabytes of a guest, so it gets several times QEMU's time to quit. */
  private static final int FLUSH_FACTOR = 6;

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final Storages storages;
  private final RunFiles runFiles;
  private final PostStopHooks postStops;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final RuntimeCleanup cleanup;
  private final BootQueue bootQueue;
  private final MigrationRecords migrationRecords;
  private final SavedBitmaps savedBitmaps;
  private final ClusterClaims claims;

  public GuestStop(
      GuestSettings settings,
      VmConfigStore store,
      Storages storages,
      RunFiles runFiles,
      PostStopHooks postStops,
      GuestLocker locker,
      QemuProcesses processes,
      RuntimeCleanup cleanup,
      BootQueue bootQueue,
      MigrationRecords migrationRecords,
      SavedBitmaps savedBitmaps,
      ClusterClaims claims) {
    this.settings = settings;
    this.store = store;
    this.storages = storages;
    this.runFiles = runFiles;
    this.postStops = postStops;
    this.locker = locker;
    this.processes = processes;
    this.cleanup = cleanup;
    this.bootQueue = bootQueue;
    this.migrationRecords = migrationRecords;
    this.savedBitmaps = savedBitmaps;
    this.claims = claims;
  }

  /** For a stop or shutdown that takes the guest's lock itself. */
  public GuardedStop guarded() {
    return new GuardedStop(store, locker, bootQueue, this);
  }

  /** A migration's QEMU rightly has no configuration here, but HA must be able to remove it. */
  @Override
  public boolean isStoppable(VmId vmid, boolean ignoreLock) throws IOException {
    return processes.find(vmid).isPresent() && (ignoreLock || !migrationRecords.has(vmid));
  }

  @Override
  public void killHeld(VmId vmid) throws IOException {
    processes.find(vmid).ifPresent(process -> processes.sendKill(vmid, process));
  }

  /**
   * Stops QEMU with QMP {@code quit}, then SIGTERM, then SIGKILL, each with a timeout. Call with
   * the lock held. A stopped guest is no error. One that HA holds gets only SIGKILL, because an
   * orderly exit writes to its disks.
   *
   * @throws IOException if the process still exists afterwards, or writes may be pending
   */
  public void stop(VmId vmid, Progress progress) throws IOException, InterruptedException {
    stop(vmid, Optional.empty(), progress);
  }

  /**
   * As {@link #stop(VmId, Progress)}.
   *
   * @param patience the time until SIGKILL; empty for {@link GuestSettings#quitLimit()}, and the
   *     same again after SIGTERM
   */
  public void stop(VmId vmid, Optional<Duration> patience, Progress progress)
      throws IOException, InterruptedException {
    var found = processes.find(vmid);
    if (found.isEmpty()) {
      finish(vmid, settings.quitLimit(), progress);
      return;
    }
    if (!processes.isHeld(vmid)) {
      sayBefore(vmid, progress);
    }
    end(vmid, found.get(), patience, progress);
  }

  private void end(VmId vmid, QemuProcess process, Optional<Duration> patience, Progress progress)
      throws IOException, InterruptedException {
    processes.beforeEnd(vmid, process);
    Duration usual = settings.quitLimit();
    Duration limit = patience.map(all -> all.dividedBy(2)).orElse(usual);
    boolean ended =
        !processes.isHeld(vmid)
            && quit(vmid, patience.isPresent() ? limit : QemuProcesses.QMP_LIMIT, progress)
            && process.awaitExit(limit);
    if (!ended && !processes.isHeld(vmid)) {
      progress.line("QEMU did not quit: sending SIGTERM");
      process.terminate();
      ended = process.awaitExit(limit);
    }
    if (!ended) {
      progress.line(
          processes.isHeld(vmid)
              ? "the VM is held: sending SIGKILL"
              : "QEMU did not exit after SIGTERM: sending SIGKILL");
      processes.sendKill(vmid, process);
      ended = process.awaitExit(usual);
    }
    if (!ended) {
      throw new IOException(
          "VM "
              + vmid
              + " (PID "
              + process.pid()
              + ") did not exit after SIGKILL: its storage may be hung");
    }
    finish(vmid, usual.multipliedBy(FLUSH_FACTOR), progress);
  }

  private void finish(VmId vmid, Duration limit, Progress progress)
      throws IOException, InterruptedException {
    cleanUp(vmid, limit);
    postStops.tell(vmid, progress);
  }

  private void cleanUp(VmId vmid, Duration limit) throws IOException, InterruptedException {
    try {
      processes.requireEnded(vmid, limit);
    } catch (Refused pending) {
      throw new IOException(ErrorText.describe(pending), pending); // the stop has had an effect
    } finally {
      cleanup.afterExit(vmid);
    }
  }

  /** Runs the pre-stop hook; a guest whose configuration has moved to another node has none. */
  private void sayBefore(VmId vmid, Progress progress) throws IOException, InterruptedException {
    Optional<VmConfig> config = store.readToStop(vmid);
    if (config.isPresent()) {
      new HookScript(storages).tell(vmid, config.get(), HookScript.Phase.PRE_STOP, progress);
    }
  }

  private boolean quit(VmId vmid, Duration limit, Progress progress) throws InterruptedException {
    try (QmpClient qmp = processes.qmp(vmid, limit)) {
      qmp.execute("quit", limit);
      return true;
    } catch (IOException noAnswer) {
      progress.line("QEMU does not respond to QMP commands: " + ErrorText.describe(noAnswer));
      return false;
    }
  }

  @Override
  public Optional<GuardedStop.Shutdown> beginShutdown(VmId vmid, boolean force, Progress progress)
      throws IOException, InterruptedException {
    QemuProcess process = processes.find(vmid).orElse(null);
    if (process == null) {
      cleanUp(vmid, settings.quitLimit());
      return Optional.empty();
    }
    sayBefore(vmid, progress);
    PowerOffHold hold = new PowerOffHold(processes, vmid);
    // A hold that is already set belongs to an earlier shutdown, which still waits.
    Uninterruptible.Action abandon = hold.isSet() || !force ? () -> {} : hold::release;
    Optional<String> deaf;
    try {
      if (force && isReplicated(vmid)) { // a node that shuts down always uses force
        hold.begin(progress);
      }
      deaf = request(vmid, process, force, progress);
    } catch (IOException | InterruptedException | RuntimeException failed) {
      Uninterruptible.run(abandon);
      throw failed;
    }
    boolean held = hold.isSet();
    AtomicBoolean killed = new AtomicBoolean();
    GuardedStop.Wait exit =
        limit -> {
          if (deaf.isPresent()) {
            return Optional.of(new GuardedStop.Failure("cannot shut down", deaf.get()));
          }
          boolean ended =
              (held ? hold.await(process, limit) : process.awaitEnd(limit))
                  || process.awaitRelease();
          killed.set(ended && !process.alive() && processes.wasKilled(vmid, process));
          return ended ? Optional.empty() : Optional.of(GuardedStop.Failure.timeout(limit, ""));
        };
    return Optional.of(
        new GuardedStop.Shutdown(
            exit, () -> endShutdown(vmid, process, killed.get(), progress), abandon));
  }

  private boolean isReplicated(VmId vmid) {
    try {
      return store.catalogs().read(vmid).isPresent();
    } catch (IOException unreadable) {
      return false;
    }
  }

  private void endShutdown(VmId vmid, QemuProcess process, boolean killed, Progress progress)
      throws IOException, InterruptedException {
    Optional<QemuProcess> now = processes.find(vmid);
    if (now.isEmpty()) {
      finish(vmid, settings.quitLimit().multipliedBy(FLUSH_FACTOR), progress);
    } else if (now.get().pid() == process.pid()) {
      new PowerOffHold(processes, vmid).save(savedBitmaps, progress);
      end(vmid, process, Optional.empty(), progress);
    }
    if (killed) {
      throw new IOException(
          "VM "
              + vmid
              + " did not shut down: its QEMU process was killed or crashed; see 'journalctl'");
    }
  }

  private Optional<String> request(VmId vmid, QemuProcess process, boolean force, Progress progress)
      throws IOException, InterruptedException {
    try {
      return new ShutdownRequest(
              store, runFiles, processes, migrationRecords, claims, vmid, progress)
          .send();
    } catch (IOException failed) {
      if (!force && process.alive()) {
        throw failed;
      }
      progress.line("QEMU does not respond to QMP commands: " + ErrorText.describe(failed));
      return Optional.empty();
    }
  }
}
