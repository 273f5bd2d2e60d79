package org.quorate.ha.crm;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.Answers;
import org.quorate.ha.HaEvent;
import org.quorate.ha.NodeReading;
import org.quorate.ha.scheduling.SchedulerMode;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The master's round: compares current and requested states, and moves every service one step
 * towards its requested state.
 */
final class Manager {
  /**
   * A round converges: each pass changes a service's state at most once, and the longest chain of
   * transitions within a round is shorter than this.
   */
  private static final int PASSES_MAX = 50;

  /**
   * The result of a round.
   *
   * @param completed false if the round was aborted, in which case it is inconclusive
   * @param disarmed HA is fully disarmed
   */
  record Outcome(ManagerMemory memory, boolean completed, boolean disarmed) {}

  private Manager() {}

  static Outcome manage(
      ManagerMemory memory, CrmReading reading, Answers answers, List<CrmCommand> commands) {
    ManagerStatus stored = reading.managerStatus();
    if (stored == null) {
      commands.add(aborted());
      return new Outcome(memory, false, false);
    }
    ManagerStatus before = memory.unsaved() == null ? stored : memory.unsaved();
    ManagerRound round = new ManagerRound(memory, before, reading, answers, commands);
    NodeTable nodes = new NodeTable(round);
    boolean nodeListChanged = !round.nodes.keySet().equals(names(reading.nodes()));
    nodes.update();
    if (!round.isOperational(reading.self())) {
      round.report(HaEvent.problem("master_offline"));
      return round.ended(false, memory.disarmed());
    }
    Map<ServiceId, ServiceConfig> configs = reading.services();
    if (configs == null) {
      commands.add(aborted());
      return new Outcome(round.ended(false, memory.disarmed()).memory(), false, false);
    }
    round.configs.reset(configs);
    return new Work(round, nodes, nodeListChanged, memory.schedulerMode()).run();
  }

  private static CrmCommand aborted() {
    return new CrmCommand.Report(HaEvent.problem("round_aborted", "reason", "cfs_not_mounted"));
  }

  private static Set<NodeName> names(List<NodeReading> nodes) {
    Set<NodeName> names = new TreeSet<>();
    nodes.forEach(node -> names.add(node.name()));
    return names;
  }

  /** The part of a round that requires all files to be readable and this node to be operational. */
  private record Work(
      ManagerRound round, NodeTable nodes, boolean nodeListChanged, SchedulerMode modeBefore) {

    Outcome run() {
      round.impairments.countFailures();
      round.scheduling.lookAtMode(modeBefore);
      new GroupMigration(round).countDown();
      if (round.disarm == null) {
        addAndRemoveServices();
      }
      round.scheduling.loadServices();
      round.priorities.begin();
      round.coverage.keepAcknowledgements();
      round.rules.applyGroups();
      round.rules.compileIfChanged(nodeListChanged);
      new CommandQueue(round).process(round.takenCommandLines());
      Set<ServiceId> deferred = null;
      if (round.disarm != null) {
        Disarming disarming = new Disarming(round);
        deferred = disarming.deferred();
        if (deferred.isEmpty()) {
          boolean complete = disarming.apply();
          return round.ended(true, complete);
        }
      } else {
        new Balancing(round).consider();
      }
      settle(deferred);
      round.priorities.shutDownChosen();
      round.impairments.evacuate();
      round.priorities.restartWaiting();
      new AffinityMoves(round).consider();
      return round.ended(true, false);
    }

    private void addAndRemoveServices() {
      if (round.hasRecordsOfConfigured()) {
        return;
      }
      Map<ServiceId, ServiceRecord> added = new HashMap<>();
      round.configs.forEach((sid, config) -> {
        if (!round.services.containsKey(sid) && config.requested() != RequestedState.IGNORED) {
          added.put(sid, round.newRecord(config.requested(), config.home()));
          round.report(HaEvent.of("service_added", "service", sid, "at", config.home()));
        }
      });
      round.add(added);
      List<ServiceId> gone = new ArrayList<>();
      for (ServiceId sid : round.services.keySet()) {
        ServiceConfig config = round.configs.get(sid);
        if (config == null || config.requested() == RequestedState.IGNORED) {
          gone.add(sid);
          round.report(
              HaEvent.of(
                  "service_removed",
                  "service",
                  sid,
                  "reason",
                  config == null ? "no_config" : "ignored"));
        }
      }
      round.remove(gone);
    }

    /**
     * @param only the services to process; null = all
     */
    private void settle(@Nullable Set<ServiceId> only) {
      ServiceTable table = new ServiceTable(round, nodes);
      Fencing fencing = new Fencing(round);
      boolean changed = true;
      for (int pass = 0; changed && pass < PASSES_MAX; pass++) {
        changed = false;
        List<ServiceId> services =
            round.priorities.ordered(
                only == null ? new SettledServices(round, nodes).others(table) : only);
        for (ServiceId sid : services) {
          changed |= table.adoptIfMoved(sid);
        }
        for (ServiceId sid : services) {
          ServiceState before = round.record(sid).state();
          table.step(sid);
          table.freezeWhileTheLrmRestarts(sid);
          changed |= round.record(sid).state() != before;
        }
        changed |= fencing.pass();
      }
      fencing.freeLocks();
    }
  }
}
