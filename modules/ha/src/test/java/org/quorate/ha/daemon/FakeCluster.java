package org.quorate.ha.daemon;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.EntryVersions;
import org.quorate.clusterfs.client.OpenEpoch;
import org.quorate.fencing.agent.AgentResult;
import org.quorate.fencing.agent.AgentRunner;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.fencing.watchdog.Watchdog;
import org.quorate.ha.HaEvent;
import org.quorate.ha.explain.DecisionText;
import org.quorate.ha.explain.PastDecision;
import org.quorate.ha.fencing.device.DeviceQueue;
import org.quorate.ha.fencing.device.FenceControl;
import org.quorate.ha.fencing.driver.Agents;
import org.quorate.ha.fencing.driver.StorageAgent;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.guestcalls.GuestGuard;
import org.quorate.ha.guestcalls.Guests;
import org.quorate.ha.locks.LockStore;
import org.quorate.ha.watch.Cluster;
import org.quorate.ha.watchdog.WatchdogKeeper;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.tree.Tree;

/**
 * Three nodes' HA managers over one shared directory. Membership, locks, power switches and guests
 * are faked; everything else is the real daemon.
 *
 * <p>The daemons keep real deadlines and mostly wait. Clusters share nothing, so the tests of one
 * class run concurrently.
 */
final class FakeCluster implements AutoCloseable {
  private static final int NODES = 3;

  final Path etcPve;
  private final Path runs;
  private final Set<Integer> alive = ConcurrentHashMap.newKeySet();
  private final Map<Integer, HaNode> daemons = new ConcurrentSkipListMap<>();
  private final Map<String, LockStore.Owner> locks = new HashMap<>();
  private long lockVersion;

  /** Which node runs which guest; a second start elsewhere while it runs is a violation. */
  final Map<ServiceId, Integer> running = new ConcurrentHashMap<>();

  /** Guests that run but do not respond until they are restarted. */
  final Set<ServiceId> silent = ConcurrentHashMap.newKeySet();

  /** The node on which a QEMU waits for each guest's migration. */
  final Map<ServiceId, Integer> incoming = new ConcurrentHashMap<>();

  /** Guests that have answered a probe. */
  final Set<ServiceId> probed = ConcurrentHashMap.newKeySet();

  final Set<String> violations = ConcurrentHashMap.newKeySet();
  final ConcurrentLinkedQueue<String> agentRuns = new ConcurrentLinkedQueue<>();
  final Set<Integer> watchdogs = ConcurrentHashMap.newKeySet();

  volatile IntConsumer beforeArming = _ -> {};

  FakeCluster(Path directory) throws IOException {
    etcPve = Files.createDirectories(directory.resolve("etc-pve"));
    runs = directory.resolve("run");
    for (int id = 1; id <= NODES; id++) {
      Files.createDirectories(etcPve.resolve("nodes/node" + id + "/qemu-server"));
      alive.add(id);
    }
    Files.createDirectories(etcPve.resolve("ha"));
  }

  void start(int id) {
    HaSettings settings = settings(id);
    Tree tree = new Tree(etcPve, settings.fileLimit());
    WatchdogKeeper keeper = HaNode.keeper(settings, (name, seconds) -> watchdog(id));
    GuestGuard guard = HaNode.guard(settings);
    HaNode.holdAtLeaseEnd(keeper, guard);
    keeper.start();
    HaNode daemon =
        new HaNode(
            settings,
            tree,
            name(id),
            clusterOf(id),
            locksOf(id),
            guests(id),
            (sid, probe, limit) -> answersProbe(sid),
            realAgents == null ? agents(id) : realAgents.get(),
            keeper,
            guard,
            (guest, probe) -> answering.contains(guest),
            hosts.apply(id));
    if (Files.exists(corosyncKey())) {
      daemon.answerAt(
          new QueryPeers.Endpoint(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
              corosyncKey(),
              firstAnswerMs));
    }
    daemons.put(id, daemon);
    daemon.start();
  }

  /** Daemons that start while this file exists ask and answer each other on loopback. */
  Path corosyncKey() {
    return etcPve.resolveSibling("authkey");
  }

  /** For daemons that are started afterwards. */
  long firstAnswerMs = 200;

