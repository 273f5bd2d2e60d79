package org.quorate.api.rrd.files;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.quorate.api.Call;
import org.quorate.api.Caller;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.OtherNodes;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Request;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.ClusterFileView;
import org.quorate.model.NodeName;

/** {@code /cluster/metrics/export}: all figures at once, for programs that fetch them. */
public final class ExportMethods implements MethodSet {
  private static final String PATH = "/cluster/metrics/export";

  /** Nobody waits longer for a node that does not answer; its figures are missing then. */
  private static final long PATIENCE_SECONDS = 10;

  /** What only grows until it starts anew; everything else goes up and down. */
  private static final Set<String> COUNTERS = Set.of("netin", "netout", "diskread", "diskwrite");

  /** Numbers of {@code /cluster/resources} that say what something is and not how it is. */
  private static final Set<String> NO_FIGURES = Set.of("vmid", "template", "shared");

  private final NodeName me;
  private final FigureHistory history;
  private final Function<NodeName, List<Map<String, Object>>> rows;
  private final Supplier<List<NodeName>> others;
  private final OtherNodes nodes;
  private final InstantSource clock;

  /**
   * Exports figures.
   *
   * @param rows a node's part of {@code /cluster/resources}
   * @param others the other members
   */
  public ExportMethods(
      NodeName me,
      FigureHistory history,
      Function<NodeName, List<Map<String, Object>>> rows,
      Supplier<List<NodeName>> others,
      OtherNodes nodes,
      InstantSource clock) {
    this.me = me;
    this.history = history;
    this.rows = rows;
    this.others = others;
    this.nodes = nodes;
    this.clock = clock;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            PATH,
            "The figures of nodes, guests and storages, one by one.",
            Parameters.builder()
                .optional("history", Type.BOOLEAN, "Those of the last hour, a minute each")
                .optional("local-only", Type.BOOLEAN, "Only those of the node that is asked")
                .optional("node-list", Type.LIST, "Only those of these nodes")
                .optional(
                    "start-time",
                    Type.integer(0, Long.MAX_VALUE / 2),
                    "Only later ones, in seconds since 1970")
                .build(),
            Permission.on("/", "Sys.Audit")
                .and(
                    Permission.partial(
                        "the figures of what the caller sees in /cluster/resources")),
            call -> Map.of("data", visible(call, points(call)))));
  }

  /** The figures of what the caller sees in {@code /cluster/resources}. */
  private static List<Object> visible(Call call, List<Object> points) {
    if (call.isRoot()) {
      return points;
    }
    Map<String, Boolean> known = new HashMap<>();
    return points.stream()
        .filter(
            point ->
                point instanceof Map<?, ?> row
                    && known.computeIfAbsent(
                        String.valueOf(row.get("id")), id -> mayAudit(call, id)))
        .toList();
  }

  private static boolean mayAudit(Call call, String id) {
    String name = id.substring(id.lastIndexOf('/') + 1);
    return switch (id.split("/", 2)[0]) {
      case "node" -> call.may("/nodes/" + name, "Sys.Audit");
      case "qemu", "lxc" -> call.may("/vms/" + name, "VM.Audit");
      case "storage" -> ClusterFileView.mayAuditStorage(call, name);
      default -> false;
    };
  }

  private List<Object> points(Call call) throws IOException {
    Set<String> named = new TreeSet<>(call.list("node-list"));
    List<NodeName> asked =
        Stream.concat(
                Stream.of(me), call.flag("local-only", false) ? Stream.of() : others.get().stream())
            .filter(node -> named.isEmpty() || named.contains(node.value()))
            .toList();
    long start = Long.parseLong(call.optional("start-time").orElse("0"));
    List<Object> points = new ArrayList<>();
    if (!call.flag("history", false)) {
      long now = clock.instant().getEpochSecond();
      if (now > start) {
        asked.forEach(
            node -> rows.apply(node).forEach(row -> add(points, id(row), now, row, COUNTERS)));
      }
      return points;
    }
    List<CompletableFuture<Collection<?>>> remote =
        asked.stream().filter(node -> !node.equals(me)).map(node -> ask(node, start)).toList();
    if (asked.contains(me)) {
      history
          .lastHour(me)
          .forEach(
              (id, hour) ->
                  hour.forEach(
                      row -> {
                        long time = ((Number) row.getOrDefault("time", 0L)).longValue();
                        if (time > start) {
                          add(points, id, time, row, Set.of());
                        }
                      }));
    }
    remote.forEach(answer -> points.addAll(answer.join()));
    return points;
  }

  private static String id(Map<String, Object> row) {
    return String.valueOf(row.get("id"));
  }

  private static void add(
      List<Object> points, String id, long time, Map<String, Object> row, Set<String> counters) {
    row.forEach(
        (name, value) -> {
          if (value instanceof Number && !name.equals("time") && !NO_FIGURES.contains(name)) {
            points.add(
                Map.of(
                    "id",
                    id,
                    "metric",
                    name,
                    "timestamp",
                    time,
                    "type",
                    counters.contains(name) ? "counter" : "gauge",
                    "value",
                    value));
          }
        });
  }

  /** Each node has the history of what ran there. */
  private CompletableFuture<Collection<?>> ask(NodeName node, long start) {
    Request request =
        new Request(
            Verb.GET,
            PATH,
            Map.of("history", "1", "local-only", "1", "start-time", Long.toString(start)),
            Caller.LOCAL_ROOT);
    return CompletableFuture.<Collection<?>>supplyAsync(
            () ->
                nodes.ask(node, request) instanceof Map<?, ?> answer
                        && answer.get("data") instanceof Collection<?> data
                    ? data
                    : List.of(),
            task -> Thread.ofVirtual().name("figures of " + node).start(task))
        .completeOnTimeout(List.of(), PATIENCE_SECONDS, TimeUnit.SECONDS)
        .exceptionally(away -> List.of());
  }
}
