package org.quorate.storage.tracking;

import java.util.Map;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.format.Manifest;

/**
 * How a backup in a datastore got one disk's content, as its manifest records it.
 *
 * @param epoch the disk's {@link TrackingRecord#epoch} for which the content is valid
 * @param increments the backups since the disk was read in full; 0 if this one has read it
 * @param fullRead the time of the backup that has, in seconds since 1970; 0 if that is unknown
 */
public record DiskLineage(long epoch, long increments, long fullRead) {
  /** Takes the place of a disk's key for a container, whose volumes are stored as one tree. */
  public static final String FILES = "files";

  private static final String EPOCH = "tracking.";
  private static final String INCREMENTS = "increments.";
  private static final String FULL_READ = "full-read.";

  /** A manifest without these attributes does not say whether it has read a container in full. */
  public static DiskLineage of(Manifest manifest, String disk) {
    Map<String, String> attributes = manifest.attributes();
    boolean unknown = disk.equals(FILES) && !attributes.containsKey(EPOCH + disk);
    long increments = unknown ? 1 : number(attributes, INCREMENTS + disk);
    return new DiskLineage(
        number(attributes, EPOCH + disk),
        increments,
        increments == 0 && !attributes.containsKey(FULL_READ + disk)
            ? seconds(manifest)
            : number(attributes, FULL_READ + disk));
  }

  /** The time of the original, also for a copy that has another name. */
  static long seconds(Manifest manifest) {
    return BackupId.parse(manifest.backup()).map(id -> id.time().getEpochSecond()).orElse(0L);
  }

  private static long number(Map<String, String> attributes, String name) {
    String text = attributes.getOrDefault(name, "");
    return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
  }

  /** Of the backup that reads only the changes since this one. */
  public DiskLineage next() {
    return new DiskLineage(epoch, increments + 1, fullRead);
  }

  void addTo(BackupWriter writer, String disk) {
    writer.attribute(EPOCH + disk, Long.toString(epoch));
    writer.attribute(FULL_READ + disk, Long.toString(fullRead));
    if (increments > 0) {
      writer.attribute(INCREMENTS + disk, Long.toString(increments));
    }
  }
}
