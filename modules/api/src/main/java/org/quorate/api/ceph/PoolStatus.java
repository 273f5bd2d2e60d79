package org.quorate.api.ceph;

import static org.quorate.api.ceph.Answers.row;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.quorate.ceph.Place;
import org.quorate.ceph.Pools;
import tools.jackson.databind.JsonNode;

/** How one of Ceph's pools is set. */
final class PoolStatus {
  private static final List<String> FLAGS =
      List.of(
          "hashpspool",
          "nodeep-scrub",
          "nodelete",
          "nopgchange",
          "noscrub",
          "nosizechange",
          "write_fadvise_dontneed");

  private final Place place;

  PoolStatus(Place place) {
    this.place = place;
  }

  /**
   * By the names that Proxmox VE's clients know.
   *
   * @param verbose also what is in it, and what Ceph's autoscaler finds
   */
  Map<String, Object> of(String name, boolean verbose) throws IOException {
    JsonNode pool = new Pools(place).find(name);
    Map<String, Object> status = new TreeMap<>();
    status.put("name", name);
    status.put("id", pool.path("pool_id").asInt(pool.path("pool").asInt(0)));
    status.putAll(row(pool, "size", "min_size", "pg_num", "pgp_num", "pg_autoscale_mode"));
    for (String flag : List.of("fast_read", "use_gmt_hitset")) {
      status.put(flag, pool.path(flag).asBoolean(false) ? 1 : 0);
    }
    List<String> set = Arrays.asList(pool.path("flags_names").asString("").split(",", -1));
    FLAGS.forEach(flag -> status.put(flag, set.contains(flag) ? 1 : 0));
    JsonNode options = pool.path("options");
    status.putAll(row(options, "pg_num_min", "target_size_ratio"));
    if (options.has("target_size_bytes")) {
      status.put("target_size", options.path("target_size_bytes").asLong(0));
    }
    for (JsonNode rule : place.json("osd", "crush", "rule", "dump")) {
      if (rule.path("rule_id").asInt(-1) == pool.path("crush_rule").asInt(-2)) {
        status.put("crush_rule", rule.path("rule_name").asString(""));
      }
    }
    List<String> applications = List.copyOf(pool.path("application_metadata").propertyNames());
    if (!applications.isEmpty()) {
      status.put("application", applications.getFirst());
    }
    if (verbose) {
      status.put("application_list", applications);
      for (JsonNode one : place.json("df").path("pools")) {
        if (one.path("name").asString("").equals(name)) {
          status.put("statistics", Answers.plain(one.path("stats")));
        }
      }
      for (JsonNode one : place.json("osd", "pool", "autoscale-status")) {
        if (one.path("pool_name").asString("").equals(name)) {
          status.put("autoscale_status", Answers.plain(one));
        }
      }
    }
    return status;
  }
}
