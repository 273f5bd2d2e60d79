package org.quorate.guest.snapshot;

import static java.util.Objects.requireNonNull;
import static org.quorate.guest.ConfigLock.ROLLBACK;
import static org.quorate.guest.snapshot.SnapshotTree.DELETE;
import static org.quorate.guest.snapshot.SnapshotTree.PREPARE;
import static org.quorate.guest.snapshot.SnapshotTree.withState;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.PendingRestart;
import org.quorate.guest.config.EditableConfig;
import org.quorate.guest.volume.GuestVolumes;
import org.quorate.guest.volume.RecordedVolumes;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.operations.journal.TrackedOperation;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.VolumeChains;
import org.quorate.tree.replication.LocalDisks;

/**
 * Snapshots of a guest's volumes and configuration. While one is created, rolled back to or
 * deleted, the configuration is locked and the snapshot's section has a {@code snapstate}, so that
 * an interrupted operation can be detected. The steps of a subclass run with the guest's lock held.
 *
 * @param <C> the configuration of the type of guest
 */
public abstract class GuestSnapshots<C extends EditableConfig<C>> {
  protected static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

  private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{1,39}");
  private static final String LOCK = "lock";

  /** The detail of a record that remains only for safety snapshots that could not be deleted. */
  private static final String LEFTOVERS = "leftovers";

  /** The configuration's lock in each phase. */
  private static final Map<String, String> LOCKS =
      Map.of(PREPARE, "snapshot", ROLLBACK, ROLLBACK, DELETE, "snapshot-delete");

  /** For how long the recovery expects a guest to end whose stop a dead daemon may have begun. */
  private static final Duration STOP_WAIT = Duration.ofSeconds(5);

  private final OperationKind kind;
  private final ConfigStore<C> store;
  private final GuestLocker locker;
  private final Journal journal;
  private final StorageSnapshots snapshots;
  private final GuestVolumes<C> guests;

  /**
   * @param kind its subject is the guest's ID, and its phases are the values of snapstate
   */
  protected GuestSnapshots(OperationKind kind, GuestVolumes<C> guests, StorageSnapshots snapshots) {
    this.kind = kind;
    this.guests = guests;
    this.snapshots = snapshots;
    store = guests.store();
    locker = guests.locker();
    journal = guests.context().journal();
  }

  /**
   * A snapshot that is about to be taken.
   *
   * @param options those of its section, to which {@link #prepare} may add
   * @param memory whether to include a running VM's memory
   */
  protected record Draft(
      VmId vmid, String name, SortedMap<String, String> options, boolean memory) {}

  /** The current options that a snapshot includes. */
  protected SortedMap<String, String> included(VmId vmid, C config) {
    return config.file().values();
  }

  /** The volumes that a snapshot with these options holds, by option. */
  protected abstract SortedMap<String, VolumeId> volumes(SortedMap<String, String> options);

  /** Makes the type's own checks, and returns the step that snapshots all volumes at once. */
  protected abstract Uninterruptible.Action prepare(
      Draft draft, C config, RecordedVolumes<C> allocated, Progress progress)
      throws IOException, InterruptedException;

  /** The configuration after a rollback. It loses none of the guest's volumes. */
  protected abstract C rolledBack(VmId vmid, C config, String name, Progress progress);

  /** Returns when nothing uses the guest's volumes. */
  protected abstract void stop(VmId vmid, Progress progress)
      throws IOException, InterruptedException;

  /** Adds a copy of the snapshot's memory, if it has any, to the result of {@link #rolledBack}. */
  protected C withMemory(
      VmId vmid, C config, String name, RecordedVolumes<C> allocated, Progress progress)
      throws IOException, InterruptedException {
    return config;
  }

  /** Prepares a volume that was rolled back for its next use. */
  protected void afterRollback(VolumeId volume, Progress progress) {}

  /**
   * The configuration without a snapshot.
   *
   * @param freed receives the volumes that are freed with it
   */
  protected abstract C without(VmId vmid, C config, String name, SortedSet<VolumeId> freed);

  /** Whether all volumes of the guest can have snapshots. */
  public boolean areSupported(VmId vmid) throws IOException {
    try {
      snapshots.requireAble(volumes(included(vmid, store.require(vmid))));
      return true;
    } catch (Refused | InvalidInput why) {
      return false;
    }
  }

  /** Takes a snapshot, without the memory of a running guest. */
  public void take(VmId vmid, String name, String description, Progress progress)
      throws IOException, InterruptedException {
    take(vmid, name, description, false, progress);
  }

