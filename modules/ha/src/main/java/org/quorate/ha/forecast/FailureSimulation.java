package org.quorate.ha.forecast;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.corosync.conf.QuorumRules;
import org.quorate.ha.explain.NodeText;
import org.quorate.ha.forecast.Forecasts.Arrival;
import org.quorate.ha.forecast.Forecasts.WithFaults;
import org.quorate.ha.impairment.ImpairmentAction;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.lrm.LrmCommand;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.status.Displacement;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Computes several forecasts from one starting state, which is simulated only once. No guest
 * migrates before that point, because a failure hits guests where they are now.
 */
final class FailureSimulation {
  /** Time for a new master to learn the membership, and for operations in progress to end. */
  private static final long BEFORE_MS = 25_000;

  /** Lock expiry, fencing and start retries take minutes; anything slower counts as never. */
  private static final long AFTER_MS = 1_800_000;

  private final Situation situation;
  private final ForecastCluster before;

  /** The steady state from which each forecast starts; computed by the first forecast. */
  private @Nullable ForecastCluster calm;

  FailureSimulation(Situation situation, ForecastTimings pace) {
    this.situation = situation;
    this.before = new ForecastCluster(situation, pace);
    if (situation.count(situation.online()).isQuorate()) {
      before.playWithoutMoves(BEFORE_MS);
    }
  }

  Forecast losing(SortedSet<NodeName> lost) {
    SortedSet<NodeName> left = new TreeSet<>(situation.online());
    left.removeAll(lost);
    QuorumRules.Count count = situation.count(left);
    if (!count.isQuorate()) {
      return withoutQuorum(lost, left, count);
    }
    ForecastCluster after = before.copy();
    after.lose(lost);
    ForecastFaults.report(after, situation.placement().impairments());
    boolean settled = after.playUntilRest(BEFORE_MS + AFTER_MS);
    return new Story(after, lost).told(count, settled && Convergence.isOver(after));
  }

  WithFaults losing(SortedSet<NodeName> lost, QuorumRules.Count count, Impairments faults) {
    if (!count.isQuorate()) {
      return new WithFaults(withoutQuorum(lost, situation.online(), count), Map.of(), Map.of());
    }
    ForecastCluster after = before.copy();
    after.lose(lost);
    boolean settled = ForecastFaults.play(after, faults, AFTER_MS);
    Forecast forecast = new Story(after, lost).told(count, settled);
    Set<ServiceId> moved =
        forecast.moves().stream().map(Forecast.Move::sid).collect(Collectors.toSet());
    Map<ServiceId, Arrival> arrivals = new HashMap<>();
    for (ForecastCluster.GuestAction action : after.done) {
      Situation.Guest guest = situation.guests().get(action.sid());
      // A guest that would have left anyway also escapes its node's fault.
      boolean escapes =
          guest != null
              && !action.at().equals(guest.home())
              && faults.of(action.sid(), guest.home()).anyMatch(ForecastFaults::isPending);
      if (action.refusal() == null && (escapes || moved.contains(action.sid()))) {
        arrivals.put(
            action.sid(),
            new Arrival(
                action.at(),
                action.endMs() - before.nowMs,
                action.work() instanceof LrmCommand.MoveGuest));
      }
    }
    return new WithFaults(forecast, arrivals, ForecastFaults.verdicts(after));
  }

  /** Whether any forecast so far has come to the point where load balancing chooses a guest. */
  boolean mayHaveRebalanced() {
    return before.mayRebalance;
  }

  /** The nodes on which a job may have waited for a worker before the failure. */
  Set<NodeName> busyNodes() {
    Map<NodeName, Integer> jobs = new HashMap<>();
    Stream.concat(before.done.stream(), before.underWay.stream())
        .forEach(action -> jobs.merge(action.node(), 1, Integer::sum));
    jobs.values().removeIf(count -> count < before.maxWorkers());
    return jobs.keySet();
  }

