package org.quorate.clusterfs.epoch;

/**
 * A rule without which a second history can begin and win. Each has a fault in the model of the
 * epochs, whose counterexample a test replays (docs/internals/epoch-model.md).
 */
public enum Safeguard {
  /** A node may continue an epoch only once a majority has stored it. */
  EPOCH_IS_STORED,
  /** An epoch that relies on lowered expected votes is weak, even with the device's vote. */
  LOWERED_IS_WEAK,
  /** A weak epoch gives its nodes no right to continue. */
  WEAK_DISCONTINUES,
  /** A process loses that right when it leaves the group. */
  LEAVING_DISCONTINUES,
  /** A process loses that right when its own clock shows that it was silent. */
  SILENCE_DISCONTINUES,
  /** A node that Corosync counts, and that is not in the round, must be known to have lost it. */
  ABSENCE_NEEDS_EVIDENCE,
  /** That a node was not in the last epoch is no such evidence. */
  OUTSIDERS_NEED_EVIDENCE,
  /** Evidence is valid only in the ring in which it was found. */
  EVIDENCE_ENDS_WITH_RING,
  /** A majority of the votes that remain after one was removed opens a majority epoch. */
  ONE_VOTE_MAY_GO,
  /** A recount excuses a node only if all nodes of the last epoch are in the round. */
  RECOUNT_NEEDS_LAST_EPOCH,
  /** A loss of quorum is disregarded only after a later request was acknowledged in the epoch. */
  REGAIN_NEEDS_REQUEST,
  /** It is not disregarded under lowered expected votes. */
  REGAIN_NEEDS_CONFIGURED_VOTES
}
