package org.quorate.ceph;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Decides when to stop a monitor of a two-site Ceph cluster, so that Ceph follows the quorate site.
 * When the sites are partitioned, Ceph elects a site on its own, and may elect the other one.
 *
 * <pre>
 * node      monitor                                          then
 * --------- ------------------------------------------------ -----------------------------------
 * no quorum decides nothing, or with one site only, 4 looks  stops
 * no quorum decides with both sites                          goes on: only Corosync is away
 * quorum    stopped for 3 looks                              starts
 * </pre>
 */
final class MonitorStandby {
  static final int ALONE_LOOKS = 4;
  static final int STOPPED_LOOKS = 3;

  enum Act {
    NONE,
    STOP,
    START
  }

  /**
   * The status that a monitor of a two-site Ceph cluster reports.
   *
   * @param decides whether it is in the monitor quorum
   * @param bothSites whether that quorum includes monitors of both sites
   */
  record Observation(boolean decides, boolean bothSites) {}

  /** Consecutive checks with the same result; {@link #step} counts and resets them. */
  private int alone;

  private int stopped;

  /**
   * @param status the output of {@code mon_status}; the result is empty when Ceph has no sites
   */
  static Optional<Observation> read(JsonNode status) {
    JsonNode map = status.path("monmap");
    if (!map.path("stretch_mode").asBoolean(false)) {
      return Optional.empty();
    }
    Set<Integer> quorum = new HashSet<>();
    status.path("quorum").forEach(rank -> quorum.add(rank.asInt(-1)));
    int own = status.path("rank").asInt(-1);
    String tiebreaker = map.path("tiebreaker_mon").asString("");
    if (status.path("name").asString("").equals(tiebreaker)) {
      return Optional.empty(); // it is at neither site, and both need it
    }
    Set<String> sites = new HashSet<>();
    for (JsonNode one : map.path("mons")) {
      String site = one.path("crush_location").asString("");
      int rank = one.path("rank").asInt(-1);
      if (quorum.contains(rank) && !one.path("name").asString("").equals(tiebreaker)) {
        sites.add(site);
      }
    }
    return Optional.of(new Observation(quorum.contains(own), sites.size() > 1));
  }

  /**
   * Processes one check.
   *
   * @param quorate whether this node has Corosync quorum
   * @param stands whether this class had the monitor stopped
   * @param seen empty if the monitor does not respond or the cluster does not have two sites
   */
  Act step(boolean quorate, boolean stands, Optional<Observation> seen) {
    if (stands) {
      stopped = quorate ? stopped + 1 : 0;
      alone = 0;
      return stopped >= STOPPED_LOOKS ? Act.START : Act.NONE;
    }
    stopped = 0;
    boolean astray = seen.isPresent() && !(seen.get().decides() && seen.get().bothSites());
    alone = !quorate && astray ? alone + 1 : 0;
    return alone >= ALONE_LOOKS ? Act.STOP : Act.NONE;
  }
}
