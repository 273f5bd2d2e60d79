package org.quorate.fencing.ledger;

import java.util.List;
import org.quorate.model.NodeName;

/**
 * Decides for one lost node which devices are to switch it off, and when it is proven off.
 *
 * <p>Phases and every legal change between them ({@code LedgerTransitionsTest} reads this table):
 *
 * <pre>
 * | from      | to        | trigger                                                                  |
 * | Present   | Settling  | quorate, and the node is no member any more                              |
 * | Present   | Suspended | this node lost quorum                                                    |
 * | Suspended | Present   | quorate again, and the node is a member                                  |
 * | Suspended | Settling  | quorate again, and the node is no member                                 |
 * | Settling  | Present   | member again                                                             |
 * | Settling  | Suspended | this node lost quorum                                                    |
 * | Settling  | Waiting   | settled; not on duty, not needed, or no usable device                    |
 * | Settling  | Fencing   | settled; on duty, needed, a usable device                                |
 * | Settling  | ProvenOff | lease expired, or operator confirmed                                     |
 * | Waiting   | Present   | member again                                                             |
 * | Waiting   | Suspended | this node lost quorum                                                    |
 * | Waiting   | Fencing   | on duty, needed, a usable device                                         |
 * | Waiting   | ProvenOff | lease expired, or operator confirmed                                     |
 * | Fencing   | Present   | member again                                                             |
 * | Fencing   | Suspended | this node lost quorum                                                    |
 * | Fencing   | Waiting   | off duty, not needed any more, or no usable device left                  |
 * | Fencing   | ProvenOff | all devices of one priority proven; lease expired; or operator confirmed |
 * | ProvenOff | Fencing   | on duty, the whole host is needed and not proven, a usable power switch  |
 * | ProvenOff | Present   | member again: the proof is void                                          |
 * | ProvenOff | Suspended | this node lost quorum: the node may return unseen                        |
 * </pre>
 *
 * A node is settled when the settle time is over, which depends on its {@link LinkReachability},
 * and so is its configured delay.
 *
 * <p>A proof has a {@link ProofScope}. One that does not cover the whole host stays valid while a
 * power-off is tried for other guests, and the ledger returns to it if they no longer wait.
 *
 * <p>A device is usable when it and all others of its priority are verified ({@link DeviceCheck}).
 * No other device is switched or counts as proof. Time that a run spends waiting for its device is
 * not counted against it.
 *
 * <p>The lease expires when a surviving node has acquired its lock of 120 s, or, sooner, when the
 * node has been missing for longer than its own promise and the arithmetic of {@link
 * org.quorate.fencing.lease.Lease} require.
 *
 * <p>A node with a usable device can also confirm the end of its lease itself ({@link
 * LedgerInput.GuestsHeld}). Without a device the others wait, which lets it return in time.
 *
 * <p>A device is proven when its agent reported success for "off" <em>and then</em> as many
 * read-backs in a row as the policy requires said "off". Any other result, or a timeout, sets the
 * device back to "off" after a pause; after the policy's attempts, or one that failed slowly, the
 * next priority's devices have their turn, after the last priority the first again, without end. A
 * slow device is not waited for that long: when none has said "off" for the policy's patience, or
 * at once if one answers nothing at all, the next priority starts in parallel, and the first
 * complete priority is the proof. Storage fencing keeps its wait even after a device that answers
 * nothing. The last read-back of each power switch begins after all of its priority were switched
 * off.
 *
 * <p>Holds no state of its own: one instance serves all ledgers of a daemon.
 */
public final class LedgerMachine {
  private final NodeName self;
  private final FencePolicy policy;

  public LedgerMachine(NodeName self, FencePolicy policy) {
    this.self = self;
    this.policy = policy;
  }

  /**
   * @param commands to execute in this order
   */
  public record Step(Ledger ledger, List<LedgerCommand> commands) {
    public Step {
      commands = List.copyOf(commands);
    }
  }

  /** Never fails: every input is legal in every phase, and ignored where it means nothing. */
  public Step step(Ledger ledger, LedgerInput input, Timestamp now) {
    LedgerStep turn = new LedgerStep(self, policy, ledger, now);
    switch (input) {
      case LedgerInput.View view -> turn.view = view;
      case LedgerInput.Devices devices -> turn.devices(devices.devices());
      case LedgerInput.AgentQueued(long run) -> turn.queued(run);
      case LedgerInput.AgentStarted(long run) -> turn.started(run);
      case LedgerInput.DeviceSilent(long run) -> turn.unreachable(run);
      case LedgerInput.AgentAnswered answer -> turn.answered(answer);
      case LedgerInput.LeaseExpired lease -> turn.lockTaken(lease);
      case LedgerInput.Promise promise -> turn.promised(promise);
      case LedgerInput.OperatorConfirmed operator -> turn.confirmed(operator.user());
      case LedgerInput.GuestsHeld(long askedMs) -> turn.guestsHeld(askedMs);
      case LedgerInput.Tick ignored -> {}
    }
    // These can precede the view of their round, and the previous view may be outdated.
    if (!(input instanceof LedgerInput.Devices || input instanceof LedgerInput.Promise)) {
      turn.advance();
    }
    return new Step(turn.ledger(), turn.commands);
  }
}
