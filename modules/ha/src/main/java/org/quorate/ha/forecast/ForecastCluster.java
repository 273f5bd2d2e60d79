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
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.quorate.fencing.ledger.ProofScope;
import org.quorate.ha.HaEvent;
import org.quorate.ha.LockAnswer;
import org.quorate.ha.LockName;
import org.quorate.ha.NodeReading;
import org.quorate.ha.PresenceHistory;
import org.quorate.ha.crm.NodeReasons;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.explain.NodeText;
import org.quorate.ha.lrm.LrmCommand;
import org.quorate.ha.order.OrderRule;
import org.quorate.ha.order.StartWait;
import org.quorate.ha.rules.GroupsFile;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.MapDraft;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The simulated cluster on which a forecast runs: its files, locks and guests, and its daemons'
 * actions so far. Time advances from one event to the next.
 */
final class ForecastCluster {
  /** More rounds of all daemons together mean that the cluster does not settle. */
  private static final int ROUNDS_MAX = 200_000;

  /** Covers clock drift, and the round that detects the lease's expiry. */
  private static final long LEASE_MARGIN_MS = 1_000;

  /** The end time of a migration that is suspended. */
  private static final long STANDS_STILL = Long.MAX_VALUE;

  /** A time before the simulation began. */
  static final long LONG_AGO_MS = -86_400_000;

  /** One guest operation, from its command to its completion. */
  record GuestAction(
      ServiceId sid,
      NodeName node,
      LrmCommand.Work work,
      long orderedMs,
      long endMs,
      @Nullable Refusal refusal) {
    /** Returns a copy that ends at that time if it was suspended. */
    GuestAction goingOn(long newEndMs) {
      return endMs == STANDS_STILL
          ? new GuestAction(sid, node, work, orderedMs, newEndMs, refusal)
          : this;
    }

    /** The guest's destination node. */
    NodeName at() {
      NodeName target = work.job().target();
      return target == null ? node : target;
    }
  }

  private record Held(NodeName node, long touchedMs) {}

  final Situation situation;
  final ForecastTimings pace;
  final GuestFit fit;

  /** Set before a round in which load balancing may choose a guest; only in the {@link #origin}. */
  boolean mayRebalance;

  /** The cluster that this one is a copy of, or itself. */
  final ForecastCluster origin;

  /** The simulation's clock; monotonic. */
  long nowMs;

  /** What the master wrote last. */
  ManagerStatus status;

  final Map<NodeName, LrmStatus> lrms;

  /** The ready services in {@link #lrms}; a node's entry is removed when it writes its status. */
  private final Map<NodeName, Set<ServiceId>> ready = new HashMap<>();

  final MapDraft<ServiceId, ServiceConfig> services;

  /**
   * Rules, loads and replicas; replaced when groups are converted to rules and when replicas age or
   * move.
   */
  PlacementReading placement;

  /** Guests that run on each node, lost ones included until they are recovered. */
  private final Map<NodeName, Set<ServiceId>> running = new HashMap<>();

  /**
   * The copies of {@link #running} that rounds share; a node's is removed when its guests change.
   */
  private final Map<NodeName, Set<ServiceId>> runningRead = new HashMap<>();

  /** The memory of the guests in {@link #running}, and of the omitted {@link Bystanders}. */
  private final Map<NodeName, Long> runningBytes = new HashMap<>();

  /** Nodes without power; none comes back. */
  final TreeSet<NodeName> lost = new TreeSet<>();

  /** Lost nodes that are proven off by now. */
  final Map<NodeName, ProofScope> proofs = new HashMap<>();

  /** Completed guest operations, in order. */
  final List<GuestAction> done = new ArrayList<>();

  /** Guest operations in progress. */
  final List<GuestAction> underWay = new ArrayList<>();

  /** Those of {@link #underWay} that bring a guest to each node. */
  private final Map<NodeName, List<GuestAction>> arriving = new HashMap<>();

