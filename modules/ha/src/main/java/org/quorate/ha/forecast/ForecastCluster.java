package org.quorate.ha.forecast;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.HaEvent;
import org.quorate.ha.LockAnswer;
import org.quorate.ha.LockName;
import org.quorate.ha.NodeReading;
import org.quorate.ha.PresenceHistory;
import org.quorate.ha.crm.NodeReasons;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.lrm.LrmCommand;
import org.quorate.ha.order.OrderRule;
import org.quorate.ha.order.StartWait;
import org.quorate.ha.placement.ReplicaPlacement;
import org.quorate.ha.rules.GroupsFile;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The copy of a cluster in which a forecast is played: its files, locks and guests, and what its
 * nodes' daemons did so far. Time passes only from one event to the next.
 */
final class ForecastCluster {
  /** More rounds of all daemons together mean that the cluster does not settle. */
  private static final int ROUNDS_MAX = 200_000;

  /** What clocks may differ, and the round in which the promise is seen to be over. */
  private static final long LEASE_MARGIN_MS = 1_000;

  /** The end of a move that has not gone on yet. */
  private static final long STANDS_STILL = Long.MAX_VALUE;

  /** Before the rehearsal began. */
  static final long LONG_AGO_MS = -86_400_000;

  /** One work on a guest, from its order to its end. */
  record GuestAction(
      ServiceId sid,
      NodeName node,
      LrmCommand.Work work,
      long orderedMs,
      long endMs,
      @Nullable String refusal) {
    /** The same, ending then if it stood still. */
    GuestAction goingOn(long newEndMs) {
      return endMs == STANDS_STILL
          ? new GuestAction(sid, node, work, orderedMs, newEndMs, refusal)
          : this;
    }

    /** Where the guest is to be. */
    NodeName at() {
      NodeName target = work.job().target();
      return target == null ? node : target;
    }
  }

  private record Held(NodeName node, long touchedMs) {}

  final Situation situation;
  final ForecastTimings pace;
  final GuestFit fit;

  /** The rehearsal's clock; only ever moves on. */
  long nowMs;

  /** What the master wrote last. */
  ManagerStatus status;

  final TreeMap<NodeName, LrmStatus> lrms;
  final TreeMap<ServiceId, ServiceConfig> services;

  /** Rules, loads and replicas; replaced when groups become rules and when replicas age or move. */
  PlacementReading placement;

  /** Guests that run on each node, lost ones included until they are recovered. */
  final Map<NodeName, Set<ServiceId>> running = new TreeMap<>();

  /** Nodes without power; none comes back. */
  final TreeSet<NodeName> lost = new TreeSet<>();

  /** Lost nodes whose proof is there by now. */
  final Set<NodeName> provenOff = new HashSet<>();

  /** Ended work on guests, in order. */
  final List<GuestAction> done = new ArrayList<>();

  /** Work on guests that goes on. */
  final List<GuestAction> underWay = new ArrayList<>();

  final List<OrderRule> order;

  /** Every wait that the start order caused, by service and its sentence. */
  final Map<ServiceId, Map<String, StartWait>> waited = new TreeMap<>();

  /** The replica that each guest was recovered from since the loss. */
  final Map<ServiceId, Forecast.Replica> failovers = new HashMap<>();

  /** The newer replicas that those recoveries passed over. */
  final Map<ServiceId, List<Forecast.PassedOver>> passedOver = new HashMap<>();

  /** When the nodes were lost, which is the present of the situation; empty before. */
  private OptionalLong lossMs = OptionalLong.empty();

  /** When each guest last came up. */
  private final Map<ServiceId, Long> startedMs = new HashMap<>();

  /** When each lost node's proof comes; gone when it is there. */
  private final Map<NodeName, Long> proofsMs = new HashMap<>();

  /** Who holds each lock, and since when it was last touched. */
  private final Map<LockName, Held> locks = new HashMap<>();

  /** Of the nodes that live. */
  private final TreeMap<NodeName, ForecastDaemons> daemons = new TreeMap<>();

  /** Counts up, so that each round draws other numbers, the same in every rehearsal. */
  private long entropy;

  /** Rounds so far, for the limit on them. */
  private int rounds;

  /** Whether moves begin and get no further; on during {@link #playWithoutMoves} alone. */
  private boolean nothingMoves;

