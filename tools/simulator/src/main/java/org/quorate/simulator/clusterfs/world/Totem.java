package org.quorate.simulator.clusterfs.world;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Member;

/**
 * The rings of the cluster: extended virtual synchrony with agreed delivery, as in Corosync.
 *
 * <p>While a ring is intact, its messages are totally ordered, and each host delivers them in that
 * order at its own pace. When a host or a link fails, the ring is broken: nothing is ordered until
 * the failure is detected. The hosts that still reach each other then form a new ring. First they
 * deliver what they jointly have of the old one: everything up to the first message that none of
 * them has, and after that their own messages. Each group of survivors may therefore end with a
 * different tail. Then they learn who has left, and then who has joined. Messages not yet ordered
 * are sent in the new ring.
 *
 * <p>Lost packets are retransmitted. A lost message delays its receiver, a lost token the whole
 * ring, and a token that is lost repeatedly breaks the ring.
 */
public final class Totem {
  private static final int TOKEN_MS = 2;
  private static final int FLIGHT_MS = 3;
  private static final int ITEMS_PER_VISIT = 20;
  private static final int LAST_TOKEN_PERCENT = 70;

  /** From the loss of a host or a link to a new ring. */
  private static final int DETECT_MIN_MS = 600;

  private static final int DETECT_MAX_MS = 3500;

  /** From the end of a failure to a merged ring. */
  private static final int MERGE_MIN_MS = 200;

  private static final int MERGE_MAX_MS = 2500;

  /** corosync.conf(5): token_retransmit for a token of 3 s, and its four attempts. */
  private static final int TOKEN_RETRANSMIT_MS = 714;

  private static final int TOKEN_ATTEMPTS = 4;
  private static final int ROTATION_MS = 10;

  /** One direction of a link. */
  private record Way(int from, int to) {}

  private final World world;
  private final Set<Way> cut = new HashSet<>();

  /** Hosts whose Corosync is paused; they stay in their ring. */
  private final Set<Integer> frozen = new HashSet<>();

  private final Map<Integer, Integer> thaws = new HashMap<>();

  /** The percentage of packets that are lost to and from each host. */
  private final Map<Integer, Integer> losses = new HashMap<>();

  private int rings;

  /** Set in a large cluster from a timer's expiry until the rings are formed. */
  private boolean gathering;

  Totem(World world) {
    this.world = world;
  }

  // ---- links

  /** Drops all messages from {@code from} to {@code to}. */
  public void cut(int from, int to) {
    if (cut.add(new Way(from, to))) {
      lost(from, to);
    }
  }

  public void join(int from, int to) {
    if (cut.remove(new Way(from, to))) {
      reform(world.between(MERGE_MIN_MS, MERGE_MAX_MS));
    }
  }

  /** Restores all links. */
  public void joinAll() {
    cut.clear();
    reform(world.between(MERGE_MIN_MS, MERGE_MAX_MS));
  }

  /** Drops that percentage of the packets to and from the host, which is less than 100. */
  public void losePackets(int host, int percent) {
    losses.put(host, percent);
  }

  public void stopLosingPackets(int host) {
    losses.remove(host);
  }

  /** How often a packet between these hosts is lost before it arrives. */
  private int timesLost(int from, int to) {
    int percent = Math.max(losses.getOrDefault(from, 0), losses.getOrDefault(to, 0));
    int times = 0;
    while (percent > 0 && world.chance(percent)) {
      times++;
    }
    return times;
  }

  public boolean isCut(int from, int to) {
    return cut.contains(new Way(from, to));
  }

  private void lost(int a, int b) {
    Ring ring = world.corosync(a).ring;
    if (ring == world.corosync(b).ring) {
      lose(ring);
      reform(world.between(DETECT_MIN_MS, DETECT_MAX_MS));
    }
  }

