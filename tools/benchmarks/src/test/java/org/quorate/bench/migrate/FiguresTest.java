package org.quorate.bench.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class FiguresTest {
  @Test
  void mediansStandBesideTheLimit() {
    Figures bare = Figures.of("bare QMP", new double[] {400, 100, 200}, new double[] {30, 10});
    assertThat(bare).isEqualTo(new Figures("bare QMP", 200, 20));
    assertThat(new Figures("qm migrate", 500, 25).row(Optional.of(bare)))
        .isEqualTo("  qm migrate           500 ms     +300 ms  x2.5        25 ms      +5 ms");
  }

  @Test
  void aTargetIsMetUpToItsLimit() {
    Figures peer = new Figures("peer", 1000, 100);
    assertThat(new Figures("qm", 1400, 101).silenceAgainst(peer))
        .isEqualTo("  silence: 101 ms, peer 100 ms, ratio 1.01; target at most 1.00: MISSED");
    assertThat(new Figures("qm", 1400, 101).totalAgainst(peer))
        .isEqualTo(
            "  total: 1400 ms, peer 1000 ms, ratio 1.40, +400 ms; target at most +400 ms: met");
  }
}