  ForecastCluster(Situation situation, ForecastTimings pace) {
    this.situation = situation;
    this.pace = pace;
    this.fit = new GuestFit(situation);
    this.order =
        pace.everyNodeProven() ? ForecastStartOrder.atOnce(situation.order()) : situation.order();
    this.status = situation.status();
    this.lrms = new TreeMap<>(situation.lrms());
    this.services = new TreeMap<>(situation.services());
    this.placement = situation.placement();
    NodeName master = status.masterNode();
    situation
        .guests()
        .forEach(
            (sid, guest) -> {
              if (guest.running()) {
                running.computeIfAbsent(guest.home(), same -> new TreeSet<>()).add(sid);
              }
            });
    situation
        .members()
        .forEach(
            (node, member) -> {
              running.putIfAbsent(node, new TreeSet<>());
              if (!member.online()) {
                lost.add(node);
              } else if (!status.unresponsive().contains(node)) {
                daemons.put(node, new ForecastDaemons(this, node, node.equals(master) ? 0 : 1));
              }
            });
  }

  /** The same cluster again, so that several things can be tried from one moment on. */
  ForecastCluster copy() {
    ForecastCluster copy = new ForecastCluster(situation, pace);
    copy.nowMs = nowMs;
    copy.status = status;
    copy.lrms.putAll(lrms);
    copy.services.putAll(services);
    copy.placement = placement;
    running.forEach((node, there) -> copy.running.put(node, new TreeSet<>(there)));
    copy.lost.addAll(lost);
    copy.provenOff.addAll(provenOff);
    underWay.forEach(action -> copy.underWay.add(action.goingOn(nowMs + pace.moveMs())));
    copy.startedMs.putAll(startedMs);
    copy.proofsMs.putAll(proofsMs);
    copy.locks.putAll(locks);
    daemons.forEach((node, there) -> copy.daemons.put(node, there.copy(copy)));
    copy.entropy = entropy;
    return copy;
  }

  /** These nodes are gone from this moment on. */
  void lose(Set<NodeName> nodes) {
    lossMs = OptionalLong.of(nowMs);
    lost.addAll(nodes);
    daemons.keySet().removeAll(nodes);
    underWay.removeIf(action -> nodes.contains(action.node()));
    for (NodeName node : nodes) {
      running.put(node, new TreeSet<>());
      proofMs(node).ifPresent(after -> proofsMs.put(node, nowMs + after));
    }
    wakeAll();
  }

  /** After what time the node is proven off; empty = never, so that its lock has to run out. */
  private OptionalLong proofMs(NodeName node) {
    Situation.Member member = situation.members().get(node);
    if (pace.everyNodeProven()) {
      return OptionalLong.of(pace.proofMs());
    }
    if (member != null && member.fenceable()) {
      return OptionalLong.of(pace.proofMs() + member.fenceDelayMs());
    }
    LrmStatus lrm = situation.lrms().get(node);
    OptionalLong promise = lrm == null ? OptionalLong.empty() : lrm.promise();
    return promise.isPresent()
        ? OptionalLong.of(promise.getAsLong() + LEASE_MARGIN_MS)
        : OptionalLong.empty();
  }

  /** Plays until this moment; guests start and stop, and moves begin and get no further. */
  void playWithoutMoves(long untilMs) {
    nothingMoves = true;
    var unused = play(untilMs, false);
    nothingMoves = false;
  }

  /** Plays until nothing more is to come, or this moment; false when it never settles. */
  boolean playUntilRest(long untilMs) {
    return play(untilMs, true);
  }

  private boolean play(long untilMs, boolean untilRest) {
    while (rounds < ROUNDS_MAX) {
      long next = nextMs();
      if (next > untilMs) {
        nowMs = untilMs;
        return true;
      }
      nowMs = Math.max(nowMs, next);
      ageReplicas();
      endActions();
      proveOff();
      for (ForecastDaemons there : List.copyOf(daemons.values())) {
        rounds += there.work();
      }
      if (untilRest && Convergence.isOver(this)) {
        return true;
      }
    }
    return false;
  }

  /** The time that fencing takes counts against {@code max-replica-age}. */
  private void ageReplicas() {
    if (lossMs.isPresent() && !placement.replicas().guests().isEmpty()) {
      long seconds =
          situation.placement().replicas().nowSeconds() + (nowMs - lossMs.getAsLong()) / 1000;
      placement = placement.with(placement.replicas().at(seconds));
    }
  }

  /** The manager recovers a guest on that node. */
  void recover(ServiceId sid, NodeName to) {
    if (placement.replicas().replica(sid, to).isPresent()) {
      failovers.put(sid, replica(sid, to));
    }
    services.computeIfPresent(sid, (same, config) -> config.withHome(to));
    placement = placement.with(placement.replicas().afterFailover(sid, to));
  }

  /** Keeps what the manager says about replicas that it passes over. */
  void report(HaEvent event) {
    if (event.event().equals(NodeReasons.REPLICA_PASSED_OVER)
        && event.fields().get("service") instanceof ServiceId sid
        && event.fields().get("at") instanceof NodeName node) {
      passedOver
          .computeIfAbsent(sid, same -> new ArrayList<>())
          .add(new Forecast.PassedOver(replica(sid, node), node + " " + event.fields().get("why")));
    }
  }

