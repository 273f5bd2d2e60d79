package org.quorate.api.storagemodel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A guest's QEMU or container on one node.
 *
 * @param status as QEMU names it, or why it is unknown
 * @param files what each disk's device has open, by the disk's option
 * @param descriptors the open files under their present names, as the kernel reports them
 * @param leftovers the block nodes that no device reads from
 * @param memory the pattern of the last write that a VM remembers; 0 after a boot
 */
record Instance(
    String status,
    Map<String, String> files,
    List<String> descriptors,
    List<String> leftovers,
    int memory) {
  static final String RUNNING = "running";

  static Instance of(String status) {
    return new Instance(status, Map.of(), List.of(), List.of(), 0);
  }

  /** QEMU reports the name under which it opened a file, and a migration renames its copies. */
  boolean uses(String disk, String location) {
    String opened = files.get(disk);
    if (!location.startsWith("/")) {
      return opened.contains(location) || opened.contains("-arriving-" + disk + "-");
    }
    try {
      return descriptors.contains(Path.of(location).toRealPath().toString())
          && (opened.contains(location) || Files.notExists(Path.of(opened)));
    } catch (IOException missing) {
      return false;
    }
  }

  /** The open volumes that no longer have a name. */
  List<String> deleted() {
    return descriptors.stream()
        .filter(file -> file.matches("(.*/images/|/dev/(dm-|zd|mapper/)).* \\(deleted\\)"))
        .toList();
  }
}
