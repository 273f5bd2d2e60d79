package org.quorate.storage;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.datastore.BackupId;
import org.quorate.model.GuestType;
import org.quorate.model.VmId;

/**
 * A guest's backup as identified by its name: {@code vzdump-qemu-100-2026_12_19-18_00_00.tar.zst},
 * or {@code vm/100/2026-12-19T18:00:00Z} in a datastore.
 *
 * @param type {@code qemu} or {@code lxc}
 * @param time the local time of the node that created an archive; for a datastore, that of this
 *     node
 */
public record BackupName(String type, VmId vmid, LocalDateTime time) {
  private static final Pattern FORM =
      Pattern.compile(
          "(?:.*/)?vzdump-(qemu|lxc)-([1-9][0-9]{2,8})-([0-9]{4})_([0-9]{2})_([0-9]{2})"
              + "-([0-9]{2})_([0-9]{2})_([0-9]{2})\\..*");

  /** Nothing but the format follows the time. */
  private static final Pattern UNCHANGED =
      Pattern.compile("(?:.*/)?[^./]*\\.(?:(?:tar|vma)(?:\\.(?:gz|lzo|zst))?|tgz)");

  private static final Pattern STORED =
      Pattern.compile("(?:.*/)?((?:vm|ct)/[1-9][0-9]{2,8}/[0-9]{4}-[^/]+Z)");

  /** What the backups of one guest or cluster have in common; empty for a custom name. */
  public static Optional<String> group(VolumeId backup) {
    return backup.backupId().map(BackupId::group).or(() -> group(backup.name()));
  }

  /** As {@link #group(VolumeId)}, for the name of an archive. */
  public static Optional<String> group(String archive) {
    return parse(archive)
        .filter(_ -> UNCHANGED.matcher(archive).matches())
        .map(name -> name.type() + name.vmid());
  }

  /** The time of a backup that has a {@link #group}, in this node's time zone. */
  public static LocalDateTime localTime(VolumeId backup) {
    return backup
        .backupId()
        .map(id -> LocalDateTime.ofInstant(id.time(), ZoneId.systemDefault()))
        .orElseGet(() -> parse(backup.name()).orElseThrow().time());
  }

  /** When a guest's backup was begun, in seconds since 1970; empty for a custom name. */
  public static Optional<Long> seconds(String name, ZoneId zone) {
    Matcher stored = STORED.matcher(name);
    return stored.matches()
        ? BackupId.parse(stored.group(1)).map(id -> id.time().getEpochSecond())
        : parse(name).map(backup -> backup.time().atZone(zone).toEpochSecond());
  }

  private static BackupName of(BackupId id) {
    GuestType type = id.type().equals(BackupId.VM) ? GuestType.VM : GuestType.CONTAINER;
    return new BackupName(
        type.apiName(),
        VmId.parse(id.id()),
        LocalDateTime.ofInstant(id.time(), ZoneId.systemDefault()));
  }

  /** Parses a path or volume name; empty for a custom name, and for a backup that is no guest's. */
  public static Optional<BackupName> parse(String name) {
    Matcher stored = STORED.matcher(name);
    if (stored.matches()) {
      return BackupId.parse(stored.group(1)).map(BackupName::of);
    }

    Matcher m = FORM.matcher(name);
    if (!m.matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new BackupName(
              m.group(1),
              VmId.parse(m.group(2)),
              LocalDateTime.of(
                  Integer.parseInt(m.group(3)),
                  Integer.parseInt(m.group(4)),
                  Integer.parseInt(m.group(5)),
                  Integer.parseInt(m.group(6)),
                  Integer.parseInt(m.group(7)),
                  Integer.parseInt(m.group(8)))));
    } catch (DateTimeException noDate) {
      return Optional.empty();
    }
  }

  /**
   * The name for a new backup. Names have a resolution of seconds, and the clock can step back: it
   * must not be that of an earlier backup, in any format.
   */
  public static BackupName free(
      String type, VmId vmid, LocalDateTime now, List<StoredFile> present) {
    Set<BackupName> taken = new HashSet<>();
    present.forEach(file -> parse(file.id().name()).ifPresent(taken::add));
    for (LocalDateTime time = now.withNano(0); ; time = time.plusSeconds(1)) {
      BackupName name = new BackupName(type, vmid, time);
      if (!taken.contains(name)) {
        return name;
      }
    }
  }

  /** The name up to its first dot. */
  @Override
  public String toString() {
    return String.format(
        "vzdump-%s-%s-%04d_%02d_%02d-%02d_%02d_%02d",
        type,
        vmid,
        time.getYear(),
        time.getMonthValue(),
        time.getDayOfMonth(),
        time.getHour(),
        time.getMinute(),
        time.getSecond());
  }
}
