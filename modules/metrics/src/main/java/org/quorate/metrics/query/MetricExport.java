package org.quorate.metrics.query;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.quorate.metrics.rrd.MetricKind;
import org.quorate.metrics.rrd.Timeframe;
import org.quorate.metrics.store.MetricStore;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;

/** The current or recent metrics of the cluster as single data points, for monitoring systems. */
public final class MetricExport {
  /** The timeout for a node's response; its metrics are omitted after that. */
  private static final long PATIENCE_SECONDS = 10;

  /**
   * The history in one response, which is built in memory; more would not fit into the heap. A data
   * point of another node counts twice, because that node's response is parsed first.
   */
  private static final long POINTS_MAX = 750_000;

  /** Counters, which only increase until they are reset; all other metrics are gauges. */
  private static final Set<String> COUNTERS = Set.of("netin", "netout", "diskread", "diskwrite");

  /** Numeric fields of {@code /cluster/resources} that are attributes, not metrics. */
  private static final Set<String> NOT_METRICS = Set.of("vmid", "template", "shared");

  private final NodeName me;
  private final MetricStore history;
  private final Function<NodeName, List<Map<String, Object>>> rows;
  private final MetricPeers peers;
  private final InstantSource clock;

  /**
   * @param rows a node's part of {@code /cluster/resources}
   */
  public MetricExport(
      NodeName me,
      MetricStore history,
      Function<NodeName, List<Map<String, Object>>> rows,
      MetricPeers peers,
      InstantSource clock) {
    this.me = me;
    this.history = history;
    this.rows = rows;
    this.peers = peers;
    this.clock = clock;
  }

  /**
   * Which data points are wanted.
   *
   * @param history those of the last hour instead of the current ones
   * @param nodes only those of these nodes; empty for all
   * @param start only later ones, in seconds since 1970
   */
  public record Query(boolean history, boolean localOnly, Set<String> nodes, long start) {}

  /**
   * The data points; those of a node that does not answer are missing.
   *
   * @throws Refused if the history has too many for one response
   */
  public List<Object> points(Query query) throws IOException {
    Set<String> named = query.nodes();
    List<NodeName> asked =
        Stream.concat(Stream.of(me), query.localOnly() ? Stream.of() : peers.members().stream())
            .filter(node -> named.isEmpty() || named.contains(node.value()))
            .toList();
    long start = query.start();
    List<Object> points = new ArrayList<>();
    if (!query.history()) {
      long now = clock.instant().getEpochSecond();
      if (now > start) {
        asked.forEach(
            node -> rows.apply(node).forEach(row -> add(points, id(row), now, row, COUNTERS)));
      }
      return points;
    }
    refuseTooMany(asked, start);
    List<CompletableFuture<Collection<?>>> remote =
        asked.stream().filter(node -> !node.equals(me)).map(node -> ask(node, start)).toList();
    if (asked.contains(me)) {
      history
          .lastHour(me)
          .forEach((id, hour) ->
              hour.forEach(row -> {
                if (row.time() > start) {
                  add(points, id, row.time(), row.values(), Set.of());
                }
              }));
    }
    remote.forEach(answer -> points.addAll(answer.join()));
    return points;
  }

  private void refuseTooMany(List<NodeName> asked, long start) {
    long perMinute = 0;
    for (NodeName node : asked) {
      long sampled =
          rows.apply(node).stream().filter(row -> !"stopped".equals(row.get("status"))).count();
      perMinute += sampled * MetricKind.GUEST.metrics().size() * (node.equals(me) ? 1 : 2);
    }
    long minutes =
        Math.clamp(
            Math.ceilDiv(clock.instant().getEpochSecond() - start, 60), 0, Timeframe.HOUR.rows());
    if (perMinute * minutes > POINTS_MAX) {
      throw new Refused(
          Message.of(
              "metrics.export.too-long",
              "cannot export {minutes} minutes of metric history: one response holds {limit} for these nodes. Request a later start-time, or fewer nodes with node-list or local-only",
              minutes,
              POINTS_MAX / perMinute));
    }
  }

  private static String id(Map<String, Object> row) {
    return String.valueOf(row.get("id"));
  }

  private static void add(
      List<Object> points, String id, long time, Map<String, ?> row, Set<String> counters) {
    row.forEach((name, value) -> {
      if (value instanceof Number && !name.equals("time") && !NOT_METRICS.contains(name)) {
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

    return CompletableFuture.<Collection<?>>supplyAsync(
            () -> peers.lastHour(node, start),
            task -> Thread.ofVirtual().name("metrics of " + node).start(task))
        .completeOnTimeout(List.of(), PATIENCE_SECONDS, TimeUnit.SECONDS)
        .exceptionally(away -> List.of());
  }
}
