package org.quorate.guest.restore;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.quorate.datastore.format.Manifest;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.guest.volume.GuestVolumes;
import org.quorate.guest.volume.ProtectionOption;
import org.quorate.guest.volume.RecordedVolumes;
import org.quorate.linux.process.Uninterruptible;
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
import org.quorate.operations.journal.TrackedOperation;
import org.quorate.operations.tasks.CurrentTask;
import org.quorate.storage.VolumeId;
import org.quorate.storage.archive.FileVersion;
import org.quorate.storage.node.BackupsInUse;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeReservations.Hold;
import org.quorate.tree.identity.GuestIdentities;

/**
 * Restores guests from backups. An existing guest is changed only after all new volumes are
 * durable; if the restore fails before that, it stays as it was.
 *
 * @param <C> the configuration of the type of guest
 */
public abstract class GuestRestores<C extends GuestConfig> {
  private final OperationKind kind;
  private final GuestVolumes<C> guests;
  protected final GuestSettings settings;
  protected final Storages storages;

  /**
   * @param kind of the record of a replaced guest's snapshots, each as {@code NAME VOLUME}
   */
  protected GuestRestores(OperationKind kind, GuestVolumes<C> guests) {
    this.kind = kind;
    this.guests = guests;
    settings = guests.context().settings();
    storages = guests.storages();
  }

  /** Checks a restore and the caller's rights, under the guest's lock. */
  @FunctionalInterface
  protected interface Planner<C extends GuestConfig> {
    Extraction<C> plan() throws IOException;
  }

  /** Verifies the archive, and writes it durably into new volumes. */
  @FunctionalInterface
  protected interface Extraction<C extends GuestConfig> {
    Restored<C> into(RecordedVolumes<C> allocated) throws IOException, InterruptedException;
  }

  /**
   * @param config a template's has the lock of a conversion, which recovery would complete
   * @param replaced the former volumes whose content the archive replaces
   */
  public record Restored<C>(C config, Set<VolumeId> replaced, RestoredRules rules) {}

  /** The text of the configuration in a backup. */
  protected abstract String savedConfig(Path archive) throws IOException;

  /** Succeeds if the snapshot does not exist. */
  protected abstract void deleteSnapshot(VmId vmid, VolumeId volume, String name)
      throws IOException, InterruptedException;

  /** Completes a template, and releases the volumes. */
  protected abstract void finish(VmId vmid, C config, Progress progress)
      throws IOException, InterruptedException;

  /** Restores only a guest's configuration, from a copy of /etc/pve. */
  public final GuestConfigRestore<C> configuration() {
    return new GuestConfigRestore<>(guests);
  }

  public final Storages storages() {
    return storages;
  }

  /** The path of a backup on this node. */
  public final Path file(VolumeId backup) throws IOException {
    return storages.path(backup);
  }

  /** The path of a backup that is given as an absolute path or a volume ID. */
  public final Path locate(String archive) throws IOException {
    return archive.startsWith("/") ? Path.of(archive) : file(VolumeId.parse(archive));
  }

  /** The guest that has the ID, if any; refused unless a restore may replace it. */
  protected final Optional<C> replaceable(VmId vmid, boolean replace) throws IOException {
    if (!guests.store().everywhere().containsKey(vmid)) {
      return Optional.empty();
    }
    String label = guests.label(vmid);
    if (guests.store().readOnAnyNode(vmid).isEmpty()) {
      throw new Refused(
          Message.of(
              "restore.other-guest-type",
              "cannot restore {guest}: a guest of another type already exists with this VMID",
              label));
    }
    if (!replace) {
      throw new Refused(
          Message.of(
              "restore.needs-force",
              "{guest} already exists: choose another VMID, or use --force 1 to replace it",
              label));
    }
    C old = guests.unlocked(vmid, Optional.empty(), false);
    ProtectionOption.requireOff(vmid, old, Message.of("guest.protected.replace", "replace it"));
    guests.requireNoClones(guests.owned(vmid, old));
    if (guests.isRunning(vmid)) {
      throw new Refused(
          Message.of(
              "restore.guest-running",
              "{guest} is running: shut it down, it cannot be replaced while it is running",
              label));
    }
    return Optional.of(old);
  }

  /** Refuses a storage that cannot hold a volume. */
  @FunctionalInterface
  protected interface StorageCheck {
    void require(StorageId storage) throws IOException;
  }

  /**
   * The storage for a volume if the caller names none. It stays where the volume that it replaces
   * is: on another storage, the guest might no longer fail over.
   */
  protected static StorageId defaultStorage(
      String key,
      Optional<StorageId> present,
      StorageId fallback,
      StorageCheck usable,
      Progress progress)
      throws IOException {
    if (present.isPresent() && !present.get().equals(fallback)) {
      try {
        usable.require(present.get());
        return present.get();
      } catch (InvalidInput gone) {
        progress.warn(
            key + " is restored to storage '" + fallback + "': " + ErrorText.describe(gone));
      }
    }
    return fallback;
  }

