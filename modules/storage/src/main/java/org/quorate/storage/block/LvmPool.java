package org.quorate.storage.block;

import static org.quorate.storage.block.LogicalVolume.OWNER;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.DiskSize;
import org.quorate.storage.SnapshotName;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeSnapshots;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logical volumes of a volume group, or of a thin pool in it. */
final class LvmPool implements Pool {
  private static final Logger LOG = LoggerFactory.getLogger(LvmPool.class);
  private static final double PERCENT = 100;

  /** Guests' disks and their snapshot volumes. */
  private static final Pattern OF_GUEST = Pattern.compile("(snap_)?(vm|base)-[1-9][0-9]{2,8}-.+");

  /** The name suffix of Proxmox VE's qcow2 volumes and of their backing snapshot volumes. */
  private static final String QCOW2 = ".qcow2";

  private final VolumeGroupUsers users;
  private final VolumeGroup group;
  private final LvmActivation activation;
  private final LvmWipe wipe;

  /** Empty for thick-provisioned volumes. */
  private final String thinPool;

  private final boolean taggedOnly;

  LvmPool(VolumeGroupUsers users, ProgramRunner programs, BlockStorage.Exclusion exclusion) {
    StorageDefinition storage = users.own();
    this.users = users;
    group = new VolumeGroup(programs, storage.needed("vgname"), users.shared(), exclusion);
    activation = new LvmActivation(group);
    wipe = new LvmWipe(group, users.node());
    thinPool = storage.type().equals("lvmthin") ? storage.needed("thinpool") : "";
    taggedOnly = storage.flag("tagged_only", false);
  }

  /** Whether volumes are active only on the node that uses them. */
  private boolean activatesOnDemand() {
    return group.shared() && thinPool.isEmpty();
  }

  private boolean isHidden(LogicalVolume volume) {
    return taggedOnly && volume.ownerTags().isEmpty();
  }

  private boolean belongs(LogicalVolume volume) {
    return volume.thinPool().equals(thinPool) && !isHidden(volume);
  }

  @Override
  public SortedMap<String, Cut> volumes() throws IOException {
    SortedMap<String, Cut> volumes = new TreeMap<>();
    for (LogicalVolume volume : group.volumes().values()) {
      if (belongs(volume)) {
        String origin = volume.origin().startsWith("base-") ? volume.origin() : "";
        volumes.put(volume.name(), new Cut(volume.size(), origin));
      }
    }
    return volumes;
  }

  /**
   * Names are unique in the whole group, and an interrupted rollback reserves its volume's name.
   */
  @Override
  public Set<String> takenNames() throws IOException {
    Set<String> taken = new TreeSet<>();
    group.volumes().keySet().forEach(name -> taken.add(ThinSnapshots.volumeOf(name)));
    return taken;
  }

  @Override
  public Optional<String> fingerprint(String name) throws IOException {
    return Optional.ofNullable(group.volumes().get(name))
        .filter(this::belongs)
        .map(LogicalVolume::uuid);
  }

  /** The one check that each operation on an existing volume passes. */
  private Optional<LogicalVolume> own(String name, SortedMap<String, LogicalVolume> all) {
    Optional<LogicalVolume> volume =
        Optional.ofNullable(all.get(name)).filter(one -> one.thinPool().equals(thinPool));
    if (volume.filter(this::isHidden).isPresent()) {
      throw new InvalidInput(
          Message.of(
              "storage.lvm.untagged",
              "logical volume '{name}' is not part of storage '{storage}': it has no tag {prefix}ID, and 'tagged_only' is set. If it is a guest's disk, tag it with 'lvchange --addtag'",
              group.qualified(name),
              users.own().id(),
              OWNER));
    }
    return volume;
  }

  private LogicalVolume existing(String name, SortedMap<String, LogicalVolume> all)
      throws IOException {
    return own(name, all)
        .orElseThrow(() ->
            new IOException(
                "logical volume '%s' does not exist in storage '%s'"
                    .formatted(group.qualified(name), users.own().id())));
  }

  /** The snapshot volumes of a disk. They need no tag of their own. */
  private List<LogicalVolume> snapshotsOf(String name, SortedMap<String, LogicalVolume> all) {
    List<String> stems =
        all.values().stream()
            .filter(one -> one.thinPool().equals(thinPool))
            .map(LogicalVolume::name)
            .filter(other -> other.endsWith(QCOW2) == name.endsWith(QCOW2))
            .map(LvmPool::stem)
            .toList();
    String ending = name.endsWith(QCOW2) ? QCOW2 : "";
    List<String> names = SnapshotName.all(stem(name), stems);
    return all.values().stream()
        .filter(one -> names.contains(stem(one.name())))
        .filter(one -> one.name().equals(stem(one.name()) + ending))
        .toList();
  }

