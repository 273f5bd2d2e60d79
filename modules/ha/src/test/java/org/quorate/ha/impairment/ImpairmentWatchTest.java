package org.quorate.ha.impairment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.quorate.ha.TransitionTable;

class ImpairmentWatchTest {
  private static final Facility LAN = Facility.uplink("vmbr0");
  private static final SensorReading UP = SensorReading.of(Map.of(), Set.of(LAN));
  private static final SensorReading DOWN = SensorReading.of(Map.of(LAN, "no carrier"), Set.of());
  private static final SensorReading UNKNOWN = DOWN.outdated("timed out");

  private final Set<String> changes = new TreeSet<>();
  private ImpairmentWatch watch = ImpairmentWatch.INITIAL;
  private String stage = "healthy";
  private long nowMs;

  @Test
  void onlyAFaultThatIsMeasuredWithoutAGapIsConfirmed() {
    for (SensorReading gap : List.of(UP, UNKNOWN, UP)) {
      assertThat(after(9, DOWN)).isEqualTo("suspected");
      after(1, gap);
    }
    assertThat(after(11, DOWN)).isEqualTo("confirmed");
  }

  @Test
  void eachRelapseDoublesTheHoldDownTime() {
    for (int minutes : List.of(1, 2, 4, 8, 16, 32, 32)) {
      after(11, DOWN);
      assertThat(after(60 * minutes, UP)).isEqualTo("recovering");
      assertThat(after(1, UP)).isEqualTo("healthy");
    }
  }

  @Test
  void aPeakOfPressureIsNotReported() {
    var busy = SensorReading.of(Map.of(new Facility(ImpairmentKind.PRESSURE, "CPU"), ""), Set.of());
    assertThat(after(300, busy)).isEqualTo("healthy");
    assertThat(after(1, busy)).isEqualTo("confirmed");
  }

  @Test
  void theTableHasExactlyTheTransitionsThatHappen() {
    Random random = new Random(1);
    for (int i = 0; i < 300; i++) {
      after(1 << random.nextInt(9), List.of(UP, DOWN, UNKNOWN).get(random.nextInt(3)));
    }
    after(2000, UP);
    assertThat(changes).isEqualTo(TransitionTable.in("impairment/ImpairmentWatch.java"));
  }

  private String after(int seconds, SensorReading reading) {
    for (int i = 0; i < seconds; i++) {
      nowMs += 1000;
      watch = watch.step(reading, ImpairmentSettings.REPORT_ONLY, nowMs);
      String before = stage;
      stage =
          watch.report(reading, nowMs).impairments().stream()
              .map(one -> one.stage().text())
              .findFirst()
              .orElse("healthy");
      if (!stage.equals(before)) {
        changes.add(before + " " + stage);
      }
    }
    return stage;
  }
}
