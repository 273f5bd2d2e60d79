package org.quorate.ha.crm;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.quorate.ha.status.ExitCode;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.ha.status.Values;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Finds the services that a pass of the {@link ServiceTable} can skip: they run or start where and
 * as they should, and nothing draws them elsewhere; or they wait for their node to be fenced. Even
 * during a failover, these are almost all.
 */
final class SettledServices {
  private static final Function<Map<ServiceId, ServiceConfig>, Set<ServiceId>> UNWANTED =
      configs ->
          configs.entrySet().stream()
              .filter(service -> service.getValue().requested() != RequestedState.STARTED)
              .map(Map.Entry::getKey)
              .collect(Collectors.toSet());

  private final ManagerRound round;
  private final NodeTable nodes;
  private final Set<ServiceId> unwanted;

  /** The nodes that can have such services, each with whether its LRM rechecks them by itself. */
  private final Map<NodeName, Boolean> rechecking = new HashMap<>();

  private final Set<ServiceId> waiting;

  /** Whether each other node is offline, but not lost yet; filled on demand. */
  private final Map<NodeName, Boolean> offline = new HashMap<>();

  /** For one pass, since fencing changes the nodes' states. */
  SettledServices(ManagerRound round, NodeTable nodes) {
    this.nodes = nodes;
    this.round = round;
    this.unwanted = Values.derived(round.configs, UNWANTED);
    this.waiting = round.priorities.everDisplaced();
    // Services are not removed in a round that began disarmed.
    boolean configured = round.hasRecordsOfConfigured();
    for (NodeName node : round.scheduling.usage().nodes()) {
      if (configured && round.isOnline(node) && round.lrmMode(node) != LrmMode.RESTART) {
        rechecking.put(node, round.rechecks(node));
        waiting.addAll(round.reading.placement().starts().report(node).waiting());
      }
    }
  }

  /** The services that the pass must handle, in ascending order. */
  List<ServiceId> others(ServiceTable table) {
    List<ServiceId> others = new ArrayList<>();
    round.services.forEach((sid, service) -> {
      if (isSettled(sid, service)) {
        assert isLeftAlone(sid, table) : sid + " was skipped, but is not settled";
      } else {
        others.add(sid);
      }
    });
    return others;
  }

  private boolean isSettled(ServiceId sid, ServiceRecord service) {
    if (service.state() == ServiceState.FENCE) {
      return service.command().isEmpty();
    }
    if (service.state() != ServiceState.STARTED || !service.command().isEmpty()) {
      return false;
    }
    Boolean rechecks = rechecking.get(service.node());
    if (rechecks == null) {
      return isOnlyOffline(service);
    }
    Integer result = round.result(service);
    return (result == null
            ? service.maintenanceNode() == null
            : result == ExitCode.SUCCESS && rechecks && service.isPlainlyRunning())
        && !unwanted.contains(sid)
        && !waiting.contains(sid)
        && !round.rules.compiled().mentions(sid);
  }

  private boolean isOnlyOffline(ServiceRecord service) {
    NodeName node = service.node();
    Boolean known = offline.get(node);
    if (known == null) {
      known =
          !round.isOperational(node)
              && !round.isUnresponsive(node)
              && round.lrmMode(node) != LrmMode.RESTART
              && !nodes.mayHaveLost(node);
      offline.put(node, known);
    }
    return known;
  }

  /** With assertions, as in all tests and simulations of the gate, the table confirms each skip. */
  private boolean isLeftAlone(ServiceId sid, ServiceTable table) {
    ServiceRecord before = round.record(sid);
    int commands = round.commands.size();
    table.step(sid);
    table.freezeWhileTheLrmRestarts(sid);
    return round.record(sid).equals(before) && round.commands.size() == commands;
  }
}
