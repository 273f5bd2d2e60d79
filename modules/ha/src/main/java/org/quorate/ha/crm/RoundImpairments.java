package org.quorate.ha.crm;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.quorate.ha.HaEvent;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentAction;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.impairment.NodeFailures;
import org.quorate.ha.impairment.PastEvacuations;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The master's part in impairments: it counts node failures, and executes the {@link
 * EvacuationPlan}.
 */
final class RoundImpairments {
  private final ManagerRound round;
  private final Impairments impairments;

  /** Changed by {@link #countFailures} and {@link #release}. */
  private final Map<NodeName, NodeFailures> failures;

  /** Changed by {@link #evacuate} and {@link #movedByHand}. */
  private PastEvacuations past;

  /** The records before this round. */
  private final Map<ServiceId, ServiceRecord> stored;

  /** The guests that a command of this round moves; {@link #movedByHand} adds to it. */
  private final Set<ServiceId> commanded = new HashSet<>();

  RoundImpairments(ManagerRound round, ManagerStatus status) {
    this.round = round;
    this.impairments = round.reading.placement().impairments();
    this.failures = NodeFailures.of(status);
    this.past = PastEvacuations.of(status);
    this.stored = status.services();
  }

  /** Call when the nodes' states are current. Foreign managers do not know the field. */
  void countFailures() {
    failures.keySet().retainAll(round.nodes.keySet());
    for (NodeName node : round.nodes.keySet()) {
      if (round.isByQuorate(node) || failures.containsKey(node)) {
        NodeFailures before = failures.getOrDefault(node, NodeFailures.NONE);
        boolean failed = !round.isOperational(node) && (before.down() || isUnannounced(node));
        if (failed || failures.containsKey(node)) {
          change(
              node,
              before.step(failed, impairments.settings(), round.reading.wallSeconds()),
              "stable");
        }
      }
    }
  }

  /** A reboot, a restart of a daemon and work on a disarmed cluster are no failures. */
  private boolean isUnannounced(NodeName node) {
    return round.disarm == null
        && round.isByQuorate(node)
        && round.lrmMode(node) == LrmMode.ACTIVE
        && !round.maintenanceRequests.contains(node)
        && (!round.isMember(node) || round.isUnresponsive(node));
  }

  void release(NodeName node) {
    change(node, failures.getOrDefault(node, NodeFailures.NONE).released(), "command");
  }

  private void change(NodeName node, NodeFailures after, String cause) {
    boolean before = failures.getOrDefault(node, NodeFailures.NONE).isQuarantined();
    failures.put(node, after);
    if (after.isQuarantined() && !before) {
      round.report(
          HaEvent.of("node_quarantined", "subject", node, "failures", after.seconds().size()));
    } else if (before && !after.isQuarantined()) {
      round.report(HaEvent.of("node_released", "subject", node, "cause", cause));
    }
  }

  void movedByHand(ServiceId sid) {
    Stream.concat(Stream.of(sid), round.rules.together(sid).stream())
        .forEach(guest -> {
          commanded.add(guest);
          past = past.without(guest);
        });
  }

  /** Call after all other decisions of the round, so that failovers get their nodes first. */
  void evacuate() {
    Map<ServiceId, NodeName> leaving = new HashMap<>();
    if (!impairments.nodes().isEmpty()) {
      round.services.forEach((sid, record) -> {
        if (leavesByRule(sid, record)) {
          leaving.put(sid, record.node());
        }
      });
      plan()
          .forEach((sid, verdict) -> {
            if (verdict instanceof EvacuationVerdict.Leave(Impairment cause, NodeName target)) {
              leaving.put(sid, round.record(sid).node());
              if (cause.kind() != ImpairmentKind.STORAGE) {
                order(sid, cause, target);
              }
            }
          });
    }
    past = past.step(leaving, round.reading.wallSeconds());
  }

  private Map<ServiceId, EvacuationVerdict> plan() {
    return EvacuationPlan.of(
        round.reading.placement(),
        round.rules.compiled(),
        round.status(),
        round.configs,
        this::isUnavailable);
  }

  /** Where a guest goes that its node has stopped for a lost storage. */
  Optional<NodeName> restartTarget(ServiceId sid) {
    return impairments.fault(sid, round.record(sid).node(), ImpairmentKind.STORAGE).isPresent()
            && plan().get(sid) instanceof EvacuationVerdict.Leave leave
        ? Optional.of(leave.target())
        : Optional.empty();
  }

  /**
   * A failback from an impaired node counts too; otherwise a guest that causes the fault would
   * shuttle between two nodes forever.
   */
  private boolean leavesByRule(ServiceId sid, ServiceRecord record) {
    ServiceRecord before = stored.get(sid);
    return record.target() != null
        && before != null
        && !record.uid().equals(before.uid())
        && !commanded.contains(sid)
        && impairments
            .of(sid, record.node())
            .anyMatch(one ->
                one.isActive()
                    && impairments.action(sid, one.kind()).includes(ImpairmentAction.MIGRATE));
  }

  /** The report of a node whose daemon has exited is outdated. */
  boolean isUnavailable(ServiceId sid, NodeName target) {
    return round.lrmMode(target) != LrmMode.ACTIVE
        || round.maintenanceRequests.contains(target)
        || round.failedMigrations.isPaused(sid, target, round.reading.nowMs());
  }

  private void order(ServiceId sid, Impairment cause, NodeName target) {
    NodeName node = round.record(sid).node();
    // Migrations that failed long before this fault do not justify a restart.
    long beganMs = round.reading.nowMs() - cause.seconds() * 1000;
    boolean restarts =
        impairments.action(sid, cause.kind()) == ImpairmentAction.RELOCATE
            && impairments.needs(sid).contains(cause.facility())
            && round.failedMigrations.keepsFailing(sid, target)
            && round.failedMigrations.isPaused(sid, target, beganMs);
    ServiceState how =
        GuestType.VM.matches(sid) && !restarts ? ServiceState.MIGRATE : ServiceState.RELOCATE;
    round.report(
        HaEvent.of(
            "evacuation",
            "service",
            sid,
            "action",
            how.text(),
            "from",
            node,
            "to",
            target,
            "why",
            cause.fault()));
    round.change(sid, how, node, target, null);
  }

  /** Updates this class's fields of the status; an empty one is left out. */
  void store(Map<String, Object> extra) {
    Map.of(NodeFailures.FIELD, NodeFailures.field(failures), PastEvacuations.FIELD, past.field())
        .forEach((name, value) -> extra.compute(name, (_, _) -> value.isEmpty() ? null : value));
  }
}