  /**
   * The guests that their nodes are to stop for lack of a storage; set by {@link ForecastFaults}.
   */
  final Set<ServiceId> relocations = new HashSet<>();

  final List<OrderRule> order;

  /** Every wait that the start order caused, by service and its sentence. */
  final Map<ServiceId, Map<String, StartWait>> waited = new TreeMap<>();

  /** The replica that each guest was recovered from since the loss. */
  final Map<ServiceId, Forecast.Replica> failovers = new HashMap<>();

  /** The guests that were shut down since the loss, each with the guest that needed the room. */
  final Map<ServiceId, ServiceId> preempted = new HashMap<>();

  /** The newer replicas that those recoveries skipped. */
  final Map<ServiceId, List<Forecast.PassedOver>> passedOver = new HashMap<>();

  /** When the nodes failed, which corresponds to the situation's current time; empty until then. */
  private OptionalLong lossMs = OptionalLong.empty();

  /** When each guest last came up. */
  private final Map<ServiceId, Long> startedMs = new HashMap<>();

  /** When each lost node will be proven off; removed once it is. */
  private final Map<NodeName, Long> proofsMs = new HashMap<>();

  /** Each lock's holder and last refresh time. */
  private final Map<LockName, Held> locks = new HashMap<>();

  /** The daemons of the surviving nodes. */
  private final TreeMap<NodeName, ForecastDaemons> daemons = new TreeMap<>();

  /**
   * Incremented so that each round gets different random numbers, reproducibly in every simulation.
   */
  private long entropy;

  /** The rounds so far, to enforce their limit. */
  private int rounds;

  /**
   * Whether migrations are suspended after they begin; true only during {@link #playWithoutMoves}.
   */
  private boolean nothingMoves;

  ForecastCluster(Situation situation, ForecastTimings pace) {
    this.origin = this;
    this.situation = situation;
    this.pace = pace;
    this.fit = new GuestFit(situation);
    this.order =
        pace.everyNodeProven() ? ForecastStartOrder.atOnce(situation.order()) : situation.order();
    this.status = situation.status();
    this.lrms = new HashMap<>(situation.lrms());
    this.services = new MapDraft<>(situation.services());
    this.placement = situation.placement();
    runningBytes.putAll(placement.replicas().memory().omittedBytes());
    NodeName master = status.masterNode();
    situation
        .guests()
        .forEach((sid, guest) -> {
          if (guest.running()) {
            setRunning(sid, guest.home(), true);
          }
        });
    situation
        .members()
        .forEach((node, member) -> {
          running.putIfAbsent(node, new HashSet<>());
          if (!member.online()) {
            lost.add(node);
          } else if (!status.unresponsive().contains(node)) {
            daemons.put(node, new ForecastDaemons(this, node, node.equals(master) ? 0 : 1));
          }
        });
  }

  /** Copies the cluster, so that several scenarios can start from the same state. */
  ForecastCluster copy() {
    return new ForecastCluster(this);
  }

  private ForecastCluster(ForecastCluster original) {
    situation = original.situation;
    pace = original.pace;
    fit = original.fit;
    origin = original.origin;
    order = original.order;
    nowMs = original.nowMs;
    status = original.status;
    lrms = new HashMap<>(original.lrms);
    services = new MapDraft<>(original.services);
    placement = original.placement;
    original.running.forEach((node, there) -> running.put(node, new HashSet<>(there)));
    runningRead.putAll(original.runningRead);
    runningBytes.putAll(original.runningBytes);
    lost.addAll(original.lost);
    proofs.putAll(original.proofs);
    original.underWay.forEach(action -> begin(action.goingOn(nowMs + pace.moveMs())));
    startedMs.putAll(original.startedMs);
    proofsMs.putAll(original.proofsMs);
    locks.putAll(original.locks);
    original.daemons.forEach((node, there) -> daemons.put(node, there.copy(this)));
    entropy = original.entropy;
  }

