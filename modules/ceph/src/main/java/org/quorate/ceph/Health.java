package org.quorate.ceph;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * What is wrong with Ceph, and what to do about it.
 *
 * @param code Ceph's name of the check, {@code OSD_DOWN}
 * @param severe whether data cannot be read or written, or soon will not be
 * @param summary Ceph's own words
 * @param remedy a sentence
 */
public record Health(String code, boolean severe, String summary, String remedy) {
  /** By the check. Source: docs.ceph.com, "Health checks". */
  private static final Map<String, String> REMEDIES =
      Map.ofEntries(
          Map.entry(
              "OSD_DOWN",
              "'ceph osd tree' names it; start it on its node with 'pveceph start', and replace its"
                  + " disk if it does not stay up."),
          Map.entry(
              "OSD_HOST_DOWN",
              "A host with OSDs is away: see that it runs and reaches the others."),
          Map.entry(
              "OSD_NEARFULL",
              "Remove what is not needed, or add a disk with 'pveceph osd create', before it is"
                  + " full and nothing can be written."),
          Map.entry(
              "OSD_BACKFILLFULL",
              "Copies cannot be made there any more: add a disk with 'pveceph osd create'."),
          Map.entry(
              "OSD_FULL",
              "Nothing can be written: add a disk with 'pveceph osd create', or remove what is not"
                  + " needed."),
          Map.entry(
              "POOL_NEARFULL", "Remove disks that are not needed, or add OSDs before it is full."),
          Map.entry("POOL_FULL", "Remove disks that are not needed, or add OSDs."),
          Map.entry(
              "PG_AVAILABILITY",
              "Guests wait for some of their data: bring OSDs that are down back, see 'ceph osd"
                  + " tree'."),
          Map.entry(
              "PG_DEGRADED",
              "Some data has fewer copies than it should: Ceph makes them by itself if there are"
                  + " OSDs on hosts enough. Restart no other node before."),
          Map.entry("PG_RECOVERY_FULL", "Copies cannot be made for want of room: add an OSD."),
          Map.entry(
              "PG_DAMAGED",
              "Copies differ: 'ceph health detail' names the placement group for 'ceph pg"
                  + " repair'."),
          Map.entry(
              "OSD_SCRUB_ERRORS",
              "Copies differ: 'ceph health detail' names the placement group for 'ceph pg"
                  + " repair'."),
          Map.entry(
              "SLOW_OPS",
              "An OSD answers slowly: look at its disk (smartctl) and network, and take it out with"
                  + " 'pveceph osd out' if it stays so."),
          Map.entry(
              "OSD_SLOW_PING_TIME_BACK",
              "OSDs hear late from each other: look at the network between them."),
          Map.entry(
              "OSD_SLOW_PING_TIME_FRONT",
              "OSDs hear late from each other: look at Ceph's public network."),
          Map.entry(
              "MON_DOWN",
              "Start it on its node with 'pveceph start --service mon'; without a majority of"
                  + " monitors every guest's disk stops."),
          Map.entry(
              "MON_CLOCK_SKEW",
              "Clocks differ: see that each node runs chrony or another NTP client."),
          Map.entry(
              "MON_DISK_LOW", "Make room below /var/lib/ceph/mon on that node; at 5 % it ends."),
          Map.entry("MON_DISK_CRIT", "Make room below /var/lib/ceph/mon on that node now."),
          Map.entry("MGR_DOWN", "Make a manager with 'pveceph mgr create'."),
          Map.entry(
              "OSDMAP_FLAGS",
              "Somebody set it: take it away with 'ceph osd unset FLAG' when done."),
          Map.entry(
              "TOO_FEW_OSDS",
              "Pools want copies on more OSDs than there are: add one with 'pveceph osd create'."),
          Map.entry(
              "POOL_NO_REDUNDANCY",
              "One lost disk loses its data: 'pveceph pool set NAME --size 3'."),
          Map.entry(
              "POOL_APP_NOT_ENABLED",
              "'pveceph pool set NAME --application rbd' says what it is for."),
          Map.entry(
              "DEGRADED_STRETCH_MODE",
              "A site is away, and the other one goes on with its own copies: bring its nodes back,"
                  + " and what they lack is copied."),
          Map.entry(
              "RECOVERING_STRETCH_MODE",
              "A site is back and gets what it lacks: restart no node before that is done."),
          Map.entry(
              "UNEVEN_WEIGHTS_STRETCH_MODE",
              "Both sites hold the same: disks that only one has are of no use for Ceph."),
          Map.entry("MDS_ALL_DOWN", "Make a metadata server with 'pveceph mds create'."),
          Map.entry(
              "RECENT_CRASH", "'ceph crash ls' tells of it, 'ceph crash archive-all' ends this."));

  private static final String OTHER = "'ceph health detail' says more.";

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
