package org.quorate.vm.lifecycle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Pattern;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.guest.GuardedStart;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.HookScript;
import org.quorate.guest.StartOptions;
import org.quorate.guest.SystemdScope;
import org.quorate.guest.network.Taps;
import org.quorate.guest.recovery.VmOperationKinds;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.guest.volume.CurrentDisks;
import org.quorate.guest.volume.VolumeFile;
import org.quorate.linux.kernel.KernelFileLocks;
import org.quorate.linux.process.Program;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.vm.cleanup.ExitWatcher;
import org.quorate.vm.cleanup.PostStopHooks;
import org.quorate.vm.cleanup.RuntimeCleanup;
import org.quorate.vm.cloudinit.CloudInit;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.Memory;
import org.quorate.vm.config.SeedController;
import org.quorate.vm.config.Throttle;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.edit.GuestEdit;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.hotplug.qmp.DeviceUpdater;
import org.quorate.vm.launch.LaunchPlanner;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.process.VfioDevices;
import org.quorate.vm.qemu.CpuFlags;
import org.quorate.vm.qemu.LaunchSpec;
import org.quorate.vm.qemu.RunFiles;
import org.quorate.vm.qemu.RunningHardware;
import org.quorate.vm.runtime.HostResources;
import org.quorate.vm.runtime.MigrationRecords;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.transfer.qmp.MemoryStream;
import org.quorate.vm.volume.ActiveVolumes;
import org.quorate.vm.volume.CdImages;
import org.quorate.vm.volume.ConfiguredDisks;
import org.quorate.vm.volume.NewDisks;
import org.quorate.vm.volume.SharedDiskCheck;
import org.quorate.vm.volume.StaleImageLocks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts one guest. All checks run before anything is changed. */
public final class GuestStart {

  /** The detail of a start with {@link StartOverrides}. */
  static final String OVERRIDDEN = "overridden";

  /** The detail of a start with {@link StartOptions#recovered}. */
  static final String RECOVERED = "recovered";

  private static final Logger log = LoggerFactory.getLogger(GuestStart.class);

  /** QEMU's option that keeps the CPUs stopped until {@code cont}. */
  private static final String PAUSED = "-S";

  /** QEMU's error message for an image that another process has locked. */
  private static final Pattern LOCKED = Pattern.compile("Failed to get (shared )?\"[^\"]+\" lock");

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final Storages storages;
  private final RunFiles runFiles;
  private final Taps taps;
  private final PostStopHooks postStops;
  private final QemuProcesses processes;
  private final RuntimeCleanup cleanup;
  private final MigrationRecords migrationRecords;
  private final CloudInit seeds;
  private final LaunchPlanner launches;
  private final Hibernation hibernation;
  private final ActiveVolumes activeVolumes;
  private final CdImages cdImages;
  private final SharedDiskCheck sharedDiskCheck;
  private final NewDisks.Factory newDisksFactory;
  private final GuestEdit edit;
  private final KernelFileLocks locks;
  private final VfioDevices pci;
  private final Journal journal;
  private final ExitWatcher exitWatcher;
  private final GuestLocker.Takeover liveRestore;

  /**
   * @param locks the file locks of this node's processes
   * @param liveRestore serves the backup that the VM's unfinished disks are read from
   */
  public GuestStart(
      GuestSettings settings,
      VmConfigStore store,
      Storages storages,
      RunFiles runFiles,
      Taps taps,
      PostStopHooks postStops,
      QemuProcesses processes,
      RuntimeCleanup cleanup,
      MigrationRecords migrationRecords,
      CloudInit seeds,
      LaunchPlanner launches,
      Hibernation hibernation,
      ActiveVolumes activeVolumes,
      CdImages cdImages,
      SharedDiskCheck sharedDiskCheck,
      NewDisks.Factory newDisksFactory,
      GuestEdit edit,
      KernelFileLocks locks,
      VfioDevices pci,
      Journal journal,
      ExitWatcher exitWatcher,
      GuestLocker.Takeover liveRestore) {
    this.liveRestore = liveRestore;
    this.journal = journal;
    this.exitWatcher = exitWatcher;
    this.pci = pci;
    this.settings = settings;
    this.store = store;
    this.storages = storages;
    this.runFiles = runFiles;
    this.taps = taps;
    this.postStops = postStops;
    this.processes = processes;
    this.cleanup = cleanup;
    this.migrationRecords = migrationRecords;
    this.seeds = seeds;
    this.launches = launches;
    this.hibernation = hibernation;
    this.activeVolumes = activeVolumes;
    this.cdImages = cdImages;
    this.sharedDiskCheck = sharedDiskCheck;
    this.newDisksFactory = newDisksFactory;

    this.edit = edit;
    this.locks = locks;
  }

