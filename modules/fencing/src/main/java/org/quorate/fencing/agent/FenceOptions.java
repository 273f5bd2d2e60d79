package org.quorate.fencing.agent;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalInt;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.Flag;

/**
 * The settings of the {@code options} lines of fence.cfg, for the cluster or for one node.
 *
 * @param delaySeconds {@code delay}: from the loss of a node's membership until it is fenced; empty
 *     = {@code auto}
 * @param powerOn {@code power-on}: a fenced node is switched on again after the recovery
 */
public record FenceOptions(OptionalInt delaySeconds, boolean powerOn) {
  public static final String DELAY = "delay";
  public static final String POWER_ON = "power-on";
  public static final String AUTO = "auto";
  public static final FenceOptions DEFAULTS = new FenceOptions(OptionalInt.empty(), false);

  /**
   * With a single link, a replugged cable or a renegotiating port must not cost the node its power.
   * The default lease lets guests survive an outage of the same length
   * (docs/internals/design/0010).
   */
  static final int SINGLE_LINK_DELAY_SECONDS = 4;

  /** The lock of a lost node expires after this time, which is proof without a device. */
  static final int DELAY_MAX_SECONDS = 120;

  /**
   * @param links the number of Corosync links of the node; 0 = unknown
   */
  public long delayMs(int links) {
    return 1000L * delaySeconds.orElse(links > 1 ? 0 : SINGLE_LINK_DELAY_SECONDS);
  }

  /**
   * These settings, overridden by those of one line.
   *
   * @throws InvalidInput naming the setting that is wrong
   */
  FenceOptions with(Map<String, String> line) {
    Map<String, String> rest = new LinkedHashMap<>(line);
    String delay = rest.remove(DELAY);
    String on = rest.remove(POWER_ON);
    if (!rest.isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "fence.unknown-setting",
              "unknown setting '{key}': use 'delay' or 'power-on'",
              Quoted.of(rest.keySet().iterator().next())));
    }
    return new FenceOptions(
        delay == null ? delaySeconds : delay(delay),
        on == null
            ? powerOn
            : Flag.parse(on)
                .orElseThrow(() ->
                    new InvalidInput(
                        Message.of("fence.invalid-power-on", "'power-on' must be 0 or 1"))));
  }

  private static OptionalInt delay(String text) {
    if (text.equals(AUTO)) {
      return OptionalInt.empty();
    }
    if (!text.matches("[0-9]{1,3}") || Integer.parseInt(text) > DELAY_MAX_SECONDS) {
      throw new InvalidInput(
          Message.of(
              "fence.invalid-delay",
              "'delay' must be 'auto' or 0 to {max} seconds",
              DELAY_MAX_SECONDS));
    }
    return OptionalInt.of(Integer.parseInt(text));
  }
}
