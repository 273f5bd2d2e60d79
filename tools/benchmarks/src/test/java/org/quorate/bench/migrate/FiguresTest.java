package org.quorate.bench.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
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
    assertThat(
            new Figures("qm", 1001, 130)
                .againstFastest(List.of(new Figures("slow", 2000, 50), peer)))
        .containsExactly(
            "  total: 1001 ms, peer 1000 ms, ratio 1.00, +1 ms; target at most +0 ms: MISSED",
            "  silence: 130 ms, peer 100 ms, ratio 1.30, +30 ms; target at most +30 ms: met");
    assertThat(new Figures("qm", 1400, 101).totalAgainst(peer))
        .isEqualTo(
            "  total: 1400 ms, peer 1000 ms, ratio 1.40, +400 ms; target at most +400 ms: met");
  }
}
