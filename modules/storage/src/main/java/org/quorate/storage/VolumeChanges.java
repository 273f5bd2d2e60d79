package org.quorate.storage;

import java.io.IOException;
import java.util.BitSet;
import java.util.List;

/** What a storage itself knows of the changes to one volume, whoever made them. */
public interface VolumeChanges {
  /** Changes are told in parts of this size. */
  int PART_BYTES = 1 << 20;

  /** The moments since which they are known. */
  List<String> marks() throws IOException;

  /** Marks this moment, which takes no room. */
  void mark(String name) throws IOException;

  void forget(String name) throws IOException;

  /**
   * The parts that were written or discarded since a mark, as far as that has reached the storage.
   *
   * @param size of the volume
   */
  BitSet since(String name, DiskSize size) throws IOException, InterruptedException;
}