  /** An image of the guest is locked; the guest was certainly not started. */
  private static final class ImageLocked extends IOException {
    private static final long serialVersionUID = 1L;

    ImageLocked(String message) {
      super(message);
    }
  }

  /**
   * A VM's part of a {@link GuardedStart}.
   *
   * @param once overrides of the guest's options for this start
   */
  public GuardedStart.Launch launch(
      VmId vmid, StartOptions options, StartOverrides once, Progress progress) {
    return permitted -> {
      QemuProcess process = start(vmid, options, once, permitted, progress);
      return new GuardedStart.Launched(
          () -> {
            log.info("VM {} started with PID {}", vmid, process.pid());
            exitWatcher.expect(vmid, process);
            complete(vmid, progress);
          },
          () -> undo(vmid));
    };
  }

  /** The last steps of a start, once the guest runs. */
  void complete(VmId vmid, Progress progress) throws IOException, InterruptedException {
    try {
      Optional<VmConfig> config = store.readToStop(vmid);
      if (config.isPresent()) {
        seeds.note(vmid, config.get());
        new HookScript(storages).tell(vmid, config.get(), HookScript.Phase.POST_START, progress);
      }
    } finally {
      journal.remove(VmOperationKinds.START, vmid.toString());
    }
  }

  QemuProcess start(
      VmId vmid,
      StartOptions options,
      StartOverrides once,
      Uninterruptible.Action permitted,
      Progress progress)
      throws IOException, InterruptedException {
    VmConfig config = store.require(vmid);
    endWaiting(vmid);
    if (processes.findUnlessEnded(vmid).isPresent()) {
      throw new Refused(GuestDriver.alreadyRunning(GuestType.VM, vmid));
    }
    Operation plain = VmOperationKinds.START.of(vmid.toString());
    Operation record = options.recovered() ? plain.with(RECOVERED, 1) : plain;
    Uninterruptible.Action beforeQemu =
        () -> {
          permitted.run();
          journal.write(once.equals(StartOverrides.NOTHING) ? record : record.with(OVERRIDDEN, 1));
        };
    try {
      return startStopped(vmid, config, options, once, beforeQemu, progress);
    } finally { // after a failure all volumes, else those that only the start needed
      activeVolumes.release(vmid);
    }
  }

  private QemuProcess startStopped(
      VmId vmid,
      VmConfig config,
      StartOptions options,
      StartOverrides once,
      Uninterruptible.Action beforeQemu,
      Progress progress)
      throws IOException, InterruptedException {
    Optional<VolumeId> asleep = Hibernation.of(config);
    config.problems().forEach(problem -> progress.warn(vmid + ".conf " + problem));
    List<VolumeId> freed = new ArrayList<>();
    VmConfig current =
        asleep.isPresent()
            ? config
            : Hibernation.forgotten(edit.pendingApplied(vmid, config, freed), freed);
    GuardedStart.requireNoTemplate(vmid, current);
    if (asleep.isPresent() && !once.equals(StartOverrides.NOTHING)) {
      throw new Refused(
          Message.of(
              "hibernation.overridden",
              "VM {vmid} is hibernated and must resume with the same machine type and CPU: start it without overriding them, or discard its saved state with 'qm unlock'",
              vmid));
    }
    Prepared prepared;
    // The script may be what provides a CD image, whose absence fails no start.
    boolean hookRan =
        current.get("hookscript").isPresent() && !cdImages.missing(current.values()).isEmpty();
    if (hookRan) {
      preStart(vmid, current, progress);
    }
    try {
      prepared = prepare(vmid, current, asleep, once, progress);
    } catch (IOException | Refused | InvalidInput lacking) {
      if (hookRan || current.get("hookscript").isEmpty()) {
        throw lacking;
      }
      // The script may be what mounts the storage, or creates the bridge or the device.
      progress.line(
          "the VM cannot start yet, running its hook script first: " + ErrorText.describe(lacking));
      preStart(vmid, current, progress);
      hookRan = true;
      prepared = prepare(vmid, current, asleep, once, progress);
    }
    Optional<SavedState> state = prepared.state();
    Optional<RunningHardware> hardware = state.map(SavedState::hardware);
    if (!current.text().equals(config.text())) {
      newDisksFactory.drop(vmid, current, freed, progress);
    }
    if (asleep.isEmpty()) {
      seeds.write(vmid, current);
    }
    if (!hookRan) {
      preStart(vmid, current, progress);
    }
    if (options.recovered()) {
      StaleImageLocks.remove(storages, vmid, current, progress);
    }
    QemuProcess process =
        started(vmid, prepared.run(), prepared.launch(), hardware, options, beforeQemu, progress);
    List<VolumeId> disks =
        Drive.in(current.values()).stream()
            .flatMap(drive -> drive.volume().stream())
            .filter(volume -> volume.owner().isPresent())
            .toList();
    new CurrentDisks(settings, storages).add(vmid, disks);
    taps.filter().logNotice(vmid, current, progress);
    if (asleep.isPresent()) {
      woken(vmid, asleep.get(), state.orElseThrow(), progress);
    }
    return process;
  }

