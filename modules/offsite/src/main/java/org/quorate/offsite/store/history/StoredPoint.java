package org.quorate.offsite.store.history;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.storage.DiskFormat;

/**
 * A complete recovery point.
 *
 * @param sequence orders the points, regardless of clocks
 * @param takenMillis when the source says that it was taken, on this cluster's clock
 * @param receivedMillis when it was complete here; retention uses only this time
 * @param definition the digest of the file with the guest's configuration
 * @param missedWrite as the sender has stated it with this point; null for none
 * @param suspect true once the sender has stated another one
 */
public record StoredPoint(
    String id,
    long sequence,
    long takenMillis,
    long receivedMillis,
    boolean last,
    int sourceId,
    String name,
    String definition,
    List<Disk> disks,
    @Nullable Long missedWrite,
    @Nullable Boolean suspect) {
  public StoredPoint {
    disks = List.copyOf(disks);
  }

  /**
   * @param log the ID of its {@link DiskLog}
   * @param storage where its volume belongs
   * @param format of a new volume
   */
  public record Disk(
      String key, String identity, long bytes, String log, String storage, DiskFormat format) {}

  /** A point that was taken before the sender knew of a missed write may lack it. */
  public StoredPoint afterMissedWrite(long write) {
    return Objects.equals(missedWrite, write)
        ? this
        : new StoredPoint(
            id,
            sequence,
            takenMillis,
            receivedMillis,
            last,
            sourceId,
            name,
            definition,
            disks,
            missedWrite,
            true);
  }

  public Optional<Disk> disk(DiskLog log) {
    return disks.stream().filter(disk -> disk.log().equals(log.id())).findAny();
  }
}
