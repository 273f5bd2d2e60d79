package org.quorate.storage.block;

import java.io.IOException;
import java.util.List;
import org.quorate.storage.VolumeSnapshots;

/** Snapshots of a ZFS volume, which goes back to its newest one only (zfs-rollback(8)). */
final class ZfsSnapshots implements VolumeSnapshots {
  private final Programs programs;
  private final String volume;

  /**
   * @param volume with its dataset
   */
  ZfsSnapshots(Programs programs, String volume) {
    this.programs = programs;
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
    List<String> names = names();
    return names.subList(names.indexOf(name) + 1, names.size());
  }

  @Override
  public void take(String name) throws IOException {
    programs.run(List.of("zfs", "snapshot", volume + "@" + name));
  }

  @Override
  public void delete(String name) throws IOException {
    programs.run(List.of("zfs", "destroy", volume + "@" + name));
  }

  @Override
  public void rollback(String name) throws IOException {
    ZfsChanges changes = new ZfsChanges(programs, volume);
    for (String mark : changes.marks()) { // ZFS goes back past no bookmark
      changes.forget(mark);
    }
    programs.run(List.of("zfs", "rollback", volume + "@" + name));
  }
}
