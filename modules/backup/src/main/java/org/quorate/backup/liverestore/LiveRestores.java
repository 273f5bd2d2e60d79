package org.quorate.backup.liverestore;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.quorate.backup.vm.Restores;
import org.quorate.datastore.format.DamagedData;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.guest.volume.ProtectionOption;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.storage.VolumeId;
import org.quorate.vm.config.UnfinishedRestore;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.volume.ConfiguredDisks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Restores VMs from a datastore while they run. See docs/internals/design/0029-live-restore.md. */
public final class LiveRestores {
  /**
   * The subject is {@code VMID.ID}. The state is in the VM's configuration; the record lasts as
   * long as the backup's pin.
   */
  public static final OperationKind KIND = OperationKind.persistent("live-restore", "restoring");

  private static final Logger log = LoggerFactory.getLogger(LiveRestores.class);

  /** A damaged chunk is repaired only by a later backup or sync. */
  private static final Duration DAMAGE_RETRY = Duration.ofMinutes(5);

  private static final Duration TAKEOVER_POLL = Duration.ofSeconds(1);

  /** What this daemon knows of one restore beyond its record. */
  private static final class Activity {
    /** Held during an attempt, which ends when another thread waits for it. */
    final ReentrantLock working = new ReentrantLock(true);

    /** The last attempt's failure and its time; reset by progress. */
    volatile Optional<Exception> failure = Optional.empty();

    volatile long failedNanos;
    volatile Instant lastProgress = Instant.now();

    /** Set once all disks are complete; not by an abort or the VM's removal. */
    volatile boolean completed;

    void advanced() {
      failure = Optional.empty();
      lastProgress = Instant.now();
    }
  }

  private final RestoreNode node;
  private final Restores restores;
  private final BackupPins pins;

  /** By the restore's ID, until its journal record is removed. */
  private final Map<String, Activity> activities = new ConcurrentHashMap<>();

  public LiveRestores(RestoreNode node, Restores restores) {
    this.node = node;
    this.restores = restores;
    pins = new BackupPins(node.storages(), node.journal());
    node.vms().locker().beforeOperations(this::adopt);
  }

  /** Whether a VM can run from this backup: it is in a datastore, and no template's. */
  public boolean supports(Path archive) throws IOException {
    return node.storages().datastores().volumeAt(archive).isPresent()
        && !restores.config(archive).isTemplate();
  }

  /**
   * As {@link Restores#restore}, but it returns as soon as the VM can start. The rest follows in
   * the background, or in {@link #follow}.
   */
  public void begin(
      Path archive,
      VmId vmid,
      Restores.Request request,
      long bytesPerSecond,
      Restores.Rights rights,
      GuestPlacement placement,
      Progress progress)
      throws IOException, InterruptedException {
    VolumeId source = node.storages().datastores().volumeAt(archive).orElseThrow();
    restores.restore(
        archive,
        vmid,
        request,
        bytesPerSecond,
        rights,
        placement,
        new RestoreSetup(node, vmid, source, bytesPerSecond, progress),
        progress);
  }

  /**
   * Completes the VM's live restore, if it has one, in this thread. After a failure it goes on in
   * the background.
   */
  public void follow(VmId vmid, Progress progress) throws IOException, InterruptedException {
    Optional<UnfinishedRestore> restore = UnfinishedRestore.of(node.store().require(vmid).values());
    if (restore.isPresent()) {
      complete(vmid, restore.get(), false, progress);
      progress.line("the live restore has finished");
    }
  }

  /**
   * Changes to a restore that is resumed.
   *
   * @param datastore one with a copy of the backup, to be read from now on
   * @param skipDamaged whether this attempt restores damaged chunks as zeros
   */
  public record Resumption(
      Optional<StorageId> datastore, OptionalLong bytesPerSecond, boolean skipDamaged) {}

  /** As {@link #follow}, for a restore that has failed or needs other settings. */
  public void resume(VmId vmid, Resumption how, Progress progress)
      throws IOException, InterruptedException {
    UnfinishedRestore restore = require(vmid);
    Optional<VolumeId> copy = Optional.empty();
    if (how.datastore().isPresent()) { // without the lock, because it may hang
      copy = Optional.of(node.sources().copyIn(how.datastore().get(), restore));
    }
    try (GuestLocks.Held held =
        node.vms().locker().lockToStop(vmid)) { // which does not wait for QEMU's monitor
      restore = require(vmid);
      restore = restore.limitedTo(how.bytesPerSecond().orElse(restore.bytesPerSecond()));
      adopt(vmid);
      if (copy.isPresent()) {
        restore = restore.from(copy.get(), BackupPins.newId());
        pins.add(vmid, restore);
      }
      node.store().write(vmid, restore.in(node.store().require(vmid)));
    }
    complete(vmid, restore, how.skipDamaged(), progress);
    progress.line("the live restore has finished");
  }

