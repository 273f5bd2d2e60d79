package org.quorate.health.checks;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.quorate.ha.files.DefaultsFile;
import org.quorate.ha.manage.enrolment.EnrolmentSurvey;
import org.quorate.ha.manage.enrolment.Standing;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;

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
            "HA by default cannot add " + guest.sid() + ": " + guest.reason(),
            "Remove the cause, or exclude the guest with 'ha-manager default exclude %s'."
                .formatted(guest.sid()))
        .about(Finding.VMID, guest.sid().name())
        .causedBy(QuorumChecks.offlineOrSick(cluster.info(), guest.node().value()))
        .causedBy("ha/disarmed", "ha/daemon:" + guest.node())
        .notifiedAfter(Duration.ofHours(1)); // an installation from a local image takes a while
  }

  private Map<String, String> pools() {
    Map<String, String> pools = new HashMap<>();
    for (Map<String, Object> row : cluster.resources().guestRows()) {
      if (row.get("pool") instanceof String pool) {
        pools.put(String.valueOf(row.get("vmid")), pool);
      }
    }
    return pools;
  }
}
