package org.quorate.migration.replication.loss;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.replication.files.ReplicatedGuests;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.tree.replication.LocalData;
import org.quorate.tree.replication.LocalDisks;
import org.quorate.tree.replication.RecoveryPoint;
import org.quorate.tree.replication.ReplicaCatalog;
import org.quorate.tree.replication.ReplicaLookup;
import org.quorate.tree.replication.ReplicaState;

/**
 * A failover by hand. Its only change is the move of the guest's configuration; the new node then
 * takes its replica over as after a failover by HA.
 */
public record ReplicaRecovery(
    GuestSettings settings,
    ReplicatedGuests store,
    GuestLocker locker,
    ClusterPeers cluster,
    LostDisks lostDisks,
    Usage usage) {
  /** Whether this node may be writing to a guest's disks. */
  @FunctionalInterface
  public interface Usage {
    boolean isInUse(VmId guest) throws IOException, InterruptedException;
  }

  /**
   * What the administrator asks for.
   *
   * @param target empty for the node with the newest replica
   * @param force give up disks that still exist
   * @param nodeIsOff the administrator has made sure that the guest's offline node is powered off
   */
  public record Request(VmId guest, Optional<NodeName> target, boolean force, boolean nodeIsOff) {}

  /** The guest's node, and the replica that the guest continues from. */
  public record Plan(GuestType type, NodeName owner, boolean ownerIsOnline, ReplicaState replica) {}

  /**
   * Checks a request without changing anything.
   *
   * @throws Refused with the remedy
   */
  public Plan plan(Request request) throws IOException, InterruptedException {
    VmId guest = request.guest();
    NodeName owner = store.vms().everywhere().get(guest);
    if (owner == null) {
      throw Refused.missing(
          Message.of("replica.recover.guest-missing", "guest {guest} does not exist", guest));
    }
    if (!cluster.quorate()) {
      throw refusal(
          guest,
          Message.of("replica.recover.no-quorum", "this node has no quorum: see 'pvecm status'"));
    }
    if (request.target().equals(Optional.of(owner))) {
      throw refusal(
          guest,
          Message.of(
              "replica.recover.on-target",
              "it is on node '{node}' already: name a node that has its replica, or omit --target",
              owner));
    }
    ReplicaState replica = replica(request, owner);
    boolean here = owner.equals(settings.node());
    if (here) {
      requireLost(request);
    } else if (cluster.online().contains(owner)) {
      throw refusal(
          guest,
          Message.of(
              "replica.recover.node-online",
              "its node '{node}' is online: run the command there",
              owner));
    } else if (!request.nodeIsOff()) {
      throw refusal(
          guest,
          Message.of(
              "replica.recover.node-may-run",
              "its node '{node}' is offline, but may still run it: make sure that the node is powered off, and add --node-is-off",
              owner));
    }
    return new Plan(store.type(guest), owner, here, replica);
  }

  private void requireLost(Request request) throws IOException, InterruptedException {
    VmId guest = request.guest();
    if (usage.isInUse(guest)) {
      throw refusal(
          guest,
          Message.of(
              "replica.recover.running",
              "it is running: stop it with '{command}'",
              store.type(guest).command("stop", guest)));
    }
    if (!request.force() && lostDisks.of(guest).needed().isEmpty()) {
      throw refusal(
          guest,
          Message.of(
              "replica.recover.nothing-lost",
              "none of its replicated disks is lost: migrate it instead, or add --force to give up the writes since the last sync"));
    }
  }

  private ReplicaState replica(Request request, NodeName owner) throws IOException {
    VmId guest = request.guest();
    GuestConfig config =
        store
            .read(owner, guest)
            .orElseThrow(() ->
                refusal(
                    guest, Message.of("replica.recover.moved", "it has just moved: try again")));
    ReplicaLookup lookup = store.catalogs().lookup();
    LocalDisks disks = lookup.disks(config.text());
    List<ReplicaState> usable = new ArrayList<>();
    List<Message> reasons = new ArrayList<>();
    for (ReplicaCatalog catalog : store.catalogs().read(guest).stream().toList()) {
      for (RecoveryPoint point : catalog.points()) {
        NodeName node = point.node();
        if (point.complete()
            && !node.equals(owner)
            && !cluster.isRemoved(node)
            && request.target().map(node::equals).orElse(true)) {
          ReplicaState state = lookup.state(guest, catalog, point, disks);
          if (!state.hasAllDisks()) {
            reasons.add(
                Message.of(
                    "replica.recover.incomplete",
                    "its replica on node '{node}' is incomplete: {gaps}",
                    node,
                    state.gapsMessage()));
          } else if (!state.canStart() && request.target().isEmpty()) {
            reasons.add(
                Message.of(
                    "replica.recover.suspect",
                    "its replica on node '{node}' is suspect, and may lack writes from before its last sync: restore a backup, or accept that with '--target {node}'",
                    node));
          } else if (!cluster.online().contains(node)) {
            reasons.add(
                Message.of(
                    "replica.recover.target-offline",
                    "node '{node}', which has its replica, is offline",
                    node));
          } else {
            usable.add(state);
          }
        }
      }
    }
    if (reasons.isEmpty()) {
      reasons.add(
          request
              .target()
              .map(node ->
                  Message.of(
                      "replica.recover.not-on-target",
                      "node '{node}' has no replica of it: omit --target",
                      node))
              .orElse(
                  Message.of(
                      "replica.recover.none", "it has no replica: restore it from a backup")));
    }
    return usable.stream()
        .min(ReplicaState.NEWEST_FIRST)
        .orElseThrow(() -> refusal(guest, Message.joined("; ", reasons)));
  }

  /** Checks the request again under the guest's lock, and moves the guest to its replica. */
  public void recover(Request request, Progress log) throws IOException, InterruptedException {
    VmId guest = request.guest();
    // It ends a running sync, and needs none of the guest's storages.
    try (GuestLocks.Held held = locker.lockToStop(guest)) {
      locker.holds().requireNotHeld(guest);
      Plan plan = plan(request);
      NodeName target = plan.replica().node();
      requireIntact(guest, plan);
      ConfigStore<?> configs = plan.type() == GuestType.VM ? store.vms() : store.containers();
      configs.handOver(guest, plan.owner(), target);
      log.line(
          "%s is now on node '%s', with its replica of %s%s"
              .formatted(
                  plan.type().label(guest),
                  target,
                  Instant.ofEpochSecond(plan.replica().seconds()),
                  plan.replica().current() ? "" : ": later writes are lost"));
      if (!plan.replica().canStart()) {
        log.warn(
            "that replica is suspect, and may lack earlier writes too: check the guest's data");
      }
      if (store.read(target, guest).flatMap(config -> config.get("lock")).isPresent()) {
        log.warn(
            "it still has the lock of an interrupted operation: run '"
                + plan.type().command("unlock", guest)
                + "' there");
      }
    }
  }

  /** The catalog can be some seconds behind, and does not know of writes to the replica. */
  private void requireIntact(VmId guest, Plan plan) throws IOException {
    NodeName target = plan.replica().node();
    Set<String> there =
        cluster.replicas(target).holding(guest).disks().stream()
            .map(disk -> disk.volume().toString())
            .collect(Collectors.toSet());
    String config = store.read(plan.owner(), guest).map(GuestConfig::text).orElse("");
    for (LocalDisks.Disk disk : store.catalogs().lookup().disks(config).required()) {
      if (!there.contains(disk.volume())) {
        throw refusal(
            guest,
            Message.of(
                "replica.recover.not-intact",
                "node '{target}' has no intact replica of {key}: choose another with --target, or restore a backup",
                target,
                disk.key()));
      }
    }
  }

  /** Lets the guest's jobs replicate the volumes that have replaced its lost disks. */
  public void acceptDisks(VmId guest, Progress log) throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(guest)) {
      String label = store.require(guest).type().label(guest);
      List<LocalData.Disk> accepted = lostDisks.accept(guest);
      for (LocalData.Disk disk : accepted) {
        log.line(
            "'"
                + disk.volume()
                + "' will be sent in full; its old replicas are kept as conflict copies");
      }
      if (accepted.isEmpty()) {
        log.line("no disk of " + label + " was replaced: nothing was changed");
      }
    }
  }

  private Refused refusal(VmId guest, Message why) {
    return new Refused(
        Message.of(
            "replica.recover.refused", "cannot recover {guest}: {why}", store.label(guest), why));
  }
}
