package org.quorate.cluster.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.LogEntry;
import org.quorate.model.NodeName;
import org.quorate.operations.schedule.UnchangedInputs;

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

  /** The other nodes' announcements. */
  private record Steps(Map<NodeName, Integer> counts) implements ClusterView {
    @Override
    public ClusterInfo info() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Optional<byte[]> published(NodeName node, String key) {
      return Optional.ofNullable(counts.get(node)).map(count -> new byte[count]);
    }

    @Override
    public List<LogEntry> log(int max) {
      return List.of();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"own step", "step", "0.3.0", "ahead", "behind", "silent", "time", "command"})
  void closeClocksAreMeasuredAgainOnlyAfterAHint(String hint) throws Exception {
    Map<NodeName, Integer> steps = new TreeMap<>(Map.of(NODE2, 1, NODE3, 1));
    long noonMs = NOON.toEpochMilli();
    Map<NodeName, Long> reported = new TreeMap<>(Map.of(NODE2, noonMs, NODE3, noonMs));
    Set<ByteBuffer> announced = new HashSet<>();
    AtomicLong stepNs = new AtomicLong();
    AtomicLong nanos = new AtomicLong();
    ClockHints hints =
        new ClockHints(
            new Steps(steps),
            value -> announced.add(ByteBuffer.wrap(value)),
            () -> reported,
            () -> NOON,
            stepNs::get);
    UnchangedInputs unchanged = new UnchangedInputs(nanos::get);
    ahead.putAll(Map.of(NODE2, 0L, NODE3, 0L));
    for (int i = 0; i < 4; i++) {
      nanos.addAndGet(2_000_000_000L);
      watch.checkIfChanged(hints, unchanged);
    }
    ahead.put(NODE3, 5_000L);
    watch.checkIfChanged(hints, unchanged);
    assertThat(log).isEmpty();

    switch (hint) {
      case "own step" -> stepNs.set(200_000_000);
      case "command" -> assertThat(watch.refresh()).isTrue();
      case "step" -> steps.put(NODE3, 2);
      case "0.3.0" -> steps.remove(NODE3);
      case "ahead" -> reported.put(NODE3, noonMs + 2_000);
      case "behind" -> reported.put(NODE3, noonMs - 13_000);
      case "silent" -> reported.remove(NODE3);
      default -> nanos.addAndGet(UnchangedInputs.LIFETIME.toNanos());
    }
    watch.checkIfChanged(hints, unchanged);
    assertThat(log).hasSize(1);
    assertThat(watch.refresh()).isFalse();
    assertThat(announced).hasSize(hint.equals("own step") ? 2 : 1);

    ahead.put(NODE3, 0L);
    watch.checkIfChanged(hints, unchanged);
    assertThat(log).hasSize(2);
  }
}
