package org.quorate.api.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.MethodTable;
import org.quorate.api.NodeForwarder;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.metrics.query.MetricExport;
import org.quorate.metrics.store.MetricStore;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.UserId;
import org.quorate.model.VmId;

/** Every metric carries the id of its object and a timestamp. */
class ExportMethodsTest {
  private static final long NOW = 1_800_000_000L;
  private static final InstantSource CLOCK = () -> Instant.ofEpochSecond(NOW);

  /** node2 has a history, node3 does not answer. */
  private static final NodeForwarder NODES =
      (node, request) -> {
        if (node.value().equals("node3")) {
          throw ApiException.failed(Message.verbatim("no route to host"));
        }
        assertThat(request.parameters()).containsEntry("local-only", "1");
        return Map.of("data", List.of("what node2 said"));
      };

  @TempDir private Path directory;
  private int scrapes;

  @Test
  void anExportCountsAsAScrape() {
    assertThat(export(Map.of())).isNotNull();
    assertThat(scrapes).isOne();
  }

  private @Nullable Object export(Map<String, String> parameters) {
    return export(Caller.LOCAL_ROOT, parameters);
  }

  @Test
  void anAuditorOfTheSystemGetsNoFiguresOfGuests() {
    Caller auditor = new Caller(UserId.parse("anna@pve"), "127.0.0.1", null, null, false);
    assertThat(export(auditor, Map.of())).asString().contains("node/node1").doesNotContain("qemu/");
    assertThat(export(auditor, Map.of("history", "1"))).asString().doesNotContain("qemu/");
  }

  private @Nullable Object export(Caller caller, Map<String, String> parameters) {
    try (MetricStore history = MetricStore.open(directory, Set::of, CLOCK)) {
      history.guest(GuestType.VM, new VmId(100), Map.of("cpu", 0.25));
      ExportMethods methods =
          new ExportMethods(
              new MetricExport(
                  new NodeName("node1"),
                  history,
                  node ->
                      List.of(
                          Map.of("id", "node/" + node, "type", "node", "mem", 5L),
                          Map.of("id", "qemu/100", "vmid", 100, "netin", 7L)),
                  new RemoteMetrics(
                      () -> List.of(new NodeName("node2"), new NodeName("node3")), NODES),
                  CLOCK),
              () -> scrapes++);
      MethodTable table =
          new MethodTable(
              List.of(methods),
              user -> Optional.of((path, privilege) -> privilege.equals("Sys.Audit")));
      Object answer =
          table.answer(
              table.find(Verb.GET, "/cluster/metrics/export"),
              caller,
              parameters,
              new TasksAtOnce(new NodeName("node1"), List.of()));
      return answer instanceof Map<?, ?> map ? map.get("data") : answer;
    }
  }

  private static Map<String, Object> point(
      String id, String metric, long time, String type, Number value) {
    return Map.of("id", id, "metric", metric, "timestamp", time, "type", type, "value", value);
  }

  @Test
  void nowAndInTheLastHour() {
    assertThat(export(Map.of("node-list", "node2")))
        .isEqualTo(
            List.of(
                point("node/node2", "mem", NOW, "gauge", 5L),
                point("qemu/100", "netin", NOW, "counter", 7L)));
    assertThat(export(Map.of("start-time", Long.toString(NOW)))).isEqualTo(List.of());
    assertThat(export(Map.of("history", "1")))
        .isEqualTo(List.of(point("qemu/100", "cpu", NOW, "gauge", 0.25f), "what node2 said"));
  }

  @Test
  void aHistoryThatWouldExhaustTheHeapIsRefusedBeforeANodeIsAsked() throws IOException {
    List<Map<String, Object>> guests = Collections.nCopies(300, Map.of("status", "running"));
    try (MetricStore history = MetricStore.open(directory, Set::of, CLOCK)) {
      RemoteMetrics peers = new RemoteMetrics(() -> List.of(new NodeName("node2")), NODES);
      MetricExport export =
          new MetricExport(new NodeName("node1"), history, _ -> guests, peers, CLOCK);

      assertThatThrownBy(() -> export.points(new MetricExport.Query(true, false, Set.of(), 0)))
          .hasMessageContaining(
              "cannot export 60 minutes of metric history: one response holds 52");
      assertThat(export.points(new MetricExport.Query(true, false, Set.of(), NOW - 52 * 60)))
          .containsExactly("what node2 said");
      assertThat(export.points(new MetricExport.Query(true, true, Set.of(), 0))).isEmpty();
    }
  }
}
