package org.quorate.model.kernel;

import java.lang.foreign.Arena;
import java.nio.file.Path;

/** Lets a disk work while a file is still being written. Source: sync_file_range(2). */
public final class WriteBack {
  private static final KernelCall OPEN = new KernelCall("open");
  private static final KernelCall SYNC_FILE_RANGE = new KernelCall("sync_file_range");
  private static final KernelCall CLOSE = new KernelCall("close");
  private static final int READ_ONLY_CLOEXEC = 0x80000;
  private static final int SYNC_FILE_RANGE_WRITE = 2;

  private WriteBack() {}

  /**
   * Starts to write the dirty pages of a file or device, without waiting. This only shortens the
   * final fsync, which also reports any error.
   */
  public static void start(Path file) {
    try (Arena arena = Arena.ofConfined()) {
      int descriptor =
          OPEN.invoke(arena.allocateFrom(file.toString()).address(), READ_ONLY_CLOEXEC);
      if (descriptor >= 0) {
        SYNC_FILE_RANGE.invoke(descriptor, 0, 0, SYNC_FILE_RANGE_WRITE);
        CLOSE.invoke(descriptor);
      }
    }
  }
}
