package org.quorate.remote.ownership.machine;

/** What happens to a claim. A {@code challenge} is a new random word. */
public sealed interface ClaimInput {
  /** The other cluster announces data of that generation. */
  record Expect(long generation) implements ClaimInput {}

  /** This cluster gives the guest up. */
  record Release() implements ClaimInput {}

  /** The other cluster has released that generation, and all data has arrived. */
  record Accept(long generation) implements ClaimInput {}

  /** This cluster asks the other to decline the release, unless it has accepted it. */
  record Settle(String challenge) implements ClaimInput {}

  /** An administrator starts a failover. */
  record TakeOver() implements ClaimInput {}

  /** The old disks are safe as conflict copies. */
  record StandBy() implements ClaimInput {}

  /** An administrator decides for this cluster's copy. */
  record KeepHere() implements ClaimInput {}

  /** An administrator decides for the other cluster's copy. */
  record KeepThere() implements ClaimInput {}

  /** The cluster was down, or the claim is a restored one. */
  record Boot(String challenge) implements ClaimInput {}

  /** The default for an unreachable remote applies, or an administrator overrides the wait. */
  record Assume() implements ClaimInput {}

  /** The guest ran here at that time. */
  record Ran(long atMs) implements ClaimInput {}

  /** A statement of the other cluster, however late and however often it arrives. */
  record Heard(Statement theirs, String challenge) implements ClaimInput {}

  /** The other cluster knew nothing of the guest when it received that challenge. */
  record Absent(String answered) implements ClaimInput {}
}
