package org.quorate.health.protection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.ha.forecast.Forecast;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

class FailoverCostsTest {
  @ParameterizedTest
  @CsvSource({"0, 60", "14, 900"})
  void theWritesThatAReplicaLacksAreNeverUnderstated(long completedMinutes, long lostSeconds) {
    NodeName target = new NodeName("node2");
    Forecast.Restart restart =
        new Forecast.Restart(
            ServiceId.parse("vm:100"),
            "web",
            new NodeName("node1"),
            target,
            0,
            0,
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.of(new Forecast.Replica(target, Optional.of(completedMinutes))),
            List.of());
    Forecast forecast =
        new Forecast(
            new TreeSet<>(),
            2,
            2,
            true,
            List.of(restart),
            List.of(),
            List.of(),
            0,
            false,
            List.of());

    assertThat(FailoverCosts.costs(forecast).values())
        .extracting(RecoveryCost::dataLoss)
        .containsExactly(Optional.of(lostSeconds));
  }
}
