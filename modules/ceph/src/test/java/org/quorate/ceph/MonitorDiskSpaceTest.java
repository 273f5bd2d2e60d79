package org.quorate.ceph;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class MonitorDiskSpaceTest {
  private static final Path DIRECTORY = Path.of("/var/lib/ceph");

  @Test
  void aMonitorNeedsRoom() {
    new MonitorDiskSpace(DIRECTORY, 6L << 30, 100L << 30).require();
    assertThatThrownBy(() -> new MonitorDiskSpace(DIRECTORY, 3L << 30, 100L << 30).require())
        .hasMessage(
            "the file system of '/var/lib/ceph' has 3 % free, and a monitor shuts down at 5 %:"
                + " free up space first");
  }
}
