package org.quorate.guest.migration.disks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.migration.Migration;
import org.quorate.guest.migration.MigrationId;
import org.quorate.guest.migration.files.MigrationDiskRecords;
import org.quorate.guest.migration.files.MigrationDiskRecords.Disk;
import org.quorate.guest.migration.files.MigrationDiskRecords.Move;
import org.quorate.guest.migration.files.MigrationDiskRecords.Side;
import org.quorate.guest.migration.nodes.DiskRequest;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.vmfiles.GuestSettings;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.guest.volume.DetachedVolumeRemoval;
import org.quorate.guest.volume.DiskCopy;
import org.quorate.guest.volume.GuestDisks;
import org.quorate.guest.volume.ReceivedDisks;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/**
 * The disks that an incoming migration copies to this node. They have temporary names until the
 * migration commits, so that an incomplete copy is never mistaken for the guest's disk.
 */
public final class IncomingDisks {

  /**
   * This many characters of the migration ID distinguish the volumes of two migrations on a shared
   * storage.
   */
  private static final int ID_LENGTH = 8;

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final Storages storages;
  private final QemuProcesses processes;
  private final MigrationDiskRecords moves;
  private final DiskCopy diskCopy;
  private final ReceivedDisks received;

  public IncomingDisks(
      GuestSettings settings,
      VmConfigStore store,
      Storages storages,
      QemuProcesses processes,
      MigrationDiskRecords moves,
      DiskCopy diskCopy,
      ReceivedDisks received) {
    this.settings = settings;
    this.store = store;
    this.storages = storages;
    this.processes = processes;
    this.moves = moves;
    this.diskCopy = diskCopy;
    this.received = received;
  }

  /**
   * Allocates empty disks.
   *
   * @param config the guest's configuration on the source
   * @param rooms the requested disks, by option
   */
  public void allocateDisks(
      Migration migration, VmConfig config, SortedMap<String, DiskRequest> rooms)
      throws IOException, InterruptedException {
    VmId vmid = migration.vmid();
    discard(vmid);
    boolean done = false;
    try {
      Move move = new Move(migration.source(), migration.id(), plan(migration, config, rooms));
      moves.write(Side.ARRIVING, vmid, move);
      for (Disk disk : move.disks()) {
        DiskRequest room = Objects.requireNonNull(rooms.get(disk.key()), disk.key());
        make(vmid, disk, new DiskSize(room.bytes()));
      }
      done = true;
    } catch (InvalidInput no) {
      throw new Refused(ErrorText.message(no));
    } finally {
      if (!done) {
        discard(vmid);
      }
    }
  }

  private void make(VmId vmid, Disk disk, DiskSize size) throws IOException, InterruptedException {
    StorageId storage = disk.volume().storage();
    DiskFormat format = DirectoryLayout.format(disk.volume());
    if (disk.volume().equals(disk.end())) {
      var seed = storages.seed(storage, vmid, format, size);
    } else {
      String name = file(disk.volume()).replaceFirst("\\.(raw|qcow2)$", "");
      var made = storages.create(storage, vmid, name, format, size);
    }
  }

  /** Chooses the temporary and the final names of the disks. */
  private List<Disk> plan(
      Migration migration, VmConfig config, SortedMap<String, DiskRequest> rooms)
      throws IOException {
    VmId vmid = migration.vmid();
    Set<VolumeId> taken = new HashSet<>(GuestDisks.references(config));
    List<Disk> disks = new ArrayList<>();
    for (Map.Entry<String, DiskRequest> room : rooms.entrySet()) {
      String key = room.getKey();
      VolumeId old = GuestDisks.volume(config, key).own();
      StorageId to = room.getValue().storage().orElse(old.storage());
      DiskFormat format = storages.format(to, DirectoryLayout.format(old));
      if (isSeed(config, key)) {
        VolumeId seed = named(to, vmid, "cloudinit", format);
        disks.add(new Disk(key, seed, seed));
        continue;
      }
      String way = "arriving-" + key + "-" + migration.id().value().substring(0, ID_LENGTH);
      VolumeId end = to.equals(old.storage()) ? old : free(to, vmid, format, taken);
      requireFreeName(end);
      taken.add(end);
      disks.add(new Disk(key, named(to, vmid, way, format), end));
    }
    return disks;
  }

  /** The disk gets this name after the migration has committed, when a conflict is too late. */
  private void requireFreeName(VolumeId end) throws IOException {
    if (storages.find(end).isPresent()) {
      throw new Refused(
          Message.of(
              "migration.volume-exists",
              "'{volume}' already exists on node '{node}': mark the storage as shared if both nodes access the same data, or remove the volume there with 'pvesm free --force 1'",
              end,
              settings.node()));
    }
    if (storages.reservedNames(end.storage()).contains(end.name())) {
      throw new Refused(
          Message.of(
              "migration.volume-name-taken",
              "cannot create '{volume}' on node '{node}': another volume of the volume group has that name. Remove or rename that volume, or choose another target storage",
              end,
              settings.node()));
    }
  }

  private static boolean isSeed(VmConfig config, String key) {
    return config.get(key).flatMap(value -> Drive.of(key, value)).filter(Drive::isSeed).isPresent();
  }

  private VolumeId named(StorageId storage, VmId vmid, String rest, DiskFormat format)
      throws IOException {
    String name = "vm-" + vmid + "-" + rest;
    return new VolumeId(
        storage,
        storages.definition(storage).isDirectory()
            ? vmid + "/" + name + "." + format.word()
            : name);
  }

