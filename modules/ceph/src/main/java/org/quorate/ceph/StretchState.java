package org.quorate.ceph;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * The state of Ceph's monitors, OSDs and pools that is relevant to stretch mode.
 *
 * @param enabled whether stretch mode is on
 * @param tiebreaker the tiebreaker monitor; empty without one
 * @param unclean placement groups that are degraded or inactive
 * @param bytes the total capacity of all OSDs
 * @param stored bytes of guest data, before replication
 */
record StretchState(
    boolean enabled,
    String tiebreaker,
    List<Monitor> monitors,
    List<Osd> osds,
    List<Pool> pools,
    int unclean,
    long bytes,
    long stored) {
  /**
   * A monitor.
   *
   * @param host that it runs on; empty if it is offline
   * @param location its site in Ceph
   */
  record Monitor(String name, String host, Optional<String> location) {}

  /**
   * An OSD that is up and in.
   *
   * @param site the site of its host in the CRUSH map
   */
  record Osd(int id, String host, Optional<String> site) {}

  record Pool(String name, int size, int minSize, boolean replicated) {}

  private static final Pattern LOCATION = Pattern.compile(CrushLocations.BUCKET + "=([^,}]+)");

  StretchState {
    monitors = List.copyOf(monitors);
    osds = List.copyOf(osds);
    pools = List.copyOf(pools);
  }

  /** Reads the current state. */
  static StretchState of(CephNode place) throws IOException {
    JsonNode map = place.json("mon", "dump");
    JsonNode status = place.json("status");
    return new StretchState(
        map.path("stretch_mode").asBoolean(false),
        map.path("tiebreaker_mon").asString(""),
        monitors(map, place.json("mon", "metadata"), status.path("quorum_names")),
        osds(place.json("osd", "tree").path("nodes")),
        pools(place.json("osd", "pool", "ls", "detail")),
        unclean(status.path("pgmap")),
        status.path("pgmap").path("bytes_total").asLong(0),
        status.path("pgmap").path("data_bytes").asLong(0));
  }

  static List<Monitor> monitors(JsonNode map, JsonNode metadata, JsonNode quorum) {
    Map<String, String> hosts = new HashMap<>();
    metadata.forEach(
        one -> hosts.put(one.path("name").asString(""), one.path("hostname").asString("")));
    Set<String> present = new HashSet<>();
    quorum.forEach(name -> present.add(name.asString("")));
    List<Monitor> monitors = new ArrayList<>();
    for (JsonNode one : map.path("mons")) {
      String name = one.path("name").asString("");
      Matcher site = LOCATION.matcher(one.path("crush_location").asString(""));
      monitors.add(
          new Monitor(
              name,
              present.contains(name) ? hosts.getOrDefault(name, "") : "",
              site.find() ? Optional.of(site.group(1).strip()) : Optional.empty()));
    }
    return monitors;
  }

  static List<Osd> osds(JsonNode tree) {
    Map<Integer, String> sites = new HashMap<>();
    Map<Integer, JsonNode> nodes = new HashMap<>();
    for (JsonNode node : tree) {
      nodes.put(node.path("id").asInt(0), node);
      if (node.path("type").asString("").equals(CrushLocations.BUCKET)) {
        node.path("children")
            .forEach(child -> sites.put(child.asInt(0), node.path("name").asString("")));
      }
    }
    List<Osd> osds = new ArrayList<>();
    for (JsonNode host : tree) {
      if (host.path("type").asString("").equals("host")) {
        for (JsonNode child : host.path("children")) {
          JsonNode osd = nodes.get(child.asInt(-1));
          if (osd != null
              && osd.path("status").asString("").equals("up")
              && osd.path("reweight").asDouble(0) > 0) {
            osds.add(
                new Osd(
                    child.asInt(-1),
                    host.path("name").asString(""),
                    Optional.ofNullable(sites.get(host.path("id").asInt(0)))));
          }
        }
      }
    }
    return osds;
  }

  private static List<Pool> pools(JsonNode details) {
    List<Pool> pools = new ArrayList<>();
    for (JsonNode pool : details) {
      pools.add(
          new Pool(
              pool.path("pool_name").asString(""),
              pool.path("size").asInt(0),
              pool.path("min_size").asInt(0),
              pool.path("erasure_code_profile").asString("").isEmpty()));
    }
    return pools;
  }

  private static int unclean(JsonNode groups) {
    int unclean = 0;
    for (JsonNode state : groups.path("pgs_by_state")) {
      if (!state.path("state_name").asString("").startsWith("active+clean")) {
        unclean += state.path("count").asInt(0);
      }
    }
    return unclean;
  }
}
