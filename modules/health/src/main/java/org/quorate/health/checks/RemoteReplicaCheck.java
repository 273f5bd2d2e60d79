package org.quorate.health.checks;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.Words;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.tree.Tree;
import org.quorate.tree.remote.ReplicaIndex;
import org.quorate.tree.remote.StartPermit;

/**
 * The check {@code remote-replicas}: what the nodes have found in the replicas that they keep for
 * other clusters.
 */
public record RemoteReplicaCheck(Tree tree, Supplier<Set<NodeName>> online, InstantSource clock) {

  /** As for the finding of the cluster that runs the job. */
  private static final Duration GRACE = Duration.ofHours(1);

  public CheckOutcome run() throws IOException {
    List<VmId> ids =
        tree.list(ReplicaIndex.DIRECTORY).stream().filter(VmId::isValid).map(VmId::parse).toList();
    if (ids.isEmpty()) {
      return CheckOutcome.unused(
          Message.of("health.remote-replicas.unused", "no replicas are kept for other clusters"));
    }
    Set<NodeName> members = online.get();
    List<Finding> findings = new ArrayList<>();
    for (VmId vmid : ids) {
      Optional<String> text = tree.read(ReplicaIndex.path(vmid));
      Optional<ReplicaIndex> index = text.flatMap(ReplicaIndex::parse);
      List<Finding> found = new ArrayList<>();
      text.flatMap(_ -> finding(vmid, index, members)).ifPresent(found::add);
      if (index.isPresent() && StartPermit.isAway(tree, vmid)) {
        failover(index.get()).ifPresent(found::add);
        stale(index.get()).ifPresent(found::add);
      }
      found.forEach(finding -> findings.add(finding.about(Finding.VMID, vmid.value())));
    }
    return CheckOutcome.of(
        Message.of(
            "health.remote-replicas.ok",
            "{count} {count|replica is|replicas are} kept for other clusters",
            ids.size()),
        findings);
  }

  private static Optional<Finding> finding(
      VmId vmid, Optional<ReplicaIndex> index, Set<NodeName> members) {
    if (index.isEmpty()) {
      return Optional.of(
          lost(
              vmid,
              Message.of(
                  "remote-replica.index-damaged",
                  "'/etc/pve/{file}' is damaged",
                  ReplicaIndex.path(vmid))));
    }
    if (!members.contains(index.get().keeper())) {
      return Optional.of(
          Finding.warning(
              "remote-replicas/offline:" + vmid,
              Message.of(
                  "finding.remote-replicas.offline",
                  "the replica {vmid} is on node '{node}', which is offline",
                  vmid,
                  index.get().keeper()),
              Message.of(
                  "remedy.remote-replicas.offline",
                  "Start that node. Another node can use the replica only if its recovery points are on shared storage.")));
    }
    return Optional.ofNullable(index.get().problem()).map(problem -> finding(vmid, problem));
  }

  private static Finding finding(VmId vmid, ReplicaIndex.Problem problem) {
    return switch (problem.kind()) {
      case LOST -> lost(vmid, problem.message());
      case DAMAGED ->
          Finding.critical(
              "remote-replicas/damaged:" + vmid,
              Message.of(
                  "finding.remote-replicas.damaged",
                  "some recovery points of the replica {vmid} cannot be read: {reason}",
                  vmid,
                  problem.message()),
              Message.of(
                  "remedy.remote-replicas.damaged",
                  "Check the storage for I/O errors. After the next sync, remove the older points with 'quorate remote replica remove {vmid} --point POINT', or let them expire.",
                  vmid));
      case BEHIND ->
          Finding.warning(
              "remote-replicas/behind:" + vmid,
              Message.of(
                  "finding.remote-replicas.behind",
                  "the volumes of the replica {vmid} lack its newest recovery point: {reason}",
                  vmid,
                  problem.message()),
              Message.of(
                  "remedy.remote-replicas.behind",
                  "Repair the storage or free up space. A failover must first write these volumes."));
      case FULL ->
          Finding.warning(
              "remote-replicas/full:" + vmid,
              Message.of(
                  "finding.remote-replicas.full",
                  "the replica {vmid} accepts no new recovery points: {reason}",
                  vmid,
                  problem.message()),
              Message.of(
                  "remedy.remote-replicas.full",
                  "Free up space or raise the limit. 'quorate remote replica prune {vmid}' applies the retention now.",
                  vmid));
    };
  }

  private static Optional<Finding> failover(ReplicaIndex index) {
    List<Message> warnings = new ArrayList<>(index.warnings());
    index.suspicion().ifPresent(warnings::addFirst);
    if (warnings.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.warning(
            "remote-replicas/failover:" + index.vmid(),
            Message.of(
                "finding.remote-replicas.failover",
                "after a failover, {reason}",
                Message.joined("; ", warnings)),
            Message.of(
                "remedy.remote-replicas.failover",
                "Provide what the guest needs, or change it in the cluster that runs it. It is checked again within five minutes.")));
  }

  /** The cluster that runs the job may be unable to report anything. */
  private Optional<Finding> stale(ReplicaIndex index) {
    Long interval = index.intervalSeconds();
    if (interval == null || index.points().isEmpty()) {
      return Optional.empty();
    }
    Duration age =
        Duration.between(Instant.ofEpochMilli(index.points().getFirst().taken()), clock.instant());
    if (age.minus(GRACE).toSeconds() / 2 <= interval) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.warning(
            "remote-replicas/stale:" + index.vmid(),
            Message.of(
                "finding.remote-replicas.stale",
                "the newest recovery point of the replica {vmid} is {age} old, and its job had an interval of {interval}",
                index.vmid(),
                Words.period(age),
                Words.period(Duration.ofSeconds(interval))),
            Message.of(
                "remedy.remote-replicas.stale",
                "Check 'quorate remote jobs' on remote '{remote}'. If the replication has ended, run 'quorate remote replica remove {vmid}'.",
                index.remote(),
                index.vmid())));
  }

  private static Finding lost(VmId vmid, Message reason) {
    return Finding.critical(
        "remote-replicas/lost:" + vmid,
        Message.of(
            "finding.remote-replicas.lost",
            "the replica {vmid} cannot be read: {reason}",
            vmid,
            reason),
        Message.of(
            "remedy.remote-replicas.lost",
            "Make its storage available again. If the data is gone, run 'quorate remote replica remove {vmid}', or 'forget' if that fails; the next sync then starts afresh.",
            vmid));
  }
}
