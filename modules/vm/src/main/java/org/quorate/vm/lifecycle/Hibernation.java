package org.quorate.vm.lifecycle;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.blocks.qmp.QmpException;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.NoQuorumException;
import org.quorate.guest.PendingRestart;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.guest.volume.VolumeFile;
import org.quorate.guest.volume.VolumeRecorder;
import org.quorate.linux.local.LocalSocket;
import org.quorate.linux.process.OperationGuard;
import org.quorate.linux.process.Program;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.OperationKind;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.hotplug.qmp.DeviceTopologyReader;
import org.quorate.vm.qemu.CpuFlags;
import org.quorate.vm.qemu.RunFiles;
import org.quorate.vm.qemu.RunningHardware;
import org.quorate.vm.runtime.GuestFreeze;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.transfer.StreamState;
import org.quorate.vm.transfer.TransferStats;
import org.quorate.vm.transfer.qmp.MemoryStream;
import org.quorate.vm.volume.DiskCopy;
import org.quorate.vm.volume.NewDisks;
import org.quorate.vm.volume.OpenVolumes;

/**
 * Hibernates guests: their memory is stored on a volume while they are stopped. QEMU's stream goes
 * through a socket, which works with every release and storage.
 *
 * <p>Saved memory matches the disks only until the guest runs again. It is therefore invalidated,
 * durably and for the whole cluster, before the guest's CPUs start.
 */
public final class Hibernation {
  /** The phase in which the configuration may no longer show that the guest awaits its resume. */
  private static final String RESUMING = "resuming";

  /** The subject is the VM ID. The first phase is detected by the configuration's lock. */
  public static final OperationKind KIND =
      OperationKind.untilReboot("hibernation", "locked", RESUMING);

  private static final String SAVING = "suspending";
  private static final String ASLEEP = ConfigLock.SUSPENDED;
  static final String STATE = "vmstate";
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Duration POLL = Duration.ofMillis(50);

  /** The number of polls for a cancelled stream to end. */
  private static final int LOOKS = 100;

  /** Space for the device state, mostly video memory, and the volume's header. */
  private static final long BESIDE_MEMORY = 320L << 20;

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final Storages storages;
  private final RunFiles runFiles;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final GuestFreeze guestFreeze;
  private final DiskCopy diskCopy;
  private final NewDisks.Factory newDisksFactory;
  private final Journal journal;
  private final GuestStop stop;

  public Hibernation(
      GuestSettings settings,
      VmConfigStore store,
      Storages storages,
      RunFiles runFiles,
      GuestLocker locker,
      QemuProcesses processes,
      GuestFreeze guestFreeze,
      DiskCopy diskCopy,
      NewDisks.Factory newDisksFactory,
      Journal journal,
      GuestStop stop) {
    this.settings = settings;
    this.store = store;
    this.storages = storages;
    this.runFiles = runFiles;
    this.locker = locker;
    this.processes = processes;
    this.guestFreeze = guestFreeze;
    this.diskCopy = diskCopy;
    this.newDisksFactory = newDisksFactory;
    this.journal = journal;
    this.stop = stop;
  }

  /** The volume with a guest's saved memory; empty if it is not hibernated. */
  public static Optional<VolumeId> of(VmConfig config) {
    return ConfigLock.isHibernated(config)
        ? config.get(STATE).map(VolumeId::parse)
        : Optional.empty();
  }

  /** Whether the guest is hibernated or being hibernated. */
  public static boolean isLocked(VmConfig config) {
    return config.get(STATE).isPresent()
        && config.get("lock").filter(Set.of(SAVING, ASLEEP)::contains).isPresent();
  }

  /** The configuration without its hibernation state. */
  static VmConfig awake(VmConfig config) {
    return config.without("lock").without(STATE);
  }

  /**
   * The configuration of a hibernated guest that boots afresh because it was unlocked.
   *
   * @param freed receives the state volume
   */
  static VmConfig forgotten(VmConfig config, Collection<VolumeId> freed) {
    config.get(STATE).map(VolumeId::parse).ifPresent(freed::add);
    return config.without(STATE);
  }

