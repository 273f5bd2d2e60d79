package org.quorate.simulator.ha.world;

import java.util.HashSet;
import java.util.Set;
import org.quorate.fencing.lease.SelfFencing;
import org.quorate.model.NodeName;

/** A network that Corosync does not use, on which nodes ask each other for their self-fencing. */
public final class SecondNetwork {
  private final World world;

  /** The nodes whose ports are down; changed by a fault. */
  private final Set<NodeName> down = new HashSet<>();

  /** Whether it exists; set by {@link #open} with the next two, and reset by {@link #close}. */
  private boolean open;

  private int lossPercent;
  private int delayMaxMs;

  SecondNetwork(World world) {
    this.world = world;
  }

  /** Connects all nodes; each datagram may be lost or delayed. */
  public void open(int lossPercent, int delayMaxMs) {
    this.open = true;
    this.lossPercent = lossPercent;
    this.delayMaxMs = delayMaxMs;
    tick();
  }

  public void close() {
    open = false;
  }

  public void cut(NodeName node) {
    down.add(node);
  }

  public void join(NodeName node) {
    down.remove(node);
  }

  /** One timer serves all daemons, so that runs without this network have no events for it. */
  private void tick() {
    if (open) {
      for (SimNode node : world.nodes()) {
        if (node.process() instanceof HaProcess daemon && node.isResponsive()) {
          daemon.fencing.questions.round();
        }
      }
      world.schedule.after(SelfFencing.ASK_EVERY_MS, this::tick);
    }
  }

  /** Sends a datagram to the daemon that runs there now. */
  void send(SimNode from, SimNode to, Runnable received) {
    if (open
        && !down.contains(from.name)
        && !down.contains(to.name)
        && to.process() instanceof HaProcess daemon
        && daemon.profile == Profile.FAST
        && world.between(1, 100) > lossPercent) {
      daemon.later(world.between(1, delayMaxMs), received);
    }
  }
}
