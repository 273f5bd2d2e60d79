package org.quorate.cli.hamanager;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.output.Rows;
import org.quorate.model.config.Flag;
import picocli.CommandLine.ParseResult;

/** HA rules as a table, or in their file format. */
final class RulesText {
  /** Members of a row that the file does not have. */
  private static final Set<String> NOT_PROPERTIES = Set.of("rule", "type", "digest", "problem");

  private RulesText() {}

  /** One line per rule, followed by the reason if it has no effect. */
  static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    for (Map<?, ?> row : Rows.of(answer)) {
      session.out().println(row.get("rule") + ": " + sentence(row));
      Object problem = row.get("problem");
      if (problem != null) {
        session.out().println("  no effect: " + problem);
      }
    }
    return 0;
  }

  private static String sentence(Map<?, ?> row) {
    StringBuilder text = new StringBuilder().append(row.get("resources"));
    Object nodes = row.get("nodes");
    if (nodes != null) {
      boolean strict = Flag.isOn(String.valueOf(row.get("strict")));
      text.append(strict ? " only on " : " preferably on ").append(nodes);
    }
    Object affinity = row.get("affinity");
    if (affinity != null) {
      text.append(
          nodes == null && Flag.isOff(String.valueOf(row.get("strict"))) ? " preferably" : "");
      text.append(affinity.equals("positive") ? " together" : " apart");
    }
    return text.append(row.containsKey("disable") ? " (disabled)" : "").toString();
  }

  static int config(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    for (Map<?, ?> row : Rows.of(answer)) {
      Map<String, Object> properties = new TreeMap<>();
      row.forEach((key, value) -> properties.put(String.valueOf(key), value));
      session.out().println(properties.get("type") + ": " + properties.get("rule"));
      properties.keySet().removeAll(NOT_PROPERTIES);
      properties.forEach((key, value) -> session.out().println("\t" + key + " " + value));
      session.out().println();
    }
    return 0;
  }
}
