package org.quorate.ha.manage.fence;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.quorate.fencing.agent.FenceOptions;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * A switch of a node in {@code quorate fence list}. Times are in seconds since 1970.
 *
 * @param options the node's settings
 * @param delay the seconds between the node's failure and its fencing
 */
public record FenceSwitchRow(
    @JsonUnwrapped FenceSwitchState head,
    @Nullable FenceDrillResult drill,
    FenceSettings options,
    FenceSettings clusterOptions,
    long delay,
    boolean powerOn) {
  /** What the last check of a switch has found. */
  public record FenceSwitchState(
      NodeName node,
      @JsonProperty("switch") String name,
      String state,
      @Nullable String agent,
      @Nullable Integer priority,
      boolean usable,
      @Nullable Long checked,
      @Nullable String checkedBy,
      @Nullable Message warning) {
    static FenceSwitchState unusable(
        NodeName node, String name, String state, @Nullable Message warning) {
      return new FenceSwitchState(node, name, state, null, null, false, null, null, warning);
    }
  }

  public record FenceDrillResult(long time, boolean passed, Message detail) {}

  /** The settings as they are written; the delay is a number of seconds, or {@code auto}. */
  public record FenceSettings(String delay, boolean powerOn) {
    static FenceSettings of(FenceOptions options) {
      OptionalInt delay = options.delaySeconds();
      return new FenceSettings(
          delay.isPresent() ? Integer.toString(delay.getAsInt()) : FenceOptions.AUTO,
          options.powerOn());
    }
  }
}
