package org.quorate.ceph.status;

import static org.quorate.ceph.status.CephJson.integer;
import static org.quorate.ceph.status.CephJson.number;
import static org.quorate.ceph.status.CephJson.text;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.ceph.CephNode;
import org.quorate.ceph.Pools;
import tools.jackson.databind.JsonNode;

/** The pools and file systems, with their settings and usage. */
public final class PoolStatus {

  private final CephNode place;

  public PoolStatus(CephNode place) {
    this.place = place;
  }

  /**
   * Uses the field names that Proxmox VE's clients expect.
   *
   * @param verbose include usage and the autoscaler's status
   */
  public CephPoolSettings of(String name, boolean verbose) throws IOException {
    JsonNode pool = new Pools(place).find(name);
    List<String> flags = Arrays.asList(pool.path("flags_names").asString("").split(",", -1));
    JsonNode options = pool.path("options");
    List<String> applications = List.copyOf(pool.path("application_metadata").propertyNames());
    return new CephPoolSettings(
        applications.isEmpty() ? null : applications.getFirst(),
        verbose ? applications : null,
        verbose ? autoscaling(name) : null,
        ruleNames().get(pool.path("crush_rule").asInt(-1)),
        pool.path("fast_read").asBoolean(false),
        flags.contains("hashpspool"),
        id(pool),
        pool.path("min_size").asInt(0),
        name,
        flags.contains("nodeep-scrub"),
        flags.contains("nodelete"),
        flags.contains("nopgchange"),
        flags.contains("noscrub"),
        flags.contains("nosizechange"),
        text(pool.path("pg_autoscale_mode")),
        pool.path("pg_num").asInt(0),
        integer(options.path("pg_num_min")),
        integer(pool.path("pgp_num")),
        pool.path("size").asInt(0),
        verbose ? statistics(name) : null,
        integer(options.path("target_size_bytes")),
        number(options.path("target_size_ratio")),
        pool.path("use_gmt_hitset").asBoolean(false),
        flags.contains("write_fadvise_dontneed"));
  }

  private @Nullable Map<String, JsonNode> autoscaling(String pool) throws IOException {
    return place
        .json("osd", "pool", "autoscale-status")
        .valueStream()
        .filter(one -> one.path("pool_name").asString("").equals(pool))
        .findFirst()
        .map(CephJson::fields)
        .orElse(null);
  }

  private @Nullable Map<String, JsonNode> statistics(String pool) throws IOException {
    JsonNode usage = usage().get(pool);
    return usage == null ? null : CephJson.fields(usage.path("stats"));
  }

  private static int id(JsonNode pool) {
    return pool.path("pool_id").asInt(pool.path("pool").asInt(0));
  }

  private Map<String, JsonNode> usage() throws IOException {
    Map<String, JsonNode> usage = new LinkedHashMap<>();
    place.json("df").path("pools").forEach(p -> usage.put(p.path("name").asString(""), p));
    return usage;
  }

  private Map<Integer, String> ruleNames() throws IOException {
    Map<Integer, String> rules = new LinkedHashMap<>();
    place
        .json("osd", "crush", "rule", "dump")
        .forEach(r -> rules.put(r.path("rule_id").asInt(-1), r.path("rule_name").asString("")));
    return rules;
  }

  public List<CephPool> pools() throws IOException {
    Map<String, JsonNode> usage = usage();
    Map<Integer, String> rules = ruleNames();
    List<CephPool> rows = new ArrayList<>();
    for (JsonNode pool : place.json("osd", "pool", "ls", "detail")) {
      String name = pool.path("pool_name").asString("");
      int rule = pool.path("crush_rule").asInt(-1);
      JsonNode stats = usage.getOrDefault(name, pool).path("stats");
      rows.add(
          new CephPool(
              id(pool),
              name,
              pool.path("size").asInt(0),
              pool.path("min_size").asInt(0),
              pool.path("pg_num").asInt(0),
              text(pool.path("pg_autoscale_mode")),
              rule,
              rules.getOrDefault(rule, ""),
              pool.path("type").asInt(1) == 1 ? "replicated" : "erasure",
              CephJson.fields(pool.path("application_metadata")),
              stats.path("bytes_used").asLong(0),
              stats.path("percent_used").asDouble(0)));
    }
    return rows;
  }

  public List<CephFileSystem> fileSystems() throws IOException {
    List<CephFileSystem> rows = new ArrayList<>();
    for (JsonNode one : place.json("fs", "ls")) {
      JsonNode data = one.path("data_pools");
      rows.add(
          new CephFileSystem(
              one.path("name").asString(""),
              one.path("metadata_pool").asString(""),
              integer(one.path("metadata_pool_id")),
              data.valueStream().map(pool -> pool.asString("")).toList(),
              data.path(0).asString("")));
    }
    return rows;
  }
}
