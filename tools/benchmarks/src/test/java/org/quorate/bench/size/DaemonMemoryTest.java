package org.quorate.bench.size;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DaemonMemoryTest {
  @Test
  void theFiguresAreInMebibytes() {
    DaemonMemory memory =
        DaemonMemory.parse(
            "   1:   5000   1048576  [B (java.base)\nTotal   700000   33554432\n",
            "java\0-Xms24m\0-Xmx512m\0",
            "VmHWM:\t  204800 kB\nVmRSS:\t  102400 kB\n");

    assertThat(memory).isEqualTo(new DaemonMemory(32, 512, 100, 200));
  }
}
