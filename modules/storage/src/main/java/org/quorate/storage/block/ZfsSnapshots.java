package org.quorate.storage.block;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.storage.DiskSize;
import org.quorate.storage.VolumeSnapshots;

/** Snapshots of a ZFS volume, which can roll back only to its newest one (zfs-rollback(8)). */
final class ZfsSnapshots implements VolumeSnapshots {
  /** What Proxmox VE's replication keeps as the base of its next incremental stream. */
  private static final Pattern FOREIGN_REPLICATION = Pattern.compile("__replicate_.+_[0-9]+__");

  /** How many snapshots of each volume are open in this process; guarded by itself. */
  private static final Map<String, Integer> READERS = new HashMap<>();

  private final ProgramRunner programs;
  private final Zvols zvols;
  private final String volume;

  /**
   * @param volume with its dataset
   */
  ZfsSnapshots(ProgramRunner programs, String volume) {
    this.programs = programs;
    this.zvols = new Zvols(programs);
    this.volume = volume;
  }

  /** The oldest first. */
  private List<String> names() throws IOException {
    String listed =
        programs.run(
            List.of(
                "zfs",
                "list",
                "-H",
                "-d",
                "1",
                "-t",
                "snapshot",
                "-s",
                "createtxg",
                "-o",
                "name",
                volume));
    return listed
        .lines()
        .filter(name -> name.startsWith(volume + "@"))
        .map(name -> name.substring(volume.length() + 1))
        .toList();
  }

  @Override
  public boolean keepsNewer() {
    return false;
  }

  @Override
  public boolean has(String name) throws IOException {
    return names().contains(name);
  }

  @Override
  public List<String> inTheWay(String name) throws IOException {
    return newerThan(name).stream().filter(newer -> !isOfReplication(newer)).toList();
  }

  private List<String> newerThan(String name) throws IOException {
    List<String> names = names();
    return names.subList(names.indexOf(name) + 1, names.size());
  }

  /** No configuration names these, and a rollback makes them useless. */
  private static boolean isOfReplication(String name) {
    return name.equals(ZfsChanges.NOW)
        || ZfsStreams.isOwn(name)
        || FOREIGN_REPLICATION.matcher(name).matches();
  }

  void deleteForeignReplicationSnapshots() throws IOException {
    for (String name : names()) {
      if (FOREIGN_REPLICATION.matcher(name).matches()) {
        delete(name);
      }
    }
  }

  /**
   * Snapshots have devices while {@code snapdev} is {@code visible} (zfsprops(7)). Unlike a
   * temporary clone, the property blocks nothing if a killed daemon leaves it set.
   */
  @Override
  public Optional<RawImage> open(String name) throws IOException {
    if (!has(name)) {
      throw Pool.noSnapshot(volume, name);
    }
    String snapshot = volume + "@" + name;
    String bytes =
        programs.run(List.of("zfs", "get", "-H", "-p", "-o", "value", "volsize", snapshot));
    DiskSize size = new DiskSize(Long.parseLong(bytes.strip()));
    synchronized (READERS) {
      programs.run(List.of("zfs", "set", "snapdev=visible", volume));
      READERS.merge(volume, 1, Integer::sum);
    }
    try {
      zvols.awaitDevice(snapshot);
    } catch (IOException missing) {
      hideDevices();
      throw missing;
    }
    return Optional.of(new RawImage(Zvols.device(snapshot).toString(), size, this::hideDevices));
  }

  private void hideDevices() throws IOException {
    synchronized (READERS) {
      if (READERS.merge(volume, -1, Integer::sum) <= 0) {
        READERS.remove(volume);
        programs.run(List.of("zfs", "inherit", "snapdev", volume));
      }
    }
  }

  @Override
  public void take(String name) throws IOException {
    programs.run(List.of("zfs", "snapshot", volume + "@" + name));
  }

  @Override
  public void delete(String name) throws IOException {
    zvols.change("destroy", volume + "@" + name);
  }

  @Override
  public void rollback(String name) throws IOException {
    if (!has(name)) {
      throw Pool.noSnapshot(volume, name);
    }
    List<String> newer = newerThan(name);
    if (!newer.stream().allMatch(ZfsSnapshots::isOfReplication)) {
      throw new IOException(
          "cannot roll '%s' back to '%s': more recent snapshots exist. Delete %s first"
              .formatted(volume, name, String.join(", ", inTheWay(name))));
    }
    for (String obsolete : newer) {
      delete(obsolete);
    }
    ZfsChanges changes = new ZfsChanges(programs, volume);
    for (String mark : changes.marks()) { // ZFS cannot roll back past a bookmark
      changes.forget(mark);
    }
    zvols.change("rollback", volume + "@" + name);
  }
}
