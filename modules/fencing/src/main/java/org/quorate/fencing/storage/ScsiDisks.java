package org.quorate.fencing.storage;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.model.io.ReadLimit;

/**
 * The SCSI disks of this host that make up a storage: {@code lvm/GROUP}, the physical volumes of a
 * volume group, or {@code iscsi/TARGET}, all disks of an iSCSI target.
 */
public final class ScsiDisks {
  private static final String LVM = "lvm/";
  private static final String ISCSI = "iscsi/";
  private static final List<String> VOLUMES =
      List.of("pvs", "--noheadings", "--separator", "|", "--options", "pv_name,vg_name");

  /** How multipathd(8) marks its devices. */
  private static final String MULTIPATH = "mpath-";

  private final Path byPath;
  private final Path devices;
  private final StoragePrograms programs;

  /**
   * @param byPath normally {@code /dev/disk/by-path}
   * @param devices normally {@code /sys/class/block}
   */
  public ScsiDisks(Path byPath, Path devices, StoragePrograms programs) {
    this.byPath = byPath;
    this.devices = devices;
    this.programs = programs;
  }

  /** A shared volume group. */
  public static String group(String name) {
    return LVM + name;
  }

  /** The disks of an iSCSI target. */
  public static String target(String name) {
    return ISCSI + name;
  }

  /** The disks' paths, in a fixed order; empty if none is attached to this host. */
  List<String> of(Set<String> storages) throws IOException {
    Set<String> disks = new TreeSet<>();
    for (String storage : storages) {
      for (Path disk :
          storage.startsWith(LVM)
              ? ofGroup(storage.substring(LVM.length()))
              : ofTarget(storage.substring(ISCSI.length()))) {
        disks.addAll(paths(storage, Files.exists(disk) ? disk.toRealPath() : disk));
      }
    }
    return List.copyOf(disks);
  }

  /**
   * Each path to a disk has its own registration, so this returns the working paths of a multipath
   * disk. Removing a key removes it for all paths.
   */
  private List<String> paths(String storage, Path disk) throws IOException {
    String name = String.valueOf(disk.getFileName());
    if (name.matches("sd[a-z]+[0-9]*")) {
      return List.of(disk.toString());
    }
    Path mapped = devices.resolve(name);
    Path uuid = mapped.resolve("dm/uuid");
    if (!Files.exists(uuid) || !ReadLimit.DEFAULT.readString(uuid).startsWith(MULTIPATH)) {
      throw new IOException(
          storage
              + " is on "
              + disk
              + ", but only SCSI disks support reservations: remove the storage from 'reservations'"
              + " in quorate.cfg, and configure fence devices for the nodes");
    }
    List<String> all = new ArrayList<>();
    List<String> running = new ArrayList<>();
    try (DirectoryStream<Path> paths = Files.newDirectoryStream(mapped.resolve("slaves"))) {
      for (Path path : paths) {
        String device = "/dev/" + path.getFileName();
        all.add(device);
        Path state = path.resolve("device/state");
        if (Files.exists(state) && ReadLimit.DEFAULT.readString(state).strip().equals("running")) {
          running.add(device);
        }
      }
    }
    return running.isEmpty() ? all : running;
  }

  private List<Path> ofGroup(String group) throws IOException {
    List<Path> disks = new ArrayList<>();
    for (String line : programs.run(VOLUMES).lines().toList()) {
      String[] volume = line.strip().split("\\|", -1);
      if (volume.length == 2 && volume[1].equals(group)) {
        disks.add(Path.of(volume[0]));
      }
    }
    return disks;
  }

  private List<Path> ofTarget(String target) throws IOException {
    List<Path> disks = new ArrayList<>();
    try (DirectoryStream<Path> links = Files.newDirectoryStream(byPath)) {
      for (Path link : links) {
        if (link.toString().matches(".*-iscsi-\\Q" + target + "\\E-lun-[0-9]+")) {
          disks.add(link);
        }
      }
    } catch (NoSuchFileException none) {
      return List.of();
    }
    return disks;
  }
}
