package org.quorate.ceph;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;

/** The file system that a monitor is to write to. */
record MonitorDiskSpace(Path directory, long freeBytes, long allBytes) {
  /** Ceph's {@code mon_data_avail_crit}: a monitor shuts down with less free space. */
  private static final long CRITICAL_PERCENT = 5;

  static MonitorDiskSpace of(Path directory) throws IOException {
    FileStore store = Files.getFileStore(directory);
    return new MonitorDiskSpace(directory, store.getUsableSpace(), store.getTotalSpace());
  }

  /** Refuses a file system on which a monitor would shut down. */
  void require() {
    long percent = allBytes == 0 ? 100 : 100 * freeBytes / allBytes;
    if (percent <= CRITICAL_PERCENT) {
      throw new InvalidInput(
          Message.of(
              "ceph.monitor.disk-full",
              "the file system of '{directory}' has {percent} % free, and a monitor shuts down at {criticalPercent} %: free up space first",
              directory,
              percent,
              CRITICAL_PERCENT));
    }
  }
}
