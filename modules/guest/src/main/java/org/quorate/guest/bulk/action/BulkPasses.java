package org.quorate.guest.bulk.action;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.quorate.guest.GuestWaits;
import org.quorate.guest.Startup;
import org.quorate.guest.bulk.BulkScheduler;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;

/**
 * Applies an action to each guest once. A guest that is locked or has moved at its turn is left to
 * a later pass, so that it occupies no worker and delays no other guest. Used once.
 */
final class BulkPasses {
  /** The action on one guest. */
  interface Action {
    void on(BulkGuest guest) throws IOException, InterruptedException;
  }

  private final Map<VmId, BulkGuest> guests;
  private final GuestSelection selection;
  private final String failure;
  private final BulkOutcome outcome;
  private final Progress log;
  private final GuestWaits waits;

  /** The guests that the current pass leaves to a later one. */
  private final Set<VmId> postponed = ConcurrentHashMap.newKeySet();

  /**
   * @param failure the text between a guest's name and the reason of its failure
   */
  BulkPasses(
      Map<VmId, BulkGuest> guests,
      GuestSelection selection,
      String failure,
      BulkOutcome outcome,
      Progress log) {
    this.guests = guests;
    this.selection = selection;
    this.failure = failure;
    this.outcome = outcome;
    this.log = log;
    this.waits = new GuestWaits(selection.lockWait(), log::line);
  }

  void run(
      SortedMap<VmId, Startup> order,
      Function<SortedMap<VmId, Startup>, BulkScheduler> schedule,
      Action action)
      throws InterruptedException {
    BulkRunner.run(
        schedule.apply(order), vmid -> turn(guest(vmid), action, /* first= */ true), log);
    while (!postponed.isEmpty()) {
      Thread.sleep(GuestWaits.POLL);
      SortedMap<VmId, Startup> due = new TreeMap<>(order);
      due.keySet()
          .removeIf(
              vmid -> !postponed.contains(vmid) || state(guest(vmid)) instanceof GuestWaits.Locked);
      postponed.removeAll(due.keySet());
      BulkRunner.run(
          schedule.apply(due), vmid -> turn(guest(vmid), action, /* first= */ false), log);
    }
  }

  private BulkGuest guest(VmId vmid) {
    return Objects.requireNonNull(guests.get(vmid));
  }

  /** A host's shutdown neither waits nor follows, and must not depend on /etc/pve. */
  private boolean isImmediate() {
    return selection.lockWait().isZero() && selection.follower().isEmpty();
  }

  private GuestWaits.State state(BulkGuest guest) {
    return isImmediate() ? new GuestWaits.Ready() : waits.check(guest.driver(), guest.vmid());
  }

  /** Whether the action was done on this node. */
  private boolean turn(BulkGuest guest, Action action, boolean first) throws InterruptedException {
    switch (state(guest)) {
      case GuestWaits.Ready _ -> {
        return attempt(guest, action);
      }
      case GuestWaits.TimedOut(Message message) -> {
        log.line(message.text());
        return attempt(guest, action); // a shutdown overrides the lock, and the others report it
      }
      case GuestWaits.Locked _ -> postponed.add(guest.vmid());
      case GuestWaits.Gone _ -> log.line("skipping " + guest.label() + ": it no longer exists");
      case GuestWaits.Moved _ when first -> postponed.add(guest.vmid());
      case GuestWaits.Moved(NodeName node) -> follow(guest, node);
    }
    return false;
  }

  private void follow(BulkGuest guest, NodeName node) throws InterruptedException {
    log.line(guest.label() + " has moved to node '" + node + "'");
    try {
      if (selection.follower().isPresent()
          && !selection.follower().get().follow(guest.vmid(), node, log)) {
        outcome.fail(guest.vmid(), guest.label() + failure + "no success on node '" + node + "'");
      }
    } catch (RuntimeException failed) {
      outcome.fail(guest.vmid(), guest.label() + failure + ErrorText.describe(failed));
    }
  }

  private boolean attempt(BulkGuest guest, Action action) throws InterruptedException {
    try {
      action.on(guest);
      return true;
    } catch (IOException | RuntimeException failed) {
      if (failed instanceof Refused
          && !isImmediate()
          && waits.explains(failed, guest.driver(), guest.vmid())) {
        postponed.add(guest.vmid());
      } else {
        outcome.fail(guest.vmid(), guest.label() + failure + ErrorText.describe(failed));
      }
      return false;
    }
  }
}
