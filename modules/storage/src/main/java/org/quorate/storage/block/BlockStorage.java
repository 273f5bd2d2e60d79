package org.quorate.storage.block;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.MountSource;
import org.quorate.storage.NameClaim;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeAction;
import org.quorate.storage.VolumeChanges;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.storage.ceph.CephClient;
import org.quorate.storage.image.BackingChain;
import org.quorate.storage.image.Image;
import org.quorate.storage.image.ImageStorage;

/** A storage of raw block devices, {@code local-lvm:vm-100-disk-0}. */
public final class BlockStorage implements ImageStorage {
  private static final Pattern NAME =
      Pattern.compile("(vm|base|subvol|basevol)-[1-9][0-9]{2,8}-[^/]+");

  /** A linked clone's name is prefixed with its base. */
  private static final Pattern VOLUME =
      Pattern.compile("(?:base(?:vol)?-[1-9][0-9]{2,8}-[^/]+/)?(" + NAME + ")");

  private final StorageDefinition definition;
  private final Pool pool;
  private final Exclusion exclusion;

  /** Serializes changes to a shared storage across the cluster's nodes. */
  public interface Exclusion {
    /** Work that runs under the lock. */
    interface Work<T> {
      T run() throws IOException;
    }

    /**
     * Runs the work under the lock; the work may call this again.
     *
     * @throws InterruptedException only while waiting, before the work has begun
     */
    <T> T alone(Work<T> work) throws IOException, InterruptedException;

