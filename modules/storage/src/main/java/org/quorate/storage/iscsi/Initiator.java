package org.quorate.storage.iscsi;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.quorate.storage.DiskSize;

/** An iSCSI initiator, which accesses the LUNs of a target. */
interface Initiator {
  /**
   * A LUN.
   *
   * @param id the disk's unique identifier, {@code scsi-36001405…}; empty when unknown
   */
  record Lun(DiskSize size, String id) {}

  /**
   * Looks for new portals, and for new and enlarged LUNs, where the host keeps state about them.
   */
  default void rediscover() throws IOException {}

  /** The LUNs by number. */
  SortedMap<Integer, Lun> luns() throws IOException;

  /** Logs in, and returns the block devices through which the host uses the LUNs, if it has any. */
  default List<Path> hostDevices() throws IOException {
    var unused = luns();
    return List.of();
  }

  /** Looks up one LUN; empty if the target has none with that number. */
  Optional<Lun> lun(int number) throws IOException;

  /** As {@link org.quorate.storage.Storage#address}. */
  String address(int number, String id);

  /** The non-blank lines of the text. */
  static List<String> lines(String text) {
    return text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
  }
}
