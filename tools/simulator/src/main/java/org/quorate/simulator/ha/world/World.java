package org.quorate.simulator.ha.world;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The whole state of one run. All randomness comes from one seed, so a run is exactly reproducible.
 */
public final class World {
  /** A lock that was not refreshed for this long may be taken by another node. */
  public static final long LOCK_LIFETIME_MS = 120_000;

  /**
   * The composition of the cluster.
   *
   * @param nodes node1 … nodeN
   * @param services with their nodes
   * @param withBmc every node has a fence device
   * @param compatible nodes whose daemons start in that profile
   * @param demands the requirements on the guests
   * @param around the environment of the nodes
   */
  public record Shape(
      int nodes,
      Map<ServiceId, ServiceConfig> services,
      RulesFile rules,
      boolean withBmc,
      Set<NodeName> compatible,
      Demands demands,
      Surroundings around) {

    /** Guests without additional requirements. */
    public Shape(
        int nodes,
        Map<ServiceId, ServiceConfig> services,
        RulesFile rules,
        boolean withBmc,
        Set<NodeName> compatible) {
      this(nodes, services, rules, withBmc, compatible, Demands.NONE, Surroundings.NONE);
    }

    /** A copy with these requirements on the guests. */
    public Shape with(Demands more) {
      return new Shape(nodes, services, rules, withBmc, compatible, more, around);
    }

    /** A copy with this environment. */
    public Shape within(Surroundings more) {
      return new Shape(nodes, services, rules, withBmc, compatible, demands, more);
    }

    /** All nodes in the fast profile, without rules. */
    public static Shape of(int nodes, Map<ServiceId, ServiceConfig> services, boolean withBmc) {
      return new Shape(nodes, services, RulesFile.empty(), withBmc, Set.of());
    }

    @Override
    public String toString() {
      return nodes
          + " nodes, "
          + (withBmc ? "" : "no ")
          + "fence devices, compatible "
          + new TreeSet<>(compatible)
          + ", "
          + services
          + "\n"
          + rules.text()
          + demands
          + (around.equals(Surroundings.NONE) ? "" : around);
    }
  }

  /** A configuration moved for recovery; {@code writers} = instances that still ran then. */
  public record Recovery(
      ServiceId service, NodeName from, NodeName to, List<Storage.Writer> writers) {}

  public final Schedule schedule = new Schedule();
  public final Storage storage = new Storage(this);
  public final Cluster cluster;
  public final Lives lives = new Lives(this);
  public final SecondNetwork secondNetwork = new SecondNetwork(this);
  public final RulesFile rules;
  public final Demands demands;
  public final Surroundings around;
  final BrokenRules brokenRules;
  final Witnesses witnesses;

  /** Each published report by its text; parsing it only once keeps the runs fast. */
  final Map<String, Optional<ImpairmentReport>> parsedReports = new HashMap<>();

  private final SplittableRandom random;
  private final @Nullable Consumer<String> tracer;
  private final @Nullable Consumer<String> storyteller;
  private final Map<NodeName, SimNode> nodes = new TreeMap<>();
  private final Map<Long, Boolean> orders = new TreeMap<>();
  private int recoveries;

  /** The default for the constructor's {@code clusters}: an idealized cluster file system. */
  public static Cluster ideal(World world) {
    return new IdealCluster(world);
  }

  /**
   * @param clusters creates the cluster file system, once the nodes exist
   * @param tracer receives all events
   * @param storyteller receives the important events
   */
  public World(
      Shape shape,
      Function<World, Cluster> clusters,
      SplittableRandom random,
      BrokenRules brokenRules,
      Witnesses witnesses,
      @Nullable Consumer<String> tracer,
      @Nullable Consumer<String> storyteller) {
    this.random = random;
    this.brokenRules = brokenRules;
    this.witnesses = witnesses;
    this.tracer = tracer;
    this.storyteller = storyteller;
    this.rules = shape.rules();
    this.demands = shape.demands();
    this.around = shape.around();
    Tree tree = Tree.initial(shape.services());
    for (int id = 1; id <= shape.nodes(); id++) {
      NodeName name = new NodeName("node" + id);
      Profile profile = shape.compatible().contains(name) ? Profile.COMPATIBLE : Profile.FAST;
      nodes.put(name, new SimNode(this, name, id, shape.withBmc(), profile, tree));
    }
    this.cluster = clusters.apply(this);
    nodes.values().forEach(SimNode::powerOn);
  }

  public Collection<SimNode> nodes() {
    return nodes.values();
  }

  public SimNode node(NodeName name) {
    SimNode node = nodes.get(name);
    if (node == null) {
      throw new IllegalArgumentException("there is no " + name + " in this world");
    }
    return node;
  }

  /**
   * Whether daemons other than Quorate's fast ones take part, or the witness uses lms. Leases prove
   * nothing then.
   */
  public boolean mixed() {
    return (around.witness() && nodes.size() % 2 != 0)
        || around.proxmoxVe()
        || hasForeignManagers();
  }

  /** Whether a write can depend on a lock, which it cannot beside pmxcfs. */
  public boolean checksLocks() {
    return !around.proxmoxVe() && !hasForeignManagers();
  }

  /** Whether HA managers that are not Quorate's take part. */
  boolean hasForeignManagers() {
    return nodes.values().stream().anyMatch(node -> node.profile() == Profile.COMPATIBLE);
  }

