package org.quorate.ha.crm;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.HaEvent;
import org.quorate.ha.placement.Preference;
import org.quorate.ha.status.ExitCode;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.RecoveryProof;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * States of the services. <em>Lost</em>: see {@link NodeTable#isLost}. A service that waits for
 * memory ({@link RoundPriorities}) is not <em>wanted started</em>. {@code TransitionsTest} reads
 * this table:
 *
 * <pre>
 * | from                  | to                    | trigger                                                 |
 * | request_start         | started               | on the best node, or starts are not balanced            |
 * | request_start         | request_start_balance | starts are balanced, and another node is better         |
 * | request_start         | freeze                | disarmed                                                |
 * | request_start_balance | started               | arrived, skipped or failed; wanted started              |
 * | request_start_balance | request_stop          | arrived, skipped or failed; not wanted started          |
 * | request_start_balance | error                 | done by a node that does not have it                    |
 * | request_start_balance | fence                 | source lost                                             |
 * | request_start_balance | freeze                | disarmed                                                |
 * | migrate               | started               | arrived or failed; wanted started                       |
 * | migrate               | request_stop          | arrived or failed; not wanted started                   |
 * | migrate               | error                 | done by a node that does not have it                    |
 * | migrate               | fence                 | source lost                                             |
 * | relocate              | started               | arrived or failed; wanted started                       |
 * | relocate              | request_stop          | arrived or failed; not wanted started                   |
 * | relocate              | error                 | done by a node that does not have it                    |
 * | relocate              | fence                 | source lost                                             |
 * | started               | fence                 | node lost                                               |
 * | started               | request_stop          | wanted stopped or disabled, stop command, or preempted  |
 * | started               | migrate               | user command, or a better node (vm)                     |
 * | started               | relocate              | user command, or a better node (not vm)                 |
 * | started               | error                 | starting failed on 1 + max_relocate nodes, or fatally   |
 * | started               | freeze                | its LRM restarts, or disarmed                           |
 * | request_stop          | stopped               | stopped                                                 |
 * | request_stop          | error                 | stopping failed                                         |
 * | request_stop          | fence                 | node lost                                               |
 * | request_stop          | freeze                | its LRM restarts, or disarmed                           |
 * | stopped               | request_start         | wanted started                                          |
 * | stopped               | migrate               | user command                                            |
 * | stopped               | relocate              | user command, or it waits for memory and a node has it  |
 * | stopped               | fence                 | node lost, not disabled                                 |
 * | stopped               | freeze                | its LRM restarts, or disarmed                           |
 * | fence                 | recovery              | node fenced (Fencing)                                   |
 * | fence                 | request_stop          | lost in maintenance: it goes on as if it were there     |
 * | fence                 | migrate               | the same; the next pass fences it again (vm)            |
 * | fence                 | relocate              | the same (not vm)                                       |
 * | recovery              | started               | a node found; wanted started                            |
 * | recovery              | request_stop          | a node found; not wanted started                        |
 * | recovery              | stopped               | no node found and wanted disabled; or waits for memory  |
 * | freeze                | started               | its LRM is active again; wanted started                 |
 * | freeze                | request_stop          | its LRM is active again; not wanted started             |
 * | error                 | stopped               | wanted disabled                                         |
 * | error                 | fence                 | moved by the wrong node just now, and that node is lost |
 * </pre>
 */
final class ServiceTable {
  /** Marks a service that is returning after maintenance; a failed return is retried. */
  static final String RETURNS = "quorate_returns";

  private final ManagerRound round;
  private final NodeTable nodes;
  private final ServiceMigrations migrations;

  ServiceTable(ManagerRound round, NodeTable nodes) {
    this.round = round;
    this.nodes = nodes;
    this.migrations = new ServiceMigrations(round);
  }

  void step(ServiceId sid) {
    if (round.priorities.isChosen(sid) || defersStopCommand(sid)) {
      return;
    }
    switch (round.record(sid).state()) {
      case REQUEST_START -> requestStart(sid);
      case REQUEST_START_BALANCE, MIGRATE, RELOCATE -> moving(sid);
      case STARTED -> started(sid);
      case REQUEST_STOP -> requestStop(sid);
      case STOPPED -> stopped(sid);
      case FENCE -> {}
      case RECOVERY -> recovery(sid);
      case FREEZE -> {
        if (round.lrmMode(round.record(sid).node()) == LrmMode.ACTIVE) {
          round.change(sid, wanted(sid));
        }
      }
      case ERROR -> {
        if (requested(sid) == RequestedState.DISABLED) {
          giveUp(sid);
        }
      }
    }
  }

  /**
   * Applies a stop command to a guest that waits for memory, and would otherwise start again.
   *
   * @return true if the command must stay stored until the configuration's lock is free
   */
  private boolean defersStopCommand(ServiceId sid) {
    ServiceRecord service = round.record(sid);
    if (!round.priorities.keepsDown(sid)
        || service.command().isEmpty()
        || !service.command().getFirst().equals("stop")) {
      return false;
    }
    if (round.reading.configLocked()) {
      return true;
    }
    round.put(sid, service.withCommand(List.of()));
    setRequestedStopped(sid);
    return false;
  }

  void freezeWhileTheLrmRestarts(ServiceId sid) {
    ServiceRecord service = round.record(sid);
    boolean freezable =
        switch (service.state()) {
          case STARTED, STOPPED, REQUEST_STOP -> true;
          case REQUEST_START,
              REQUEST_START_BALANCE,
              MIGRATE,
              RELOCATE,
              FENCE,
              RECOVERY,
              FREEZE,
              ERROR ->
              false;
        };
    if (freezable && round.lrmMode(service.node()) == LrmMode.RESTART) {
      round.change(sid, ServiceState.FREEZE);
    }
  }

  private RequestedState requested(ServiceId sid) {
    ServiceConfig config = round.configs.get(sid);
    return config == null ? RequestedState.DISABLED : config.requested();
  }

  private ServiceState wanted(ServiceId sid) {
    return round.isWanted(sid) && !round.priorities.keepsDown(sid)
        ? ServiceState.STARTED
        : ServiceState.REQUEST_STOP;
  }

  private void giveUp(ServiceId sid) {
    round.put(sid, round.record(sid).withFailedNodes(List.of()));
    round.change(sid, ServiceState.STOPPED);
  }

  private void fenceIfLost(ServiceId sid) {
    if (nodes.isLost(sid)) {
      round.change(sid, ServiceState.FENCE);
    }
  }

  private void requestStart(ServiceId sid) {
    NodeName current = round.record(sid).node();
    if (!round.scheduling.balancesOnStart()) {
      round.change(sid, ServiceState.STARTED, current, null, null);
      return;
    }
    boolean replicated = round.reading.placement().replicas().guest(sid).isPresent();
    NodeName best =
        round.scheduling.choose(sid, Preference.BEST_SCORE).orElse(replicated ? current : null);
    boolean moved = !current.equals(best);
    round.report(
        best == null
            ? HaEvent.of("start_rebalance", "service", sid, "moved", moved)
            : HaEvent.of("start_rebalance", "service", sid, "to", best, "moved", moved));
    if (moved) {
      round.change(sid, ServiceState.REQUEST_START_BALANCE, current, best, null);
    } else {
      round.change(sid, ServiceState.STARTED, current, null, null);
    }
  }

  private void moving(ServiceId sid) {
    ServiceRecord service = round.record(sid);
    Integer result = round.result(service);
    if (result == null) {
      fenceIfLost(sid);
      return;
    }
    switch (result) {
      case ExitCode.SUCCESS -> {
        round.priorities.arrived(sid, service.target());
        round.change(sid, wanted(sid), service.target(), null, null);
      }
      case ExitCode.WRONG_NODE -> {
        round.report(HaEvent.problem("migration_wrong_node", "service", sid));
        round.change(sid, ServiceState.ERROR);
        fenceIfLost(sid);
      }
      case ExitCode.IGNORED -> {
        round.report(HaEvent.of("start_rebalance_ignored", "service", sid));
        round.change(sid, wanted(sid), service.node(), null, null);
        fenceIfLost(sid);
      }
      default -> {
        round.report(HaEvent.problem("migration_failed", "service", sid, "exit_code", result));
        round.change(sid, wanted(sid), service.node(), null, null);
        if (service.isMarked(RETURNS)) {
          round.put(sid, round.record(sid).withMaintenanceNode(service.target()));
        }
        NodeName target = service.target();
        if (target != null
            && (round.isByQuorate(service.node()) || round.priorities.keepsDown(sid))) {
          round.failedMigrations = round.failedMigrations.with(sid, target, round.reading.nowMs());
        }
      }
    }
  }

  private void requestStop(ServiceId sid) {
    Integer result = round.result(round.record(sid));
    if (result == null) {
      fenceIfLost(sid);
    } else if (result == ExitCode.SUCCESS) {
      round.change(sid, ServiceState.STOPPED);
    } else {
      round.report(HaEvent.problem("stop_failed", "service", sid, "exit_code", result));
      round.change(sid, ServiceState.ERROR);
    }
  }

  private void stopped(ServiceId sid) {
    round.followConfiguration(sid, "fixup");
    if (commandMovesIt(sid)) {
      return;
    }
    NodeName node = round.record(sid).node();
    RequestedState requested = requested(sid);
    if (requested == RequestedState.DISABLED) {
      return;
    }
    if (round.node(node) != NodeState.MAINTENANCE && nodes.isLost(sid)) {
      round.change(sid, ServiceState.FENCE);
    } else if (wanted(sid) == ServiceState.STARTED) {
      round.change(sid, ServiceState.REQUEST_START, node, null, null);
    } else if (requested == RequestedState.IGNORED) {
      tellUnknownRequest(sid);
    }
  }

  /** Consumes the command of a stopped service; returns true if a migration or relocation began. */
  private boolean commandMovesIt(ServiceId sid) {
    ServiceRecord service = round.record(sid);
    if (service.command().isEmpty()) {
      return false;
    }
    round.put(sid, service.withCommand(List.of()));
    if (service.command().getFirst().equals("stop")) {
      round.report(
          HaEvent.of(
              "command_ignored", "reason", "already_stopped", "service", sid, "cmd", "stop"));
      return false;
    }
    return beginMotion(sid, service);
  }

  /** Begins a user's migrate or relocate command without checking rules. */
  private boolean beginMotion(ServiceId sid, ServiceRecord service) {
    String task = service.command().getFirst();
    NodeName target = target(service.command());
    if (target == null || !round.isOnline(target)) {
      round.report(
          HaEvent.problem(
              "motion_target_offline", "service", sid, "to", service.command().getLast()));
      return false;
    }
    if (target.equals(service.node())) {
      round.report(
          HaEvent.of(
              "command_ignored", "reason", "already_on_target", "service", sid, "cmd", task));
      return false;
    }
    if (migrations.isRefused(sid, target)) {
      return false;
    }
    if (service.state() == ServiceState.STARTED) {
      announceMotion(sid, task, target, "command");
    }
    ServiceState how = task.equals("migrate") ? ServiceState.MIGRATE : ServiceState.RELOCATE;
    round.change(sid, how, service.node(), target, null);
    return true;
  }

  private static @Nullable NodeName target(List<String> command) {
    try {
      return new NodeName(command.getLast());
    } catch (InvalidInput notANode) {
      return null;
    }
  }

  /** Reports the placement; relocations do not report their origin. */
  private void announceMotion(ServiceId sid, String action, NodeName to, String origin) {
    round.report(
        HaEvent.of(
            "placement",
            "service",
            sid,
            "action",
            action,
            "to",
            to,
            "origin",
            action.equals("migrate") ? origin : "any"));
  }

  private void started(ServiceId sid) {
    NodeName node = round.record(sid).node();
    if (!round.isOnline(node)) {
      if (nodes.isLost(sid)) {
        round.change(sid, ServiceState.FENCE);
      }
      if (round.node(node) != NodeState.MAINTENANCE) {
        return;
      }
      round.put(sid, round.record(sid).withMaintenanceNode(node));
    }
    switch (requested(sid)) {
      case STARTED -> startedAsWanted(sid);
      case STOPPED, DISABLED -> round.change(sid, ServiceState.REQUEST_STOP);
      case IGNORED -> tellUnknownRequest(sid);
    }
  }

  /** Reports a service that was set to ignored after HA was disarmed and still has a record. */
  private void tellUnknownRequest(ServiceId sid) {
    round.report(
        HaEvent.problem("unknown_request_state", "service", sid, "state", requested(sid).text()));
  }

  private void startedAsWanted(ServiceId sid) {
    ServiceRecord service = round.record(sid);
    if (!service.command().isEmpty()) {
      if (round.reading.configLocked() && service.command().getFirst().equals("stop")) {
        return; // it changes the requested state, so it stays stored until the lock is free
      }
      round.put(sid, service.withCommand(List.of()));
      commandOfAStartedService(sid, service);
      return;
    }
    Integer result = round.result(service);
    Preference preference = result == null ? Preference.NONE : startEnded(sid, result);
    if (preference != null) {
      boolean settled =
          result == null || result == ExitCode.SUCCESS && round.rechecks(service.node());
      placeOrStay(sid, preference, settled);
    }
  }

  private void commandOfAStartedService(ServiceId sid, ServiceRecord service) {
    if (!service.command().getFirst().equals("stop")) {
      beginMotion(sid, service);
      return;
    }
    String timeout = service.command().getLast();
    round.report(
        HaEvent.of("stop_requested", "service", sid, "timeout", ManagerRound.seconds(timeout)));
    round.change(sid, ServiceState.REQUEST_STOP, null, null, timeout);
    setRequestedStopped(sid);
  }

  private void setRequestedStopped(ServiceId sid) {
    round.commands.add(new CrmCommand.RequestState(sid, RequestedState.STOPPED));
    round.configs.computeIfPresent(
        sid, (same, config) -> config.withRequested(RequestedState.STOPPED));
    round.priorities.touched(sid);
  }

  /** Records the result of a start; returns null if the service went to error. */
  private @Nullable Preference startEnded(ServiceId sid, int result) {
    ServiceRecord service = round.record(sid);
    if (result == ExitCode.SUCCESS) {
      if (!service.failedNodes().isEmpty()) {
        round.report(
            HaEvent.of(
                "relocation_succeeded",
                "service",
                sid,
                "at",
                service.node(),
                "failed",
                service.failedNodes()));
      }
      round.put(
          sid,
          service
              .withFailedNodes(List.of())
              .withRunning(true)
              .withoutProof()
              .unmarked(ServiceRecord.GUARDED));
      return Preference.NONE;
    }
    List<NodeName> failed = new ArrayList<>(service.failedNodes());
    failed.add(service.node());
    ServiceRecord down = service.withRunning(false).withFailedNodes(failed);
    round.put(sid, round.keepingGuard(service, down));
    if (result != ExitCode.ERROR && result != ExitCode.WRONG_NODE) {
      round.report(HaEvent.problem("unrecoverable_exit_code", "service", sid, "exit_code", result));
      round.change(sid, ServiceState.ERROR);
      return null;
    }
    ServiceConfig config = round.configs.get(sid);
    if (config != null && failed.size() <= config.maxRelocate()) {
      round.report(HaEvent.problem("start_failed_relocate", "service", sid, "at", service.node()));
      return Preference.TRY_NEXT;
    }
    round.report(HaEvent.problem("start_failed_enter_error", "service", sid, "failed", failed));
    round.change(sid, ServiceState.ERROR);
    return null;
  }

  /**
   * @param settled a service that stays keeps its uid; otherwise it gets a new one, so that the LRM
   *     rechecks it
   */
  private void placeOrStay(ServiceId sid, Preference preference, boolean settled) {
    ServiceRecord service = round.record(sid);
    NodeName current = service.node();
    NodeName maintenance = service.maintenanceNode();
    Optional<NodeName> chosen = round.scheduling.choose(sid, preference);
    if (preference == Preference.NONE && chosen.isPresent()) {
      chosen = Optional.of(round.priorities.nodeOfStarted(sid, chosen.get()));
    }
    boolean returns = chosen.isPresent() && chosen.get().equals(maintenance);

    if (chosen.isPresent() && !chosen.get().equals(current)) {
      NodeName to = chosen.get();
      if (returns) {
        round.report(HaEvent.of("maintenance_return", "service", sid, "to", to));
        round.put(sid, service.withMaintenanceNode(null));
      } else if (maintenance != null
          && !current.equals(maintenance)
          && !round.scheduling.isAvoidedForNow(sid, maintenance)) {
        round.report(
            HaEvent.of("maintenance_fallback_dropped", "service", sid, "fallback", maintenance));
        round.put(sid, service.withMaintenanceNode(null));
      }
      ServiceState how = GuestType.VM.matches(sid) ? ServiceState.MIGRATE : ServiceState.RELOCATE;
      announceMotion(sid, how.text(), to, "scheduler");
      round.change(sid, how, current, to, null);
      if (returns && round.isByQuorate(current)) { // foreign managers do not know the field
        round.put(sid, round.record(sid).marked(RETURNS));
      }
      return;
    }
    if (chosen.isEmpty() && round.node(current) == NodeState.MAINTENANCE) {
      migrations.reportStaying(sid);
    }
    if (preference == Preference.TRY_NEXT && chosen.isEmpty()) {
      round.report(
          HaEvent.problem(
              "start_failed_all_nodes_tried", "service", sid, "failed", service.failedNodes()));
    }
    if (current.equals(maintenance) && round.isOnline(current)) {
      round.report(HaEvent.of("maintenance_fallback_cleared", "service", sid, "fallback", current));
      service = service.withMaintenanceNode(null);
    }
    round.put(sid, settled ? service : service.withUid(round.uids.next()));
  }

  /**
   * Ends the recovery of a guest that is already on another node, which the proof does not cover:
   * its migration was committed, or a master moved it and failed before it wrote its status. Call
   * before any guest is placed, so that rules and load count this one where it is.
   *
   * @return whether the state changed
   */
  boolean adoptIfMoved(ServiceId sid) {
    ServiceRecord service = round.record(sid);
    ServiceConfig config = round.configs.get(sid);
    if (service.state() != ServiceState.RECOVERY
        || config == null
        || config.home().equals(service.node())) {
      return false;
    }
    round.followConfiguration(sid, "recovery");
    round.change(sid, wanted(sid));
    return true;
  }

  private void recovery(ServiceId sid) {
    if (adoptIfMoved(sid)) {
      return;
    }
    ServiceRecord service = round.record(sid);
    ServiceConfig config = round.configs.get(sid);
    Optional<NodeName> found = round.scheduling.choose(sid, Preference.BEST_SCORE);
    if (found.isEmpty() || config == null) {
      round.report(HaEvent.problem("no_recovery_node", "service", sid, "from", service.node()));
      if (requested(sid) == RequestedState.DISABLED) {
        giveUp(sid);
      }
      return;
    }
    NodeName to = round.priorities.recoveryNode(sid, found.get()).orElse(null);
    if (to == null) {
      return;
    }
    round.report(HaEvent.of("recovery", "service", sid, "from", service.node(), "to", to));
    round.scheduling.reportReplica(sid, to);
    // A guest that stays may be held there, with the operation that has locked it. A write of its
    // configuration would end both.
    if (!to.equals(config.home()) || !round.isByQuorate(to)) {
      round.commands.add(new CrmCommand.MoveConfig(sid, config.home(), to));
    }
    round.configs.put(sid, config.withHome(to));
    round.put(sid, service.withNode(to));
    round.change(
        sid, round.priorities.keepsDown(sid) ? ServiceState.STOPPED : wanted(sid), to, null, null);
    round.priorities.recovered(sid);
    boolean container = GuestType.CONTAINER.matches(sid);
    if (round.coverage.isProven(sid, service) || round.isUnresponsive(service.node())) {
      Optional<NodeName> fenced = container ? Optional.of(service.node()) : Optional.empty();
      round.put(sid, round.record(sid).withProof(new RecoveryProof(fenced)));
    } else if (container) {
      round.put(sid, round.record(sid).withoutProof()); // that of an earlier recovery
    }
    round.put(sid, round.record(sid).marked(ServiceRecord.GUARDED));
  }
}
