package org.quorate.health.checks;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.quorate.ceph.CephNode;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.HealthStatus;
import org.quorate.model.Message;
import tools.jackson.databind.JsonNode;

/**
 * The check {@code ceph}: Ceph's own health checks.
 *
 * @param health empty if the cluster runs no Ceph
 */
public record CephCheck(Callable<Optional<List<org.quorate.ceph.Health>>> health) {
  /** What follows when a node with Ceph daemons is offline. */
  private static final Set<String> OF_A_NODE =
      Set.of("MON_DOWN", "OSD_HOST_DOWN", "MGR_DOWN", "MDS_INSUFFICIENT_STANDBY", "FS_DEGRADED");

  /** What follows when OSDs are down. */
  private static final Set<String> OF_AN_OSD =
      Set.of(
          "PG_DEGRADED", "OBJECT_MISPLACED", "OSD_SLOW_PING_TIME_BACK", "OSD_SLOW_PING_TIME_FRONT");

  /** Whether a finding means that Ceph has less redundancy than it should. */
  public static boolean lacksRedundancy(Finding finding) {
    String code = finding.id().substring(finding.id().indexOf('/') + 1);
    return finding.status() == HealthStatus.CRITICAL
        || OF_A_NODE.contains(code)
        || Set.of("OSD_DOWN", "PG_DEGRADED", "DEGRADED_STRETCH_MODE", "RECOVERING_STRETCH_MODE")
            .contains(code);
  }

  /**
   * Queries the Ceph that the nodes run.
   *
   * @param status the output of {@code ceph status}; an {@link IOException} means that Ceph does
   *     not respond, and any other failure that it could not be asked
   */
  public static CephCheck of(CephNode ceph, Callable<JsonNode> status) {
    return new CephCheck(
        () -> ceph.isSetUp() ? Optional.of(unmuted(status.call())) : Optional.empty());
  }

  /**
   * Leaves out what {@code ceph health mute} has silenced, unless a rolling update must know it.
   */
  static List<org.quorate.ceph.Health> unmuted(JsonNode status) {
    JsonNode checks = status.path("health").path("checks");
    return org.quorate.ceph.Health.of(status).stream()
        .filter(check ->
            !checks.path(check.code()).path("muted").asBoolean(false)
                || lacksRedundancy(finding(check)))
        .toList();
  }

  public CheckOutcome run() throws Exception {
    try {
      return health
          .call()
          .map(checks ->
              CheckOutcome.of(
                  Message.verbatim("HEALTH_OK"), checks.stream().map(CephCheck::finding).toList()))
          .orElse(CheckOutcome.unused(Message.of("health.ceph.unused", "the nodes run no Ceph")));
    } catch (IOException silent) {
      // It counts as failed, because the earlier findings are not known to be resolved.
      return new CheckOutcome(
          Message.EMPTY,
          List.of(
              Finding.critical(
                      "ceph/unreachable",
                      Message.of("finding.ceph.unreachable", "Ceph does not respond"),
                      Message.of(
                          "remedy.ceph.unreachable",
                          "Without a quorum of monitors, all guest I/O on Ceph stops. Start the monitors with 'pveceph start --service mon', and see 'ceph -s'."))
                  .notifiedAfter(Duration.ofMinutes(1))),
          new TreeSet<>(),
          true,
          CheckOutcome.Coverage.VERIFIED);
    }
  }

  private static Finding finding(org.quorate.ceph.Health check) {
    String code = check.code();
    boolean critical = check.severe() || code.equals("PG_AVAILABILITY");
    Finding finding =
        Finding.of(
                critical ? HealthStatus.CRITICAL : HealthStatus.WARNING,
                "ceph/" + code,
                Message.of("finding.ceph.reported", "Ceph: {summary}", check.summary()),
                check.remedy())
            // Ceph recovers for minutes after a reboot, and flags are set for the length of an
            // update.
            .notifiedAfter(
                code.equals("OSDMAP_FLAGS")
                    ? Duration.ofHours(12)
                    : Duration.ofMinutes(critical ? 1 : 5));
    if (code.equals("OSD_DOWN")) {
      return finding.causedBy("ceph/OSD_HOST_DOWN");
    }
    if (code.equals("MON_CLOCK_SKEW")) {
      return finding.causedBy("clocks/*");
    }
    if (code.startsWith("POOL_") && code.endsWith("FULL")) {
      return finding.causedBy("ceph/OSD_" + code.substring("POOL_".length()));
    }
    if (OF_AN_OSD.contains(code)) {
      return finding.causedBy("ceph/OSD_DOWN");
    }
    return OF_A_NODE.contains(code) ? finding.causedBy(QuorumChecks.offline("*")) : finding;
  }
}
