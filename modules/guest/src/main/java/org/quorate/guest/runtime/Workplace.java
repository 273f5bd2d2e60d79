package org.quorate.guest.runtime;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.guest.BootQueue;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.GuestSettings;
import org.quorate.guest.LockWaiters;
import org.quorate.guest.PostStopHooks;
import org.quorate.guest.blocks.Blocks;
import org.quorate.guest.blocks.ZeroFilter;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.files.PendingAllocations;
import org.quorate.guest.migration.files.Marks;
import org.quorate.guest.migration.files.MovedDisks;
import org.quorate.guest.migration.tls.TlsDirectory;
import org.quorate.guest.monitor.PauseTracker;
import org.quorate.guest.network.Taps;
import org.quorate.guest.process.HostProbe;
import org.quorate.guest.process.QemuProcess;
import org.quorate.guest.qemu.RunFiles;
import org.quorate.guest.qmp.QmpClient;
import org.quorate.guest.replication.replica.LocalReplicas;
import org.quorate.guest.snapshot.Snapshots;
import org.quorate.guest.volume.ActiveVolumes;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.Upid;
import org.quorate.model.VmId;
import org.quorate.storage.node.Storages;

/** What every operation on this node's guests works with. */
public record Workplace(
    GuestSettings settings,
    ConfigStore store,
    Storages storages,
    RunFiles files,
    GuestLocks locks,
    Taps taps,
    HostProbe probe,
    LocalReplicas replicas,
    LockWaiters courtesy,
    PostStopHooks postStops) {
  public static final Duration QMP_LIMIT = Duration.ofSeconds(5);

  public static Workplace of(GuestSettings settings, Storages storages) {
    ConfigStore store = new ConfigStore(settings.nodes(), settings.node());
    return new Workplace(
        settings,
        store,
        storages,
        new RunFiles(settings.run().toString()),
        new GuestLocks(settings.locks()),
        new Taps(settings.nodes().resolveSibling("")),
        HostProbe.of(settings.qemu()),
        new LocalReplicas(settings, store, storages),
        new LockWaiters(),
        new PostStopHooks());
  }

  /** Takes the guest's lock; close it to give it back. */
  public GuestLocks.Held lock(VmId vmid) throws IOException, InterruptedException {
    GuestLocks.Held held;
    courtesy.ask(vmid);
    try {
      held = locks.take(vmid, settings.lockWait());
    } finally {
      courtesy.got(vmid);
    }
    if (held == null) {
      throw new Refused(
          "VM "
              + vmid
              + " is busy with "
              + locks.holder(vmid).flatMap(Workplace::task).orElse("another operation")
              + ": try again when it has ended (waited "
              + settings.lockWait().toSeconds()
              + " s)");
    }
    boolean ready = false;
    try {
      replicas.takeOver(vmid);
      ready = true;
      return held;
    } finally {
      if (!ready) {
        held.close();
      }
    }
  }

  /** The threads of tasks are called by their UPID. */
  private static Optional<String> task(String thread) {
    try {
      Upid task = Upid.parse(thread);
      return Optional.of("the task '" + task.type() + "' of " + task.user() + " (" + task + ")");
    } catch (InvalidInput another) {
      return Optional.empty();
    }
  }

  /** The guest's configuration; refused when the guest is unknown or another node's. */
  public VmConfig config(VmId vmid) throws IOException {
    Optional<VmConfig> config = store.read(vmid);
    if (config.isPresent()) {
      return config.get();
    }
    NodeName owner = store.everywhere().get(vmid);
    throw new Refused(
        owner == null
            ? "VM " + vmid + " does not exist"
            : "VM " + vmid + " is on node '" + owner + "', not on '" + settings.node() + "'");
  }

  /** The configuration of a guest of this or another node; refused when none has it. */
  public VmConfig configOfAnyNode(VmId vmid) throws IOException {
    Optional<VmConfig> here = store.read(vmid);
    NodeName owner = here.isPresent() ? null : store.everywhere().get(vmid);
    return (owner == null ? here : store.read(owner, vmid))
        .orElseThrow(() -> new Refused("VM " + vmid + " does not exist"));
  }

  /** The guests that wait for their start after the host's boot. */
  public BootQueue bootQueue() {
    return new BootQueue(settings.run());
  }

  /** Refuses when an operation has locked the configuration. */
  public static void requireUnlocked(VmId vmid, VmConfig config, boolean ignoreLock) {
    if (!ignoreLock) {
      Snapshots.requireNoUnfinishedRollback(vmid, config);
    }
    config
        .get("lock")
        .filter(lock -> !ignoreLock)
        .ifPresent(
            lock -> {
              throw new Refused(
                  "VM "
                      + vmid
                      + " is locked ("
                      + lock
                      + "): wait for that operation or unlock it with 'qm unlock "
                      + vmid
                      + "'");
            });
  }

  /** Guests that were started on this node and not tidied up after; they need not run. */
  public SortedSet<VmId> started() throws IOException {
    SortedSet<VmId> ids = new TreeSet<>();
    if (Files.isDirectory(settings.run())) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(settings.run(), "*.pid")) {
        for (Path file : files) {
          String id = String.valueOf(file.getFileName()).replaceFirst("\\.pid$", "");
          if (id.matches("[1-9][0-9]{2,8}")) {
            ids.add(VmId.parse(id));
          }
        }
      }
    }
    return ids;
  }

  /** Refuses when the guest is not this node's, or stopped. */
  public void requireRunning(VmId vmid) throws IOException {
    var ours = config(vmid);
    if (process(vmid).isEmpty()) {
      throw new Refused("VM " + vmid + " is not running");
    }
  }

  public Optional<QemuProcess> process(VmId vmid) throws IOException {
    return QemuProcess.find(files, vmid);
  }

  public QmpClient qmp(VmId vmid) throws IOException, InterruptedException {
    return qmp(vmid, QMP_LIMIT);
  }

  /**
   * @param limit for its greeting, which a QEMU that hangs does not give
   */
  public QmpClient qmp(VmId vmid, Duration limit) throws IOException, InterruptedException {
    return QmpClient.connect(Path.of(files.qmp(vmid)), limit);
  }

  /** The block layer of the guest's QEMU. */
  public Blocks blocks(VmId vmid) {
    return new Blocks(Path.of(files.qmp(vmid)));
  }

  /** This node's certificate as QEMU reads it; close it when QEMU has. */
  public TlsDirectory identity() throws IOException {
    return TlsDirectory.of(settings.run(), settings.nodes(), settings.node());
  }

  /** The disks that are on their way with guests. */
  public MovedDisks moves() {
    return new MovedDisks(settings.moves());
  }

  /**
   * Held by who makes something for a guest. They are others than {@link #locks}, so that work on a
   * guest that is being made is refused at once, for the lock in its configuration.
   */
  public GuestLocks makers() {
    return new GuestLocks(settings.locks().resolve("makings"));
  }

  /** What is being made for guests. */
  public PendingAllocations makings() {
    return new PendingAllocations(settings.moves());
  }

  public Marks marks() {
    return new Marks(files);
  }

  /**
   * Ends the guest's QEMU at once. One that is killed leaves the file that says it runs here: that
   * is removed too. Call with the lock held.
   *
   * @return the process if it is still there after that; else there is none, with proof
   */
  public Optional<QemuProcess> kill(VmId vmid) throws IOException, InterruptedException {
    Optional<QemuProcess> process = process(vmid);
    process.ifPresent(QemuProcess::kill);
    if (process.isPresent() && !process.get().awaitExit(settings.quitLimit())) {
      return process;
    }
    Files.deleteIfExists(Path.of(files.pid(vmid)));
    return Optional.empty();
  }

  /** Cleans up after a guest that ended and deactivates its volumes. Call with the lock held. */
  public void tidy(VmId vmid) throws IOException, InterruptedException {
    try {
      removeRuntimeState(vmid);
    } finally {
      new ActiveVolumes(this).release(vmid);
    }
  }

  /** As {@link #tidy}, but the volumes stay active: for a start that has activated them. */
  public void removeRuntimeState(VmId vmid) throws IOException, InterruptedException {
    taps.remove(vmid);
    HostResources.end(files, vmid);
    ZeroFilter.removeFiles(blocks(vmid));
    Files.deleteIfExists(PauseTracker.pauseMark(this, vmid));
    for (String file : files.all(vmid)) {
      Files.deleteIfExists(Path.of(file));
    }
  }
}
