package org.quorate.storage;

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
