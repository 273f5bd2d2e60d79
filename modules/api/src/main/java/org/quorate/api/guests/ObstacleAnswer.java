package org.quorate.api.guests;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.StartObstacle;
import org.quorate.model.NodeName;

/** Reads what another node reports as obstacles to the start of a VM or container. */
public final class ObstacleAnswer {
  private ObstacleAnswer() {}

  /**
   * @throws IOException if the answer has no list: only an empty one means that nothing is missing
   */
  public static List<StartObstacle> read(NodeName node, @Nullable Object answer)
      throws IOException {
    if (answer instanceof Map<?, ?> map && map.get("obstacles") instanceof List<?> rows) {
      return rows.stream()
          .map(row -> obstacle(row instanceof Map<?, ?> fields ? fields : Map.of()))
          .toList();
    }
    throw new IOException("unexpected response from node '" + node + "'");
  }

  /** A kind of a later release is an obstacle all the same. */
  private static StartObstacle obstacle(Map<?, ?> row) {
    StartObstacle.Kind kind =
        Arrays.stream(StartObstacle.Kind.values())
            .filter(one -> one.word().equals(row.get("kind")))
            .findFirst()
            .orElse(StartObstacle.Kind.MACHINE);
    return new StartObstacle(
        kind, String.valueOf(row.get("name")), String.valueOf(row.get("text")));
  }
}
