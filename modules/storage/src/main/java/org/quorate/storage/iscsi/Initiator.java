package org.quorate.storage.iscsi;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.quorate.storage.DiskSize;

/** What reaches the LUNs of a target. */
interface Initiator {
  /**
   * A LUN.
   *
   * @param id what tells the disk from all others, {@code scsi-36001405…}; empty when unknown
   */
  record Lun(DiskSize size, String id) {}

  /**
   * Looks for new portals, and for new and enlarged LUNs, where the host keeps state about them.
   */
  default void rediscover() throws IOException {}

  /** The disks by their number. */
  SortedMap<Integer, Lun> luns() throws IOException;

  /** One of them; empty when the target has none of that number. */
  Optional<Lun> lun(int number) throws IOException;

  /** As {@link org.quorate.storage.Storage#address}. */
  String address(int number, String id);

  /** The text's lines that say something. */
  static List<String> lines(String text) {
    return text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
  }
}