  /** A number from the range, both ends included. */
  public int between(int min, int max) {
    return random.nextInt(min, max + 1);
  }

  long entropy() {
    return random.nextLong();
  }

  /** Traces any event if tracing is enabled. */
  public void trace(Supplier<String> what) {
    if (tracer != null) {
      tracer.accept(line(what));
    }
  }

  /** Logs an important event. */
  public void tell(Supplier<String> what) {
    trace(what);
    if (storyteller != null) {
      storyteller.accept(line(what));
    }
  }

  private String line(Supplier<String> what) {
    long now = schedule.nowMs();
    return "%7d.%03d  %s".formatted(now / 1000, now % 1000, what.get());
  }

  /**
   * A node has applied a status or a move.
   *
   * @param holder of the manager lock at that place in the order
   */
  public void applied(NodeName by, Tree.Write write, Optional<NodeName> holder) {
    if (!(write instanceof Tree.Write.MoveConfig move) || move.recovery()) {
      witnesses.applied(by, write, holder);
    }
  }

  /** A master's status took effect; called once for each. */
  public void managed(NodeName by, ManagerStatus before, Tree.Write.SetManagerStatus round) {
    witnesses.managed(
        this, new Witnesses.Management(by, before, round.status(), round.orders(), round.story()));
  }

  /** A guest's configuration has moved; called once for each move. */
  public void configMoved(Tree.Write.MoveConfig move) {
    tell(() -> "config of " + move.service() + " moves " + move.from() + " -> " + move.to());
    if (move.recovery() && !move.from().equals(move.to())) {
      recoveries++;
      witnesses.recovered(
          this,
          new Recovery(
              move.service(),
              move.from(),
              move.to(),
              List.copyOf(storage.writers(move.service()))));
    }
  }

  public int recoveries() {
    return recoveries;
  }

  /** An administrator's command line, given on that node. */
  public void command(NodeName at, String line) {
    command(at, line, () -> {});
  }

  void command(NodeName at, String line, Runnable whenQueued) {
    long order = orders.size() + 1L;
    orders.put(order, false);
    tell(() -> "order " + order + ": " + line);
    cluster.write(
        node(at),
        new Tree.Write.AppendCommand(new Line(order, line)),
        done -> {
          orders.put(order, done);
          if (done) {
            whenQueued.run();
          }
        });
  }

  /** The commands so far, each with whether it was confirmed as queued. */
  public Map<Long, Boolean> orders() {
    return orders;
  }

  /** Signals an external change. */
  public void stirred() {
    witnesses.stirred();
  }

  /** An administrator's {@code ha-manager set --state}. */
  public void request(NodeName at, ServiceId guest, RequestedState state) {
    witnesses.stirred();
    tell(() -> "requested: " + guest + " " + state.text());
    Runnable write =
        () -> cluster.write(node(at), new Tree.Write.SetRequested(guest, state), done -> {});
    Tree known = node(at).tree;
    if (state != RequestedState.IGNORED
        && known.isOutsideHa(guest)
        && known.managerStatus().services().containsKey(guest)
        && brokenRules.announcesReturns()) {
      command(at, "re-add " + guest, write); // as ha.manage.config.HaConfigEditor does
    } else {
      write.run();
    }
  }

  /** An administrator's {@code ha-manager remove}. */
  public void remove(NodeName at, ServiceId guest) {
    witnesses.stirred();
    tell(() -> "removed from HA: " + guest);
    cluster.write(node(at), new Tree.Write.RemoveResource(guest), done -> {});
  }

  /** A node on which an administrator's commands work; that one, if they do. */
  public NodeName console(NodeName preferred) {
    List<SimNode> quorate = nodes().stream().filter(SimNode::hasOpenEpoch).toList();
    return quorate.isEmpty() || quorate.contains(node(preferred))
        ? preferred
        : quorate.getFirst().name;
  }

  private Tree newestTree() {
    SimNode newest = nodes.values().iterator().next();
    for (SimNode node : nodes.values()) {
      if (node.quorateRing > newest.quorateRing
          || node.quorateRing == newest.quorateRing
              && node.tree.version() > newest.tree.version()) {
        newest = node;
      }
    }
    return newest.tree;
  }

  /** Resources as the node with the latest tree has them. */
  public Map<ServiceId, ServiceConfig> services() {
    return newestTree().services();
  }

  public ManagerStatus managerStatus() {
    return newestTree().managerStatus();
  }

  /** Whether commands are waiting to be executed or discarded. */
  public boolean ordersWait() {
    return newestTree().hasCommands();
  }

  /**
   * Whether a node knows of an impairment that will pass. A quarantine counts only in runs with
   * monitoring: the others have the default of an hour, which is longer than a run. A node that has
   * become {@link Profile#COMPATIBLE} never replaces its last report.
   */
  public boolean hasImpairments() {
    return nodes().stream().map(ImpairmentLoop::known).anyMatch(this::hasPassingImpairments);
  }

  private boolean hasPassingImpairments(Impairments known) {
    return (demands.monitoring().isEnabled() && !known.quarantined().isEmpty())
        || known.reports().entrySet().stream()
            .filter(report -> node(report.getKey()).profile() == Profile.FAST)
            .anyMatch(report -> !report.getValue().impairments().isEmpty());
  }
}
