package org.quorate.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.quorate.blocks.NodeKeys;
import org.quorate.guest.GuestStatus;
import org.quorate.guest.NodeParts;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.StartOptions;
import org.quorate.guest.moving.Migration;
import org.quorate.migration.nodes.Arrival;
import org.quorate.migration.nodes.ChangedChunks;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.nodes.DiskRequest;
import org.quorate.migration.nodes.FoundVolume;
import org.quorate.migration.nodes.StreamAddress;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.migration.nodes.TargetNode.Resumption;
import org.quorate.migration.nodes.TransferRoute;
import org.quorate.migration.replication.nodes.ReplicaHost;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.vm.TestedQemu;
import org.quorate.vm.qemu.RunningHardware;

/** Two nodes on one machine, and a guest that runs on the first. */
public abstract class TwoNodes {
  public static final VmId VM = new VmId(100);
  public static final NodeName NODE1 = new NodeName("node1");
  public static final NodeName NODE2 = new NodeName("node2");

  /** Only stores replicas. */
  public static final NodeName NODE3 = new NodeName("node3");

  public static final Duration LIMIT = TestedQemu.LIMIT;
  public static final MigrationOptions TERMS = new MigrationOptions(0, 100, Optional.empty());

  /** A node cleans up after a guest that exited, even while the test's files are being removed. */
  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  public Path dir;

  public WiredMigration source;
  public WiredMigration destination;
  private WiredMigration third;
  public final Set<NodeName> offline = new HashSet<>();
  protected final StartingApi targetApi = new StartingApi();

  /** The nodes that a test has removed from the cluster. */
  public final Set<NodeName> removed = new HashSet<>();

  public boolean quorate = true;
  public boolean nodesWithoutFirewall;
  protected int cpus = TestedQemu.CPUS;
  public final LoopbackRoutes routes = new LoopbackRoutes();
  public final AtomicReference<TargetNode> way = new AtomicReference<>();
  public volatile Function<WiredMigration, ReplicaHost> replicaWay = DirectReplicas::new;
  public final List<String> log = new ArrayList<>();

  public final Progress progress =
      new Progress() {
        @Override
        public void line(String text) {
          log.add(text);
        }

        @Override
        public void warn(String text) {
          log.add("WARN: " + text);
        }
      };

  @BeforeEach
  public void twoNodes() throws Exception {
    Files.createDirectories(dir.resolve("store"));
    for (NodeName node : List.of(NODE1, NODE2, NODE3)) {
      Files.createDirectories(dir.resolve("pve/nodes/" + node + "/qemu-server"));
      Files.writeString(
          dir.resolve("pve/" + node + ".cfg"),
          "dir: store\n\tpath "
              + dir.resolve("store")
              + "\n\tcontent images\n\tshared 1\n\ndir: own\n\tpath "
              + dir.resolve("own-" + node)
              + "\n\tcontent images\n\ndir: other\n\tpath "
              + dir.resolve("other-" + node)
              + "\n\tcontent images\n");
    }
    new NodeKeys(dir).install();
    source = node(NODE1, "run1");
    destination = node(NODE2, "run2");
    way.set(new Direct(destination));
    source.creation().create(VM, Map.of("memory", "16", "virtio0", "store:0.01"), Progress.SILENT);
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
  }

  public WiredMigration guests(NodeName node) {
    if (node.equals(NODE3) && third == null) {
      third = node(NODE3, "run3");
    }
    return node.equals(NODE3) ? third : node.equals(NODE1) ? source : destination;
  }

  public WiredMigration node(NodeName node, String run) {
    return node(node, run, TestedQemu.BINARY);
  }

  public WiredMigration node(NodeName node, String run, Path qemu) {
    return new WiredMigration(
        NodeParts.of(
            TestedQemu.settings(node, dir.resolve("pve"), dir.resolve(run), qemu, cpus),
            new Storages(dir.resolve("pve/" + node + ".cfg"), node)),
        new ClusterPeers() {
          @Override
          public boolean isApiClosed(NodeName node) {
            return targetApi.probe();
          }

          @Override
          public boolean quorate() {
            return quorate;
          }

          @Override
          public boolean isRemoved(NodeName node) {
            return removed.contains(node);
          }

          @Override
          public Set<NodeName> online() {
            return Stream.of(NODE1, NODE2, NODE3)
                .filter(one -> !offline.contains(one) && (third != null || !one.equals(NODE3)))
                .collect(Collectors.toSet());
          }

          @Override
          public Optional<String> address(NodeName of) {
            return routes.address();
          }

          @Override
          public TransferRoute route(
              NodeName to, Optional<String> network, TransferRoute.Purpose purpose, Progress task) {
            return routes.route();
          }

          @Override
          public boolean lacksFirewall(NodeName of) {
            return nodesWithoutFirewall;
          }

          @Override
          public TargetNode target(NodeName of) {
            targetApi.connect();
            return way.get();
          }

          @Override
          public ReplicaHost replicas(NodeName of) {
            targetApi.connect();
            return replicaWay.apply(guests(of));
          }
        });
  }