  /** Fails these nodes now. */
  void lose(Set<NodeName> nodes) {
    lossMs = OptionalLong.of(nowMs);
    lost.addAll(nodes);
    daemons.keySet().removeAll(nodes);
    drop(action -> nodes.contains(action.node()));
    for (NodeName node : nodes) {
      there(node).forEach(sid -> setRunning(sid, node, false));
      if (situation.online().contains(node)) {
        // A real LRM acknowledges its services at once; the simulated one only with a result.
        List<String> uids =
            status.servicesOn(node).stream().map(one -> one.getValue().uid()).toList();
        lrms.computeIfPresent(node, (_, lrm) -> lrm.guarding(uids));
      }
      proofMs(node).ifPresent(after -> proofsMs.put(node, nowMs + after));
    }
    wakeAll();
  }

  /** The time until the node is proven off; empty = never, so its lock must expire. */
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

  /**
   * Simulates until this time; guests start and stop, but migrations are suspended after they
   * begin.
   */
  void playWithoutMoves(long untilMs) {
    nothingMoves = true;
    var unused = play(untilMs, false);
    nothingMoves = false;
  }

  /** Simulates until a steady state or this time; returns false if the cluster never settles. */
  boolean playUntilRest(long untilMs) {
    return play(untilMs, true);
  }

  /** Skips idle time, such as a grace period of hours, and wakes the daemons. */
  void skipTo(long laterMs) {
    long skippedMs = laterMs - nowMs;
    nowMs = laterMs;
    locks.replaceAll((_, held) ->
        lost.contains(held.node()) ? held : new Held(held.node(), held.touchedMs() + skippedMs));
    wakeAll();
  }

  boolean play(long untilMs, boolean untilRest) {
    while (rounds < ROUNDS_MAX) {
      long next = nextMs();
      if (next > untilMs) {
        nowMs = untilMs;
        return true;
      }
      nowMs = Math.max(nowMs, next);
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

  /** Changes the configuration of a service, if it has one. */
  void change(ServiceId sid, UnaryOperator<ServiceConfig> change) {
    services.computeIfPresent(sid, (same, config) -> change.apply(config));
  }

  /** The manager recovers a guest on that node. */
  void recover(ServiceId sid, NodeName to) {
    if (placement.replicas().replica(sid, to).isPresent()) {
      failovers.put(sid, replica(sid, to));
    }
    change(sid, config -> config.withHome(to));
    placement = placement.with(placement.replicas().afterFailover(sid, to));
  }

  /** Records the manager's reports about skipped replicas and preempted guests. */
  void report(HaEvent event) {
    if (event.event().equals("preemption")
        && event.fields().get("service") instanceof ServiceId sid
        && event.fields().get("for") instanceof ServiceId other) {
      preempted.put(sid, other);
    }
    if (event.event().equals(NodeReasons.REPLICA_PASSED_OVER)
        && event.fields().get("service") instanceof ServiceId sid
        && event.fields().get("at") instanceof NodeName node) {
      passedOver
          .computeIfAbsent(sid, same -> new ArrayList<>())
          .add(
              new Forecast.PassedOver(
                  replica(sid, node),
                  NodeText.about(
                      node, (Message) Objects.requireNonNull(event.fields().get("why")))));
    }
  }

  /**
   * The replica with its age at the failure: after that the guest writes nothing that could be
   * lost.
   */
  private Forecast.Replica replica(ServiceId sid, NodeName node) {
    return new Forecast.Replica(node, placement.replicas().minutes(sid, node));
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
    for (GuestAction action : underWay) {
      if (action.endMs() <= nowMs) {

        GuestAction ended = carriedOut(action);
        done.add(ended);
        daemons(action.node()).finished(ended);
      }
    }
    drop(action -> action.endMs() <= nowMs);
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
        setRunning(sid, action.node(), true);
        startedMs.put(sid, nowMs);
      }
      case LrmCommand.StopGuest ignored -> setRunning(sid, action.node(), false);
      case LrmCommand.StopUnhealthy ignored -> setRunning(sid, action.node(), false);
      case LrmCommand.MoveGuest move -> {
        NodeName target = move.job().target();
        if (target == null || lost.contains(target)) {
          return new GuestAction(
              sid,
              action.node(),
              move,
              action.orderedMs(),
              action.endMs(),
              new Refusal.Obstacle(
                  Message.of("forecast.target-failed", "its target node has failed")));
        }
        boolean ran = setRunning(sid, action.node(), false);
        change(sid, config -> config.withHome(target));
        placement = placement.with(placement.replicas().afterMigration(sid, target));
        if (ran && move.live()) {
          setRunning(sid, target, true);
        }
      }
    }
    return action;
  }

