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
import org.jspecify.annotations.Nullable;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.ceph.OsdVolumes;
import org.quorate.ceph.Osds;
import org.quorate.ceph.Place;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;
import tools.jackson.databind.JsonNode;

/** OSDs: Ceph's disks. */
final class CephOsdMethods {
  private static final String ALL = NODE + "/osd";
  private static final String ONE = ALL + "/{osdid}";
  private static final Type DEVICE = Type.matching("/[^\\p{Cntrl}]{1,255}");
  private static final long KIB = 1024;

  private final Place place;

  CephOsdMethods(Place place) {
    this.place = place;
  }

  /** What is done to an OSD at once. */
  private interface Act {
    void on(Osds osds, int id, Call call) throws IOException;
  }

  List<Method> methods() {
    List<Method> methods = new ArrayList<>();
    methods.add(get(ALL, "Ceph's OSDs by their hosts.", call -> tree()));
    methods.add(
        new Method(
            Verb.POST,
            ALL,
            "Make an OSD of a node's disk, which has to be empty.",
            Parameters.builder()
                .required("dev", DEVICE, "The disk: /dev/sdb")
                .optional("db_dev", DEVICE, "A faster disk or partition for its database")
                .optional("db_dev_size", Type.NUMBER, "How much of it, in GiB")
                .optional("wal_dev", DEVICE, "One for its write-ahead log")
                .optional("wal_dev_size", Type.NUMBER, "How much of it, in GiB")
                .optional(
                    "crush-device-class", Type.matching("[A-Za-z0-9_-]{1,40}"), "hdd, ssd, nvme, …")
                .optional("encrypted", Type.BOOLEAN, "Encrypt it")
                .optional("osds-per-device", Type.integer(1, 16), "Cut a fast disk for several")
                .build(),
            Permission.rootOnly(),
            this::create));
    methods.add(Answers.index(ONE, "lv-info", "metadata"));
    methods.add(Answers.audit(ONE + "/metadata", "What Ceph knows of an OSD.", this::details));
    methods.add(
        new Method(
            Verb.GET,
            ONE + "/lv-info",
            "The logical volume that an OSD of this node is on.",
            Parameters.builder()
                .optional("type", Type.oneOf("block", "db", "wal"), "Its data, or what is beside")
                .build(),
            Answers.MAY_AUDIT,
            call -> new OsdVolumes(place).find(id(call), call.optional("type").orElse("block"))));
    methods.add(
        new Method(
            Verb.DELETE,
            ONE,
            "Remove a node's OSD, which has to be out and empty.",
            Parameters.builder().optional("cleanup", Type.BOOLEAN, "Empty its disk").build(),
            Permission.rootOnly(),
            call -> {
              int id = id(call);
              boolean cleanup = call.flag("cleanup", false);
              return call.tasks()
                  .start(
                      "cephdestroyosd",
                      "osd." + id,
                      call.user(),
                      log -> new Osds(place).destroy(id, cleanup, log::line))
                  .toString();
            }));
    methods.add(
        act("in", "Let Ceph place data on an OSD.", Parameters.none(), (o, id, call) -> o.in(id)));
    methods.add(
        act(
            "out",
            "Let Ceph copy an OSD's data to others.",
            Parameters.none(),
            (o, id, call) -> o.out(id)));
    methods.add(
        act(
            "scrub",
            "Have an OSD compare its copies with the others'.",
            Parameters.builder().optional("deep", Type.BOOLEAN, "Read all data").build(),
            (o, id, call) -> o.scrub(id, call.flag("deep", false))));
    return methods;
  }

  private Method act(String name, String description, Parameters parameters, Act act) {
    return new Method(
        Verb.POST, ONE + "/" + name, description, parameters, MAY_CHANGE, call -> done(act, call));
  }

  private @Nullable Object done(Act act, Call call) throws IOException {
    act.on(new Osds(place), id(call), call);
    return null;
  }

  private static int id(Call call) {
    return number(call.path("osdid"));
  }

