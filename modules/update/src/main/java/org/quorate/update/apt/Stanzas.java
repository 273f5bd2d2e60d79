package org.quorate.update.apt;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads deb822(5), the format of package records and of {@code .sources} files. */
final class Stanzas {
  private Stanzas() {}

  /** The fields of each stanza, by name in any letter case; continuation lines follow a newline. */
  static List<Map<String, String>> parse(String text) {
    List<Map<String, String>> stanzas = new ArrayList<>();
    Map<String, String> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    String last = "";
    for (String line : (text + "\n\n").lines().filter(line -> !line.startsWith("#")).toList()) {
      int colon = line.indexOf(':');
      if (line.isBlank()) {
        if (!fields.isEmpty()) {
          stanzas.add(fields);
          fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        }
      } else if (Character.isWhitespace(line.charAt(0))) {
        fields.computeIfPresent(
            last, (_, value) -> value + "\n" + (line.strip().equals(".") ? "" : line.strip()));
      } else if (colon > 0) {
        last = line.substring(0, colon);
        fields.put(last, line.substring(colon + 1).strip());
      }
    }
    return stanzas;
  }
}
