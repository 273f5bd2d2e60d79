package org.quorate.ha.daemon;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.ha.impairment.SensorTexts;
import org.quorate.ha.observed.NodeObservation;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.StartReport;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Adds what this node's API has observed about its shared storages to HA's reports. */
record ObservedStorages(Node node) {

  private Optional<NodeObservation> own() {
    return Optional.ofNullable(
        NodeObservation.of(List.of(node.self()), node.cluster()::published).get(node.self()));
  }

  /** These faults are never confirmed, so no guest leaves: its disks are on no other node. */
  SensorReading faults() {
    Map<Facility, String> faults = new HashMap<>();
    own()
        .map(NodeObservation::isolated)
        .orElse(Map.of())
        .forEach((id, others) ->
            faults.put(
                Facility.storage(id),
                SensorTexts.OTHER_STORAGE.text(
                    String.join(", ", others.stream().map(NodeName::value).toList()))));
    return new SensorReading(faults, Set.of(), Set.of(), false, List.of(), faults.keySet());
  }

  /** The report, with the other nodes' guests whose disks are not here. */
  StartReport addTo(StartReport report, ManagerStatus status) {
    Map<ServiceId, Message> obstacles = new HashMap<>(report.obstacles());
    for (NodeObservation.Lack lack : own().map(NodeObservation::lacks).orElse(List.of())) {
      ServiceRecord record = status.services().get(lack.guest());
      // A later start check may have found a volume, but cannot tell whose it is.
      boolean found = lack.differsFrom().isEmpty() && report.ready().contains(lack.guest());
      if (record != null && !record.node().equals(node.self()) && !found) {
        obstacles.putIfAbsent(lack.guest(), lack.why());
      }
    }
    Set<ServiceId> ready = new HashSet<>(report.ready());
    ready.removeAll(obstacles.keySet());
    return new StartReport(obstacles, report.waiting(), ready, report.withoutLock());
  }
}