  /** The token is lost, often just after a host held it; that host's messages are still sent. */
  private void lose(Ring ring) {
    if (!ring.broken) {
      ring.broken = true;
      List<Integer> hosts = List.copyOf(ring.hosts);
      if (!hosts.isEmpty() && world.chance(LAST_TOKEN_PERCENT)) {
        ring.lastHolder = hosts.get(world.between(0, hosts.size() - 1));
      }
    }
  }

  /** Whether both Corosyncs run, and reach each other. */
  public boolean isLinked(int a, int b) {
    return world.corosync(a).up && world.corosync(b).up && linked(a, b);
  }

  private boolean linked(int a, int b) {
    return !cut.contains(new Way(a, b)) && !cut.contains(new Way(b, a));
  }

  // ---- hosts

  void started(Corosync corosync) {
    form(new TreeSet<>(Set.of(corosync.host)));
    reform(world.between(MERGE_MIN_MS, MERGE_MAX_MS));
  }

  /** Pauses the host's Corosync. */
  public void freeze(int host) {
    if (world.corosync(host).up && frozen.add(host)) {
      disturb(host);
    }
  }

  public void thaw(int host) {
    if (frozen.remove(host)) {
      thaws.merge(host, 1, Integer::sum);
      reform(world.between(DETECT_MIN_MS, DETECT_MAX_MS));
    }
  }

  /** Whether the host's ring has lost its token. */
  public boolean isBroken(int host) {
    return world.corosync(host).ring.broken;
  }

  /** How often the host's Corosync has resumed. */
  int thaws(int host) {
    return thaws.getOrDefault(host, 0);
  }

  void stopped(Corosync corosync) {
    frozen.remove(corosync.host);
    world.votes.stopped(corosync.host);
    lose(corosync.ring);
    reform(world.between(DETECT_MIN_MS, DETECT_MAX_MS));
  }

  /** The ring loses its token and re-forms, with the same hosts if they reach each other. */
  public void disturb(int host) {
    lose(world.corosync(host).ring);
    reform(world.between(DETECT_MIN_MS, DETECT_MAX_MS));
  }

  // ---- order

  void wantToken(Corosync corosync) {
    if (!corosync.tokenDue) {
      corosync.tokenDue = true;
      world.schedule.after(world.between(0, TOKEN_MS), () -> visit(corosync));
    }
  }

  private void visit(Corosync sender) {
    sender.tokenDue = false;
    Ring ring = sender.ring;
    if (!sender.up || sender.outbox.isEmpty() || (ring.broken && ring.lastHolder != sender.host)) {
      return;
    }
    if (world.votes.isWaiting(ring)) {
      return; // Corosync accepts no message until the witness has decided
    }
    if (!ring.broken && isTokenLate(ring)) {
      sender.tokenDue = true;
      world.schedule.after(ring.tokenLateUntilMs - world.schedule.nowMs(), () -> visit(sender));
      return;
    }
    ring.lastHolder = Ring.NOBODY;
    for (int i = 0; i < ITEMS_PER_VISIT && !sender.outbox.isEmpty(); i++) {
      Item item = sender.outbox.removeFirst();
      int sequence = ring.order.size();
      ring.order.add(new Ring.Entry(item, sender.host));
      world.counted();
      for (int host : ring.hosts) {
        if (host != sender.host) {
          Corosync receiver = world.corosync(host);
          world.schedule.after(
              world.between(0, FLIGHT_MS) + timesLost(sender.host, host) * ROTATION_MS,
              () -> {
                if (linked(sender.host, host)) {
                  receiver.receive(ring, sequence);
                }
              });
        }
      }
      sender.receive(ring, sequence);
    }
    if (!sender.outbox.isEmpty()) {
      wantToken(sender);
    }
  }

