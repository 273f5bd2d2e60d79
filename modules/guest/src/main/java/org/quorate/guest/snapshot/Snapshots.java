package org.quorate.guest.snapshot;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.lifecycle.GuestStop;
import org.quorate.guest.lifecycle.Hibernation;
import org.quorate.guest.reconfigure.GuestChange;
import org.quorate.guest.runtime.GuestFreeze;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.guest.volume.GuestDisks;
import org.quorate.guest.volume.NewDisks;
import org.quorate.guest.volume.Protection;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.model.process.Uninterruptible;
import org.quorate.model.replication.LocalDisks;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.TrackedOperation;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeChains.Operation;

/**
 * Snapshots of a guest's disks and configuration. While one is created or deleted, the
 * configuration is locked and the snapshot's section has a {@code snapstate}, so that an
 * interrupted operation can be detected.
 */
public final class Snapshots {
  private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{1,39}");

  /** The state of a snapshot that stayed on a failed node. */
  public static final String LOST = LocalDisks.LOST;

  /** The subject is the VM ID. The state is in the configuration; the phases are its snapstate. */
  public static final OperationKind KIND =
      OperationKind.persistent("snapshot", "prepare", ConfigLock.ROLLBACK, "delete")
          .retriedEvery(Duration.ofSeconds(10));

  private static final String PARENT = "parent";
  private static final String LOCK = "lock";

  /** Names the volume with the guest's memory. */
  private static final String MEMORY = "vmstate";

  /** The options of a snapshot's section that are not guest options. */
  private static final Pattern OWN =
      Pattern.compile("snaptime|snapstate|parent|vmstate|running.*|lock|unused[0-9]+");

  private final VmConfigStore store;
  private final Storages storages;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final Hibernation hibernation;
  private final GuestFreeze freeze;
  private final DiskSnapshots disks;
  private final NewDisks.Factory newDisksFactory;
  private final Journal journal;
  private final GuestStop stop;

  public Snapshots(
      VmConfigStore store,
      Storages storages,
      GuestLocker locker,
      QemuProcesses processes,
      Hibernation hibernation,
      GuestFreeze freeze,
      DiskSnapshots disks,
      NewDisks.Factory newDisksFactory,
      Journal journal,
      GuestStop stop) {
    this.store = store;
    this.storages = storages;
    this.locker = locker;
    this.processes = processes;
    this.hibernation = hibernation;
    this.freeze = freeze;
    this.disks = disks;
    this.newDisksFactory = newDisksFactory;

    this.journal = journal;
    this.stop = stop;
  }

  /** Takes a snapshot, without the memory of a running guest. */
  public void take(VmId vmid, String name, String description, Progress progress)
      throws IOException, InterruptedException {
    take(vmid, name, description, false, progress);
  }

  /** Whether all disks of the guest can have snapshots. */
  public boolean areSupported(VmId vmid) throws IOException {
    try {
      disks.requireAble(DiskSnapshots.disks(BorrowedDisks.without(vmid, store.require(vmid))));
      return true;
    } catch (Refused | InvalidInput why) {
      return false;
    }
  }

  /**
   * Takes a snapshot.
   *
   * @param memory whether to include a running guest's memory; the guest is paused while it is
   *     written
   */
  public void take(VmId vmid, String name, String description, boolean memory, Progress progress)
      throws IOException, InterruptedException {
    requireValidName(name);
    try (GuestLocks.Held held = locker.lock(vmid)) {
      VmConfig config = store.require(vmid);
      ConfigLock.requireUnlocked(vmid, config, false);
      if (config.snapshot(name).isPresent()) {
        throw new Refused("VM " + vmid + " already has a snapshot '" + name + "': delete it first");
      }
      SortedMap<String, String> copy = options(BorrowedDisks.without(vmid, config));
      SortedMap<String, VolumeId> volumes = DiskSnapshots.disks(copy);
      disks.requireAble(volumes);
      new BorrowedDisks(storages, disks)
          .prepare(vmid, config, name, memory && processes.find(vmid).isPresent(), progress);
      config.get(PARENT).ifPresent(parent -> copy.put(PARENT, parent));
      copy.put("snaptime", Long.toString(Instant.now().getEpochSecond()));
      Optional<Hibernation.StateVolume> room =
          memory && processes.find(vmid).isPresent()
              ? Optional.of(hibernation.room(vmid, name, config))
              : Optional.empty();
      room.ifPresent(made -> copy.put(MEMORY, made.volume().toString()));
      VmConfig taken = config.with(PARENT, name).withSnapshot(name, copy, description);
      copy.put(ConfigLock.SNAPSHOT_STATE, "prepare");
      NewDisks fresh = newDisksFactory.of(vmid);
      boolean done = false;
      try (TrackedOperation tracked = track(vmid, "prepare")) {
        try (fresh) {
          if (room.isPresent()) {
            fresh.add(room.get().volume());
          }
          store.write(vmid, config.with(LOCK, "snapshot").withSnapshot(name, copy, description));
          if (room.isPresent()) {
            keep(vmid, room.get(), volumes, name, progress);
          } else {
            takeFrozen(vmid, config, volumes, name, progress);
          }
          done = true;
        } finally {
          fresh.end(done);
          store.writeWithRetry(vmid, done ? taken : config);
        }
      }
      String disks = volumes.size() == 1 ? "1 disk" : volumes.size() + " disks";
      progress.line("created snapshot '" + name + "' of " + disks);
    }
  }

