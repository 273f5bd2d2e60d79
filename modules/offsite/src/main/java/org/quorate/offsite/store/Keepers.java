package org.quorate.offsite.store;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.DriveKeys;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.VolumeId;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.ReplicaIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides which node keeps a replica, and has this node's {@link KeptReplica}s. */
final class Keepers {
  private static final Logger log = LoggerFactory.getLogger(Keepers.class);

  /** A takeover rebuilds all volumes, so syncs wait this long for a node that may be rebooting. */
  private static final Duration REBOOT = Duration.ofMinutes(15);

  private final StoreContext context;
  private final Map<VmId, KeptReplica> replicas = new ConcurrentHashMap<>();

  Keepers(StoreContext context) {
    this.context = context;
  }

  KeptReplica of(VmId vmid) {
    return replicas.computeIfAbsent(vmid, id -> new KeptReplica(context, id));
  }

  Optional<ReplicaIndex> find(GuestIdentity guest) throws IOException {
    Optional<GuestOwnership.Claim> claim = context.ownership().of(guest);
    return claim.isPresent()
        ? context.indexes().read(claim.get().vmid()).filter(index -> index.guest().equals(guest))
        : context.indexes().find(guest);
  }

  private SortedSet<NodeName> online() {
    SortedSet<NodeName> online = new TreeSet<>(context.node().cluster().online());
    online.add(context.node().name());
    return online;
  }

