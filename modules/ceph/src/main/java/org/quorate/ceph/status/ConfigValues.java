package org.quorate.ceph.status;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import org.quorate.ceph.CephNode;
import org.quorate.model.config.CephConfig;
import tools.jackson.databind.JsonNode;

/** Looks settings up in ceph.conf and then in the monitors' configuration database. */
public final class ConfigValues {
  private final CephNode place;

  public ConfigValues(CephNode place) {
    this.place = place;
  }

  /**
   * Returns names with hyphens, regardless of their spelling.
   *
   * @param settings each as {@code SECTION:KEY}
   * @param shown maps a key and its value to what the caller may see
   */
  public Map<String, Map<String, String>> find(List<String> settings, BinaryOperator<String> shown)
      throws IOException {
    Optional<CephConfig> file = place.shared().read();
    List<JsonNode> kept = new ArrayList<>();
    Map<String, Map<String, String>> found = new LinkedHashMap<>();
    for (String wanted : settings) {
      String section = wanted.substring(0, wanted.indexOf(':'));
      String key = wanted.substring(section.length() + 1);
      Optional<String> value = file.flatMap(config -> config.get(section, key));
      if (value.isEmpty()) {
        if (kept.isEmpty()) {
          kept.addAll(CephJson.all(place.json("config", "dump")));
        }
        value =
            kept.stream()
                .filter(one -> hyphens(one.path("section").asString("")).equals(hyphens(section)))
                .filter(one -> hyphens(one.path("name").asString("")).equals(hyphens(key)))
                .map(one -> one.path("value").asString(""))
                .findFirst();
      }
      value.ifPresent(text ->
          found
              .computeIfAbsent(hyphens(section), name -> new LinkedHashMap<>())
              .put(hyphens(key), shown.apply(key, text)));
    }
    return found;
  }

  private static String hyphens(String name) {
    return name.replace('_', '-');
  }
}
