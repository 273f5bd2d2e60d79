package org.quorate.ceph;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.quorate.model.Message;
import tools.jackson.databind.JsonNode;

/**
 * A failed Ceph health check and its remedy.
 *
 * @param code Ceph's name of the check, {@code OSD_DOWN}
 * @param severe whether data is, or soon will be, unavailable for reading or writing
 * @param summary Ceph's message
 * @param remedy a sentence
 */
public record Health(String code, boolean severe, String summary, Message remedy) {
  /** By check name. Source: docs.ceph.com, "Health checks". */
  private static final Map<String, Message> REMEDIES =
      Map.ofEntries(
          Map.entry(
              "OSD_DOWN",
              Message.of(
                  "ceph.remedy.osd-down",
                  "Find the OSD with 'ceph osd tree' and start it on its node with 'pveceph start'."
                      + " Replace its disk if it does not stay up.")),
          Map.entry(
              "OSD_HOST_DOWN",
              Message.of(
                  "ceph.remedy.osd-host-down",
                  "A host with OSDs is down: check that it is running and can reach the other nodes.")),
          Map.entry(
              "OSD_NEARFULL",
              Message.of(
                  "ceph.remedy.osd-nearfull",
                  "Delete unused data, or add a disk with 'pveceph osd create', before the OSD is full"
                      + " and writes are blocked.")),
          Map.entry(
              "OSD_BACKFILLFULL",
              Message.of(
                  "ceph.remedy.osd-backfillfull",
                  "The OSD is too full for backfill: add a disk with 'pveceph osd create'.")),
          Map.entry(
              "OSD_FULL",
              Message.of(
                  "ceph.remedy.osd-full",
                  "Writes are blocked: add a disk with 'pveceph osd create', or delete unused data.")),
          Map.entry(
              "POOL_NEARFULL",
              Message.of(
                  "ceph.remedy.pool-nearfull",
                  "Remove unused disk images, or add OSDs before the pool is full.")),
          Map.entry(
              "POOL_FULL",
              Message.of("ceph.remedy.pool-full", "Remove unused disk images, or add OSDs.")),
          Map.entry(
              "PG_AVAILABILITY",
              Message.of(
                  "ceph.remedy.pg-availability",
                  "Guest I/O to some data is blocked: restart the OSDs that are down, see 'ceph osd tree'.")),
          Map.entry(
              "PG_DEGRADED",
              Message.of(
                  "ceph.remedy.pg-degraded",
                  "Some data has too few replicas. Ceph recovers automatically if enough hosts have"
                      + " OSDs. Do not restart another node until then.")),
          Map.entry(
              "PG_RECOVERY_FULL",
              Message.of(
                  "ceph.remedy.pg-recovery-full",
                  "Recovery is blocked by a lack of free space: add an OSD.")),
          Map.entry(
              "PG_DAMAGED",
              Message.of(
                  "ceph.remedy.pg-damaged",
                  "Replicas are inconsistent: find the placement group with 'ceph health detail' and"
                      + " run 'ceph pg repair'.")),
          Map.entry(
              "OSD_SCRUB_ERRORS",
              Message.of(
                  "ceph.remedy.osd-scrub-errors",
                  "Replicas are inconsistent: find the placement group with 'ceph health detail' and"
                      + " run 'ceph pg repair'.")),
          Map.entry(
              "SLOW_OPS",
              Message.of(
                  "ceph.remedy.slow-ops",
                  "An OSD responds slowly: check its disk (smartctl) and network, and mark it out with"
                      + " 'pveceph osd out' if this persists.")),
          Map.entry(
              "OSD_SLOW_PING_TIME_BACK",
              Message.of(
                  "ceph.remedy.osd-slow-ping-time-back",
                  "OSD heartbeats are slow: check the network between the OSDs.")),
          Map.entry(
              "OSD_SLOW_PING_TIME_FRONT",
              Message.of(
                  "ceph.remedy.osd-slow-ping-time-front",
                  "OSD heartbeats are slow: check Ceph's public network.")),
          Map.entry(
              "MON_DOWN",
              Message.of(
                  "ceph.remedy.mon-down",
                  "Start the monitor on its node with 'pveceph start --service mon'. Without a monitor"
                      + " quorum, all guest disk I/O stops.")),
          Map.entry(
              "MON_CLOCK_SKEW",
              Message.of(
                  "ceph.remedy.mon-clock-skew",
                  "Clock skew: check that each node runs chrony or another NTP client.")),
          Map.entry(
              "MON_DISK_LOW",
              Message.of(
                  "ceph.remedy.mon-disk-low",
                  "Free up space under /var/lib/ceph/mon on that node; the monitor shuts down at 5 % free.")),
          Map.entry(
              "MON_DISK_CRIT",
              Message.of(
                  "ceph.remedy.mon-disk-crit",
                  "Free up space under /var/lib/ceph/mon on that node now.")),
          Map.entry(
              "MGR_DOWN",
              Message.of("ceph.remedy.mgr-down", "Create a manager with 'pveceph mgr create'.")),
          Map.entry(
              "OSDMAP_FLAGS",
              Message.of(
                  "ceph.remedy.osdmap-flags",
                  "The flag was set manually: clear it with 'ceph osd unset FLAG' when it is no longer needed.")),
          Map.entry(
              "TOO_FEW_OSDS",
              Message.of(
                  "ceph.remedy.too-few-osds",
                  "Pools need more OSDs for their replicas than exist: add one with 'pveceph osd create'.")),
          Map.entry(
              "POOL_NO_REDUNDANCY",
              Message.of(
                  "ceph.remedy.pool-no-redundancy",
                  "A single disk failure loses data in this pool: run 'pveceph pool set NAME --size 3'.")),
          Map.entry(
              "POOL_APP_NOT_ENABLED",
              Message.of(
                  "ceph.remedy.pool-app-not-enabled",
                  "Set the pool's application with 'pveceph pool set NAME --application rbd'.")),
          Map.entry(
              "DEGRADED_STRETCH_MODE",
              Message.of(
                  "ceph.remedy.degraded-stretch-mode",
                  "A site is down, and the other site continues with its own replicas. Bring its nodes"
                      + " back online; Ceph then recovers the missing data.")),
          Map.entry(
              "RECOVERING_STRETCH_MODE",
              Message.of(
                  "ceph.remedy.recovering-stretch-mode",
                  "A site is back online and recovering: do not restart any node until recovery is complete.")),
          Map.entry(
              "UNEVEN_WEIGHTS_STRETCH_MODE",
              Message.of(
                  "ceph.remedy.uneven-weights-stretch-mode",
                  "The two sites have different OSD capacities. Both store the same data, so the extra"
                      + " capacity of the larger site cannot be used.")),
          Map.entry(
              "MDS_ALL_DOWN",
              Message.of(
                  "ceph.remedy.mds-all-down",
                  "Create a metadata server with 'pveceph mds create'.")),
          Map.entry(
              "RECENT_CRASH",
              Message.of(
                  "ceph.remedy.recent-crash",
                  "List the crashes with 'ceph crash ls', and clear this warning with 'ceph crash archive-all'.")));

  private static final Message OTHER = Message.of("ceph.remedy.other", "See 'ceph health detail'.");

  /**
   * Reads Ceph's checks, the severe ones first.
   *
   * @param status of {@code ceph status}
   */
  public static List<Health> of(JsonNode status) {
    List<Health> all = new ArrayList<>();
    JsonNode checks = status.path("health").path("checks");
    for (String code : checks.propertyNames()) {
      JsonNode check = checks.path(code);
      all.add(
          new Health(
              code,
              check.path("severity").asString("").equals("HEALTH_ERR"),
              check.path("summary").path("message").asString(code),
              REMEDIES.getOrDefault(code, OTHER)));
    }
    all.sort(Comparator.comparing(one -> !one.severe()));
    return all;
  }
}
