package org.quorate.simulator.cluster.world;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongBinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.ClusterInfo;
import org.quorate.clusterfs.EntryVersion;
import org.quorate.clusterfs.FileChange;
import org.quorate.clusterfs.Input;
import org.quorate.clusterfs.LockHolder;
import org.quorate.clusterfs.TreeOperation;
import org.quorate.clusterfs.View;
import org.quorate.ha.LockName;
import org.quorate.ha.hold.OwnerStamp;
import org.quorate.ha.locks.ClusterLocks;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.clusterfs.invariant.Invariant;
import org.quorate.simulator.clusterfs.world.BrokenRules;
import org.quorate.simulator.clusterfs.world.Engine;
import org.quorate.simulator.clusterfs.world.Host;
import org.quorate.simulator.clusterfs.world.Request;
import org.quorate.simulator.clusterfs.world.Witnesses;
import org.quorate.simulator.ha.world.Cluster;
import org.quorate.simulator.ha.world.Membership;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.Tree;
import org.quorate.simulator.ha.world.World;
import org.quorate.tree.batch.Steps;

/** Gives the HA world the real cluster file system: each node is also a host of that simulator. */
public final class RealCluster implements Cluster {
  /** The limit of the HA daemon's writes: {@code tree.Tree.LIMIT}. */
  private static final long WRITE_LIMIT_MS = 10_000;

  /** As {@code ClusterLocks.ASK_AGAIN}. */
  private static final long ASK_AGAIN_MS = 5_000;

  private static final long RETRY_MS = 1_000;

  /**
   * How the file system and its client behave.
   *
   * @param mtime of a refreshed lock, from its last one and the wall clock
   * @param invariants of the file system, which are checked at each change of a tree
   */
  public record Rules(
      BrokenRules brokenRules, LongBinaryOperator mtime, List<Invariant> invariants) {}

  /** What a host's readers were last shown. */
  private static final class Shown {
    @Nullable Engine process;
    @Nullable ClusterInfo info;

    /** The parts of the tree that have changed since. */
    final Set<TreeFiles.Part> changed = EnumSet.noneOf(TreeFiles.Part.class);

    /** When it last asked for the removal of each lock. */
    final Map<LockName, Long> askedMs = new HashMap<>();
  }

  /** The file system's part of the world. */
  public final org.quorate.simulator.clusterfs.world.World hosts;

  private final World world;
  private final Rules rules;
  private final List<NodeName> names;
  private final List<Shown> shown;
  private final TreeFiles files;
  private final Effects effects;

  /**
   * @param tracer receives the file system's events
   */
  public RealCluster(World world, long seed, Rules rules, @Nullable Consumer<String> tracer) {
    this.world = world;
    this.rules = rules;
    this.names =
        world.nodes().stream()
            .sorted(Comparator.comparingInt(node -> node.id))
            .map(node -> node.name)
            .toList();
    this.shown = names.stream().map(_ -> new Shown()).toList();
    this.files = new TreeFiles(names, world.services());
    this.effects = new Effects(world, files, names);
    this.hosts =
        new org.quorate.simulator.clusterfs.world.World(
            world.schedule,
            new org.quorate.simulator.clusterfs.world.World.Shape(
                names.size(), world.around.witness()),
            seed,
            rules.brokenRules(),
            new Observer(),
            tracer);
    world.nodes().forEach(node -> hosts.host(node.id).useWallClock(node.clock::wallSeconds));
    hosts.votes.useDefaults();
    install();
    recover();
  }

  /** The cluster file system of a world that has the real one. */
  public static RealCluster of(World world) {
    return (RealCluster) world.cluster;
  }

  public Host host(NodeName node) {
    return hosts.host(id(node));
  }

  private int id(NodeName node) {
    return world.node(node).id;
  }

  private void install() {
    hosts.batch(
        1,
        files.installation(),
        (answer, _) -> {
          if (answer != Request.Answer.DONE) {
            world.schedule.after(RETRY_MS, this::install);
          }
        });
  }

