package org.quorate.simulator.ha.world;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.LockName;
import org.quorate.ha.hold.OwnerStamp;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Corosync and the replicated tree: links, memberships, and writes that are totally ordered within
 * a membership. Only a quorate membership writes. When memberships merge, all nodes adopt the tree
 * of the latest quorate one.
 */
final class IdealCluster implements Cluster {
  /**
   * The time from a failure to a new membership: the token timeout of 1000 ms with its coefficient,
   * then consensus.
   */
  private static final int LOSS_MIN_MS = 1900;

  private static final int LOSS_MAX_MS = 2600;

  /** A write times out after this long, with an unknown outcome. */
  private static final long WRITE_TIMEOUT_MS = HaProcess.FILE_LIMIT_MS;

  private static final int DELIVERY_MAX_MS = 15;

  private record Link(NodeName from, NodeName to) {}

  private record Waiting(NodeName sender, Consumer<Boolean> answer) {}

  private final World world;
  private final Set<Link> cut = new HashSet<>();

  private final QuorumDevice device;
  private final Map<Long, Waiting> waiting = new TreeMap<>();
  private final Set<Long> told = new HashSet<>();
  private final List<Ring.Message> held = new ArrayList<>();

  /** The ring of each node that has one. */
  private final Map<SimNode, Ring> rings = new HashMap<>();

  /** How many messages of its ring each node has delivered. */
  private final Map<SimNode, Integer> delivered = new HashMap<>();

  /** The commands that the last quorate ring executed, by the tree version before their round. */
  private final SortedMap<Long, List<Line>> executed = new TreeMap<>();

  private long ringId;

  /** The latest membership with quorum; null before the first. */
  private @Nullable Ring quorate;

  private long messageNumber;

  /** When power or links last changed. */
  private long changedMs;

  IdealCluster(World world) {
    this.world = world;
    this.device = new QuorumDevice(world);
  }

  @Override
  public void cut(NodeName from, NodeName to) {
    cut.add(new Link(from, to));
    changed();
  }

  @Override
  public void join(NodeName from, NodeName to) {
    cut.remove(new Link(from, to));
    changed();
  }

  @Override
  public void cutFromWitness(NodeName node) {
    device.cut(node);
    changed();
  }

  @Override
  public void joinWitness(NodeName node) {
    device.join(node);
    changed();
  }

  @Override
  public void joinAll() {
    cut.clear();
    device.joinAll();
    changed();
  }

  @Override
  public void powerChanged(SimNode node) {
    rings.remove(node);
    changed();
  }

  @Override
  public Access access(SimNode node) {
    return Access.ANSWERED;
  }

  /** Nothing but a move changes a configuration here. */
  @Override
  public Optional<OwnerStamp> stamp(SimNode node, ServiceId guest) {
    return Optional.ofNullable(node.tree.services().get(guest))
        .filter(config -> config.home().equals(node.name))
        .map(_ -> new OwnerStamp(0, node.tree.moves().getOrDefault(guest, 0L), false, 0));
  }

  @Override
  public boolean isComplete(SimNode node) {
    return world.checksLocks();
  }

  @Override
  public boolean hasExpired(SimNode asking, LockName lock) {
    return asking.expired(lock);
  }

  @Override
  public boolean mayStall() {
    return false;
  }

  /** Power or links changed: a new membership forms when the token is missed. */
  private void changed() {
    changedMs = world.schedule.nowMs();
    device.listen();
    world.schedule.after(world.between(LOSS_MIN_MS, LOSS_MAX_MS), this::form);
  }

  @Override
  public List<SimNode> majority() {
    for (SimNode node : world.nodes()) {
      Ring ring = rings.get(node);
      if (ring != null && (ring.quorate() || isMajority(ring.members().size()))) {
        return ring.members().stream().map(world::node).toList();
      }
    }
    return List.of();
  }

  @Override
  public boolean isLinked(SimNode a, SimNode b) {
    return a.on()
        && b.on()
        && !cut.contains(new Link(a.name, b.name))
        && !cut.contains(new Link(b.name, a.name));
  }

  private void form() {
    long waitMs = device.waitMs();
    if (waitMs > 0) {
      world.schedule.after(waitMs, this::form);
      return;
    }
    List<Set<SimNode>> groups = new ArrayList<>();
    for (SimNode node : world.nodes()) {
      if (node.on()) {
        Set<SimNode> found = null;
        for (Set<SimNode> group : groups) {
          if (found == null && group.stream().allMatch(other -> isLinked(node, other))) {
            found = group;
          }
        }
        if (found == null) {
          found = new LinkedHashSet<>();
          groups.add(found);
        }
        found.add(node);
      }
    }
    Set<SimNode> witnessed = device.sideWith(groups);
    for (Set<SimNode> group : groups) {
      formOne(
          group,
          isQuorate(group, group.equals(witnessed))
              && (world.brokenRules.witnessSidesWithAll()
                  || !world.brokenRules.mayHaveMissed(mayHaveMissed(group))));
    }
    List<Ring.Message> again = List.copyOf(held);
    held.clear();
    again.forEach(this::send);
  }

  private boolean isQuorate(Set<SimNode> group, boolean witnessed) {
    boolean sides = witnessed || world.brokenRules.witnessSidesWithAll();
    boolean held = device.votes() > 0 && !sides && !world.brokenRules.goesOnWithoutWitness();
    return !held && isMajority(group.size() + (sides ? device.votes() : 0));
  }

  /** Counts the votes of the nodes and the witness. */
  private boolean isMajority(int votes) {
    return 2 * votes > world.nodes().size() + device.votes();
  }

