package org.quorate.guest.volume;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.NoQuorumException;
import org.quorate.guest.files.GuestRulesFile;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.RunningOperation;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.WrittenVolume;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The disks that an operation allocates, and the new guest that they may be for. Each is recorded
 * and reserved before it exists, so that recovery can remove what a dead daemon has left, and
 * nobody else does. Finish with {@link #keep} or {@link #undo} on the same thread; after a plain
 * close, recovery decides.
 *
 * @param <C> the configuration of the type of guest
 */
public abstract class RecordedVolumes<C extends GuestConfig>
    implements VolumeRecorder, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(RecordedVolumes.class);

  private final GuestSettings settings;
  private final ConfigStore<C> store;
  private final Storages storages;
  private final GuestLocks allocationLocks;
  private final Journal journal;
  private final StrandedDisks strandedDisks;
  private final boolean whole;
  private final VmId vmid;

  /** The record without disks. */
  private final Operation operation;

  private final List<VolumeId> disks = new ArrayList<>();
  private final List<VolumeId> replaced = new ArrayList<>();

  /** Those of {@link #disks} that were created successfully, to be recognized later. */
  private final List<WrittenVolume> written = new ArrayList<>();

  /** Whether a reservation may exist; set before the first, and reset by {@link #keep}. */
  private boolean reserved;

  /** The name that a storage is creating; set and reset by {@link #create}. */
  private Optional<VolumeId> claimed = Optional.empty();

  /** Marks the operation as running; null before the first record and after the end. */
  private GuestLocks.@Nullable Held held;

  /** Null until the record is first written, and after the end. */
  private @Nullable RunningOperation running;

  /**
   * Set while a configuration may reference them, which prevents {@link #undo} from freeing them.
   */
  private boolean mayBeNamed;

  /** Set by {@link #copyRules}: only then does {@link #undo} remove the firewall file. */
  private boolean copiedRules;

  /** Set when a volume that cannot be freed is added to the configuration again. */
  private boolean keptAsUnused;

  /** What all operations on one type of guest share. */
  public record Context<C extends GuestConfig>(
      OperationKind kind,
      GuestSettings settings,
      ConfigStore<C> store,
      Storages storages,
      GuestLocks allocationLocks,
      Journal journal,
      StrandedDisks strandedDisks) {}

  /**
   * @param whole whether the guest itself is being created
   * @param subject the guest that the task is about
   */
  protected RecordedVolumes(Context<C> context, boolean whole, VmId vmid, VmId subject) {
    this.settings = context.settings;
    this.store = context.store;
    this.storages = context.storages;
    this.allocationLocks = context.allocationLocks;
    this.journal = context.journal;
    this.strandedDisks = context.strandedDisks;
    this.whole = whole;
    this.vmid = vmid;
    this.operation =
        new Allocation(whole, vmid, subject, List.of())
            .toOperation(context.kind, vmid + "." + UUID.randomUUID());
  }

  /** Refuses to free volumes that the guest's protection covers. */
  protected abstract void requireRemovable(VmId guest, C config, Collection<VolumeId> volumes);

  /** The configuration with a volume as {@code unusedN}. */
  protected abstract C withUnused(C config, VolumeId volume);

  /** Ends this node's use of a volume that is about to be freed. */
  protected abstract void detach(VmId guest, VolumeId volume) throws IOException;

  /**
   * Reserves the ID of a new guest.
   *
   * @param locked a configuration that has only a lock
   * @throws FileAlreadyExistsException if a guest has the ID
   */
  protected final void reserve(C locked) throws IOException, InterruptedException {
    boolean taken = false;
    try {
      hold();
      note();
      store.create(vmid, locked);
      taken = true;
    } catch (FileAlreadyExistsException | NoQuorumException refused) {
      keep();
      throw refused;
    } finally {
      if (!taken) { // the file may exist regardless, so the record stays
        close();
      }
    }
  }

  /**
   * Writes a configuration that no longer references some volumes, and frees them, even if the
   * daemon dies in between.
   */
  protected final void drop(C config, Collection<VolumeId> volumes, Progress progress)
      throws IOException, InterruptedException {
    replace(volumes);
    store.write(vmid, config);
    keepAndFree(progress);
  }

  /** Gives a new guest the firewall rules of its source, unless a file was prepared for it. */
  public void copyRules(Optional<FileText> source, Progress progress) throws IOException {
    GuestRulesFile file = store.rules(vmid);
    if (source.isEmpty()) {
      return;
    }
    file.vacate();
    Optional<FileText> present = file.read();
    if (source.equals(present)) {
      return;
    }
    if (present.isPresent()) {
      progress.warn(
          "the firewall rules of the source are not copied: "
              + file.name()
              + " already exists. Review it before you start "
              + label());
      return;
    }
    Objects.requireNonNull(running).update(record -> record.with(Allocation.COPIED_RULES, true));
    copiedRules = true;
    file.set(source);
  }

  private void hold() throws IOException, InterruptedException {
    if (held == null) {
      held = allocationLocks.take(vmid, settings.lockWait());
    }
    if (held == null) {
      throw new Refused(
          Message.of(
              "guest.being-created",
              "{guest} is still being created: try again when that has finished",
              label()));
    }
  }

  private void note() throws IOException {
    List<VolumeId> all = new ArrayList<>(disks);
    all.addAll(replaced);
    claimed.ifPresent(all::add);
    if (running == null) {
      running = journal.begin(operation.withAllocated(all));
    } else {
      running.update(current -> current.withAllocated(all));
    }
  }

  @Override
  public Volume create(Creation creation) throws IOException, InterruptedException {
    hold();
    Volume made;
    try {
      made = creation.run(this::claim);
    } catch (IOException | InterruptedException | RuntimeException failed) {
      // A name that was taken is someone else's; any other failure may have left the volume.
      try {
        boolean taken =
            failed instanceof FileAlreadyExistsException
                || (claimed.isPresent() && storages.isPreallocated(claimed.get()));
        settle(claimed.filter(id -> !taken && storages.mayExist(id)));
      } catch (IOException unrecorded) {
        failed.addSuppressed(unrecorded);
      }
      throw failed;
    }
    boolean fresh = claimed.isPresent();
    settle(claimed.map(_ -> made.id()));
    if (fresh) {
      written.add(WrittenVolume.of(storages, made.id()));
    }
    return made;
  }

  private boolean claim(VolumeId volume) throws IOException {
    claimed = Optional.of(volume);
    note();
    reserved = true;
    try {
      List<VolumeId> all = Stream.concat(disks.stream(), claimed.stream()).toList();
      storages.reservations().reserve(operation.id(), operation.task(), all);
    } catch (IOException failed) {
      claimed = Optional.empty();
      throw failed.getCause() instanceof AccessDeniedException
          ? new NoQuorumException(store.type(), vmid, failed)
          : failed;
    }
    if (storages.reservations().isBeingRemoved(volume)) {
      claimed = Optional.empty();
    }
    return claimed.isPresent();
  }

  /**
   * Fails unless each new volume is still the one that was created. Call it after the last write,
   * and before giving up what the volumes replace; {@link #name} does.
   */
  public void requireIntact() throws IOException {
    for (WrittenVolume volume : written) {
      volume.require(storages, volume.id().asBase());
    }
  }

  /** The new volumes, for an operation that goes on writing them after they are named. */
  public List<WrittenVolume> written() {
    return List.copyOf(written);
  }

  /** Replaces the claimed name with the volume that was created, if any. */
  private void settle(Optional<VolumeId> created) throws IOException {
    boolean recorded = created.equals(claimed);
    claimed = Optional.empty();
    created.ifPresent(disks::add);
    if (!recorded) {
      note();
    }
  }

  /**
   * Records disks to free as soon as no configuration references them. Every operation that frees a
   * disk of a remaining guest calls this first.
   *
   * @throws Refused if the guest is protected
   */
  public void replace(Collection<VolumeId> old) throws IOException, InterruptedException {
    if (!old.isEmpty()) {
      store.read(vmid).ifPresent(config -> requireRemovable(vmid, config, old));
      strandedDisks.release(vmid, old);
      hold();
      replaced.addAll(old);
      note();
    }
  }

  /**
   * Keeps the new disks, which the configuration now references, and frees those that they replace.
   */
  public void keepAndFree(Progress progress) throws IOException {
    try {
      // A new disk takes the name of a replaced one that was missing from its storage.
      List<VolumeId> old =
          replaced.stream().filter(one -> disks.stream().noneMatch(one::isSameAs)).toList();
      requireReplaced(old);
      free(old, progress);
    } finally { // one that cannot be freed is referenced again
      keep();
    }
  }

  /** The old volumes become unused ones if a new volume was lost after it was named. */
  private void requireReplaced(List<VolumeId> old) throws IOException {
    if (old.isEmpty()) {
      return;
    }
    try {
      requireIntact();
    } catch (IOException | InvalidInput lost) {
      C config = store.require(vmid);
      for (VolumeId volume : old) {
        config = withUnused(config, volume);
      }
      store.write(vmid, config);
      throw new IOException(
          "the former volumes of %s are kept as unused: %s"
              .formatted(label(), ErrorText.describe(lost)),
          lost);
    }
  }

  /**
   * Frees volumes that the already written configuration no longer references. One that cannot be
   * freed is added to it again.
   */
  private void free(Collection<VolumeId> volumes, Progress progress) throws IOException {
    for (VolumeId volume : volumes) {
      try {
        detach(vmid, volume);
        progress.line(
            DetachedVolumeRemoval.free(storages, volume)
                ? "freed '" + volume + "'"
                : "'"
                    + volume
                    + "' is being zeroed in the background; its space is released afterwards");
      } catch (InvalidInput unusable) {
        String why = "cannot free '" + volume + "': " + ErrorText.describe(unusable);
        if (storages.suspension(volume).isPresent()) {
          // No failure: a guest must be restorable while its former storage is out of service.
          keepAsUnused(volume);
          why += ". It is kept as unused";
        }
        progress.warn(why);
      } catch (IOException resists) {
        keepAsUnused(volume);
        throw new IOException(
            "'"
                + volume
                + "' could not be freed and is kept as unused: "
                + ErrorText.describe(resists),
            resists);
      }
    }
  }

  private void keepAsUnused(VolumeId volume) throws IOException {
    keptAsUnused = true;
    store.write(vmid, withUnused(store.require(vmid), volume));
  }

  /** Whether {@link #keepAndFree} has changed the configuration, which must then be read again. */
  public boolean hasKeptAsUnused() {
    return keptAsUnused;
  }

  /** After any later failure, recovery decides which disks are freed. */
  public void mayBeNamed() {
    mayBeNamed = true;
  }

  /**
   * Writes the configuration that references them. A failed write may have taken effect, so they
   * can be rolled back only after the former configuration is written again.
   */
  public void name(C naming, C former) throws IOException {
    requireIntact();
    mayBeNamed = true;
    try {
      store.write(vmid, naming);
    } catch (IOException failed) {
      if (!(failed instanceof NoQuorumException)) {
        restore(former, failed);
      }
      mayBeNamed = false;
      throw failed;
    }
    if (store.type() == GuestType.VM && !disks.isEmpty()) {
      new CurrentDisks(settings, storages).add(vmid, disks);
    }
  }

  /** As {@link #name(GuestConfig, GuestConfig)}, replacing the guest's current file. */
  public void name(C naming) throws IOException {
    name(naming, store.require(vmid));
  }

  /**
   * As {@link #name(GuestConfig, GuestConfig)}, for a configuration that also gains existing
   * volumes. They are checked again once it is visible to all, when no removal can begin any more.
   */
  public void name(C naming, C former, Collection<VolumeId> gained) throws IOException {
    requireAttachable(gained);
    name(naming, former);
    try {
      requireAttachable(gained);
    } catch (IOException | InvalidInput | Refused lost) {
      withdraw(former);
      throw lost;
    }
  }

  private void requireAttachable(Collection<VolumeId> volumes) throws IOException {
    for (VolumeId volume : volumes) {
      storages.reservations().requireIdle(volume);
      if (storages.find(volume).isEmpty()) {
        throw ObjectKind.VOLUME.missing(volume);
      }
    }
  }

  /** Takes {@link #name} back, so that {@link #undo} frees the new disks. */
  public void withdraw(C former) throws IOException {
    store.writeWithRetry(vmid, former);
    mayBeNamed = false;
  }

  private void restore(C former, IOException unknown) throws IOException {
    try {
      store.writeWithRetry(vmid, former);
    } catch (IOException still) { // the user has to learn that it may have taken effect
      unknown.addSuppressed(still);
      throw unknown;
    }
  }

  /** Whether the content of the configuration is unknown. */
  public boolean isInDoubt() {
    return mayBeNamed;
  }

  /** Keeps the disks: a configuration references them, and those that they replace are freed. */
  public void keep() {
    try {
      if (reserved) {
        reserved = false;
        storages.reservations().release(operation.id());
      }
      journal.remove(operation.kind(), operation.subject());
    } catch (IOException harmless) { // referenced disks are kept
      log.warn(
          "{}: cannot remove the record of its new disks: {}",
          label(),
          ErrorText.describe(harmless));
    } finally {
      close();
    }
  }

  /** Releases the guest. */
  @Override
  public void close() {
    if (held != null) {
      held.close();
      held = null;
    }
    if (running != null) {
      running.close();
      running = null;
    }
  }

  /**
   * Frees the disks and removes a new guest. What cannot be freed stays recorded and is retried
   * later.
   */
  public void undo() throws IOException {
    try {
      if (mayBeNamed) {
        return;
      }
      for (VolumeId disk : disks) {
        if (isAnothers(disk)) {
          continue;
        }
        detach(vmid, disk);
        try {
          storages.freeReplaced(disk, vmid);
        } catch (InvalidInput refused) {
          if (storages.usage().of(disk).isEmpty()) {
            throw refused;
          }
          log.warn("{}: {}", label(), ErrorText.describe(refused));
        }
      }
      if (copiedRules) {
        store.rules(vmid).remove();
      }
      if (whole) {
        store.delete(vmid);
      }
      keep();
    } finally {
      close();
    }
  }

  private boolean isAnothers(VolumeId disk) throws IOException {
    for (WrittenVolume volume : written) {
      if (volume.id().equals(disk) && volume.isReplaced(storages)) {
        return true;
      }
    }
    return false;
  }

  /** A cancelled read leaves the thread interrupted, which would also end the cleanup. */
  public void undoEvenIfCancelled() throws IOException {
    boolean interrupted = Thread.interrupted();
    try {
      undo();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private String label() {
    return store.type().label(vmid);
  }
}
