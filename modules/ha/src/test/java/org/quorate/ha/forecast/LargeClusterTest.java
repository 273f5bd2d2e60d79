package org.quorate.ha.forecast;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.quorate.ha.situation.Cluster;
import org.quorate.ha.situation.Situation;

/** The managers fail over a node of the largest cluster that the manual names. */
class LargeClusterTest {
  private final Situation situation = Cluster.of(16, 1024).guests(5_000, 16, 2).now();

  @Test
  void everyGuestOfALostNodeIsRestarted() {
    Forecast forecast = new Forecasts(situation, ForecastTimings.WATCHING).losing(Cluster.nodes(2));

    assertThat(forecast.restarts()).hasSize(313);
    assertThat(forecast.everyHaGuestRuns()).isTrue();
  }

  @Test
  void theCapacityIsFound() {
    assertThat(Capacity.of(situation, 2).nodes()).isEqualTo(2);
  }
}
