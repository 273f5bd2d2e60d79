package org.quorate.storage.block;

import java.io.IOException;
import java.util.List;

/** The backend of a storage's volumes in a test, and a guest's access to them. */
public interface TestedDevices extends ProgramRunner {
  /** All names, with those of snapshots that have one. */
  List<String> devices() throws IOException;

  /** Writes to the beginning of a disk. */
  void write(String name, String content) throws IOException;

  /** Like {@link #read}, for an address that a storage returned. */
  String readAt(String address) throws IOException;

  /** Reads the beginning of a disk. */
  String read(String name) throws IOException;
}
