package org.quorate.ha.explain;

import java.util.Optional;
import org.quorate.ha.placement.StartConstraints;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Why the guest of a service that is to run does not, or may not, although its record says so or
 * waits. The status and the explanation both use it, so that neither says {@code started} of it.
 *
 * @param state in place of the record's: {@code waiting}, {@code starting}, {@code paused}, {@code
 *     unknown}; or the record's own
 * @param why a phrase whose subject is the guest
 */
public record Downtime(String state, String why) {
  /**
   * What the service's node is known to do.
   *
   * @param online it is a member, and its cluster file system runs
   * @param lrmSilent its LRM gave no sign of life lately
   * @param running as its API reports; empty = not known
   * @param paused why its process exists and the guest does not run
   */
  public record Observed(
      boolean online, boolean lrmSilent, Optional<Boolean> running, Optional<String> paused) {}

  /** Empty when the guest runs, is not to run, or is in a state that tells it all. */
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
      return starts.pin(sid).map(pin -> new Downtime("recovery", "waits for " + node + ": " + pin));
    }
    if (record.state() == ServiceState.FREEZE
        && observed.online()
        && observed.lrmSilent()
        && !observed.running().orElse(true)) {
      return Optional.of(
          new Downtime(
              "freeze",
              "is not running: it waits for the HA manager of "
                  + node
                  + ", which does not respond; see 'journalctl -u quorate-ha' on that node"));
    }
    if (record.state() != ServiceState.STARTED) {
      return Optional.empty();
    }
    if (!observed.online()) {
      return Optional.of(new Downtime("unknown", "may be down: " + node + " is offline"));
    }
    if (observed.running().orElse(false)) {
      return observed
          .paused()
          .map(
              why ->
                  new Downtime("paused", (why.startsWith("paused") ? "is " : "is paused: ") + why));
    }
    return notRunning(sid, record, starts, observed);
  }

  private static Optional<Downtime> notRunning(
      ServiceId sid, ServiceRecord record, StartConstraints starts, Observed observed) {
    NodeName node = record.node();
    Optional<String> awaited = starts.awaited(sid, node);
    if (awaited.isPresent()) {
      return Optional.of(new Downtime("waiting", "cannot start yet: " + awaited.get()));
    }
    if (observed.running().isEmpty()) {
      return Optional.empty();
    }
    if (starts.report(node).withoutLock() || observed.lrmSilent()) {
      String what = observed.lrmSilent() ? "does not respond" : "does not hold its lock";
      return Optional.of(
          new Downtime(
              "waiting",
              ("is not running: the HA manager of %s %s; see 'pvecm status' and 'journalctl -u"
                      + " quorate-ha' on that node")
                  .formatted(node, what)));
    }
    return record.running()
        ? Optional.of(new Downtime("starting", "is not running: it stopped and is being restarted"))
        : Optional.empty();
  }
}
