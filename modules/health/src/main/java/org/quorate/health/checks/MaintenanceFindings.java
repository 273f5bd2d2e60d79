package org.quorate.health.checks;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.quorate.ha.manage.live.Evacuation;
import org.quorate.ha.manage.live.Evacuation.RemainingGuest;
import org.quorate.ha.manage.report.HaStatusRow;
import org.quorate.ha.manage.report.HaStatusRow.HaDaemonRow;
import org.quorate.ha.status.RequestedState;
import org.quorate.health.Finding;
import org.quorate.model.Message;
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
  List<Finding> of(List<HaStatusRow> status) throws IOException {
    var services = cluster.ha().resources().managed();
    List<Finding> findings = new ArrayList<>();
    for (NodeName node : cluster.ha().managerStatus().maintenanceRequests()) {
      Set<String> unmanaged = new HashSet<>();
      for (RemainingGuest guest : staying(node, status)) {
        ServiceId sid = guest.sid();
        var service = services.get(sid);
        if (service == null || service.requested() == RequestedState.IGNORED) {
          unmanaged.add(sid.name());
        } else {
          findings.add(stuck(node, sid, guest.reason()));
        }
      }
      findings.add(
          Finding.warning(
                  "ha/maintenance:" + node,
                  Message.of("finding.ha.maintenance", "node {node} is in maintenance mode", node),
                  Message.of(
                      "remedy.ha.maintenance",
                      "When the work is done, run 'ha-manager crm-command node-maintenance disable {node}'.",
                      node))
              .about(Finding.NODE, node)
              .affecting(
                  Message.of(
                      "health.ha.remaining-guests", "Guests without HA that still run there"),
                  cluster.guestsOn(node, row -> unmanaged.contains(row.vmid().toString())))
              .notifiedAfter(MAINTENANCE_TIME));
    }
    return findings;
  }

  /** What an offline node last reported is outdated. */
  private List<RemainingGuest> staying(NodeName node, List<HaStatusRow> status) {
    return status.stream()
        .flatMap(any ->
            any instanceof HaDaemonRow row && node.equals(row.head().node())
                ? Stream.ofNullable(row.guestsLeft())
                : Stream.empty())
        .flatMap(List::stream)
        .filter(guest -> guest.stays() && cluster.members().contains(node))
        .toList();
  }

  private static Finding stuck(NodeName node, ServiceId sid, Message reason) {
    return Finding.warning(
            "ha/maintenance-stuck:" + sid,
            Message.of(
                "finding.ha.maintenance-stuck",
                "{sid} blocks the maintenance of node {node}: {reason}",
                sid,
                node,
                Evacuation.isPredicate(reason)
                    ? Message.of("health.ha.it", "it {reason}", reason)
                    : reason),
            Message.of(
                "remedy.ha.maintenance-stuck",
                "Remove the obstacle, or shut the guest down. A reboot of the node would interrupt it."))
        .about(Finding.VMID, sid.name())
        .about(Finding.NODE, node)
        .notifiedAfter(STUCK_TIME);
  }
}
