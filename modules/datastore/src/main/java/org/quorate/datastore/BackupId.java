package org.quorate.datastore;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.datastore.format.Manifest;
import org.quorate.model.Quoted;

/**
 * A backup's name, which is also its directory: {@code vm/100/2026-12-19T18:00:00Z}.
 *
 * @param type one of {@link #TYPES}
 * @param time in whole seconds
 */
public record BackupId(String type, String id, Instant time) implements Comparable<BackupId> {
  public static final String VM = "vm";
  public static final String CONTAINER = "ct";
  public static final String HOST = "host";
  public static final List<String> TYPES = List.of(CONTAINER, HOST, VM);

  /** The file with a VM's configuration. */
  public static final String VM_CONFIG = "qemu-server.conf.blob";

  /** The file with a container's configuration. */
  public static final String CONTAINER_CONFIG = "pct.conf.blob";

  /**
   * How much later than its manifest a copy may be named. A signature covers only the manifest's
   * name, so this is also how much newer an encrypted backup can be made to look.
   */
  private static final int COPY_SHIFT_MAX_SECONDS = 60;

  /**
   * What Linux's CIFS client stores in place of a colon, with the mount options {@code mapposix}
   * (the default) and {@code mapchars}. The server and its other clients see these.
   */
  static final String MAPPED_COLONS = "\uf022\uf03a";

  private static final Pattern ID = Pattern.compile("\\w[\\w.-]{0,127}");
  private static final Comparator<BackupId> ORDER =
      Comparator.comparing(BackupId::type)
          .thenComparing(BackupId::id)
          .thenComparing(BackupId::time);

  public BackupId {
    if (!TYPES.contains(type) || !ID.matcher(id).matches() || time.getNano() != 0) {
      throw new IllegalArgumentException(
          "invalid backup name " + Quoted.of(type + "/" + id + "/" + time));
    }
  }

  public static Optional<BackupId> parse(String text) {
    String[] parts = text.split("/", -1);
    try {
      return parts.length != 3
          ? Optional.empty()
          : Optional.of(new BackupId(parts[0], parts[1], Instant.parse(parts[2])))
              .filter(name -> name.toString().equals(text));
    } catch (DateTimeException | IllegalArgumentException other) {
      return Optional.empty();
    }
  }

  /** As {@link #parse}, for a directory's path below the root, whose colons may be mapped. */
  public static Optional<BackupId> ofDirectory(String path) {
    Optional<BackupId> id = parse(path);
    for (int at = 0; id.isEmpty() && at < MAPPED_COLONS.length() && !path.contains(":"); at++) {
      id = parse(path.replace(MAPPED_COLONS.charAt(at), ':'));
    }
    return id;
  }

  static boolean isValidId(String id) {
    return ID.matcher(id).matches();
  }

  /** What the backups of one guest or cluster have in common: {@code vm/100}. */
  public String group() {
    return type + "/" + id;
  }

  BackupId nextSecond() {
    return new BackupId(type, id, time.plusSeconds(1));
  }

  /** Whether the two may be a backup and its copy, whose name was taken. */
  public boolean isNear(BackupId other) {
    return group().equals(other.group())
        && Math.abs(time.getEpochSecond() - other.time.getEpochSecond()) <= COPY_SHIFT_MAX_SECONDS;
  }

  /** Whether a sync may give this name to its copy of a backup. */
  boolean mayNameCopyOf(Manifest manifest) {
    return parse(manifest.backup())
        .filter(original -> isNear(original) && !time.isBefore(original.time()))
        .isPresent();
  }

  @Override
  public int compareTo(BackupId other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return type + "/" + id + "/" + time;
  }

  /** The ID under which a cluster or standalone node of this name saves its configuration. */
  public static String hostId(String name) {
    return name.replaceAll("^\\W|[^\\w.-]", "_");
  }
}