    /** As {@link #alone}, for work that is skipped while another holds the lock. */
    default void ifFree(Work<?> work) throws IOException {
      try {
        var result = alone(work);
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private BlockStorage(StorageDefinition definition, Pool pool, Exclusion exclusion) {
    this.definition = definition;
    this.pool = pool;
    this.exclusion = exclusion;
  }

  /** The RBD images of a Ceph pool. */
  public static BlockStorage of(
      StorageDefinition definition,
      CephClient client,
      ProgramRunner programs,
      Exclusion exclusion) {
    return new BlockStorage(definition, RbdPool.of(definition, client, programs), exclusion);
  }

  /**
   * As {@link #of(VolumeGroupUsers, ProgramRunner, Exclusion)}, for the only storage of a single
   * host.
   */
  public static BlockStorage of(
      StorageDefinition definition, ProgramRunner programs, Exclusion exclusion) {
    return of(
        new VolumeGroupUsers(new NodeName("localhost"), List.of(definition)), programs, exclusion);
  }

  /**
   * LVM or ZFS volumes.
   *
   * @param programs runs the host's programs
   * @throws InvalidInput when storage.cfg names no volume group or pool
   */
  public static BlockStorage of(
      VolumeGroupUsers users, ProgramRunner programs, Exclusion exclusion) {
    StorageDefinition definition = users.own();
    Pool pool =
        switch (definition.type()) {
          case "lvm", "lvmthin" -> new LvmPool(users, programs, exclusion);
          case "zfspool" ->
              new ZfsPool(
                  programs,
                  definition.needed("pool"),
                  definition.flag("sparse", false),
                  definition.option("blocksize").orElse(""));
          default -> throw new IllegalArgumentException(definition.type());
        };
    return new BlockStorage(definition, pool, exclusion);
  }

  @Override
  public Path path(VolumeId volume) {
    return pool.device(name(volume));
  }

  @Override
  public String address(VolumeId volume) {
    return pool.address(name(volume));
  }

  @Override
  public void activate(VolumeId volume) throws IOException {
    pool.activate(name(volume));
  }

  @Override
  public MountSource mountSource(VolumeId volume, Optional<String> snapshot)
      throws IOException, InterruptedException {
    return pool.mountSource(name(volume), snapshot);
  }

  /** The backing files of a qcow2 volume are its own snapshot volumes. */
  @Override
  public Image withBackingFiles(VolumeId volume) throws IOException {
    if (DirectoryLayout.format(volume) == DiskFormat.RAW) {
      return new Image(address(volume), DiskFormat.RAW).inspected();
    }
    Path device = path(volume);
    String prefix = "snap_" + name(volume).replaceFirst("\\.qcow2$", "_");
    return new BackingChain((file, backing) ->
        backing.resolveSibling("").equals(device.resolveSibling(""))
            && String.valueOf(backing.getFileName()).startsWith(prefix))
        .of(device, DiskFormat.QCOW2);
  }

  @Override
  public void deactivate(VolumeId volume) throws IOException {
    pool.deactivate(name(volume));
  }

  @Override
  public void recover() throws IOException {
    pool.recover();
  }

  @Override
  public boolean allocatesZeroed() throws IOException {
    return pool.allocatesZeroed();
  }

  @Override
  public void deleteForeignReplicationSnapshots(VolumeId disk) throws IOException {
    pool.deleteForeignReplicationSnapshots(name(disk));
  }

  @Override
  public Optional<Volume> find(VolumeId volume) throws IOException {
    return pool.volume(name(volume)).map(cut -> volume(volume, cut));
  }

  @Override
  public Optional<String> fingerprint(VolumeId volume) throws IOException {
    return pool.fingerprint(name(volume));
  }

  @Override
  public List<Volume> list() throws IOException {
    List<Volume> volumes = new ArrayList<>();
    pool.volumes()
        .forEach((name, cut) -> {
          if (NAME.matcher(name).matches()) {
            volumes.add(volume(id(name, cut.origin()), cut));
          }
        });
    return volumes;
  }

  /** The size of a qcow2 volume is that of its device, which is more than the guest sees. */
  private static Volume volume(VolumeId id, Pool.Cut cut) {
    return new Volume(id, DirectoryLayout.format(id), cut.size());
  }

  /** Proxmox VE's qcow2 volumes name their backing volumes, and need space for their tables. */
  private static void refuseQcow2(VolumeId volume, VolumeAction action) {
    if (DirectoryLayout.format(volume) == DiskFormat.QCOW2) {
      throw new InvalidInput(
          Message.of(
              "volume.qcow2-on-block",
              "cannot {action} '{volume}': this operation is not supported for qcow2 on a block storage (snapshot-as-volume-chain). Convert the disk to raw first",
              action.verb(),
              volume));
    }
  }

  private VolumeId id(String name, String origin) {
    return new VolumeId(definition.id(), origin.isEmpty() ? name : origin + "/" + name);
  }

  @Override
  public Volume allocate(VmId vmid, DiskFormat format, DiskSize size, NameClaim claim)
      throws IOException, InterruptedException {
    requireRaw(format);
    return exclusion.alone(() -> made(vmid, next(vmid, format, claim), size));
  }

  private String next(VmId vmid, DiskFormat format, NameClaim claim) throws IOException {
    return DirectoryLayout.claimNext(vmid, format, pool.takenNames(), name -> id(name, ""), claim)
        .name();
  }

  @Override
  public Set<String> reservedNames() throws IOException {
    return pool.takenNames();
  }

  @Override
  public boolean links() {
    return pool.clones();
  }

  @Override
  public Volume renamed(VolumeId from, VolumeId to) throws IOException {
    if (!from.equals(to) && pool.volume(name(from)).isPresent()) {
      refuseQcow2(from, VolumeAction.RENAME);
      if (to.isBase()) {
        pool.toBase(name(from), name(to));
      } else {
        pool.toDisk(name(from), name(to));
      }
    }
    return find(to).orElseThrow(() -> absent(from));
  }

  @Override
  public Optional<VolumeSnapshots> snapshots(VolumeId disk) throws IOException {
    return pool.snapshots(name(disk));
  }

  @Override
  public Optional<VolumeChanges> changes(VolumeId disk) {
    return pool.changes(name(disk));
  }

  @Override
  public Volume give(VolumeId disk, VmId to, NameClaim claim)
      throws IOException, InterruptedException {
    refuseQcow2(disk, VolumeAction.REASSIGN);
    return exclusion.alone(() -> {
      String name = next(to, DirectoryLayout.format(disk), claim);
      Pool.Cut cut = pool.volume(name(disk)).orElseThrow(() -> absent(disk));
      pool.give(name(disk), to, name);
      return volume(id(name, cut.origin()), cut);
    });
  }

  @Override
  public Volume link(VolumeId base, VmId vmid, NameClaim claim)
      throws IOException, InterruptedException {
    refuseQcow2(base, VolumeAction.LINK);
    return exclusion.alone(() -> {
      String name = next(vmid, DirectoryLayout.format(base), claim);
      pool.clone(vmid, name(base), name);
      VolumeId made = id(name, name(base));
      return find(made).orElseThrow(() -> absent(made));
    });
  }

  @Override
  public Volume create(VmId vmid, String name, DiskFormat format, DiskSize size)
      throws IOException, InterruptedException {
    requireRaw(format);
    return exclusion.alone(() -> {
      Set<String> taken = pool.takenNames();
      if (taken.contains(name) || taken.contains(name + ".qcow2")) {
        throw new FileAlreadyExistsException(definition.id() + ":" + name);
      }
      return made(vmid, name, size);
    });
  }

  @Override
  public Volume seed(VmId vmid, DiskFormat format, DiskSize size)
      throws IOException, InterruptedException {
    String name = "vm-" + vmid + "-cloudinit";
    return exclusion.alone(() -> {
      Optional<Pool.Cut> there = pool.volume(name);
      return there.isEmpty()
          ? made(vmid, name, size)
          : new Volume(new VolumeId(definition.id(), name), DiskFormat.RAW, there.get().size());
    });
  }

  /** Devices are allocated in whole extents, so the volume may be larger than requested. */
  private Volume made(VmId vmid, String name, DiskSize size) throws IOException {
    pool.create(vmid, name, size);
    Pool.Cut real = pool.volume(name).orElse(new Pool.Cut(size, ""));
    return volume(new VolumeId(definition.id(), name), real);
  }

  @Override
  public Volume grow(VolumeId volume, DiskSize size, boolean inUse) throws IOException {
    refuseQcow2(volume, VolumeAction.RESIZE);
    Volume now = find(volume).orElseThrow(() -> absent(volume));
    if (size.compareTo(now.size()) <= 0) {
      return now;
    }
    pool.grow(name(volume), size);
    return find(volume).orElseThrow(() -> absent(volume));
  }

  private static IOException absent(VolumeId volume) {
    return new IOException("'" + volume + "' does not exist");
  }

  @Override
  public void free(VolumeId volume) throws IOException {
    String name = name(volume);
    if (volume.owner().isEmpty()) {
      throw new InvalidInput(
          Message.of("volume.not-a-guest-disk", "volume '{volume}' is not a guest's disk", volume));
    }
    pool.remove(name);
  }

  @Override
  public Space space() throws IOException {
    return pool.space();
  }

  @Override
  public List<Path> verifyDataPath() throws IOException {
    return pool.verifyDataPath();
  }

  private void requireRaw(DiskFormat format) {
    if (format != DiskFormat.RAW && !(format == DiskFormat.SUBVOL && pool instanceof ZfsPool)) {
      throw new InvalidInput(
          Message.of(
              "storage.raw-only",
              "storage '{storage}' supports only raw block devices: omit format={format}",
              definition.id(),
              format.word()));
    }
  }

  private static String name(VolumeId volume) {
    Matcher volumes = VOLUME.matcher(volume.name());
    if (!volumes.matches()) {
      throw new InvalidInput(
          Message.of(
              "volume.invalid-block-name",
              "'{volume}' is not a valid volume name for a block storage: use vm-ID-disk-N",
              volume));
    }
    return volumes.group(1);
  }

  @Override
  public Optional<String> identity() throws IOException {
    return pool.identity();
  }
}
