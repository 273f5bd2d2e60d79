package org.quorate.ceph.status;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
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

  /** Null if Ceph omits the value. */
  static @Nullable String text(JsonNode value) {
    return value.isMissingNode() || value.isNull() ? null : value.asString("");
  }

  /** An integer or a fraction, as Ceph writes it; null if Ceph omits it. */
  static @Nullable Number number(JsonNode value) {
    return value.isNumber() ? value.numberValue() : null;
  }

  /** Null if Ceph omits the value. */
  static @Nullable Long integer(JsonNode value) {
    return value.isNumber() ? value.asLong(0) : null;
  }

  /** An object that is passed on. As nodes, its booleans do not become 1 and 0. */
  public static Map<String, JsonNode> fields(JsonNode object) {
    Map<String, JsonNode> fields = new LinkedHashMap<>();
    object.forEachEntry(fields::put);
    return fields;
  }
}