  /** The next free name that the configuration does not reference. */
  private VolumeId free(StorageId storage, VmId vmid, DiskFormat format, Set<VolumeId> taken)
      throws IOException {
    List<String> names = new ArrayList<>(storages.reservedNames(storage));
    storages.list(storage).forEach(volume -> names.add(file(volume.id())));
    for (VolumeId volume : taken) {
      if (storages.shareNames(volume.storage(), storage)) {
        names.add(file(volume));
      }
    }
    return named(storage, vmid, "disk-" + DirectoryLayout.nextDisk(vmid, names), format);
  }

  private static String file(VolumeId volume) {
    return volume.name().substring(volume.name().lastIndexOf('/') + 1);
  }

  /** The incoming drives of a migration, with their temporary names. */
  public List<Drive> in(VmId vmid, MigrationId id, VmConfig config) throws IOException {
    List<Drive> drives = new ArrayList<>();
    Optional<Move> move = moves.read(Side.ARRIVING, vmid).filter(one -> one.id().equals(id));
    for (Disk disk : move.map(Move::disks).orElse(List.of())) {
      Optional<Drive> drive = config.get(disk.key()).flatMap(value -> Drive.of(disk.key(), value));
      Optional<Volume> volume = storages.find(disk.volume());
      if (drive.isPresent() && volume.isPresent()) {
        drives.add(drive.get().allocated(volume.get().id(), volume.get().size()));
      }
    }
    return drives;
  }

  /**
   * Exports the disks to the source of an offline migration.
   *
   * @return the port at that address
   */
  public int open(Migration migration, VmConfig config, String address)
      throws IOException, InterruptedException {
    List<Drive> drives = in(migration.vmid(), migration.id(), config);
    if (drives.isEmpty()) {
      throw new Refused(Message.of("migration.unknown", "no such migration"));
    }
    return received.listen(
        migration.vmid(), drives.stream().filter(drive -> !drive.isSeed()).toList(), address);
  }

  /** The keys of the disks that were newly allocated as zeros for that migration. */
  public Set<String> zeroed(VmId vmid, MigrationId id) throws IOException {
    Set<String> keys = new TreeSet<>();
    Optional<Move> move = moves.read(Side.ARRIVING, vmid).filter(one -> one.id().equals(id));
    for (Disk disk : move.map(Move::disks).orElse(List.of())) {
      boolean seed = disk.volume().equals(disk.end());
      if (!seed && storages.allocatesZeroed(disk.volume().storage())) {
        keys.add(disk.key());
      }
    }
    return keys;
  }

  /** Whether disks arrive with that migration. */
  public boolean has(VmId vmid, MigrationId id) throws IOException {
    return moves.read(Side.ARRIVING, vmid).filter(move -> move.id().equals(id)).isPresent();
  }

  /** The configuration with the incoming disks, for the waiting QEMU. */
  public VmConfig named(VmId vmid, MigrationId id, VmConfig config) throws IOException {
    if (moves.read(Side.ARRIVING, vmid).filter(move -> !move.id().equals(id)).isPresent()) {
      discard(vmid); // left by a failed migration: it must not be mistaken for this one's
    }
    VmConfig named = config;
    for (Drive drive : in(vmid, id, config)) {
      named = named.with(drive.key(), flushing(drive));
    }
    return named;
  }

  /** With cache=unsafe QEMU would ignore the flush after which the source is freed. */
  public static String flushing(Drive drive) {
    return drive.toString().replaceFirst("(^|,)cache=unsafe(?=,|$)", "$1cache=writeback");
  }

  /**
   * Gives the complete disks their final names once the migration has committed. Call {@link
   * #forget} after the configuration is written.
   *
   * @return the updated configuration; linked clones have become full disks
   */
  public VmConfig settle(VmId vmid, VmConfig config) throws IOException {
    received.close(vmid);
    VmConfig whole = config;
    Optional<Move> move = moves.read(Side.ARRIVING, vmid);
    for (Disk disk : move.map(Move::disks).orElse(List.of())) {
      Volume named = storages.renamed(disk.volume(), disk.end());
      if (processes.find(vmid).isEmpty()) {
        diskCopy.deactivate(disk.end());
      }
      Optional<Drive> drive = config.get(disk.key()).flatMap(value -> Drive.of(disk.key(), value));
      if (drive.isPresent() && !drive.get().volume().equals(Optional.of(disk.end()))) {
        whole = whole.with(disk.key(), drive.get().allocated(disk.end(), named.size()).toString());
      }
    }
    return whole;
  }

  /** Removes the record once the guest's configuration references its disks. */
  public void forget(VmId vmid) throws IOException {
    moves.remove(Side.ARRIVING, vmid);
  }

  /** Frees the incoming disks, unless this node owns the guest. */
  public void discard(VmId vmid) throws IOException {
    Optional<Move> move = moves.read(Side.ARRIVING, vmid);
    if (move.isEmpty() || store.read(vmid).isPresent()) {
      return;
    }
    received.close(vmid);
    NodeName owner = store.everywhere().get(vmid);
    Optional<VmConfig> config = owner == null ? Optional.empty() : store.read(owner, vmid);
    Set<VolumeId> used = config.map(GuestDisks::references).orElse(Set.of());
    for (Disk disk : move.get().disks()) {
      boolean seed = disk.volume().equals(disk.end());
      if (!seed || !used.contains(disk.volume()) || !isShared(disk.volume())) {
        var done = DetachedVolumeRemoval.free(storages, disk.volume());
      }
    }
    moves.remove(Side.ARRIVING, vmid);
  }

  private boolean isShared(VolumeId volume) throws IOException {
    return storages.definition(volume.storage()).shared();
  }
}
