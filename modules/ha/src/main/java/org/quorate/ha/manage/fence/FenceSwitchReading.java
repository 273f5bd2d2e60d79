package org.quorate.ha.manage.fence;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import org.jspecify.annotations.Nullable;
import org.quorate.fencing.agent.AgentResult;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * The result of a query to a switch.
 *
 * @param answer null for a disabled switch
 * @param passed set only by a test
 * @param cipher an IPMI cipher suite that works
 */
public record FenceSwitchReading(
    NodeName node,
    @JsonProperty("switch") String name,
    String state,
    @JsonUnwrapped @Nullable PowerAnswer answer,
    @Nullable Boolean passed,
    @Nullable Message warning,
    @Nullable Integer cipher,
    @Nullable Message hint) {
  /** What the fence agent has reported, and how long it took. */
  public record PowerAnswer(AgentOutcome power, String detail, double seconds) {
    static PowerAnswer of(AgentResult result) {
      return new PowerAnswer(result.said(), result.detail(), PowerCommands.seconds(result.took()));
    }
  }

  public String describePower() {
    // Read from JSON, an absent answer has no power state.
    if (answer == null || answer.power() == null) {
      return "not queried";
    }
    return switch (answer.power()) {
      case UNKNOWN -> "power unknown, " + answer.detail();
      case ON -> "power on, answered in " + answer.seconds() + " s";
      case OFF -> "power off, answered in " + answer.seconds() + " s";
    };
  }

  public boolean failed() {
    return Boolean.FALSE.equals(passed)
        || (answer != null && answer.power() == AgentOutcome.UNKNOWN);
  }
}
