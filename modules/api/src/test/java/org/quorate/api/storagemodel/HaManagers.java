package org.quorate.api.storagemodel;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.fencing.watchdog.Watchdog;
import org.quorate.ha.HaEvent;
import org.quorate.ha.daemon.EmbeddedManager;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.locks.LockStore;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.watch.Cluster;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.NodeName;
import org.quorate.tree.Tree;

/**
 * The product's HA manager on each node that is on. Cluster locks, status values and watchdogs
 * exist only in memory. The managers' own effects are no kill points.
 */
final class HaManagers implements AutoCloseable {
  private record Running(DaemonProcess process, EmbeddedManager manager, ApiSocket socket) {}

  private final TestCluster cluster;
  private final HaFiles files;
  private final FileEvents events;
  private final Map<String, Running> running = new ConcurrentHashMap<>();
  private final ConcurrentMap<String, LockStore.Owner> locks = new ConcurrentHashMap<>();
  private final Map<String, String> statusValues = new ConcurrentHashMap<>();
  private final Set<String> armed = ConcurrentHashMap.newKeySet();

  /** The losses of data that the nodes have written to the cluster log. */
  final List<String> announcements = new CopyOnWriteArrayList<>();

  final HaChecker checker;

  HaManagers(TestCluster cluster) throws IOException {
    this.cluster = cluster;
    files = new HaFiles(new Tree(cluster.etcPve(), Host.LIMIT));
    checker = new HaChecker(cluster, files, armed::contains);
    Files.deleteIfExists(cluster.etcPve().resolve("ha/resources.cfg"));
    // The longest lease, so that a busy machine does not lose it.
    Files.writeString(
        cluster.etcPve().resolve("quorate.cfg"), "ha: lease=60,watchdog=/dev/model\n");
    events = new FileEvents(cluster.etcPve(), path -> tellAll(one -> one.changed(path)));
  }

  private void tellAll(Consumer<Cluster.Listener> event) {
    running.values().forEach(one -> event.accept(one.manager().listener()));
  }

  LockStore locks(String node) {
    return EmbeddedManager.locks(locks, TestCluster.NODES.indexOf(node) + 1);
  }

  Optional<byte[]> published(NodeName node, String key) {
    return Optional.ofNullable(statusValues.get(node + "/" + key))
        .map(text -> text.getBytes(StandardCharsets.UTF_8));
  }

  ApiSocket socket(String node) {
    return running.get(node).socket();
  }

  void start(String node) throws IOException {
    Path run = cluster.runDirectory(node);
    Path path = Files.createDirectories(run.resolve("quorate")).resolve("api.sock");
    Files.deleteIfExists(path);
    ApiSocket socket = new ApiSocket(cluster, node, path);
    DaemonProcess process = new DaemonProcess(cluster.host(node));
    EmbeddedManager manager =
        process.inside(() ->
            new EmbeddedManager(
                cluster.etcPve(), run, path, new Member(node), locks(node), new Device(node)));
    running.put(node, new Running(process, manager, socket));
    membershipChanged();
  }

  void membershipChanged() {
    tellAll(Cluster.Listener::membership);
  }

  /** Runs the manager's part of a node shutdown. */
  void shutDown(String node, ShutdownRequest request, BooleanSupplier stopsOtherGuests)
      throws IOException, InterruptedException {
    Running one = running.get(node);
    Thread thread =
        one.process()
            .inside(() ->
                Thread.ofPlatform()
                    .daemon()
                    .start(
                        new FutureTask<>(
                            () -> one.manager().shutDownNode(request, stopsOtherGuests))));
    if (!thread.join(Host.LIMIT) || armed.contains(node)) {
      throw new IOException("the HA manager of " + node + " did not stop in order");
    }
  }

  /** Runs the action between an orderly stop of the node's manager and its next start. */
  void whileStopped(String node, Plan.Action action) throws IOException, InterruptedException {
    if (!running.get(node).manager().shutDown()) {
      throw new IOException("the HA manager of " + node + " did not stop");
    }
    stop(node);
    try {
      action.run();
    } finally {
      start(node);
    }
  }

  void stop(String node) throws IOException, InterruptedException {
    Running one = running.remove(node);
    if (one != null) {
      one.manager().close();
      one.process().kill();
      one.socket().close();
      one.process().awaitEnd(Daemon.DRAIN_LIMIT);
      armed.remove(node);
    }
  }

  /** Waits until the master's status meets the condition, and no task of a manager runs. */
  void await(String what, Predicate<ManagerStatus> condition)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + Sequence.AFTER_FAULT.multipliedBy(2).toNanos();
    while (!condition.test(files.managerStatus())
        || !running.values().stream().allMatch(one -> one.socket().isIdle())) {
      if (System.nanoTime() > end) {
        throw new IOException("HA did not " + what + ": " + files.managerStatus());
      }
      for (String node : cluster.nodesOn()) { // HA does not call the daemon for a locked guest
        cluster.restartIfKilled(node);
      }
      Thread.sleep(100);
    }
  }

  @Override
  public void close() throws IOException {
    events.close();
    for (String node : TestCluster.NODES) {
      Uninterruptible.run(() -> stop(node));
    }
    files.tree().close();
  }

  private final class Member implements Cluster {
    private final String node;

    Member(String node) {
      this.node = node;
    }

    @Override
    public Optional<ClusterInfo> info() {
      return Optional.of(cluster.info(node));
    }

    @Override
    public void remember(HaEvent event, long wallSeconds) {
      log(event.toString());
    }

    @Override
    public void log(String line) {
      cluster.log(node, "HA: " + line);
    }

    @Override
    public boolean publish(String key, String text) {
      statusValues.put(node + "/" + key, text);
      return true;
    }

    @Override
    public Optional<byte[]> published(NodeName other, String key) {
      return HaManagers.this.published(other, key);
    }
  }

  private final class Device implements Watchdog {
    private final String node;

    Device(String node) {
      this.node = node;
    }

    @Override
    public String driver() {
      return "model";
    }

    @Override
    public long grantMs() {
      return 10_000;
    }

    @Override
    public void open() {
      armed.add(node);
    }

    @Override
    public void feed() {}

    @Override
    public boolean close() {
      armed.remove(node);
      return true;
    }
  }
}