  /** A daemon whose database has failed starts again when the disk works. */
  private void recover() {
    for (Host host : hosts.hosts()) {
      if (host.runsUnhindered()
          && host.process().orElseThrow().gaveUp()
          && !host.disk().isFailing()) {
        host.killProcess();
      }
    }
    world.schedule.after(RETRY_MS, this::recover);
  }

  @Override
  public void cut(NodeName from, NodeName to) {
    hosts.totem.cut(id(from), id(to));
  }

  @Override
  public void join(NodeName from, NodeName to) {
    hosts.totem.join(id(from), id(to));
  }

  @Override
  public void cutFromWitness(NodeName node) {
    hosts.votes.loseWitness(id(node));
  }

  @Override
  public void joinWitness(NodeName node) {
    hosts.votes.findWitness(id(node));
  }

  @Override
  public void joinAll() {
    names.forEach(this::joinWitness);
    hosts.totem.joinAll();
  }

  @Override
  public void powerChanged(SimNode node) {
    if (node.on()) {
      host(node.name).powerOn();
    } else {
      host(node.name).powerCut();
    }
  }

  @Override
  public List<SimNode> majority() {
    return world.nodes().stream()
        .filter(
            node -> view(node).filter(view -> view.info().durability().epoch() != 0).isPresent())
        .toList();
  }

  @Override
  public Access access(SimNode node) {
    Host host = hosts.host(node.id);
    if (host.process().isEmpty()) {
      return Access.FAILED;
    }
    return host.runsUnhindered() ? Access.ANSWERED : Access.BLOCKED;
  }

  @Override
  public boolean isLinked(SimNode one, SimNode other) {
    return hosts.totem.isLinked(one.id, other.id);
  }

  @Override
  public Optional<OwnerStamp> stamp(SimNode node, ServiceId guest) {
    long lockInode =
        entry(node, ClusterLocks.path(LockName.agent(node.name)))
            .filter(lock -> lock.writer() == node.id)
            .map(EntryVersion::inode)
            .orElse(0L);
    return entry(node, TreeFiles.config(guest, node.name))
        .map(file ->
            new OwnerStamp(file.inode(), file.version(), file.writer() == node.id, lockInode));
  }

  private Optional<EntryVersion> entry(SimNode node, String path) {
    return view(node).flatMap(view -> view.entryVersion(path));
  }

  @Override
  public boolean isComplete(SimNode node) {
    return view(node).filter(view -> view.info().continuity().strong()).isPresent();
  }

  @Override
  public boolean hasExpired(SimNode asking, LockName lock) {
    Map<LockName, Long> askedMs = shown.get(asking.id - 1).askedMs;
    long nowMs = world.schedule.nowMs();
    if (nowMs - askedMs.getOrDefault(lock, 0L) >= ASK_AGAIN_MS) {
      askedMs.put(lock, nowMs);
      request(asking, new TreeOperation.SetTimes(ClusterLocks.path(lock), 0), _ -> {});
    }
    return false;
  }

  @Override
  public boolean mayStall() {
    return true;
  }

  @Override
  public void write(SimNode sender, Tree.Write write, Consumer<Boolean> answer) {
    Deque<Consumer<Boolean>> caller = new ArrayDeque<>(List.of(answer));
    Consumer<Boolean> once =
        done -> Optional.ofNullable(caller.poll()).ifPresent(first -> first.accept(done));
    boolean migration = write instanceof Tree.Write.MoveConfig move && !move.recovery();
    if (!migration) { // the API waits as long as the mount would
      world.schedule.after(WRITE_LIMIT_MS, () -> once.accept(false));
    }
    switch (write) {
      case Tree.Write.TakeLock(LockName lock, NodeName by)
          when !sender.knows().holder(lock).equals(Optional.of(by)) ->
          request(sender, new TreeOperation.Mkdir(ClusterLocks.path(lock)), once);
      case Tree.Write.TakeLock take -> refresh(sender, take.lock(), once);
      case Tree.Write.RefreshLock refresh -> refresh(sender, refresh.lock(), once);
      case Tree.Write.BreakLock(LockName lock, long digest) ->
          hosts.breakLock(
              sender.id,
              ClusterLocks.path(lock),
              files.digest(digest),
              (how, removed) -> once.accept(how == Request.Answer.DONE && removed == 1));
      case Tree.Write.AppendCommand _ ->
          request(
              sender,
              new TreeOperation.Create(TreeFiles.COMMANDS),
              _ ->
                  request(
                      sender,
                      new TreeOperation.Append(TreeFiles.COMMANDS, files.content(write)),
                      once));
      default -> batch(sender, write, once);
    }
  }

