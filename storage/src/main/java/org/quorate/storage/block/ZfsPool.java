package org.quorate.storage.block;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.model.VmId;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Storage;
import org.quorate.storage.VolumeChanges;
import org.quorate.storage.VolumeSnapshots;

/** ZFS volumes right below a pool or dataset. */
final class ZfsPool implements Pool {
  /** Volumes are made of whole blocks of at most this size. */
  private static final long STEP = 1 << 20;

  private final Programs programs;
  private final String dataset;
  private final boolean sparse;
  private final String blockSize;

  ZfsPool(Programs programs, String dataset, boolean sparse, String blockSize) {
    this.programs = programs;
    this.dataset = dataset;
    this.sparse = sparse;
    this.blockSize = blockSize;
  }

  @Override
  public SortedMap<String, Cut> volumes() throws IOException {
    SortedMap<String, Cut> volumes = new TreeMap<>();
    String listed =
        programs.run(
            List.of(
                "zfs",
                "list",
                "-H",
                "-p",
                "-d",
                "1",
                "-t",
                "volume",
                "-o",
                "name,volsize,origin",
                dataset));
    listed
        .lines()
        .map(line -> line.split("\t"))
        .filter(row -> row.length == 3 && row[0].startsWith(dataset + "/"))
        .forEach(
            row ->
                volumes.put(
                    row[0].substring(dataset.length() + 1),
                    new Cut(new DiskSize(Long.parseLong(row[1])), origin(row[2]))));
    return volumes;
  }

  private String origin(String snapshot) {
    return snapshot.startsWith(dataset + "/base-") && snapshot.endsWith("@" + CLONED)
        ? snapshot.substring(dataset.length() + 1, snapshot.lastIndexOf('@'))
        : "";
  }

  @Override
  public void create(VmId vmid, String name, DiskSize size) throws IOException {
    List<String> argv = new ArrayList<>(List.of("zfs", "create"));
    if (sparse) {
      argv.add("-s");
    }
    if (!blockSize.isEmpty()) {
      argv.addAll(List.of("-b", blockSize));
    }
    argv.addAll(List.of("-V", whole(size), dataset + "/" + name));
    programs.run(argv);
    activate(name);
  }

  private static String whole(DiskSize size) {
    return Long.toString((size.bytes() + STEP - 1) / STEP * STEP);
  }

  @Override
  public void grow(String name, DiskSize size) throws IOException {
    programs.run(List.of("zfs", "set", "volsize=" + whole(size), dataset + "/" + name));
  }

  @Override
  public void remove(String name) throws IOException {
    programs.run(List.of("zfs", "destroy", "-r", dataset + "/" + name));
  }

  @Override
  public Optional<VolumeSnapshots> snapshots(String name) {
    return Optional.of(snapshotsOf(name));
  }

  @Override
  public Optional<VolumeChanges> changes(String name) {
    return Optional.of(new ZfsChanges(programs, dataset + "/" + name));
  }

  private ZfsSnapshots snapshotsOf(String name) {
    return new ZfsSnapshots(programs, dataset + "/" + name);
  }

  @Override
  public boolean clones() {
    return true;
  }

  @Override
  public void give(String name, VmId to, String fresh) throws IOException {
    toBase(name, fresh);
  }

  @Override
  public void toBase(String name, String base) throws IOException {
    programs.run(List.of("zfs", "rename", dataset + "/" + name, dataset + "/" + base));
    activate(base);
  }

  @Override
  public void toDisk(String base, String name) throws IOException {
    if (snapshotsOf(base).has(CLONED)) {
      snapshotsOf(base).delete(CLONED);
    }
    programs.run(List.of("zfs", "rename", dataset + "/" + base, dataset + "/" + name));
    activate(name);
  }

  /** A base changes no more: the snapshot that its clones need is made with the first one. */
  @Override
  public void clone(VmId vmid, String base, String name) throws IOException {
    if (!snapshotsOf(base).has(CLONED)) {
      snapshotsOf(base).take(CLONED);
    }
    String snapshot = dataset + "/" + base + "@" + CLONED;
    programs.run(List.of("zfs", "clone", snapshot, dataset + "/" + name));
    activate(name);
  }

  /** The device appears a moment after its volume. */
  @Override
  public void activate(String name) throws IOException {
    if (!Files.exists(device(name))) {
      programs.run(List.of("udevadm", "settle", "--exit-if-exists", device(name).toString()));
    }
  }

  @Override
  public Path device(String name) {
    return Path.of("/dev/zvol", dataset, name);
  }

  @Override
  public Storage.Space space() throws IOException {
    List<Long> figures =
        programs
            .run(List.of("zfs", "get", "-H", "-p", "-o", "value", "used,available", dataset))
            .lines()
            .map(Long::parseLong)
            .toList();
    return new Storage.Space(figures.get(0) + figures.get(1), figures.get(0), figures.get(1));
  }
}