  private Forecast withoutQuorum(
      SortedSet<NodeName> lost, Set<NodeName> left, QuorumRules.Count count) {
    List<Forecast.Stranded> stranded = new ArrayList<>();
    situation
        .guests()
        .forEach((sid, guest) -> {
          boolean managed = isWanted(situation.services().get(sid));
          NodeName node = place(before, sid, guest.home());
          if (lost.contains(node) && (managed || guest.running())
              || left.contains(node) && managed) {
            stranded.add(
                new Forecast.Stranded(
                    sid,
                    guest.name(),
                    node,
                    managed,
                    lost.contains(node)
                        ? noQuorum()
                        : Message.of(
                            "forecast.node-loses-quorum", "its node loses quorum and stops it")));
          }
        });
    return new Forecast(
        lost,
        count.votes(),
        count.quorum(),
        true,
        List.of(),
        stranded,
        List.of(),
        0,
        situation.quorum().deviceIsAway(),
        List.of());
  }

  private List<Message> fenceWarnings(Set<NodeName> lost) {
    return lost.stream()
        .flatMap(node -> Optional.ofNullable(situation.members().get(node)).stream())
        .flatMap(member -> member.fenceWarnings().stream())
        .toList();
  }

  private Message noQuorum() {
    return situation.quorum().deviceIsAway()
        ? Message.of(
            "forecast.no-quorum-without-qdevice",
            "no quorum is left, because the QDevice does not vote: see 'pvecm qdevice status'")
        : Message.of("forecast.no-quorum", "no quorum is left: nothing is started");
  }

  /** The steady state without a failure; migrations in it would happen anyway. */
  private ForecastCluster calm() {
    ForecastCluster known = calm;
    if (known == null) {
      known = before.copy();
      var unused = known.playUntilRest(BEFORE_MS + AFTER_MS);
      calm = known;
    }
    return known;
  }

  private static boolean isWanted(@Nullable ServiceConfig config) {
    return config != null && config.requested() == RequestedState.STARTED;
  }

  private static NodeName place(ForecastCluster world, ServiceId sid, NodeName home) {
    ServiceConfig config = world.services.get(sid);
    return config == null ? home : config.home();
  }

  /** Extracts each guest's outcome from a completed simulation. */
  private final class Story {
    private final ForecastCluster after;
    private final Situation outcome;
    private final SortedSet<NodeName> lost;
    private final List<Forecast.Restart> restarts = new ArrayList<>();
    private final List<Forecast.Stranded> stranded = new ArrayList<>();
    private final List<Forecast.Move> moves = new ArrayList<>();
    private final List<Message> warnings = new ArrayList<>();
    private final Map<ServiceId, List<ForecastCluster.GuestAction>> starts = new HashMap<>();

    Story(ForecastCluster after, SortedSet<NodeName> lost) {
      this.after = after;
      this.outcome = situation.with(after.status, after.services, after.placement);
      this.lost = lost;
      for (ForecastCluster.GuestAction action : after.done) {
        if (!(action.work() instanceof LrmCommand.StopGuest)) {
          starts.computeIfAbsent(action.sid(), same -> new ArrayList<>()).add(action);
        }
      }
    }

    Forecast told(QuorumRules.Count count, boolean settled) {
      situation.guests().forEach(this::guest);
      restarts.sort(
          Comparator.comparingLong(Forecast.Restart::orderedMs)
              .thenComparing(Forecast.Restart::runsMs)
              .thenComparing(Forecast.Restart::sid));
      long ends = restarts.stream().mapToLong(Forecast.Restart::runsMs).max().orElse(0);
      return new Forecast(
          lost,
          count.votes(),
          count.quorum(),
          settled,
          restarts,
          stranded,
          moves,
          ends,
          situation.quorum().deviceIsAway(),
          Stream.concat(fenceWarnings(lost).stream(), warnings.stream()).toList());
    }

