package org.quorate.ha.explain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.ha.situation.Cluster.vm;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.quorate.ha.HaEvent;
import org.quorate.ha.crm.NodeReasons;
import org.quorate.ha.files.DecisionLogJson;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** Tests which decisions about services are retained, and for how long. */
class DecisionLogTest {
  @Test
  void decisionsAndFailuresAreRememberedRoutineIsNot() {
    assertThat(
            DecisionText.of(
                HaEvent.of("recovery", "service", vm(100), "from", "node1", "to", "node2"), 7))
        .contains(new PastDecision(7, vm(100), "recovered from node1 to node2"));
    assertThat(
            DecisionText.of(
                HaEvent.problem("migration_failed", "service", vm(100), "exit_code", 1), 7))
        .contains(new PastDecision(7, vm(100), "migration failed (exit code 1)"));
    assertThat(
            DecisionText.of(
                HaEvent.of(
                    "service_state", "service", vm(100), "from", "request_start", "to", "started"),
                7))
        .isEmpty();
    assertThat(
            DecisionText.of(
                HaEvent.of(
                    DecisionText.GUEST_FAILED,
                    "service",
                    vm(100),
                    "why",
                    "start failed: no space left"),
                7))
        .contains(new PastDecision(7, vm(100), "start failed: no space left"));
    assertThat(DecisionText.of(HaEvent.of("node_state", "subject", "node1"), 7)).isEmpty();
  }

  @Test
  void aQuotedReasonIsPublishedWithItsCode() {
    NodeName node = new NodeName("node2");
    HaEvent skipped =
        HaEvent.of(
            NodeReasons.REPLICA_PASSED_OVER,
            "service",
            vm(100),
            "at",
            node,
            "why",
            NodeReasons.OFFLINE);
    byte[] published = DecisionLogJson.bytes(List.of(DecisionText.of(skipped, 7).orElseThrow()));
    assertThat(DecisionText.message(DecisionLogJson.parse(published).getFirst()).arguments())
        .containsEntry("why", NodeText.about(node, NodeReasons.OFFLINE));
  }

  @Test
  void whatIsRepeatedEveryRoundIsKeptOnceWithItsLastTime() {
    DecisionLog chronicle = new DecisionLog();
    for (int second = 0; second < 100; second++) {
      chronicle.add(new PastDecision(second, vm(100), "no recovery node"));
    }
    assertThat(chronicle.all()).containsExactly(new PastDecision(99, vm(100), "no recovery node"));
  }

  @Test
  void oneNoisyServiceDoesNotPushTheOthersOut() {
    DecisionLog chronicle = new DecisionLog();
    chronicle.add(new PastDecision(0, vm(7), "recovered"));
    for (int i = 0; i < 1000; i++) {
      chronicle.add(new PastDecision(i, vm(100), "failure " + i));
    }
    assertThat(chronicle.all())
        .hasSize(1 + DecisionLog.OF_A_SERVICE_MAX)
        .contains(new PastDecision(0, vm(7), "recovered"));
    for (int i = 0; i < 1000; i++) {
      chronicle.add(new PastDecision(i, vm(1000 + i), "x".repeat(300)));
    }
    assertThat(chronicle.all()).hasSize(DecisionLog.ALL_MAX);
    assertThat(DecisionLogJson.bytes(chronicle.all())).hasSizeLessThan(32 << 10);
    assertThat(DecisionLogJson.parse(DecisionLogJson.bytes(chronicle.all())).getLast())
        .isEqualTo(chronicle.all().getLast());
  }

  @Property(tries = 300)
  void anyValueOfAnotherNodeIsReadWithoutFailing(@ForAll byte[] bytes, @ForAll String text) {
    assertThat(DecisionLogJson.parse(bytes)).isNotNull();
    String json = "{\"past\":[" + text + ",{\"t\":\"x\",\"sid\":\"" + text + "\"}]}";
    assertThat(DecisionLogJson.parse(json.getBytes(StandardCharsets.UTF_8))).isNotNull();
  }

  @Test
  void anEvacuationKeepsTheReleasedFieldsAndNotificationKey() {
    var past =
        new PastDecision(
            7,
            vm(100),
            Message.verbatim("x"),
            Optional.of(new PastDecision.Evacuation("node1", "y", true)));
    byte[] bytes = DecisionLogJson.bytes(List.of(past));
    assertThat(bytes)
        .asString()
        .startsWith("{\"past\":[{\"t\":7,\"sid\":\"vm:100\",\"text\":\"x\",");
    assertThat(DecisionLogJson.parse(bytes)).containsExactly(past);
    assertThat(past.notificationKey())
        .isEqualTo("PastDecision[wallSeconds=7, service=vm:100, sentence=x]");
  }

  @Property(tries = 100)
  void aDamagedEvacuationKeepsItsSentence(@ForAll String text) {
    var past =
        new PastDecision(
            7,
            vm(100),
            Message.verbatim("x"),
            Optional.of(new PastDecision.Evacuation("/" + text, text, true)));
    assertThat(DecisionLogJson.parse(DecisionLogJson.bytes(List.of(past))))
        .containsExactly(new PastDecision(7, vm(100), "x"));
  }
}
