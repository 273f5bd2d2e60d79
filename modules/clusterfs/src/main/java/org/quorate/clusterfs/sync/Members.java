package org.quorate.clusterfs.sync;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.quorate.clusterfs.Member;

/** The group's members, and the data exchanged in the current round (section 3.2). */
final class Members {
  private final Member self;

  /** As last reported by CPG; empty while this process is not in the group. */
  private SortedSet<Member> present = new TreeSet<>();

  /**
   * The members in sync: initially according to their states, and all once the update has ended.
   */
  private Set<Member> synced = new HashSet<>();

  /** Whether this round's SYNC_START has arrived. */
  private boolean asked;

  /** The STATEs of this round, until all have arrived and are consumed. */
  private TreeMap<Member, byte[]> states = new TreeMap<>();

  /** The epoch histories that members sent in this round; foreign nodes send none. */
  private Map<Member, byte[]> pasts = new HashMap<>();

  /**
   * The member whose data all adopt; empty until the states have arrived, and in a group without
   * leader.
   */
  private Optional<Member> leader = Optional.empty();

  Members(Member self) {
    this.self = self;
  }

  /** Sets the new membership and begins a round. */
  void become(List<Member> now) {
    present = new TreeSet<>(now);
    asked = false;
    synced = new HashSet<>();
    states = new TreeMap<>();
    pasts = new HashMap<>();
    leader = Optional.empty();
  }

  int size() {
    return present.size();
  }

  List<Member> all() {
    return List.copyOf(present);
  }

  boolean include(Member member) {
    return present.contains(member);
  }

  /** Whether none of them is missing in the list. */
  boolean areAllIn(List<Member> list) {
    return list.containsAll(present);
  }

  /** Whether it is on the node with the lowest id (pids do not matter). */
  boolean hasLowestNode(Member member) {
    return !present.isEmpty() && present.first().nodeid() == member.nodeid();
  }

  Set<Integer> nodeids() {
    return present.stream().map(Member::nodeid).collect(Collectors.toSet());
  }

  // ---- state exchange

  /** Restarts the exchange: every member sends its state again. */
  void ask() {
    asked = true;
    states.clear();
    pasts.clear();
  }

  /** Records a member's epoch history; ignored once its state has arrived. */
  void tellPast(Member member, byte[] past) {
    if (!states.containsKey(member)) {
      pasts.put(member, past);
    }
  }

  /** Records a member's state; returns false for a non-member or a duplicate. */
  boolean tellState(Member member, byte[] state) {
    return present.contains(member) && states.putIfAbsent(member, shared(state)) == null;
  }

  /** A state lists every file, and most members send the same one: only one copy is kept. */
  private byte[] shared(byte[] state) {
    return states.values().stream()
        .filter(known -> Arrays.equals(known, state))
        .findFirst()
        .orElse(state);
  }

  boolean owes(Member member) {
    return asked ? !states.containsKey(member) : hasLowestNode(member);
  }

  boolean haveAllTold() {
    return states.size() == present.size();
  }

  /** Removes and returns the states, which are needed only once. */
  SortedMap<Member, byte[]> takeStates() {
    SortedMap<Member, byte[]> all = states;
    states = new TreeMap<>();
    return all;
  }

  Map<Member, byte[]> pasts() {
    return pasts;
  }

  // ---- results

  void decide(Application.Round round) {
    synced = new HashSet<>(round.synced());
    leader = round.leader();
  }

  boolean areLedBy(Member member) {
    return leader.equals(Optional.of(member));
  }

  boolean amLeader() {
    return areLedBy(self);
  }

  boolean amSynced() {
    return synced.contains(self);
  }

  boolean isSynced(Member member) {
    return synced.contains(member);
  }

  void allSynced() {
    synced.addAll(present);
  }

  /** Whether every member has the same data. */
  boolean areSettled() {
    return synced.containsAll(present);
  }
}
