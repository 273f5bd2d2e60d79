package org.quorate.ha.manage.commands;

import java.time.Duration;
import java.util.Optional;
import org.quorate.ha.manage.report.ServiceObservation;
import org.quorate.ha.status.Disarm;
import org.quorate.ha.status.GuestLock;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;

/**
 * How far the HA manager is with a request. Files and published values change one after the other,
 * so an outcome counts only once it has lasted for some time.
 *
 * @param text a clause about the service
 * @param after how long it must last to end the wait
 */
record RequestProgress(Outcome outcome, String text, Duration after) {
  /** For the nodes to publish the reason of a failure, and for a foreign master's status. */
  private static final Duration PUBLICATION = Duration.ofSeconds(3);

  /** One round of the managers, which may resolve it: another node starts the guest. */
  private static final Duration ROUND = Duration.ofSeconds(12);

  /** An idle manager takes its lock and opens its watchdog within a few rounds. */
  private static final Duration ACTIVATION = Duration.ofSeconds(30);

  /** An active master answers in its next round; this allows for an overloaded node. */
  private static final Duration ANSWER = Duration.ofMinutes(2);

  /** Jobs have time limits of their own; only a migration can take hours. */
  private static final Duration JOB = Duration.ofHours(24);

  /** How the wait ends if nothing changes. */
  enum Outcome {
    DONE,
    /** Done, but HA is already undoing it. */
    UNDONE,
    /** HA is working on it. */
    PENDING,
    /** HA cannot act now; the request stays in effect. */
    DEFERRED,
    FAILED,
    /** This node cannot tell. */
    UNKNOWN
  }

  /** Whether the guest is on the target of its migration. */
  static boolean hasArrived(HaGoal goal, ServiceObservation seen) {
    ServiceRecord record = seen.record();
    return record != null && goal.equals(new HaGoal.Migrated(record.node()));
  }

  /**
   * @param arrived whether {@link #hasArrived} held for any observation of this request
   */
  static RequestProgress of(HaGoal goal, ServiceObservation seen, boolean arrived) {
    ServiceConfig config = seen.config();
    ServiceRecord record = seen.record();
    if (config == null || config.requested() == RequestedState.IGNORED) {
      return failed("it is no longer under HA management");
    }
    if (record == null) {
      return withoutMaster(seen).orElseGet(RequestProgress::unanswered);
    }
    if (record.state() == ServiceState.ERROR && !(goal instanceof HaGoal.Settled)) {
      return failed("it is in state error on node '" + record.node() + "'");
    }
    boolean wanted = config.requested() == RequestedState.STARTED;
    return switch (goal) {
      case HaGoal.Started _ when !wanted -> failed("another request has stopped it");
      case HaGoal.Started _ ->
          hasCommand(record, seen) ? underWay(record, seen) : start(record, seen);
      case HaGoal.Stopped _ -> stop(record, wanted, seen);
      case HaGoal.Migrated(NodeName target) when arrived && !record.node().equals(target) ->
          new RequestProgress(
              Outcome.UNDONE,
              "it has reached node '%s', but HA has since moved it to node '%s'"
                  .formatted(target, record.node()),
              Duration.ZERO);
      case HaGoal.Migrated(NodeName target) -> migration(target, record, wanted, seen);
      case HaGoal.Settled _ -> settling(record, wanted, seen);
    };
  }

  private static RequestProgress start(ServiceRecord record, ServiceObservation seen) {
    boolean confirmed = record.state() == ServiceState.STARTED && record.running();
    if (confirmed && seen.node().online() && seen.node().running().orElse(true)) {
      return done("it is running on node '" + record.node() + "'");
    }
    return underWay(record, seen);
  }

  private static RequestProgress stop(
      ServiceRecord record, boolean wanted, ServiceObservation seen) {
    if (wanted && !hasCommand(record, seen) && record.state() != ServiceState.REQUEST_STOP) {
      return failed("its requested state is started again, or the HA manager dropped the request");
    }
    if (record.state() == ServiceState.STOPPED && !seen.node().running().orElse(false)) {
      return done("it is stopped");
    }
    return underWay(record, seen);
  }

  private static RequestProgress migration(
      NodeName target, ServiceRecord record, boolean wanted, ServiceObservation seen) {
    if (!record.node().equals(target)) {
      return hasCommand(record, seen) || target.equals(record.target())
          ? underWay(record, seen)
          : failed("it is on node '" + record.node() + "', in state " + record.state().text());
    }
    if (moves(record)) {
      return new RequestProgress(
          Outcome.UNDONE,
          "it has reached node '%s', but HA is migrating it on to node '%s'"
              .formatted(target, record.target()),
          Duration.ZERO);
    }
    if (wanted) {
      return start(record, seen);
    }
    return record.state() == ServiceState.REQUEST_STOP
        ? underWay(record, seen)
        : done("it is on node '" + target + "'");
  }

