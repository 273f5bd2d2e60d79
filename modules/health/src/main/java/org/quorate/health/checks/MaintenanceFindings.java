package org.quorate.health.checks;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.ha.status.RequestedState;
import org.quorate.health.Finding;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** The nodes in maintenance mode, and the guests that do not leave them. */
record MaintenanceFindings(ClusterFacts cluster) {
  private static final Duration MAINTENANCE_TIME = Duration.ofHours(12);

  /** A lock that holds a guest back may belong to a backup, which ends by itself. */
  private static final Duration STUCK_TIME = Duration.ofMinutes(30);

  /**
   * One finding for each HA guest that cannot leave, and one for each node.
   *
   * @param status the rows of {@code ha-manager status}
   */
  List<Finding> of(List<Map<String, Object>> status) throws IOException {
    var services = cluster.ha().resources().managed();
    List<Finding> findings = new ArrayList<>();
    for (NodeName node : cluster.ha().managerStatus().maintenanceRequests()) {
      Set<String> unmanaged = new HashSet<>();
      for (Map<?, ?> guest : staying(node, status)) {
        ServiceId sid = ServiceId.parse(String.valueOf(guest.get("sid")));
        var service = services.get(sid);
        if (service == null || service.requested() == RequestedState.IGNORED) {
          unmanaged.add(sid.name());
        } else {
          findings.add(stuck(node, sid, String.valueOf(guest.get("reason"))));
        }
      }
      findings.add(
          Finding.warning(
                  "ha/maintenance:" + node,
                  "node %s is in maintenance mode".formatted(node),
                  "When the work is done, run 'ha-manager crm-command node-maintenance disable %s'."
                      .formatted(node))
              .about(Finding.NODE, node)
              .affecting(
                  "Guests without HA that still run there",
                  cluster.guestsOn(
                      node, row -> unmanaged.contains(String.valueOf(row.get("vmid")))))
              .notifiedAfter(MAINTENANCE_TIME));
    }
    return findings;
  }

  /** What an offline node last reported is outdated. */
  private List<Map<?, ?>> staying(NodeName node, List<Map<String, Object>> status) {
    List<Map<?, ?>> staying = new ArrayList<>();
    for (Map<String, Object> row : status) {
      if (node.value().equals(row.get("node"))
          && row.get("guests-left") instanceof List<?> left
          && cluster.members().contains(node)) {
        for (Object one : left) {
          if (one instanceof Map<?, ?> guest && Integer.valueOf(1).equals(guest.get("stays"))) {
            staying.add(guest);
          }
        }
      }
    }
    return staying;
  }

  private static Finding stuck(NodeName node, ServiceId sid, String reason) {
    return Finding.warning(
            "ha/maintenance-stuck:" + sid,
            "%s blocks the maintenance of node %s: %s"
                .formatted(sid, node, reason.startsWith("is ") ? "it " + reason : reason),
            "Remove the obstacle, or shut the guest down. A reboot of the node would interrupt it.")
        .about(Finding.VMID, sid.name())
        .about(Finding.NODE, node)
        .notifiedAfter(STUCK_TIME);
  }
}
