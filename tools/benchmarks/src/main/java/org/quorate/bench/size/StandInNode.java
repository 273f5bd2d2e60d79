package org.quorate.bench.size;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.quorate.cluster.status.ReportedStorage;
import org.quorate.cluster.status.StatusPublisher;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.clusterfs.client.ClusterFsView;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.ha.LockName;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.StartReportJson;
import org.quorate.ha.status.ExitCode;
import org.quorate.ha.status.JobResult;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.watch.HaHeartbeat;
import org.quorate.ha.watchdog.WatchdogState;
import org.quorate.health.node.NodeReport;
import org.quorate.lab.bare.BareNode;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.json.JsonData;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.tree.Tree;

/**
 * Publishes, through a bare node's cluster file system, what its quorate-api and quorate-ha would:
 * the status of running guests, a health report, the agent lock and the results of HA's orders.
 * Every message costs processor time on all nodes of this one machine, so its figures do not change
 * and its signs of life are as rare as the readers allow.
 */
final class StandInNode implements AutoCloseable {
  private static final Duration RESULTS_PERIOD = Duration.ofSeconds(2);

  /** Heartbeats and health reports count for 30 s. */
  private static final Duration HEARTBEAT_PERIOD = Duration.ofSeconds(20);

  /** A lock lasts 120 s. */
  private static final Duration LOCK_PERIOD = Duration.ofSeconds(40);

  /** The status values that are the same on all healthy nodes. */
  private static final List<String> COPIED =
      List.of(NodeReport.KEY, WatchdogState.KEY, StartReportJson.KEY);

  private final NodeName name;
  private final NodeName original;
  private final List<VmId> guests;
  private final Supplier<ManagerStatus> orders;
  private final ClusterFsClient client;
  private final PublishedStatus published;
  private final HaFiles files;
  private final Scheduler scheduler = new Scheduler(InstantSource.system());

  /** The results in the node's {@code lrm_status}; empty before it is written. */
  private Optional<Map<String, JobResult>> reported = Optional.empty();

  /**
   * @param original the node with real daemons, whose reports are copied
   */
  StandInNode(BareNode node, NodeName original, List<VmId> guests, Supplier<ManagerStatus> orders) {
    this.name = new NodeName(node.name());
    this.original = original;
    this.guests = guests;
    this.orders = orders;
    client = new ClusterFsClient(node.socket(), ClusterFsClient.LIMIT);
    published = new PublishedStatus(new ClusterFsView(client));
    files = new HaFiles(new Tree(node.pve(), Tree.LIMIT));
  }

  /** Call when the original has published its status. */
  void start() {
    Map<String, Object> host = new HashMap<>(published.node(original));
    host.putAll(Map.of("maxcpu", 256, "maxmem", 1L << 40));
    Map<VmId, Map<String, Object>> states = guests();
    List<ReportedStorage> storages = JsonData.readList(storages(), ReportedStorage.class);
    var unused =
        new StatusPublisher(
            scheduler,
            client,
            new StatusPublisher.Sources(
                () -> host, () -> states, () -> storages, List::of, () -> false));
    scheduler.every("lock-" + name, LOCK_PERIOD, this::holdLock);
    scheduler.every("heartbeat-" + name, HEARTBEAT_PERIOD, this::heartbeat);
    scheduler.every("results-" + name, RESULTS_PERIOD, () -> report(Instant.now()));
  }

  private List<Map<String, Object>> storages() {
    List<Map<String, Object>> rows = published.storages(original);
    for (Map<String, Object> row : rows) {
      row.put("node", name.value());
      row.put("id", "storage/" + name + "/" + row.get("storage"));
    }
    return rows;
  }

  /** Random figures, which compress as badly as those of guests that have run for weeks. */
  private Map<VmId, Map<String, Object>> guests() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    Map<VmId, Map<String, Object>> states = new TreeMap<>();
    for (VmId vmid : guests) {
      Map<String, Object> state = new TreeMap<>();
      state.put("status", "running");
      state.put("uptime", random.nextLong(10_000_000));
      state.put("cpu", random.nextDouble(0.3));
      state.put("mem", random.nextLong(1L << 30));
      for (String counter : List.of("netin", "netout", "diskread", "diskwrite")) {
        state.put(counter, random.nextLong(1L << 40));
      }
      states.put(vmid, state);
    }
    return states;
  }

  private void holdLock() throws IOException {
    String lock = "priv/lock/" + LockName.agent(name).directory();
    if (files.tree().exists(lock)) {
      files.tree().refreshLock(lock);
    } else {
      files.tree().directories(lock);
    }
  }

  private void heartbeat() throws IOException {
    Instant now = Instant.now();
    client.statusSet(
        HaHeartbeat.AGENT.key(), Long.toString(now.getEpochSecond()).getBytes(US_ASCII));
    for (String key : COPIED) {
      client.statusSet(key, client.statusGet(original, key).orElse(new byte[0]));
    }
  }

  private void report(Instant now) throws IOException {
    Map<String, JobResult> results = new HashMap<>();
    orders
        .get()
        .services()
        .forEach((sid, service) -> {
          if (service.node().equals(name)) {
            results.put(service.uid(), new JobResult(sid, service.state(), ExitCode.SUCCESS));
          }
        });
    if (!reported.equals(Optional.of(results))) {
      LrmStatus status =
          new LrmStatus(
              LrmState.ACTIVE, LrmMode.ACTIVE, now.getEpochSecond(), results, LrmStatus.RECHECKING);
      files.write(name, status.byQuorate().withContainers());
      reported = Optional.of(results);
    }
  }

  @Override
  public void close() {
    scheduler.close();
    files.tree().close();
  }
}
