package org.quorate.blocks.changes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/**
 * Recognizes the disks of stopped guests that have not changed since a point in time, although they
 * keep no dirty bitmap. A file has its modification time. Nothing shows that a program has written
 * to a device, so that never counts as unchanged.
 */
public final class IdleDisks {
  private final Storages storages;
  private final StoppedDiskTracker files;

  public IdleDisks(Storages storages, Path directory) {
    this.storages = storages;
    this.files = new StoppedDiskTracker(directory);
  }

  /**
   * Records a stopped guest's image for the next point. Call with the guest's lock held.
   *
   * @return those of the earlier points since which it has not changed
   */
  public Set<String> note(
      VmId guest, VolumeId volume, String identity, Set<String> earlier, String next)
      throws IOException {
    String address = storages.address(volume);
    Set<String> same = new HashSet<>();
    if (address.startsWith("/") && StoppedDiskTracker.supports(Path.of(address))) {
      for (String point : earlier) {
        if (files.isSame(guest, of(point, identity), volume, Path.of(address))) {
          same.add(point);
        }
      }
      files.note(guest, of(next, identity), volume, Path.of(address));
    }
    return same;
  }

  private static SyncPoint of(String point, String identity) {
    return new SyncPoint(point, 0).forDisk(identity);
  }
}