  private static RequestProgress settling(
      ServiceRecord record, boolean wanted, ServiceObservation seen) {
    boolean changing =
        switch (record.state()) {
          case REQUEST_START, REQUEST_START_BALANCE, REQUEST_STOP -> true;
          case STARTED -> !wanted;
          case STOPPED -> wanted && seen.node().obstacle().isEmpty();
          case MIGRATE, RELOCATE, FENCE, RECOVERY, FREEZE, ERROR -> false;
        };
    return changing ? underWay(record, seen) : done("it is in state " + record.state().text());
  }

  /** What a service that has not reached its goal is waiting for. */
  private static RequestProgress underWay(ServiceRecord record, ServiceObservation seen) {
    String node = "node '" + record.node() + "'";
    // Disarming waits for a migration that has begun.
    Optional<RequestProgress> idle =
        moves(record) && seen.masterActive() ? Optional.empty() : withoutMaster(seen);
    if (idle.isPresent()) {
      return idle.get();
    }
    if (!seen.node().online()) {
      return deferred(node + " is offline or does not respond", ROUND);
    }
    return switch (record.state()) {
      case FENCE -> deferred(node + " must be fenced first", ROUND);
      case RECOVERY -> deferred("it is waiting for a node to fail over to", ROUND);
      case FREEZE -> deferred("it is frozen until the HA manager of " + node + " is back", ROUND);
      case REQUEST_START, ERROR -> unanswered();
      case STOPPED -> unanswered().unless(startDelay(seen));
      case STARTED -> record.running() ? confirmed(record, seen) : starting(record, seen);
      case REQUEST_STOP -> job(record, seen, "stopping on " + node);
      case MIGRATE, RELOCATE, REQUEST_START_BALANCE ->
          job(record, seen, "migrating from " + node + " to node '" + record.target() + "'");
    };
  }

  /** A guest that has stopped by itself keeps its confirmed record while its LRM restarts it. */
  private static RequestProgress confirmed(ServiceRecord record, ServiceObservation seen) {
    return seen.node().running().orElse(true) || hasCommand(record, seen)
        ? unanswered()
        : new RequestProgress(Outcome.PENDING, "starting on node '" + record.node() + "'", ANSWER)
            .unless(startDelay(seen));
  }

  private static RequestProgress starting(ServiceRecord record, ServiceObservation seen) {
    return job(record, seen, "starting on node '" + record.node() + "'").unless(startDelay(seen));
  }

  private static Optional<RequestProgress> startDelay(ServiceObservation seen) {
    return seen.node()
        .startOrder()
        .map(others -> deferred("its start waits for " + others, PUBLICATION))
        .or(() ->
            seen.node().obstacle().map(why -> deferred("it cannot start yet: " + why, ROUND)));
  }

  private static RequestProgress job(ServiceRecord record, ServiceObservation seen, String text) {
    if (!seen.node().lrmActive()) {
      return deferred("the HA manager of node '" + record.node() + "' is not active", ACTIVATION);
    }
    String lock = seen.node().lock();
    boolean ownLock = moves(record) && lock.equals("migrate");
    boolean hardStop = "0".equals(record.timeout());
    return GuestLock.isOfAnOperation(lock) && !ownLock && !hardStop
        ? deferred("it is locked (" + lock + ") by another operation", ROUND)
        : new RequestProgress(Outcome.PENDING, text, JOB);
  }

  private static Optional<RequestProgress> withoutMaster(ServiceObservation seen) {
    Disarm disarm = seen.disarm();
    if (disarm != null) {
      return Optional.of(
          deferred(
              "HA is disarmed in mode %s until 'ha-manager crm-command arm-ha'"
                  .formatted(disarm.mode().text()),
              Duration.ZERO));
    }
    return seen.masterActive()
        ? Optional.empty()
        : Optional.of(deferred("no HA master is active", ACTIVATION));
  }

  private static boolean hasCommand(ServiceRecord record, ServiceObservation seen) {
    return seen.commandQueued() || !record.command().isEmpty();
  }

  private static boolean moves(ServiceRecord record) {
    return record.target() != null;
  }

  private RequestProgress unless(Optional<RequestProgress> other) {
    return other.orElse(this);
  }

  private static RequestProgress unanswered() {
    return new RequestProgress(Outcome.PENDING, "waiting for the HA manager", ANSWER);
  }

  private static RequestProgress done(String text) {
    return new RequestProgress(Outcome.DONE, text, Duration.ZERO);
  }

  private static RequestProgress deferred(String why, Duration after) {
    return new RequestProgress(Outcome.DEFERRED, why, after);
  }

  private static RequestProgress failed(String why) {
    return new RequestProgress(Outcome.FAILED, why, PUBLICATION);
  }

  /** The state cannot be read, or may be stale. */
  static RequestProgress unknown(String why) {
    return new RequestProgress(Outcome.UNKNOWN, why, ACTIVATION);
  }
}
