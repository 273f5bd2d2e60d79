package org.quorate.ha.files;

import java.io.IOException;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.json.CodedText;
import tools.jackson.databind.node.ObjectNode;

/** {@code ha/fence-drills/NODE.json}: the result of a node's last fencing drill. */
public record FenceDrills(HaFiles files) {
  private static final String DIRECTORY = "ha/fence-drills";

  /**
   * @param timeSeconds when it ended, since 1970
   * @param detail the devices or the watchdog if it passed, else the reason
   */
  public record Drill(long timeSeconds, boolean passed, Message detail) {}

  private static String path(NodeName node) {
    return DIRECTORY + "/" + node + ".json";
  }

  /** Empty if there was none, or its record is damaged. */
  public Optional<Drill> last(NodeName node) throws IOException {
    try {
      return files
          .tree()
          .read(path(node))
          .map(text -> Json.parse(text, path(node)))
          .map(json ->
              new Drill(
                  Json.number(json, "time", 0),
                  Json.truth(json, "passed"),
                  CodedText.message(
                      Json.text(json, "detail"), json.get("detail" + CodedText.SUFFIX))));
    } catch (InvalidInput damaged) {
      return Optional.empty();
    }
  }

  public void write(NodeName node, Drill drill) throws IOException {
    ObjectNode json =
        Json.object().put("time", drill.timeSeconds()).put("passed", drill.passed() ? 1 : 0);
    CodedText.put(json, "detail", drill.detail());
    files.tree().directories(DIRECTORY);
    files.tree().write(path(node), json.toString());
  }

  void forget(NodeName node) throws IOException {
    files.tree().remove(path(node));
  }
}
