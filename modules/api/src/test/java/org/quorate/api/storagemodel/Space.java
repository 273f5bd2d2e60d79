package org.quorate.api.storagemodel;

import java.io.IOException;

/** Where a command writes, and storage faults strike. */
interface Space {
  /** Leaves about that much free space until {@link #heal}; false if that is impossible here. */
  boolean fill(int freeKib) throws IOException;

  /** Lets writes fail after about that much, although space is reported as free. */
  default boolean failWrites(int afterKib) throws IOException {
    return fill(afterKib);
  }

  void heal() throws IOException;
}
