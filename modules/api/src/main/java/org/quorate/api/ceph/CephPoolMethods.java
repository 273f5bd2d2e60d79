package org.quorate.api.ceph;

import static org.quorate.api.ceph.Answers.MAY_CHANGE;
import static org.quorate.api.ceph.Answers.NODE;
import static org.quorate.api.ceph.Answers.get;
import static org.quorate.api.ceph.Answers.row;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.storage.StorageFile;
import org.quorate.ceph.ErasurePools;
import org.quorate.ceph.FileSystems;
import org.quorate.ceph.Place;
import org.quorate.ceph.Pools;
import org.quorate.ceph.Progress;
import org.quorate.model.InvalidInput;
import org.quorate.model.StorageId;
import org.quorate.model.config.Section;
import tools.jackson.databind.JsonNode;

/** Pools and CephFS. */
final class CephPoolMethods {
  private static final String ALL = NODE + "/pool";
  private static final String ONE = ALL + "/{name}";
  private static final String FILE_SYSTEM = NODE + "/fs/{name}";
  private static final Type APPLICATION = Type.oneOf("rbd", "cephfs", "rgw");
  private static final int GROUPS = 128;

  private final Place place;
  private final StorageFile storages;

  CephPoolMethods(Place place, StorageFile storages) {
    this.place = place;
    this.storages = storages;
  }

  private static Parameters.Builder settings(Parameters.Builder to) {
    return to.optional("size", Type.integer(1, 7), "How many copies there are; 3")
        .optional("min_size", Type.integer(1, 7), "With fewer nothing is written; 2")
        .optional("pg_num", Type.integer(1, 32_768), "Placement groups; 128")
        .optional("pg_num_min", Type.integer(1, 32_768), "The fewest that Ceph may choose")
        .optional("pg_autoscale_mode", Type.oneOf("on", "off", "warn"), "Who chooses pg_num")
        .optional("crush_rule", Type.matching("[A-Za-z0-9_.-]{1,80}"), "Where its copies lie")
        .optional("target_size", Type.matching("[0-9]+[KMGT]?"), "How large it is expected to be")
        .optional("target_size_ratio", Type.NUMBER, "The same, beside other pools'")
        .optional("application", APPLICATION, "What it is for; rbd");
  }

  List<Method> methods() {
    List<Method> methods = new ArrayList<>();
    methods.add(get(ALL, "Ceph's pools.", call -> pools()));
    methods.add(
        new Method(
            Verb.POST,
            ALL,
            "Make a pool.",
            settings(
                    Parameters.builder()
                        .required(
                            "name", Type.matching("[A-Za-z0-9_][A-Za-z0-9_.+-]*"), "Its name"))
                .optional(
                    Pools.KIND,
                    Type.matching("[A-Za-z0-9_-]{1,40}"),
                    "The kind of disks that its copies lie on: hdd, ssd, nvme, …")
                .optional("add_storages", Type.BOOLEAN, "Define a storage of the same name for it")
                .optional(
                    "erasure-coding",
                    Type.text(200),
                    "Keep parts and check sums instead of copies: k=4,m=2")
                .build(),
            MAY_CHANGE,
            this::create));
    methods.add(Answers.index(ONE, Answers.MAY_LOOK, "status"));
    methods.add(
        new Method(
            Verb.GET,
            ONE + "/status",
            "How a pool is set.",
            Parameters.builder()
                .optional("verbose", Type.BOOLEAN, "With what is in it and how Ceph scales it")
                .build(),
            Answers.MAY_LOOK,
            call -> new PoolStatus(place).of(call.path("name"), call.flag("verbose", false))));
    methods.add(
        new Method(
            Verb.PUT,
            ONE,
            "Change a pool.",
            settings(Parameters.builder()).build(),
            MAY_CHANGE,
            call ->
                task(
                    call,
                    "cephsetpool",
                    call.path("name"),
                    log -> {
                      new Pools(place)
                          .change(call.path("name"), given(call), call.optional("application"));
                    })));
    methods.add(
        new Method(
            Verb.DELETE,
            ONE,
            "Remove a pool.",
            Parameters.builder()
                .optional("force", Type.BOOLEAN, "Also with the disks in it")
                .optional("remove_storages", Type.BOOLEAN, "And the storages that use it")
                .optional("remove_ecprofile", Type.BOOLEAN, "And its erasure code; yes by default")
                .build(),
            MAY_CHANGE,
            call -> task(call, "cephdestroypool", call.path("name"), log -> destroyed(call, log))));
    methods.add(get(NODE + "/fs", "Ceph's file systems.", call -> fileSystems()));
    methods.add(
        new Method(
            Verb.POST,
            FILE_SYSTEM,
            "Make a file system.",
            Parameters.builder()
                .optional("pg_num", Type.integer(8, 32_768), "Placement groups; 128")
                .optional("add-storage", Type.BOOLEAN, "Define a storage of the same name for it")
                .build(),
            MAY_CHANGE,
            call -> task(call, "cephfscreate", call.path("name"), log -> made(call, log))));
    methods.add(
        new Method(
            Verb.DELETE,
            FILE_SYSTEM,
            "Remove a file system with its files.",
            Parameters.builder()
                .optional("remove-pools", Type.BOOLEAN, "And its pools")
                .optional("remove-storages", Type.BOOLEAN, "And the storages that use it")
                .build(),
            MAY_CHANGE,
            call -> task(call, "cephfsdestroy", call.path("name"), log -> removed(call, log))));
    return methods;
  }