  /**
   * The witness stores no data. Nodes that need its vote for a majority continue only if they
   * stayed in the last quorate membership throughout, or together with all its members
   * (docs/internals/design/0006).
   */
  private boolean mayHaveMissed(Set<SimNode> group) {
    if (isMajority(group.size())) {
      return false;
    }
    boolean without =
        group.stream().noneMatch(node -> rings.get(node) != null && rings.get(node) == quorate);
    long known = group.stream().mapToLong(node -> node.quorateRing).max().orElse(0);
    Set<NodeName> names = group.stream().map(node -> node.name).collect(Collectors.toSet());
    return without
        && !(quorate != null && quorate.id() == known && names.containsAll(quorate.members()));
  }

  private void formOne(Set<SimNode> group, boolean quorate) {
    Set<NodeName> names = new TreeSet<>();
    group.forEach(node -> names.add(node.name));
    boolean same =
        group.stream()
            .allMatch(node ->
                rings.get(node) instanceof Ring its
                    && its.quorate() == quorate
                    && its.members().equals(names)
                    && its == rings.get(group.iterator().next()));
    if (same) {
      return;
    }
    group.forEach(node -> flush(node, group));
    long formingMs = Math.max(0, world.schedule.nowMs() - changedMs - LOSS_MAX_MS);
    Ring ring = Ring.of(++ringId, names, quorate, world.brokenRules.formingMs(formingMs));
    SimNode newest = null;
    for (SimNode node : group) {
      if (newest == null
          || node.quorateRing > newest.quorateRing
          || (node.quorateRing == newest.quorateRing
              && node.tree.version() > newest.tree.version())) {
        newest = node;
      }
    }
    if (newest == null) {
      return;
    }
    Tree tree = newest.tree;
    if (ring.quorate()) {
      this.quorate = ring;
      discardRoundsAfter(tree);
    }
    Set<NodeName> all = world.nodes().stream().map(node -> node.name).collect(Collectors.toSet());
    Membership membership =
        new Membership(
            ring.id(),
            all,
            ring.members(),
            ring.members(),
            quorate,
            true,
            quorate ? ring.id() : 0,
            ring.formingMs());
    long quorateRing = ring.quorate() ? ring.id() : newest.quorateRing;
    world.witnesses.stirred();
    world.tell(() -> "membership " + names + (ring.quorate() ? " quorate" : " without quorum"));
    for (SimNode node : group) {
      rings.put(node, ring);
      delivered.put(node, 0);
      node.enter(membership);
      node.quorateRing = quorateRing;
      node.setTree(tree);
    }
    group.forEach(SimNode::membershipChanged);
  }

  private void discardRoundsAfter(Tree kept) {
    for (List<Line> orders : executed.tailMap(kept.version()).values()) {
      world.tell(() -> "no member has the round that executed " + orders);
      world.witnesses.discarded(orders);
    }
    executed.clear();
  }

  /** Members that survive together deliver the same messages of the old membership. */
  private void flush(SimNode node, Set<SimNode> group) {
    Ring old = rings.get(node);
    if (old != null) {
      int furthest =
          group.stream()
              .filter(n -> rings.get(n) == old)
              .mapToInt(n -> delivered.getOrDefault(n, 0))
              .max()
              .orElse(0);
      deliver(node, old, furthest);
    }
  }

  @Override
  public void write(SimNode sender, Tree.Write write, Consumer<Boolean> answer) {
    long number = ++messageNumber;
    waiting.put(number, new Waiting(sender.name, answer));
    world.schedule.after(WRITE_TIMEOUT_MS, () -> answer(number, false));
    send(new Ring.Message(sender.name, write, number));
  }

  private void send(Ring.Message message) {
    SimNode sender = world.node(message.sender());
    Ring ring = rings.get(sender);
    if (!waiting.containsKey(message.number()) || !sender.on()) {
      return;
    }
    if (ring == null || !ring.quorate()) {
      answer(message.number(), false);
      return;
    }
    List<SimNode> members = ring.members().stream().map(world::node).toList();
    boolean whole =
        members.stream()
            .allMatch(a ->
                members.stream().allMatch(b -> a == b || isLinked(a, b) && rings.get(b) == ring));
    if (!whole) {
      held.add(message); // the token is lost, so the write waits for the next membership
      return;
    }
    ring.row().add(message);
    int upTo = ring.row().size();
    for (SimNode member : members) {
      world.schedule.after(
          world.between(1, DELIVERY_MAX_MS),
          () -> {
            if (member.on() && rings.get(member) == ring) {
              deliver(member, ring, upTo);
            }
          });
    }
  }

  private void deliver(SimNode node, Ring ring, int upTo) {
    while (delivered.getOrDefault(node, 0) < upTo) {
      Ring.Message message = ring.row().get(delivered.merge(node, 1, Integer::sum) - 1);
      Tree after = node.tree.after(message.write());
      if (after != null) {
        tell(message, node.tree);
        node.setTree(after);
      }
      if (message.sender().equals(node.name)) {
        answer(message.number(), after != null);
      }
    }
  }

  /** Once for each write, when the first node has it. */
  private void tell(Ring.Message message, Tree before) {
    switch (message.write().change()) {
      case Tree.Write.MoveConfig move when told.add(message.number()) -> {
        world.applied(message.sender(), move, before.holder(LockName.MANAGER));
        world.configMoved(move);
      }
      case Tree.Write.SetManagerStatus round when told.add(message.number()) -> {
        world.applied(message.sender(), round, before.holder(LockName.MANAGER));
        world.managed(message.sender(), before.managerStatus(), round);
        if (!round.orders().isEmpty()) {
          executed.put(before.version(), round.orders());
        }
      }
      default -> {}
    }
  }

  private void answer(long number, boolean done) {
    @Nullable Waiting one = waiting.remove(number);
    if (one != null) {
      one.answer().accept(done);
    }
  }
}