  /** Passes the token around the ring once, if that is due. */
  private boolean isTokenLate(Ring ring) {
    long now = world.schedule.nowMs();
    if (!losses.isEmpty() && ring.hosts.size() > 1 && now >= ring.nextRotationMs) {
      long lateMs = 0;
      int from = ring.hosts.last();
      for (int to : ring.hosts) {
        int times = timesLost(from, to);
        lateMs += (long) Math.min(times, TOKEN_ATTEMPTS) * TOKEN_RETRANSMIT_MS;
        if (times >= TOKEN_ATTEMPTS) {
          lose(ring);
          reform(world.between(DETECT_MIN_MS, DETECT_MAX_MS));
        }
        from = to;
      }
      ring.tokenLateUntilMs = now + lateMs;
      ring.nextRotationMs = ring.tokenLateUntilMs + ROTATION_MS;
    }
    return now < ring.tokenLateUntilMs;
  }

  // ---- membership

  private void reform(int delayMs) {
    world.schedule.after(delayMs, this::reform);
  }

  /**
   * Each cut link has its own timer, and a partition of a large cluster cuts hundreds. Corosync
   * cannot form a ring every millisecond, so there the timers that follow closely are served
   * together.
   */
  private void reform() {
    if (world.hosts().size() <= World.DRAWN_HOSTS_MAX) {
      formRings();
    } else if (!gathering) {
      gathering = true;
      world.schedule.after(
          MERGE_MIN_MS,
          () -> {
            gathering = false;
            formRings();
          });
    }
  }

  private void formRings() {
    for (SortedSet<Integer> together : cliques()) {
      boolean same =
          together.stream().map(host -> world.corosync(host).ring).distinct().count() == 1
              && world.corosync(together.first()).ring.hosts.equals(together)
              && !world.corosync(together.first()).ring.broken;
      if (!same) {
        form(together);
      }
    }
  }

  /**
   * Sets of hosts that all reach each other; chosen randomly where reachability is not transitive.
   */
  private List<SortedSet<Integer>> cliques() {
    List<SortedSet<Integer>> cliques = new ArrayList<>();
    for (int host : world.shuffledHosts()) {
      if (!world.corosync(host).up || frozen.contains(host)) {
        continue;
      }
      SortedSet<Integer> home = null;
      for (SortedSet<Integer> clique : cliques) {
        if (home == null && clique.stream().allMatch(other -> linked(host, other))) {
          home = clique;
        }
      }
      if (home == null) {
        home = new TreeSet<>();
        cliques.add(home);
      }
      home.add(host);
    }
    return cliques;
  }

  private void form(SortedSet<Integer> hosts) {
    Ring next = new Ring(++rings, hosts);
    world.trace(() -> "a new " + next);
    Map<Ring, SortedSet<Integer>> movers = new LinkedHashMap<>();
    for (int host : hosts) {
      movers.computeIfAbsent(world.corosync(host).ring, old -> new TreeSet<>()).add(host);
    }
    movers.forEach(this::deliverTails);
    Map<Group, SortedSet<Member>> all = new LinkedHashMap<>();
    movers.forEach((old, survivors) -> {
      for (Group group : Group.values()) {
        for (int host : survivors) {
          world.corosync(host).keepOnly(group, survivors);
        }
        all.computeIfAbsent(group, g -> new TreeSet<>())
            .addAll(world.corosync(survivors.first()).members(group));
      }
      old.broken = true;
      old.lastHolder = Ring.NOBODY;
    });
    boolean together = world.chance(50);
    for (int host : hosts) {
      Corosync corosync = world.corosync(host);
      corosync.enter(next);
      all.forEach((group, members) -> corosync.add(group, members, together));
      if (!corosync.outbox.isEmpty()) {
        wantToken(corosync);
      }
    }
    world.votes.formed(next);
  }

  private void deliverTails(Ring old, SortedSet<Integer> survivors) {
    BitSet together = new BitSet();
    survivors.forEach(host -> together.or(world.corosync(host).received()));
    survivors.forEach(host -> world.corosync(host).deliverTail(together, survivors));
  }
}
