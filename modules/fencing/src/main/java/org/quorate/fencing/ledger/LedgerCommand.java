package org.quorate.fencing.ledger;

/** A command of a ledger. */
public sealed interface LedgerCommand {

  /**
   * Run the device's agent; answer exactly once with {@link LedgerInput.AgentAnswered}.
   *
   * @param run unique within the ledger for the lifetime of the daemon
   * @param timeoutMs after this the runner kills the agent and answers {@link AgentOutcome#UNKNOWN}
   */
  record RunAgent(long run, String device, FenceAction action, long timeoutMs)
      implements LedgerCommand {}

  /** Cancel this run if it is still in progress; its result no longer matters. */
  record CancelAgent(long run) implements LedgerCommand {}

  /** Publish the ledger to the cluster and the administrator; this entry is new. */
  record Record(Evidence evidence) implements LedgerCommand {}
}
