package org.quorate.fencing.ledger;

/**
 * The parameters of fencing decisions, in milliseconds unless named otherwise.
 *
 * @param settleMs how long a node must be missing before it is fenced, since Corosync may form two
 *     memberships in a row after one failure. There is no wait for a node whose links are all down
 * @param returnMs the corresponding time for a node that links still reach: Corosync needs a few
 *     seconds for a restart, as after a package update
 * @param readBacks consecutive "off" results after the agent's success that make a proof; two,
 *     because one may come from a BMC's cache
 * @param readBackGapMs the minimum interval between two read-back requests
 * @param agentTimeoutMs an agent that does not respond within this time has failed
 * @param attempts the attempts on one device before the next priority's turn
 * @param patienceMs an attempt that fails after this long is the last before that turn: the
 *     controller has no power, or its link is down
 * @param backoffMs the pause after a failure, doubled for each further one
 * @param backoffMaxMs the longest pause; retries never end, since a lost node is never safe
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

  /** How long a node must be missing before it is fenced. */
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
   * How long devices may be unresponsive before this fallback starts in parallel. Storage fencing
   * waits twice as long: it leaves the node running, so a slow power switch is worth waiting for.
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
