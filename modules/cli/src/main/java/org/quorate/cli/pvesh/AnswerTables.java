package org.quorate.cli.pvesh;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.cli.output.Rows;
import org.quorate.model.json.JsonData;

/** Splits an answer into the tables of its text form. Most have one, which scripts rely on. */
final class AnswerTables {
  private AnswerTables() {}

  static List<@Nullable Object> of(String path, @Nullable Object answer) {
    return path.equals("/cluster/firewall/status")
            && answer != null
            && JsonData.of(answer) instanceof Map<?, ?> status
        ? firewall(status)
        : Collections.singletonList(answer);
  }

  /** The cluster's switches, the nodes, and their problems. */
  private static List<@Nullable Object> firewall(Map<?, ?> status) {
    Map<Object, Object> cluster = new HashMap<>(status);
    List<Object> nodes = new ArrayList<>();
    List<Object> problems = new ArrayList<>();
    for (Map<?, ?> node : Rows.of(cluster.remove("nodes"))) {
      Map<Object, Object> row = new HashMap<>(node);
      for (Map<?, ?> problem : Rows.of(row.remove("problems"))) {
        Map<Object, Object> located = new HashMap<>(problem);
        located.put("node", String.valueOf(node.get("node")));
        problems.add(located);
      }
      nodes.add(row);
    }
    return List.of(cluster, nodes, problems);
  }
}