  /** The number of an OSD that is named as people name it: 3 or osd.3. */
  static int number(String name) {
    String typed = name.replaceFirst("^osd\\.", "");
    if (!typed.matches("[0-9]{1,6}")) {
      throw new InvalidInput("'" + Quoted.of(typed) + "' is no OSD: use its number");
    }
    return Integer.parseInt(typed);
  }

  private static double gib(Call call, String name) {
    return call.optional(name).map(Double::parseDouble).orElse(0.0);
  }

  private Object create(Call call) {
    Osds.Wish wish =
        new Osds.Wish(
            call.string("dev"),
            call.optional("db_dev"),
            call.optional("wal_dev"),
            gib(call, "db_dev_size"),
            gib(call, "wal_dev_size"),
            call.optional("crush-device-class"),
            call.flag("encrypted", false),
            call.integer("osds-per-device", 1));
    String disk = wish.device().replaceFirst("^/dev/", "").replaceAll("[^A-Za-z0-9_.-]", "_");
    return call.tasks()
        .start("cephcreateosd", disk, call.user(), log -> new Osds(place).create(wish, log::line))
        .toString();
  }

  private Object details(Call call) throws IOException {
    JsonNode known = place.json("osd", "metadata", Integer.toString(id(call)));
    Map<String, Object> osd =
        row(known, "id", "hostname", "osd_objectstore", "osd_data", "front_addr", "back_addr");
    osd.put("version", known.path("ceph_version_short").asString(""));
    List<Object> devices = new ArrayList<>();
    for (String part : List.of("bluestore_bdev", "bluefs_db", "bluefs_wal")) {
      if (known.has(part + "_size")) {
        Map<String, Object> device = new LinkedHashMap<>();
        device.put("device", part.replace("bluestore_bdev", "block").replace("bluefs_", ""));
        device.put("size", Long.parseLong(known.path(part + "_size").asString("0")));
        device.put("type", known.path(part + "_type").asString(""));
        device.put("dev_node", known.path(part + "_path").asString(""));
        devices.add(device);
      }
    }
    return Map.of("osd", osd, "devices", devices);
  }

  private Object tree() throws IOException {
    Map<Integer, JsonNode> nodes = new LinkedHashMap<>();
    place.json("osd", "df", "tree").path("nodes").forEach(n -> nodes.put(n.path("id").asInt(), n));
    JsonNode dump = place.json("osd", "dump");
    Map<Integer, JsonNode> states = new LinkedHashMap<>();
    dump.path("osds").forEach(osd -> states.put(osd.path("osd").asInt(-1), osd));
    List<Object> roots = new ArrayList<>();
    for (JsonNode node : nodes.values()) {
      if (node.path("type").asString("").equals("root")) {
        roots.add(branch(node, nodes, states, ""));
      }
    }
    return Map.of(
        "flags", dump.path("flags").asString(""), "root", Map.of("leaf", 0, "children", roots));
  }

  private static Map<String, Object> branch(
      JsonNode node, Map<Integer, JsonNode> nodes, Map<Integer, JsonNode> states, String host) {
    Map<String, Object> row = row(node, "id", "name", "type");
    if (node.path("type").asString("").equals("osd")) {
      JsonNode state = states.get(node.path("id").asInt(-1));
      row.put("leaf", 1);
      row.put("host", host);
      row.putAll(row(node, "device_class", "crush_weight", "reweight"));
      row.put("status", node.path("status").asString("unknown"));
      row.put("in", state == null ? 0 : state.path("in").asInt(0));
      row.put("total_space", node.path("kb").asLong(0) * KIB);
      row.put("bytes_used", node.path("kb_used").asLong(0) * KIB);
      row.put("percent_used", node.path("utilization").asDouble(0));
      row.put("pgs", node.path("pgs").asInt(0));
      return row;
    }
    String own =
        node.path("type").asString("").equals("host") ? node.path("name").asString("") : "";
    List<Object> children = new ArrayList<>();
    for (JsonNode child : node.path("children")) {
      JsonNode known = nodes.get(child.asInt());
      if (known != null) {
        children.add(branch(known, nodes, states, own));
      }
    }
    row.put("leaf", 0);
    row.put("children", children);
    return row;
  }
}
