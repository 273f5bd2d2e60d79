package org.quorate.clusterfs.epoch;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.wire.Revision;

/**
 * What this process knows about nodes outside its round. The quorum device votes for all nodes of a
 * ring, so a part of the ring may use that vote only if no other part can
 * (docs/internals/design/0006).
 */
public final class Absentees {
  private final Rules rules;

  /** CPG's last report; empty while this process is not in the group. */
  private Set<Member> group = Set.of();

  /**
   * Members of a round of 0.4.0. One of 0.3.0 may still continue its epoch after it has left. A
   * process that has left stays known until the ring changes or its node has another, since it may
   * join and leave again before a round is complete.
   */
  private final Set<Member> known = new HashSet<>();

  /** Nodes that cannot continue an epoch; each until it joins, or this node's ring changes. */
  private final Set<Integer> discontinued = new HashSet<>();

  /** Nodes that left the ring since the last epoch opened, and may have had the vote meanwhile. */
  private final Set<Integer> dropped = new HashSet<>();

  /** Those of them that a vote count may still include because it lags behind the groups. */
  private final Set<Integer> lagging = new HashSet<>();

  /** This process's heartbeats that came back since a node last left the ring. */
  private int heartbeats;

  /** The number of the request for votes that followed the second of them. */
  private long recount = Long.MAX_VALUE;

  Absentees(Rules rules) {
    this.rules = rules;
  }

  /**
   * Handles CPG's report.
   *
   * @param departed those that left the group or died, while their node stayed in the ring
   */
  public void groupChanged(List<Member> members, List<Member> departed) {
    departed.forEach(this::cannotContinue);
    for (Member member : group) {
      if (!members.contains(member) && !departed.contains(member)) {
        dropped.add(member.nodeid());
        lagging.add(member.nodeid());
        heartbeats = 0;
        recount = Long.MAX_VALUE;
        ringChanged();
      }
    }
    members.stream().filter(member -> !group.contains(member)).forEach(this::present);
    group = Set.copyOf(members);
    known.removeIf(member -> !group.contains(member) && !mayReturn(member));
  }

  /** A node is no longer discontinued once any of its processes has joined. */
  private boolean mayReturn(Member absent) {
    return rules.backsOff() && discontinued.contains(absent.nodeid());
  }

  /** Records that the member has left, or was silent for so long that it must notice. */
  public void cannotContinue(Member member) {
    if (known.contains(member)) {
      discontinued.add(member.nodeid());
    }
  }

  void roundBegins(Collection<Member> members, Revision revision) {
    members.forEach(this::present);
    if (revision != Revision.OF_0_3_0) {
      known.addAll(members);
    }
  }

  private void present(Member member) {
    discontinued.remove(member.nodeid());
  }

  /** In another ring, a node may have joined an epoch without this one's knowledge. */
  void ringChanged() {
    known.retainAll(group);
    if (rules.has(Safeguard.EVIDENCE_ENDS_WITH_RING)) {
      discontinued.clear();
    }
  }

  /**
   * Handles a returned heartbeat. The second was sent in the new ring, which carries messages only
   * once Corosync has counted its votes.
   *
   * @return whether to ask for the votes now, with that request number
   */
  boolean isRecountDue(long request) {
    if (lagging.isEmpty() || ++heartbeats != 2) {
      return false;
    }
    recount = request;
    return true;
  }

  /** Handles votes that were read after that request. */
  void counted(long request) {
    if (request >= recount) {
      lagging.clear();
    }
  }

  void epochOpened() {
    dropped.clear();
    lagging.clear();
  }

  /** This process has left the group, and no longer learns who joins. */
  void forget() {
    group = Set.of();
    known.clear();
    discontinued.clear();
  }

  /**
   * Whether a node that Corosync counts, and that is not in the round, cannot act by itself.
   *
   * @param inherits all nodes of the leader's last epoch are in the round
   */
  boolean isHarmless(int nodeid, boolean inherits) {
    boolean excused = !rules.has(Safeguard.RECOUNT_NEEDS_LAST_EPOCH) && dropped.contains(nodeid);
    return inherits || excused
        ? !lagging.contains(nodeid)
        : !dropped.contains(nodeid) && discontinued.contains(nodeid);
  }
}
