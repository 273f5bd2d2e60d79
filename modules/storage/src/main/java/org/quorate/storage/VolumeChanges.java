package org.quorate.storage;

import java.io.IOException;
import java.util.BitSet;
import java.util.List;

/** Storage-level change tracking for one volume, covering all writers. */
public interface VolumeChanges {
  /** The granularity of change tracking. */
  int PART_BYTES = 1 << 20;

  /** The existing marks: points in time since which changes are tracked. */
  List<String> marks() throws IOException;

  /** Marks the current point in time; a mark uses no space. */
  void mark(String name) throws IOException;

  void forget(String name) throws IOException;

  /**
   * The chunks written or discarded since a mark, as far as the writes have reached the storage.
   *
   * @param size of the volume
   */
  BitSet since(String name, DiskSize size) throws IOException, InterruptedException;
}
