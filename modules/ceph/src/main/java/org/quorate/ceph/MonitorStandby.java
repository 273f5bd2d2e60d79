package org.quorate.ceph;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * When a monitor of a Ceph on two sites stands back, so that Ceph goes on where the cluster does.
 * Ceph chooses a site by itself when they do not see each other, and may choose the other one.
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
   * A monitor of a Ceph on two sites, as it tells itself.
   *
   * @param decides whether it is in the quorum of monitors
   * @param bothSites whether that has some of both sites
   */
  record Observation(boolean decides, boolean bothSites) {}

  /** Looks in a row that found the same; {@link #step} counts and resets them. */
  private int alone;

  private int stopped;

  /**
   * @param status of {@code mon_status}; empty when Ceph does not know of sites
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
      return Optional.empty(); // it stands at neither site, and both need it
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
   * Takes one look.
   *
   * @param quorate whether the cluster of nodes has quorum here
   * @param stands whether the monitor was stopped by this
   * @param seen empty for a monitor that does not answer, or not of two sites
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
