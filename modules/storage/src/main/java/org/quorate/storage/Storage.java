package org.quorate.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;

/** A storage of any type, as seen from this node. */
public interface Storage {
  /** The {@link #fingerprint} of every volume where the storage cannot tell them apart. */
  String UNDISTINGUISHED = "-";

  /**
   * The volume's path; the volume need not exist.
   *
   * @throws org.quorate.model.InvalidInput when the volume has no local path, only an {@link
   *     #address}
   */
  Path path(VolumeId volume);

  /**
   * The volume's address for QEMU and its tools: a path, or a network URL such as {@code
   * iscsi://10.0.0.9/iqn.2026-01.example:store/1}.
   */
  default String address(VolumeId volume) {
    return path(volume).toString();
  }

  /**
   * Makes an existing volume usable at its path.
   *
   * @throws org.quorate.model.InvalidInput when it would expose data outside the storage
   */
  void activate(VolumeId volume) throws IOException;

  /**
   * Undoes {@link #activate} once nothing on this node uses the volume. A volume that is inactive
   * or gone is fine. Only storages whose activation leaves state in the kernel do anything.
   */
  default void deactivate(VolumeId volume) throws IOException {}

  /**
   * Activates a container's volume, or one of its snapshots, and returns how to mount it.
   *
   * @throws org.quorate.model.InvalidInput if this node's kernel cannot reach it
   */
  default MountSource mountSource(VolumeId volume, Optional<String> snapshot)
      throws IOException, InterruptedException {
    throw new InvalidInput(
        Message.of(
            "volume.not-mountable",
            "cannot mount '{volume}': on this node, storage '{storage}' supports only VM disks",
            volume,
            volume.storage()));
  }

  /** Whether a newly allocated volume is known to read as zeros, so a copy may skip zeros. */
  default boolean allocatesZeroed() throws IOException {
    return false;
  }

  /** Looks up the volume; empty if it does not exist. */
  Optional<Volume> find(VolumeId volume) throws IOException;

  /**
   * A word that tells the volume from a later one of its name, as far as the storage can. It
   * survives writes, renames and reboots.
   *
   * @return empty if the volume does not exist
   */
  default Optional<String> fingerprint(VolumeId volume) throws IOException {
    return find(volume).map(_ -> UNDISTINGUISHED);
  }

  /** Whether the volume is a linked clone whose base has been removed, so that its data is lost. */
  default boolean lacksBase(VolumeId volume) {
    return false;
  }

  /**
   * The names that a new volume cannot have although {@link #list} may not show them, such as those
   * of other thin pools in the same volume group.
   */
  default Set<String> reservedNames() throws IOException {
    return Set.of();
  }

  /** Every disk, ordered by its id. */
  List<Volume> list() throws IOException;

  /** Allocates an empty disk under the guest's next free name. */
  Volume allocate(VmId vmid, DiskFormat format, DiskSize size, NameClaim claim)
      throws IOException, InterruptedException;

  default Volume allocate(VmId vmid, DiskFormat format, DiskSize size)
      throws IOException, InterruptedException {
    return allocate(vmid, format, size, NameClaim.ANY);
  }

  /**
   * Allocates an empty disk with the given name.
   *
   * @param name as returned by {@link VolumeName}
   * @throws java.nio.file.FileAlreadyExistsException when the name exists in any format
   */
  Volume create(VmId vmid, String name, DiskFormat format, DiskSize size)
      throws IOException, InterruptedException;

  /** The guest's cloud-init volume; an existing one is reused. */
  Volume seed(VmId vmid, DiskFormat format, DiskSize size) throws IOException, InterruptedException;

  /**
   * Grows a volume; one that is large enough is unchanged.
   *
   * @param inUse whether QEMU has it open; QEMU then resizes a file itself, while a device is
   *     resized here
   * @return the resized volume; for a file in use, with its intended size
   */
  Volume grow(VolumeId volume, DiskSize size, boolean inUse)
      throws IOException, InterruptedException;

  /** Removes the volume; succeeds if it no longer exists. */
  void free(VolumeId volume) throws IOException;

  /** Whether the storage supports linked clones. */
  boolean links();

  /**
   * Converts a disk that has no writer into a base for linked clones; a base is unchanged.
   *
   * @return the volume under its new name
   */
  default Volume toBase(VolumeId disk) throws IOException {
    return renamed(disk, disk.asBase());
  }

  /** Converts a base without clones back into an ordinary disk. */
  default Volume toDisk(VolumeId base) throws IOException {
    return renamed(base, base.asDisk());
  }

  /**
   * Renames a disk to its base name, or back. A disk may already have the new name if a daemon
   * exited before it could record the rename.
   */
  Volume renamed(VolumeId from, VolumeId to) throws IOException;

  /**
   * Reassigns an unused disk to another guest, under that guest's next free name.
   *
   * @return the volume under its new name
   */
  Volume give(VolumeId disk, VmId to, NameClaim claim) throws IOException, InterruptedException;

  default Volume give(VolumeId disk, VmId to) throws IOException, InterruptedException {
    return give(disk, to, NameClaim.ANY);
  }

  /**
   * Creates a linked clone of a base under the guest's next free name. It uses space only for what
   * is written to it.
   */
  Volume link(VolumeId base, VmId vmid, NameClaim claim) throws IOException, InterruptedException;

  default Volume link(VolumeId base, VmId vmid) throws IOException, InterruptedException {
    return link(base, vmid, NameClaim.ANY);
  }

  /** The linked clones that depend on a base. */
  default List<Volume> clones(VolumeId base) throws IOException {
    return list().stream()
        .filter(volume -> volume.id().origin().filter(base.own()::equals).isPresent())
        .toList();
  }

  /** The volume's snapshots; empty if it does not support snapshots. */
  Optional<VolumeSnapshots> snapshots(VolumeId disk) throws IOException;

  /** The storage's change tracking for a volume; empty if it has none. */
  default Optional<VolumeChanges> changes(VolumeId disk) {
    return Optional.empty();
  }

  /**
   * Deletes the snapshots that Proxmox VE's replication left on a volume, {@code
   * __replicate_JOB_TIME__}. Call it once our own job has a complete copy, because Proxmox VE
   * cannot continue incrementally afterwards. A volume that is gone is fine.
   */
  default void deleteForeignReplicationSnapshots(VolumeId disk) throws IOException {}

  /**
   * Finishes what an earlier daemon, also one of 0.2.0, left behind, such as an interrupted {@code
   * saferemove}. It can take as long as writing a whole disk.
   */
  default void recover() throws IOException {}

  /**
   * One word that belongs to the data of a local storage: it survives a reinstallation of the host,
   * and changes when the storage is created again. Empty if it has none.
   */
  default Optional<String> identity() throws IOException {
    return Optional.empty();
  }

  /** As {@link #identity}, by the ID of the storage or of its volumes, to compare among nodes. */
  default Map<String, String> sharedIdentities(StorageId id) throws IOException {
    return identity().map(word -> Map.of(id.value(), word)).orElse(Map.of());
  }

  /** The storage's capacity and usage. */
  Space space() throws IOException;

  /**
   * Verifies the way to the volumes' data, which {@link #space} need not take. It may block for as
   * long as the storage does.
   *
   * @return the host's block devices that complete the way, which the caller has to read
   */
  default List<Path> verifyDataPath() throws IOException {
    var unused = space();
    return List.of();
  }

  /** In bytes. */
  record Space(long total, long used, long available) {
    /** The value for an unavailable storage. */
    public static final Space NONE = new Space(0, 0, 0);
  }
}