  /** Runs a restore whose planner calls {@link #replaceable}. */
  protected final void run(
      Path archive, VmId vmid, Planner<C> planner, GuestPlacement placement, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = guests.locker().lock(vmid);
        Hold read = new BackupsInUse(storages).hold(CurrentTask.upid(), archive)) {
      FileVersion version = version(archive);
      // Before the checks: a guest that appears after them makes the reservation fail.
      Optional<C> old = guests.store().read(vmid);
      Extraction<C> extraction = planner.plan();
      GuestIdentities.Origin origin =
          storages.backupOwners().origin(archive, savedConfig(archive), vmid);
      storages.datastores().warnIfSuspect(archive, progress);
      Operation record =
          kind.of(vmid + "." + UUID.randomUUID())
              .with("vmid", vmid)
              .withAllocated(old.map(this::snapshots).orElse(List.of()));
      try (TrackedOperation tracked =
              record.allocated().isEmpty() ? () -> {} : guests.context().journal().track(record);
          GuestPlacement.Pending placing = placement.begin(guests.context(), vmid)) {
        RecordedVolumes<C> allocated = old.isPresent() ? guests.record(vmid) : reserveFree(vmid);
        boolean done = false;
        try {
          Restored<C> restored = extraction.into(allocated);
          if (!version(archive).equals(version)) {
            throw new IOException(
                "cannot restore %s: '%s' changed during the restore. Try again when nothing writes to it"
                    .formatted(guests.label(vmid), archive));
          }
          allocated.replace(restored.replaced());
          C config = old.isPresent() ? keeping(vmid, old.get(), restored) : restored.config();
          placing.record(config);
          GuestIdentities.ConfigWrite name =
              () ->
                  guests
                      .store()
                      .identities()
                      .restore(vmid, origin, config.text(), () -> allocated.name(config));
          if (old.isPresent()) {
            restored.rules().install(guests.context(), kind, vmid, old.get(), name::run, progress);
          } else {
            allocated.copyRules(restored.rules().archived(), progress);
            name.run();
          }
          done = true;
        } finally {
          if (!done) {
            allocated.undoEvenIfCancelled();
          }
        }
        try {
          allocated.keepAndFree(progress);
          placing.complete(progress);
        } finally { // also in a cancelled task, or a template would stay locked
          Uninterruptible.run(() -> {
            C config = guests.store().require(vmid);
            Map<String, String> left = deleteSnapshots(vmid, config, record);
            finish(vmid, config, progress);
            deleteLater(vmid, left, progress);
          });
        }
      }
    }
  }

  /** The directory of a backup in a datastore also changes with its notes. */
  private static FileVersion version(Path archive) throws IOException {
    return FileVersion.of(Files.isDirectory(archive) ? archive.resolve(Manifest.FILE) : archive);
  }

  private RecordedVolumes<C> reserveFree(VmId vmid) throws IOException, InterruptedException {
    try {
      return guests.reserve(vmid, vmid);
    } catch (FileAlreadyExistsException meanwhile) {
      throw new Refused(
          Message.of(
              "restore.guest-exists",
              "{guest} already exists: choose another VMID",
              guests.label(vmid)));
    }
  }

  /** Former volumes that are neither attached nor freed become unused. */
  private C keeping(VmId vmid, C old, Restored<C> restored) {
    C config = restored.config();
    for (VolumeId volume : guests.owned(vmid, old)) {
      if (restored.replaced().stream().noneMatch(volume::isSameAs)
          && guests.named(config).stream().noneMatch(volume::isSameAs)) {
        config = guests.withUnused(config, volume);
      }
    }
    return config;
  }

  private List<String> snapshots(C old) {
    List<String> all = new ArrayList<>();
    for (String name : old.snapshots()) {
      guests.attached(old.snapshot(name).orElseThrow()).forEach(id -> all.add(name + " " + id));
    }
    return all;
  }

  /**
   * Deletes the former snapshots that an interrupted restore has left on the remaining volumes, or
   * rolls back its firewall rules.
   */
  public final Outcome recover(Operation record, Progress progress)
      throws IOException, InterruptedException {
    return guests.recover(
        record,
        (vmid, config) -> {
          RestoredRules.recover(record, guests.store().rules(vmid), config, progress);
          Map<String, String> left = deleteSnapshots(vmid, config, record);
          if (!left.isEmpty()) {
            throw new IOException(String.join("; ", left.values()));
          }
        });
  }

  /** Leaves the snapshots that {@link #deleteSnapshots} has returned to the recovery. */
  private void deleteLater(VmId vmid, Map<String, String> left, Progress progress)
      throws IOException {
    if (!left.isEmpty()) {
      Operation record = kind.of(vmid + "." + UUID.randomUUID()).with("vmid", vmid);
      guests.context().journal().write(record.withAllocated(left.keySet()));
      left.values().forEach(error -> progress.warn(error + ". It is retried in the background"));
    }
  }

  /** Returns the record's entries that could not be deleted, with the errors. */
  private Map<String, String> deleteSnapshots(VmId vmid, C config, Operation record)
      throws InterruptedException {
    Set<VolumeId> remaining = guests.owned(vmid, config);
    Map<String, String> left = new TreeMap<>();
    for (String entry : record.allocated()) {
      String name = entry.substring(0, entry.indexOf(' '));
      VolumeId volume = VolumeId.parse(entry.substring(name.length() + 1));
      try {
        if (remaining.contains(volume) && !config.snapshots().contains(name)) {
          deleteSnapshot(vmid, volume, name);
        }
      } catch (IOException | InvalidInput | Refused failed) {
        left.put(
            entry,
            "cannot delete the former snapshot '%s' of '%s': %s"
                .formatted(name, volume, ErrorText.describe(failed)));
      }
    }
    return left;
  }
}
