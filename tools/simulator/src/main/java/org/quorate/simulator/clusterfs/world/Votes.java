package org.quorate.simulator.clusterfs.world;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.DeviceLink;

/**
 * Votequorum. Each host has one vote, and a witness (qdevice) votes for at most one ring: the one
 * with the most hosts that reach it, then the one with the lowest host. It has one vote with an
 * even number of hosts (ffsplit), otherwise enough to keep a single host quorate (lms).
 *
 * <p>A new ring that needs the witness usually waits for its decision, so the survivors see no loss
 * of quorum. Before the witness votes for a ring, it refuses every other ring that reaches it.
 */
public final class Votes {
  /** The witness waits for heartbeats before it gives its vote to others. */
  private static final int WITNESS_MIN_MS = 50;

  private static final int WITNESS_MAX_MS = 2500;

  private static final int WAITS_PERCENT = 80;

  /**
   * The quorum state reported to a host.
   *
   * @param nodes the votes of each host in the ring
   * @param expected 0 if the votes cannot be read
   * @param witness votes that the witness casts for its ring
   */
  record Standing(
      boolean quorate,
      SortedMap<Integer, Integer> nodes,
      int expected,
      int configured,
      int witness) {
    Set<Integer> members() {
      return nodes.keySet();
    }

    org.quorate.clusterfs.Votes votes() {
      return new org.quorate.clusterfs.Votes(
          expected, expected / 2 + 1, witness, configured, nodes);
    }
  }

  private final World world;

  /** Votes of the witness; 0 without one. */
  private final int device;

  private final int usual;
  private final Map<Integer, Integer> expected = new HashMap<>();
  private final Set<Integer> withoutWitness = new HashSet<>();
  private final Set<Integer> quorateOnce = new HashSet<>();

  /** The number of each host's last ring with quorum. */
  private final Map<Integer, Integer> lastQuorate = new HashMap<>();

  /** Rings whose hosts have not been told their quorum yet. */
  private final Set<Ring> waiting = new LinkedHashSet<>();

  /** How often each host has reconnected to the witness. */
  private final Map<Integer, Integer> connections = new HashMap<>();

  private @Nullable Ring owner;

  /** Set once, by {@link #useDefaults}. */
  private boolean defaults;

  /** The hosts that last had the witness's vote; each is removed when it disconnects. */
  private final Set<Integer> active = new HashSet<>();

  /** Whether a script has taken over from votequorum and the witness; never reset. */
  private boolean dictated;

  Votes(World world, int hosts, boolean withWitness) {
    this.world = world;
    this.device = !withWitness ? 0 : hosts % 2 == 0 ? 1 : hosts - 1;
    this.usual = hosts + device;
  }

  void formed(Ring ring) {
    int most = expected(ring);
    int present = ring.hosts.size();
    ring.hosts.forEach(host -> expected.put(host, Math.max(most, present)));
    if (owner != null && isOver(owner)) {
      owner = null;
    }
    waiting.removeIf(this::isOver);
    if (!dictated
        && device > 0
        && reaching(ring) == present
        && (defaults || !quorate(ring) && world.chance(WAITS_PERCENT))) {
      waiting.add(ring);
    } else {
      tell(ring);
    }
    decide();
  }

  /**
   * Leaves out what is safe but may prevent a failover. As with a working corosync-qdevice and a
   * corosync-qnetd that has not restarted, every ring waits for the witness, and a tie goes to the
   * partition that had its vote.
   */
  public void useDefaults() {
    defaults = true;
  }

  /** The host's Corosync has ended. */
  void stopped(int host) {
    active.remove(host);
  }

  private boolean winsTie(Ring ring, Ring other) {
    boolean had = ring.hosts.stream().anyMatch(active::contains);
    return defaults && had != other.hosts.stream().anyMatch(active::contains)
        ? had
        : ring.hosts.first() < other.hosts.first();
  }

  /** {@code pvecm expected}: an operator sets the expected votes. */
  public void expect(int host, int votes) {
    Ring ring = world.corosync(host).ring;
    ring.hosts.forEach(other -> expected.put(other, Math.max(votes, ring.hosts.size())));
    tell(ring);
  }

  /**
   * Reports these votes to the host, whatever its ring is. From now on, nothing else is reported.
   */
  public void dictate(int host, org.quorate.clusterfs.Votes votes) {
    boolean quorate = votes.suffice(votes.nodes().keySet());
    dictate(
        host,
        new Standing(
            quorate, votes.nodes(), votes.expected(), votes.configured(), votes.witness()));
  }

  private void dictate(int host, Standing standing) {
    dictated = true;
    world.host(host).quorum(standing);
  }

  /**
   * The host's quorum state stays as it is, and reading its votes takes until they are dictated.
   */
  public void withhold(int host) {
    Standing last = world.host(host).standing();
    dictate(host, new Standing(last.quorate(), last.nodes(), 0, last.configured(), last.witness()));
  }

  /** The votes of all hosts and the witness. */
  public int configured() {
    return usual;
  }

  /** The votes in this host's corosync.conf. */
  private int configured(int host) {
    return world.host(host).nodeList().hosts().size() + device;
  }

  private int expected(int host) {
    return expected.getOrDefault(host, configured(host));
  }

