package org.quorate.metrics;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.quorate.metrics.push.MetricSender;
import org.quorate.metrics.push.MetricServers;
import org.quorate.metrics.query.GuestHistory;
import org.quorate.metrics.query.MetricExport;
import org.quorate.metrics.query.MetricPeers;
import org.quorate.metrics.store.MetricStore;
import org.quorate.model.NodeName;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.tree.FileLock;
import org.quorate.tree.Tree;

/** The parts of this module, wired together around the node's {@link MetricStore}. */
public record Metrics(
    MetricStore store,
    GuestHistory guests,
    MetricExport export,
    MetricServers servers,
    MetricSender sender) {

  /**
   * What the module reads of the cluster.
   *
   * @param me this node
   * @param resources a node's part of {@code /cluster/resources}
   * @param identity the attributes that identify this node to OpenTelemetry
   */
  public record Sources(
      NodeName me,
      MetricPeers peers,
      Function<NodeName, List<Map<String, Object>>> resources,
      GuestHistory.Options guestOptions,
      Supplier<Map<String, String>> identity) {}

  /** Wires the module. Nothing runs before {@link #schedule}. */
  public static Metrics of(
      MetricStore store, Tree tree, FileLock lock, Sources sources, InstantSource clock) {
    MetricServers servers = new MetricServers(tree, lock);
    return new Metrics(
        store,
        new GuestHistory(store, sources.guestOptions(), sources.peers()),
        new MetricExport(sources.me(), store, sources.resources(), sources.peers(), clock),
        servers,
        new MetricSender(
            servers, () -> sources.resources().apply(sources.me()), sources.identity(), clock));
  }

  /** Starts writing the history and sending to the metric servers. */
  public void schedule(Scheduler scheduler, BooleanSupplier clockAgrees) {
    store.schedule(scheduler, clockAgrees);
    sender.schedule(scheduler);
  }
}
