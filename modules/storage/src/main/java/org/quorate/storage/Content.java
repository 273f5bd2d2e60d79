package org.quorate.storage;

import java.util.Optional;
import java.util.regex.Pattern;

/** The content types of a storage, and their directories on a file-based storage (pvesm(1)). */
public enum Content {
  IMAGES("images", "images", "(?!)"),
  /** Container volumes. */
  ROOTDIR("rootdir", "private", "(?!)"),
  ISO("iso", "template/iso", "(?i).+\\.(iso|img)"),
  TEMPLATES("vztmpl", "template/cache", ".+\\.tar(\\.(gz|xz|zst|bz2))?|.+\\.tgz"),
  BACKUP("backup", "dump", "vzdump-.+\\.((tar|vma)(\\.(gz|lzo|zst))?|tgz)"),
  SNIPPETS("snippets", "snippets", ".+"),
  IMPORT("import", "import", ".+\\.(ova|ovf|qcow2|raw|vmdk)");

  private final String word;
  private final String directory;
  private final Pattern files;

  Content(String word, String directory, String files) {
    this.word = word;
    this.directory = directory;
    this.files = Pattern.compile(files);
  }

  /** Proxmox VE's name, in storage.cfg and as the first part of such volumes. */
  public String word() {
    return word;
  }

  /** Relative to the storage's path, unless {@code content-dirs} in storage.cfg overrides it. */
  public String directory() {
    return directory;
  }

  /**
   * Whether the file name is valid for this content type; false for disks, which have their own
   * naming rules.
   */
  public boolean takes(String file) {
    return files.matcher(file).matches();
  }

  public static Optional<Content> of(String word) {
    for (Content content : values()) {
      if (content.word.equals(word)) {
        return Optional.of(content);
      }
    }
    return Optional.empty();
  }
}