  Set<ServiceId> there(NodeName node) {
    return runningRead.computeIfAbsent(
        node, _ -> Set.of(running.getOrDefault(node, Set.of()).toArray(ServiceId[]::new)));
  }

  /** Returns whether that is a change. */
  private boolean setRunning(ServiceId sid, NodeName node, boolean runs) {
    Set<ServiceId> there = running.computeIfAbsent(node, same -> new HashSet<>());
    boolean changed = runs ? there.add(sid) : there.remove(sid);
    if (changed) {
      runningRead.remove(node);
      runningBytes.merge(node, runs ? fit.size(sid) : -fit.size(sid), Long::sum);
    }
    return changed;
  }

  /**
   * When the guest starts to pass probes; guests running at the start of the simulation already do.
   */
  long servesAtMs(ServiceId sid) {
    Long started = startedMs.get(sid);
    return started == null ? LONG_AGO_MS : started + pace.readyMs();
  }

  /**
   * Records that a rule delays a start, by the rule's name and with all its initial dependencies.
   */
  void waits(StartWait wait) {
    waited
        .computeIfAbsent(wait.service(), same -> new TreeMap<>())
        .merge(wait.rule(), wait, (old, now) -> old.sinceMs() == now.sinceMs() ? old : now);
  }

  /**
   * Whether a start on the node waits for an obstacle, or indefinitely for a service that is not
   * running.
   */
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

  /** Starts a guest operation for a daemon; its outcome is determined immediately. */
  void order(NodeName node, LrmCommand.Work work) {
    ServiceId sid = work.job().service();
    Optional<Refusal> refusal =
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
    begin(new GuestAction(sid, node, work, nowMs, endMs, refusal.orElse(null)));
  }

  private void begin(GuestAction action) {
    underWay.add(action);
    NodeName arrival =
        action.work() instanceof LrmCommand.StartGuest
            ? action.node()
            : action.work().job().target();
    if (arrival != null && action.refusal() == null) {
      arriving.computeIfAbsent(arrival, _ -> new ArrayList<>()).add(action);
    }
  }

  private void drop(Predicate<GuestAction> over) {
    if (underWay.removeIf(over)) {
      arriving.values().forEach(actions -> actions.removeIf(over));
    }
  }

  /** A stopped guest needs no memory on its target. */
  private Optional<Refusal> refusalToMove(ServiceId sid, NodeName node, @Nullable NodeName target) {
    if (target == null) {
      return Optional.of(
          new Refusal.Obstacle(Message.of("forecast.no-target", "it has no target")));
    }
    return placement
        .replicas()
        .migrationError(sid, target)
        .<Refusal>map(Refusal.Obstacle::new)
        .or(() ->
            there(node).contains(sid)
                ? refusal(sid, target)
                : fit.barrier(sid, target).map(Refusal.Obstacle::new));
  }

  private Optional<Refusal> refusal(ServiceId sid, NodeName node) {
    long used = usedBytes(node, sid);
    return fit.barrier(sid, node)
        .<Refusal>map(Refusal.Obstacle::new)
        .or(() -> fit.lackOfMemory(sid, node, used).map(Refusal.NoMemory::new));
  }

