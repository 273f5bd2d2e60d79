package org.quorate.ha.probe;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.quorate.ha.lrm.Remedy;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The other nodes' actions on their guests, as last published. They publish ages, and this node
 * counts on from when it first saw them. Clocks of different nodes are thus never compared, and the
 * actions of an offline node eventually expire. An action's age is never overestimated.
 */
public final class RemoteActions {
  /** Each other node's last published actions, and when they changed. */
  private final Map<NodeName, Shown> nodes = new HashMap<>();

  /**
   * A restart or relocation.
   *
   * @param ageMs its age at the time of publication
   */
  public record PastAction(ServiceId service, Remedy remedy, long ageMs) {}

  private record Shown(List<PastAction> actions, long seenMs) {}

  /**
   * Records a node's currently published actions.
   *
   * @param nowMs on this node's clock
   */
  public void see(NodeName node, List<PastAction> actions, long nowMs) {
    Shown before = nodes.get(node);
    if (before == null || !before.actions().equals(actions)) {
      nodes.put(node, new Shown(List.copyOf(actions), nowMs));
    }
  }

  /** All actions, on this node's clock. */
  public List<HealthAction> actions() {
    List<HealthAction> all = new ArrayList<>();
    nodes.values().forEach(shown -> all.addAll(actions(shown.actions(), shown.seenMs())));
    return all;
  }

  /** Converts the actions that a node published at that time to this node's clock. */
  public static List<HealthAction> actions(List<PastAction> actions, long shownMs) {
    return actions.stream()
        .map(
            action -> new HealthAction(action.service(), action.remedy(), shownMs - action.ageMs()))
        .toList();
  }
}
