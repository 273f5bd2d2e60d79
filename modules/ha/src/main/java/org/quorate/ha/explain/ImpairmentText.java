package org.quorate.ha.explain;

import java.util.Optional;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentAction;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentOption;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.impairment.NodeFailures;
import org.quorate.ha.status.ManagerStatus;

/** Says what HA does about an impairment of a node. */
public final class ImpairmentText {
  private ImpairmentText() {}

  /**
   * The consequence for the node and its guests.
   *
   * @param rebalances automatic rebalancing is in effect
   */
  public static String effect(
      Impairments all, Impairment one, ManagerStatus status, boolean rebalances) {
    ImpairmentAction action = all.settings().action(one.kind());
    if (one.kind() == ImpairmentKind.STORAGE
        && one.isActive()
        && action == ImpairmentAction.REPORT) {
      return "HA restarts only the guests with 'impaired-storage relocate' on other nodes";
    }
    if (action == ImpairmentAction.REPORT
        || (one.kind() == ImpairmentKind.PRESSURE && !rebalances)
        || olderMaster(all, status).isPresent()) {
      return "HA only reports this";
    }
    if (status.disarm() != null) {
      return "HA takes no action while it is disarmed";
    }
    if (all.isWidespread(one.facility())) {
      return "HA takes no action, because most nodes have the same impairment";
    }
    if (!one.isActive()) {
      return "guests may return when the node has been stable";
    }
    if (one.kind() == ImpairmentKind.PRESSURE) {
      return "automatic rebalancing moves guests off the node";
    }
    if (action == ImpairmentAction.AVOID) {
      return "the node gets no new HA guests and no failback while another node is eligible";
    }
    return one.kind() == ImpairmentKind.STORAGE
        ? "HA restarts the affected guests on eligible nodes"
        : "HA migrates the affected guests to eligible nodes";
  }

  /** Present if the master does not know impairments. */
  public static Optional<String> olderMaster(Impairments all, ManagerStatus status) {
    return Optional.ofNullable(status.masterNode())
        .map(all.reports()::get)
        .filter(ImpairmentReport::storagesOnly)
        .map(
            _ ->
                "the HA master %s runs Quorate 0.3.0 or older, which neither evacuates nor quarantines nodes"
                    .formatted(status.masterNode()));
  }

  /** The rest of a quarantine; it does not shrink while the node is down. */
  public static long remainingSeconds(
      NodeFailures failures, ImpairmentSettings settings, long nowSeconds) {
    long whole = settings.number(ImpairmentOption.QUARANTINE_TIME);
    return failures.down() ? whole : Math.clamp(failures.untilSeconds() - nowSeconds, 0, whole);
  }

  /** A phrase whose subject is the node. */
  public static String quarantine(
      NodeFailures failures, ImpairmentSettings settings, long nowSeconds) {
    long seconds = remainingSeconds(failures, settings, nowSeconds);
    String left = seconds < 120 ? seconds + " s" : Math.ceilDiv(seconds, 60) + " min";
    return failures.down()
        ? "is quarantined after repeated failures, until %s after its return".formatted(left)
        : "is quarantined after repeated failures, for another %s".formatted(left);
  }
}