  /**
   * @param run the configuration without the CD images that are missing
   */
  private record Prepared(VmConfig run, Optional<SavedState> state, LaunchSpec launch) {}

  /** Activates the volumes and checks that the host has all that the guest needs. */
  private Prepared prepare(
      VmId vmid,
      VmConfig current,
      Optional<VolumeId> asleep,
      StartOverrides once,
      Progress progress)
      throws IOException, InterruptedException {
    taps.filter().requireBridged(vmid, current.values());
    CloudInit.allocateMissing(storages, vmid, current);
    Optional<SavedState> state = asleep.isPresent() ? saved(asleep.get()) : Optional.empty();
    Optional<RunningHardware> hardware = state.map(SavedState::hardware);
    VmConfig run = current.withValues(cdImages.forRun(current.values(), progress));
    LaunchSpec launch = launches.of(vmid, once.over(run.values()), hardware, true);
    // Logged as plain lines: clients treat a task that ends with warnings as failed.
    launch.warnings().forEach(warning -> progress.line("WARN: " + warning));
    sharedDiskCheck.of(vmid, current).forEach(shared -> progress.line("WARN: " + shared));
    SeedController.warnings(run.values(), run.values().keySet()).forEach(progress::line);
    taps.requireBridges(launch.taps());
    HostResources.require(launch.needs());
    liveRestore.takeOver(vmid);
    return new Prepared(run, state, launch);
  }

  private void preStart(VmId vmid, VmConfig current, Progress progress)
      throws IOException, InterruptedException {
    postStops.tell(vmid, progress);
    HookScript hook = new HookScript(storages);
    try {
      hook.run(vmid, current, HookScript.Phase.PRE_START, progress);
    } catch (IOException no) {
      throw new Refused(
          Message.of(
              "start.vm-failed", "cannot start VM {vmid}: {cause}", vmid, ErrorText.message(no)));
    }
  }

  private Optional<SavedState> saved(VolumeId volume) throws IOException, InterruptedException {
    storages.activate(volume);
    SavedState state;
    try (VolumeFile file = VolumeFile.of(settings, storages, volume)) {
      state = SavedState.read(file.path());
    }
    Set<String> missing =
        CpuFlags.missing(
            state.cpuFlags(), CpuFlags.of(ReadLimit.DEFAULT.readString(Path.of("/proc/cpuinfo"))));
    if (!missing.isEmpty()) {
      throw new Refused(
          Message.of(
              "hibernation.cpu-features",
              "the VM was hibernated on a node with CPU features that this node lacks ({missing}): start it on that node, or discard its saved state with 'qm unlock'",
              missing));
    }
    return Optional.of(state);
  }

  /** The guest resumes from its saved state, which is invalid from then on. */
  private void woken(VmId vmid, VolumeId volume, SavedState state, Progress progress)
      throws IOException, InterruptedException {
    boolean awake = false;
    try (NewDisks gone = newDisksFactory.of(vmid)) {
      progress.line("loading the VM state from '" + volume + "'");
      storages.activate(volume); // a first attempt to start may have deactivated it
      hibernation.wake(vmid, state, volume, gone);
      awake = true;
      gone.keepAndFree(progress);
    } finally {
      if (!awake) {
        undo(vmid);
      }
    }
  }

  private QemuProcess started(
      VmId vmid,
      VmConfig current,
      LaunchSpec launch,
      Optional<RunningHardware> hardware,
      StartOptions options,
      Uninterruptible.Action beforeQemu,
      Progress progress)
      throws IOException, InterruptedException {
    try {
      return run(vmid, launch, limit(current), beforeQemu, options.beforeRun(), progress);
    } catch (ImageLocked locked) {
      if (!options.recovered() || lockedHere(current)) {
        throw locked;
      }
      progress.line(ErrorText.describe(locked));
      progress.line(
          "the image lock is stale, because the VM's former node was fenced: starting without"
              + " image locks");
      LaunchSpec unlocked = launches.of(vmid, current.values(), hardware, false);
      return run(vmid, unlocked, limit(current), beforeQemu, options.beforeRun(), progress);
    }
  }

