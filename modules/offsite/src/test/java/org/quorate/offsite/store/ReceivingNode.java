package org.quorate.offsite.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.blocks.stream.ImageBlocks;
import org.quorate.guest.volume.GuestVolumes;
import org.quorate.migration.StoppedGuestsWithMigration;
import org.quorate.migration.WiredMigration;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.offsite.store.ReplicaIntake.Disk;
import org.quorate.offsite.store.history.ReplicaHistory;
import org.quorate.offsite.visit.MappedParts;
import org.quorate.tree.remote.ArrivalCheck;
import org.quorate.tree.remote.GuestDefinition;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.Mappings;
import org.quorate.tree.remote.NameMapping;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.ReplicaIndex;
import org.quorate.tree.remote.ReplicaOptions;
import org.quorate.tree.remote.SenderState;
import org.quorate.vm.StoppedGuests;
import org.quorate.vm.config.VmConfig;

/** A node that keeps the replica of one guest, and the cluster that sends it. */
final class ReceivingNode implements GuestOwnership {
  static final int BLOCK = ImageBlocks.BLOCK_BYTES;
  static final VmId ID = new VmId(100);
  static final RemoteName SOURCE = new RemoteName("main");
  static final GuestIdentity GUEST = new GuestIdentity("0123456789abcdef");

  /** The death of the daemon, which no handler sees. */
  static final class Crash extends Error {
    private static final long serialVersionUID = 1;
  }

  /**
   * @param dirty the blocks that were written since the last complete point
   */
  record SourceDisk(String identity, byte[] content, BitSet dirty) {
    SourceDisk(String identity, int blocks) {
      this(identity.repeat(16), new byte[blocks * BLOCK], new BitSet());
    }

    void fill(int block, int value) {
      Arrays.fill(
          content, block * BLOCK, Math.min(content.length, (block + 1) * BLOCK), (byte) value);
      dirty.set(block);
    }
  }

  final Path dir;
  final StoppedGuestsWithMigration guests;
  final WiredMigration wiring;
  final Map<String, String> options = new HashMap<>(Map.of(ReplicaOptions.RESERVE, "0"));
  final Set<String> inUse = new HashSet<>();
  boolean useUnknown;
  final SortedMap<String, SourceDisk> disks = new TreeMap<>();
  final Set<NodeName> online = new HashSet<>(Set.of(StoppedGuests.NODE));

  /** The content of each point that the source has tried to complete. */
  final Map<String, Map<String, byte[]>> sent = new HashMap<>();

  Instant now = Instant.parse("2027-01-04T10:00:00Z");
  Role role = Role.STANDBY;
  long generation = 1;
  boolean claimed = true;
  String extension = ".raw";
  GuestType type = GuestType.VM;
  String config = "name: web\nnet0: virtio=BC:24:11:00:00:01,bridge=vmbr0,tag=7\nonboot: 1\n";

  /** The store asks for quorum before each step; the daemon dies at this one. 0 for never. */
  int stepsToCrash;

  Runnable beforeUpkeep = () -> {};
  boolean running;
  boolean bothRan;
  ArrivalCheck.Risks risks = ArrivalCheck.Risks.NONE;

  /** Whether the sender says that no option has changed since the guest left this node. */
  boolean unchanged = true;

  int blocksSent;
  RemoteReplicaStore store;
  private String confirmed = "";
  private int points;

  ReceivingNode(Path dir) throws IOException {
    this.dir = dir;
    guests = new StoppedGuestsWithMigration(dir);
    Files.createDirectories(dir.resolve("store"));
    Files.createDirectories(dir.resolve("other"));
    wiring = guests.wiring();
    store = start(wiring);
  }

  void restart() {
    stepsToCrash = 0;
    store = start(wiring);
  }

  RemoteReplicaStore start(WiredMigration on) {
    ClusterPeers cluster =
        new ClusterPeers() {
          @Override
          public boolean quorate() {
            if (stepsToCrash > 0 && --stepsToCrash == 0) {
              throw new Crash();
            }
            return true;
          }

          @Override
          public Set<NodeName> online() {
            return online;
          }

          @Override
          public Set<NodeName> nodes() {
            return Set.of();
          }

          @Override
          public Optional<String> address(NodeName node) {
            return Optional.empty();
          }

          @Override
          public TargetNode target(NodeName node) {
            return ClusterPeers.ALONE.target(node);
          }
        };
    return new RemoteReplicaStore(
        new StoreContext(
            new ReplicaNode(
                mayRun(on.volumes.vms),
                on.containers.edit.containers,
                on.containers.volumes,
                cluster),
            this,
            (_, key) -> Optional.ofNullable(options.get(key)),
            () -> {
              if (useUnknown) {
                throw new IOException("runs.json is damaged");
              }
              return inUse;
            },
            bridge -> bridge.startsWith("vmbr"),
            _ -> risks,
            _ -> Optional.of(Mappings.SAME),
            () -> now,
            upkeep -> {
              beforeUpkeep.run();
              upkeep.run();
            },
            4L * BLOCK));
  }

