package org.quorate.ha.loss;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.ha.crm.EvacuationVerdict;
import org.quorate.ha.explain.NodeText;
import org.quorate.ha.forecast.Forecast;
import org.quorate.ha.forecast.Forecasts;
import org.quorate.ha.forecast.LossImpact.LossOutcome;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.StayReason;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Tells what becomes of each guest.
 *
 * @param facilities what each node that keeps running has lost
 * @param fates of the nodes outside the quorate partition
 */
record GuestOutcomes(
    Situation situation,
    Map<NodeName, List<Facility>> facilities,
    Map<NodeName, NodeFate> fates,
    Forecasts.WithFaults simulated) {
  /** A guest's outcome, the node on which it ends up, and when it gets there. */
  record Result(LossOutcome outcome, NodeName node, long afterMs, Message why) {}

  /** Empty if the running guest is not affected. */
  Optional<Result> of(ServiceId sid, NodeName home, Set<Facility> needs) {
    NodeFate fate = fates.get(home);
    boolean untouched =
        fate != null && fate.method() == NodeFate.Method.DISARMED && facilities.containsKey(home);
    Optional<Result> result =
        fate == null
            ? onMember(sid, home, needs)
            : isManaged(sid) && !untouched
                ? Optional.of(managed(sid, home, fate))
                : unmanaged(home, fate, needs);
    if (result.filter(one -> !one.outcome().isInService()).isPresent()) {
      return result;
    }
    NodeName node = result.map(Result::node).orElse(home);
    return lack(node, needs)
        .map(lack ->
            new Result(
                lack.kind() == ImpairmentKind.STORAGE
                    ? LossOutcome.BLOCKED
                    : LossOutcome.UNREACHABLE,
                node,
                result.map(Result::afterMs).orElse(0L),
                fault(node, lack).then("; ", whyItStays(sid, node, lack))))
        .or(() -> result);
  }

  /** Keeps the simulation's own entry, which also tells whether the guest is expendable. */
  Forecast.Stranded asStranded(ServiceId sid, Situation.Guest guest, Result result) {
    return simulated.forecast().stranded().stream()
        .filter(one -> one.sid().equals(sid) && one.why().equals(result.why()))
        .findFirst()
        .orElseGet(() ->
            new Forecast.Stranded(sid, guest.name(), guest.home(), isManaged(sid), result.why()));
  }

  private boolean isManaged(ServiceId sid) {
    ServiceConfig config = situation.services().get(sid);
    return config != null && config.requested() == RequestedState.STARTED;
  }

  private Optional<Result> onMember(ServiceId sid, NodeName home, Set<Facility> needs) {
    return stranded(sid)
        .map(why -> new Result(LossOutcome.DOWN, home, 0, why))
        .or(() ->
            Optional.ofNullable(simulated.arrivals().get(sid))
                .map(arrival ->
                    new Result(
                        arrival.live() ? LossOutcome.MIGRATED : LossOutcome.RESTARTED,
                        arrival.node(),
                        arrival.afterMs(),
                        lack(home, needs).map(lack -> fault(home, lack)).orElse(Message.EMPTY))));
  }

  private Result managed(ServiceId sid, NodeName home, NodeFate fate) {
    boolean alive = facilities.containsKey(home) && fate.method() != NodeFate.Method.DEVICE;
    boolean held = alive && fate.selfFencing() == NodeFate.Reaction.HOLD;
    if (!simulated.forecast().quorate()) {
      return held
          ? new Result(
              LossOutcome.HELD,
              home,
              0,
              Message.of("loss.resumes", "it resumes when its node has quorum again"))
          : new Result(
              LossOutcome.DOWN,
              home,
              0,
              alive
                  ? Message.of("forecast.node-loses-quorum", "its node loses quorum and stops it")
                  : Message.of("forecast.no-quorum", "no quorum is left: nothing is started"));
    }
    if (fate.method() == NodeFate.Method.OPERATOR) {
      return new Result(LossOutcome.DOWN, home, 0, fate.method().text());
    }
    return simulated.forecast().restarts().stream()
        .filter(one -> one.sid().equals(sid))
        .findFirst()
        .map(one ->
            new Result(
                LossOutcome.FAILED_OVER,
                one.to(),
                one.runsMs(),
                one.replica().isPresent()
                    ? Message.of(
                        "loss.from-replica", "it starts from a replica: later writes are lost")
                    : Message.EMPTY))
        .orElseGet(() ->
            new Result(
                held ? LossOutcome.HELD : LossOutcome.DOWN,
                home,
                0,
                stranded(sid).orElse(Message.EMPTY)));
  }

  private Optional<Result> unmanaged(NodeName home, NodeFate fate, Set<Facility> needs) {
    if (!facilities.containsKey(home)) {
      return Optional.of(
          new Result(
              LossOutcome.DOWN,
              home,
              0,
              Message.of("loss.not-managed", "it is not managed by HA")));
    }
    if (fate.method() == NodeFate.Method.DEVICE || fate.selfFencing() == NodeFate.Reaction.RESET) {
      return Optional.of(
          new Result(
              LossOutcome.DOWN,
              home,
              0,
              Message.of(
                  "loss.node-fenced",
                  "its node is powered off or reset; it is not managed by HA")));
    }
    return needs.stream()
            .anyMatch(need ->
                need.kind() == ImpairmentKind.STORAGE
                    && fate.fencedStorages().contains(need.name()))
        ? Optional.of(new Result(LossOutcome.BLOCKED, home, 0, fate.method().text()))
        : Optional.empty();
  }

  private Optional<Message> stranded(ServiceId sid) {
    return simulated.forecast().stranded().stream()
        .filter(one -> one.sid().equals(sid))
        .map(Forecast.Stranded::why)
        .findFirst();
  }

  private Optional<Facility> lack(NodeName node, Set<Facility> needs) {
    return facilities.getOrDefault(node, List.of()).stream().filter(needs::contains).findFirst();
  }

  private static Message fault(NodeName node, Facility lack) {
    return NodeText.about(
        node, new Impairment(lack, Impairment.Stage.CONFIRMED, 0, "").faultMessage());
  }

  private Message whyItStays(ServiceId sid, NodeName node, Facility lack) {
    if (!isManaged(sid)) {
      return Message.of("loss.not-managed", "it is not managed by HA");
    }
    if (situation.status().disarm() != null) {
      return StayReason.DISARMED.message();
    }
    if (facilities.values().stream().allMatch(lost -> lost.contains(lack))) {
      return Message.of("loss.all-impaired", "all nodes have the same impairment");
    }
    if (simulated.verdicts().get(sid) instanceof EvacuationVerdict.Stay stay) {
      return stay.reason().message();
    }
    return situation.placement().impairments().monitors(node, lack)
        ? Message.of("loss.immovable", "it cannot be moved")
        : Message.of("loss.not-monitored", "its node does not monitor that");
  }
}
