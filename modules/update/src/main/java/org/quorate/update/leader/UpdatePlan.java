package org.quorate.update.leader;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.quorate.model.Message;

/** What a run would do, and what prevents it. */
public record UpdatePlan(List<UpdatePlanNode> nodes, List<Message> obstacles) {
  /** One node's turn. */
  public record UpdatePlanNode(
      String node,
      boolean reboot,
      List<UpdatePlanGuest> guests,
      List<UpdatePlanPackage> packages) {}

  /** What happens to a running guest. */
  public enum UpdatePlanAction {
    MIGRATE,
    RESTART_MIGRATE,
    STOP,
    REFUSE
  }

  /**
   * @param reason why it cannot migrate; empty if it can
   */
  public record UpdatePlanGuest(int vmid, String type, UpdatePlanAction action, Message reason) {}

  /** A version is empty where the package is not installed. */
  public record UpdatePlanPackage(String name, String old, @JsonProperty("new") String version) {}
}
