package org.quorate.ha.crm;

import java.util.List;
import java.util.Optional;
import org.quorate.ha.HaEvent;
import org.quorate.ha.placement.ReplicatedGuest;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Queues migrations of services, together with their positive affinity partners. */
final class ServiceMigrations {
  private final ManagerRound round;

  ServiceMigrations(ManagerRound round) {
    this.round = round;
  }

  /**
   * Queues a migration, unless a negative affinity partner blocks it or a replica is missing.
   * Positive affinity partners follow. Node affinity is not checked: an administrator may migrate a
   * service anywhere.
   *
   * @param line the command as it appears, or would appear, in the queue
   * @param task {@code migrate} or {@code relocate}
   */
  void queue(String line, String task, ServiceId sid, NodeName target) {
    if (isRefused(sid, target)
        || round.rules.together(sid).stream().anyMatch(follower -> isRefused(follower, target))) {
      return;
    }
    for (ServiceId other : round.rules.apart(sid)) {
      ServiceRecord blocker = round.services.get(other);
      if (blocker != null && blocks(blocker, target)) {
        round.report(
            HaEvent.problem(
                "motion_blocked_by_negative_affinity",
                "command",
                line,
                "blocker",
                other,
                "to",
                target,
                "service",
                sid));
        return;
      }
    }
    round.report(HaEvent.of("command_accepted", "command", line, "service", sid));
    round.put(sid, round.record(sid).withCommand(List.of(task, target.value())));
    for (ServiceId other : round.rules.together(sid)) {
      ServiceRecord follower = round.services.get(other);
      if (follower != null
          && !follower.node().equals(target)
          && !target.equals(follower.target())) {
        round.report(
            HaEvent.of(
                "motion_follower",
                "service",
                other,
                "leader",
                sid,
                "action",
                task,
                "to",
                target,
                "command",
                line));
        round.put(other, follower.withCommand(List.of(task, target.value())));
      }
    }
  }

  /** Whether the guest's replicas rule out the migration; a refusal is reported. */
  boolean isRefused(ServiceId sid, NodeName target) {
    Optional<Message> error =
        round.services.containsKey(sid)
            ? round.reading.placement().replicas().migrationError(sid, target)
            : Optional.empty();
    error.ifPresent(why ->
        round.report(
            HaEvent.problem("migration_refused", "service", sid, "to", target, "why", why.text())));
    return error.isPresent();
  }

  /** Reports why a replicated guest stays on a node that is being evacuated. */
  void reportStaying(ServiceId sid) {
    round
        .reading
        .placement()
        .replicas()
        .guest(sid)
        .filter(guest -> guest.owner().equals(round.record(sid).node())) // else it has just left
        .map(ReplicatedGuest::whyStaying)
        .ifPresent(why ->
            round.report(HaEvent.problem("evacuation_blocked", "service", sid, "why", why.text())));
  }

  /**
   * Whether the other service blocks the target. It does not while it is leaving the target or
   * still arriving from another node.
   */
  private static boolean blocks(ServiceRecord other, NodeName target) {
    return other.node().equals(target) && (other.target() == null || other.target().equals(target));
  }
}
