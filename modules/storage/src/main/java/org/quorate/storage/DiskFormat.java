package org.quorate.storage;

import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** The image format of a disk. */
public enum DiskFormat {
  RAW("raw"),
  QCOW2("qcow2"),
  /** A container's directory or ZFS dataset, which is no image. */
  SUBVOL("subvol");

  private final String word;

  DiskFormat(String word) {
    this.word = word;
  }

  /** Proxmox VE's and QEMU's name of the format, also the file name's extension. */
  public String word() {
    return word;
  }

  /** Reads the format of a VM's disk. */
  public static DiskFormat parse(String text) {
    for (DiskFormat format : values()) {
      if (format != SUBVOL && format.word.equals(text)) {
        return format;
      }
    }
    throw new InvalidInput(
        Message.of(
            "volume.unknown-format",
            "unknown disk format '{value}': use raw or qcow2",
            Quoted.of(text)));
  }
}
