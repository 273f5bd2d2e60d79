package org.quorate.storage;

import java.util.Optional;
import java.util.regex.Pattern;

/** What may lie on a storage, and where a storage of files keeps it (pvesm(1)). */
public enum Content {
  IMAGES("images", "images", "(?!)"),
  /** Of containers. */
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

  /** Below the storage's path, unless storage.cfg's {@code content-dirs} says otherwise. */
  public String directory() {
    return directory;
  }

  /** Whether a file of this name can be such a volume; false for disks, which have their own. */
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
