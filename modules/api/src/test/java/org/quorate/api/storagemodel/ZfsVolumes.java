package org.quorate.api.storagemodel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** A ZFS pool of its own with sparse volumes. */
final class ZfsVolumes implements Pool {
  private static final int POOL_MIB = 256;

  private final String pool;
  private final LoopDevice device;

  ZfsVolumes(String pool) throws IOException {
    this.pool = pool;
    device = LoopDevice.create(POOL_MIB);
    // Compressed, the patterns would take no space, and the pool would never be full.
    Host.run("zpool", "create", "-m", "none", "-O", "compression=off", pool, device.path());
  }

  @Override
  public String definition() {
    return "zfspool: %s\n\tpool " + pool + "\n\tsparse 1\n";
  }

  private Path device(String name) throws IOException {
    Path path = Path.of(location(name));
    if (!Files.exists(path)) {
      Host.run("udevadm", "settle");
    }
    return path;
  }

  @Override
  public Map<String, Content> read() throws IOException {
    Map<String, Content> volumes = new TreeMap<>();
    for (String line : Host.run("zfs", "list", "-Hro", "name", "-tvolume", pool).lines().toList()) {
      String name = line.substring(pool.length() + 1);
      try {
        volumes.put(
            name,
            Pool.isDisk(name) ? Content.of(Host.readDirect(device(name))) : Content.UNREADABLE);
      } catch (IOException unreadable) {
        volumes.put(name, Content.UNREADABLE);
      }
    }
    return volumes;
  }

  @Override
  public String location(String name) {
    return Path.of("/dev/zvol", pool, name).toString();
  }

  @Override
  public void write(String name, Content.Write write) throws IOException {
    Host.write(device(name), write);
  }

  @Override
  public void remove(String name) throws IOException {
    Host.run("udevadm", "settle");
    Host.run("zfs", "destroy", "-r", pool + "/" + name);
  }

  @Override
  public boolean fill(int freeKib) throws IOException {
    Host.run("zpool", "sync", pool);
    long used = Long.parseLong(Host.run("zfs", "get", "-Hpo", "value", "used", pool).strip());
    return Host.attempt("zfs", "set", "quota=" + (used + freeKib * 1024L), pool).exitCode() == 0;
  }

  @Override
  public void heal() throws IOException {
    Host.run("zfs", "set", "quota=none", pool);
  }

  @Override
  public void close() throws IOException {
    var unused = Host.attempt("zpool", "destroy", "-f", pool);
    device.close();
  }
}
