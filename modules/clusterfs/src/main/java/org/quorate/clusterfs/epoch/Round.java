package org.quorate.clusterfs.epoch;

import static java.util.Objects.requireNonNull;

import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Votes;
import org.quorate.clusterfs.wire.RoundId;

/**
 * The result of a sync round in which all members sent their epoch history; identical on each
 * member.
 *
 * @param number of the epoch to open, higher than any member has ever promised
 * @param past the history of the leader, whose tree all members adopt
 * @param start the version of that tree
 * @param inherits all participants of the last known epoch are present
 * @param unbroken the leader took part in that epoch and has had quorum ever since. Another
 *     member's claim does not count, since it may learn of a quorum loss only after it has sent its
 *     history
 * @param continuing the members that made such a claim
 */
record Round(
    RoundId id,
    SortedSet<Member> members,
    Member leader,
    long number,
    EpochRecord past,
    long start,
    boolean inherits,
    boolean unbroken,
    Set<Member> continuing,
    Rules rules) {

  static Round of(
      RoundId id, Election election, SortedMap<Member, EpochState> told, long start, Rules rules) {
    SortedSet<Member> members = new TreeSet<>(told.keySet());
    EpochState leader = told.get(election.leader());
    EpochRecord past = leader == null ? EpochRecord.UNKNOWN : leader.record();
    long number =
        1 + told.values().stream().mapToLong(state -> state.record().promised()).max().orElse(0);
    boolean first = past.eras().isEmpty();
    Set<Member> continuing = new HashSet<>(members);
    continuing.removeIf(
        member -> first || !requireNonNull(told.get(member)).continues(past.eras().getLast()));
    return new Round(
        id,
        members,
        election.leader(),
        number,
        past,
        start,
        !first && nodeids(members).containsAll(past.eras().getLast().nodeids()),
        continuing.contains(election.leader()),
        continuing,
        rules);
  }

  static Set<Integer> nodeids(Set<Member> members) {
    Set<Integer> nodeids = new HashSet<>();
    for (Member member : members) {
      nodeids.add(member.nodeid());
    }
    return nodeids;
  }

  /** The participants of the last known epoch. */
  Set<Integer> lastNodeids() {
    return past.eras().isEmpty() ? Set.of() : past.eras().getLast().nodeids();
  }

  /**
   * The configured votes of which these members hold a majority; 0 if they hold none. The majority
   * is measured against at least the votes of the last majority epoch less one, so removing several
   * votes from the configuration does not create one; half of the old votes meets each of their
   * majorities. The quorum device's vote completes a majority only if neither this epoch nor the
   * previous one relies on lowered expected votes, with which members act even if they have missed
   * a change.
   */
  int majorityOf(Votes votes) {
    Set<Integer> nodeids = nodeids(members);
    int known =
        Math.max(
            votes.configured(),
            past.eras().stream()
                    .filter(Era::strong)
                    .mapToInt(Era::majorityOf)
                    .reduce(0, (a, b) -> b)
                - (rules.has(Safeguard.ONE_VOTE_MAY_GO) ? 1 : 0));
    boolean unbrokenLine = past.eras().isEmpty() || past.eras().getLast().strong();
    boolean configured = votes.isMajorityOfConfigured(nodeids);
    boolean lowered =
        rules.has(Safeguard.LOWERED_IS_WEAK) && !configured && votes.isMajority(nodeids);
    boolean majority =
        2 * (votes.of(nodeids) + votes.witness()) > known
            && (configured || (unbrokenLine && !lowered));
    return majority ? votes.configured() : 0;
  }

  Era era(int majorityOf) {
    return new Era(number, majorityOf, id, start, new TreeSet<>(nodeids(members)));
  }

  /** Whether data on these members' disks survives the loss of any minority. */
  boolean safeWith(Set<Member> holders, Votes votes) {
    Set<Member> here = new HashSet<>(holders);
    here.retainAll(members);
    return votes.isMajority(nodeids(here))
        || (here.containsAll(members) && votes.suffice(nodeids(members)));
  }

  /**
   * Whether these votes allow the members to make changes. The quorum device stores no data, so
   * members that have quorum only with its vote may proceed only if they cannot have missed a
   * change that others acknowledged with its vote. Without a known epoch that cannot be determined.
   * The device's vote must also have been counted after the round began: rings can change faster
   * than votes are reported, and an intermediate ring may have moved the vote. The same applies to
   * expected votes lowered by an operator, which may have reverted to the configured value.
   *
   * @param counted the votes were counted after the round began, and {@link #isCountedBy} holds
   * @param lost this node lost quorum since the round began, or may not have noticed a loss
   */
  boolean mayAct(Votes votes, boolean counted, boolean lost) {
    Set<Integer> nodeids = nodeids(members);
    boolean complete = inherits || (unbroken && !lost);
    return votes.suffice(nodeids)
        && (votes.isMajorityOfConfigured(nodeids)
            || (counted && (votes.isMajority(nodeids) || complete)));
  }

  /**
   * Whether Corosync counted these nodes, and besides them only nodes that cannot act. The groups
   * learn of a lost node before the vote count does, and until then the quorum device may already
   * have voted for another partition.
   */
  boolean isCountedBy(Votes votes, Absentees absentees) {
    Set<Integer> here = nodeids(members);
    Set<Integer> counted = votes.nodes().keySet();
    return counted.containsAll(here)
        && counted.stream().allMatch(node -> here.contains(node) || isHarmless(node, absentees));
  }

  private boolean isHarmless(int node, Absentees absentees) {
    boolean excused =
        !rules.has(Safeguard.OUTSIDERS_NEED_EVIDENCE) && !lastNodeids().contains(node);
    return !rules.has(Safeguard.ABSENCE_NEEDS_EVIDENCE)
        || absentees.isHarmless(node, inherits || excused);
  }

  /**
   * Whether this member's disk holds up every change, although the others could go on without it.
   *
   * @param stored a majority has stored this epoch
   */
  boolean waitsNeedlesslyFor(Member member, Votes votes, boolean stored) {
    Set<Member> others = new HashSet<>(members);
    others.remove(member);
    Set<Integer> rest = nodeids(others);
    boolean complete =
        stored
            || others.stream().anyMatch(continuing::contains)
            || (!lastNodeids().isEmpty() && rest.containsAll(lastNodeids()));
    return complete && !rest.isEmpty() && votes.suffice(rest) && !votes.isMajority(rest);
  }
}
