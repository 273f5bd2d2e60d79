package org.quorate.ha;

import static org.quorate.ha.Stage.node;
import static org.quorate.ha.Stage.sid;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.quorate.ha.crm.CrmMemory;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.files.StatusJson;
import org.quorate.ha.placement.NodeMemory;
import org.quorate.ha.placement.ReplicaPlacement;
import org.quorate.ha.placement.StartConstraints;
import org.quorate.ha.rules.GroupsFile;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.scheduling.SchedulerSettings;
import org.quorate.ha.status.Displacement;
import org.quorate.ha.status.Importance;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** A {@link Stage} whose nodes and guests have memory sizes. */
final class SizedCluster {
  final Stage stage;

  /** What guests may use of each node that reports its memory; at least 7. */
  final Map<NodeName, Integer> nodeGib = new HashMap<>();

  final Map<ServiceId, Integer> guestGib = new TreeMap<>();
  String rules = "";
  StartConstraints starts = StartConstraints.NONE;

  SizedCluster(int... gib) {
    stage =
        new Stage(
            IntStream.rangeClosed(1, gib.length).mapToObj(i -> "node" + i).toArray(String[]::new));
    stage.rechecks = true;
    stage.signed = LrmStatus::byQuorate;
    for (int i = 0; i < gib.length; i++) {
      nodeGib.put(node("node" + (i + 1)), gib[i]);
    }
  }

  SizedCluster guest(String sid, int node, int gib, int priority) {
    return add(sid, node, gib, new Importance(priority, false));
  }

  SizedCluster expendable(String sid, int node, int gib, int priority) {
    return add(sid, node, gib, new Importance(priority, true));
  }

  SizedCluster add(String sid, int node, int gib, Importance importance) {
    stage.services.put(
        sid(sid), ServiceConfig.of(RequestedState.STARTED, node("node" + node)).with(importance));
    guestGib.put(sid(sid), gib);
    return this;
  }

  void rounds(int count) {
    for (int i = 0; i < count; i++) {
      Map<NodeName, Long> nodes = new HashMap<>();
      nodeGib.forEach((node, gib) -> nodes.put(node, (gib + 1L) << 30));
      Map<ServiceId, Long> guests = new HashMap<>();
      guestGib.forEach((sid, gib) -> guests.put(sid, (long) gib << 30));
      stage.placement =
          new PlacementReading(
                  RulesFile.parse(rules),
                  GroupsFile.empty(),
                  rules,
                  SchedulerSettings.DEFAULTS,
                  PlacementReading.Loads.none(),
                  Map.of())
              .with(starts)
              .with(ReplicaPlacement.NONE.with(new NodeMemory(nodes, guests, running())));
      stage.rounds(1);
      if (stage.status.extra().containsKey(Displacement.FIELD)) {
        stage.status = StatusJson.manager(StatusJson.text(stage.status));
      }
    }
  }

  void fail(String name) {
    stage.powerOff(name);
    stage.provenOff.add(node(name));
  }

  /** The master's CRM exits, and is started again when another has had time to take over. */
  void changeMaster(Runnable round) {
    Stage.Node master = stage.nodes.get(stage.status.masterNode());
    master.crmShutdown = true;
    round.run();
    round.run();
    master.crm = CrmMemory.initial();
    master.crmShutdown = false;
    master.crmRuns = true;
  }

  Map<ServiceId, NodeName> running() {
    Map<ServiceId, NodeName> all = new TreeMap<>();
    stage.nodes.forEach((name, node) ->
        node.running.forEach(sid -> {
          if (all.put(sid, name) != null) {
            throw new AssertionError(sid + " runs twice");
          }
        }));
    return all;
  }

  List<String> down() {
    Set<ServiceId> running = running().keySet();
    return guestGib.keySet().stream()
        .filter(sid -> !running.contains(sid))
        .map(ServiceId::toString)
        .toList();
  }

  int freeGib(NodeName node) {
    return nodeGib.get(node) - stage.nodes.get(node).running.stream().mapToInt(guestGib::get).sum();
  }
}
