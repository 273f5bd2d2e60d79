package org.quorate.simulator.ha.invariant;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.Line;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.Tree;
import org.quorate.simulator.ha.world.Watchdog;
import org.quorate.simulator.ha.world.Witnesses;
import org.quorate.simulator.ha.world.World;

/** A property that must hold throughout one run. It counts how often it was exercised. */
public abstract class Invariant {
  private long checks;
  private @Nullable String violation;

  public final String name() {
    return getClass().getSimpleName();
  }

  /** How often the invariant was exercised. */
  public final long checks() {
    return checks;
  }

  /** The first violation. */
  public final Optional<String> violation() {
    return Optional.ofNullable(violation);
  }

  /** Whether it holds even if a fence device reports off without acting. */
  public boolean holdsWithALyingDevice() {
    return true;
  }

  protected final void check(boolean holds, Supplier<String> wrong) {
    checks++;
    if (!holds && violation == null) {
      violation = wrong.get();
    }
  }

  /** Called after every event. */
  public void after(World world) {}

  /** A node has applied a master's change; see {@link Witnesses#applied}. */
  public void applied(NodeName by, Tree.Write write, Optional<NodeName> holder) {}

  /** A guest's process ends; see {@link Witnesses#ending}. */
  public void ending(World world, SimNode node, ServiceId guest) {}

  /** A node ends a guest on its own accord; see {@link Witnesses#givenUp}. */
  public void givenUp(World world, SimNode node, ServiceId guest, boolean reset) {}

  /** A hold is lifted; see {@link Witnesses#released}. */
  public void released(World world, SimNode node, ServiceId guest, long suspendedMs) {}

  /** A master's round took effect. */
  public void managed(World world, Witnesses.Management round) {}

  /** A round was undone; see {@link Witnesses#discarded}. */
  public void discarded(List<Line> orders) {}

  /** A guest's configuration was moved to another node after a failure. */
  public void recovered(World.Recovery recovery) {}

  /** A watchdog client sent a keepalive; see {@link Witnesses#shown}. */
  public void shown(SimNode node, Watchdog.Client client, long diesMs, long leaseMs) {}

  /** An LRM started a guest; see {@link Witnesses#started}. */
  public void started(World world, SimNode node, ServiceId guest, Witnesses.Cause cause) {}

  /** A node's ledger proves the other one off. */
  public void provenOff(SimNode by, SimNode lost) {}

  /** A node powers the other one off. */
  public void switchedOff(World world, SimNode by, SimNode lost) {}

  /** An LRM stops an unresponsive guest. */
  public void stoppedUnhealthy(World world, SimNode node, ServiceId guest) {}

  /** A node decides to restart a guest elsewhere, because its storage is unreachable. */
  public void leavesForStorage(World world, SimNode node, ServiceId guest) {}

  /** An external change occurred that may require guests to move. */
  public void stirred() {}

  /**
   * The time allowed for convergence after healing has ended.
   *
   * @param unsettled what has not converged
   */
  public void settled(World world, List<String> unsettled) {}
}
