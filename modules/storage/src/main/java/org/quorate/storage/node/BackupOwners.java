package org.quorate.storage.node;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.format.DamagedData;
import org.quorate.model.InvalidInput;
import org.quorate.model.VmId;
import org.quorate.storage.Attribution;
import org.quorate.storage.Attribution.Kind;
import org.quorate.storage.BackupName;
import org.quorate.storage.BackupOwner;
import org.quorate.storage.StoredFiles;
import org.quorate.storage.VolumeId;
import org.quorate.storage.directory.DirectoryFiles;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.tree.identity.GuestMarks;
import org.quorate.tree.identity.GuestUid;
import org.quorate.tree.identity.VmidOwners;

/**
 * Decides whose a backup is: by the {@link BackupOwner} that it names, or else by its
 * configuration. An instance reads each guest's identity once, so it serves one operation.
 */
public final class BackupOwners {
  /** Reads the guest's configuration in an archive. */
  @FunctionalInterface
  public interface ArchivedConfigs {
    String read(Path archive) throws IOException;
  }

  /**
   * A backup that is about to be made.
   *
   * @param earlier those of the same owner on the storage, in the order in which they were made
   */
  public record Next(BackupOwner owner, List<VolumeId> earlier) {
    /** For a datastore. */
    public List<BackupId> earlierNames() {
      return earlier.stream().flatMap(id -> id.backupId().stream()).toList();
    }
  }

  private final Storages storages;
  private final BackupEvidence evidence;
  private final GuestIdentities identities;

  /** Filled as backups are judged. */
  private final Map<VmId, VmidOwners> guests = new HashMap<>();

  BackupOwners(Storages storages, BackupEvidence evidence, GuestIdentities identities) {
    this.storages = storages;
    this.evidence = evidence;
    this.identities = identities;
  }

  public VmidOwners guests(VmId vmid) throws IOException {
    VmidOwners known = guests.get(vmid);
    if (known == null) {
      known = identities.owners(vmid);
      guests.put(vmid, known);
    }
    return known;
  }

  /**
   * A backup that is missing or cannot be read is {@link Kind#UNKNOWN}.
   *
   * @throws IOException only if the identities cannot be read
   */
  public Attribution of(StoredFiles files, VolumeId id) throws IOException {
    Optional<VmId> vmid = BackupName.parse(id.name()).map(BackupName::vmid);
    long seconds = seconds(id);
    Optional<BackupOwner> owner;
    GuestMarks marks = GuestMarks.NONE;
    try {
      owner = evidence.owner(files, id);
      if (owner.isEmpty() && vmid.isPresent()) {
        marks = evidence.marks(files, id);
      }
    } catch (IOException | InvalidInput unreadable) {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("interrupted");
      }
      owner = Optional.empty();
    }
    if (owner.isPresent()) {
      return recorded(owner.get(), vmid, id.isHostBackup());
    } else if (vmid.isEmpty() || marks.isEmpty()) {
      return new Attribution(Kind.UNKNOWN, Optional.empty(), false, seconds);
    }
    VmidOwners known = guests(vmid.get());
    Optional<GuestUid> maker = known.maker(marks, seconds);
    return new Attribution(
        maker.isEmpty() ? Kind.OTHER_GUEST : kind(maker, known), maker, false, seconds);
  }

  private Attribution recorded(BackupOwner owner, Optional<VmId> vmid, boolean host)
      throws IOException {
    if (!identities.cluster().read().equals(Optional.of(owner.cluster()))) {
      return new Attribution(Kind.OTHER_CLUSTER, Optional.empty(), true, owner.order());
    } else if (vmid.isEmpty() || owner.guest().isEmpty()) {
      return new Attribution(
          host ? Kind.CURRENT : Kind.UNKNOWN, Optional.empty(), true, owner.order());
    }
    return new Attribution(
        kind(owner.guest(), guests(vmid.get())), owner.guest(), true, owner.order());
  }

  private static Kind kind(Optional<GuestUid> guest, VmidOwners known) {
    return guest.equals(known.present()) ? Kind.CURRENT : Kind.FORMER_GUEST;
  }

  private static long seconds(VolumeId id) {
    return id.backupId()
        .map(name -> name.time().getEpochSecond())
        .or(() -> BackupName.seconds(id.name(), ZoneId.systemDefault()))
        .orElse(0L);
  }

  /**
   * Call with the guest locked.
   *
   * @param name one that the new backup could have
   */
  public Next next(StoredFiles files, VolumeId name) throws IOException {
    Optional<VmId> vmid = BackupName.parse(name.name()).map(BackupName::vmid);
    String cluster = identities.cluster().require();
    Optional<GuestUid> guest =
        vmid.isPresent() ? Optional.of(identities.require(vmid.get())) : Optional.empty();
    guests.clear();
    Map<VolumeId, Long> orders = new HashMap<>();
    for (VolumeId id : files.groupNames(name)) {
      Attribution found = of(files, id);
      if (found.isCurrent()) {
        orders.put(id, found.order());
      }
    }
    long order = orders.values().stream().map(last -> last + 1).reduce(seconds(name), Math::max);
    return new Next(
        new BackupOwner(cluster, guest, order),
        orders.entrySet().stream()
            .sorted(
                Map.Entry.<VolumeId, Long>comparingByValue()
                    .thenComparing(Comparator.comparing(one -> one.getKey().name())))
            .map(Map.Entry::getKey)
            .toList());
  }

  /**
   * What a backup that is restored to a VMID tells about its guest.
   *
   * @param backup an archive on or outside a storage, or a directory in a datastore
   * @param config the configuration in it
   */
  public GuestIdentities.Origin origin(Path backup, String config, VmId vmid) throws IOException {
    Optional<VolumeId> stored = storages.datastores().volumeAt(backup);
    String name = stored.map(VolumeId::name).orElse(backup.toString());
    Optional<BackupOwner> owner;
    try {
      owner =
          stored.isPresent()
              ? storages.stored(stored.get().storage()).owner(stored.get())
              : DirectoryFiles.owner(backup);
    } catch (DamagedData damaged) { // must not prevent the restore
      owner = Optional.empty();
    }
    return new GuestIdentities.Origin(
        owner.flatMap(BackupOwner::guest),
        GuestMarks.of(config).unique(),
        BackupName.parse(name).filter(one -> one.vmid().equals(vmid)).isPresent(),
        BackupName.seconds(name, ZoneId.systemDefault()).orElse(Instant.now().getEpochSecond()));
  }
}