  /** Refuses what {@link #abort} would refuse. */
  public void checkAbort(VmId vmid) throws IOException {
    if (require(vmid).isCopied()) {
      throw new Refused(
          Message.of(
              "live-restore.abort-late",
              "cannot abort the live restore of VM {vmid}: the whole backup is copied. Finish it with 'qm live-restore resume {vmid}', which needs no datastore while the VM is stopped",
              vmid));
    }
    if (node.vms().isRunning(vmid)) {
      throw new Refused(
          Message.of(
              "live-restore.abort-running",
              "cannot abort the live restore of VM {vmid} while it is running: stop it first",
              vmid));
    }
    ProtectionOption.requireOff(
        vmid,
        node.store().require(vmid),
        Message.of("live-restore.protected-abort", "abort its live restore"));
  }

  /**
   * Frees a stopped VM's unfinished disks with its writes to them. Those that they were to replace
   * stay as unused disks.
   */
  public void abort(VmId vmid, Progress progress) throws IOException, InterruptedException {
    UnfinishedRestore rest;
    try (GuestLocks.Held held = node.vms().locker().lock(vmid)) {
      checkAbort(vmid);
      UnfinishedRestore restore = require(vmid);
      VmConfig config = node.store().require(vmid);
      List<VolumeId> volumes = new ArrayList<>(restore.overlays().values());
      // Under a new ID, so that a task that follows the restore does not report its success.
      rest = restore.copied(restore.totalBytes()).from(restore.backup(), BackupPins.newId());
      for (String key : restore.overlays().keySet()) {
        volumes.add(ConfiguredDisks.volume(config, key));
        config = ConfiguredDisks.withUnused(config.without(key), volumes.getLast());
        rest = rest.without(key);
      }
      node.store().write(vmid, rest.freeing(volumes).in(config));
      restore
          .obsolete()
          .forEach(volume ->
              progress.line("the former disk '" + volume + "' is kept as an unused disk"));
    }
    complete(vmid, rest, false, progress);
  }

  /** The VM's restore; refused if it has none. */
  public UnfinishedRestore require(VmId vmid) throws IOException {
    return UnfinishedRestore.of(node.store().require(vmid).values())
        .orElseThrow(() ->
            new Refused(
                Message.of("live-restore.none", "VM {vmid} has no unfinished live restore", vmid)));
  }

  private void complete(
      VmId vmid, UnfinishedRestore restore, boolean skipDamaged, Progress progress)
      throws IOException, InterruptedException {
    Activity activity = activity(restore.id());
    try {
      activity.working.lockInterruptibly();
      attemptAndUnlock(vmid, restore.id(), activity, skipDamaged, progress);
      while (!activity.completed && isCurrent(vmid, restore.id())) { // a later task has taken over
        Thread.sleep(TAKEOVER_POLL);
        if (activity.working.tryLock()) {
          attemptAndUnlock(vmid, restore.id(), activity, skipDamaged, progress);
        }
      }
    } catch (IOException | InterruptedException | Refused | InvalidInput failed) {
      progress.line(
          "the VM's writes are kept, and the restore continues in the background: see 'qm live-restore status "
              + vmid
              + "'");
      throw failed;
    }
    activity.working.lockInterruptibly(); // until the attempt that ended it has noted its result
    activity.working.unlock();
    if (!activity.completed) {
      throw new Refused(
          Message.of(
              "live-restore.superseded",
              "the live restore of VM {vmid} was aborted, or continues on another node or from another datastore",
              vmid));
    }
    Operation record = BackupPins.record(vmid, restore);
    try {
      pins.remove(record);
      node.journal().remove(KIND, record.subject());
      activities.remove(restore.id());
    } catch (IOException | InvalidInput later) {
      progress.line(
          "the backup stays pinned until its datastore is available: " + ErrorText.describe(later));
    }
  }

  private void attemptAndUnlock(
      VmId vmid, String id, Activity activity, boolean skipDamaged, Progress progress)
      throws IOException, InterruptedException {
    try {
      if (new RestoreAttempt(
              node,
              vmid,
              id,
              skipDamaged,
              activity.working::hasQueuedThreads,
              activity::advanced,
              progress)
          .run()) {
        activity.completed = true;
      }
    } catch (IOException | Refused | InvalidInput failed) {
      if (!Thread.currentThread().isInterrupted()) {
        activity.failedNanos = System.nanoTime();
        activity.failure = Optional.of(failed);
      }
      throw failed;
    } finally {
      activity.working.unlock();
    }
  }

