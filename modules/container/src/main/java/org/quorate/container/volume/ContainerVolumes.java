package org.quorate.container.volume;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.quorate.container.config.IdMap;
import org.quorate.container.config.MountPoint;
import org.quorate.guest.volume.VolumeAllocator;
import org.quorate.guest.volume.VolumeRecorder;
import org.quorate.linux.kernel.PathHandle;
import org.quorate.linux.process.Program;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.StorageTrait;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.DiskSize;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/**
 * Allocates and copies containers' volumes. Each is passed to a recorder before it exists, and the
 * caller frees it after a failure, as it frees any volume: through {@link Storages}.
 */
public record ContainerVolumes(Storages storages, ContainerMounts mounts) {
  private static final int ROOT_MODE = 0755;

  /** Allocates and formats a volume under the container's next free name. */
  public Volume allocate(
      StorageId storage,
      VmId vmid,
      DiskSize size,
      IdMap ids,
      VolumeRecorder recorder,
      Progress progress)
      throws IOException, InterruptedException {
    return initialize(
        blank(storage, vmid, size, recorder, progress), ids.rootUid(), ids.rootGid(), progress);
  }

  /**
   * Replaces {@code STORAGE:SIZE} with a new volume; any other mount point is returned as it is.
   */
  public MountPoint allocate(
      VmId vmid, MountPoint mount, IdMap ids, VolumeRecorder recorder, Progress progress)
      throws IOException, InterruptedException {
    MountPoint.NewVolume wanted = mount.newVolume().orElse(null);
    if (wanted == null) {
      return mount;
    }
    Volume blank = blank(wanted.storage(), vmid, wanted.size(), recorder, progress);
    Volume made = initialize(blank, stored(mount, ids, 'u'), stored(mount, ids, 'g'), progress);
    return mount.allocated(made.id(), made.size());
  }

  /** The ID of the container's root as it is stored on the volume. */
  private static long stored(MountPoint mount, IdMap ids, char kind) {
    long host = kind == 'u' ? ids.rootUid() : ids.rootGid();
    return mount.idMap().filter(_ -> !ids.isIdentity()).stream()
        .flatMap(property -> MountIdMap.extents(property, ids, kind).stream())
        .filter(extent -> extent.host() == host)
        .mapToLong(MountIdMap.Extent::disk)
        .findFirst()
        .orElse(host);
  }

  /** Allocates a volume without a file system. */
  Volume blank(
      StorageId storage, VmId vmid, DiskSize size, VolumeRecorder recorder, Progress progress)
      throws IOException, InterruptedException {
    storages.requireContainers(storage);
    VolumeAllocator.requireSpace(storages, storage, size, progress);
    return recorder.create(claim -> storages.allocateForContainer(storage, vmid, size, claim));
  }

  /**
   * Allocates and formats a volume with an id that the caller has chosen and recorded.
   *
   * @throws java.nio.file.FileAlreadyExistsException if the name is taken
   */
  public Volume create(VolumeId id, DiskSize size, IdMap ids, Progress progress)
      throws IOException, InterruptedException {
    return initialize(
        storages.createForContainer(id, size), ids.rootUid(), ids.rootGid(), progress);
  }

  private Volume initialize(Volume made, long uid, long gid, Progress progress)
      throws IOException, InterruptedException {
    VolumeId id = made.id();
    try {
      if (id.isSubvolume()) {
        giveDirectory(id, (int) uid, (int) gid, progress);
      } else {
        withImage(id, device -> format(device, uid, gid, "mmp"));
      }
    } catch (IOException failed) {
      throw new IOException("cannot format '" + id + "': " + ErrorText.describe(failed), failed);
    }
    progress.line("created '" + id + "'" + (made.size().bytes() == 0 ? "" : ", " + made.size()));
    return made;
  }

  /** Small file systems would get blocks of 1 KiB, which limit how far they can grow. */
  static void format(Path device, long uid, long gid, String features)
      throws IOException, InterruptedException {
    String owner = "root_owner=" + uid + ":" + gid;
    String unused =
        Tools.run(
            List.of(
                "mkfs.ext4",
                "-q",
                "-F",
                "-b",
                "4096",
                "-O",
                features,
                "-E",
                owner,
                device.toString()),
            Program.NO_LIMIT);
  }

