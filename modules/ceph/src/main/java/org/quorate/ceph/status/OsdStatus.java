package org.quorate.ceph.status;

import static org.quorate.ceph.status.CephJson.row;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.ceph.CephNode;
import tools.jackson.databind.JsonNode;

/** The OSDs: the CRUSH tree with their usage, and the devices of each. */
public final class OsdStatus {
  private static final long KIB = 1024;

  private final CephNode place;

  public OsdStatus(CephNode place) {
    this.place = place;
  }

  public Map<String, Object> details(int id) throws IOException {
    JsonNode known = place.json("osd", "metadata", Integer.toString(id));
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

  public Map<String, Object> tree() throws IOException {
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
