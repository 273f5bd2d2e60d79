package org.quorate.health.checks;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.ha.files.DefaultsFile;
import org.quorate.ha.manage.enrolment.EnrolmentSurvey;
import org.quorate.ha.manage.enrolment.Standing;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.model.Message;

/** The guests that HA by default should protect, and cannot. */
public record EnrolmentFindings(ClusterFacts cluster) {
  /** Adds them to the outcome of the check {@code failover}. */
  public CheckOutcome addTo(CheckOutcome failover) throws IOException {
    if (!DefaultsFile.read(cluster.ha()).isEnabledAnywhere()) {
      return failover;
    }
    List<Finding> blocked =
        new EnrolmentSurvey(cluster.ha(), cluster.view(), this::pools, cluster.clock().instant())
            .of(cluster.ha().homes()).stream()
                .filter(guest -> guest.state() == Standing.State.BLOCKED)
                .map(this::finding)
                .toList();
    return blocked.isEmpty()
        ? failover
        : CheckOutcome.of(
            failover.summary(),
            Stream.concat(failover.findings().stream(), blocked.stream()).toList());
  }

  private Finding finding(Standing guest) {
    return Finding.warning(
            "failover/default:" + guest.sid(),
            Message.of(
                "finding.failover.default",
                "HA by default cannot add {sid}: {reason}",
                guest.sid(),
                guest.reason()),
            Message.of(
                "remedy.failover.default",
                "Remove the cause, or exclude the guest with 'ha-manager default exclude {sid}'.",
                guest.sid()))
        .about(Finding.VMID, guest.sid().name())
        .causedBy(QuorumChecks.offlineOrSick(cluster.info(), guest.node().value()))
        .causedBy("ha/disarmed", "ha/daemon:" + guest.node())
        .notifiedAfter(Duration.ofHours(1)); // an installation from a local image takes a while
  }

  private Map<String, String> pools() {
    Map<String, String> pools = new HashMap<>();
    for (ReportedGuest row : cluster.guests()) {
      if (!row.pool().isEmpty()) {
        pools.put(row.vmid().toString(), row.pool());
      }
    }
    return pools;
  }
}