  /** The sensors and storages of daemons that are started afterwards. */
  IntFunction<StorageRounds.Look> hosts = _ -> List::of;

  /** Whether live migrations succeed. */
  volatile boolean migrates;

  /** The node loses quorum and the membership, while its daemon runs on. */
  void stopCorosync(int id) {
    alive.remove(id);
    daemons.values().forEach(HaNode::membership);
  }

  private boolean answersProbe(ServiceId guest) {
    if (silent.contains(guest)) {
      return false;
    }
    probed.add(guest);
    return true;
  }

  /** Guests that report readiness. */
  final java.util.Set<org.quorate.model.ServiceId> answering =
      java.util.concurrent.ConcurrentHashMap.newKeySet();

  HaSettings settings(int id) {
    HaSettings real = HaSettings.DEFAULT;
    return new HaSettings(
        etcPve,
        Duration.ofSeconds(5),
        real.clusterFsSocket(),
        real.apiSocket(),
        runs.resolve("guests"),
        runs.resolve("node" + id),
        real.watchdog(),
        real.agents(),
        Duration.ofMillis(300),
        shutdownMax,
        real.fencing());
  }

  static NodeName name(int id) {
    return new NodeName("node" + id);
  }

  /** Kills only the daemon; its guests keep running. */
  void killDaemon(int id) {
    HaNode daemon = daemons.remove(id);
    if (daemon != null) {
      daemon.close();
    }
  }

  /** Cuts the power: daemon and guests stop, and the membership changes. */
  void cutPower(int id) {
    killDaemon(id);
    running.values().removeIf(node -> node == id);
    watchdogs.remove(id);
    for (String kept : List.of("ha-watchdog", "ha-guests", "ha-jobs", "ha-tasks", "ha-locks")) {
      runs.resolve("node" + id).resolve(kept).toFile().delete(); // /run is in memory
    }
    alive.remove(id);
    daemons.values().forEach(HaNode::membership);
  }

  private volatile OpenEpoch epoch = OpenEpoch.NONE;

  void report(OpenEpoch now) {
    epoch = now;
    daemons.values().forEach(HaNode::membership);
  }

  private volatile boolean mounted = true;

  /** As when quorate-clusterfs stops: there is no membership, and the directory is empty. */
  void unmount() throws IOException {
    mounted = false;
    Files.move(etcPve, etcPve.resolveSibling("unmounted"));
    Files.createDirectories(etcPve); // a write in flight may have created it
    daemons.values().forEach(HaNode::membership);
  }

  /** Gives a node a lock that it never releases. */
  void abandonLock(int id, String path) {
    synchronized (locks) {
      locks.put(path, new LockStore.Owner(id, Long.toString(++lockVersion)));
    }
  }

  boolean holdsLock(int id) {
    synchronized (locks) {
      return locks.values().stream().anyMatch(owner -> owner.nodeid() == id);
    }
  }

  /** Expires all locks. */
  void dropLocks() {
    synchronized (locks) {
      locks.clear();
    }
  }

  void powerOn(int id) {
    alive.add(id);
    start(id);
    daemons.values().forEach(HaNode::membership);
  }

  HaNode daemon(int id) {
    HaNode daemon = daemons.get(id);
    if (daemon == null) {
      throw new IllegalStateException("no daemon on node" + id);
    }
    return daemon;
  }

  /** Replaces the fake switches of daemons that are started afterwards. */
  @Nullable Supplier<Agents> realAgents;

  /** For daemons that are started afterwards. */
  Duration shutdownMax = Duration.ofSeconds(10);

  /** Runs when a guest is asked to shut down; the guest ends when it returns. */
  volatile Runnable beforeStop = () -> {};

  /** A guest's final sync. */
  volatile Predicate<ServiceId> finalSync = _ -> true;

  /** The cluster log. */
  final ConcurrentLinkedQueue<String> log = new ConcurrentLinkedQueue<>();

  final List<PastDecision> decisions = new CopyOnWriteArrayList<>();

  /** The status values that were read, as reader, node and key. */
  final Set<String> statusReads = ConcurrentHashMap.newKeySet();

  /** The status values, by node and key. */
  private final Map<String, String> published = new ConcurrentHashMap<>();

