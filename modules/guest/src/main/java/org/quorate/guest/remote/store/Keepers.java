package org.quorate.guest.remote.store;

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
import org.quorate.model.remote.GuestIdentity;
import org.quorate.model.remote.GuestOwnership;
import org.quorate.model.remote.RemoteName;
import org.quorate.model.remote.ReplicaIndex;
import org.quorate.storage.StorageConfig;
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
      return forUse(index.get(), newest.plus(REBOOT).isBefore(context.clock().instant()));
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
        .orElseThrow(
            () ->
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
        .filter(
            node ->
                storages.stream()
                    .allMatch(
                        id ->
                            config
                                .storage(id)
                                .filter(one -> one.refusal(node).isEmpty())
                                .isPresent()))
        .min(Comparator.comparing(node -> counts.getOrDefault(node, 0L)));
  }

  /**
   * The node on which a replica is synced or activated. With its history on shared storage, it
   * follows the guest's configuration, and can leave a node that is down.
   */
  NodeName forUse(ReplicaIndex index, boolean mayLeave) throws IOException {
    NodeName keeper = index.keeper();
    NodeName home = context.node().home(index.id()).orElse(null);
    if (home != null && !home.equals(keeper)) {
      if (!context.isShared(index.storage(), home)) {
        throw new Refused(
            Message.of(
                "remote-replica.apart",
                "{guest} is on node '{home}', but its recovery points are on node '{keeper}': migrate it there, or remove them with 'quorate remote replica remove {vmid}'",
                index.label(),
                home,
                keeper,
                index.vmid()));
      }
      return requireOnline(index.id(), home);
    }
    if (home == null && mayLeave && !online().contains(keeper)) {
      for (NodeName other : mostLike(keeper)) {
        if (context.isShared(index.storage(), other)) {
          return other;
        }
      }
    }
    return requireOnline(index.id(), keeper);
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
    return online().contains(index.keeper()) ? index.keeper() : forUse(index, true);
  }

  private NodeName requireOnline(VmId vmid, NodeName node) {
    if (!online().contains(node)) {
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
      log.info("taking the replica {} over from node '{}'", index.vmid(), index.keeper());
      context.indexes().write(index.on(here));
    }
  }
}
