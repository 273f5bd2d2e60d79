package org.quorate.storage.block;

import java.io.IOException;
import java.util.List;

/** What a storage's volumes are cut from in a test, and what a guest does to them. */
public interface TestedDevices extends ProgramRunner {
  /** All names, with those of snapshots that have one. */
  List<String> devices() throws IOException;

  /** Writes to the beginning of a disk. */
  void write(String name, String content) throws IOException;

  /** As {@link #read}, of what a storage gave as an address. */
  String readAt(String address) throws IOException;

  /** What stands there. */
  String read(String name) throws IOException;
}