  volatile Optional<EntryVersions> versions = Optional.empty();

  Cluster clusterOf(int id) {
    return new Cluster() {
      @Override
      public Optional<EntryVersions> versions(List<String> paths) {
        return versions;
      }

      @Override
      public Optional<ClusterInfo> info() {
        return mounted ? FakeCluster.this.info(id) : Optional.empty();
      }

      @Override
      public void remember(HaEvent event, long wallSeconds) {
        DecisionText.of(event, wallSeconds).ifPresent(decisions::add);
      }

      @Override
      public void log(String line) {
        log.add(line);
      }

      @Override
      public boolean publish(String key, String text) {
        published.put(name(id) + "/" + key, text);
        return true;
      }

      @Override
      public Optional<byte[]> published(NodeName node, String key) {
        if (published.containsKey(node + "/" + key)) {
          statusReads.add(name(id) + " " + node + " " + key);
        }
        return Optional.ofNullable(published.get(node + "/" + key))
            .map(text -> text.getBytes(StandardCharsets.UTF_8));
      }
    };
  }

  private Optional<ClusterInfo> info(int id) {
    List<ClusterNode> nodes =
        java.util.stream.IntStream.rangeClosed(1, NODES)
            .mapToObj(n -> new ClusterNode(name(n), n, alive.contains(n), alive.contains(n), ""))
            .toList();
    return Optional.of(
        new ClusterInfo(
            name(id),
            id,
            true,
            alive.contains(id) && alive.size() > NODES / 2,
            true,
            false,
            "test",
            1,
            1,
            nodes,
            epoch));
  }

  private final Map<Integer, Integer> feeds = new ConcurrentHashMap<>();

  /** How often the node's watchdog was fed after it was opened. */
  int feeds(int id) {
    return feeds.getOrDefault(id, 0);
  }

  private Watchdog watchdog(int id) {
    return new Watchdog() {
      @Override
      public String driver() {
        return "played";
      }

      @Override
      public long grantMs() {
        return 10_000;
      }

      @Override
      public void open() {
        beforeArming.accept(id);
        watchdogs.add(id);
      }

      @Override
      public void feed() {
        feeds.merge(id, 1, Integer::sum);
      }

      @Override
      public boolean close() {
        watchdogs.remove(id);
        return true;
      }
    };
  }

  /** Node N's switch is called bmcN and reports its true state, as does the shared storage. */
  private Agents agents(int self) {
    return new Agents() {
      @Override
      public AgentRunner.Running start(
          FenceSwitch device, FenceAction action, Duration timeout, Consumer<AgentResult> end) {
        if (rack != null) {
          return rack.start(device, action, timeout, end);
        }
        if (device.isStorage()
            || action != FenceAction.STATUS
            || !alive.contains(Integer.parseInt(device.name().substring(3)))) {
          agentRuns.add(device.name() + " " + action); // all but the checks of members' devices
        }
        Thread.ofVirtual()
            .start(() ->
                end.accept(
                    device.agent().equals(StorageAgent.AGENT)
                        ? refuse(device.options().get("node"), action)
                        : run(Integer.parseInt(device.name().substring(3)), action)));
        return () -> {};
      }

      @Override
      public Set<String> refusing() {
        return refused.contains(name(self).value()) ? Set.of(StorageAgent.SCSI) : Set.of();
      }

      @Override
      public boolean refusesThisHost(Set<String> storages) {
        return refused.contains(name(self).value());
      }

      @Override
      public void readmitThisHost(Set<String> storages) {
        refused.remove(name(self).value());
      }
    };
  }

  /** Other fence devices than the usual BMCs; set it before a node starts. */
  volatile DeviceQueue.@Nullable Runner rack;

  /** The backend of an operator's commands on that node. */
  FenceControl control(int id) {
    return FenceControl.of(
        new HaFiles(new Tree(etcPve, Duration.ofSeconds(5))),
        locksOf(id),
        () -> info(id),
        agents(id)::start,
        runs.resolve("operator" + id),
        Duration.ZERO,
        line -> {});
  }

  /** Nodes that the storage refuses. */
  final Set<String> refused = ConcurrentHashMap.newKeySet();