  /** With its age at the loss: later the guest writes nothing that could be lost. */
  private Forecast.Replica replica(ServiceId sid, NodeName node) {
    ReplicaPlacement atLoss =
        placement.replicas().at(situation.placement().replicas().nowSeconds());
    return new Forecast.Replica(node, atLoss.minutes(sid, node));
  }

  private long nextMs() {
    long next = Long.MAX_VALUE;
    for (ForecastDaemons there : daemons.values()) {
      next = Math.min(next, there.nextMs());
    }
    for (GuestAction action : underWay) {
      next = Math.min(next, action.endMs());
    }
    for (long proof : proofsMs.values()) {
      next = Math.min(next, proof);
    }
    return next;
  }

  private void endActions() {
    for (GuestAction action : List.copyOf(underWay)) {
      if (action.endMs() <= nowMs) {
        underWay.remove(action);
        GuestAction ended = carriedOut(action);
        done.add(ended);
        daemons(action.node()).finished(ended);
      }
    }
  }

  private ForecastDaemons daemons(NodeName node) {
    return Objects.requireNonNull(daemons.get(node), "the jobs of a failed node are discarded");
  }

  private GuestAction carriedOut(GuestAction action) {
    if (action.refusal() != null) {
      return action;
    }
    ServiceId sid = action.sid();
    switch (action.work()) {
      case LrmCommand.StartGuest ignored -> {
        there(action.node()).add(sid);
        startedMs.put(sid, nowMs);
      }
      case LrmCommand.StopGuest ignored -> there(action.node()).remove(sid);
      case LrmCommand.StopUnhealthy ignored -> there(action.node()).remove(sid);
      case LrmCommand.MoveGuest move -> {
        NodeName target = move.job().target();
        if (target == null || lost.contains(target)) {
          return new GuestAction(
              sid,
              action.node(),
              move,
              action.orderedMs(),
              action.endMs(),
              "its target node has failed");
        }
        boolean ran = there(action.node()).remove(sid);
        services.computeIfPresent(sid, (same, config) -> config.withHome(target));
        placement = placement.with(placement.replicas().afterMigration(sid, target));
        if (ran && move.live()) {
          there(target).add(sid);
        }
      }
    }
    return action;
  }

  Set<ServiceId> there(NodeName node) {
    return running.computeIfAbsent(node, same -> new TreeSet<>());
  }

  /** When the guest answers whoever looks; what ran when the rehearsal began does. */
  long servesAtMs(ServiceId sid) {
    Long started = startedMs.get(sid);
    return started == null ? LONG_AGO_MS : started + pace.readyMs();
  }

  /** A rule holds a start back: remembered by its name, with all it named at first. */
  void waits(StartWait wait) {
    waited
        .computeIfAbsent(wait.service(), same -> new TreeMap<>())
        .merge(wait.rule(), wait, (old, now) -> old.sinceMs() == now.sinceMs() ? old : now);
  }

  /** A start on the node that waits for an obstacle, or for ever for what does not run. */
  boolean waitsInVain(ServiceId sid, NodeName node) {
    if (placement.starts().obstacle(sid, node).isPresent() && !runs(sid)) {
      return true;
    }
    ForecastDaemons there = daemons.get(node);
    Set<ServiceId> after = there == null ? Set.of() : there.waitsForEver(sid);
    return !after.isEmpty() && after.stream().noneMatch(this::runs);
  }

  private boolean runs(ServiceId sid) {
    return running.values().stream().anyMatch(there -> there.contains(sid));
  }

  /** A daemon orders work on a guest; whether it will succeed is known from the start. */
  void order(NodeName node, LrmCommand.Work work) {
    ServiceId sid = work.job().service();
    Optional<String> refusal =
        switch (work) {
          case LrmCommand.StartGuest ignored -> refusal(sid, node);
          case LrmCommand.StopGuest ignored -> Optional.empty();
          case LrmCommand.StopUnhealthy ignored -> Optional.empty();
          case LrmCommand.MoveGuest move -> refusalToMove(sid, node, move.job().target());
        };
    long takesMs =
        switch (work) {
          case LrmCommand.StartGuest ignored -> pace.startMs();
          case LrmCommand.StopGuest ignored -> pace.stopMs();
          case LrmCommand.StopUnhealthy ignored -> pace.stopMs();
          case LrmCommand.MoveGuest ignored -> pace.moveMs();
        };
    long endMs =
        nothingMoves && work instanceof LrmCommand.MoveGuest ? STANDS_STILL : nowMs + takesMs;
    underWay.add(new GuestAction(sid, node, work, nowMs, endMs, refusal.orElse(null)));
  }

