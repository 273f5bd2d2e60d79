package org.quorate.guest.volume;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.NoQuorumException;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.vmfiles.GuestSettings;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.RunningOperation;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The disks that an operation allocates, and the new guest that they may be for. Each is recorded
 * before it is written to, so that recovery can remove what a dead daemon has left. Finish with
 * {@link #keep} or {@link #undo} on the same thread; after a plain close, recovery decides.
 */
public final class NewDisks implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(NewDisks.class);

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final Storages storages;
  private final GuestLocks allocationLocks;
  private final Journal journal;
  private final GuestDisks guestDisks;
  private final StrandedDisks strandedDisks;
  private final boolean whole;
  private final VmId vmid;

  /** The record without disks. */
  private final Operation operation;

  private final List<VolumeId> disks = new ArrayList<>();
  private final List<VolumeId> replaced = new ArrayList<>();

  /** Marks the operation as running; null before the first record and after the end. */
  private GuestLocks.@Nullable Held held;

  /** Null until the record is first written, and after the end. */
  private @Nullable RunningOperation running;

  /**
   * Set while a configuration may reference them, which prevents {@link #undo} from freeing them.
   */
  private boolean mayBeNamed;

  /** Receives each volume as soon as it exists. */
  @FunctionalInterface
  public interface Taker {
    public void add(VolumeId made) throws IOException, InterruptedException;
  }

  private NewDisks(Factory factory, boolean whole, VmId vmid, VmId subject) {
    this.settings = factory.settings;
    this.store = factory.store;
    this.storages = factory.storages;
    this.allocationLocks = factory.allocationLocks;
    this.journal = factory.journal;
    this.guestDisks = factory.guestDisks;
    this.strandedDisks = factory.strandedDisks;

    this.whole = whole;
    this.vmid = vmid;
    this.operation =
        new Allocation(whole, vmid, subject, List.of()).toOperation(vmid + "." + UUID.randomUUID());
  }

  private void note() throws IOException, InterruptedException {
    if (held == null) {
      held = allocationLocks.take(vmid, settings.lockWait());
    }
    if (held == null) {
      throw new Refused("VM " + vmid + " is still being created: try again when that has finished");
    }
    List<VolumeId> all = new ArrayList<>(disks);
    all.addAll(replaced);
    if (running == null) {
      running = journal.begin(operation.withAllocated(all));
    } else {
      running.update(current -> current.withAllocated(all));
    }
  }

  public void add(VolumeId made) throws IOException, InterruptedException {
    disks.add(made);
    note();
  }

  /**
   * Records disks to free as soon as no configuration references them. Every operation that frees a
   * disk of a remaining guest calls this first.
   *
   * @throws Refused if the guest is protected
   */
  public void replace(Collection<VolumeId> old) throws IOException, InterruptedException {
    if (!old.isEmpty()) {
      store.read(vmid).ifPresent(config -> Protection.requireRemovable(vmid, config, old));
      strandedDisks.release(vmid, old);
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
      guestDisks.free(vmid, old, progress);
    } finally { // one that cannot be freed is referenced again
      keep();
    }
  }

  /** After any later failure, recovery decides which disks are freed. */
  public void mayBeNamed() {
    mayBeNamed = true;
  }

  /**
   * Writes the configuration that references them. A failed write may have taken effect, so they
   * can be rolled back only after the former configuration is written again.
   */
  public void name(VmConfig naming, VmConfig former) throws IOException {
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
  }

  /** As {@link #name(VmConfig, VmConfig)}, replacing the guest's current file. */
  public void name(VmConfig naming) throws IOException {
    name(naming, store.require(vmid));
  }

  private void restore(VmConfig former, IOException unknown) throws IOException {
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
      journal.remove(Allocation.KIND, operation.subject());
    } catch (IOException harmless) { // referenced disks are kept
      log.warn("VM {}: cannot remove the record of its new disks: {}", vmid, harmless.getMessage());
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

  /** Ends the operation: the disks are either referenced or to be removed completely. */
  public void end(boolean kept) throws IOException {
    if (kept) {
      keep();
    } else {
      undo();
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
        try {
          storages.freeReplaced(disk, vmid);
        } catch (InvalidInput refused) {
          if (storages.usage().of(disk).isEmpty()) {
            throw refused;
          }
          log.warn("VM {}: {}", vmid, refused.getMessage());
        }
      }
      if (whole) {
        store.delete(vmid);
      }
      keep();
    } finally {
      close();
    }
  }

  /** Creates instances from the dependencies that they share. */
  public record Factory(
      GuestSettings settings,
      VmConfigStore store,
      Storages storages,
      GuestLocks allocationLocks,
      Journal journal,
      GuestDisks guestDisks,
      StrandedDisks strandedDisks) {
    /** Disks for an existing guest. */
    public NewDisks of(VmId vmid) {
      return new NewDisks(this, false, vmid, vmid);
    }

    /**
     * Reserves the ID of a new guest, which has only a lock until its configuration is written.
     *
     * @param subject the guest that the task is about
     * @throws FileAlreadyExistsException if a guest has the ID
     */
    public NewDisks ofNew(VmId vmid, String lock, VmId subject)
        throws IOException, InterruptedException {
      NewDisks made = new NewDisks(this, true, vmid, subject);
      boolean taken = false;
      try {
        made.note();
        store.create(vmid, VmConfig.empty().with("lock", lock));
        taken = true;
        return made;
      } catch (FileAlreadyExistsException | NoQuorumException refused) {
        made.keep();
        throw refused;
      } finally {
        if (!taken) { // the file may exist regardless, so the record stays
          made.close();
        }
      }
    }

    /**
     * Writes a configuration that no longer references some volumes, and frees them, even if the
     * daemon dies in between.
     */
    public void drop(VmId vmid, VmConfig config, Collection<VolumeId> volumes, Progress progress)
        throws IOException, InterruptedException {
      try (NewDisks gone = of(vmid)) {
        gone.replace(volumes);
        store.write(vmid, config);
        gone.keepAndFree(progress);
      }
    }
  }
}
