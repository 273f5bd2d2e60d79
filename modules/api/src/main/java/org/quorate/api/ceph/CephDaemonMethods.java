package org.quorate.api.ceph;

import static org.quorate.api.ceph.Answers.MAY_CHANGE;
import static org.quorate.api.ceph.Answers.NODE;
import static org.quorate.api.ceph.Answers.get;
import static org.quorate.api.ceph.Answers.row;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.ceph.Daemons;
import org.quorate.ceph.FileSystems;
import org.quorate.ceph.Kind;
import org.quorate.ceph.Monitors;
import org.quorate.ceph.Place;
import org.quorate.operations.tasks.TaskBody;
import tools.jackson.databind.JsonNode;

/** Monitors, managers and metadata servers. */
final class CephDaemonMethods {
  private final Place place;

  CephDaemonMethods(Place place) {
    this.place = place;
  }

  List<Method> methods() {
    List<Method> methods = new ArrayList<>();
    methods.add(get(NODE + "/mon", "Ceph's monitors.", call -> monitors()));
    methods.add(get(NODE + "/mgr", "Ceph's managers.", call -> managers()));
    methods.add(get(NODE + "/mds", "Ceph's metadata servers.", call -> metadataServers()));
    methods.add(
        create(
            "mon/{monid}",
            "Make a monitor on a node; with the first one Ceph begins, and gets a manager.",
            Parameters.builder()
                .optional("mon-address", Type.matching("[0-9a-fA-F.:]{2,45}"), "Where it listens")
                .build(),
            "cephcreatemon",
            (call, id) ->
                log -> new Monitors(place).create(id, call.optional("mon-address"), log::line)));
    methods.add(
        destroy(
            "mon/{monid}",
            "Remove a node's monitor.",
            "cephdestroymon",
            (call, id) -> log -> new Monitors(place).destroy(id, log::line)));
    methods.add(
        create(
            "mgr/{id}",
            "Make a manager on a node.",
            Parameters.none(),
            "cephcreatemgr",
            (call, id) -> log -> new Daemons(place).create(Kind.MANAGER, id, log::line)));
    methods.add(
        destroy(
            "mgr/{id}",
            "Remove a node's manager.",
            "cephdestroymgr",
            (call, id) -> log -> new Daemons(place).destroy(Kind.MANAGER, id, log::line)));
    methods.add(
        create(
            "mds/{name}",
            "Make a metadata server on a node, for CephFS.",
            Parameters.builder()
                .optional(
                    "hotstandby",
                    Type.BOOLEAN,
                    "Let servers that stand by follow the active one, to take over sooner")
                .build(),
            "cephcreatemds",
            (call, id) ->
                log -> {
                  new Daemons(place).create(Kind.METADATA, id, log::line);
                  if (call.flag("hotstandby", false)) {
                    new FileSystems(place).followClosely(log::line);
                  }
                }));
    methods.add(
        destroy(
            "mds/{name}",
            "Remove a node's metadata server.",
            "cephdestroymds",
            (call, id) -> log -> new Daemons(place).destroy(Kind.METADATA, id, log::line)));
    return methods;
  }

  private interface Work {
    TaskBody of(Call call, String id);
  }

  private static Method create(
      String path, String description, Parameters parameters, String task, Work work) {
    return method(Verb.POST, path, description, parameters, task, work);
  }

  private static Method destroy(String path, String description, String task, Work work) {
    return method(Verb.DELETE, path, description, Parameters.none(), task, work);
  }

  private static Method method(
      Verb verb, String path, String description, Parameters parameters, String task, Work work) {
    String variable = path.replaceFirst(".*\\{(.*)}", "$1");
    String kind = path.replaceFirst("/.*", "");
    return new Method(
        verb,
        NODE + "/" + path,
        description,
        parameters,
        MAY_CHANGE,
        call -> {
          String id = call.path(variable);
          return call.tasks()
              .start(
                  task,
                  kind + "." + id.replaceAll("[^A-Za-z0-9_-]", "_"),
                  call.user(),
                  work.of(call, id))
              .toString();
        });
  }

  private Map<String, JsonNode> metadata(Kind kind) throws IOException {
    Map<String, JsonNode> all = new LinkedHashMap<>();
    for (JsonNode one : Answers.all(place.json(kind.word(), "metadata"))) {
      all.put(one.path("name").asString(""), one);
    }
    return all;
  }

  private static Map<String, Object> described(JsonNode known, String name, String state) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("name", name);
    row.put("state", state);
    row.put("host", known.path("hostname").asString(""));
    row.putAll(row(known, "addr", "ceph_version", "ceph_version_short"));
    return row;
  }

  private Object monitors() throws IOException {
    JsonNode status = place.json("quorum_status");
    Set<String> quorum = new HashSet<>();
    status.path("quorum_names").forEach(name -> quorum.add(name.asString("")));
    Map<String, JsonNode> known = metadata(Kind.MONITOR);
    List<Object> rows = new ArrayList<>();
    for (JsonNode monitor : status.path("monmap").path("mons")) {
      String name = monitor.path("name").asString("");
      boolean in = quorum.contains(name);
      Map<String, Object> row =
          described(known.getOrDefault(name, monitor), name, in ? "running" : "stopped");
      row.put("quorum", in ? 1 : 0);
      row.putAll(row(monitor, "rank", "addr"));
      rows.add(row);
    }
    return rows;
  }

  private Object managers() throws IOException {
    JsonNode dump = place.json("mgr", "dump");
    Map<String, JsonNode> known = metadata(Kind.MANAGER);
    List<Object> rows = new ArrayList<>();
    String active = dump.path("active_name").asString("");
    if (!active.isEmpty()) {
      rows.add(described(known.getOrDefault(active, dump), active, "active"));
    }
    for (JsonNode standby : dump.path("standbys")) {
      String name = standby.path("name").asString("");
      rows.add(described(known.getOrDefault(name, standby), name, "standby"));
    }
    return rows;
  }

  private Object metadataServers() throws IOException {
    JsonNode dump = place.json("fs", "dump");
    Map<String, JsonNode> known = metadata(Kind.METADATA);
    List<Object> rows = new ArrayList<>();
    for (JsonNode standby : dump.path("standbys")) {
      String name = standby.path("name").asString("");
      rows.add(described(known.getOrDefault(name, standby), name, "up:standby"));
    }
    for (JsonNode system : dump.path("filesystems")) {
      JsonNode map = system.path("mdsmap");
      for (JsonNode server : map.path("info")) {
        String name = server.path("name").asString("");
        Map<String, Object> row =
            described(
                known.getOrDefault(name, server), name, server.path("state").asString("unknown"));
        row.put("fs_name", map.path("fs_name").asString(""));
        row.putAll(row(server, "rank"));
        rows.add(row);
      }
    }
    return rows;
  }
}
