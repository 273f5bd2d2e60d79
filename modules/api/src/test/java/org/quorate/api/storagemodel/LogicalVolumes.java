package org.quorate.api.storagemodel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A volume group of its own, with thick volumes or a thin pool. */
final class LogicalVolumes implements Pool {
  private static final int GROUP_MIB = 96;
  private static final int THIN_POOL_MIB = 48;
  private static final String FILLER = "filler";

  /** The label and the header of the metadata area, which has the metadata's checksum. */
  private static final int HEADER_BYTES = 8192;

  private final String group;
  private final boolean thin;
  private final LoopDevice device;

  /** The volumes, and the device's header when they were listed. */
  private List<String> names = List.of();

  private byte[] listedAt = {};

  LogicalVolumes(String group, boolean thin) throws IOException {
    this.group = group;
    this.thin = thin;
    device = LoopDevice.create(GROUP_MIB);
    // Extents of 1 MiB, so that no disk is rounded up.
    Host.run("vgcreate", "-q", "-s", "1m", group, device.path());
    if (thin) {
      Host.run(
          "lvcreate",
          "-q",
          "-L",
          THIN_POOL_MIB + "m",
          "--errorwhenfull=y",
          "--poolmetadataspare=n",
          "-T",
          group + "/data");
    }
  }

  /** Without saferemove a new thick volume may show what was there before. */
  @Override
  public String definition() {
    return thin
        ? "lvmthin: %s\n\tvgname " + group + "\n\tthinpool data\n"
        : "lvm: %s\n\tvgname " + group + "\n\tsaferemove 1\n";
  }

  private interface Access<T> {
    T to(Path device) throws IOException;
  }

  /** Leaves the volume as active or inactive as the product left it. */
  private <T> T access(String name, Access<T> access) throws IOException {
    Path path = Path.of(location(name));
    if (Files.exists(path)) {
      return access.to(path);
    }
    Host.run("lvchange", "-ay", "-K", group + "/" + name);
    try {
      return access.to(path);
    } finally {
      Host.run("lvchange", "-an", group + "/" + name);
    }
  }

  /** Runs lvs only if the group's metadata has changed: programs start slowly under emulation. */
  private List<String> names() throws IOException {
    byte[] header = Host.readDirect(device.path(), HEADER_BYTES);
    if (!Arrays.equals(header, listedAt)) {
      names =
          Host.run("lvs", "--noheadings", "-o", "lv_name", group)
              .lines()
              .map(String::strip)
              .toList();
      listedAt = header;
    }
    return names;
  }

  @Override
  public Map<String, Content> read() throws IOException {
    Map<String, Content> volumes = new TreeMap<>();
    for (String name : names()) {
      if (!name.equals("data") && !name.startsWith("snap_")) {
        try {
          volumes.put(
              name,
              Pool.isDisk(name) ? Content.of(access(name, Host::readDirect)) : Content.UNREADABLE);
        } catch (IOException unreadable) {
          volumes.put(name, Content.UNREADABLE);
        }
      }
    }
    return volumes;
  }

  @Override
  public String location(String name) {
    return Path.of("/dev", group, name).toString();
  }

  @Override
  public void write(String name, Content.Write write) throws IOException {
    access(
        name,
        path -> {
          Host.write(path, write);
          return path;
        });
  }

  @Override
  public void remove(String name) throws IOException {
    if (!thin) {
      access(name, path -> Host.run("blkdiscard", "--force", "--zeroout", path));
    }
    Host.run("lvremove", "--yes", group + "/" + name);
  }

  @Override
  public boolean fill(int freeKib) throws IOException {
    if (!thin) {
      Host.run("lvcreate", "-an", "-Zn", "-l", "100%FREE", "-n", FILLER, group);
      return true;
    }
    Host.run("lvcreate", "-V", THIN_POOL_MIB + "m", "-T", group + "/data", "-n", FILLER);
    String used = Host.run("lvs", "--noheadings", "-o", "data_percent", group + "/data");
    double freeShare = 1 - Double.parseDouble(used.strip()) / 100;
    long kib = (long) (THIN_POOL_MIB * 1024 * freeShare) - freeKib - 64;
    int blocks = (int) (kib * 1024 / Content.BLOCK_BYTES);
    Host.write(Path.of("/dev", group, FILLER), new Content.Write(0, 0, blocks));
    return true;
  }

  @Override
  public void heal() throws IOException {
    Host.run("lvremove", "--yes", group + "/" + FILLER);
  }

  @Override
  public void close() throws IOException {
    var unused = Host.attempt("vgremove", "--force", "--yes", group);
    device.close();
  }
}