  /** Refuses a name that no guest's snapshot can have. */
  public static void requireValidName(String name) {
    boolean reserved = name.equalsIgnoreCase("current") || name.equalsIgnoreCase("pending");
    if (reserved || !NAME.matcher(name).matches()) {
      throw new InvalidInput(
          "'"
              + Quoted.of(name)
              + "' is not a valid snapshot name: use 2 to 40 letters, digits, - and _, starting with a letter");
    }
  }

  private TrackedOperation track(VmId vmid, String phase) {
    return journal.track(KIND.of(vmid.toString()).inPhase(phase));
  }

  /**
   * A failed freeze is a plain log line, because clients treat a task that ends with warnings as
   * failed, and the snapshot is still crash-consistent. A failed thaw remains a warning.
   */
  private void takeFrozen(
      VmId vmid,
      VmConfig config,
      SortedMap<String, VolumeId> volumes,
      String name,
      Progress progress)
      throws IOException, InterruptedException {
    AtomicBoolean freezing = new AtomicBoolean(true);
    Progress log =
        new Progress() {
          @Override
          public void line(String text) {
            progress.line(text);
          }

          @Override
          public void warn(String text) {
            if (freezing.get()) {
              progress.line("WARN: " + text);
            } else {
              progress.warn(text);
            }
          }
        };
    freeze.during(
        vmid,
        config,
        log,
        () -> {
          freezing.set(false);
          disks.take(vmid, volumes, name);
        });
  }

  private void keep(
      VmId vmid,
      Hibernation.StateVolume room,
      SortedMap<String, VolumeId> volumes,
      String name,
      Progress progress)
      throws IOException, InterruptedException {
    boolean kept = false;
    try {
      hibernation.keep(vmid, room, () -> disks.take(vmid, volumes, name), progress);
      kept = true;
    } finally {
      if (!kept) {
        Uninterruptible.run(() -> disks.delete(vmid, volumes, name));
      }
    }
  }