  /**
   * Takes a snapshot of all volumes, or of none.
   *
   * @param memory whether to include a running VM's memory; the VM is paused while it is written
   */
  public void take(VmId vmid, String name, String description, boolean memory, Progress progress)
      throws IOException, InterruptedException {
    requireValidName(name);
    try (GuestLocks.Held held = locker.lock(vmid);
        RecordedVolumes<C> fresh = guests.record(vmid)) {
      C config = guests.unlocked(vmid, Optional.empty(), false);
      if (config.snapshot(name).isPresent()) {
        throw new Refused(
            Message.of(
                "snapshot.exists",
                "{guest} already has a snapshot '{name}': delete it first",
                store.type().label(vmid),
                name));
      }
      SortedMap<String, String> options = SnapshotTree.options(included(vmid, config));
      SortedMap<String, VolumeId> volumes = volumes(options);
      snapshots.requireAble(volumes);
      snapshots.requireUnused(volumes, name);
      Uninterruptible.Action capture =
          prepare(new Draft(vmid, name, options, memory), config, fresh, progress);
      C begun = config.edited(file -> SnapshotTree.prepared(file, name, options, description));
      try (TrackedOperation tracked = track(vmid, PREPARE)) {
        try {
          begin(vmid, begun, name, PREPARE);
          capture.run();
          fresh.requireIntact();
        } catch (IOException | InterruptedException | RuntimeException failed) {
          C rest = withState(SnapshotTree.withoutMemory(begun, name), name, DELETE);
          try {
            if (options.containsKey(SnapshotTree.MEMORY)) { // first, as in remove
              store.writeWithRetry(vmid, rest.with(LOCK, requireNonNull(LOCKS.get(DELETE))));
              fresh.undoEvenIfCancelled();
            }
          } catch (IOException | InvalidInput | Refused leftToTheRecovery) {
            failed.addSuppressed(leftToTheRecovery);
          }
          // What cannot be deleted stays listed, so that it can be deleted later.
          boolean gone = deleteFrom(vmid, volumes, name, true, progress);
          store.writeWithRetry(vmid, gone ? config : rest);
          throw failed;
        }
        store.writeWithRetry(vmid, withState(begun, name, "").with(SnapshotTree.PARENT, name));
        fresh.keep();
      }
      String count = volumes.size() + " " + guests.noun() + (volumes.size() == 1 ? "" : "s");
      progress.line("created snapshot '" + name + "' of " + count);
    }
  }

  /** Refuses a name that no snapshot can have. */
  protected void requireValidName(String name) {
    boolean reserved = name.equalsIgnoreCase("current") || name.equalsIgnoreCase("pending");
    if (reserved || !NAME.matcher(name).matches()) {
      throw new InvalidInput(
          Message.of(
              "snapshot.name",
              "'{name}' is not a valid snapshot name: use 2 to 40 letters, digits, - and _, starting with a letter",
              Quoted.of(name)));
    }
  }