  /** The calls between nodes without a network. */
  public record Direct(WiredMigration there) implements TargetNode {
    @Override
    public List<Message> obstacles(VmId vmid, boolean running) throws IOException {
      return surely(() -> there.launchPlanner().obstacles(vmid, running));
    }

    @Override
    public Optional<List<Message>> arrivalObstacles(VmId vmid, Arrival arrival) throws IOException {
      return Optional.of(
          surely(() -> there.migrationConditions().arrivals().obstacles(vmid, arrival)));
    }

    @Override
    public List<StartObstacle> startObstacles(VmId vmid) throws IOException {
      return surely(() -> there.startCheck().of(vmid).obstacles());
    }

    @Override
    public Optional<FoundVolume> findVolume(VmId vmid, VolumeId volume) throws IOException {
      return there.volumeLookup().find(vmid, volume);
    }

    @Override
    public StreamAddress prepare(
        Migration migration, RunningHardware hardware, StreamOptions options) throws IOException {
      return surely(() -> there.liveMigration().prepare(migration, hardware, options));
    }

    @Override
    public void allocateDisks(Migration migration, SortedMap<String, DiskRequest> rooms)
        throws IOException {
      surely(() -> {
        there.liveMigration().allocateDisks(migration, rooms, true);
        return true;
      });
    }

    @Override
    public void confirmDisks(Migration migration) throws IOException {
      surely(() -> {
        there.liveMigration().confirmDisks(migration);
        return true;
      });
    }

    @Override
    public int openDisks(Migration migration, Optional<String> network) throws IOException {
      return surely(() -> there.liveMigration().openDisks(migration, network));
    }

    @Override
    public void trackWrites(Migration migration, List<String> drives) throws IOException {
      surely(() -> {
        there.liveMigration().bitmaps().track(migration.vmid(), migration.id(), drives);
        return true;
      });
    }

    @Override
    public void adoptBitmaps(Migration migration, String drive, ChangedChunks changes)
        throws IOException {
      surely(() -> {
        there
            .liveMigration()
            .bitmaps()
            .adopt(migration.vmid(), migration.id(), drive, ChangedChunks.parse(changes.text()));
        return true;
      });
    }

    @Override
    public void adoptConnections(Migration migration, List<String> connections) throws IOException {
      surely(() -> {
        there.liveMigration().adoptConnections(migration.vmid(), connections);
        return true;
      });
    }

    @Override
    public Set<String> zeroedDisks(Migration migration) throws IOException {
      return there.liveMigration().zeroedDisks(migration);
    }

    @Override
    public void tell(Migration migration) throws IOException {
      there.liveMigration().tell(migration.vmid(), migration.id());
    }

    @Override
    public Resumption resume(Migration migration) throws IOException {
      return surely(() -> there.liveMigration().resume(migration.vmid(), migration.id(), true));
    }

    @Override
    public boolean drop(Migration migration) throws IOException {
      return surely(() -> there.liveMigration().drop(migration.vmid(), migration.id()));
    }

    private interface Work<T> {
      T run() throws IOException, InterruptedException;
    }

    private static <T> T surely(Work<T> work) throws IOException {
      try {
        return work.run();
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
        throw new IOException(stop);
      }
    }
  }

  /** A connection to the target that injects an event at a chosen point. */
  public static class Disturbed implements TargetNode {
    private final TargetNode way;
    private final Runnable prepared;
    private final Runnable resuming;

    public Disturbed(TargetNode way, Runnable prepared, Runnable resuming) {
      this.way = way;
      this.prepared = prepared;
      this.resuming = resuming;
    }

    @Override
    public StreamAddress prepare(
        Migration migration, RunningHardware hardware, StreamOptions options) throws IOException {
      StreamAddress streamAddress = way.prepare(migration, hardware, options);
      prepared.run();
      return streamAddress;
    }

    @Override
    public void allocateDisks(Migration migration, SortedMap<String, DiskRequest> rooms)
        throws IOException {
      way.allocateDisks(migration, rooms);
    }

    @Override
    public void confirmDisks(Migration migration) throws IOException {
      way.confirmDisks(migration);
    }

    @Override
    public int openDisks(Migration migration, Optional<String> network) throws IOException {
      return way.openDisks(migration, network);
    }

    @Override
    public Optional<FoundVolume> findVolume(VmId vmid, VolumeId volume) throws IOException {
      return way.findVolume(vmid, volume);
    }

    @Override
    public void tell(Migration migration) throws IOException {
      way.tell(migration);
    }

    @Override
    public Resumption resume(Migration migration) throws IOException {
      resuming.run();
      return way.resume(migration);
    }

    @Override
    public boolean drop(Migration migration) throws IOException {
      return way.drop(migration);
    }
  }

  @AfterEach
  public void nothingIsLeftRunning() throws Exception {
    for (WiredMigration guests : List.of(source, destination)) {
      NodeName owner = guests.configs().everywhere().get(VM);
      boolean ours = owner != null && owner.equals(NODE1) == guests.equals(source);
      if (ours || guests.driver().running(VM)) {
        guests.driver().stop(VM, true, Progress.SILENT);
      }
    }
  }

  public static String state(WiredMigration node) throws Exception {
    return node.driver().status(VM).run().map(GuestStatus.Run::runState).orElse("stopped");
  }
}