  private AgentResult refuse(@Nullable String node, FenceAction action) {
    if (action == FenceAction.OFF && node != null) {
      refused.add(node);
    }
    AgentOutcome said = node != null && refused.contains(node) ? AgentOutcome.OFF : AgentOutcome.ON;
    return new AgentResult(said, "", Duration.ZERO);
  }

  private AgentResult run(int id, FenceAction action) {
    AgentOutcome said =
        switch (action) {
          case OFF -> {
            if (alive.contains(id)) {
              cutPower(id);
            }
            yield AgentOutcome.OFF;
          }
          case STATUS, ON -> alive.contains(id) ? AgentOutcome.ON : AgentOutcome.OFF;
        };
    return new AgentResult(said, "exit code 0", Duration.ZERO);
  }

  private Guests guests(int id) {
    return new Guests() {
      @Override
      public Set<ServiceId> running(Set<ServiceId> services) {
        Set<ServiceId> here = new HashSet<>(services);
        here.removeIf(sid -> !Integer.valueOf(id).equals(running.get(sid)));
        return here;
      }

      @Override
      public Set<ServiceId> arriving(Set<ServiceId> services) {
        Set<ServiceId> here = new HashSet<>(services);
        here.removeIf(sid -> !Integer.valueOf(id).equals(incoming.get(sid)));
        return here;
      }

      @Override
      public boolean start(ServiceId sid) {
        silent.remove(sid);
        Integer other = running.put(sid, id);
        if (other != null) {
          violations.add(sid + " was started on node" + id + " while it ran on node" + other);
        }
        return true;
      }

      @Override
      public boolean stop(ServiceId sid, @Nullable Integer timeoutSeconds) {
        beforeStop.run();
        return running.remove(sid, id);
      }

      @Override
      public boolean syncReplicas(ServiceId sid) {
        return finalSync.test(sid);
      }

      @Override
      public boolean move(ServiceId sid, NodeName target, boolean live) {
        return live
            && migrates
            && etcPve
                .resolve(HaFiles.guestPath(sid, name(id)))
                .toFile()
                .renameTo(etcPve.resolve(HaFiles.guestPath(sid, target)).toFile())
            && running.replace(sid, id, Integer.valueOf(target.value().substring("node".length())));
      }
    };
  }

  /** The total order of the cluster is this object's monitor. */
  private LockStore locksOf(int id) {
    return new LockStore() {
      @Override
      public Optional<Owner> owner(String path) {
        synchronized (locks) {
          return Optional.ofNullable(locks.get(path));
        }
      }

      @Override
      public boolean create(String path) {
        boolean taken;
        synchronized (locks) {
          // The last round of a killed daemon may outlast the power cut of its node.
          taken = alive.contains(id) && locks.putIfAbsent(path, fresh(id)) == null;
        }
        return changed(path, taken);
      }

      @Override
      public void refresh(String path) throws IOException {
        synchronized (locks) {
          Owner owner = locks.get(path);
          if (owner == null || owner.nodeid() != id) {
            throw new IOException("not the owner of " + path);
          }
          locks.put(path, fresh(id));
        }
      }

      @Override
      public void dropIfOutlived(String path) {}

      @Override
      public void remove(String path) {
        synchronized (locks) {
          locks.remove(path);
        }
        changed(path, true);
      }

      @Override
      public boolean breakLock(String path, String digest) {
        synchronized (locks) {
          Owner owner = locks.get(path);
          boolean fits = owner != null && owner.digest().equals(digest);
          if (fits) {
            locks.remove(path);
          }
          return changed(path, fits);
        }
      }

      private Owner fresh(int owner) {
        synchronized (locks) {
          return new Owner(owner, Long.toString(++lockVersion));
        }
      }
    };
  }

  private boolean changed(String path, boolean did) {
    if (did) {
      daemons.values().forEach(daemon -> daemon.changed(path));
    }
    return did;
  }

  @Override
  public void close() {
    List<HaNode> last = List.copyOf(daemons.values());
    List.copyOf(daemons.keySet()).forEach(this::killDaemon);
    try {
      for (HaNode daemon : last) {
        daemon.awaitRounds(Duration.ofSeconds(10)); // they write into the test's directory
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