  /** Changes a snapshot's description. */
  public void describe(VmId vmid, String name, String description)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      C config = guests.unlocked(vmid, Optional.empty(), false);
      var exists = SnapshotTree.require(vmid, config, name);
      store.write(vmid, config.edited(file -> file.withSnapshotDescription(name, description)));
    }
  }

  /** Rolls back for a caller who has all rights. */
  public void rollback(VmId vmid, String name, Progress progress)
      throws IOException, InterruptedException {
    rollback(vmid, name, () -> {}, progress);
  }

  /**
   * Rolls back volumes and configuration; a running guest is stopped first. If the snapshot
   * includes memory, the guest's next start resumes from it.
   *
   * @param rights runs under the guest's lock, and throws to refuse
   */
  public void rollback(VmId vmid, String name, Uninterruptible.Action rights, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      C config = store.require(vmid);
      if (!isRollingBack(config, name) || !config.get(LOCK).orElse(ROLLBACK).equals(ROLLBACK)) {
        ConfigLock.requireUnlocked(vmid, config, false);
        SnapshotTree.requireComplete(vmid, config, name);
      }
      rights.run();
      List<VolumeId> leftovers = new ArrayList<>();
      try (TrackedOperation tracked = track(vmid, ROLLBACK)) {
        applyRollback(vmid, config, name, leftovers, progress);
      } finally {
        leaveToRecovery(vmid, leftovers, progress);
      }
    }
  }

  /** Has the recovery delete the safety snapshots of these volumes. */
  private void leaveToRecovery(VmId vmid, List<VolumeId> leftovers, Progress progress) {
    try {
      if (!leftovers.isEmpty()) {
        journal.write(kind.of(vmid.toString()).inPhase(ROLLBACK).with(LEFTOVERS, true));
      }
    } catch (IOException full) {
      progress.warn("it is kept until the next rollback: " + ErrorText.describe(full));
    }
  }

  /**
   * Runs a running guest's rollback and start. If the daemon dies, the next one starts the guest.
   */
  public void restarting(VmId vmid, Uninterruptible.Action rollbackAndStart)
      throws IOException, InterruptedException {
    try (var restart = recordRestart(vmid)) {
      try {
        rollbackAndStart.run();
      } finally {
        restart.finish();
      }
    }
  }

  private static boolean isRollingBack(GuestConfig config, String name) {
    return ConfigLock.unfinishedRollback(config).filter(name::equals).isPresent();
  }

  /**
   * The configuration stays locked for as long as the volumes may be a mix of two states.
   *
   * @param leftovers receives the volumes that keep a needless safety snapshot
   */
  private void applyRollback(
      VmId vmid, C found, String name, List<VolumeId> leftovers, Progress progress)
      throws IOException, InterruptedException {
    C config = withState(found.without(LOCK), name, "");
    SortedMap<String, VolumeId> back = volumes(SnapshotTree.require(vmid, config, name));
    snapshots.requireRollback(vmid, back, name);
    C changed = rolledBack(vmid, config, name, progress);
    var rollback =
        new DiskRollback(
            snapshots, back.values(), name, isRollingBack(found, name), leftovers::addAll);
    try (RecordedVolumes<C> fresh = guests.record(vmid)) {
      boolean locked = false;
      boolean stopped = false;
      try {
        changed = withMemory(vmid, changed, name, fresh, progress);
        boolean running = guests.isRunning(vmid);
        // Recorded before the stop, so that an interruption cannot leave the guest merely stopped.
        // Leftover safety snapshots prevent that: the recovery would take them for its own.
        if (running && !rollback.isMixed() && !rollback.hasLeftovers()) {
          begin(vmid, config, name, ROLLBACK);
          locked = true;
        }
        stopped = running;
        stop(vmid, progress);
        rollback.prepare();
        if (!locked) {
          begin(vmid, config, name, ROLLBACK);
          locked = true;
        }
        rollback.run(progress);
      } catch (IOException | InterruptedException | RuntimeException failed) {
        if (!rollback.isMixed()) {
          abortRollback(vmid, config, locked, stopped);
        }
        fresh.undoEvenIfCancelled();
        if (rollback.isMixed() && failed instanceof IOException) {
          Message remedy = ConfigLock.rollbackMessage(store.type(), vmid, name);
          throw new IOException(ErrorText.describe(failed) + "; " + remedy, failed);
        }
        throw failed;
      }
      try {
        back.values().forEach(volume -> afterRollback(volume, progress));
        if (!isRollingBack(found, name)) { // otherwise the restart may be this rollback's own
          Uninterruptible.run(() -> PendingRestart.cancelWaiting(journal, vmid));
        }
      } finally {
        store.writeWithRetry(vmid, changed);
        fresh.keep();
      }
    }
    progress.line("rolled back " + store.type().label(vmid) + " to snapshot '" + name + "'");
  }

  /** Unlocks a guest whose volumes are unchanged. The recovery reverses its stop. */
  private void abortRollback(VmId vmid, C config, boolean locked, boolean stopped)
      throws IOException {
    try {
      if (stopped) {
        Uninterruptible.run(() -> recordRestart(vmid).close());
      }
    } finally {
      if (locked) {
        store.writeWithRetry(vmid, config);
      }
    }
  }

  private PendingRestart recordRestart(VmId vmid) throws IOException {
    return PendingRestart.begin(journal, vmid, Instant.now().plus(STOP_WAIT));
  }

  /**
   * Deletes a snapshot.
   *
   * @param force even if it cannot be deleted from a volume
   */
  public void delete(VmId vmid, String name, boolean force, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      C config = store.require(vmid);
      if (force && config.get(LOCK).isEmpty() && isRollingBack(config, name)) {
        progress.warn(
            "the rollback was abandoned, and the %ss may be a mix of two states. Safety snapshots, such as '%s', are kept until the next rollback"
                .formatted(guests.noun(), DiskRollback.SAFETY));
      } else {
        ConfigLock.requireUnlocked(vmid, config, false);
      }
      SortedMap<String, VolumeId> volumes = volumes(SnapshotTree.require(vmid, config, name));
      boolean forced = force || SnapshotTree.state(config, name).equals(LocalDisks.LOST);
      if (!forced) {
        for (VolumeId volume : volumes.values()) {
          snapshots.requireUnchained(VolumeChains.Operation.DELETE_SNAPSHOT, volume, name);
        }
      }
      try (TrackedOperation tracked = track(vmid, DELETE)) {
        remove(vmid, config, name, forced, progress);
      }
    }
  }

  /**
   * The saved memory goes first, because deleting a snapshot from a disk can need space, and the
   * memory may be what has filled the storage.
   */
  private void remove(VmId vmid, C found, String name, boolean force, Progress progress)
      throws IOException, InterruptedException {
    SortedSet<VolumeId> memory = new TreeSet<>();
    var unused = without(vmid, found, name, memory);
    C config = withState(SnapshotTree.withoutMemory(found, name), name, DELETE);
    Optional<IOException> memoryKept = Optional.empty();
    try (RecordedVolumes<C> gone = guests.record(vmid)) {
      gone.replace(memory);
      begin(vmid, config, name, DELETE);
      try {
        try {
          gone.keepAndFree(progress);
        } catch (IOException nowAnUnusedDisk) {
          memoryKept = Optional.of(nowAnUnusedDisk);
        }
        if (gone.hasKeptAsUnused()) {
          config = store.require(vmid).without(LOCK);
        }
        deleteFrom(vmid, volumes(SnapshotTree.require(vmid, config, name)), name, force, progress);
        config = without(vmid, config, name, new TreeSet<>());
      } finally {
        store.writeWithRetry(vmid, config);
      }
    }
    if (memoryKept.isPresent()) {
      throw memoryKept.get();
    }
    progress.line("deleted snapshot '" + name + "'");
  }

  /** Returns false if {@code force} has turned a failure into a warning. */
  private boolean deleteFrom(
      VmId vmid, Map<String, VolumeId> volumes, String name, boolean force, Progress progress)
      throws IOException {
    boolean all = true;
    for (Map.Entry<String, VolumeId> one : volumes.entrySet()) {
      try {
        Uninterruptible.run(() -> snapshots.delete(vmid, new TreeMap<>(Map.ofEntries(one)), name));
      } catch (IOException | Refused | InvalidInput resists) {
        if (!force) {
          throw resists;
        }
        progress.warn(ErrorText.describe(resists));
        all = false;
      }
    }
    return all;
  }

  private TrackedOperation track(VmId vmid, String phase) {
    return journal.track(kind.of(vmid.toString()).inPhase(phase));
  }

  private void begin(VmId vmid, C config, String name, String phase) throws IOException {
    store.write(vmid, withState(config, name, phase).with(LOCK, requireNonNull(LOCKS.get(phase))));
  }

  /** The operation that has left this configuration locked, if it is one of these. */
  public static Optional<Operation> detect(OperationKind kind, VmId vmid, GuestConfig config) {
    return interrupted(config)
        .map(name -> kind.of(vmid.toString()).inPhase(SnapshotTree.state(config, name)));
  }

  /** The last section whose state fits the lock: older ones may be remains of other operations. */
  private static Optional<String> interrupted(GuestConfig config) {
    String lock = config.get(LOCK).orElse("");
    return config.snapshots().reversed().stream()
        .filter(name -> lock.equals(LOCKS.get(SnapshotTree.state(config, name))))
        .findFirst();
  }

  /** Deletes an incomplete snapshot, or completes a rollback or a deletion. */
  public Outcome recover(Operation operation, Progress progress)
      throws IOException, InterruptedException {
    return guests.recoverLocked(
        operation,
        (vmid, config) -> {
          List<VolumeId> leftovers = new ArrayList<>();
          resume(vmid, config, leftovers, progress);
          leaveToRecovery(vmid, leftovers, progress);
          if (operation.details().containsKey(LEFTOVERS)) {
            deleteLeftovers(vmid);
          }
        });
  }

  /** Those of an unfinished rollback are the way back, and stay. */
  private void deleteLeftovers(VmId vmid) throws IOException, InterruptedException {
    C config = store.require(vmid);
    if (ConfigLock.unfinishedRollback(config).isEmpty()) {
      for (String safety : DiskRollback.SAFETY_NAMES) {
        snapshots.delete(vmid, volumes(included(vmid, config)), safety);
      }
    }
  }

  private void resume(VmId vmid, C config, List<VolumeId> leftovers, Progress progress)
      throws IOException, InterruptedException {
    Optional<String> name = interrupted(config);
    if (name.isEmpty()) {
      return;
    }
    if (isRollingBack(config, name.get())) {
      applyRollback(vmid, config, name.get(), leftovers, progress);
    } else {
      remove(vmid, config.without(LOCK), name.get(), false, progress);
    }
  }
}
