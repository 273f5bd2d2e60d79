package org.quorate.fencing.agent;

import java.time.Duration;
import java.util.Map;
import org.quorate.fencing.ledger.FenceAction;

/**
 * How long one agent run may take before it is killed. The agents' own timeouts do not suffice:
 * fence_redfish waits indefinitely on an unresponsive device.
 */
public final class AgentTimeout {
  /**
   * One query. ipmitool needs 14 s for a BMC that ignores its request for cipher suites, and the
   * IPMI agents report a silent BMC after 20 s.
   */
  private static final Duration QUERY = Duration.ofSeconds(30);

  /** Switching is three such calls: query, switch, query. Also Pacemaker's default. */
  private static final Duration SWITCH = Duration.ofSeconds(60);

  /** The agents' default for {@code power_timeout}, which {@link #SWITCH} includes. */
  private static final long POWER_TIMEOUT_SECONDS = 20;

  private AgentTimeout() {}

  /** The limit for an action, extended by the waits that the device's options ask for. */
  public static Duration of(FenceSwitch device, FenceAction action) {
    if (action == FenceAction.STATUS) {
      return QUERY;
    }
    Map<String, String> options = device.options();
    return SWITCH
        .plusSeconds(action == FenceAction.OFF ? seconds(options, "delay") : 0)
        .plusSeconds(seconds(options, "power_wait"))
        .plusSeconds(Math.max(0, seconds(options, "power_timeout") - POWER_TIMEOUT_SECONDS));
  }

  /**
   * Returns 0 unless the value is a number of up to four digits; the agent reports an invalid
   * value.
   */
  private static long seconds(Map<String, String> options, String key) {
    String value = options.getOrDefault(key, options.getOrDefault(key.replace('_', '-'), ""));
    return value.matches("[0-9]{1,4}") ? Long.parseLong(value) : 0;
  }
}
