package org.quorate.storage.block;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.quorate.storage.SnapshotName;
import org.quorate.storage.VolumeSnapshots;

/** Snapshots of a thin logical volume, which are thin volumes themselves (lvmthin(7)). */
final class ThinSnapshots implements VolumeSnapshots {
  /** Temporary names of the new and the old volume during a rollback. */
  private static final String NEXT = "next_";

  private static final String LAST = "last_";

  private final VolumeGroup group;
  private final String volume;

  ThinSnapshots(VolumeGroup group, String volume) {
    this.group = group;
    this.volume = volume;
  }

  /** The volume that a rollback's temporary volume belongs to; any other name is returned as is. */
  static String volumeOf(String name) {
    return name.replaceFirst("^(" + NEXT + "|" + LAST + ")", "");
  }

  /** Creates a thin snapshot of a volume that can be activated like any other volume. */
  static void create(VolumeGroup group, String origin, String name, List<String> tags)
      throws IOException {
    List<String> argv = new ArrayList<>(List.of("lvcreate", "--yes", "--name", name));
    tags.forEach(tag -> argv.addAll(List.of("--addtag", tag)));
    argv.addAll(List.of("--setactivationskip", "n", "--snapshot", group.qualified(origin)));
    group.change(argv);
  }

  /** Also repairs a rollback that a daemon's exit interrupted. */
  @Override
  public boolean has(String name) throws IOException {
    Set<String> there = group.volumes().keySet();
    restoreName(there);
    return there.contains(SnapshotName.of(volume, name));
  }

  /** Undoes a rollback that stopped between its two renames; returns whether there was one. */
  boolean restoreName(Set<String> names) throws IOException {
    boolean interrupted = names.contains(LAST + volume) && !names.contains(volume);
    if (interrupted) {
      group.rename(LAST + volume, volume);
    }
    return interrupted;
  }

  @Override
  public Optional<RawImage> open(String name) throws IOException {
    LogicalVolume snapshot = group.volumes().get(SnapshotName.of(volume, name));
    if (snapshot == null) {
      throw Pool.noSnapshot(volume, name);
    }
    new LvmActivation(group).activate(snapshot);
    String device = group.device(snapshot.name()).toString();
    return Optional.of(new RawImage(device, snapshot.size(), () -> {}));
  }

  @Override
  public void take(String name) throws IOException {
    create(group, volume, SnapshotName.of(volume, name), List.of());
  }

  @Override
  public void delete(String name) throws IOException {
    group.remove(SnapshotName.of(volume, name));
  }

  /** The volume keeps its name, except briefly between two renames. */
  @Override
  public void rollback(String name) throws IOException {
    boolean exists = has(name); // first, or the only copy of the last state would be removed below
    SortedMap<String, LogicalVolume> all = group.volumes();
    LogicalVolume present = all.get(volume);
    if (!exists || present == null) {
      throw Pool.noSnapshot(volume, name);
    }
    for (String left : List.of(NEXT + volume, LAST + volume)) {
      if (all.containsKey(left)) {
        group.remove(left);
      }
    }
    create(group, SnapshotName.of(volume, name), NEXT + volume, present.ownerTags());
    group.rename(volume, LAST + volume);
    boolean back = false;
    try {
      group.rename(NEXT + volume, volume);
      back = true;
    } finally {
      if (!back) {
        group.rename(LAST + volume, volume);
      }
    }
    group.remove(LAST + volume);
  }
}
