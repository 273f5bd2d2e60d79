package org.quorate.clusterfs.sync;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.wire.Revision;

/** The members that apply batches in the current round, and the batches sent in it. */
public final class BatchSupport {
  /** Whether a batch can be sent. */
  public enum State {
    /** The round is open, and all its members apply batches. */
    AVAILABLE,
    /** A member runs pmxcfs or Quorate 0.2.0. */
    UNAVAILABLE,
    /** The members are still synchronizing. */
    UNDECIDED
  }

  /** Those that sent BATCHES in this round; emptied when the states are requested. */
  private final Map<Member, Revision> announced = new HashMap<>();

  /** The counts of this process's batches that have not been delivered yet, oldest first. */
  private final List<Long> inFlight = new ArrayList<>();

  void announce(Member member, Revision revision) {
    announced.put(member, revision);
  }

  /** The earliest revision among that many members. */
  Revision revisionOf(int members) {
    return isAnnouncedBy(members) && !announced.containsValue(Revision.OF_0_3_0)
        ? Revision.OF_0_4_0
        : Revision.OF_0_3_0;
  }

  void forgetMembers() {
    announced.clear();
  }

  boolean isAnnouncedBy(int members) {
    return announced.size() == members;
  }

  void sent(long count) {
    inFlight.add(count);
  }

  /** This process's batch was delivered. */
  void arrived(long count) {
    inFlight.remove(Long.valueOf(count));
  }

  /** Ends the round, and returns the batches that can no longer be delivered in it. */
  List<Long> endRound() {
    List<Long> counts = List.copyOf(inFlight);
    inFlight.clear();
    announced.clear();
    return counts;
  }
}
