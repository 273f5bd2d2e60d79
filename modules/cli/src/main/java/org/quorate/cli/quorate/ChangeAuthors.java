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
import org.quorate.cluster.history.FileChangeRow;
import org.quorate.model.json.JsonData;

/**
 * Fetches the authors of other nodes' changes from those nodes, the only place where they are
 * stored. The authors on an unreachable node stay empty.
 */
final class ChangeAuthors {
  /** How many of its own latest changes of the file another node is asked for. */
  private static final String ASKED_OF_OTHERS = "200";

  private ChangeAuthors() {}

  /** This node's history rows, with the authors from other nodes filled in. */
  static List<FileChangeRow> completed(
      CommandSession session, String path, @Nullable Object answer) {
    List<FileChangeRow> rows = new ArrayList<>();
    Map<String, List<FileChangeRow>> others = new LinkedHashMap<>();
    for (FileChangeRow row : rows(answer)) {
      String node = row.node();
      boolean unknown = row.user().isEmpty() && !row.change().equals("found");
      boolean elsewhere = unknown && !node.isEmpty() && !node.equals(session.node().value());
      rows.add(
          elsewhere
              ? complete(row, others.computeIfAbsent(node, n -> asked(session, n, path)))
              : row);
    }
    return rows;
  }

  private static List<FileChangeRow> asked(CommandSession session, String node, String path) {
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
  private static FileChangeRow complete(FileChangeRow row, List<FileChangeRow> known) {
    return known.stream()
        .filter(other -> !other.user().isEmpty())
        .filter(other -> Objects.equals(other.node(), row.node()))
        .filter(other -> other.first() <= row.last())
        .filter(other -> row.first() <= other.last())
        .findFirst()
        .map(row::withAuthorOf)
        .orElse(row);
  }

  private static List<FileChangeRow> rows(@Nullable Object answer) {
    return answer == null ? List.of() : JsonData.readList(answer, FileChangeRow.class);
  }
}
