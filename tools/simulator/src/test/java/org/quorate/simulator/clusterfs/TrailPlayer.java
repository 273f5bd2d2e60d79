package org.quorate.simulator.clusterfs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.quorate.clusterfs.DeviceLink;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Input;
import org.quorate.clusterfs.TreeOperation;
import org.quorate.clusterfs.Votes;
import org.quorate.clusterfs.epoch.Rules;
import org.quorate.clusterfs.wire.EpochMessage;
import org.quorate.simulator.clusterfs.Trail.Round;
import org.quorate.simulator.clusterfs.Trail.Step;
import org.quorate.simulator.clusterfs.world.BrokenRules;
import org.quorate.simulator.clusterfs.world.Engine;
import org.quorate.simulator.clusterfs.world.Request;
import org.quorate.simulator.clusterfs.world.Witnesses;
import org.quorate.simulator.clusterfs.world.World;

/**
 * Plays a {@link Trail} to the real machines. The trail decides only what surrounds them: rings,
 * votes, crashes, and how many messages reach a host before its ring breaks. Whether an epoch opens
 * or a change is acknowledged is up to the machines.
 */
final class TrailPlayer {
  /** Enough for a new ring, a late report of the votes, a recount, or an exclusion. */
  private static final long STEP_MS = 15_000;

  /** Enough for a late quorum notification, and a late report of the votes after it. */
  private static final long VOTES_MS = 5_100;

  /** Enough for a few transactions, and shorter than a process usually needs to rejoin. */
  private static final long STORE_MS = 60;

  private final Trail trail;
  private final World world;
  private final SortedSet<Integer> all = new TreeSet<>();

  /** The files that were created under the configured votes; only grows. */
  private final List<String> acknowledged = new ArrayList<>();

  /** The members of the last round. */
  private SortedSet<Integer> members = all;

  /** The hosts that may receive an OPEN; set by each round. */
  private Set<Integer> entering;

  /** The ring of which a host receives no further message. */
  private final Map<Integer, Integer> deafIn = new HashMap<>();

  /** The hosts whose process crashes before the next round. */
  private Set<Integer> crashing = Set.of();

  /** Whether {@link Trail#removedVotes} are gone; set after the first epoch. */
  private boolean removed;

  private TrailPlayer(Trail trail, BrokenRules broken, long seed) {
    this.trail = trail;
    IntStream.rangeClosed(1, trail.hosts()).forEach(all::add);
    this.entering = all;
    World.Shape shape = new World.Shape(trail.hosts(), trail.deviceVotes() > 0);
    this.world = new World(shape, seed, new Delivery(broken), new Unwatched(), null);
  }

  /** The acknowledged files that a host lacks after the trail, when all have merged. */
  static List<String> lostFiles(Trail trail, BrokenRules broken, long seed) {
    return new TrailPlayer(trail, broken, seed).play();
  }

  private List<String> play() {
    merge();
    removed = true;
    for (Round round : trail.rounds().subList(0, trail.rounds().size() - 1)) {
      Set<Integer> previous = members;
      boolean open = play(round, round.hosts(Step.ENTER));
      if (open && round.has(Step.UNTRACKED)) {
        create("untracked", round.hosts(Step.UNTRACKED));
      }
      if (open && round.has(Step.CHANGE) && create("tracked", round.hosts(Step.CHANGE))) {
        acknowledged.add("tracked");
      }
      if (round.has(Step.REGAIN)) {
        regain(round, previous);
      }
    }
    finish(trail.rounds().getLast());
    merge();
    return acknowledged.stream().filter(this::isLost).toList();
  }

  /**
   * The model stops as soon as a second history can begin. It gets more changes than the first, so
   * that the merge has to discard acknowledged ones, whichever epoch has the higher number.
   */
  private void finish(Round last) {
    SortedSet<Integer> hosts = last.hosts(Step.ROUND);
    if (play(last, hosts)) {
      for (String file : List.of("rival1", "rival2")) {
        if (create(file, hosts) && !last.has(Step.LOWER)) {
          acknowledged.add(file);
        }
      }
    }
  }

