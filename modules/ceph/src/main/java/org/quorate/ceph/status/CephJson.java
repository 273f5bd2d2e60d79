package org.quorate.ceph.status;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Converts the JSON output of ceph(8) to maps and lists. */
public final class CephJson {
  private CephJson() {}

  /** Converts a value without changing its content. */
  public static Object plain(JsonNode node) {
    return JsonMapper.shared().treeToValue(node, Object.class);
  }

  /** The selected fields of an object, omitting absent ones. */
  public static Map<String, Object> row(JsonNode from, String... keys) {
    Map<String, Object> row = new LinkedHashMap<>();
    for (String key : keys) {
      if (from.has(key)) {
        row.put(key, plain(from.path(key)));
      }
    }
    return row;
  }

  public static List<JsonNode> all(JsonNode array) {
    List<JsonNode> all = new ArrayList<>();
    array.forEach(all::add);
    return all;
  }
}
