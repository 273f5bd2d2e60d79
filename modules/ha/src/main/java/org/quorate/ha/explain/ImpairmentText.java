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
import org.quorate.model.Message;

/** Says what HA does about an impairment of a node. */
public final class ImpairmentText {
  private ImpairmentText() {}

  /**
   * The consequence for the node and its guests.
   *
   * @param rebalances automatic rebalancing is in effect
   */
  public static Message effect(
      Impairments all, Impairment one, ManagerStatus status, boolean rebalances) {
    ImpairmentAction action = all.settings().action(one.kind());
    if (one.kind() == ImpairmentKind.STORAGE
        && one.isActive()
        && action == ImpairmentAction.REPORT) {
      return Message.of(
          "impairment.effect.selected-guests",
          "HA restarts only the guests with 'impaired-storage relocate' on other nodes");
    }
    if (action == ImpairmentAction.REPORT
        || (one.kind() == ImpairmentKind.PRESSURE && !rebalances)
        || olderMaster(all, status).isPresent()) {
      return Message.of("impairment.effect.report", "HA only reports this");
    }
    if (status.disarm() != null) {
      return Message.of("impairment.effect.disarmed", "HA takes no action while it is disarmed");
    }
    if (all.isWidespread(one.facility())) {
      return Message.of(
          "impairment.effect.widespread",
          "HA takes no action, because most nodes have the same impairment");
    }
    if (!one.isActive()) {
      return Message.of(
          "impairment.effect.recovering", "guests may return when the node has been stable");
    }
    if (one.kind() == ImpairmentKind.PRESSURE) {
      return Message.of(
          "impairment.effect.rebalance", "automatic rebalancing moves guests off the node");
    }
    if (action == ImpairmentAction.AVOID) {
      return Message.of(
          "impairment.effect.avoid",
          "the node gets no new HA guests and no failback while another node is eligible");
    }
    return one.kind() == ImpairmentKind.STORAGE
        ? Message.of(
            "impairment.effect.restart", "HA restarts the affected guests on eligible nodes")
        : Message.of(
            "impairment.effect.migrate", "HA migrates the affected guests to eligible nodes");
  }

  /** Present if the master does not know impairments. */
  public static Optional<Message> olderMaster(Impairments all, ManagerStatus status) {
    return Optional.ofNullable(status.masterNode())
        .map(all.reports()::get)
        .filter(ImpairmentReport::storagesOnly)
        .map(_ ->
            Message.of(
                "impairment.older-master",
                "the HA master {node} runs Quorate 0.3.0 or older, which neither evacuates nor quarantines nodes",
                status.masterNode()));
  }

  /** The rest of a quarantine; it does not shrink while the node is down. */
  public static long remainingSeconds(
      NodeFailures failures, ImpairmentSettings settings, long nowSeconds) {
    long whole = settings.number(ImpairmentOption.QUARANTINE_TIME);
    return failures.down() ? whole : Math.clamp(failures.untilSeconds() - nowSeconds, 0, whole);
  }

  /** A phrase whose subject is the node. */
  public static Message quarantine(
      NodeFailures failures, ImpairmentSettings settings, long nowSeconds) {
    long seconds = remainingSeconds(failures, settings, nowSeconds);
    String left = seconds < 120 ? seconds + " s" : Math.ceilDiv(seconds, 60) + " min";
    return failures.down()
        ? Message.of(
            "impairment.quarantined-after-return",
            "is quarantined after repeated failures, until {left} after its return",
            left)
        : Message.of(
            "impairment.quarantined-for",
            "is quarantined after repeated failures, for another {left}",
            left);
  }
}