  @SuppressWarnings("unchecked")
  private GuestVolumes<VmConfig> mayRun(GuestVolumes<VmConfig> vms) {
    return (GuestVolumes<VmConfig>)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {GuestVolumes.class},
            (_, method, arguments) ->
                method.getName().equals("isRunning") ? running : method.invoke(vms, arguments));
  }

  /** What the sender states with its next points. */
  @Nullable Long missedWrite;

  ReplicaIntake.NewPoint nextPoint(Duration age) {
    StringBuilder text = new StringBuilder(config);
    List<Disk> announced = new ArrayList<>();
    disks.forEach((key, disk) -> {
      text.append(key + ": store:100/vm-100-disk-" + announced.size() + extension + "\n");
      announced.add(new Disk(key, disk.identity(), disk.content().length));
    });
    return new ReplicaIntake.NewPoint(
        "%016x".formatted(++points),
        age,
        false,
        new VmId(700),
        new GuestDefinition(
            type,
            ID,
            text.toString(),
            Optional.of("[OPTIONS]\n"),
            false,
            new SenderState(
                false, Map.of(), returning(), "", "", 0, Optional.empty(), missedWrite)),
        announced);
  }

  private Map<String, String> returning() {
    try {
      return wiring
          .runtime
          .store
          .readOnAnyNode(ID)
          .filter(_ -> unchanged)
          .<Map<String, String>>map(old -> MappedParts.of(type, old.values()))
          .orElse(Map.of());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  String sync() throws Exception {
    return sync(nextPoint(Duration.ZERO), Integer.MAX_VALUE, true);
  }

  /** Sends what differs, by dirty bitmap if it may; the link breaks after some blocks. */
  String sync(ReplicaIntake.NewPoint point, int linkBlocks, boolean useBitmap) throws Exception {
    blocksSent = 0;
    ReplicaIntake.IncomingPoint incoming =
        store.intake().begin(SOURCE, GUEST, point, Progress.SILENT);
    Map<String, byte[]> contents = new HashMap<>();
    for (Map.Entry<String, SourceDisk> disk : disks.entrySet()) {
      ReplicaIntake.IncomingDisk into = incoming.disk(disk.getKey());
      byte[] content = disk.getValue().content();
      BitSet dirty = into.delivered();
      dirty.or(disk.getValue().dirty());
      boolean bitmap = useBitmap && into.base().equals(Optional.of(confirmed));
      for (int block = 0; block < ImageBlocks.count(content.length); block++) {
        ByteBuffer data =
            ByteBuffer.wrap(content, block * BLOCK, ImageBlocks.length(block, content.length));
        byte[] digest =
            ImageBlocks.isZero(data)
                ? new byte[ImageBlocks.DIGEST_BYTES]
                : ImageBlocks.digest(data);
        if (bitmap ? dirty.get(block) : !Arrays.equals(digest, into.digests(block, 1))) {
          if (blocksSent == linkBlocks) {
            incoming.close();
            return "";
          }
          blocksSent++;
          into.write(block, data);
        }
      }
      contents.put(disk.getKey(), content.clone());
    }
    sent.put(point.id(), contents);
    incoming.complete();
    confirmed = point.id();
    disks.values().forEach(disk -> disk.dirty().clear());
    return point.id();
  }

  ReplicaIndex index() throws IOException {
    return store.indexes().require(ID);
  }

  List<String> listed() throws IOException {
    return store.indexes().read(ID).stream()
        .flatMap(index -> index.points().stream())
        .map(ReplicaIndex.Point::id)
        .toList();
  }

  Path historyDirectory() {
    String storage = options.getOrDefault(ReplicaOptions.HISTORY_STORAGE, "store");
    return dir.resolve(storage + "/remote-replicas/100-" + GUEST);
  }

  ReplicaHistory history() throws IOException {
    return ReplicaHistory.open(historyDirectory(), BLOCK, () -> {});
  }

  GuestDefinition activate(String point, Progress progress) throws Exception {
    role = Role.OWNER;
    return store.activate(ID, point, NameMapping.SAME, generation + "-" + point, progress);
  }

  /** The file of a disk of a guest of this node. */
  Path file(VmId vmid, String key) throws IOException {
    String text = wiring.runtime.store.require(vmid).text();
    return wiring.runtime.storages.path(ReplicaConfig.parse(type, text).disks().get(key));
  }

  List<String> volumes() throws IOException {
    return wiring.runtime.storages.list(new StorageId("store")).stream()
        .map(volume -> volume.id().name().replaceFirst(".*/", ""))
        .toList();
  }

  private Claim claim() {
    return new Claim(GUEST, SOURCE, ID, generation, role, bothRan);
  }

  @Override
  public List<Claim> claims() {
    return claimed ? List.of(claim()) : List.of();
  }

  @Override
  public Optional<Claim> of(VmId guest) {
    return claims().stream().filter(claim -> claim.vmid().equals(guest)).findAny();
  }

  @Override
  public Optional<Claim> of(GuestIdentity guest) {
    return claims().stream().filter(claim -> claim.identity().equals(guest)).findAny();
  }

  @Override
  public Claim standBy(GuestIdentity guest) {
    role = Role.STANDBY;
    return claim();
  }

  @Override
  public Optional<Claim> last(GuestIdentity guest) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void exchange(Claim claim) {}

  @Override
  public void forget(GuestIdentity guest) {
    claimed = false;
  }

  @Override
  public Claim own(VmId guest, GuestIdentity identity, RemoteName remote) {
    throw new AssertionError("not the store's decision");
  }

  @Override
  public Claim expect(GuestIdentity guest, VmId here, RemoteName from, long sentGeneration) {
    return claim();
  }

  @Override
  public Claim release(GuestIdentity guest) {
    throw new AssertionError("not the store's decision");
  }

  @Override
  public Claim accept(GuestIdentity guest, RemoteName from, long sentGeneration) {
    throw new AssertionError("not the store's decision");
  }

  @Override
  public Outcome settle(GuestIdentity guest) {
    throw new AssertionError("not the store's decision");
  }

  @Override
  public Claim takeOver(GuestIdentity guest) {
    throw new AssertionError("not the store's decision");
  }
}
