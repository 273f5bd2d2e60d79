package org.quorate.clusterfs.client;

import java.util.Locale;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.json.CodedText;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Free space on the file system of a node's database.
 *
 * @param freeBytes available on the file system, as df(1) shows it
 * @param totalBytes size of the file system
 * @param reserveBytes held by the database's files for later writes
 * @param growthBytes the part of the reserve by which the database can still grow
 * @param noReserve why no reserve is kept; empty when one is
 * @param warning what is wrong and what to do; empty at level {@code OK}
 */
public record DatabaseSpace(
    Level level,
    long freeBytes,
    long totalBytes,
    long reserveBytes,
    long growthBytes,
    String noReserve,
    Message warning) {
  /** The status key under which each node publishes it, when the level changes. */
  public static final String STATUS_KEY = "quorate-db-space";

  private static final String CODED = "warning" + CodedText.SUFFIX;

  /** In ascending order of severity. */
  public enum Level {
    OK,
    /** The file system is nearly full. */
    LOW,
    /** The file system is full, and the database writes into its reserve. */
    RESERVE,
    /** The file system is full, and little or no reserve is left. */
    CRITICAL;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public ObjectNode json() {
    return Lines.object()
        .put("level", level.word())
        .put("freeBytes", freeBytes)
        .put("totalBytes", totalBytes)
        .put("reserveBytes", reserveBytes)
        .put("growthBytes", growthBytes)
        .put("noReserve", noReserve)
        .put("warning", warning.text())
        .set(CODED, JsonMapper.shared().valueToTree(CodedText.write(warning)));
  }

  /** Reads a published value; empty when it is in another format. */
  public static Optional<DatabaseSpace> parse(byte[] published) {
    try {
      return of(Lines.parse(published));
    } catch (InvalidInput unreadable) {
      return Optional.empty();
    }
  }

  static Optional<DatabaseSpace> of(JsonNode json) {
    for (Level level : Level.values()) {
      if (level.word().equals(Lines.text(json, "level"))) {
        return Optional.of(
            new DatabaseSpace(
                level,
                Lines.number(json, "freeBytes"),
                Lines.number(json, "totalBytes"),
                Lines.number(json, "reserveBytes"),
                Lines.number(json, "growthBytes"),
                Lines.text(json, "noReserve"),
                CodedText.read(JsonMapper.shared().convertValue(json.get(CODED), Object.class))
                        instanceof Message coded
                    ? coded
                    : Message.verbatim(Lines.text(json, "warning"))));
      }
    }
    return Optional.empty();
  }
}
