package org.quorate.simulator.ha.invariant;

import java.util.ArrayList;
import java.util.List;
import org.quorate.ha.HaEvent;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.Facilities;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.Witnesses;
import org.quorate.simulator.ha.world.World;

/** A move that the master has ordered on its own accord. */
record Move(ServiceId guest, SimNode from, SimNode to, Kind kind) {
  enum Kind {
    EVACUATION,
    RECOVERY,
    /** For rules, maintenance or a failed start. */
    PLACEMENT
  }

  static List<Move> of(World world, Witnesses.Management round) {
    List<Move> moves = new ArrayList<>();
    for (HaEvent event : round.story()) {
      if (event.fields().get("service") instanceof ServiceId guest
          && event.fields().get("to") instanceof NodeName to
          && round.after().services().get(guest) instanceof ServiceRecord after) {
        NodeName from = event.fields().get("from") instanceof NodeName named ? named : after.node();
        Kind kind =
            switch (event.event()) {
              case "evacuation" -> Kind.EVACUATION;
              case "recovery" -> Kind.RECOVERY;
              case "placement" -> mayBeCommanded(round, guest) ? null : Kind.PLACEMENT;
              default -> null;
            };
        if (kind != null) {
          moves.add(new Move(guest, world.node(from), world.node(to), kind));
        }
      }
    }
    return moves;
  }

  /** The event of a relocation does not name its origin. */
  private static boolean mayBeCommanded(Witnesses.Management round, ServiceId guest) {
    ServiceRecord before = round.before().services().get(guest);
    return before == null || !before.command().isEmpty() || !round.orders().isEmpty();
  }

  /** A guest that was waiting for its disks may have started without the master's knowledge. */
  boolean isKnownToRun(World world) {
    long knownMs = world.schedule.nowMs() - Facilities.LAG_MS;
    return from.runs(guest)
        && world.storage.writers(guest).stream().anyMatch(one -> one.fromMs() <= knownMs);
  }

  /** Whether the guest runs, and nothing forces it off its node. */
  boolean isFailback(World world, ManagerStatus status) {
    CompiledRules rules = Placements.rules(world);
    return kind == Kind.PLACEMENT
        && isKnownToRun(world)
        && status.services().get(guest) instanceof ServiceRecord record
        && record.failedNodes().isEmpty()
        && status.node(from.name) == NodeState.ONLINE
        && rules.allows(guest, from.name)
        && rules.negative(guest).isEmpty();
  }

  @Override
  public String toString() {
    return guest + " is sent from " + from.name + " to " + to.name;
  }
}
