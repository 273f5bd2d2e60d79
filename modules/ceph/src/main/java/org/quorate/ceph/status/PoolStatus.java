package org.quorate.ceph.status;

import static org.quorate.ceph.status.CephJson.row;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.quorate.ceph.CephNode;
import org.quorate.ceph.Pools;
import tools.jackson.databind.JsonNode;

/** The pools and file systems, with their settings and usage. */
public final class PoolStatus {
  private static final List<String> FLAGS =
      List.of(
          "hashpspool",
          "nodeep-scrub",
          "nodelete",
          "nopgchange",
          "noscrub",
          "nosizechange",
          "write_fadvise_dontneed");

  private final CephNode place;

  public PoolStatus(CephNode place) {
    this.place = place;
  }

  /**
   * Uses the field names that Proxmox VE's clients expect.
   *
   * @param verbose include usage and the autoscaler's status
   */
  public Map<String, Object> of(String name, boolean verbose) throws IOException {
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
          status.put("statistics", CephJson.plain(one.path("stats")));
        }
      }
      for (JsonNode one : place.json("osd", "pool", "autoscale-status")) {
        if (one.path("pool_name").asString("").equals(name)) {
          status.put("autoscale_status", CephJson.plain(one));
        }
      }
    }
    return status;
  }

  public List<Object> pools() throws IOException {
    Map<String, JsonNode> usage = new LinkedHashMap<>();
    place.json("df").path("pools").forEach(p -> usage.put(p.path("name").asString(""), p));
    Map<Integer, String> rules = new LinkedHashMap<>();
    place
        .json("osd", "crush", "rule", "dump")
        .forEach(r -> rules.put(r.path("rule_id").asInt(-1), r.path("rule_name").asString("")));
    List<Object> rows = new ArrayList<>();
    for (JsonNode pool : place.json("osd", "pool", "ls", "detail")) {
      String name = pool.path("pool_name").asString("");
      Map<String, Object> row = new LinkedHashMap<>();
      row.put("pool", pool.path("pool_id").asInt(pool.path("pool").asInt(0)));
      row.put("pool_name", name);
      row.putAll(row(pool, "size", "min_size", "pg_num", "pg_autoscale_mode", "crush_rule"));
      row.put("crush_rule_name", rules.getOrDefault(pool.path("crush_rule").asInt(-1), ""));
      row.put("type", pool.path("type").asInt(1) == 1 ? "replicated" : "erasure");
      row.put("application_metadata", CephJson.plain(pool.path("application_metadata")));
      JsonNode stats = usage.getOrDefault(name, pool).path("stats");
      row.put("bytes_used", stats.path("bytes_used").asLong(0));
      row.put("percent_used", stats.path("percent_used").asDouble(0));
      rows.add(row);
    }
    return rows;
  }

  public List<Object> fileSystems() throws IOException {
    List<Object> rows = new ArrayList<>();
    for (JsonNode one : place.json("fs", "ls")) {
      Map<String, Object> row = row(one, "name", "metadata_pool", "metadata_pool_id", "data_pools");
      row.put("data_pool", one.path("data_pools").path(0).asString(""));
      rows.add(row);
    }
    return rows;
  }
}