  private static String stem(String name) {
    return name.endsWith(QCOW2) ? name.substring(0, name.length() - QCOW2.length()) : name;
  }

  /** What QEMU opens for a disk: a qcow2 volume has its snapshots as backing files. */
  private List<LogicalVolume> chain(LogicalVolume disk, SortedMap<String, LogicalVolume> all) {
    List<LogicalVolume> chain = new ArrayList<>(List.of(disk));
    if (disk.name().endsWith(QCOW2)) {
      chain.addAll(snapshotsOf(disk.name(), all));
    }
    return chain;
  }

  @Override
  public void create(VmId vmid, String name, DiskSize size) throws IOException {
    List<String> argv = new ArrayList<>(List.of("lvcreate", "--yes", "--name", name));
    argv.addAll(List.of("--addtag", OWNER + vmid));
    if (activatesOnDemand()) {
      argv.addAll(List.of("--setautoactivation", "n"));
    }
    if (thinPool.isEmpty()) {
      argv.addAll(List.of("--wipesignatures", "y", "--size", size.bytes() + "b"));
    } else {
      argv.addAll(List.of("--virtualsize", size.bytes() + "b", "--thinpool", thinPool));
    }
    argv.add(group.name());
    activation.clearName(name);
    group.change(argv);
    try {
      deactivate(name); // lvcreate needs it active to wipe signatures
    } catch (IOException stillActive) {
      LOG.warn(
          "cannot deactivate new volume '{}': {}",
          group.qualified(name),
          ErrorText.describe(stillActive));
    }
  }

  @Override
  public void grow(String name, DiskSize size) throws IOException {
    LogicalVolume volume = existing(name, group.volumes());
    activation.removeStale(volume);
    group.change(List.of("lvextend", "--size", size.bytes() + "b", group.qualified(name)));
  }

  /** Removes a volume with its snapshots. Zeroing takes long, so it runs outside the lock. */
  @Override
  public void remove(String name) throws IOException {
    // Zeroing would fill a thin pool, which clears its chunks itself when it reuses them.
    Optional<WipeRate> rate = users.wiping().filter(any -> thinPool.isEmpty()).map(WipeRate::of);
    List<String> marked = group.locked(() -> removeOrMark(name, rate.isPresent()));
    if (rate.isPresent()) {
      wipe.finish(marked, rate.get());
    }
  }

  private List<String> removeOrMark(String name, boolean zeroFirst) throws IOException {
    SortedMap<String, LogicalVolume> all = group.volumes();
    if (!thinPool.isEmpty() && new ThinSnapshots(group, name).restoreName(all.keySet())) {
      all = group.volumes();
    }
    Optional<LogicalVolume> disk = own(name, all);
    if (disk.isEmpty()) {
      return List.of();
    }
    List<LogicalVolume> parts = new ArrayList<>(snapshotsOf(name, all));
    all.values().stream()
        .filter(one -> !one.name().equals(name) && one.thinPool().equals(thinPool))
        .filter(one -> ThinSnapshots.volumeOf(one.name()).equals(name))
        .forEach(parts::add);
    if (!parts.isEmpty() || group.shared()) {
      activation.deactivate(disk.get()); // fails for a disk in use, before anything is lost
    }
    parts.add(disk.get());
    List<String> marked = new ArrayList<>();
    for (LogicalVolume part : parts) {
      if (zeroFirst) {
        marked.add(wipe.mark(part));
      } else {
        activation.removeStale(part);
        group.remove(part.name());
      }
    }
    return marked;
  }

  @Override
  public void recover() throws IOException {
    if (activatesOnDemand() && group.volumes().values().stream().anyMatch(this::autoactivates)) {
      var changed = group.locked(this::disableAutoactivation);
    }
    wipe.finish(wipe.pending(), users.wiping().map(WipeRate::of).orElse(WipeRate.DEFAULT));
  }

  private boolean autoactivates(LogicalVolume volume) {
    return volume.autoactivation() && belongs(volume) && OF_GUEST.matcher(volume.name()).matches();
  }

  /** For volumes that 0.2.0 created: each node would map them at boot. */
  private List<String> disableAutoactivation() throws IOException {
    List<String> volumes =
        group.volumes().values().stream()
            .filter(this::autoactivates)
            .map(volume -> group.qualified(volume.name()))
            .toList();
    if (!volumes.isEmpty()) {
      List<String> argv = new ArrayList<>(List.of("lvchange", "--setautoactivation", "n"));
      argv.addAll(volumes);
      group.change(argv);
    }
    return volumes;
  }

  @Override
  public Optional<VolumeSnapshots> snapshots(String name) throws IOException {
    if (thinPool.isEmpty()) {
      return Optional.empty();
    }
    if (taggedOnly) {
      var checked = own(name, group.volumes());
    }
    return Optional.of(new ThinSnapshots(group, name));
  }

