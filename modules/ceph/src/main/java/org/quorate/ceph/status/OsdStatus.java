package org.quorate.ceph.status;

import static org.quorate.ceph.status.CephJson.integer;
import static org.quorate.ceph.status.CephJson.number;
import static org.quorate.ceph.status.CephJson.text;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.ceph.CephNode;
import org.quorate.ceph.status.OsdDetails.OsdDevice;
import org.quorate.ceph.status.OsdDetails.OsdMetadata;
import org.quorate.ceph.status.OsdTree.CephOsd;
import org.quorate.ceph.status.OsdTree.CrushBucket;
import org.quorate.ceph.status.OsdTree.CrushItem;
import org.quorate.ceph.status.OsdTree.CrushRoots;
import tools.jackson.databind.JsonNode;

/** The OSDs: the CRUSH tree with their usage, and the devices of each. */
public final class OsdStatus {
  private static final long KIB = 1024;

  private final CephNode place;

  public OsdStatus(CephNode place) {
    this.place = place;
  }

  public OsdDetails details(int id) throws IOException {
    JsonNode known = place.json("osd", "metadata", Integer.toString(id));
    OsdMetadata osd =
        new OsdMetadata(
            integer(known.path("id")),
            text(known.path("hostname")),
            text(known.path("osd_objectstore")),
            text(known.path("osd_data")),
            text(known.path("front_addr")),
            text(known.path("back_addr")),
            known.path("ceph_version_short").asString(""));
    List<OsdDevice> devices = new ArrayList<>();
    for (String part : List.of("bluestore_bdev", "bluefs_db", "bluefs_wal")) {
      if (known.has(part + "_size")) {
        devices.add(
            new OsdDevice(
                part.replace("bluestore_bdev", "block").replace("bluefs_", ""),
                Long.parseLong(known.path(part + "_size").asString("0")),
                known.path(part + "_type").asString(""),
                known.path(part + "_path").asString("")));
      }
    }
    return new OsdDetails(osd, devices);
  }

  public OsdTree tree() throws IOException {
    Map<Integer, JsonNode> nodes = new LinkedHashMap<>();
    place.json("osd", "df", "tree").path("nodes").forEach(n -> nodes.put(n.path("id").asInt(), n));
    JsonNode dump = place.json("osd", "dump");
    Map<Integer, JsonNode> states = new LinkedHashMap<>();
    dump.path("osds").forEach(osd -> states.put(osd.path("osd").asInt(-1), osd));
    List<CrushItem> roots = new ArrayList<>();
    for (JsonNode node : nodes.values()) {
      if (node.path("type").asString("").equals("root")) {
        roots.add(branch(node, nodes, states, ""));
      }
    }
    return new OsdTree(dump.path("flags").asString(""), new CrushRoots(false, roots));
  }

  private static CrushItem branch(
      JsonNode node, Map<Integer, JsonNode> nodes, Map<Integer, JsonNode> states, String host) {
    int id = node.path("id").asInt(-1);
    String name = node.path("name").asString("");
    String type = node.path("type").asString("");
    if (type.equals("osd")) {
      JsonNode state = states.get(id);
      return new CephOsd(
          id,
          name,
          type,
          true,
          host,
          text(node.path("device_class")),
          number(node.path("crush_weight")),
          number(node.path("reweight")),
          node.path("status").asString("unknown"),
          state != null && state.path("in").asInt(0) == 1,
          node.path("kb").asLong(0) * KIB,
          node.path("kb_used").asLong(0) * KIB,
          node.path("utilization").asDouble(0),
          node.path("pgs").asInt(0));
    }
    String own = type.equals("host") ? name : "";
    List<CrushItem> children = new ArrayList<>();
    for (JsonNode child : node.path("children")) {
      JsonNode known = nodes.get(child.asInt());
      if (known != null) {
        children.add(branch(known, nodes, states, own));
      }
    }
    return new CrushBucket(id, name, type, false, children);
  }
}