  private boolean isCurrent(VmId vmid, String id) throws IOException {
    return node.restoreOf(vmid).filter(restore -> restore.id().equals(id)).isPresent();
  }

  private Activity activity(String id) {
    return activities.computeIfAbsent(id, _ -> new Activity());
  }

  /**
   * Records the restore of a VM that has come from another node. A failure must not prevent the
   * operation that follows.
   */
  private void adopt(VmId vmid) {
    try {
      Optional<Operation> record =
          node.restoreOf(vmid)
              .map(restore -> BackupPins.record(vmid, restore).withTask(Optional.empty()));
      if (record.isPresent() && node.journal().find(KIND, record.get().subject()).isEmpty()) {
        node.journal().write(record.get());
      }
    } catch (IOException | InvalidInput later) {
      log.debug("VM {}: cannot check for a live restore: {}", vmid, ErrorText.describe(later));
    }
  }

  /** The restores of this node's VMs, for a daemon that starts. */
  public List<Operation> detect() throws IOException {
    for (VmId vmid : node.store().local()) {
      adopt(vmid);
    }
    return node.journal().list(KIND);
  }

  /** Continues a restore that no task works on, and removes the pin of one that has ended. */
  public Outcome recover(Operation record, Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = VmId.parse(record.mainSubject());
    String id = record.subject().substring(record.subject().indexOf('.') + 1);
    Activity activity = activity(id);
    if (isCurrent(vmid, id)
        && activity.failure.orElse(null) instanceof DamagedData damaged
        && node.sources().isServed(vmid)
        && System.nanoTime() - activity.failedNanos < DAMAGE_RETRY.toNanos()) {
      throw damaged;
    }
    if (!activity.working.tryLock()) {
      return Outcome.RETRY;
    }
    attemptAndUnlock(vmid, id, activity, false, progress);
    boolean elsewhere;
    try (GuestLocks.Held held = node.vms().locks().take(vmid, Duration.ZERO)) {
      if (held == null || !node.vms().quorate().getAsBoolean() || isCurrent(vmid, id)) {
        return Outcome.RETRY;
      }
      elsewhere =
          node.store()
              .readOnAnyNode(vmid)
              .flatMap(config -> UnfinishedRestore.of(config.values()))
              .filter(restore -> restore.id().equals(id))
              .isPresent();
    }
    node.sources().close(vmid, id);
    if (!elsewhere) {
      pins.remove(record);
    }
    if (activity.completed) {
      progress.line("the live restore has ended");
    }
    activities.remove(id);
    return Outcome.DONE;
  }

  /** Accesses no storage. */
  public RestoreStatus status(VmId vmid) throws IOException {
    return status(vmid, node.store().require(vmid));
  }

  private RestoreStatus status(VmId vmid, VmConfig config) {
    UnfinishedRestore restore;
    try {
      restore = UnfinishedRestore.of(config.values()).orElse(null);
    } catch (InvalidInput damaged) {
      return new RestoreStatus(
          vmid, "failed", Optional.empty(), 0, Optional.of(ErrorText.message(damaged)), 0);
    }
    if (restore == null) {
      return new RestoreStatus(vmid, "none", Optional.empty(), 0, Optional.empty(), 0);
    }
    Activity activity = activity(restore.id());
    Optional<Message> error = activity.failure.map(ErrorText::message);
    String afterCopy = restore.overlays().isEmpty() ? "finishing" : "merging";
    String stage = restore.isCopied() ? afterCopy : "copying";
    return new RestoreStatus(
        vmid,
        error.isPresent() ? "failed" : stage,
        Optional.of(restore.backup().toString()),
        restore.percent(),
        error,
        activity.lastProgress.getEpochSecond());
  }

  /** The unfinished restores of this node's VMs. Accesses no storage. */
  public List<RestoreStatus> unfinished() throws IOException {
    List<RestoreStatus> all = new ArrayList<>();
    for (VmId vmid :
        node.journal().list(KIND).stream()
            .map(record -> VmId.parse(record.mainSubject()))
            .distinct()
            .toList()) {
      node.store()
          .read(vmid)
          .filter(ConfigLock::isRestoring)
          .ifPresent(config -> all.add(status(vmid, config)));
    }
    return all;
  }

  /** Stops serving backups, as the daemon's exit does. The VMs' reads wait for the next daemon. */
  public void close() throws IOException {
    node.sources().disconnectAll();
  }
}
