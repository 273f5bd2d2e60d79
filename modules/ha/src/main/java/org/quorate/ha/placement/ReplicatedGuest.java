package org.quorate.ha.placement;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.quorate.ha.text.TextFormats;
import org.quorate.ha.text.Wording;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.tree.replication.GuestReplicas;
import org.quorate.tree.replication.LocalDisks;
import org.quorate.tree.replication.ReplicaState;

/**
 * An HA guest with replicated local disks: where it can fail over or migrate, and why not.
 *
 * @param jobs the id of the job that syncs each node's replica
 * @param missingStorages by node, a storage of its disks that {@code storage.cfg} does not enable
 *     there
 */
public record ReplicatedGuest(
    ServiceId sid,
    GuestReplicas replicas,
    ReplicaAgeRule ageRule,
    Map<NodeName, String> jobs,
    Map<NodeName, String> missingStorages) {

  private static final TextFormats AGES = new TextFormats();
  private static final TextFormats.Format KNOWN_AGE =
      AGES.add(values -> Message.of("placement.replica-age", "{minutes} min old", values[0]));
  private static final TextFormats.Format UNKNOWN_AGE =
      AGES.add(_ -> Message.of("placement.replica-age-unknown", "of unknown age"));

  private static final Message NO_REPLICA =
      Message.of("placement.no-replica", "has no replica of its disks");

  public ReplicatedGuest {
    jobs = Map.copyOf(jobs);
    missingStorages = Map.copyOf(missingStorages);
  }

  /** The node that has its configuration and its current disks. */
  public NodeName owner() {
    return replicas.owner();
  }

  public ReplicatedGuest with(ReplicaAgeRule other) {
    return new ReplicatedGuest(sid, replicas, other, jobs, missingStorages);
  }

  /** {@code 4 min old} or {@code of unknown age}. */
  public static String ageText(Optional<Long> minutes) {
    return age(minutes).text();
  }

  public static Message age(Optional<Long> minutes) {
    return minutes.map(KNOWN_AGE::message).orElseGet(UNKNOWN_AGE::message);
  }

  /** Reads {@link #ageText}. */
  public static Message parseAge(String text) {
    return AGES.parse(text);
  }

  /** Why it cannot fail over to the node, as a phrase whose subject is that node. */
  public Optional<Message> failoverRefusal(NodeName node, long nowSeconds) {
    ReplicaState replica = replicas.on(node).orElse(null);
    if (replica == null) {
      return Optional.of(NO_REPLICA);
    }
    if (!replica.canStart() && replica.hasAllDisks()) {
      return Optional.of(
          Wording.remark(
              Message.of(
                  "placement.suspect-replica",
                  "has a suspect replica, because the change tracking has missed a write"),
              byHand(node)));
    }
    if (!replica.canStart()) {
      return Optional.of(
          Message.of(
              "placement.incomplete-replica",
              "has an incomplete replica: {gaps}",
              replica.gapsMessage()));
    }
    return missingStorage(node).or(() -> tooOld(replica, nowSeconds));
  }

  private Optional<Message> tooOld(ReplicaState replica, long nowSeconds) {
    if (replica.current()) {
      return Optional.empty();
    }
    return ageRule
        .refusal(replica.seconds(), replicas.overdueSeconds(replica.node()), nowSeconds)
        .map(why -> Wording.remark(why, byHand(replica.node())));
  }

  private Message byHand(NodeName node) {
    return Message.of(
        "placement.recover-by-hand",
        "once {owner} is off, 'pvesr recover {vmid} --target {node} --node-is-off' accepts the loss",
        owner(),
        sid.name(),
        node);
  }

  private Optional<Message> missingStorage(NodeName node) {
    return Optional.ofNullable(missingStorages.get(node))
        .map(storage ->
            Message.of("placement.missing-storage", "does not have storage '{storage}'", storage));
  }

  /** Why it cannot migrate to any node, with the remedy. */
  public Optional<Message> migrationObstacle() {
    return replicas.migrationObstacle().or(this::neverReplicated);
  }

  /** Why the scheduler may have found no node to migrate it to. */
  public Message whyStaying() {
    String nodes =
        replicas.replicas().keySet().stream()
            .map(NodeName::value)
            .collect(Collectors.joining(", "));
    return migrationObstacle()
        .orElse(
            nodes.isEmpty()
                ? Message.of(
                    "placement.no-other-replica", "no other node has a replica of its disks")
                : Message.of(
                    "placement.replica-unusable",
                    "it has a replica on {nodes}, but cannot migrate there now: see 'ha-manager why {sid}'",
                    nodes,
                    sid));
  }

  private Optional<Message> neverReplicated() {
    return replicas.replicas().values().stream()
        .flatMap(replica -> replica.gaps().stream())
        .filter(gap -> !gap.reason().isClosedBySync())
        .findFirst()
        .map(gap ->
            Message.of(
                "placement.never-replicated",
                "{gap}: detach it, or move it to shared storage",
                gap.message()));
  }

  /**
   * Why it cannot migrate to the node, as a phrase whose subject is that node. An outdated replica
   * is enough, because the migration syncs it.
   */
  public Optional<Message> migrationRefusal(NodeName node) {
    if (hasNoReplica(node)) {
      return Optional.of(NO_REPLICA);
    }
    return missingStorage(node)
        .or(() ->
            migrationObstacle()
                .map(why -> Message.of("placement.not-eligible", "is not eligible: {why}", why)));
  }

  private boolean hasNoReplica(NodeName node) {
    return replicas
        .on(node)
        .map(one ->
            one.lacks(ReplicaState.Reason.LOST) || one.lacks(ReplicaState.Reason.UNAVAILABLE))
        .orElse(true);
  }

  /** As {@link #migrationRefusal}, as a sentence with the remedy. */
  public Optional<Message> migrationError(NodeName node) {
    Message remedy = hasNoReplica(node) ? syncRemedy(node) : Message.EMPTY;
    return migrationObstacle()
        .or(() -> migrationRefusal(node).map(why -> Wording.about(node, why).then(": ", remedy)));
  }

  /** How the node gets an up-to-date replica while the guest's own node is up. */
  public Message syncRemedy(NodeName node) {
    String job = jobs.get(node);
    return job == null
        ? Message.of(
            "placement.add-replication",
            "add a replication job for it with 'pvesr create-local-job'")
        : Message.of(
            "placement.sync-now", "run 'pvesr schedule-now {job}' on {node}", job, owner());
  }

  /**
   * What makes a failover possible, one phrase each.
   *
   * @param ownerIsUp the failure is hypothetical, so a sync can still run
   */
  public List<Message> failoverRemedies(boolean ownerIsUp) {
    Message afterFailure =
        Message.of("placement.await-owner", "wait for {node} to return", owner())
            .then(", ", withoutDisks().orElse(Message.EMPTY));
    if (!ownerIsUp) {
      return List.of(afterFailure);
    }
    Message syncs =
        new TreeMap<>(jobs)
            .entrySet().stream()
                .filter(job -> replicas.on(job.getKey()).map(ReplicaState::isOutdated).orElse(true))
                .map(job -> "'pvesr schedule-now " + job.getValue() + "'")
                .distinct()
                .map(Message::verbatim)
                .reduce(Wording::either)
                .orElse(Message.EMPTY);
    Message later =
        Message.of("placement.after-failure", "after a failure, {remedy}", afterFailure);
    return syncs.isEmpty()
        ? List.of(later)
        : List.of(
            Message.of(
                "placement.sync-in-time", "run {commands} while {node} is up", syncs, owner()),
            later);
  }

  /** For the newest replica that provides some of the disks, but not all. */
  private Optional<Message> withoutDisks() {
    int required = replicas.disks().required().size();
    return replicas.replicas().values().stream()
        .filter(replica -> !replica.canStart() && replica.gaps().size() < required)
        .min(ReplicaState.NEWEST_FIRST)
        .map(replica -> replica.gaps().stream().map(ReplicaState.Gap::key).toList())
        .map(keys ->
            Message.of(
                "placement.start-without-disks",
                "or, to start the guest without {disks}, delete {disks|that line|those lines} from /etc/pve/{directory}/{vmid}.conf",
                keys,
                GuestType.of(sid).orElse(GuestType.VM).configDirectory(owner()),
                sid.name()));
  }

  /**
   * After a failover: the node's replica has become the guest's disks, and the snapshots remain on
   * the old node.
   */
  ReplicatedGuest failedOverTo(NodeName node) {
    LocalDisks disks = replicas.disks();
    LocalDisks withoutSnapshots =
        new LocalDisks(
            disks.disks(),
            disks.generation(),
            disks.createdSeconds(),
            false,
            List.of(),
            disks.images());
    return on(node, withoutSnapshots, new TreeMap<>(replicas.replicas()));
  }

  /** After a migration: the disks on the source node are the newest replica. */
  ReplicatedGuest migratedTo(NodeName node, long nowSeconds) {
    SortedMap<NodeName, ReplicaState> all = new TreeMap<>(replicas.replicas());
    long sequence = all.values().stream().mapToLong(ReplicaState::sequence).max().orElse(0) + 1;
    all.put(
        owner(),
        new ReplicaState(
            owner(), ageRule.lastSeenSeconds().orElse(nowSeconds), sequence, List.of()));
    return on(node, replicas.disks(), all);
  }

  private ReplicatedGuest on(
      NodeName node, LocalDisks disks, SortedMap<NodeName, ReplicaState> all) {
    all.remove(node);
    Map<NodeName, String> reversed = new TreeMap<>(jobs);
    Optional.ofNullable(reversed.remove(node)).ifPresent(job -> reversed.put(owner(), job));
    Map<NodeName, Long> overdue = new TreeMap<>(replicas.overdueSeconds());
    overdue.remove(node);
    return new ReplicatedGuest(
        sid,
        new GuestReplicas(node, disks, all, overdue),
        new ReplicaAgeRule(ageRule.maxMinutes(), ageRule.lastSeenSeconds(), false),
        reversed,
        missingStorages);
  }
}
