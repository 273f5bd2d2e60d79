package org.quorate.storage.block;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.storage.DiskSize;
import org.quorate.storage.MountSource;
import org.quorate.storage.Storage;
import org.quorate.storage.VolumeChanges;
import org.quorate.storage.VolumeSnapshots;

/** ZFS volumes, and the file systems of containers, directly below a pool or dataset. */
final class ZfsPool implements Pool {
  /** Volumes are made of whole blocks of at most this size. */
  private static final long STEP = 1 << 20;

  private final ProgramRunner programs;
  private final Zvols zvols;
  private final ZfsDatasets datasets;
  private final String dataset;
  private final boolean sparse;
  private final String blockSize;

  ZfsPool(ProgramRunner programs, String dataset, boolean sparse, String blockSize) {
    this.programs = programs;
    this.zvols = new Zvols(programs);
    this.datasets = new ZfsDatasets(programs, dataset);
    this.dataset = dataset;
    this.sparse = sparse;
    this.blockSize = blockSize;
  }

  @Override
  public SortedMap<String, Cut> volumes() throws IOException {
    SortedMap<String, Cut> volumes = new TreeMap<>();
    String listed =
        query(
            List.of(
                "zfs",
                "list",
                "-H",
                "-p",
                "-d",
                "1",
                "-t",
                "volume,filesystem",
                "-o",
                "name,volsize,origin,refquota",
                dataset));
    for (String line : listed.lines().toList()) {
      String[] row = line.split("\t", -1);
      if (row.length >= 3 && row[0].startsWith(dataset + "/")) {
        String name = row[0].substring(dataset.length() + 1);
        String bytes = row[ZfsDatasets.isOne(name) ? row.length - 1 : 1];
        if (bytes.matches("[0-9]{1,18}")) { // "-" if its type does not match its name
          long size = Math.min(Long.parseLong(bytes), DiskSize.MAX_BYTES);
          volumes.put(name, new Cut(new DiskSize(size), origin(row[2])));
        }
      }
    }
    return volumes;
  }

  @Override
  public Optional<String> fingerprint(String name) throws IOException {
    return volume(name).isPresent() ? guid(dataset + "/" + name) : Optional.empty();
  }

  private Optional<String> guid(String of) throws IOException {
    return query(List.of("zfs", "get", "-H", "-p", "-o", "value", "guid", of)).lines().findFirst();
  }

  private String query(List<String> argv) throws IOException {
    return ZfsImport.query(programs, dataset, argv);
  }

  private String origin(String snapshot) {
    return (snapshot.startsWith(dataset + "/base-") || snapshot.startsWith(dataset + "/basevol-"))
            && snapshot.endsWith("@" + CLONED)
        ? snapshot.substring(dataset.length() + 1, snapshot.lastIndexOf('@'))
        : "";
  }

  @Override
  public void create(VmId vmid, String name, DiskSize size) throws IOException {
    if (ZfsDatasets.isOne(name)) {
      datasets.create(name, size.bytes());
      return;
    }
    List<String> argv = new ArrayList<>(List.of("zfs", "create"));
    if (sparse) {
      argv.add("-s");
    }
    if (!blockSize.isEmpty()) {
      argv.addAll(List.of("-b", blockSize));
    }
    argv.addAll(List.of("-V", whole(size), dataset + "/" + name));
    add(name, argv);
  }

  /**
   * Runs a command that creates the volume, and removes the volume if its device does not appear.
   */
  private void add(String name, List<String> argv) throws IOException {
    zvols.awaitRemoval(dataset + "/" + name);
    programs.run(argv);
    try {
      zvols.awaitDevice(dataset + "/" + name);
    } catch (IOException unusable) {
      try {
        remove(name);
      } catch (IOException left) {
        unusable.addSuppressed(left);
      }
      throw unusable;
    }
  }

  private static String whole(DiskSize size) {
    return Long.toString((size.bytes() + STEP - 1) / STEP * STEP);
  }

  @Override
  public void grow(String name, DiskSize size) throws IOException {
    if (ZfsDatasets.isOne(name)) {
      datasets.grow(name, size.bytes());
      return;
    }
    programs.run(List.of("zfs", "set", "volsize=" + whole(size), dataset + "/" + name));
  }

