package org.quorate.vm.config;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.config.DriveKeys;
import org.quorate.model.config.PropertyString;
import org.quorate.storage.VolumeId;
import org.quorate.storage.usage.UnfinishedVolumes;

/**
 * The state of a live restore, in an option of its VM that users cannot change.
 *
 * @param id names the backup's pin and the journal records
 * @param content identifies the backup's disks, because a backup's name can be used again
 * @param copiedBytes how much of the unfinished disks, in the order of their keys, is durably in
 *     their volumes
 * @param bytesPerSecond the limit of the copy; 0 for none
 * @param overlays for each unfinished drive, the volume with the guest's writes
 * @param obsolete to be freed when no drive is unfinished
 */
public record UnfinishedRestore(
    VolumeId backup,
    String id,
    String content,
    long copiedBytes,
    long totalBytes,
    long bytesPerSecond,
    SortedMap<String, VolumeId> overlays,
    List<VolumeId> obsolete) {
  public static final String OPTION = UnfinishedVolumes.OPTION;

  private static final String BACKUP = "backup";
  private static final String FREE = "free";
  private static final String HEX = "[0-9a-f]{1,64}";

  public UnfinishedRestore {
    overlays = Collections.unmodifiableSortedMap(new TreeMap<>(overlays));
    obsolete = List.copyOf(obsolete);
  }

  /** Empty unless these options of a VM record one. */
  public static Optional<UnfinishedRestore> of(Map<String, String> values) {
    return Optional.ofNullable(values.get(OPTION)).map(UnfinishedRestore::parse);
  }

  /** The overlays that a VM with these options needs to run, by drive. */
  public static Map<String, VolumeId> overlaysOf(Map<String, String> values) {
    return of(values).map(UnfinishedRestore::overlays).orElse(Collections.emptySortedMap());
  }

  private static UnfinishedRestore parse(String value) {
    PropertyString text = PropertyString.parse(value, BACKUP);
    SortedMap<String, VolumeId> overlays = new TreeMap<>();
    List<VolumeId> obsolete = new ArrayList<>();
    text.asMap()
        .forEach((key, volume) -> {
          if (DriveKeys.DRIVE.matcher(key).matches()) {
            overlays.put(key, VolumeId.parse(volume));
          } else if (key.startsWith(FREE)) {
            obsolete.add(VolumeId.parse(volume));
          }
        });
    VolumeId backup = VolumeId.parse(field(text, BACKUP, ".+"));
    if (backup.backupId().isEmpty()) {
      throw damaged(BACKUP);
    }
    if (number(text, "copied") > number(text, "total")) {
      throw damaged("copied");
    }
    return new UnfinishedRestore(
        backup,
        field(text, "id", HEX),
        field(text, "content", HEX),
        number(text, "copied"),
        number(text, "total"),
        number(text, "rate"),
        overlays,
        obsolete);
  }

  private static long number(PropertyString text, String key) {
    return Long.parseLong(field(text, key, "[0-9]{1,18}"));
  }

  private static String field(PropertyString text, String key, String form) {
    return text.get(key).filter(value -> value.matches(form)).orElseThrow(() -> damaged(key));
  }

  private static InvalidInput damaged(String key) {
    return new InvalidInput(
        Message.of(
            "live-restore.record-damaged",
            "option 'restoring' has no valid entry for '{key}': undo the edit of the VM's configuration file, or destroy the VM and restore it again",
            key));
  }

  /** Refuses options whose unfinished drives are not exactly those that have an overlay. */
  public static void requireConsistent(SortedMap<String, String> values) {
    Set<String> left = new TreeSet<>(overlaysOf(values).keySet());
    for (Drive drive : Drive.in(values)) {
      if (drive.isUnfinished() != left.remove(drive.key())) {
        throw damaged(drive.key());
      }
    }
    if (!left.isEmpty()) {
      throw damaged(left.iterator().next());
    }
  }

  /** Whether the volumes have all of the backup, so that they take its place below the overlays. */
  public boolean isCopied() {
    return copiedBytes == totalBytes;
  }

  public int percent() {
    return isCopied() ? 100 : (int) (100.0 * copiedBytes / totalBytes);
  }

  public UnfinishedRestore copied(long bytes) {
    return new UnfinishedRestore(
        backup, id, content, bytes, totalBytes, bytesPerSecond, overlays, obsolete);
  }

  public UnfinishedRestore limitedTo(long rate) {
    return new UnfinishedRestore(
        backup, id, content, copiedBytes, totalBytes, rate, overlays, obsolete);
  }

  /** With another copy of the same backup. */
  public UnfinishedRestore from(VolumeId copy, String newId) {
    return new UnfinishedRestore(
        copy, newId, content, copiedBytes, totalBytes, bytesPerSecond, overlays, obsolete);
  }

  public UnfinishedRestore freeing(List<VolumeId> volumes) {
    return new UnfinishedRestore(
        backup, id, content, copiedBytes, totalBytes, bytesPerSecond, overlays, volumes);
  }

  /** With a drive that no longer needs its overlay, which becomes obsolete. */
  public UnfinishedRestore without(String key) {
    SortedMap<String, VolumeId> rest = new TreeMap<>(overlays);
    List<VolumeId> all = new ArrayList<>(obsolete);
    all.add(requireNonNull(rest.remove(key)));
    return new UnfinishedRestore(
        backup, id, content, copiedBytes, totalBytes, bytesPerSecond, rest, all);
  }

  /** The configuration with this state. */
  public VmConfig in(VmConfig config) {
    StringBuilder text = new StringBuilder(backup + ",id=" + id + ",content=" + content);
    text.append(",copied=")
        .append(copiedBytes)
        .append(",total=")
        .append(totalBytes)
        .append(",rate=")
        .append(bytesPerSecond);
    overlays.forEach((key, volume) -> text.append(',').append(key).append('=').append(volume));
    for (int i = 0; i < obsolete.size(); i++) {
      text.append(',').append(FREE).append(i).append('=').append(obsolete.get(i));
    }
    return config.with(OPTION, text.toString());
  }
}
