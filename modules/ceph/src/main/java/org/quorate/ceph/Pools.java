package org.quorate.ceph;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import tools.jackson.databind.JsonNode;

/** Manages the pools that store guest disks, each with its number of replicas. */
public final class Pools {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.+-]{0,126}");

  /** The pool settings that can be changed, by their API names, which mostly equal Ceph's. */
  private static final List<String> SETTINGS =
      List.of(
          "size",
          "min_size",
          "pg_num",
          "pg_num_min",
          "pg_autoscale_mode",
          "crush_rule",
          "target_size",
          "target_size_ratio");

  /** The option for a pool's device class, named as in {@code pveceph osd create}. */
  public static final String KIND = "crush-device-class";

  private final CephNode place;

  public Pools(CephNode place) {
    this.place = place;
  }

  private static String checked(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new InvalidInput(
          Message.of(
              "ceph.pool.invalid-name",
              "'{name}' is not a valid pool name: use letters, digits and '._+-'",
              Quoted.of(name)));
    }
    return name;
  }

  /**
   * Creates a pool.
   *
   * @param settings as for {@link #change}
   * @param application rbd, cephfs or rgw
   */
  public void create(
      String name, Map<String, String> settings, String application, Progress progress)
      throws IOException {
    int size = usual(settings, "size", 3);
    int minSize = usual(settings, "min_size", Math.min(size, 2));
    if (minSize > size) {
      throw new InvalidInput(
          Message.of(
              "ceph.min-size-above-size",
              "min_size {minSize} is greater than size {size}",
              minSize,
              size));
    }
    ReplicaCheck copies = ReplicaCheck.settled(place, size, progress);
    if (copies.pools().stream().anyMatch(pool -> pool.name().equals(name))) {
      throw new InvalidInput(Message.of("ceph.pool.exists", "pool '{pool}' already exists", name));
    }
    Optional<String> kind = Optional.ofNullable(settings.get(KIND));
    long hosts = kind.map(copies::on).orElse(copies).hosts();
    if (hosts < minSize) {
      throw new InvalidInput(
          kind.isPresent()
              ? Message.of(
                  "ceph.pool.too-few-hosts-of-class",
                  "pool '{pool}' needs OSDs of class '{class}' on {minSize} hosts to accept writes, found {hosts}: create more with 'pveceph osd create'",
                  Quoted.of(name),
                  Quoted.of(kind.get()),
                  minSize,
                  hosts)
              : Message.of(
                  "ceph.pool.too-few-hosts",
                  "pool '{pool}' needs OSDs on {minSize} hosts to accept writes, found {hosts}: create more with 'pveceph osd create'",
                  Quoted.of(name),
                  minSize,
                  hosts));
    }
    boolean sites = settings.get("crush_rule") == null && new SiteRule(place).fits();
    if (kind.isPresent() && (sites || settings.containsKey("crush_rule"))) {
      throw new InvalidInput(
          sites
              ? Message.of(
                  "ceph.pool.class-with-sites",
                  "'{option}' cannot be combined with a pool that spans two sites: omit it",
                  KIND)
              : Message.of(
                  "ceph.pool.class-with-rule",
                  "'{option}' cannot be combined with 'crush_rule', which already selects the OSDs: omit it",
                  KIND));
    }
    if (sites && size == SiteRule.COPIES) {
      new SiteRule(place).make();
    }
    String rule = sites && size == SiteRule.COPIES ? SiteRule.NAME : ruleFor(kind);
    String groups = settings.getOrDefault("pg_num", "128");
    List<String> command = new ArrayList<>(List.of("osd", "pool", "create", checked(name)));
    command.addAll(List.of(groups, groups, "replicated"));
    command.add(settings.getOrDefault("crush_rule", rule));
    command.addAll(List.of("--size", Integer.toString(size)));
    place.ceph(command.toArray(String[]::new));
    boolean whole = false;
    try {
      Map<String, String> rest = new LinkedHashMap<>(settings);
      rest.keySet().removeAll(List.of("pg_num", "crush_rule", "size", KIND));
      rest.put("min_size", Integer.toString(minSize));
      set(name, rest, false);
      place.ceph("osd", "pool", "application", "enable", name, application);
      whole = true;
    } finally {
      if (!whole) {
        delete(name);
      }
    }
    progress.line("created pool '" + name + "' with " + size + " replicas");
    if (sites) {
      progress.line(
          size == SiteRule.COPIES
              ? "each site stores two replicas"
              : "all replicas of the pool may end up on one site: use '--size 4 --min_size 2' for"
                  + " two on each site");
    }
    if (hosts < size) {
      progress.line(
          "only "
              + hosts
              + " of the "
              + size
              + " hosts that the pool needs have OSDs: the pool is degraded until you add OSDs on more hosts");
    }
  }

  /** The CRUSH rule that places each replica on a different host, on disks of that device class. */
  private String ruleFor(Optional<String> kind) throws IOException {
    if (kind.isEmpty()) {
      return "replicated_rule";
    }
    String rule = "on-" + kind.get();
    // Does nothing if the rule exists.
    place.ceph("osd", "crush", "rule", "create-replicated", rule, "default", "host", kind.get());
    return rule;
  }

  /** The requested value, or the default from {@code pveceph init}. */
  private int usual(Map<String, String> settings, String key, int fallback) throws IOException {
    String given = settings.get(key);
    return given != null
        ? Integer.parseInt(given)
        : place
            .config()
            .global("osd_pool_default_" + key)
            .filter(text -> text.matches("[0-9]"))
            .map(Integer::valueOf)
            .orElse(fallback);
  }

  /** Changes a pool; refuses settings that would immediately block its writes. */
  public void change(String name, Map<String, String> settings, Optional<String> application)
      throws IOException {
    JsonNode now = find(name);
    int size = number(settings, "size", now);
    int minSize = number(settings, "min_size", now);
    if (minSize > size) {
      throw new InvalidInput(
          Message.of(
              "ceph.pool.size-below-min",
              "pool '{pool}' would have size {size}, which is less than min_size {minSize}: change both 'size' and 'min_size'",
              name,
              size,
              minSize));
    }
    if (settings.containsKey("min_size")) {
      long hosts = ReplicaCheck.of(place).hosts();
      if (hosts < minSize) {
        throw new InvalidInput(
            Message.of(
                "ceph.pool.would-block",
                "pool '{pool}' would block writes: it would need {minSize} replicas, but the number of hosts with OSDs is {hosts}",
                name,
                minSize,
                hosts));
      }
    }
    set(name, settings, size < now.path("size").asInt(0));
    if (application.isPresent()) {
      place.ceph("osd", "pool", "application", "enable", name, application.get());
    }
  }

  private static int number(Map<String, String> settings, String key, JsonNode now) {
    String given = settings.get(key);
    return given == null ? now.path(key).asInt(0) : Integer.parseInt(given);
  }

  /**
   * Applies the settings in an order that never leaves size below min_size.
   *
   * @param fewer whether the number of replicas decreases
   */
  void set(String name, Map<String, String> settings, boolean fewer) throws IOException {
    List<String> keys = new ArrayList<>(SETTINGS);
    if (fewer) {
      keys.remove("min_size");
      keys.addFirst("min_size");
    }
    for (String key : keys) {
      String value = settings.get(key);
      if (value != null) {
        String own = key.equals("target_size") ? "target_size_bytes" : key;
        place.ceph("osd", "pool", "set", name, own, value);
      }
    }
  }

  /** Ceph's details of a pool. */
  public JsonNode find(String name) throws IOException {
    for (JsonNode pool : place.json("osd", "pool", "ls", "detail")) {
      if (pool.path("pool_name").asString("").equals(name)) {
        return pool;
      }
    }
    throw new InvalidInput(
        Message.of(
            "ceph.pool.missing",
            "pool '{pool}' does not exist: see 'pveceph pool ls'",
            Quoted.of(name)));
  }

  /**
   * Removes a pool with all its data.
   *
   * @param force even if it contains RBD images
   */
  public void destroy(String name, boolean force, Progress progress) throws IOException {
    destroy(name, force, true, progress);
  }

  /**
   * Removes a pool with all its data.
   *
   * @param force even if it contains data
   * @param profileToo whether to remove the profile of an erasure-coded pool too
   */
  public void destroy(String name, boolean force, boolean profileToo, Progress progress)
      throws IOException {
    JsonNode pool = find(name);
    if (!force) {
      new PoolContent(place, name).requireEmpty();
    }
    delete(name);
    progress.line("removed pool '" + name + "'");
    if (profileToo) {
      new ErasurePools(place).forget(pool, progress);
    }
  }

  void delete(String name) throws IOException {
    place.ceph("osd", "pool", "delete", name, name, "--yes-i-really-really-mean-it");
  }
}
