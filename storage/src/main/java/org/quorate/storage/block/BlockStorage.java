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
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeChanges;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.storage.ceph.CephClient;

/** A storage of raw block devices, {@code local-lvm:vm-100-disk-0}. */
public final class BlockStorage implements Storage {
  private static final Pattern NAME = Pattern.compile("(vm|base)-[1-9][0-9]{2,8}-[^/]+");

  /** A linked clone is named behind its origin. */
  private static final Pattern VOLUME =
      Pattern.compile("(?:base-[1-9][0-9]{2,8}-[^/]+/)?(" + NAME + ")");

  private final StorageDefinition definition;
  private final Pool pool;
  private final Exclusion exclusion;

  /** Lets one node of the cluster at a time choose names in a storage that all share. */
  public interface Exclusion {
    /** What is done alone. */
    interface Work<T> {
      T run() throws IOException;
    }

    <T> T alone(Work<T> work) throws IOException, InterruptedException;
  }

  private BlockStorage(StorageDefinition definition, Pool pool, Exclusion exclusion) {
    this.definition = definition;
    this.pool = pool;
    this.exclusion = exclusion;
  }

  /** The images of a pool of Ceph's. */
  public static BlockStorage of(
      StorageDefinition definition, CephClient client, Programs programs, Exclusion exclusion) {
    return new BlockStorage(definition, RbdPool.of(definition, client, programs), exclusion);
  }

  /**
   * @param programs runs the host's programs
   * @throws InvalidInput when storage.cfg does not say what it is cut from
   */
  public static BlockStorage of(
      StorageDefinition definition, Programs programs, Exclusion exclusion) {
    Pool pool =
        switch (definition.type()) {
          case "lvm" -> new LvmPool(programs, definition.needed("vgname"), "");
          case "lvmthin" ->
              new LvmPool(programs, definition.needed("vgname"), definition.needed("thinpool"));
          case "zfspool" ->
              new ZfsPool(
                  programs,
                  definition.needed("pool"),
                  definition.option("sparse").flatMap(Flag::parse).orElse(false),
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
  public boolean allocatesZeroed() throws IOException {
    return pool.allocatesZeroed();
  }

  @Override
  public void deleteForeignReplicationSnapshots(VolumeId disk) throws IOException {
    pool.deleteForeignReplicationSnapshots(name(disk));
  }

  @Override
  public Optional<Volume> find(VolumeId volume) throws IOException {
    return pool.volume(name(volume)).map(cut -> new Volume(volume, DiskFormat.RAW, cut.size()));
  }

  @Override
  public List<Volume> list() throws IOException {
    List<Volume> volumes = new ArrayList<>();
    pool.volumes()
        .forEach(
            (name, cut) -> {
              if (NAME.matcher(name).matches()) {
                volumes.add(new Volume(id(name, cut.origin()), DiskFormat.RAW, cut.size()));
              }
            });
    return volumes;
  }

  private VolumeId id(String name, String origin) {
    return new VolumeId(definition.id(), origin.isEmpty() ? name : origin + "/" + name);
  }

  @Override
  public Volume allocate(VmId vmid, DiskFormat format, DiskSize size)
      throws IOException, InterruptedException {
    requireRaw(format);
    return exclusion.alone(() -> made(vmid, next(vmid), size));
  }

  private String next(VmId vmid) throws IOException {
    Set<String> taken = pool.volumes().keySet();
    int number = 0;
    while (taken.contains("vm-" + vmid + "-disk-" + number)) {
      number++;
    }
    return "vm-" + vmid + "-disk-" + number;
  }

  @Override
  public boolean links() {
    return pool.clones();
  }

  @Override
  public Volume renamed(VolumeId from, VolumeId to) throws IOException {
    if (!from.equals(to) && pool.volume(name(from)).isPresent()) {
      if (to.isBase()) {
        pool.toBase(name(from), name(to));
      } else {
        pool.toDisk(name(from), name(to));
      }
    }
    return find(to).orElseThrow(() -> absent(from));
  }

  @Override
  public Optional<VolumeSnapshots> snapshots(VolumeId disk) {
    return pool.snapshots(name(disk));
  }

  @Override
  public Optional<VolumeChanges> changes(VolumeId disk) {
    return pool.changes(name(disk));
  }

  @Override
  public Volume give(VolumeId disk, VmId to) throws IOException, InterruptedException {
    return exclusion.alone(
        () -> {
          String name = next(to);
          Pool.Cut cut = pool.volume(name(disk)).orElseThrow(() -> absent(disk));
          pool.give(name(disk), to, name);
          return new Volume(id(name, cut.origin()), DiskFormat.RAW, cut.size());
        });
  }

  @Override
  public Volume link(VolumeId base, VmId vmid) throws IOException, InterruptedException {
    return exclusion.alone(
        () -> {
          String name = next(vmid);
          pool.clone(vmid, name(base), name);
          VolumeId made = id(name, name(base));
          return find(made).orElseThrow(() -> absent(made));
        });
  }

  @Override
  public Volume create(VmId vmid, String name, DiskFormat format, DiskSize size)
      throws IOException, InterruptedException {
    requireRaw(format);
    return exclusion.alone(
        () -> {
          if (pool.volume(name).isPresent()) {
            throw new FileAlreadyExistsException(definition.id() + ":" + name);
          }
          return made(vmid, name, size);
        });
  }

  @Override
  public Volume seed(VmId vmid, DiskFormat format, DiskSize size)
      throws IOException, InterruptedException {
    String name = "vm-" + vmid + "-cloudinit";
    return exclusion.alone(
        () -> {
          Optional<Pool.Cut> there = pool.volume(name);
          return there.isEmpty()
              ? made(vmid, name, size)
              : new Volume(new VolumeId(definition.id(), name), DiskFormat.RAW, there.get().size());
        });
  }

  /** Devices are cut in whole extents: it may be larger than asked for. */
  private Volume made(VmId vmid, String name, DiskSize size) throws IOException {
    pool.create(vmid, name, size);
    Pool.Cut real = pool.volume(name).orElse(new Pool.Cut(size, ""));
    return new Volume(new VolumeId(definition.id(), name), DiskFormat.RAW, real.size());
  }

  @Override
  public Volume grow(VolumeId volume, DiskSize size, boolean inUse) throws IOException {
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
      throw new InvalidInput("volume '" + volume + "' is not a guest's disk");
    }
    if (pool.volume(name).isPresent()) {
      pool.remove(name);
    }
  }

  @Override
  public Space space() throws IOException {
    return pool.space();
  }

  private void requireRaw(DiskFormat format) {
    if (format != DiskFormat.RAW) {
      throw new InvalidInput(
          "storage '"
              + definition.id()
              + "' holds block devices, which are raw: leave format="
              + format.word()
              + " out");
    }
  }

  private static String name(VolumeId volume) {
    Matcher volumes = VOLUME.matcher(volume.name());
    if (!volumes.matches()) {
      throw new InvalidInput(
          "volume '" + volume + "' cannot be on a storage of block devices: use vm-ID-disk-N");
    }
    return volumes.group(1);
  }
}