  private boolean isLost(String file) {
    return all.stream().anyMatch(host -> world.host(host).disk().rows().file(file).isEmpty());
  }

  private void merge() {
    entering = all;
    all.forEach(host -> world.host(host).pauseProcess(false));
    world.totem.joinAll();
    all.forEach(world.totem::disturb);
    all.forEach(host -> world.votes.dictate(host, votes(all, configured(), trail.deviceVotes())));
    await(2 * STEP_MS, () -> false);
    assertThat(all)
        .as("hosts after a merge")
        .allMatch(host -> epoch(host) != 0 && groupSize(host) == all.size());
  }

  /** Returns whether these members have entered a new epoch. */
  private boolean play(Round round, Set<Integer> enter) {
    if (round.has(Step.ADOPT)) {
      // A member takes the leader's history only if their trees differ.
      create("untracked", members);
    }
    if (round.has(Step.REJOIN)) {
      entering = Set.of();
      round.hosts(Step.REJOIN).forEach(host -> world.host(host).disconnect(Group.DCDB));
      await(STORE_MS, () -> false);
    }
    Map<Integer, Long> before = new HashMap<>();
    enter.forEach(host -> before.put(host, epoch(host)));
    entering = enter;
    if (round.has(Step.LEAVE) || round.has(Step.EXCLUDE)) {
      report(round);
      await(VOTES_MS, () -> false);
      depart(round);
    } else {
      if (round.hosts(Step.ROUND).equals(members)) {
        partition(
            Set.of(), round.hosts(Step.REGAIN)); // only another membership begins another round
      }
      partition(round.hosts(Step.ROUND), round.hosts(Step.REGAIN));
      if (!round.has(Step.ADOPT)) {
        report(round);
      }
    }
    members = round.hosts(Step.ROUND);
    crashing = round.hosts(Step.RESTART);
    boolean open =
        await(
            enter.isEmpty() ? VOTES_MS : STEP_MS,
            () ->
                !enter.isEmpty()
                    && enter.stream()
                        .allMatch(host -> epoch(host) != 0 && epoch(host) != before.get(host)));
    await(STORE_MS, () -> false);
    return open;
  }

  /**
   * These hosts form a ring, and each other host is alone; nobody learns the votes yet.
   *
   * @param late hosts that stay in their broken ring until the next partition
   */
  private void partition(Set<Integer> ring, Set<Integer> late) {
    all.forEach(world.votes::withhold);
    all.forEach(world.totem::thaw);
    late.forEach(world.totem::freeze);
    for (int from : all) {
      for (int to : all) {
        if (ring.contains(from) && ring.contains(to)) {
          world.totem.join(from, to);
        } else if (from != to) {
          world.totem.cut(from, to);
        }
      }
    }
    crashing.forEach(host -> world.host(host).killProcess());
    all.forEach(host -> world.host(host).pauseProcess(false));
    await(
        STEP_MS,
        () ->
            all.stream()
                .filter(host -> !late.contains(host))
                .allMatch(host ->
                    !world.totem.isBroken(host)
                        && groupSize(host) == (ring.contains(host) ? ring.size() : 1)));
  }

  /** The ring stays, and the group shrinks. */
  private void depart(Round round) {
    crashing.forEach(host -> world.host(host).killProcess());
    round.hosts(Step.LEAVE).forEach(host -> world.host(host).disconnect(Group.DCDB));
    for (int host : round.hosts(Step.EXCLUDE)) {
      world.host(host).pauseProcess(true);
      deafIn.put(host, world.host(host).ring());
    }
  }

