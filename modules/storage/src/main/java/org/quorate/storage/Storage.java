package org.quorate.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.quorate.model.VmId;

/** A storage as this node sees it, whatever its volumes are made of. */
public interface Storage {
  /**
   * Where the volume lies; it need not exist.
   *
   * @throws org.quorate.model.InvalidInput when this node has no path to it, only {@link #address}
   */
  Path path(VolumeId volume);

  /**
   * How QEMU and its programs find the volume: its path, or where it is on the network, as {@code
   * iscsi://10.0.0.9/iqn.2026-01.example:store/1}.
   */
  default String address(VolumeId volume) {
    return path(volume).toString();
  }

  /**
   * Makes an existing volume usable at its path.
   *
   * @throws org.quorate.model.InvalidInput when it would show something outside of the storage
   */
  void activate(VolumeId volume) throws IOException;

  /**
   * Undoes {@link #activate} once nothing on this node uses the volume. A volume that is inactive
   * or gone is fine. Only storages whose activation leaves state in the kernel do anything.
   */
  default void deactivate(VolumeId volume) throws IOException {}

  /** Whether a newly allocated volume is known to read as zeros, so a copy may skip zeros. */
  default boolean allocatesZeroed() throws IOException {
    return false;
  }

  /** The volume as it is; empty when there is none. */
  Optional<Volume> find(VolumeId volume) throws IOException;

  /** Every disk, ordered by its id. */
  List<Volume> list() throws IOException;

  /** Makes an empty disk under the guest's next free name. */
  Volume allocate(VmId vmid, DiskFormat format, DiskSize size)
      throws IOException, InterruptedException;

  /**
   * Makes an empty disk under a name of its own.
   *
   * @param name as {@link VolumeName} gives it
   * @throws java.nio.file.FileAlreadyExistsException when there is one, of any format
   */
  Volume create(VmId vmid, String name, DiskFormat format, DiskSize size)
      throws IOException, InterruptedException;

  /** The guest's volume for cloud-init; one that is there is taken. */
  Volume seed(VmId vmid, DiskFormat format, DiskSize size) throws IOException, InterruptedException;

  /**
   * Makes a volume larger; one that is large enough stays as it is.
   *
   * @param inUse whether a QEMU has it open: that one then makes a file larger itself, a device is
   *     made larger here
   * @return as it is afterwards; of a file in use, as it is to be
   */
  Volume grow(VolumeId volume, DiskSize size, boolean inUse)
      throws IOException, InterruptedException;

  /** Removes the volume; one that is gone already is fine. */
  void free(VolumeId volume) throws IOException;

  /** Whether a disk can begin as another one without a copy. */
  boolean links();

  /**
   * Makes a disk that nobody writes to the base of linked clones; one that is a base stays.
   *
   * @return as it is called then
   */
  default Volume toBase(VolumeId disk) throws IOException {
    return renamed(disk, disk.asBase());
  }

  /** Makes a base that no clone needs an ordinary disk again. */
  default Volume toDisk(VolumeId base) throws IOException {
    return renamed(base, base.asDisk());
  }

  /**
   * Gives a disk its name as a base, or the other way round. One that has its new name already was
   * left by a daemon that ended before it could note that.
   */
  Volume renamed(VolumeId from, VolumeId to) throws IOException;

  /**
   * Makes a disk that nobody uses another guest's, under its next free name.
   *
   * @return as it is called then
   */
  Volume give(VolumeId disk, VmId to) throws IOException, InterruptedException;

  /**
   * Makes a disk under the guest's next free name that begins as a base, and takes room only for
   * what is written to it.
   */
  Volume link(VolumeId base, VmId vmid) throws IOException, InterruptedException;

  /** The disks that cannot be read without a base. */
  default List<Volume> clones(VolumeId base) throws IOException {
    return list().stream()
        .filter(volume -> volume.id().origin().filter(base.own()::equals).isPresent())
        .toList();
  }

  /** The states that the volume can go back to; empty when it can have none. */
  Optional<VolumeSnapshots> snapshots(VolumeId disk) throws IOException;

  /** What the storage knows of the changes to a volume; empty when it keeps no account. */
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
   * Finishes what an earlier daemon or release left behind, such as an interrupted {@code
   * saferemove}. It can take as long as writing a whole disk.
   */
  default void recover() throws IOException {}

  /** How full it is. */
  Space space() throws IOException;

  /** In bytes. */
  record Space(long total, long used, long available) {
    /** Of a storage that is not there. */
    public static final Space NONE = new Space(0, 0, 0);
  }
}