  private void giveDirectory(VolumeId id, int uid, int gid, Progress progress)
      throws IOException, InterruptedException {
    if (storages.definition(id.storage()).isDirectory()) {
      setOwner(storages.path(id), uid, gid);
      return;
    }
    try (MountedTree tree = mounts.mount(owner(id), "format", id, Access.WRITE, progress)) {
      setOwner(tree.root(), uid, gid);
    }
  }

  private static void setOwner(Path directory, int uid, int gid) throws IOException {
    try (PathHandle root = PathHandle.open(directory, PathHandle.DIRECTORY)) {
      root.setAttributes(uid, gid, ROOT_MODE);
    }
  }

  /** An image file needs no loop device for this. */
  void withImage(VolumeId id, ContainerMounts.DeviceWork work)
      throws IOException, InterruptedException {
    if (storages.definition(id.storage()).isDirectory()) {
      mounts.requireUnmounted(id, true);
      work.run(storages.path(id));
    } else {
      mounts.withDevice(owner(id), "format", id, work);
    }
  }

  static VmId owner(VolumeId id) {
    return id.owner()
        .orElseThrow(() ->
            new InvalidInput(
                Message.of("ct.volume.no-owner", "'{volume}' belongs to no guest", id)));
  }

  /**
   * Copies a volume that nobody writes to, or a snapshot, into a new volume. Owners are copied as
   * they are stored. On return the copy is durable.
   *
   * @param bytesPerSecond 0 for no limit
   */
  public Volume copy(
      VolumeId from,
      Optional<String> snapshot,
      StorageId storage,
      VmId owner,
      long bytesPerSecond,
      VolumeRecorder recorder,
      Progress progress)
      throws IOException, InterruptedException {
    return new VolumeCopy(this, storage, owner, bytesPerSecond, recorder, progress)
        .of(existing(from), snapshot);
  }

  /** Creates a linked clone of a template's volume. */
  public Volume link(VolumeId base, VmId vmid, VolumeRecorder recorder)
      throws IOException, InterruptedException {
    var exists = existing(base);
    Volume made = recorder.create(claim -> storages.linkForContainer(base, vmid, claim));
    clearCopiedMark(made.id());
    return made;
  }

  /**
   * Clears the multi-mount protection of an image whose content was copied or rolled back from a
   * mounted state. No host may have this volume mounted. Does nothing for a directory.
   */
  public void clearCopiedMark(VolumeId id) throws IOException, InterruptedException {
    if (!id.isSubvolume()) {
      withImage(
          id,
          device -> {
            Optional<Ext4.Mark> mark = Ext4.read(device).flatMap(Ext4::mark);
            if (mark.filter(Ext4.Mark::isSet).isPresent()) {
              mark.get().clear(device);
            }
          });
    }
  }

  /** Whether the storage can have volumes without a size. */
  public boolean hasUnlimited(StorageId storage) throws IOException {
    StorageDefinition definition = storages.definition(storage);
    return definition.isDirectory() || definition.has(StorageTrait.DATASETS);
  }

  /** The volume's size; for one without a limit, that of an image that would hold its files. */
  public DiskSize sizeAsImage(Volume volume) throws IOException, InterruptedException {
    if (volume.size().bytes() > 0) {
      return volume.size();
    }
    VolumeId id = volume.id();
    if (storages.definition(id.storage()).isDirectory()) {
      return VolumeCopy.sizeOfFiles(storages.path(id));
    }
    try (MountedTree tree = mounts.mount(owner(id), "size", id, Access.READ, Progress.SILENT)) {
      return VolumeCopy.sizeOfFiles(tree.root());
    }
  }

  /** Looks up a volume; refused if it does not exist. */
  public Volume existing(VolumeId id) throws IOException {
    return storages
        .find(id)
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "ct.volume.absent", "volume '{volume}' does not exist on this node", id)));
  }
}
