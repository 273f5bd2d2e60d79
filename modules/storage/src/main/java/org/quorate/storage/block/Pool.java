package org.quorate.storage.block;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.quorate.model.VmId;
import org.quorate.storage.DiskSize;
import org.quorate.storage.MountSource;
import org.quorate.storage.Storage;
import org.quorate.storage.VolumeChanges;
import org.quorate.storage.VolumeSnapshots;

/** A backing store from which block devices are allocated. */
interface Pool {
  /** Proxmox VE's name for the snapshot of a base from which ZFS and Ceph create clones. */
  String CLONED = "__base__";

  /**
   * A volume.
   *
   * @param origin the base that it was cloned from; empty when there is none
   */
  record Cut(DiskSize size, String origin) {}

  static IOException noSnapshot(String volume, String name) {
    return new IOException("volume '" + volume + "' has no snapshot '" + name + "'");
  }

  /** The volumes by their name. */
  SortedMap<String, Cut> volumes() throws IOException;

  /** Looks up one volume; empty if it does not exist. */
  default Optional<Cut> volume(String name) throws IOException {
    return Optional.ofNullable(volumes().get(name));
  }

  /** As {@link Storage#fingerprint}. */
  Optional<String> fingerprint(String name) throws IOException;

  /** The names that a new volume cannot have. */
  default Set<String> takenNames() throws IOException {
    return volumes().keySet();
  }

  void create(VmId vmid, String name, DiskSize size) throws IOException;

  /** Grows an existing volume to at least this size. */
  void grow(String name, DiskSize size) throws IOException;

  /** Removes a volume with its snapshots; succeeds if it no longer exists. */
  void remove(String name) throws IOException;

  /** As {@link Storage#snapshots}. */
  Optional<VolumeSnapshots> snapshots(String name) throws IOException;

  /** As {@link Storage#changes}. */
  default Optional<VolumeChanges> changes(String name) {
    return Optional.empty();
  }

  /** As {@link Storage#allocatesZeroed}. */
  boolean allocatesZeroed() throws IOException;

  /** As {@link Storage#deleteForeignReplicationSnapshots}. */
  default void deleteForeignReplicationSnapshots(String name) throws IOException {}

  /** Whether the pool supports linked clones. */
  boolean clones();

  /** Reassigns a volume to another guest, under a free name. */
  void give(String name, VmId to, String fresh) throws IOException;

  /** Renames a volume to its base name and prepares it for cloning. */
  void toBase(String name, String base) throws IOException;

  /** Converts a base without clones back into an ordinary disk. */
  void toDisk(String base, String name) throws IOException;

  /** Creates a linked clone of a base. */
  void clone(VmId vmid, String base, String name) throws IOException;

  /** Activates an existing volume, so that its device exists. */
  void activate(String name) throws IOException;

  /** As {@link Storage#mountSource}. */
  default MountSource mountSource(String name, Optional<String> snapshot)
      throws IOException, InterruptedException {
    if (snapshot.isEmpty()) {
      activate(name);
      return new MountSource.Device(device(name), () -> {});
    }
    VolumeSnapshots.RawImage image =
        snapshots(name)
            .orElseThrow(() -> noSnapshot(name, snapshot.get()))
            .open(snapshot.get())
            .orElseThrow(() -> noSnapshot(name, snapshot.get()));
    return new MountSource.Device(Path.of(image.address()), image);
  }

  /** As {@link Storage#deactivate}. */
  default void deactivate(String name) throws IOException {}

  /** As {@link Storage#recover}. */
  default void recover() throws IOException {}

  Path device(String name);

  /** As {@link Storage#address}. */
  default String address(String name) {
    return device(name).toString();
  }

  Storage.Space space() throws IOException;

  /** As {@link Storage#identity}. */
  default Optional<String> identity() throws IOException {
    return Optional.empty();
  }

  /** See {@link Storage#verifyDataPath}. */
  default List<Path> verifyDataPath() throws IOException {
    var unused = space();
    return List.of();
  }
}