  private interface Work {
    void run(Progress progress) throws IOException;
  }

  private static Object task(Call call, String type, String name, Work work) {
    String id = name.replaceAll("[^A-Za-z0-9_.+-]", "_");
    return call.tasks().start(type, id, call.user(), log -> work.run(log::line)).toString();
  }

  /** What was given for the pool itself. */
  private static Map<String, String> given(Call call) {
    Map<String, String> settings = new LinkedHashMap<>(call.all());
    settings.keySet().removeAll(List.of("name", "application", "add_storages", "erasure-coding"));
    return settings;
  }

  private Object create(Call call) throws IOException {
    String name = call.string("name");
    boolean storage = call.flag("add_storages", false);
    if (storage) {
      requireFree(name);
    }
    String application = call.optional("application").orElse("rbd");
    Optional<ErasurePools.Code> code =
        call.optional("erasure-coding").map(ErasurePools.Code::parse);
    if (code.isPresent() && call.optional(Pools.KIND).isPresent()) {
      throw new InvalidInput(
          "'"
              + Pools.KIND
              + "' is for pools of copies: say it in 'erasure-coding', as"
              + " k=2,m=2,device-class=ssd");
    }
    return task(
        call,
        "cephcreatepool",
        name,
        log -> {
          Section disks = Section.of("rbd", name);
          if (code.isPresent()) {
            new ErasurePools(place).create(name, code.get(), given(call), application, log);
            disks =
                disks
                    .with("pool", ErasurePools.metadata(name))
                    .with("data-pool", ErasurePools.data(name));
          } else {
            new Pools(place).create(name, given(call), application, log);
            disks = disks.with("pool", name);
          }
          if (storage) {
            define(disks.with("content", "images,rootdir"));
            log.line("defined storage '" + name + "'");
          }
        });
  }

  private void requireFree(String storage) throws IOException {
    new StorageId(storage);
    if (storages.read().section(storage).isPresent()) {
      throw new InvalidInput("storage '" + storage + "' is defined already: leave it out");
    }
  }

  private void define(Section section) {
    storages.edit(Optional.empty(), config -> config.with(section));
  }

  /**
   * The storages that use a pool or file system of the nodes' own Ceph.
   *
   * @param keys what name it in storage.cfg; the first one has the type's word when it is missing
   * @param remove whether they may be taken away with it; else they are in its way
   */
  private List<String> users(String type, List<String> keys, String name, boolean remove)
      throws IOException {
    List<String> users =
        storages.read().sections().stream()
            .filter(section -> section.type().equals(type))
            .filter(section -> section.get("monhost").isEmpty())
            .filter(
                section ->
                    section.get(keys.getFirst()).orElse(type).equals(name)
                        || keys.stream()
                            .anyMatch(key -> section.get(key).equals(Optional.of(name))))
            .map(Section::id)
            .toList();
    if (!users.isEmpty() && !remove) {
      throw new InvalidInput(
          "'"
              + name
              + "' is used by storage '"
              + String.join("', '", users)
              + "': remove it with 'pvesm remove "
              + users.getFirst()
              + "' first");
    }
    return users;
  }

  private void forget(List<String> users, Progress log) throws IOException {
    for (String user : users) {
      storages.edit(Optional.empty(), config -> config.without(user));
      storages.forget(new StorageId(user));
      log.line("removed storage '" + user + "'");
    }
  }

  private void destroyed(Call call, Progress log) throws IOException {
    String name = call.path("name");
    List<String> users =
        users("rbd", List.of("pool", "data-pool"), name, call.flag("remove_storages", false));
    new Pools(place)
        .destroy(name, call.flag("force", false), call.flag("remove_ecprofile", true), log);
    forget(users, log);
  }

  private void made(Call call, Progress log) throws IOException {
    String name = call.path("name");
    boolean storage = call.flag("add-storage", false);
    if (storage) {
      requireFree(name);
    }
    new FileSystems(place).create(name, call.integer("pg_num", GROUPS), log);
    if (storage) {
      String key = place.ceph("auth", "print-key", "client.admin");
      storages.cephKey(new StorageId(name), ".secret", key);
      define(Section.of("cephfs", name).with("fs-name", name).with("content", "iso,backup,vztmpl"));
      log.line("defined storage '" + name + "'");
    }
  }

  private void removed(Call call, Progress log) throws IOException {
    String name = call.path("name");
    List<String> users =
        users("cephfs", List.of("fs-name"), name, call.flag("remove-storages", false));
    new FileSystems(place).destroy(name, call.flag("remove-pools", false), log);
    forget(users, log);
  }

  private Object pools() throws IOException {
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
      row.put("application_metadata", Answers.plain(pool.path("application_metadata")));
      JsonNode stats = usage.getOrDefault(name, pool).path("stats");
      row.put("bytes_used", stats.path("bytes_used").asLong(0));
      row.put("percent_used", stats.path("percent_used").asDouble(0));
      rows.add(row);
    }
    return rows;
  }

  private Object fileSystems() throws IOException {
    List<Object> rows = new ArrayList<>();
    for (JsonNode one : place.json("fs", "ls")) {
      Map<String, Object> row = row(one, "name", "metadata_pool", "metadata_pool_id", "data_pools");
      row.put("data_pool", one.path("data_pools").path(0).asString(""));
      rows.add(row);
    }
    return rows;
  }
}
