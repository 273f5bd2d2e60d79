package org.quorate.ha.explain;

import java.util.Optional;
import java.util.Set;
import org.quorate.containment.hold.HoldObstacle;
import org.quorate.containment.hold.HoldText;
import org.quorate.ha.NodePresence;
import org.quorate.ha.placement.StartConstraints;
import org.quorate.ha.status.Displacement;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.ha.text.TextFormats;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Why a guest that is requested to run is not, or may not be, running although its service record
 * says started or is waiting. Both the status and the explanation use this, so that neither shows
 * it as {@code started}.
 *
 * @param state replaces the record's state: {@code waiting}, {@code starting}, {@code paused},
 *     {@code held}, {@code unknown}; or the record's own
 * @param why a phrase whose subject is the guest
 */
public record Downtime(String state, Message why) {
  public static final String HELD = "held";

  private static final TextFormats PUBLISHED = new TextFormats();

  static {
    var unused = PUBLISHED.add(values -> HoldText.since(values[0]));
    for (HoldObstacle obstacle : HoldObstacle.values()) {
      unused = PUBLISHED.add(values -> HoldText.since(values[0], obstacle));
    }
  }

  /**
   * The observed state on the service's node.
   *
   * @param lrmSilent its LRM has sent no recent heartbeat
   * @param running as its API reports; empty = unknown
   * @param paused why the guest is not running although its process exists
   */
  public record Observed(
      NodePresence presence,
      boolean lrmSilent,
      Optional<Boolean> running,
      Optional<Message> paused) {
    public boolean online() {
      return presence == NodePresence.ONLINE;
    }
  }

  /** Empty if the guest is running, is not requested to run, or is in a self-explanatory state. */
  public static Optional<Downtime> of(
      ServiceId sid,
      ServiceRecord record,
      ServiceConfig config,
      StartConstraints starts,
      Observed observed) {
    NodeName node = record.node();
    if (config.requested() != RequestedState.STARTED) {
      return Optional.empty();
    }
    if (record.state() == ServiceState.RECOVERY && !observed.online()) {
      return starts
          .pin(sid)
          .map(pin ->
              new Downtime(
                  "recovery", Message.of("downtime.tied", "waits for {node}: {why}", node, pin)));
    }
    if (record.state() == ServiceState.FREEZE
        && observed.online()
        && observed.lrmSilent()
        && !observed.running().orElse(true)) {
      return Optional.of(
          new Downtime(
              "freeze",
              Message.of(
                  "downtime.frozen",
                  "is not running: it waits for the HA manager of {node}, which does not respond; see 'journalctl -u quorate-ha' on that node",
                  node)));
    }
    if (record.state() != ServiceState.STARTED) {
      return Optional.empty();
    }
    if (!observed.online()) {
      return Optional.of(
          new Downtime(
              "unknown",
              Message.of(
                  "downtime.unknown",
                  "may be down: {node} {presence}",
                  node,
                  observed.presence().phrase())));
    }
    if (observed.running().orElse(false)) {
      return observed
          .paused()
          .map(why ->
              new Downtime(
                  "paused",
                  why.text().startsWith("paused")
                      ? is(why)
                      : Message.of("downtime.paused", "is paused: {why}", why)));
    }
    return notRunning(sid, record, starts, observed);
  }

  /** Empty unless a guest that is requested to run waits for the power-off of its lost node. */
  public static Optional<Downtime> ofUncovered(
      ServiceId sid, NodeName node, ServiceConfig config, Set<ServiceId> uncovered) {
    return config.requested() == RequestedState.STARTED && uncovered.contains(sid)
        ? Optional.of(
            new Downtime(
                "unknown",
                Message.of(
                    "downtime.uncovered",
                    "may still run on {node}, whose lease does not cover it: it fails over only after that node is powered off",
                    node)))
        : Optional.empty();
  }

  /** Empty unless a lack of memory keeps down a guest that is requested to run. */
  public static Optional<Downtime> ofMemory(
      ServiceId sid, ManagerStatus status, ServiceConfig config) {
    return config.requested() == RequestedState.STARTED
        ? Displacement.whyDown(status, sid).map(why -> new Downtime("waiting", why))
        : Optional.empty();
  }

  private static Optional<Downtime> notRunning(
      ServiceId sid, ServiceRecord record, StartConstraints starts, Observed observed) {
    NodeName node = record.node();
    Optional<Message> awaited = starts.awaited(sid, node);
    if (awaited.isPresent()) {
      return Optional.of(
          new Downtime(
              "waiting",
              Message.of("downtime.cannot-start", "cannot start yet: {why}", awaited.get())));
    }
    if (observed.running().isEmpty()) {
      return Optional.empty();
    }
    if (starts.report(node).withoutLock() || observed.lrmSilent()) {
      Message what =
          observed.lrmSilent()
              ? Message.of("downtime.lrm-silent", "does not respond")
              : Message.of("downtime.lrm-without-lock", "does not hold its lock");
      return Optional.of(
          new Downtime(
              "waiting",
              Message.of(
                  "downtime.lrm-inactive",
                  "is not running: the HA manager of {node} {what}; see 'pvecm status' and 'journalctl -u quorate-ha' on that node",
                  node,
                  what)));
    }
    return record.running()
        ? Optional.of(
            new Downtime(
                "starting",
                Message.of("downtime.restarting", "is not running: it is being restarted")))
        : Optional.empty();
  }

  /** From the state that the guest's node has published. */
  public static Message is(Message state) {
    return Message.of(
        "downtime.state",
        "is {state}",
        state.code().equals(Message.VERBATIM) ? PUBLISHED.parse(state.text()) : state);
  }
}