  @Override
  public void remove(String name) throws IOException {
    if (volume(name).isPresent()) {
      zvols.change("destroy", "-r", dataset + "/" + name);
    }
  }

  @Override
  public Optional<VolumeSnapshots> snapshots(String name) {
    return Optional.of(snapshotsOf(name));
  }

  @Override
  public Optional<VolumeChanges> changes(String name) {
    return ZfsDatasets.isOne(name)
        ? Optional.empty()
        : Optional.of(new ZfsChanges(programs, dataset + "/" + name));
  }

  private ZfsSnapshots snapshotsOf(String name) {
    return new ZfsSnapshots(programs, dataset + "/" + name);
  }

  @Override
  public boolean allocatesZeroed() {
    return true;
  }

  @Override
  public void deleteForeignReplicationSnapshots(String name) throws IOException {
    if (volume(name).isPresent()) {
      snapshotsOf(name).deleteForeignReplicationSnapshots();
    }
  }

  @Override
  public boolean clones() {
    return true;
  }

  @Override
  public void give(String name, VmId to, String fresh) throws IOException {
    rename(name, fresh);
  }

  @Override
  public void toBase(String name, String base) throws IOException {
    rename(name, base);
  }

  private void rename(String from, String to) throws IOException {
    if (volume(to).isEmpty()) { // else ZFS refuses
      zvols.awaitRemoval(dataset + "/" + to);
    }
    zvols.change("rename", dataset + "/" + from, dataset + "/" + to);
    if (!ZfsDatasets.isOne(to)) {
      zvols.awaitDevice(dataset + "/" + to);
    }
  }

  @Override
  public void toDisk(String base, String name) throws IOException {
    if (snapshotsOf(base).has(CLONED)) {
      snapshotsOf(base).delete(CLONED);
    }
    rename(base, name);
  }

  /** A base is immutable; the snapshot that its clones need is created with the first clone. */
  @Override
  public void clone(VmId vmid, String base, String name) throws IOException {
    if (!snapshotsOf(base).has(CLONED)) {
      snapshotsOf(base).take(CLONED);
    }
    String snapshot = dataset + "/" + base + "@" + CLONED;
    if (ZfsDatasets.isOne(base)) {
      datasets.clone(snapshot, name, volume(base).map(cut -> cut.size().bytes()).orElse(0L));
    } else {
      add(name, List.of("zfs", "clone", snapshot, dataset + "/" + name));
    }
  }

  @Override
  public MountSource mountSource(String name, Optional<String> snapshot)
      throws IOException, InterruptedException {
    return ZfsDatasets.isOne(name)
        ? datasets.mountSource(name, snapshot)
        : Pool.super.mountSource(name, snapshot);
  }

  /** The device appears shortly after the volume is created. */
  @Override
  public void activate(String name) throws IOException {
    if (!ZfsDatasets.isOne(name) && !Files.exists(device(name))) {
      if (volume(name).isEmpty()) {
        throw new IOException("ZFS volume '" + dataset + "/" + name + "' does not exist");
      }
      zvols.awaitDevice(dataset + "/" + name);
    }
  }

  @Override
  public Path device(String name) {
    if (ZfsDatasets.isOne(name)) {
      throw new InvalidInput(
          Message.of(
              "storage.zfs.no-path",
              "'{name}' is a ZFS dataset, which has a path only while it is mounted: use 'pct mount'",
              name));
    }
    return Zvols.device(dataset + "/" + name);
  }

  @Override
  public String address(String name) {
    return ZfsDatasets.isOne(name) ? dataset + "/" + name : device(name).toString();
  }

  @Override
  public Storage.Space space() throws IOException {
    List<Long> figures =
        query(List.of("zfs", "get", "-H", "-p", "-o", "value", "used,available", dataset))
            .lines()
            .map(Long::parseLong)
            .toList();
    return new Storage.Space(figures.get(0) + figures.get(1), figures.get(0), figures.get(1));
  }

  @Override
  public Optional<String> identity() throws IOException {
    return guid(dataset);
  }
}
