package org.quorate.storage.block;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.storage.SnapshotName;
import org.quorate.storage.VolumeSnapshots;

/** Snapshots of a thin logical volume, which are thin volumes themselves (lvmthin(7)). */
final class ThinSnapshots implements VolumeSnapshots {
  /** What the volume will be, and what it was, while it goes back. */
  private static final String NEXT = "next_";

  private static final String LAST = "last_";

  private final LvmPool pool;
  private final String volume;

  ThinSnapshots(LvmPool pool, String volume) {
    this.pool = pool;
    this.volume = volume;
  }

  /** Also puts right what a daemon left that ended while the volume went back. */
  @Override
  public boolean has(String name) throws IOException {
    Set<String> there = pool.volumes().keySet();
    if (there.contains(LAST + volume) && !there.contains(volume)) {
      pool.rename(LAST + volume, volume);
    }
    return there.contains(SnapshotName.of(volume, name));
  }

  @Override
  public Optional<RawImage> open(String name) throws IOException {
    String snapshot = SnapshotName.of(volume, name);
    Pool.Cut found = pool.volume(snapshot).orElseThrow(() -> Pool.noSnapshot(volume, name));
    pool.activate(snapshot);
    return Optional.of(new RawImage(pool.address(snapshot), found.size(), () -> {}));
  }

  @Override
  public void take(String name) throws IOException {
    pool.snapshot(volume, SnapshotName.of(volume, name));
  }

  @Override
  public void delete(String name) throws IOException {
    pool.removeAlone(SnapshotName.of(volume, name));
  }

  /** The volume has its name but for the moment between two renamings. */
  @Override
  public void rollback(String name) throws IOException {
    for (String left : List.of(NEXT + volume, LAST + volume)) {
      if (pool.volumes().containsKey(left)) {
        pool.removeAlone(left);
      }
    }
    pool.snapshot(SnapshotName.of(volume, name), NEXT + volume);
    pool.rename(volume, LAST + volume);
    boolean back = false;
    try {
      pool.rename(NEXT + volume, volume);
      back = true;
    } finally {
      if (!back) {
        pool.rename(LAST + volume, volume);
      }
    }
    pool.removeAlone(LAST + volume);
  }
}
