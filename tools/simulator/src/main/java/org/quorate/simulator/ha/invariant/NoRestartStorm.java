package org.quorate.simulator.ha.invariant;

import java.util.ArrayList;
import java.util.List;
import org.quorate.ha.probe.RemedyInhibitor;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.World;

/**
 * An unresponsive guest is restarted or relocated at most {@link RemedyInhibitor#GUEST_ACTIONS_MAX}
 * times within an hour, and all guests of a cluster together {@link
 * RemedyInhibitor#CLUSTER_ACTIONS_MAX} times; a run is shorter than that hour. Only actions that
 * the acting node can know of count: its own, and those of members that have had time to propagate.
 * A node's actions before a power loss are forgotten.
 */
public final class NoRestartStorm extends Invariant {
  /** The time until members learn of a node's action, even in a new membership. */
  private static final long SHOWN_WITHIN_MS = 5_000;

  private record PastAction(SimNode by, long boot, ServiceId guest, long atMs) {}

  private final List<PastAction> actions = new ArrayList<>();

  @Override
  public void stoppedUnhealthy(World world, SimNode node, ServiceId guest) {
    long now = world.schedule.nowMs();
    List<PastAction> known = actions.stream().filter(action -> isKnown(node, action, now)).toList();
    long ofGuest = known.stream().filter(action -> action.guest().equals(guest)).count();
    check(
        ofGuest < RemedyInhibitor.GUEST_ACTIONS_MAX,
        () -> "%s is stopped on %s after %d times".formatted(guest, node.name, ofGuest));
    check(
        known.size() < RemedyInhibitor.CLUSTER_ACTIONS_MAX,
        () ->
            "%s is stopped on %s after %d times of all guests"
                .formatted(guest, node.name, known.size()));
    actions.add(new PastAction(node, node.boots(), guest, now));
  }

  private static boolean isKnown(SimNode node, PastAction action, long now) {
    boolean sameBoot = action.by().boots() == action.boot();
    boolean own = action.by() == node;
    return sameBoot
        && (own
            || now - action.atMs() > SHOWN_WITHIN_MS && node.hears(action.by(), SHOWN_WITHIN_MS));
  }
}