    private void guest(ServiceId sid, Situation.Guest guest) {
      ServiceConfig config = situation.services().get(sid);
      NodeName from = place(before, sid, guest.home());
      if (!isWanted(config)) {
        if (lost.contains(from) && guest.running()) {
          stranded.add(
              new Forecast.Stranded(
                  sid,
                  guest.name(),
                  from,
                  false,
                  Message.of(
                      "why.not-managed",
                      "it is not managed by HA: add it with 'ha-manager add {sid}'",
                      sid)));
        }
        return;
      }
      NodeName to = place(after, sid, guest.home());
      boolean runs = after.there(to).contains(sid);
      if (lost.contains(from)) {
        fromLostNode(sid, guest, from, to, runs);
      } else if (!runs && before.there(from).contains(sid)) {
        stranded.add(down(sid, guest, from));
      } else if (after.preempted.containsKey(sid)
          || (!to.equals(from) && place(calm(), sid, guest.home()).equals(from))) {
        moves.add(
            new Forecast.Move(
                sid, guest.name(), from, to, Optional.ofNullable(after.preempted.get(sid))));
      }
    }

    private void fromLostNode(
        ServiceId sid, Situation.Guest guest, NodeName from, NodeName to, boolean runs) {
      if (!before.there(from).contains(sid)) {
        return; // it did not run before either
      }
      overcommitted(sid)
          .ifPresent(node ->
              warnings.add(
                  Message.of(
                      "forecast.overcommits",
                      "HA still tries to start {sid} on {node}, which overcommits that node's memory; the forecast assumes that this start fails",
                      sid,
                      node)));
      if (!runs) {
        stranded.add(down(sid, guest, from));
        return;
      }
      Optional<Message> cutOff = cutOff(sid, from, to);
      // While uplinks are only reported, they must not make admission control refuse a start.
      if (cutOff.isPresent()
          && situation.placement().impairments().action(sid, ImpairmentKind.UPLINK)
              != ImpairmentAction.REPORT) {
        stranded.add(
            new Forecast.Stranded(
                sid,
                guest.name(),
                from,
                true,
                Message.of(
                    "forecast.unreachable",
                    "it is started, but unreachable: {why}",
                    cutOff.get())));
        return;
      }
      cutOff.ifPresent(why ->
          warnings.add(
              Message.of(
                  "forecast.guest-unreachable",
                  "{sid} is started, but unreachable: {why}",
                  sid,
                  why)));
      List<ForecastCluster.GuestAction> all = starts.getOrDefault(sid, List.of());
      ForecastCluster.GuestAction last =
          all.stream().filter(action -> action.refusal() == null).findFirst().orElseThrow();
      restarts.add(
          new Forecast.Restart(
              sid,
              guest.name(),
              from,
              to,
              last.orderedMs() - before.nowMs,
              last.endMs() - before.nowMs,
              refusals(all),
              waits(sid, last.orderedMs()),
              Optional.ofNullable(situation.probes().get(sid)),
              Optional.ofNullable(after.failovers.get(sid)),
              after.passedOver.getOrDefault(sid, List.of())));
    }

    private Forecast.Stranded down(ServiceId sid, Situation.Guest guest, NodeName from) {
      Optional<Message> memory =
          Displacement.waiting(after.status, sid)
              .map(entry ->
                  entry
                      .roomFor()
                      .map(ForecastText::shutDownFor)
                      .orElse(
                          Message.of(
                              "forecast.waits-for-memory",
                              "it is expendable and waits for memory")));
      return new Forecast.Stranded(
          sid,
          guest.name(),
          from,
          true,
          memory.orElseGet(() -> why(sid)),
          memory.isPresent()
              ? Forecast.Shortage.DISPLACED
              : overcommitted(sid).isPresent()
                  ? Forecast.Shortage.OVERCOMMITS
                  : Forecast.Shortage.NONE);
    }