  private void refresh(SimNode sender, LockName lock, Consumer<Boolean> answer) {
    String path = ClusterLocks.path(lock);
    long last =
        view(sender)
            .flatMap(view -> view.lockHolder(path))
            .map(LockHolder::mtimeSeconds)
            .orElse(0L);
    request(
        sender,
        new TreeOperation.SetTimes(
            path, rules.mtime().applyAsLong(last, sender.clock.wallSeconds())),
        answer);
  }

  private void request(SimNode sender, TreeOperation operation, Consumer<Boolean> answer) {
    hosts.request(sender.id, operation, how -> answer.accept(how == Request.Answer.DONE));
  }

  private void batch(SimNode sender, Tree.Write write, Consumer<Boolean> answer) {
    Tree.Write change = write.change();
    Steps steps = files.batch(write);
    effects.sent(sender.name, change);
    hosts.batch(
        sender.id,
        steps,
        (how, count) -> {
          boolean done = how == Request.Answer.DONE && count == steps.list().size();
          if (done) {
            effects.acknowledged(change);
          }
          answer.accept(done);
        });
  }

  private Optional<View> view(SimNode node) {
    return hosts.host(node.id).process().map(process -> process.machine().view());
  }

  private Membership membership(ClusterInfo info) {
    long id =
        info.nodes().stream()
            .filter(ClusterInfo.Node::member)
            .mapToLong(node -> 1L << node.nodeid())
            .sum();
    return new Membership(
        id,
        names(info, _ -> true),
        names(info, ClusterInfo.Node::member),
        names(info, ClusterInfo.Node::online),
        info.quorate(),
        info.synced(),
        info.durability().epoch(),
        info.continuity().formingMs());
  }

  private Set<NodeName> names(ClusterInfo info, Predicate<ClusterInfo.Node> which) {
    return info.nodes().stream()
        .filter(which)
        .map(node -> names.get(node.nodeid() - 1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Passes on to each node what its cluster file system shows. */
  private final class Observer implements Witnesses {
    @Override
    public void changed(Engine process, Input cause) {
      rules.invariants().forEach(invariant -> invariant.changed(hosts, process, cause));
    }

    @Override
    public void answered(Engine process, Request request, Request.Answer answer) {}

    @Override
    public void applied(Engine process, FileChange change) {
      shown.get(process.host().id - 1).changed.add(TreeFiles.Part.of(change.path()));
      effects.applied(process.host().id, change);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the machine replaces its info when that changes
    public void published(Host host) {
      SimNode node = world.node(names.get(host.id - 1));
      Shown last = shown.get(host.id - 1);
      Engine process = host.process().orElse(null);
      if (process == null) {
        node.see(null);
        return;
      }
      View view = process.machine().view();
      if (process != last.process) {
        last.process = process;
        last.changed.addAll(EnumSet.allOf(TreeFiles.Part.class));
        effects.started(
            host.id, view.lockHolder(Effects.MANAGER_LOCK).map(LockHolder::nodeid).orElse(0));
      }
      if (!last.changed.isEmpty()) {
        Tree tree = files.read(view, node.knows(), last.changed);
        last.changed.clear();
        node.setTree(tree);
      }
      if (view.info() != last.info) {
        last.info = view.info();
        node.see(membership(view.info()));
      }
    }
  }
}
