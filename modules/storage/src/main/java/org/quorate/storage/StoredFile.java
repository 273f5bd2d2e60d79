package org.quorate.storage;

import java.time.ZoneId;

/**
 * A file on a storage other than a guest disk: an ISO image, template, backup or snippet.
 *
 * @param bytes its length
 * @param changedSeconds its modification time, in seconds since 1970
 * @param notes a backup's notes; may be empty
 * @param kept whether a backup is protected from removal
 */
public record StoredFile(
    VolumeId id, Content content, long bytes, long changedSeconds, String notes, boolean kept) {
  /**
   * When it was made, in seconds since 1970. For a backup this is the time in its name, which
   * survives copying and which retention uses.
   */
  public long createdSeconds() {
    return BackupName.parse(id.name())
        .filter(_ -> content == Content.BACKUP)
        .map(name -> name.time().atZone(ZoneId.systemDefault()).toEpochSecond())
        .orElse(changedSeconds);
  }

  /** Proxmox VE's name of its format, derived from the file name. */
  public String format() {
    String name = id.name();
    return switch (content) {
      case ISO -> "iso";
      case SNIPPETS -> "snippet";
      case TEMPLATES -> name.replaceFirst(".*\\.tar\\.", "t").replaceFirst(".*\\.", "");
      case BACKUP -> name.replaceFirst(".*?\\.(?=(tar|vma|tgz))", "");
      case IMAGES, ROOTDIR, IMPORT -> name.replaceFirst(".*\\.", "");
    };
  }
}
