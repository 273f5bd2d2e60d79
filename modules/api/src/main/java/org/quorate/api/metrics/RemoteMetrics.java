package org.quorate.api.metrics;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.quorate.api.Caller;
import org.quorate.api.NodeForwarder;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.metrics.query.MetricPeers;
import org.quorate.metrics.rrd.Timeframe;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/** Requests the metric history of other nodes over the API. */
public final class RemoteMetrics implements MetricPeers {
  private final Supplier<List<NodeName>> members;
  private final NodeForwarder nodes;

  /**
   * @param members the other members of the cluster
   */
  public RemoteMetrics(Supplier<List<NodeName>> members, NodeForwarder nodes) {
    this.members = members;
    this.nodes = nodes;
  }

  @Override
  public List<NodeName> members() {
    return members.get();
  }

  @Override
  public List<?> guestHistory(NodeName node, VmId vmid, Timeframe frame, boolean peaks) {
    Request request =
        new Request(
            Verb.GET,
            "/nodes/" + node + "/qemu/" + vmid + "/quorate/rrddata",
            Map.of("timeframe", frame.word(), "cf", peaks ? "MAX" : "AVERAGE"),
            Caller.LOCAL_ROOT);
    return nodes.ask(node, request) instanceof List<?> rows ? rows : List.of();
  }

  @Override
  public Collection<?> lastHour(NodeName node, long start) {
    Request request =
        new Request(
            Verb.GET,
            ExportMethods.PATH,
            Map.of("history", "1", "local-only", "1", "start-time", Long.toString(start)),
            Caller.LOCAL_ROOT);
    return nodes.ask(node, request) instanceof Map<?, ?> answer
            && answer.get("data") instanceof Collection<?> data
        ? data
        : List.of();
  }
}
