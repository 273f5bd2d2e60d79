package org.quorate.health.incident;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.quorate.ha.explain.EvacuationOrder;
import org.quorate.ha.explain.ImpairmentText;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.NodeFailures;
import org.quorate.ha.impairment.SensorTexts;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.health.incident.ImpairmentIncident.Move;
import org.quorate.health.incident.ImpairmentIncident.Outcome;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * One step in recording evacuations and quarantines.
 *
 * <pre>
 * | state     | observation                                     | next
 * | none      | a node is quarantined                           | notified
 * | none      | a guest is ordered to leave an impaired node    | open
 * | open      | no guest is moving any more, or 10 minutes pass | notified
 * | not ended | another order for the same node and fault       | same
 * | notified  | the fault is over, and no guest is moving       | ended
 * </pre>
 */
final class ImpairmentIncidents {
  /** Older orders are ignored, because their incident may have been pruned. */
  private static final long RECENT_MS = 600_000;

  /** Orders of the master's next round share the message. */
  private static final long QUIET_MS = 15_000;

  /** A guest without its storage counts as started while its node stops it. */
  private static final long STOP_MS = 120_000;

  private static final long NOTIFIED_MS = 600_000;
  private static final int INCIDENTS_MAX = 50;

  /** Keeps the record within the size limit of a file in {@code /etc/pve}. */
  private static final int MOVES_MAX = 1000;

  private final ImpairmentFacts facts;
  private final long nowMs;

  /** A working copy, oldest first. */
  private final List<ImpairmentIncident> incidents;

  /** The highest number in use; each new incident raises it. */
  private int last;

  ImpairmentIncidents(Incidents before, ImpairmentFacts facts, long nowMs) {
    this.facts = facts;
    this.nowMs = nowMs;
    this.incidents = new ArrayList<>(before.impairments());
    this.last = before.lastNumber();
  }

  List<ImpairmentIncident> next() {
    NodeFailures.of(facts.status()).forEach(this::addQuarantine);
    facts.orders().stream()
        .filter(order -> nowMs - order.timeMs() < RECENT_MS)
        .sorted(Comparator.comparingLong(EvacuationOrder::timeMs))
        .forEach(this::add);
    incidents.replaceAll(one -> one.open() ? follow(one) : one);
    for (ImpairmentIncident oldest : List.copyOf(incidents)) {
      if (isFull()
          && !oldest.open()
          && nowMs - oldest.endedMs() > RECENT_MS
          && oldest.number() != last) {
        incidents.remove(oldest);
      }
    }
    return incidents;
  }

  private boolean isFull() {
    return incidents.size() > INCIDENTS_MAX
        || incidents.stream().mapToInt(one -> one.moves().size()).sum() > MOVES_MAX;
  }

  private void addQuarantine(NodeName node, NodeFailures failures) {
    for (Impairment one : facts.impairments().of(node)) {
      if (one.kind() == ImpairmentKind.QUARANTINE) {
        long beganMs = failures.seconds().isEmpty() ? nowMs : failures.seconds().getLast() * 1000;
        open(
            node.value(),
            one.fault(),
            ImpairmentText.effect(facts.impairments(), one, facts.status(), false),
            beganMs);
      }
    }
  }

  /** The index of the open incident about this fault, which is added if there is none. */
  private int open(String node, String fault, Message detail, long beganMs) {
    for (int i = 0; i < incidents.size(); i++) {
      ImpairmentIncident one = incidents.get(i);
      if (one.open() && one.node().equals(node) && one.fault().equals(fault)) {
        return i;
      }
    }
    incidents.add(
        new ImpairmentIncident(++last, node, fault, detail, beganMs, List.of(), false, 0));
    return incidents.size() - 1;
  }

  private void add(EvacuationOrder order) {
    GuestType type = GuestType.of(order.sid()).orElse(null);
    if (type == null || !VmId.isValid(order.sid().name())) {
      return;
    }
    int vmid = VmId.parse(order.sid().name()).value();
    if (incidents.stream()
        .filter(one -> one.node().equals(order.node()))
        .flatMap(one -> one.moves().stream())
        .anyMatch(move -> move.vmid() == vmid && move.orderedMs() >= order.timeMs())) {
      return;
    }
    String evidence = facts.fault(order.node(), order.fault()).map(Impairment::detail).orElse("");
    int index = open(order.node(), order.fault(), SensorTexts.parse(evidence), order.timeMs());
    ImpairmentIncident incident = incidents.get(index);
    List<Move> moves = new ArrayList<>(incident.moves());
    moves.removeIf(move -> move.vmid() == vmid);
    moves.add(new Move(type, vmid, order.live(), order.timeMs(), Outcome.MOVING, "", 0));
    incidents.set(index, incident.with(moves, incident.notified(), 0));
  }

  private ImpairmentIncident follow(ImpairmentIncident incident) {
    List<Move> moves =
        incident.moves().stream()
            .map(move -> move.arrivedMs() == 0 ? follow(move, incident.node()) : move)
            .toList();
    boolean settled =
        moves.stream()
            .allMatch(
                move -> move.outcome() != Outcome.MOVING && nowMs - move.orderedMs() >= QUIET_MS);
    return incident.with(
        moves,
        incident.notified() || settled || nowMs - incident.beganMs() >= NOTIFIED_MS,
        settled && facts.fault(incident.node(), incident.fault()).isEmpty() ? nowMs : 0);
  }

  private Move follow(Move move, String from) {
    ServiceRecord record = facts.status().services().get(move.sid());
    if (record == null
        || record.state() == ServiceState.STOPPED
        || record.state() == ServiceState.ERROR) {
      return move.with(Outcome.STOPPED, "", 0);
    }
    if (record.state() != ServiceState.STARTED || !record.running()) {
      return move;
    }
    if (record.node().value().equals(from)) {
      return nowMs - move.orderedMs() < (move.live() ? QUIET_MS : STOP_MS)
          ? move
          : move.with(Outcome.STAYED, "", 0);
    }
    boolean live =
        move.live()
            && move.outcome() != Outcome.STOPPED
            && !facts.wasRecovered(move.sid(), move.orderedMs());
    return move.with(live ? Outcome.MIGRATED : Outcome.RESTARTED, record.node().value(), nowMs);
  }
}
