package org.quorate.fencing.ledger;

/**
 * Every number of the fencing decisions, milliseconds unless named otherwise.
 *
 * @param settleMs a node must be missing this long before it is shot: Corosync may form two
 *     memberships in a row after one failure. One that no link reaches need not be waited for
 * @param returnMs the same for a node that links still reach: Corosync needs some seconds for a
 *     restart, as after an update of its package
 * @param readBacks successive "off" answers after the agent's success that make a proof; two,
 *     because one may come from a BMC's cache
 * @param readBackGapMs from one read-back's question to the next one's, at least
 * @param agentTimeoutMs an agent without answer for so long is counted as failed
 * @param attempts tries of one device before the next priority's turn
 * @param patienceMs a try that failed after so long is the last one before that turn: it is a
 *     controller without power, or behind a link that is cut
 * @param backoffMs pause after a failure, doubled for each further one
 * @param backoffMaxMs the longest pause; trying never ends, since a lost node is never safe
 */
public record FencePolicy(
    long settleMs,
    long returnMs,
    int readBacks,
    long readBackGapMs,
    long agentTimeoutMs,
    int attempts,
    long patienceMs,
    long backoffMs,
    long backoffMaxMs) {

  public static final FencePolicy DEFAULT =
      new FencePolicy(300, 8_000, 2, 100, 30_000, 3, 5_000, 500, 30_000);

  public FencePolicy {
    if (settleMs < 0
        || returnMs < settleMs
        || readBacks < 1
        || readBackGapMs < 0
        || agentTimeoutMs < 1
        || patienceMs < 1
        || attempts < 1) {
      throw new IllegalArgumentException(
          "a fence policy needs at least one attempt and one status check");
    }
    if (backoffMs < 1 || backoffMaxMs < backoffMs) {
      throw new IllegalArgumentException("the back-off must be positive and not exceed its limit");
    }
  }

  /** How long a node must be missing before it is shot. */
  long settleMs(LedgerInput.View view) {
    return Math.max(view.delayMs(), settleMs(view.reach()));
  }

  private long settleMs(LinkReachability reach) {
    return switch (reach) {
      case NONE -> 0;
      case SOME -> returnMs;
      case UNKNOWN -> settleMs;
    };
  }

  /**
   * How long devices may be silent before this fallback starts beside them. A storage waits twice
   * as long: its proof leaves the node running, so a slow power switch is worth waiting for.
   */
  long fallbackMs(FenceDevice fallback) {
    return fallback.storage() ? 2 * patienceMs : patienceMs;
  }

  /** How long one run of an agent may take. */
  long timeoutMs(FenceDevice device, FenceAction action) {
    return Math.max(agentTimeoutMs, action == FenceAction.OFF ? device.offTimeoutMs() : 0);
  }

  /** The pause after the given number of failures in a row (1 or more). */
  long backoffAfter(int failures) {
    int doublings = Math.min(failures - 1, 20);
    return Math.min(backoffMaxMs, backoffMs << doublings);
  }
}