  /** A guest that does not run needs no memory where it goes. */
  private Optional<String> refusalToMove(ServiceId sid, NodeName node, @Nullable NodeName target) {
    if (target == null) {
      return Optional.of("it has no target");
    }
    return placement
        .replicas()
        .migrationError(sid, target)
        .or(() -> there(node).contains(sid) ? refusal(sid, target) : fit.barrier(sid, target));
  }

  private Optional<String> refusal(ServiceId sid, NodeName node) {
    List<ServiceId> there = new ArrayList<>(there(node));
    for (GuestAction action : underWay) {
      if (action.refusal() == null
          && (action.work() instanceof LrmCommand.StartGuest && action.node().equals(node)
              || node.equals(action.work().job().target()))) {
        there.add(action.sid());
      }
    }
    return fit.barrier(sid, node).or(() -> fit.lackOfMemory(sid, node, there));
  }

  private void proveOff() {
    for (Map.Entry<NodeName, Long> proof : Map.copyOf(proofsMs).entrySet()) {
      if (proof.getValue() <= nowMs) {
        proofsMs.remove(proof.getKey());
        provenOff.add(proof.getKey());
        daemons.values().forEach(ForecastDaemons::wakeCrm);
      }
    }
  }

  LockAnswer take(LockName lock, NodeName node, Set<NodeName> breakIfHeldBy) {
    Held held = locks.get(lock);
    boolean alive = held != null && nowMs - held.touchedMs() <= ForecastTimings.LOCK_LIFETIME_MS;
    if (held != null && alive && held.node().equals(node)) {
      locks.put(lock, new Held(node, nowMs));
      return LockAnswer.KEPT;
    }
    if (held != null && alive && !breakIfHeldBy.contains(held.node())) {
      return LockAnswer.REFUSED;
    }
    locks.put(lock, new Held(node, nowMs));
    return LockAnswer.TAKEN;
  }

  void release(LockName lock, NodeName node) {
    locks.computeIfPresent(lock, (same, held) -> held.node().equals(node) ? null : held);
  }

  /** A fencer's work is done when it has the lock: the next one may need it too. */
  void releaseOthers(NodeName node) {
    locks
        .entrySet()
        .removeIf(
            lock ->
                lock.getValue().node().equals(node)
                    && !lock.getKey().equals(LockName.MANAGER)
                    && !lock.getKey().equals(LockName.agent(node)));
  }

  /** What every node has seen of the others. A foreign master counts from its own beginning. */
  PresenceHistory attendance() {
    Map<NodeName, Long> absentSinceMs = new HashMap<>();
    if (lossMs.isPresent() && !pace.equals(ForecastTimings.ROUNDS)) {
      lost.forEach(node -> absentSinceMs.put(node, lossMs.getAsLong()));
    }
    return new PresenceHistory(absentSinceMs, situation.status().unresponsive());
  }

  List<NodeReading> nodes() {
    List<NodeReading> nodes = new ArrayList<>();
    for (NodeName node : situation.members().keySet()) {
      boolean up = !lost.contains(node);
      nodes.add(new NodeReading(node, nodes.size() + 1, up, up));
    }
    return nodes;
  }

  long entropy() {
    return ++entropy;
  }

  void write(ManagerStatus next) {
    boolean orders = !next.ordersSameAs(status);
    status = next;
    if (orders) {
      daemons.values().forEach(ForecastDaemons::wakeLrm);
    }
  }

  void write(NodeName node, LrmStatus next) {
    LrmStatus before = lrms.put(node, next);
    boolean news =
        before == null
            || before.state() != next.state()
            || before.mode() != next.mode()
            || !before.results().equals(next.results());
    if (news) {
      daemons.values().forEach(ForecastDaemons::wakeMaster);
    }
    if (before != null && !before.ready().equals(next.ready())) {
      daemons.values().forEach(ForecastDaemons::wakeIfWaiting);
    }
  }

  void migrateGroups(RulesFile rules, List<String> staying) {
    placement =
        new PlacementReading(
            rules,
            GroupsFile.empty(),
            placement.digest() + "+",
            placement.settings(),
            placement.loads(),
            placement.versions(),
            placement.replicas(),
            placement.sites(),
            placement.storages(),
            placement.starts());
    services.replaceAll(
        (sid, config) -> {
          String group = config.group();
          return group == null
              ? config
              : config.withFailback(config.failback() && !staying.contains(group)).withoutGroup();
        });
  }

  private void wakeAll() {
    daemons.values().forEach(ForecastDaemons::wakeCrm);
    daemons.values().forEach(ForecastDaemons::wakeLrm);
  }

  @Nullable ServiceRecord record(ServiceId sid) {
    return status.services().get(sid);
  }
}