  /** A lock held by a process of this node is live, not a stale lock of another node. */
  private boolean lockedHere(VmConfig config) throws IOException {
    for (Drive drive : Drive.in(config.values())) {
      Optional<VolumeId> volume = drive.volume();
      String place = volume.isPresent() ? storages.address(volume.get()) : "";
      if (place.startsWith("/") && locks.held(Path.of(place))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Starts a QEMU that waits for an incoming migration. Call with the guest's lock held.
   *
   * @param config the configuration on the source
   * @param mark records the new QEMU as a migration target
   */
  public QemuProcess await(VmId vmid, VmConfig config, RunningHardware hardware, Check mark)
      throws IOException, InterruptedException {
    boolean waiting = false;
    try {
      // Only the source knows which images are in use; those are needed as disks are.
      SortedMap<String, String> values = CdImages.ejected(config.values(), hardware.ejected());
      LaunchSpec launch = launches.of(vmid, values, Optional.of(hardware), true);
      taps.requireBridges(launch.taps());
      HostResources.require(launch.needs());
      QemuProcess process = run(vmid, launch, limit(config), mark::run, () -> {}, Progress.SILENT);
      waiting = true;
      return process;
    } finally {
      if (!waiting) {
        activeVolumes.release(vmid, ConfiguredDisks.references(config));
      }
    }
  }

  /**
   * Stops a QEMU that still waits for a migration and blocks the start of a guest that this node
   * now owns. That QEMU never ran, unless it was just resumed.
   */
  private void endWaiting(VmId vmid) throws IOException, InterruptedException {
    if (migrationRecords.incoming(vmid).isEmpty() || processes.find(vmid).isEmpty()) {
      return;
    }
    try (QmpClient qmp = processes.qmp(vmid)) {
      if (new MemoryStream(qmp).state().equals("running")) {
        return;
      }
    }
    undo(vmid);
  }

  /** Runs right before QEMU is started, after the remains of an earlier one were removed. */
  public interface Check {
    void run() throws IOException;
  }

  /** QEMU starts paused: the guest must not write before its disks are recorded. */
  private QemuProcess run(
      VmId vmid,
      LaunchSpec launch,
      Duration limit,
      Uninterruptible.Action before,
      Uninterruptible.Action beforeRun,
      Progress progress)
      throws IOException, InterruptedException {
    Files.createDirectories(settings.run());
    cleanup.removeRuntimeState(vmid);
    processes.requireEnded(vmid, settings.quitLimit());
    boolean running = false;
    try {
      taps.attachAll(vmid, launch.taps());
      new HostResources(runFiles, pci).make(vmid, launch.beside());
      List<String> argv = new ArrayList<>(launch.argv());
      boolean asksForPause = argv.contains(PAUSED);
      if (!asksForPause) {
        argv.add(PAUSED);
      }
      before.run();
      // Only undo() may kill the forked QEMU, because its open disks must be recorded first.
      Program.Result result =
          Program.of(SystemdScope.argv(vmid, launch.beside().shares(), argv))
              .spareDescendants()
              .run(limit);
      if (result.exitCode() != 0) {
        String failed = "start failed: " + reason(result);
        throw LOCKED.matcher(failed).find() ? new ImageLocked(failed) : new IOException(failed);
      }
      processes.recordDisks(vmid);
      result.errors().lines().forEach(progress::warn);
      try (QmpClient qmp = processes.qmp(vmid)) {
        qmp.execute("query-status", QemuProcesses.QMP_LIMIT);
        for (String card : launch.unplugged()) {
          qmp.execute("set_link", Map.of("name", card, "up", false), QemuProcesses.QMP_LIMIT);
        }
        DeviceUpdater devices = new DeviceUpdater(qmp);
        for (Map.Entry<String, Throttle> drive : launch.speeds().entrySet()) {
          devices.speed(drive.getKey(), drive.getValue());
        }
        if (launch.balloonBytes() > 0) {
          devices.balloon(launch.balloonBytes());
        }
      }
      QemuProcess process =
          processes
              .find(vmid)
              .orElseThrow(() -> new IOException("start failed: QEMU exited immediately"));
      processes.crashes().keepOutput(vmid, process);
      HostResources.pin(process.pid(), launch.beside(), progress);
      beforeRun.run();
      if (launch.goes() || !asksForPause) {
        try (QmpClient qmp = processes.qmp(vmid)) {
          qmp.execute("cont", limit);
        }
      }
      running = true;
      return process;
    } finally {
      if (!running) {
        undo(vmid);
      }
    }
  }

  /** A start that failed leaves no QEMU behind. */
  public void undo(VmId vmid) throws IOException {
    Uninterruptible.run(() -> {
      if (processes.kill(vmid).isEmpty()) {
        journal.remove(VmOperationKinds.START, vmid.toString());
        cleanup.afterExit(vmid);
      }
    });
  }

  private static String reason(Program.Result result) {
    String errors = result.errors().replace('\n', ' ');
    return errors.isEmpty()
        ? "QEMU exited with code " + result.exitCode()
        : errors.replaceFirst("^qemu-system-x86_64: ", "");
  }

  private Duration limit(VmConfig config) {
    return settings.startLimit(
        config.get("memory").map(Memory::parse).orElse(Memory.DEFAULT).bytes());
  }
}