  /**
   * In a thin pool without zeroing, the first write to a chunk exposes old data in the rest of it
   * (lvmthin(7), "Zeroing").
   */
  @Override
  public boolean allocatesZeroed() throws IOException {
    return !thinPool.isEmpty()
        && group.report("lvs", "zero", group.qualified(thinPool)).contains(List.of("zero"));
  }

  @Override
  public boolean clones() {
    return !thinPool.isEmpty();
  }

  /**
   * Snapshots are found by name, so they follow their volume, or the next volume of the old name
   * would inherit them. They go first: repeating an interrupted call completes it.
   */
  private LogicalVolume rename(String from, String to) throws IOException {
    return group.locked(() -> {
      SortedMap<String, LogicalVolume> all = group.volumes();
      LogicalVolume volume = existing(from, all);
      if (all.containsKey(to)) {
        throw new IOException(
            "cannot rename '%s': logical volume '%s' already exists"
                .formatted(group.qualified(from), to));
      }
      activation.removeStale(volume);
      activation.clearName(to);
      for (LogicalVolume snapshot : snapshotsOf(from, all)) {
        String own = snapshot.name().substring(SnapshotName.of(from, "").length());
        group.rename(snapshot.name(), SnapshotName.of(to, own));
      }
      group.rename(from, to);
      return volume;
    });
  }

  @Override
  public void give(String name, VmId to, String fresh) throws IOException {
    List<String> argv = new ArrayList<>(List.of("lvchange"));
    for (String tag : rename(name, fresh).ownerTags()) {
      if (!tag.equals(OWNER + to)) {
        argv.addAll(List.of("--deltag", tag));
      }
    }
    argv.addAll(List.of("--addtag", OWNER + to, group.qualified(fresh)));
    group.change(argv);
  }

  @Override
  public void toBase(String name, String base) throws IOException {
    var renamed = rename(name, base);
  }

  @Override
  public void toDisk(String base, String name) throws IOException {
    var renamed = rename(base, name);
  }

  @Override
  public void clone(VmId vmid, String base, String name) throws IOException {
    LogicalVolume origin = existing(base, group.volumes());
    ThinSnapshots.create(group, origin.name(), name, List.of(OWNER + vmid));
  }

  @Override
  public void activate(String name) throws IOException {
    if (!taggedOnly && !name.endsWith(QCOW2) && activation.isKnownActive(name)) {
      return;
    }
    SortedMap<String, LogicalVolume> all = group.volumes();
    LogicalVolume disk = existing(name, all);
    for (LogicalVolume volume : chain(disk, all)) {
      activation.activate(volume);
    }
    if (activatesOnDemand() && autoactivates(disk)) {
      try { // a start must not wait for the lock of a node that has just failed
        group.exclusion().ifFree(this::disableAutoactivation);
      } catch (IOException later) {
        LOG.warn(
            "cannot disable autoactivation in volume group '{}': {}",
            group.name(),
            ErrorText.describe(later));
      }
    }
  }

  @Override
  public void deactivate(String name) throws IOException {
    if (!activatesOnDemand()) {
      return;
    }
    SortedMap<String, LogicalVolume> all = group.volumes();
    LogicalVolume disk = all.get(name);
    if (disk == null) {
      activation.clearName(name);
    } else if (belongs(disk)) {
      for (LogicalVolume volume : chain(disk, all)) {
        activation.deactivateIfUnused(volume);
      }
    }
  }

  @Override
  public Path device(String name) {
    return group.device(name);
  }

  @Override
  public Storage.Space space() throws IOException {
    if (thinPool.isEmpty()) {
      for (List<String> row : group.report("vgs", "vg_size,vg_free", group.name())) {
        long total = Long.parseLong(row.get(0));
        long free = Long.parseLong(row.get(1));
        return new Storage.Space(total, total - free, free);
      }
    } else {
      String pool = group.qualified(thinPool);
      for (List<String> row : group.report("lvs", "lv_size,data_percent", pool)) {
        long total = Long.parseLong(row.get(0));
        if (row.size() < 2 || row.get(1).isBlank()) {
          break; // an inactive pool reports no usage
        }
        long used = Math.round(total * Double.parseDouble(row.get(1)) / PERCENT);
        return new Storage.Space(total, used, total - used);
      }
    }
    return Storage.Space.NONE;
  }

  @Override
  public List<Path> verifyDataPath() throws IOException {
    return group.physicalVolumes();
  }

  @Override
  public Optional<String> identity() throws IOException {
    List<List<String>> rows =
        thinPool.isEmpty()
            ? group.report("vgs", "vg_uuid", group.name())
            : group.report("lvs", "lv_uuid", group.qualified(thinPool));
    return rows.stream().map(List::getFirst).findFirst();
  }
}
