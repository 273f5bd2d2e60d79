package org.quorate.simulator.ha.world;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.ha.HaEvent;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** The observers of a run's events. */
public interface Witnesses {
  /**
   * The decisions of a master's round, when they took effect.
   *
   * @param orders the administrators' commands that it executed
   * @param story the round's log
   */
  record Management(
      NodeName by,
      ManagerStatus before,
      ManagerStatus after,
      List<Line> orders,
      List<HaEvent> story) {}

  /**
   * The input of an LRM's round.
   *
   * @param profile of the daemon, which may differ from its successor's
   * @param atMs when it read
   * @param services as it read them
   */
  record Cause(Profile profile, long atMs, Map<ServiceId, ServiceConfig> services) {}

  /**
   * A node has applied a change that only the master may make.
   *
   * @param holder of the manager lock at that place in the order
   */
  void applied(NodeName by, Tree.Write write, Optional<NodeName> holder);

  /** A guest's process is held, killed, shut down or migrated away, or its host loses power. */
  void ending(World world, SimNode node, ServiceId guest);

  /**
   * A node is about to end a guest that nobody asked it to stop.
   *
   * @param reset by its watchdog; otherwise the HA daemon kills the guest
   */
  void givenUp(World world, SimNode node, ServiceId guest, boolean reset);

  /**
   * A guest that was suspended at that time is about to resume, or its blocked writes to be sent.
   */
  void released(World world, SimNode node, ServiceId guest, long suspendedMs);

  /** A master's round took effect. */
  void managed(World world, Management round);

  /** The cluster continues without a round that executed these commands: only a minority had it. */
  void discarded(List<Line> orders);

  /** A guest's configuration was moved to another node after a failure. */
  void recovered(World world, World.Recovery recovery);

  /**
   * A watchdog client sent a keepalive.
   *
   * @param diesMs when the host is reset if no other follows
   * @param leaseMs the time from which others wait for the client's lock to expire
   */
  void shown(SimNode node, Watchdog.Client client, long diesMs, long leaseMs);

  /**
   * An LRM started a guest.
   *
   * @param cause what the round saw that decided it
   */
  void started(World world, SimNode node, ServiceId guest, Cause cause);

  /** A node's ledger proves the other one off. */
  void provenOff(World world, SimNode by, SimNode lost);

  /** A node powers the other one off. */
  void switchedOff(World world, SimNode by, SimNode lost);

  /** An LRM stops an unresponsive guest. */
  void stoppedUnhealthy(World world, SimNode node, ServiceId guest);

  /** A node decides to restart a guest elsewhere, because its storage is unreachable. */
  void leavesForStorage(World world, SimNode node, ServiceId guest);

  /** An external change occurred that may require guests to move. */
  void stirred();
}