  /** The highest that one of its hosts expects. */
  private int expected(Ring ring) {
    return ring.hosts.stream().mapToInt(this::expected).max().orElse(0);
  }

  /** The host has another corosync.conf, so its ring counts the expected votes again. */
  void reloaded(int host) {
    Ring ring = world.corosync(host).ring;
    expected.remove(host);
    if (world.corosync(host).up) {
      ring.hosts.stream()
          .filter(other -> world.corosync(other).ring == ring)
          .forEach(expected::remove);
      tell(ring);
    }
  }

  /** The votes that the witness casts for this host's ring; 0 if a host of it has lost it. */
  public int witnessOf(int host) {
    Ring ring = world.corosync(host).ring;
    return reaching(ring) == ring.hosts.size() ? castFor(ring) : 0;
  }

  /** The votes that the witness casts for this host's ring, even if a host of it has lost it. */
  public int castOn(int host) {
    return castFor(world.corosync(host).ring);
  }

  /** Whether this host expects fewer than are configured. */
  public boolean areLowered(int host) {
    return expected(host) < configured(host);
  }

  /** Restores the configured expected votes. */
  public void expectAll() {
    expected.clear();
    world.rings().forEach(this::tell);
  }

  /** The host does not reach the witness any more. */
  public void loseWitness(int host) {
    withoutWitness.add(host);
    active.remove(host);
    Ring ring = world.corosync(host).ring;
    if (waiting.contains(ring)) {
      tell(ring);
    }
    decide();
  }

  public void findWitness(int host) {
    if (withoutWitness.remove(host)) {
      connections.merge(host, 1, Integer::sum);
      world.host(host).process().ifPresent(Engine::votesChanged);
    }
    decide();
  }

  /** The host's connection to the witness, which casts these votes on it. */
  DeviceLink link(int host, int cast) {
    if (device == 0) {
      return new DeviceLink.NoDevice();
    }
    int paused = world.totem.thaws(host);
    return cast == 0 || withoutWitness.contains(host)
        ? new DeviceLink.Down(paused)
        : world.brokenRules.link(
            new DeviceLink.Up("#" + connections.getOrDefault(host, 0), paused));
  }

  /** Whether no host is in the ring any more, or only hosts that do not know that it has ended. */
  private boolean isOver(Ring ring) {
    return world.rings().stream().noneMatch(ring::equals)
        || ring.hosts.stream().anyMatch(host -> world.corosync(host).ring != ring);
  }

  private void decide() {
    if (device > 0) {
      world.schedule.after(world.between(WITNESS_MIN_MS, WITNESS_MAX_MS), this::give);
    }
  }

  private void give() {
    Ring best = null;
    long bestHosts = 0;
    for (Ring ring : world.rings()) {
      long hosts = reaching(ring);
      if (hosts > 0 && isOver(ring)) {
        return; // the hosts' reports contradict each other until the next ring forms
      }
      if (hosts > bestHosts || best != null && hosts == bestHosts && winsTie(ring, best)) {
        best = ring;
        bestHosts = hosts;
      }
    }
    for (Ring ring : List.copyOf(waiting)) {
      if (ring != best) {
        tell(ring);
      }
    }
    Ring before = owner;
    if (best == before) {
      return;
    }
    if (before != null) {
      owner = null;
      tell(before);
      decide();
    } else if (best != null) {
      owner = best;
      active.clear();
      active.addAll(best.hosts);
      active.removeAll(withoutWitness);
      tell(best);
    }
  }

  private long reaching(Ring ring) {
    return ring.hosts.stream()
        .filter(host -> !withoutWitness.contains(host) && world.corosync(host).ring == ring)
        .count();
  }

  boolean quorate(Ring ring) {
    int all = expected(ring);
    int here = ring.hosts.size() + castFor(ring);
    return here >= all / 2 + 1;
  }

  private int castFor(Ring ring) {
    return ring.equals(owner) ? device : 0;
  }

  /** Whether the ring waits for the witness's decision. */
  boolean isWaiting(Ring ring) {
    return waiting.contains(ring);
  }

  /** Whether a ring had quorum at some time. */
  public boolean wasQuorate(int ring) {
    return quorateOnce.contains(ring);
  }

  /** Whether the host has been in a ring with quorum, from this ring on. */
  public boolean hadQuorumSince(int host, int ring) {
    return lastQuorate.getOrDefault(host, -1) >= ring;
  }

  private void tell(Ring ring) {
    if (waiting.remove(ring)) {
      ring.hosts.forEach(host -> world.totem.wantToken(world.corosync(host)));
    }
    if (ring.hosts.isEmpty() || dictated) {
      return;
    }
    if (quorate(ring)) {
      quorateOnce.add(ring.number);
      ring.hosts.forEach(host -> lastQuorate.merge(host, ring.number, Math::max));
    }
    for (int host : ring.hosts) {
      if (world.corosync(host).ring == ring) {
        world.host(host).quorum(standing(ring, host));
      }
    }
  }

  private Standing standing(Ring ring, int host) {
    SortedMap<Integer, Integer> nodes = new TreeMap<>();
    ring.hosts.forEach(member -> nodes.put(member, 1));
    return new Standing(quorate(ring), nodes, expected(ring), configured(host), castFor(ring));
  }
}