  /**
   * Writes the guest's memory to a volume and stops its QEMU. After a failure the guest is resumed.
   *
   * @param wanted the storage; by default the guest's {@code vmstatestorage}, else that of its
   *     first disk
   */
  public void suspend(VmId vmid, Optional<StorageId> wanted, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      VmConfig config = store.require(vmid);
      ConfigLock.requireUnlocked(vmid, config, false);
      processes.requireRunning(vmid);
      new OpenVolumes(storages, processes).requireConfigured(vmid, config);
      guestFreeze.thawBeforeMemoryIsCopied(vmid, progress);
      dropStalePauseMark(vmid);
      NewDisks fresh = newDisksFactory.of(vmid);
      StateVolume room;
      try {
        room = room(vmid, "suspend", wanted.orElseGet(() -> storage(config)), fresh);
      } catch (IOException | InterruptedException | RuntimeException failed) {
        fresh.undoEvenIfCancelled();
        throw failed;
      }
      PendingRestart.cancel(journal, vmid);
      boolean saved = false;
      boolean mayBeValid = false;
      try (fresh) {
        store.write(vmid, config.with("lock", SAVING).with(STATE, room.volume().toString()));
        save(vmid, room, progress);
        fresh.requireIntact();
        mayBeValid = true;
        store.write(vmid, store.require(vmid).with("lock", ASLEEP));
        saved = true;
        fresh.keep();
      } catch (NoQuorumException notWritten) {
        mayBeValid = false;
        throw notWritten;
      } finally {
        if (!saved) {
          abort(vmid, config, fresh, mayBeValid);
        }
      }
      // The memory is saved: it is too late to cancel, and no QEMU may remain.
      Uninterruptible.run(() -> stop.stop(vmid, progress));
    }
  }

  private void abort(VmId vmid, VmConfig awake, NewDisks memory, boolean mayBeValid)
      throws IOException {
    try {
      if (mayBeValid) {
        revoke(vmid, awake, memory);
      } else {
        try {
          restoreRunState(vmid);
        } finally {
          forget(vmid, awake, memory);
        }
      }
    } finally {
      if (OperationGuard.isRevoked()) {
        journal.detected(KIND.of(vmid.toString()));
      }
    }
  }

  /**
   * Resumes a guest that the cluster may regard as hibernated. It stays paused, and is left to
   * {@link HibernationRecovery}, if its configuration cannot be written.
   */
  private void revoke(VmId vmid, VmConfig awake, NewDisks memory) throws IOException {
    recordResume(vmid);
    store.writeWithRetry(vmid, awake);
    try {
      restoreRunState(vmid);
      removeRecord(vmid);
    } finally {
      memory.undoEvenIfCancelled();
    }
  }

  /** Frees a state that never became valid, even if the configuration still references it. */
  private void forget(VmId vmid, VmConfig awake, NewDisks memory) throws IOException {
    try {
      store.writeWithRetry(vmid, awake);
    } finally {
      memory.undo();
    }
  }

  /** A state volume for a guest's memory, with its related data. */
  public record StateVolume(VolumeId volume, RunningHardware hardware, Set<String> cpuFlags) {}

  /** Allocates a state volume on the configured storage. */
  public StateVolume room(VmId vmid, String name, VmConfig config, VolumeRecorder allocated)
      throws IOException, InterruptedException {
    return room(vmid, name, storage(config), allocated);
  }

  private StateVolume room(VmId vmid, String name, StorageId storage, VolumeRecorder allocated)
      throws IOException, InterruptedException {
    var argv = processes.find(vmid).orElseThrow().argv();
    RunningHardware hardware;
    try (QmpClient qmp = processes.qmp(vmid)) {
      hardware = DeviceTopologyReader.of(argv, qmp);
    }
    long modules = hardware.arrangement().dimms().stream().mapToLong(m -> (long) m << 20).sum();
    Set<String> flags =
        hardware.kvm() && RunningHardware.hostCpu(argv)
            ? CpuFlags.of(ReadLimit.DEFAULT.readString(Path.of("/proc/cpuinfo")))
            : Set.of();
    DiskSize size = new DiskSize(hardware.memoryKibibytes() * 1024 + modules + BESIDE_MEMORY);
    return new StateVolume(allocate(vmid, name, storage, size, allocated).id(), hardware, flags);
  }

  private Volume allocate(
      VmId vmid, String name, StorageId storage, DiskSize size, VolumeRecorder allocated)
      throws IOException, InterruptedException {
    String own = "vm-" + vmid + "-state-" + name;
    return allocated.create(
        claim -> storages.create(storage, vmid, own, DiskFormat.RAW, size, claim));
  }

  private void save(VmId vmid, StateVolume room, Progress progress)
      throws IOException, InterruptedException {
    progress.line("saving the VM state to '" + room.volume() + "'");
    storages.activate(room.volume());
    try (VolumeFile file = VolumeFile.of(settings, storages, room.volume());
        QmpClient qmp = processes.qmp(vmid)) {
      long bytes = save(vmid, qmp, room.hardware(), room.cpuFlags(), file.path());
      progress.line("saved " + (bytes >> 20) + " MiB");
    } finally {
      diskCopy.deactivate(room.volume());
    }
  }

  /** An action on a guest's disks while it is paused. */
  public interface Disks {
    void run() throws IOException, InterruptedException;
  }

  /** Saves a guest's memory consistently with its disks, then resumes the guest. */
  public void keep(VmId vmid, StateVolume room, Disks disks, Progress progress)
      throws IOException, InterruptedException {
    guestFreeze.thawBeforeMemoryIsCopied(vmid, progress);
    if (!dropStalePauseMark(vmid) && !runState(processes, vmid).equals("io-error")) {
      // Whatever has paused the guest, it stays paused.
      DurableFile.writeUnsynced(processes.pauseMark(vmid), "");
    }
    var stopped = processes.blocks(vmid).execute("stop", Map.of());
    try {
      disks.run();
      save(vmid, room, progress);
    } finally {
      restoreRunState(vmid);
    }
  }

  /**
   * The configuration of a guest whose next start resumes from a retained memory state.
   *
   * @param allocated receives the copy that the start consumes, before it exists
   */
  public VmConfig asleep(
      VmId vmid, VmConfig config, VolumeId memory, VolumeRecorder allocated, Progress progress)
      throws IOException, InterruptedException {
    Volume saved =
        storages
            .find(memory)
            .orElseThrow(() ->
                new Refused(
                    Message.of(
                        "hibernation.state-missing",
                        "VM state volume '{volume}' does not exist",
                        memory)));
    Volume copy = allocate(vmid, "suspend", memory.storage(), saved.size(), allocated);
    DiskCopy copies = diskCopy;
    try (DiskCopy.Source source = copies.open(saved, Optional.empty())) {
      copies.fill("the VM state", source.arguments(), copy, progress);
    }
    return config.with("lock", ASLEEP).with(STATE, copy.id().toString());
  }

  /** Ends the saving of memory, and resumes the guest unless it is paused on request. */
  public void restoreRunState(VmId vmid) throws IOException {
    Uninterruptible.run(() -> {
      try (QmpClient qmp = processes.qmp(vmid)) {
        MemoryStream qemu = new MemoryStream(qmp);
        qemu.cancel(); // a stream that completes would pause the guest again
        for (int look = 0;
            look < LOOKS && qemu.transfer().sending() == StreamState.ACTIVE;
            look++) {
          Thread.sleep(POLL);
        }
        if (!Files.exists(processes.pauseMark(vmid))) {
          qemu.run();
        } else if (qemu.state().endsWith("migrate")) {
          qemu.run(); // nothing else reactivates the disks after a complete stream
          qmp.execute("stop", Program.NO_LIMIT);
        }
      }
    });
  }

  /**
   * A guest that executes is not paused on request: the pause or resume was interrupted, or went
   * through QEMU's monitor.
   *
   * @return whether it executes
   */
  public boolean dropStalePauseMark(VmId vmid) throws IOException, InterruptedException {
    boolean runs = runState(processes, vmid).equals("running");
    if (runs) {
      Files.deleteIfExists(processes.pauseMark(vmid));
    }
    return runs;
  }

  private static StorageId storage(VmConfig config) {
    return config
        .stateStorage()
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "hibernation.no-storage",
                    "cannot determine a storage for the VM state: specify one with --statestorage")));
  }

  private long save(
      VmId vmid, QmpClient qmp, RunningHardware hardware, Set<String> flags, Path volume)
      throws IOException, InterruptedException {
    Path socket = Path.of(runFiles.state(vmid));
    Files.deleteIfExists(socket);
    try (ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      listener.bind(UnixDomainSocketAddress.of(socket));
      qmp.execute("stop", Program.NO_LIMIT); // it flushes all disks
      new MemoryStream(qmp).prepareToSave();
      CompletableFuture<Long> written = new CompletableFuture<>();
      Thread.ofVirtual()
          .name("state-" + vmid)
          .start(() -> {
            try (SocketChannel stream = listener.accept()) {
              try {
                written.complete(SavedState.write(volume, hardware, flags, stream));
              } catch (IOException failed) { // known before QEMU sees the stream end
                written.completeExceptionally(failed);
              }
            } catch (IOException | RuntimeException failed) {
              written.completeExceptionally(failed);
            }
          });
      qmp.execute("migrate", Map.of("uri", "unix:" + socket), LIMIT);
      try {
        await(qmp);
      } catch (IOException broken) {
        if (!written.isCompletedExceptionally()) { // else the volume's error is the cause
          throw broken;
        }
      }
      return written.get();
    } catch (ExecutionException failed) {
      throw new IOException(
          "cannot write the VM state: " + ErrorText.describe(requireNonNull(failed.getCause())),
          failed);
    } finally {
      Files.deleteIfExists(socket);
    }
  }

  /**
   * Loads the saved state into a waiting QEMU, invalidates it and resumes the guest. After a
   * failure the caller must end that QEMU.
   *
   * @param gone receives the state volume, for the caller to free
   */
  void wake(VmId vmid, SavedState state, VolumeId volume, NewDisks gone)
      throws IOException, InterruptedException {
    try (VolumeFile file = VolumeFile.of(settings, storages, volume)) {
      load(vmid, state, file.path());
    }
    VmConfig asleep = store.require(vmid);
    VmConfig awake = awake(asleep);
    gone.replace(List.of(volume));
    recordResume(vmid);
    try {
      gone.name(awake, asleep);
      // QEMU now has the only valid copy of the memory: it is too late to cancel.
      Uninterruptible.run(() -> {
        try (QmpClient qmp = processes.qmp(vmid)) {
          qmp.execute("cont", Program.NO_LIMIT); // it reads the disks' metadata
        }
      });
    } catch (QmpException neverRan) {
      gone.withdraw(asleep);
      throw neverRan;
    } finally {
      removeRecord(vmid);
    }
  }

  static String runState(QemuProcesses processes, VmId vmid)
      throws IOException, InterruptedException {
    try (QmpClient qmp = processes.qmp(vmid)) {
      return new MemoryStream(qmp).state();
    }
  }

  void recordResume(VmId vmid) throws IOException {
    var record = KIND.of(vmid.toString()).inPhase(RESUMING);
    Uninterruptible.run(() -> journal.write(record));
  }

  boolean isResumeRecorded(VmId vmid) throws IOException {
    return journal
        .find(KIND, vmid.toString())
        .filter(one -> one.phase().equals(RESUMING))
        .isPresent();
  }

  void removeRecord(VmId vmid) throws IOException {
    journal.remove(KIND, vmid.toString());
  }

  private void load(VmId vmid, SavedState state, Path volume)
      throws IOException, InterruptedException {
    Path socket = Path.of(runFiles.state(vmid));
    Files.deleteIfExists(socket);
    try (QmpClient qmp = processes.qmp(vmid)) {
      qmp.execute("migrate-incoming", Map.of("uri", "unix:" + socket), LIMIT);
      try (SocketChannel qemu = LocalSocket.connect(socket, LIMIT)) {
        state.send(volume, qemu);
      }
      await(qmp);
    } finally {
      Files.deleteIfExists(socket);
    }
  }

  private static void await(QmpClient qmp) throws IOException, InterruptedException {
    MemoryStream qemu = new MemoryStream(qmp);
    while (true) {
      TransferStats transfer = qemu.transfer(Program.NO_LIMIT);
      switch (transfer.sending()) {
        case COMPLETED -> {
          return;
        }
        case FAILED, ENDED ->
            throw new IOException("QEMU failed to save the VM state: " + transfer.error());
        case ACTIVE, NONE -> Thread.sleep(POLL);
      }
    }
  }
}
