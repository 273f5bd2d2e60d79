package org.quorate.ha.watchdog;

import java.util.OptionalLong;
import java.util.Set;
import org.quorate.fencing.lease.WatchdogUse.Holder;
import org.quorate.ha.profile.ProfileReasons;
import org.quorate.ha.text.Wording;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * The state of a node's watchdog, for display.
 *
 * @param driver empty while none is chosen
 * @param leftMs until feeding ends, unless a lock is refreshed first; empty while it has no holder
 */
public record WatchdogState(
    String driver, boolean armed, boolean over, Set<Holder> holders, OptionalLong leftMs) {
  /** The key under which each node publishes the state as text. */
  public static final String KEY = "ha-watchdog";

  private static final String EXPIRING = WatchdogTexts.EXPIRING.text("");

  private static final String UNUSED = WatchdogTexts.UNUSED.text();

  /** Whether a published {@link #text} says that no driver has been chosen yet. */
  public static boolean isUnused(String text) {
    return text.startsWith(UNUSED);
  }

  /** Whether a published {@link #text} announces a reset. */
  public static boolean isExpiring(String text) {
    return text.startsWith(EXPIRING);
  }

  /** Whether a published {@link #text} says that the node is configured without a watchdog. */
  public static boolean isAbsent(String text) {
    return text.matches("(standby|armed by [^,]*, [0-9]+ s left), none\\b.*");
  }

  public WatchdogState {
    holders = Set.copyOf(holders);
  }

  /** {@code armed by CRM and LRM, 27 s left, /dev/watchdog (iTCO_wdt)}. */
  public String text() {
    if (driver.isEmpty()) {
      return UNUSED;
    }
    if (over) {
      return EXPIRING + driver;
    }
    if (!armed) {
      return WatchdogTexts.STANDBY.text(driver);
    }
    String by = String.join(" and ", holders.stream().sorted().map(Holder::name).toList());
    return WatchdogTexts.ARMED.text(by.isEmpty() ? "nobody" : by, leftMs.orElse(0) / 1_000, driver);
  }

  /** The line of HA's status for what a node has published under {@link #KEY}. */
  public static Message line(NodeName node, String published) {
    String[] parts = published.split("; profile ", 2);
    Message state = WatchdogTexts.parse(parts[0]);
    return parts.length == 1
        ? Wording.remark(node, state)
        : Message.of(
            "ha-status.watchdog",
            "{node} ({state}; profile {profile})",
            node,
            state,
            profile(parts[1]));
  }

  private static Message profile(String published) {
    String[] parts = published.split(", ", 2);
    Message name = Message.verbatim(parts[0]);
    return parts.length == 1 ? name : name.then(", ", ProfileReasons.parse(parts[1]));
  }
}
