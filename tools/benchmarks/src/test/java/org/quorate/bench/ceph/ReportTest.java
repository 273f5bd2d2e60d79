package org.quorate.bench.ceph;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ReportTest {
  private static Outage outage(long peered, long firstWrite, long boot) {
    OptionalLong none = OptionalLong.empty();
    return new Outage("", none, none, none, none, peered, none, firstWrite, boot);
  }

  @Test
  void aBootThatOverlapsCephsRecoveryIsNotSubtracted() {
    assertThat(outage(12_000, 17_000, 4_000).withoutBoot()).isEqualTo(13_000);
    assertThat(outage(12_000, 14_000, 4_000).withoutBoot()).isEqualTo(12_000);
  }

  @Test
  void theMedianIsComparedWithThePeerAndTheTarget() {
    List<Outage> runs = List.of(outage(0, 16_000, 0), outage(0, 30_000, 0), outage(0, 12_000, 0));
    assertThat(Report.summary(runs, List.of(outage(0, 64_000, 0))))
        .endsWith("16.0 s (12.0 to 30.0); Ceph alone: 64.0 s; ratio 0.25; target 15 s: missed");
  }
}
