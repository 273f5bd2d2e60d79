package org.quorate.cluster.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.quorate.model.NodeName;

/** Nodes compare their clocks. */
class ClockMonitorTest {
  private static final NodeName NODE1 = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");
  private static final NodeName NODE3 = new NodeName("node3");
  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

  private final Map<NodeName, Long> ahead = new TreeMap<>();
  private final List<String> log = new ArrayList<>();

  private final ClockMonitor watch =
      new ClockMonitor(
          NODE1,
          () -> List.of(NODE2, NODE3),
          node -> {
            if (!ahead.containsKey(node)) {
              throw new IOException("connection refused");
            }
            return Map.of("time-ms", NOON.toEpochMilli() + ahead.get(node));
          },
          () -> NOON,
          (level, line) -> log.add(level + " " + line));

  @Test
  void aClockThatIsWrongIsSaidOnceAndWhenItIsRightAgain() throws Exception {
    ahead.putAll(Map.of(NODE2, 0L, NODE3, 20_000L));
    watch.check();
    watch.check();
    ahead.put(NODE3, 5_000L);
    watch.check();
    ahead.put(NODE3, 10L);
    watch.check();
    assertThat(log).hasSize(3);
    assertThat(log.get(0)).startsWith("ERROR the clock of node3 is 20.0 s ahead of node1's");
    assertThat(log.get(1)).startsWith("WARNING the clock of node3 is 5.0 s ahead of node1's");
    assertThat(log.get(2)).isEqualTo("OK the clock of node3 is in sync");
  }

  @Test
  void aNodeThatDoesNotAnswerHasNoWrongClock() throws Exception {
    watch.check();
    assertThat(log).isEmpty();
  }

  @Test
  void whoeverDiffersFromAllOthersIsWrongHimself() {
    SortedMap<NodeName, ClockOffset> others = new TreeMap<>();
    others.put(NODE2, new ClockOffset(-15_000, 3));
    others.put(NODE3, new ClockOffset(-15_100, 3));
    assertThat(ClockFinding.of(NODE1, others))
        .singleElement()
        .returns(NODE1, ClockFinding::node)
        .returns(ClockOffset.Level.ERROR, ClockFinding::level)
        .asString()
        .contains("node1 is 15.0 s ahead of the other nodes'");
  }
}
