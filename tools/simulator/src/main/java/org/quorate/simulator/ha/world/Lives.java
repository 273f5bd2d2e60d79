package org.quorate.simulator.ha.world;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** The guests' internal state: since when each has run, and whether it responds. */
public final class Lives {
  /** One run of a guest, from start to stop; it continues across a live migration. */
  public static final class Life {
    /** Marks a time that has not come yet. */
    public static final long OPEN = Long.MAX_VALUE;

    private NodeName node;
    private final long beganMs;
    private long hereSinceMs;
    private long endedMs = OPEN;
    private long answeredMs = OPEN;
    private boolean hung;

    private Life(NodeName node, long beganMs) {
      this.node = node;
      this.beganMs = beganMs;
      this.hereSinceMs = beganMs;
    }

    /** The node on which it runs, or ended. */
    public NodeName node() {
      return node;
    }

    public long beganMs() {
      return beganMs;
    }

    /** Since when it is on its node. */
    public long hereSinceMs() {
      return hereSinceMs;
    }

    public long endedMs() {
      return endedMs;
    }

    /** When it first answered. */
    public long answeredMs() {
      return answeredMs;
    }
  }

  private final World world;
  private final Map<ServiceId, List<Life>> all = new TreeMap<>();
  private final Map<ServiceId, Long> sickAfterMs = new HashMap<>();
  private final Set<NodeName> mute = new HashSet<>();

  Lives(World world) {
    this.world = world;
  }

  /** All runs of the guest, by start time. */
  public List<Life> of(ServiceId guest) {
    return all.getOrDefault(guest, List.of());
  }

  void began(ServiceId guest, NodeName node) {
    all.computeIfAbsent(guest, same -> new ArrayList<>())
        .add(new Life(node, world.schedule.nowMs()));
  }

  void ended(ServiceId guest, NodeName node) {
    for (Life life : of(guest)) {
      if (life.endedMs == Life.OPEN && life.node.equals(node)) {
        life.endedMs = world.schedule.nowMs();
      }
    }
  }

  /** The current run on that node. */
  Optional<Life> on(ServiceId guest, NodeName node) {
    return of(guest).stream()
        .filter(life -> life.endedMs == Life.OPEN && life.node.equals(node))
        .findFirst();
  }

  /** A run continues on another node. */
  void goesOn(Life life, NodeName there) {
    life.endedMs = Life.OPEN;
    life.node = there;
    life.hereSinceMs = world.schedule.nowMs();
  }

  /** Whether the guest on that node responds to a probe. */
  boolean answers(ServiceId guest, NodeName node) {
    ProbeResponse response = world.demands.response(guest);
    for (Life life : of(guest)) {
      long ranMs = world.schedule.nowMs() - life.beganMs;
      boolean serves =
          life.endedMs == Life.OPEN
              && life.node.equals(node)
              && !life.hung
              && !world.node(node).held.isSuspended(guest)
              && !mute.contains(node)
              && ranMs < sickAfterMs.getOrDefault(guest, Life.OPEN)
              && ranMs >= response.readyAfterMs()
              && world.between(1, 100) <= response.answersPercent();
      if (serves) {
        life.answeredMs = Math.min(life.answeredMs, world.schedule.nowMs());
        return true;
      }
    }
    return false;
  }

  /** The current instance stops responding until it is restarted. */
  public void hang(ServiceId guest) {
    of(guest).forEach(life -> life.hung |= life.endedMs == Life.OPEN);
  }

  /** The guest responds only for this long after each start. */
  public void sicken(ServiceId guest, long afterMs) {
    sickAfterMs.put(guest, afterMs);
  }

  public void cure(ServiceId guest) {
    sickAfterMs.remove(guest);
    of(guest).forEach(life -> life.hung = false);
  }

  /** Probes reach no guest on that node. */
  public void mute(NodeName node, boolean now) {
    if (now) {
      mute.add(node);
    } else {
      mute.remove(node);
    }
  }
}
