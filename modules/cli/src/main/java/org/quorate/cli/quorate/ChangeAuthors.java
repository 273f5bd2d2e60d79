package org.quorate.cli.quorate;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.output.Rows;

/**
 * Fetches the authors of other nodes' changes from those nodes, the only place where they are
 * stored. The authors on an unreachable node stay empty.
 */
final class ChangeAuthors {
  /** How many of its own latest changes of the file another node is asked for. */
  private static final String ASKED_OF_OTHERS = "200";

  private ChangeAuthors() {}

  /** This node's history rows, with the authors from other nodes filled in. */
  static List<Map<String, Object>> completed(
      CommandSession session, String path, @Nullable Object answer) {
    List<Map<String, Object>> rows = rows(answer);
    Map<String, List<Map<String, Object>>> others = new LinkedHashMap<>();
    for (Map<String, Object> row : rows) {
      String node = text(row, "node");
      boolean unknown = text(row, "user").isEmpty() && !text(row, "change").equals("found");
      if (unknown && !node.isEmpty() && !node.equals(session.node().value())) {
        complete(row, others.computeIfAbsent(node, n -> asked(session, n, path)));
      }
    }
    return rows;
  }

  private static List<Map<String, Object>> asked(CommandSession session, String node, String path) {
    try {
      return rows(
          session
              .calls()
              .call(
                  Verb.GET,
                  "/nodes/" + node + "/quorate/history",
                  Map.of("path", path, "limit", ASKED_OF_OTHERS)));
    } catch (ApiException away) {
      return List.of();
    }
  }

  /** The same change has the same versions of the tree on every node. */
  private static void complete(Map<String, Object> row, List<Map<String, Object>> known) {
    known.stream()
        .filter(other -> !text(other, "user").isEmpty())
        .filter(other -> Objects.equals(text(other, "node"), text(row, "node")))
        .filter(other -> number(other, "first") <= number(row, "last"))
        .filter(other -> number(row, "first") <= number(other, "last"))
        .findFirst()
        .ifPresent(
            other -> {
              row.put("user", text(other, "user"));
              row.put("program", text(other, "program"));
            });
  }

  private static List<Map<String, Object>> rows(@Nullable Object answer) {
    List<Map<String, Object>> rows = new ArrayList<>();
    for (Map<?, ?> each : Rows.of(answer)) {
      Map<String, Object> row = new LinkedHashMap<>();
      each.forEach((key, value) -> row.put(key.toString(), value));
      rows.add(row);
    }
    return rows;
  }

  static String text(Map<String, Object> row, String key) {
    return row.get(key) instanceof String text ? text : "";
  }

  static long number(Map<String, Object> row, String key) {
    return row.get(key) instanceof Number number ? number.longValue() : 0;
  }
}
