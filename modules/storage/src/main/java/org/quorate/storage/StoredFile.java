package org.quorate.storage;

/**
 * A file on a storage that is no guest's disk: the image of a CD, a template, a backup, a text.
 *
 * @param bytes its length
 * @param changedSeconds when it was written, in seconds since 1970
 * @param notes what was written down about a backup; may be empty
 * @param kept whether a backup is protected from being removed
 */
public record StoredFile(
    VolumeId id, Content content, long bytes, long changedSeconds, String notes, boolean kept) {
  /** Proxmox VE's name of its format, by the file's name. */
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
