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
import org.quorate.storage.SnapshotName;
import org.quorate.storage.Storage;
import org.quorate.storage.VolumeSnapshots;

/**
 * Logical volumes of a volume group, or of a thin pool in it. Output is asked for in bytes and
 * separated by a mark that names cannot hold.
 */
final class LvmPool implements Pool {
  private static final List<String> PLAIN =
      List.of("--noheadings", "--units", "b", "--nosuffix", "--separator", ":");
  private static final double PERCENT = 100;

  /** The mark by which Proxmox VE knows a guest's volumes. */
  private static final String OWNER = "pve-vm-";

  private final Programs programs;
  private final String group;
  private final String thinPool;

  /**
   * @param thinPool empty for volumes that take their whole room at once
   */
  LvmPool(Programs programs, String group, String thinPool) {
    this.programs = programs;
    this.group = group;
    this.thinPool = thinPool;
  }

  private List<String[]> report(String program, String fields, String what) throws IOException {
    List<String> argv = new ArrayList<>(List.of(program));
    argv.addAll(PLAIN);
    argv.addAll(List.of("--options", fields, what));
    return programs
        .run(argv)
        .lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .map(line -> line.split(":", -1))
        .toList();
  }

  @Override
  public SortedMap<String, Cut> volumes() throws IOException {
    SortedMap<String, Cut> volumes = new TreeMap<>();
    for (String[] row : report("lvs", "lv_name,lv_size,pool_lv,origin", group)) {
      if (row[2].equals(thinPool)) {
        String origin = row[3].startsWith("base-") ? row[3] : "";
        volumes.put(row[0], new Cut(new DiskSize(Long.parseLong(row[1])), origin));
      }
    }
    return volumes;
  }

  @Override
  public void create(VmId vmid, String name, DiskSize size) throws IOException {
    List<String> argv = new ArrayList<>(List.of("lvcreate", "--yes", "--name", name));
    argv.addAll(List.of("--addtag", OWNER + vmid));
    if (thinPool.isEmpty()) {
      argv.addAll(List.of("--wipesignatures", "y", "--size", size.bytes() + "b", group));
    } else {
      argv.addAll(List.of("--virtualsize", size.bytes() + "b", "--thinpool", thinPool, group));
    }
    programs.run(argv);
  }

  @Override
  public void grow(String name, DiskSize size) throws IOException {
    programs.run(List.of("lvextend", "--size", size.bytes() + "b", group + "/" + name));
  }

  /** Removes a volume with its snapshots. */
  @Override
  public void remove(String name) throws IOException {
    for (String snapshot : SnapshotName.all(name, volumes().keySet())) {
      removeAlone(snapshot);
    }
    removeAlone(name);
  }

  void removeAlone(String name) throws IOException {
    programs.run(List.of("lvremove", "--yes", group + "/" + name));
  }

  @Override
  public Optional<VolumeSnapshots> snapshots(String name) {
    return thinPool.isEmpty() ? Optional.empty() : Optional.of(new ThinSnapshots(this, name));
  }

  /** Makes a thin volume that begins as another one, and may be activated as others are. */
  void snapshot(String from, String name, String... more) throws IOException {
    List<String> argv = new ArrayList<>(List.of("lvcreate", "--yes", "--name", name));
    argv.addAll(List.of(more));
    argv.addAll(List.of("--setactivationskip", "n", "--snapshot", group + "/" + from));
    programs.run(argv);
  }

  void rename(String from, String to) throws IOException {
    programs.run(List.of("lvrename", group, from, to));
  }

  /**
   * In a thin pool without zeroing, the first write to a chunk exposes old data in the rest of it
   * (lvmthin(7), "Zeroing").
   */
  @Override
  public boolean allocatesZeroed() throws IOException {
    return !thinPool.isEmpty()
        && report("lvs", "zero", group + "/" + thinPool).stream()
            .anyMatch(row -> row[0].equals("zero"));
  }

  @Override
  public boolean clones() {
    return !thinPool.isEmpty();
  }

  @Override
  public void give(String name, VmId to, String fresh) throws IOException {
    rename(name, fresh);
    String old = name.replaceFirst("^vm-([0-9]+)-.*", "$1");
    programs.run(
        List.of("lvchange", "--deltag", OWNER + old, "--addtag", OWNER + to, group + "/" + fresh));
  }

  @Override
  public void toBase(String name, String base) throws IOException {
    rename(name, base);
  }

  @Override
  public void toDisk(String base, String name) throws IOException {
    rename(base, name);
  }

  @Override
  public void clone(VmId vmid, String base, String name) throws IOException {
    snapshot(base, name, "--addtag", OWNER + vmid);
  }

  @Override
  public void activate(String name) throws IOException {
    if (!Files.exists(device(name))) {
      programs.run(
          List.of("lvchange", "--activate", "y", "--ignoreactivationskip", group + "/" + name));
    }
  }

  @Override
  public Path device(String name) {
    return Path.of("/dev", group, name);
  }

  @Override
  public Storage.Space space() throws IOException {
    if (thinPool.isEmpty()) {
      for (String[] row : report("vgs", "vg_size,vg_free", group)) {
        long total = Long.parseLong(row[0]);
        long free = Long.parseLong(row[1]);
        return new Storage.Space(total, total - free, free);
      }
    } else {
      for (String[] row : report("lvs", "lv_size,data_percent", group + "/" + thinPool)) {
        long total = Long.parseLong(row[0]);
        if (row.length < 2 || row[1].isBlank()) {
          break; // a pool that is not active does not tell
        }
        long used = Math.round(total * Double.parseDouble(row[1]) / PERCENT);
        return new Storage.Space(total, used, total - used);
      }
    }
    return Storage.Space.NONE;
  }
}