  /** Changes a snapshot's description. */
  public void describe(VmId vmid, String name, String description)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      VmConfig config = store.require(vmid);
      ConfigLock.requireUnlocked(vmid, config, false);
      store.write(vmid, config.withSnapshot(name, snapshot(vmid, config, name), description));
    }
  }

  /**
   * Rolls back disks and configuration; a running guest is stopped first. If the snapshot includes
   * memory, the guest's next start resumes from it.
   */
  public void rollback(VmId vmid, String name, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      VmConfig config = store.require(vmid);
      boolean repeated =
          ConfigLock.unfinishedRollback(config).filter(name::equals).isPresent()
              && config.get(LOCK).orElse(ConfigLock.ROLLBACK).equals(ConfigLock.ROLLBACK);
      if (!repeated) {
        ConfigLock.requireUnlocked(vmid, config, false);
        requireComplete(vmid, config, name);
      }
      try (TrackedOperation tracked = track(vmid, ConfigLock.ROLLBACK)) {
        applyRollback(vmid, config, name, progress);
      }
    }
  }

  /** Refuses a snapshot whose content is not on all disks. */
  public static void requireComplete(VmId vmid, VmConfig config, String name) {
    String state = snapshot(vmid, config, name).get(ConfigLock.SNAPSHOT_STATE);
    String remedy = " it with 'qm delsnapshot " + vmid + " " + name + "'";
    if (LOST.equals(state)) {
      throw new Refused(
          "snapshot '"
              + name
              + "' was lost in a failover: snapshots are not replicated. Delete"
              + remedy);
    }
    if (state != null) {
      throw new Refused("snapshot '" + name + "' is incomplete: delete" + remedy);
    }
  }

  /**
   * Rolls back, or resumes a rollback that did not end. Call with the guest's lock held. The
   * configuration stays locked for as long as the disks may be a mix of two states.
   */
  public void applyRollback(VmId vmid, VmConfig found, String name, Progress progress)
      throws IOException, InterruptedException {
    VmConfig config = whole(found.without(LOCK), name);
    SortedMap<String, String> values = snapshot(vmid, config, name);
    SortedMap<String, VolumeId> back = DiskSnapshots.disks(values);
    disks.require(back, name);
    for (VolumeId volume : back.values()) {
      storages.requireExclusive("roll back", volume, vmid);
    }
    VmConfig changed =
        BorrowedDisks.keptInRollback(
            vmid,
            config,
            rolledBack(vmid, config, name, values),
            values.containsKey(MEMORY),
            progress);
    if (processes.findUnlessEnded(vmid).isPresent()) {
      stop.stop(vmid, progress);
    }
    DiskRollback rollback =
        new DiskRollback(
            disks, back.values(), name, ConfigLock.unfinishedRollback(found).isPresent());
    rollback.prepare();
    SortedMap<String, String> begun = new TreeMap<>(values);
    begun.put(ConfigLock.SNAPSHOT_STATE, ConfigLock.ROLLBACK);
    store.write(
        vmid,
        config
            .with(LOCK, ConfigLock.ROLLBACK)
            .withSnapshot(name, begun, config.snapshotDescription(name)));
    NewDisks fresh = newDisksFactory.of(vmid);
    boolean done = false;
    try (fresh) {
      String memory = values.get(MEMORY);
      if (memory != null) {
        VolumeId volume = VolumeId.parse(memory);
        changed = hibernation.asleep(vmid, changed, volume, fresh::add, progress);
      }
      rollback.run(progress);
      done = true;
    } catch (IOException failed) {
      throw rollback.isMixed()
          ? new IOException(
              failed.getMessage() + "; " + ConfigLock.rollbackMessage(GuestType.VM, vmid, name),
              failed)
          : failed;
    } finally {
      if (!rollback.isMixed()) {
        store.writeWithRetry(vmid, done ? changed : config);
      }
      fresh.end(done);
    }
    progress.line("rolled back VM " + vmid + " to snapshot '" + name + "'");
  }

  /** The configuration without the marker of a snapshot operation in progress. */
  private static VmConfig whole(VmConfig config, String name) {
    SortedMap<String, String> values = new TreeMap<>(config.snapshot(name).orElseThrow());
    values.remove(ConfigLock.SNAPSHOT_STATE);
    return config.withSnapshot(name, values, config.snapshotDescription(name));
  }

  private static VmConfig rolledBack(
      VmId vmid, VmConfig config, String name, SortedMap<String, String> snapshot) {
    SortedMap<String, String> values = options(snapshot);
    values.put(PARENT, name);
    Protection.keepInRollback(config, values);
    // A new generation ID signals the rollback to the guest's software.
    values.computeIfPresent(
        "vmgenid", (key, old) -> Flag.isOff(old) ? old : UUID.randomUUID().toString());
    VmConfig changed = config.withValues(values).withPending(VmConfig.empty().pending());
    // A disk that another snapshot names is kept as unused, too: it has data written since.
    for (String key : config.values().keySet()) {
      Optional<VolumeId> disk =
          key.equals(MEMORY) ? Optional.empty() : GuestDisks.disk(vmid, config.values(), key);
      if (disk.isPresent()
          && GuestDisks.references(changed).stream().noneMatch(disk.get()::isSameAs)) {
        changed = GuestDisks.withUnused(changed, disk.get());
      }
    }
    return GuestChange.keepDroppedDisks(vmid, config, changed, new TreeSet<>());
  }

  /**
   * Deletes a snapshot.
   *
   * @param force even if it cannot be deleted from a disk
   */
  public void delete(VmId vmid, String name, boolean force, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      VmConfig config = store.require(vmid);
      boolean abandons =
          force
              && config.get(LOCK).isEmpty()
              && ConfigLock.unfinishedRollback(config).filter(name::equals).isPresent();
      if (abandons) {
        progress.warn(
            "the rollback was abandoned, and the disks may be a mix of two states. The safety snapshot '"
                + DiskRollback.SAFETY
                + "' is kept until the next rollback");
      } else {
        ConfigLock.requireUnlocked(vmid, config, false);
      }
      SortedMap<String, String> values = snapshot(vmid, config, name);
      boolean forced = force || LOST.equals(values.get(ConfigLock.SNAPSHOT_STATE));
      if (!forced) {
        for (VolumeId volume : DiskSnapshots.disks(values).values()) {
          disks.requireUnchained(Operation.DELETE_SNAPSHOT, volume, name);
        }
      }
      try (TrackedOperation tracked = track(vmid, "delete")) {
        remove(vmid, config, name, forced, progress);
      }
    }
  }

  /** As {@link #applyRollback}, for a deletion. */
  public void remove(VmId vmid, VmConfig config, String name, boolean force, Progress progress)
      throws IOException, InterruptedException {
    SortedMap<String, String> values = new TreeMap<>(snapshot(vmid, config, name));
    SortedMap<String, VolumeId> of = DiskSnapshots.disks(values);
    TreeSet<VolumeId> memory = new TreeSet<>();
    Optional.ofNullable(values.get(MEMORY)).map(VolumeId::parse).ifPresent(memory::add);
    VmConfig without = without(vmid, config, name, values.get(PARENT), memory);
    values.put(ConfigLock.SNAPSHOT_STATE, "delete");
    VmConfig begun = config.withSnapshot(name, values, config.snapshotDescription(name));
    store.write(vmid, begun.with(LOCK, "snapshot-delete"));
    boolean done = false;
    try (NewDisks gone = newDisksFactory.of(vmid)) {
      gone.replace(memory);
      try {
        delete(vmid, of, name, force, progress);
        done = true;
      } finally {
        store.writeWithRetry(vmid, done ? without : begun);
      }
      gone.keepAndFree(progress);
    }
    progress.line("deleted snapshot '" + name + "'");
  }

  private void delete(
      VmId vmid, SortedMap<String, VolumeId> of, String name, boolean force, Progress progress)
      throws IOException, InterruptedException {
    for (Map.Entry<String, VolumeId> disk : of.entrySet()) {
      SortedMap<String, VolumeId> one = new TreeMap<>(Map.ofEntries(disk));
      try {
        Uninterruptible.run(() -> disks.delete(vmid, one, name));
      } catch (IOException | Refused | InvalidInput resists) {
        if (!force) {
          throw resists;
        }
        progress.warn(String.valueOf(resists.getMessage()));
      }
    }
  }

  /**
   * The configuration without a snapshot, whose children are attached to its parent.
   *
   * @param freed the volumes that are freed with it
   */
  private static VmConfig without(
      VmId vmid, VmConfig config, String name, @Nullable String parent, SortedSet<VolumeId> freed) {
    VmConfig changed = config.withoutSnapshot(name);
    if (config.get(PARENT).filter(name::equals).isPresent()) {
      changed = parent == null ? changed.without(PARENT) : changed.with(PARENT, parent);
    }
    for (String other : changed.snapshots()) {
      SortedMap<String, String> values = new TreeMap<>(changed.snapshot(other).orElseThrow());
      if (name.equals(values.get(PARENT))) {
        values.remove(PARENT);
        if (parent != null) {
          values.put(PARENT, parent);
        }
        changed = changed.withSnapshot(other, values, changed.snapshotDescription(other));
      }
    }
    return GuestChange.keepDroppedDisks(vmid, config, changed, freed);
  }

  public static SortedMap<String, String> snapshot(VmId vmid, VmConfig config, String name) {
    return config
        .snapshot(name)
        .orElseThrow(
            () -> new Refused("VM " + vmid + " has no snapshot '" + Quoted.of(name) + "'"));
  }

  public static SortedMap<String, String> options(SortedMap<String, String> values) {
    SortedMap<String, String> options = new TreeMap<>(values);
    options.keySet().removeIf(key -> OWN.matcher(key).matches());
    return options;
  }
}