  private void report(Round round) {
    Set<Integer> counted = round.hosts(round.has(Step.VOTE) ? Step.VOTE : Step.ROUND);
    if (round.has(Step.VOTE)) {
      Set<Integer> others = new HashSet<>(all);
      others.removeAll(counted);
      for (int host : others) {
        if (round.hosts(Step.PAUSE).contains(host)) {
          reconnectAfterPause(host);
        } else {
          world.votes.dictate(host, votes(Set.of(host), configured(), 0));
        }
      }
      await(VOTES_MS, () -> false);
    }
    int expected = round.has(Step.LOWER) ? votesOf(counted) : configured();
    Votes votes = votes(counted, expected, round.has(Step.VOTE) ? trail.deviceVotes() : 0);
    round.hosts(Step.ROUND).forEach(host -> world.votes.dictate(host, votes));
  }

  /** Hosts that were refused receive an outdated count, with all members of their epoch. */
  private void regain(Round round, Set<Integer> counted) {
    int expected = round.has(Step.EXPECT) ? votesOf(round.hosts(Step.EXPECT)) : configured();
    round
        .hosts(Step.REGAIN)
        .forEach(host -> world.votes.dictate(host, votes(counted, expected, 0)));
    await(VOTES_MS, () -> false);
  }

  private void reconnectAfterPause(int host) {
    world.totem.freeze(host);
    world.votes.loseWitness(host);
    world.votes.findWitness(host);
    world.totem.thaw(host);
  }

  /** Returns whether the file was acknowledged. */
  private boolean create(String file, SortedSet<Integer> holders) {
    entering.stream()
        .filter(host -> !holders.contains(host))
        .forEach(host -> deafIn.put(host, world.host(host).ring()));
    Request request = world.request(holders.first(), new TreeOperation.Create(file), _ -> {});
    return await(STEP_MS, () -> request.answer().isPresent())
        && request.answer().orElseThrow() == Request.Answer.DONE;
  }

  private Votes votes(Set<Integer> counted, int expected, int witness) {
    SortedMap<Integer, Integer> nodes = new TreeMap<>();
    counted.forEach(host -> nodes.put(host, votesOf(Set.of(host))));
    return new Votes(expected, expected / 2 + 1, witness, configured(), nodes);
  }

  private int votesOf(Set<Integer> hosts) {
    return hosts.stream().mapToInt(host -> host == 1 ? trail.firstVotes() : 1).sum();
  }

  private int configured() {
    return votesOf(all) + trail.deviceVotes() + (removed ? 0 : trail.removedVotes());
  }

  /** The host's open epoch; 0 without one. */
  private long epoch(int host) {
    return world
        .host(host)
        .process()
        .map(process -> process.machine().view().info().durability().epoch())
        .orElse(0L);
  }

  private int groupSize(int host) {
    return world
        .host(host)
        .process()
        .map(process -> process.configuration().members().size())
        .orElse(0);
  }

  private boolean await(long limitMs, BooleanSupplier done) {
    long untilMs = world.schedule.nowMs() + limitMs;
    while (!done.getAsBoolean()) {
      if (!world.schedule.next(untilMs)) {
        return false;
      }
    }
    return true;
  }

  /** Ends a host's deliveries where the trail says so, and passes on the rules that it breaks. */
  private final class Delivery implements BrokenRules {
    private final BrokenRules broken;

    Delivery(BrokenRules broken) {
      this.broken = broken;
    }

    @Override
    public boolean carries(int host, Group group, byte[] message) {
      int ring = world.host(host).ring();
      if (group == Group.DCDB
          && !entering.contains(host)
          && isKind(message, EpochMessage.Kind.OPEN)) {
        deafIn.put(host, ring);
      }
      return deafIn.getOrDefault(host, 0) != ring && broken.carries(host, group, message);
    }

    @Override
    public Rules rules() {
      return broken.rules();
    }

    @Override
    public boolean quorate(boolean really) {
      return broken.quorate(really);
    }

    @Override
    public DeviceLink link(DeviceLink really) {
      return broken.link(really);
    }
  }

  static boolean isKind(byte[] message, EpochMessage.Kind kind) {
    return EpochMessage.parse(message).filter(said -> said.kind() == kind).isPresent();
  }

  private static final class Unwatched implements Witnesses {
    @Override
    public void changed(Engine process, Input cause) {}

    @Override
    public void answered(Engine process, Request request, Request.Answer answer) {}
  }
}