  /** The memory of the other guests that run on the node, or are about to. */
  private long usedBytes(NodeName node, ServiceId without) {
    long bytes =
        runningBytes.getOrDefault(node, 0L)
            - (there(node).contains(without) ? fit.size(without) : 0);
    for (GuestAction action : arriving.getOrDefault(node, List.of())) {
      if (!action.sid().equals(without)) {
        bytes += fit.size(action.sid());
      }
    }
    return bytes;
  }

  private void proveOff() {
    for (Map.Entry<NodeName, Long> proof : Map.copyOf(proofsMs).entrySet()) {
      if (proof.getValue() <= nowMs) {
        proofsMs.remove(proof.getKey());
        proofs.put(proof.getKey(), scope(proof.getKey()));
        daemons.values().forEach(ForecastDaemons::wakeCrm);
      }
    }
  }

  private ProofScope scope(NodeName lost) {
    Situation.Member member = situation.members().get(lost);
    boolean poweredOff = pace.everyNodeProven() || member != null && member.fenceable();
    return poweredOff ? ProofScope.HOST : ProofScope.LEASE;
  }

  /** Whether {@link #take} would be refused, which changes nothing. */
  boolean isRefused(LockName lock, NodeName node, Set<NodeName> breakIfHeldBy) {
    Held held = alive(lock);
    return held != null && !held.node().equals(node) && !breakIfHeldBy.contains(held.node());
  }

  private @Nullable Held alive(LockName lock) {
    Held held = locks.get(lock);
    return held != null && nowMs - held.touchedMs() <= ForecastTimings.LOCK_LIFETIME_MS
        ? held
        : null;
  }

  LockAnswer take(LockName lock, NodeName node, Set<NodeName> breakIfHeldBy) {
    if (isRefused(lock, node, breakIfHeldBy)) {
      return LockAnswer.REFUSED;
    }
    Held held = alive(lock);
    locks.put(lock, new Held(node, nowMs));
    return held != null && held.node().equals(node) ? LockAnswer.KEPT : LockAnswer.TAKEN;
  }

  void release(LockName lock, NodeName node) {
    locks.computeIfPresent(lock, (same, held) -> held.node().equals(node) ? null : held);
  }

  /** Fencing is complete once the lock is acquired, and the next fencer may need the lock too. */
  void releaseOthers(NodeName node) {
    locks
        .entrySet()
        .removeIf(lock ->
            lock.getValue().node().equals(node)
                && !lock.getKey().equals(LockName.MANAGER)
                && !lock.getKey().equals(LockName.agent(node)));
  }

  /** Every node's observations of the others. A foreign master counts only from its own start. */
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

  /** In untimed simulations no job waits for a worker. */
  int maxWorkers() {
    return pace.everyNodeProven() ? Integer.MAX_VALUE : situation.maxWorkers();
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
    Set<ServiceId> wasReady = order.isEmpty() ? Set.of() : ready(node);
    LrmStatus before = lrms.put(node, next);
    ready.remove(node);
    boolean news =
        before == null
            || before.state() != next.state()
            || before.mode() != next.mode()
            || !before.results().equals(next.results());
    if (news) {
      daemons.values().forEach(ForecastDaemons::wakeMaster);
    }
    if (before != null && !order.isEmpty() && !wasReady.equals(ready(node))) {
      daemons.values().forEach(ForecastDaemons::wakeIfWaiting);
    }
  }

  Set<ServiceId> ready(NodeName node) {
    LrmStatus lrm = lrms.get(node);
    return lrm == null ? Set.of() : ready.computeIfAbsent(node, _ -> Set.copyOf(lrm.ready()));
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
            placement.impairments(),
            placement.starts());
    services.replaceAll((sid, config) -> {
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
