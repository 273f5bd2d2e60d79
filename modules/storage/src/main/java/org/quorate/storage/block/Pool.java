package org.quorate.storage.block;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.quorate.model.VmId;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Storage;
import org.quorate.storage.VolumeChanges;
import org.quorate.storage.VolumeSnapshots;

/** What block devices are cut from. */
interface Pool {
  /** The snapshot of a base from which ZFS and Ceph make its clones, as Proxmox VE calls it. */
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

  /** One of them; empty when there is none. */
  default Optional<Cut> volume(String name) throws IOException {
    return Optional.ofNullable(volumes().get(name));
  }

  /** The names that a new volume cannot have. */
  default Set<String> takenNames() throws IOException {
    return volumes().keySet();
  }

  void create(VmId vmid, String name, DiskSize size) throws IOException;

  /** Makes an existing volume at least so large. */
  void grow(String name, DiskSize size) throws IOException;

  /** Removes a volume with its snapshots; one that is gone is fine. */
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

  /** Whether volumes can begin as another one without a copy. */
  boolean clones();

  /** Makes a volume another guest's, under a name that is free. */
  void give(String name, VmId to, String fresh) throws IOException;

  /** Gives a volume the name of a base and makes it ready to be cloned. */
  void toBase(String name, String base) throws IOException;

  /** The reverse, for one that has no clones. */
  void toDisk(String base, String name) throws IOException;

  /** Makes a volume that begins as a base. */
  void clone(VmId vmid, String base, String name) throws IOException;

  /** Makes an existing volume's device appear. */
  void activate(String name) throws IOException;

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
}
