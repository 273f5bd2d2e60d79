package org.quorate.api.guests;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.StartVerdict;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.json.JsonData;

/**
 * What prevents a guest's start on a node.
 *
 * @param timeout the seconds that a start may take; not told to a migration's source
 */
public record ObstacleAnswer(List<StartObstacleRow> obstacles, @Nullable Long timeout) {
  /** The kind is text, because a later release may have other kinds. */
  public record StartObstacleRow(String kind, String name, Message text) {
    private StartObstacle obstacle() {
      StartObstacle.Kind known =
          Arrays.stream(StartObstacle.Kind.values())
              .filter(one -> one.word().equals(kind))
              .findFirst()
              .orElse(StartObstacle.Kind.MACHINE);
      return new StartObstacle(
          known,
          Objects.requireNonNullElse(name, ""),
          Objects.requireNonNullElse(text, Message.EMPTY));
    }
  }

  public static ObstacleAnswer of(StartVerdict result) {
    return new ObstacleAnswer(
        result.obstacles().stream()
            .map(one -> new StartObstacleRow(one.kind().word(), one.name(), one.message()))
            .toList(),
        result.timeout().toSeconds());
  }

  public ObstacleAnswer withoutTimeout() {
    return new ObstacleAnswer(obstacles, null);
  }

  /** Reads another node's answer. An obstacle of an unknown kind counts as permanent. */
  public static List<StartObstacle> read(NodeName node, @Nullable Object answer)
      throws IOException {
    if (answer instanceof Map<?, ?> map && map.get("obstacles") instanceof List<?> rows) {
      return rows.stream()
          .map(row ->
              JsonData.read(row instanceof Map<?, ?> ? row : Map.of(), StartObstacleRow.class)
                  .obstacle())
          .toList();
    }
    throw new ExplainedIOException(
        Message.of(
            "migration.unexpected-response", "unexpected response from node '{node}'", node));
  }
}