    /** The first node on which HA starts the guest although it does not fit. */
    private Optional<NodeName> overcommitted(ServiceId sid) {
      return starts.getOrDefault(sid, List.of()).stream()
          .filter(action -> action.work() instanceof LrmCommand.StartGuest)
          .filter(action -> action.refusal() instanceof Refusal.NoMemory)
          .map(ForecastCluster.GuestAction::at)
          .findFirst();
    }

    /** Present if the failover takes the guest from a working uplink to a lost one. */
    private Optional<Message> cutOff(ServiceId sid, NodeName from, NodeName to) {
      Impairments now = situation.placement().impairments();
      return now.fault(sid, to, ImpairmentKind.UPLINK)
          .filter(_ -> now.fault(sid, from, ImpairmentKind.UPLINK).isEmpty())
          .map(fault -> NodeText.about(to, fault.faultMessage()));
    }

    private List<Forecast.Wait> waits(ServiceId sid, long orderedMs) {
      return !after.waited.containsKey(sid)
          ? List.of()
          : after.waited.get(sid).values().stream()
              .map(wait ->
                  new Forecast.Wait(
                      wait.rule(),
                      wait.after(),
                      wait.untilMs().isPresent() && wait.untilMs().getAsLong() <= orderedMs))
              .toList();
    }

    private static List<Message> refusals(List<ForecastCluster.GuestAction> actions) {
      return actions.stream()
          .filter(action -> action.refusal() != null)
          .map(action ->
              Message.of(
                  "forecast.refusal",
                  "{node}: {why}",
                  action.at(),
                  Objects.requireNonNull(action.refusal()).text()))
          .distinct()
          .toList();
    }

    /** For a guest that has no usable replica. */
    private Message remedies(ServiceId sid) {
      return Message.joined(
          "; ",
          after.placement.replicas().guest(sid).stream()
              .flatMap(guest ->
                  guest.failoverRemedies(situation.online().contains(guest.owner())).stream())
              .toList());
    }

    private Message why(ServiceId sid) {
      ServiceRecord record = after.record(sid);
      List<Message> refused = refusals(starts.getOrDefault(sid, List.of()));
      if (!refused.isEmpty()) {
        return Message.joined("; ", refused);
      }
      if (record == null) {
        return Message.of("forecast.not-managed-yet", "the HA manager does not manage it yet");
      }
      Optional<Message> pin = after.placement.starts().pin(sid);
      if (record.state() == ServiceState.RECOVERY && pin.isPresent()) {
        return Message.of(
            "forecast.waits-for-node", "{reason}: it waits for {node}", pin.get(), record.node());
      }
      if (record.state() == ServiceState.RECOVERY) {
        return Message.of(
            "forecast.no-eligible-node",
            "no node is eligible: {why}",
            NodeText.joined(NodeText.of(outcome, sid)).then("; ", remedies(sid)));
      }
      if (situation.online().stream()
          .allMatch(
              node -> lost.contains(node) || situation.status().unresponsive().contains(node))) {
        return Message.of(
            "forecast.no-manager", "no other node has an HA manager that renews its lock");
      }
      if (after.status.disarm() != null) {
        return Message.of(
            "forecast.disarmed",
            "the HA manager is disarmed: arm it with 'ha-manager crm-command arm-ha'");
      }
      if (record.state() == ServiceState.STARTED && after.waited.containsKey(sid)) {
        return Message.joined(
            "; ",
            after.waited.get(sid).values().stream()
                .map(wait ->
                    Message.of(
                        "forecast.waits-for-guests",
                        "it waits for {after} to be ready (start order '{rule}')",
                        wait.after(),
                        wait.rule()))
                .toList());
      }
      return switch (record.state()) {
        case ERROR ->
            Message.of(
                "forecast.error",
                "it is in state error: fix the cause, then run 'ha-manager set {sid} --state disabled'",
                sid);
        case FREEZE ->
            Message.of(
                "forecast.frozen", "it is frozen while the LRM of {node} restarts", record.node());
        default ->
            Message.of(
                "forecast.unstable",
                "its state does not stabilize: it is in state {state}",
                record.state().text());
      };
    }
  }
}
