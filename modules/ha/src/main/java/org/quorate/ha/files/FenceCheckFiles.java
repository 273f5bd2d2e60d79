package org.quorate.ha.files;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.quorate.fencing.agent.FenceConfig;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.DeviceCheck;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code ha/fence-checks/NODE.FINGERPRINT.json}: the checks of one switch of one node. A changed
 * switch has another fingerprint and so no record. Each has a file of its own, so that nodes which
 * check different switches at once cannot undo each other's results.
 */
public final class FenceCheckFiles {
  private static final String DIRECTORY = "ha/fence-checks";
  private static final String SUFFIX = ".json";

  /** Two switches for each of 16 nodes. */
  private static final int CACHED = 32;

  private static final ParseCache<FenceSwitch, String> FINGERPRINTS = new ParseCache<>(CACHED);
  private static final ParseCache<String, DeviceCheck> CHECKS = new ParseCache<>(CACHED);

  private final HaFiles files;

  public FenceCheckFiles(HaFiles files) {
    this.files = files;
  }

  /** Whether that file is such a record, and not one that is still being written. */
  public static boolean isPath(String path) {
    return path.startsWith(DIRECTORY + "/") && path.endsWith(SUFFIX);
  }

  private static String name(NodeName node, FenceSwitch one) {
    return node + "." + FINGERPRINTS.of(one, FenceSwitch::fingerprint) + SUFFIX;
  }

  /** A missing or damaged record verifies nothing. */
  public DeviceCheck read(NodeName node, FenceSwitch one) throws IOException {
    return read(DIRECTORY + "/" + name(node, one));
  }

  private DeviceCheck read(String path) throws IOException {
    try {
      return files
          .tree()
          .read(path)
          .map(text -> CHECKS.of(text, _ -> parse(text, path)))
          .orElse(DeviceCheck.NEVER);
    } catch (InvalidInput damaged) {
      return DeviceCheck.NEVER;
    }
  }

  private static DeviceCheck parse(String text, String path) {
    ObjectNode json = Json.parse(text, path);
    String label = Json.text(json, "state");
    return new DeviceCheck(
        Arrays.stream(DeviceCheck.State.values())
            .filter(state -> state.label().equals(label))
            .findFirst()
            .orElse(DeviceCheck.State.UNVERIFIED),
        Json.number(json, "checked_ms", 0),
        (int) Json.number(json, "failures", 0),
        Json.text(json, "by"),
        Json.text(json, "detail"));
  }

  public void write(NodeName node, FenceSwitch one, DeviceCheck check) throws IOException {
    ObjectNode json =
        Json.object()
            .put("node", node.value())
            .put("switch", one.name())
            .put("state", check.state().label())
            .put("checked_ms", check.checkedMs())
            .put("failures", check.failures())
            .put("by", check.by())
            .put("detail", check.detail());
    files.tree().directories(DIRECTORY);
    files.tree().write(DIRECTORY + "/" + name(node, one), json.toString());
  }

  /** Returns once the cluster has delivered a write; leaves no file behind. */
  public void writeBarrier() throws IOException {
    String path = DIRECTORY + "/barrier-" + UUID.randomUUID();
    files.tree().directories(DIRECTORY);
    files.tree().write(path, "");
    files.tree().remove(path);
  }

  /**
   * Removes the records of switches that are no longer configured. Records of ineffective switches
   * are kept: otherwise a check would verify such a switch again when a mistaken edit is undone.
   *
   * @param absent nodes whose records are kept, since they could not be rechecked after a mistaken
   *     edit
   */
  public void prune(Set<NodeName> absent) throws IOException {
    List<String> names = files.tree().list(DIRECTORY);
    FenceConfig config = files.fence(); // after the list: no record is newer than this
    for (String name : names) {
      NodeName node = nodeOf(name).orElse(null);
      if (node != null
          && name.endsWith(SUFFIX)
          && !absent.contains(node)
          && config.of(node).stream().noneMatch(one -> name(node, one).equals(name))
          && read(DIRECTORY + "/" + name).state() != DeviceCheck.State.INEFFECTIVE) {
        files.tree().remove(DIRECTORY + "/" + name);
      }
    }
  }

  /** Removes all records of a node that leaves the cluster or is replaced by another host. */
  public void forget(NodeName node) throws IOException {
    new FenceDrills(files).forget(node);
    for (String name : files.tree().list(DIRECTORY)) {
      if (nodeOf(name).filter(node::equals).isPresent()) {
        files.tree().remove(DIRECTORY + "/" + name);
      }
    }
  }

  private static Optional<NodeName> nodeOf(String name) {
    return NodeName.of(name.replaceFirst("\\.[0-9a-f]+\\.json$", ""));
  }
}
