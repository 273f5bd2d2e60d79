package org.quorate.simulator.ha;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.fault.BackedUpGuest;
import org.quorate.simulator.ha.fault.MovedGuest;
import org.quorate.simulator.ha.fault.OutsideHa;
import org.quorate.simulator.ha.fault.Partition;
import org.quorate.simulator.ha.world.World;

/** Generates what an administrator does to guests just before and during a run's faults. */
record DrawnAdministration(SplittableRandom random, World.Shape shape) {
  private static final int ACTIVE_PERCENT = 40;

  /** The share of the guests that an active administrator attends to. */
  private static final int GUEST_PERCENT = 60;

  /** The share of the actions for which the guest's first node is cut off. */
  private static final int CUT_OFF_PERCENT = 50;

  /** The share of the guests with local disks that wait for their node during a backup. */
  private static final int TIED_BACKUP_PERCENT = 70;

  private static final int CUT_OFF_MIN_MS = 20_000;
  private static final int CUT_OFF_MAX_MS = 160_000;

  /** Guests have started by then. */
  private static final int EARLIEST_MS = 45_000;

  private static final int BEFORE_MAX_MS = 30_000;
  private static final int AFTER_MAX_MS = 20_000;
  private static final int PAUSE_MAX_MS = 6_000;

  /** At most one action for each guest, around one of these faults or a partition of its own. */
  List<Plan.Trouble> troubles(List<Plan.Trouble> faults) {
    List<Plan.Trouble> actions = new ArrayList<>();
    if (!faults.isEmpty() && random.nextInt(100) < ACTIVE_PERCENT) {
      for (ServiceId guest : new TreeSet<>(shape.services().keySet())) {
        if (shape.demands().localDisks().get(guest) instanceof NodeName home
            && random.nextInt(100) < TIED_BACKUP_PERCENT) {
          Plan.Trouble cut = cutOff(any(faults).atMs(), home);
          actions.addAll(
              List.of(cut, backup(cut.atMs() - random.nextInt(PAUSE_MAX_MS), cut, guest)));
        } else if (random.nextInt(100) < GUEST_PERCENT) {
          Plan.Trouble fault = any(faults);
          if (random.nextInt(100) < CUT_OFF_PERCENT) {
            fault =
                cutOff(fault.atMs(), Objects.requireNonNull(shape.services().get(guest)).home());
            actions.add(fault);
          }
          actions.add(around(fault, guest));
        }
      }
    }
    return actions;
  }

  private Plan.Trouble cutOff(long atMs, NodeName node) {
    long untilMs = atMs + random.nextInt(CUT_OFF_MIN_MS, CUT_OFF_MAX_MS);
    return new Plan.Trouble(atMs, untilMs, new Partition(Set.of(node)));
  }

  private Plan.Trouble around(Plan.Trouble fault, ServiceId guest) {
    long beforeMs = Math.max(EARLIEST_MS, fault.atMs() - random.nextInt(BEFORE_MAX_MS));
    long duringMs = during(fault.atMs(), fault.untilMs());
    return switch (random.nextInt(6)) {
      case 0, 1, 2 -> new Plan.Trouble(beforeMs, Math.max(beforeMs, duringMs), outside(guest));
      case 3 -> new Plan.Trouble(duringMs, during(duringMs, fault.untilMs()), outside(guest));
      case 4 -> new Plan.Trouble(duringMs, duringMs, new MovedGuest(node(), guest, node()));
      default -> backup(beforeMs, fault, guest);
    };
  }

  private Plan.Trouble backup(long fromMs, Plan.Trouble fault, ServiceId guest) {
    return new Plan.Trouble(
        fromMs, fault.untilMs() + random.nextInt(AFTER_MAX_MS), new BackedUpGuest(guest));
  }

  private long during(long fromMs, long untilMs) {
    return random.nextLong(fromMs, Math.max(fromMs, untilMs) + 1);
  }

  private OutsideHa outside(ServiceId guest) {
    return new OutsideHa(
        node(),
        guest,
        random.nextBoolean(),
        Optional.of(node()).filter(_ -> random.nextInt(3) == 0),
        random.nextInt(100, PAUSE_MAX_MS));
  }

  private NodeName node() {
    return new NodeName("node" + random.nextInt(1, shape.nodes() + 1));
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
