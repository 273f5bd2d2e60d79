package org.quorate.health.events;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.HealthReport;
import org.quorate.health.HealthStatus;
import org.quorate.health.alert.Alerts;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

class AlertMessagesTest {
  private Alerts state = Alerts.NONE;
  private Instant now = Instant.ofEpochSecond(1_800_000_000);

  /** The correlation IDs of a minute's messages, while that many disks are full. */
  private List<String> minute(int disks, HealthStatus status) {
    List<Finding> findings =
        IntStream.range(0, disks)
            .mapToObj(
                n -> Finding.of(status, "space/" + n, Message.verbatim("full"), Message.EMPTY))
            .toList();
    HealthReport report =
        new HealthReport(
            List.of(
                new HealthReport.Entry(
                    "space", CheckOutcome.of(Message.EMPTY, findings), Duration.ZERO)));
    List<String> ids = new ArrayList<>();
    for (int round = 0; round < 2; round++) {
      Alerts.Step step = state.step(report, _ -> true, now.toEpochMilli());
      new AlertMessages(new NodeName("node1"), report, now)
          .of(step)
          .forEach(message -> ids.add(message.correlationId()));
      state = step.state();
      now = now.plusSeconds(30);
    }
    return ids;
  }

  @Test
  void findingsThatWereRaisedTogetherKeepTheirId() {
    List<String> raised = minute(5, HealthStatus.WARNING);
    assertThat(raised).hasSize(1);
    assertThat(minute(4, HealthStatus.WARNING)).isEqualTo(raised);
    assertThat(minute(4, HealthStatus.CRITICAL)).isEqualTo(raised);
    assertThat(minute(0, HealthStatus.WARNING)).isEqualTo(raised);
    assertThat(minute(5, HealthStatus.WARNING)).hasSize(1).isNotEqualTo(raised);
  }

  @Test
  void findingsThatWereRaisedApartAreResolvedApart() {
    List<String> raised = new ArrayList<>(minute(2, HealthStatus.WARNING));
    raised.addAll(minute(4, HealthStatus.WARNING));
    assertThat(minute(0, HealthStatus.WARNING))
        .hasSize(4)
        .doesNotHaveDuplicates()
        .isEqualTo(raised);
  }
}
