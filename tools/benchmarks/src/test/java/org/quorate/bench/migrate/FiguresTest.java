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
}
