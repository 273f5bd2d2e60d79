package org.quorate.fencing.ledger;

import java.util.List;
import java.util.OptionalLong;

/** An input event of a ledger. */
public sealed interface LedgerInput {

  /**
   * This node's current view of the cluster; sent on every change and at least once per round.
   *
   * @param quorate this node's partition has quorum; without it nothing is decided and no node is
   *     fenced
   * @param member the ledger's node is in Corosync's quorum membership
   * @param onDuty this node is the one that fences: the HA master, or the member with the lowest
   *     node id if the master itself is lost
   * @param needed the lost node holds its agent lock or the manager lock. A node that shut down
   *     cleanly has released both and must not be fenced while it reboots.
   * @param reach whether links reached the node when it was found missing; meaningless while it is
   *     a member
   * @param delayMs the minimum time that the node must be missing before it is fenced
   * @param wholeHost a guest waits that only a proof about the whole host covers
   */
  record View(
      boolean quorate,
      boolean member,
      boolean onDuty,
      boolean needed,
      LinkReachability reach,
      long delayMs,
      boolean wholeHost)
      implements LedgerInput {
    /** For a node without a fence delay. */
    public View(
        boolean quorate, boolean member, boolean onDuty, boolean needed, LinkReachability reach) {
      this(quorate, member, onDuty, needed, reach, 0, false);
    }

    /** For a node whose link state is unknown. */
    public View(boolean quorate, boolean member, boolean onDuty, boolean needed) {
      this(quorate, member, onDuty, needed, LinkReachability.UNKNOWN);
    }
  }

  /** The node's configured fence devices; sent again after each configuration change. */
  record Devices(List<FenceDevice> devices) implements LedgerInput {
    public Devices {
      devices = List.copyOf(devices);
    }
  }

  /** A run is waiting for its device. This counts neither as an attempt nor against its timeout. */
  record AgentQueued(long run) implements LedgerInput {}

  /** A queued run has begun: its time limit counts from now. */
  record AgentStarted(long run) implements LedgerInput {}

  /** The device of this run answers nothing on the network. The run continues. */
  record DeviceSilent(long run) implements LedgerInput {}

  /**
   * An agent has exited. Results of cancelled or abandoned runs are ignored.
   *
   * @param run the number from {@link LedgerCommand.RunAgent}
   * @param detail for display: the agent's last line, never a secret
   */
  record AgentAnswered(long run, AgentOutcome said, String detail) implements LedgerInput {}

  /**
   * The node's agent lock expired (120 s without a refresh) and a surviving node acquired it.
   *
   * @param takenMs when that acquisition began; it proves nothing about a later absence
   */
  record LeaseExpired(String detail, long takenMs) implements LedgerInput {}

  /**
   * The lost node's lease promise, read from the current tree after its loss; meaningless while it
   * is a member. Send it only for a node last seen in a cluster in which only one partition can
   * refresh locks; otherwise the lease proves nothing. It takes effect with the next view or tick.
   *
   * @param victimEndMs how long it may act after the start of its last refresh; empty = no promise
   * @param fromMs monotonic; that refresh began before this. Empty = before the node was found
   *     missing
   */
  record Promise(OptionalLong victimEndMs, OptionalLong fromMs) implements LedgerInput {
    /** A promise that counts from when the node was found missing. */
    public Promise(OptionalLong victimEndMs) {
      this(victimEndMs, OptionalLong.empty());
    }
  }

  /**
   * The node has answered that its HA guests are held. That is proof only under the conditions of a
   * {@link Promise}, and only if it was asked during this absence.
   *
   * @param askedMs monotonic; before the question was sent
   */
  record GuestsHeld(long askedMs) implements LedgerInput {}

  /** An operator confirms that the node is off; ignored while it is a member. */
  record OperatorConfirmed(String user) implements LedgerInput {}

  /** Time passed. */
  record Tick() implements LedgerInput {}
}