  NodeName forSync(RemoteName from, GuestIdentity guest, Set<String> storages) throws IOException {
    Optional<ReplicaIndex> index = find(guest);
    if (index.isPresent()) {
      Instant newest =
          Instant.ofEpochMilli(
              index.get().points().stream().mapToLong(ReplicaIndex.Point::taken).max().orElse(0));
      return forUse(
          index.get(),
          newest.plus(REBOOT).isBefore(context.clock().instant()) ? Leave.WITH_DISKS : Leave.NEVER);
    }
    Optional<GuestOwnership.Claim> claim = context.ownership().of(guest);
    Optional<NodeName> home =
        claim.isPresent() ? context.node().home(claim.get().vmid()) : Optional.empty();
    if (home.isPresent()) {
      return requireOnline(claim.orElseThrow().vmid(), home.get());
    }
    Set<StorageId> needed =
        storages.stream().map(StorageId::new).collect(Collectors.toCollection(HashSet::new));
    context.policy(from).historyStorage().ifPresent(needed::add);
    return leastUsed(needed)
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "remote-replica.no-node",
                    "no online node of the receiving cluster has the storages {storages}: add them there, or map them with --storage-map",
                    needed.stream().map(StorageId::value).sorted().toList())));
  }

  private Optional<NodeName> leastUsed(Set<StorageId> storages) throws IOException {
    StorageConfig config = context.storages().config();
    Map<NodeName, Long> counts =
        context.indexes().all().stream()
            .collect(Collectors.groupingBy(ReplicaIndex::keeper, Collectors.counting()));
    return online().stream()
        .filter(node ->
            storages.stream()
                .allMatch(id ->
                    config.storage(id).filter(one -> one.refusal(node).isEmpty()).isPresent()))
        .min(Comparator.comparing(node -> counts.getOrDefault(node, 0L)));
  }

  /** When a replica leaves a node that is offline, with the guest's old configuration. */
  enum Leave {
    NEVER,
    /** Unless that node has some of the old disks; it may only be rebooting. */
    WITH_DISKS,
    /** An administrator is waiting for the guest. */
    ALWAYS
  }

  /**
   * The node on which a replica is synced or activated. With its history on shared storage, it
   * follows the guest's configuration, and can leave a node that is down.
   */
  NodeName forUse(ReplicaIndex index, Leave leave) throws IOException {
    NodeName keeper = index.keeper();
    NodeName own = context.node().home(index.id()).orElse(keeper);
    if (!online().contains(own)) {
      for (NodeName other : mostLike(own)) {
        if ((other.equals(keeper) || context.isShared(index.storage(), other))
            && canMove(index.id(), other, leave)) {
          return other;
        }
      }
    }
    if (!own.equals(keeper) && !context.isShared(index.storage(), own)) {
      throw new Refused(
          Message.of(
              "remote-replica.apart",
              "{guest} is on node '{home}', but its recovery points are on node '{keeper}': migrate it there, or remove them with 'quorate remote replica remove {vmid}'",
              index.label(),
              own,
              keeper,
              index.vmid()));
    }
    return requireOnline(index.id(), own);
  }

  /**
   * Whether the guest's configuration, if there is one, may leave its offline node. Only its lock
   * proves that it does not run there. Without that, its disks become conflict copies, so it may
   * leave if it has no other disk that both copies would write to.
   */
  private boolean canMove(VmId vmid, NodeName other, Leave leave) throws IOException {
    ReplicaConfig old = context.node().configOnAnyNode(vmid).orElse(null);
    if (leave == Leave.NEVER || old == null) {
      return leave != Leave.NEVER;
    }
    GuestOwnership.Role role =
        context.ownership().of(vmid).map(GuestOwnership.Claim::role).orElse(null);
    boolean away = role == GuestOwnership.Role.STANDBY || role == GuestOwnership.Role.SUPERSEDED;
    if (old.isLeftBehind()) {
      return leave == Leave.ALWAYS
          ? away || role == GuestOwnership.Role.OWNER
          : away && hasDisks(old, other);
    }
    for (Map.Entry<String, VolumeId> disk : old.disks().entrySet()) {
      if (!DriveKeys.UNUSED.matcher(disk.getKey()).matches()
          && !old.ownDisks(vmid).containsKey(disk.getKey())
          && context.isShared(disk.getValue().storage(), other)) {
        return false;
      }
    }
    return leave == Leave.ALWAYS
        && away
        && old.lock().isEmpty()
        && old.disks().keySet().containsAll(old.excluded().keySet());
  }

  private boolean hasDisks(ReplicaConfig old, NodeName node) throws IOException {
    for (VolumeId volume : old.disks().values()) {
      if (!context.isShared(volume.storage(), node)) {
        return false;
      }
    }
    return true;
  }

  boolean hasOnlySharedDisks(VmId vmid) throws IOException {
    Optional<ReplicaConfig> config = context.node().configOnAnyNode(vmid);
    Optional<NodeName> home = context.node().home(vmid);
    return config.isPresent() && home.isPresent() && hasDisks(config.get(), home.get());
  }

  /** On any node. It does nothing if no other node can take the replica or the old guest. */
  void leaveOfflineNode(GuestIdentity guest, Leave leave) throws IOException {
    VmId vmid = context.ownership().of(guest).map(GuestOwnership.Claim::vmid).orElse(null);
    if (vmid == null) {
      return;
    }
    Optional<ReplicaIndex> index = find(guest);
    NodeName own = context.node().home(vmid).or(() -> index.map(ReplicaIndex::keeper)).orElse(null);
    if (own == null || online().contains(own)) {
      return;
    }
    for (NodeName other : mostLike(own)) {
      boolean hasHistory =
          index.isEmpty()
              || other.equals(index.get().keeper())
              || context.isShared(index.get().storage(), other);
      if (hasHistory && canMove(vmid, other, leave)) {
        moveConfig(vmid, other);
        if (index.isPresent()) {
          context.indexes().write(index.get().on(other));
        }
        return;
      }
    }
  }

  private void moveConfig(VmId vmid, NodeName to) throws IOException {
    NodeName home = context.node().home(vmid).orElse(to);
    Optional<ReplicaConfig> old = context.node().configOnAnyNode(vmid);
    if (old.isPresent() && !home.equals(to) && !online().contains(home)) {
      log.info("moving the old configuration {} from the offline node '{}'", vmid, home);
      context.node().guests(old.get().type()).store().handOver(vmid, home, to);
    }
  }

  /** The online nodes; first those that lack the fewest of that node's storages. */
  private List<NodeName> mostLike(NodeName keeper) throws IOException {
    var storages =
        context.storages().config().storages().stream()
            .filter(one -> one.holdsVolumes() && one.refusal(keeper).isEmpty())
            .toList();
    return online().stream()
        .sorted(
            Comparator.comparingLong(
                node -> storages.stream().filter(one -> one.refusal(node).isPresent()).count()))
        .toList();
  }

  /** The node on which a replica's points can be read or removed. */
  NodeName forReading(ReplicaIndex index) throws IOException {
    return online().contains(index.keeper()) ? index.keeper() : forUse(index, Leave.WITH_DISKS);
  }

  private NodeName requireOnline(VmId vmid, NodeName node) throws IOException {
    if (!online().contains(node) && context.node().home(vmid).isPresent()) {
      throw new Refused(
          Message.of(
              "remote-replica.old-node-down",
              "the old copy of guest {vmid} is on node '{node}', which is offline. Start that node, or run the failback or failover, which moves the copy if that is safe. If that is refused too and the node is powered off, move the configuration file to another node's directory in /etc/pve/nodes",
              vmid,
              node));
    } else if (!online().contains(node)) {
      throw new Refused(
          Message.of(
              "remote-replica.node-down",
              "the replica {vmid} is on node '{node}', which is offline: start that node",
              vmid,
              node));
    }
    return node;
  }

  /** Becomes the replica's node if it is the chosen one. Call it with the replica's lock held. */
  void takeOver(ReplicaIndex index, NodeName chosen) throws IOException {
    NodeName here = context.node().name();
    if (chosen.equals(here) && !index.keeper().equals(here)) {
      moveConfig(index.id(), here);
      log.info("taking the replica {} over from node '{}'", index.vmid(), index.keeper());
      context.indexes().write(index.on(here));
    }
  }
}
