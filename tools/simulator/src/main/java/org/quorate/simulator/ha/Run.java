package org.quorate.simulator.ha;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.invariant.ExactlyOnceCommand;
import org.quorate.simulator.ha.invariant.GuestsKeepMemory;
import org.quorate.simulator.ha.invariant.Invariant;
import org.quorate.simulator.ha.invariant.NoEndlessHold;
import org.quorate.simulator.ha.invariant.NoFlapping;
import org.quorate.simulator.ha.invariant.NoGuestLeftDown;
import org.quorate.simulator.ha.invariant.NoNeedlessBarrier;
import org.quorate.simulator.ha.invariant.NoRestartStorm;
import org.quorate.simulator.ha.invariant.NoShotWithoutNeed;
import org.quorate.simulator.ha.invariant.NoStaleRestart;
import org.quorate.simulator.ha.invariant.NoStaleResume;
import org.quorate.simulator.ha.invariant.NoStartBeforeProof;
import org.quorate.simulator.ha.invariant.OneManager;
import org.quorate.simulator.ha.invariant.OneOwnerPerGuest;
import org.quorate.simulator.ha.invariant.OneShotForEachLoss;
import org.quorate.simulator.ha.invariant.RulesHold;
import org.quorate.simulator.ha.invariant.SettlesWithin;
import org.quorate.simulator.ha.invariant.StartOrderHolds;
import org.quorate.simulator.ha.invariant.StaysAtItsSite;
import org.quorate.simulator.ha.invariant.WatchdogArmedWhileActive;
import org.quorate.simulator.ha.world.Administrator;
import org.quorate.simulator.ha.world.Bmc;
import org.quorate.simulator.ha.world.BrokenRules;
import org.quorate.simulator.ha.world.Cluster;
import org.quorate.simulator.ha.world.Facilities;
import org.quorate.simulator.ha.world.Line;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.Storage;
import org.quorate.simulator.ha.world.Tree;
import org.quorate.simulator.ha.world.Watchdog;
import org.quorate.simulator.ha.world.Witnesses;
import org.quorate.simulator.ha.world.World;

/** One run from one seed: faults are injected and healed, and the cluster must then converge. */
public final class Run {
  /** All remaining faults are healed at this time, unless the plan has another. */
  static final long HEALED_AT_MS = 400_000;

  /**
   * How long a healed cluster may take to converge: a lost lock expires (120 s), then a held one
   * (120 s), a watchdog fires and its host boots (95 s), a guest is tried on a second node, and the
   * administrator clears the error state of one that could not start anywhere.
   */
  static final long SETTLES_WITHIN_MS = 600_000;

  private static final long LOOK_EVERY_MS = 5_000;

  /** The cluster must be stable for this long before the run counts as settled. */
  private static final long SETTLED_MS = 45_000;

  /** A reader needs only the end of the event log. */
  private static final int STORY_LINES_MAX = 60;

  /**
   * The result of a run.
   *
   * @param violation the violated invariant and the details; empty if none
   * @param checks how often each invariant was exercised
   * @param faults how often each fault type was injected
   * @param recoveries the number of guest failovers
   * @param settledMs from healing until the cluster had converged
   */
  public record Report(
      long seed,
      Optional<String> violation,
      Map<String, Long> checks,
      Map<String, Long> faults,
      long events,
      int recoveries,
      long settledMs) {

    /** The command that repeats this run. */
    public String replay() {
      return "./quorate simulate ha --seed " + seed + " --trace";
    }
  }

  private final long seed;
  private final World world;
  private final Plan plan;
  private final List<Invariant> invariants;
  private final Administrator administrator;
  private final Map<String, Long> faults = new TreeMap<>();
  private Optional<String> violation = Optional.empty();
  private long events;

  /**
   * The options of a run.
   *
   * @param invariants to be checked; an instance serves one run only
   * @param tracer receives all events
   * @param storyteller receives the important events
   */
  public record Terms(
      BrokenRules brokenRules,
      List<Invariant> invariants,
      @Nullable Consumer<String> tracer,
      @Nullable Consumer<String> storyteller) {

    /** The defaults: no broken rules, all invariants, no trace. */
    public static Terms usual() {
      return new Terms(
          BrokenRules.NONE,
          List.of(
              new OneManager(),
              new OneOwnerPerGuest(),
              new NoStartBeforeProof(),
              new NoStaleResume(),
              new NoEndlessHold(),
              new NoNeedlessBarrier(),
              new NoStaleRestart(),
              new GuestsKeepMemory(),
              new WatchdogArmedWhileActive(),
              new RulesHold(),
              new StaysAtItsSite(),
              new ExactlyOnceCommand(),
              new SettlesWithin(),
              new NoGuestLeftDown(),
              new NoFlapping(),
              new StartOrderHolds(),
              new NoRestartStorm(),
              new NoShotWithoutNeed(),
              new OneShotForEachLoss()),
          null,
          null);
    }

    /** A copy with these rules broken. */
    public Terms breaking(BrokenRules other) {
      return new Terms(other, invariants, tracer, storyteller);
    }

    /** A copy that checks only this invariant. */
    public Terms checkingOnly(Invariant invariant) {
      return new Terms(brokenRules, List.of(invariant), tracer, storyteller);
    }

    /** A copy without the invariants that cannot hold with a lying fence device. */
    Terms withALyingDevice() {
      return new Terms(
          brokenRules,
          invariants.stream().filter(Invariant::holdsWithALyingDevice).toList(),
          tracer,
          storyteller);
    }

    /** A copy that traces all events. */
    public Terms traced(Consumer<String> other) {
      return new Terms(brokenRules, invariants, other, storyteller);
    }

    /** A copy that reports the important events. */
    public Terms told(Consumer<String> other) {
      return new Terms(brokenRules, invariants, tracer, other);
    }
  }

  private Run(long seed, Plan plan, Terms terms, Function<World, Cluster> clusters) {
    this.seed = seed;
    this.plan = plan;
    this.invariants = terms.invariants();
    this.world =
        new World(
            plan.shape(),
            clusters,
            new SplittableRandom(~seed),
            terms.brokenRules(),
            witnesses(),
            terms.tracer(),
            terms.storyteller());
    this.administrator = new Administrator(world);
  }

  /** Runs a seed with the default options. */
  public static Report of(long seed) {
    return of(seed, Terms.usual());
  }

  /** Runs a seed. */
  public static Report of(long seed, Terms terms) {
    return of(seed, OptionalInt.empty(), terms);
  }

  /** Runs a seed on that many nodes; without a number, the seed draws one. */
  public static Report of(long seed, OptionalInt nodes, Terms terms) {
    Plan plan = Plan.of(seed, nodes);
    return of(seed, plan, plan.lies() ? terms.withALyingDevice() : terms);
  }

  /** Runs a given plan; the seed drives the world's randomness. */
  public static Report of(long seed, Plan plan, Terms terms) {
    return of(seed, plan, terms, World::ideal);
  }

  /** The same on another cluster file system. */
  public static Report of(long seed, Plan plan, Terms terms, Function<World, Cluster> clusters) {
    return new Run(seed, plan, terms, clusters).run();
  }

  /** A readable account of the seed's run: its cluster, and the end of its event log. */
  public static List<String> story(long seed) {
    return story(seed, OptionalInt.empty());
  }

  /** The same for a run on that many nodes. */
  public static List<String> story(long seed, OptionalInt nodes) {
    return story(Plan.of(seed, nodes), line -> of(seed, nodes, Terms.usual().told(line)));
  }

  /**
   * @param run runs the plan with that storyteller
   */
  static List<String> story(Plan plan, Consumer<Consumer<String>> run) {
    Deque<String> lines = new ArrayDeque<>();
    run.accept(line -> {
      lines.add(line);
      if (lines.size() > STORY_LINES_MAX) {
        lines.remove();
      }
    });
    List<String> story = new ArrayList<>();
    story.add(plan.shape().toString());
    story.addAll(lines);
    return story;
  }

  private Witnesses witnesses() {
    return new Witnesses() {
      @Override
      public void applied(NodeName by, Tree.Write write, Optional<NodeName> holder) {
        invariants.forEach(invariant -> invariant.applied(by, write, holder));
      }

      @Override
      public void ending(World world, SimNode node, ServiceId guest) {
        invariants.forEach(invariant -> invariant.ending(world, node, guest));
      }

      @Override
      public void givenUp(World world, SimNode node, ServiceId guest, boolean reset) {
        invariants.forEach(invariant -> invariant.givenUp(world, node, guest, reset));
      }

      @Override
      public void released(World world, SimNode node, ServiceId guest, long suspendedMs) {
        invariants.forEach(invariant -> invariant.released(world, node, guest, suspendedMs));
      }

      @Override
      public void managed(World world, Management round) {
        invariants.forEach(invariant -> invariant.managed(world, round));
      }

      @Override
      public void discarded(List<Line> orders) {
        invariants.forEach(invariant -> invariant.discarded(orders));
      }

      @Override
      public void recovered(World world, World.Recovery recovery) {
        invariants.forEach(invariant -> invariant.recovered(recovery));
      }

      @Override
      public void shown(SimNode node, Watchdog.Client client, long diesMs, long leaseMs) {
        invariants.forEach(invariant -> invariant.shown(node, client, diesMs, leaseMs));
      }

      @Override
      public void started(World world, SimNode node, ServiceId guest, Cause cause) {
        invariants.forEach(invariant -> invariant.started(world, node, guest, cause));
      }

      @Override
      public void provenOff(World world, SimNode by, SimNode lost) {
        invariants.forEach(invariant -> invariant.provenOff(by, lost));
      }

      @Override
      public void switchedOff(World world, SimNode by, SimNode lost) {
        invariants.forEach(invariant -> invariant.switchedOff(world, by, lost));
      }

      @Override
      public void stoppedUnhealthy(World world, SimNode node, ServiceId guest) {
        invariants.forEach(invariant -> invariant.stoppedUnhealthy(world, node, guest));
      }

      @Override
      public void leavesForStorage(World world, SimNode node, ServiceId guest) {
        invariants.forEach(invariant -> invariant.leavesForStorage(world, node, guest));
      }

      @Override
      public void stirred() {
        invariants.forEach(Invariant::stirred);
      }
    };
  }

  private Report run() {
    world.tell(() -> plan.shape().toString());
    plan.troubles().forEach(this::schedule);
    until(plan.healedAtMs());
    if (violation.isEmpty()) {
      heal();
      settle();
    }
    Map<String, Long> checks = new TreeMap<>();
    invariants.forEach(invariant -> checks.put(invariant.name(), invariant.checks()));
    return new Report(
        seed,
        violation,
        checks,
        faults,
        events,
        world.recoveries(),
        Math.max(0, world.schedule.nowMs() - plan.healedAtMs()));
  }

  private void schedule(Plan.Trouble trouble) {
    world.schedule.after(
        trouble.atMs(),
        () -> {
          world.tell(() -> "** " + trouble.fault());
          faults.merge(trouble.fault().getClass().getSimpleName(), 1L, Long::sum);
          world.stirred();
          trouble.fault().strike(world);
        });
    world.schedule.after(
        Math.min(trouble.untilMs(), plan.healedAtMs()),
        () -> {
          world.tell(() -> "** over: " + trouble.fault());
          world.stirred();
          trouble.fault().heal(world);
        });
  }

  private void settle() {

    List<String> unsettled = converge();

    List<String> left =
        unsettled.isEmpty() && (world.demands.monitoring().isEnabled() || world.hasImpairments())
            ? outlastImpairments()
            : unsettled;
    if (violation.isEmpty()) {
      invariants.forEach(invariant -> invariant.settled(world, left));
      look();
    }
  }

  /**
   * Guests fail back only after hold-down times and quarantines, so the cluster converges once
   * more.
   */
  private List<String> outlastImpairments() {
    long deadline = world.schedule.nowMs() + Facilities.HOLD_DOWN_MAX_MS;
    while (violation.isEmpty() && world.hasImpairments() && world.schedule.nowMs() < deadline) {
      until(world.schedule.nowMs() + LOOK_EVERY_MS);
    }
    return world.hasImpairments() ? List.of("a node still counts as impaired") : converge();
  }

  /** Returns what has not converged in time. */
  private List<String> converge() {
    long goodSinceMs = -1;
    long deadline = world.schedule.nowMs() + SETTLES_WITHIN_MS;
    List<String> unsettled = List.of("not checked yet");
    while (violation.isEmpty()
        && world.schedule.nowMs() < deadline
        && (goodSinceMs < 0 || world.schedule.nowMs() - goodSinceMs < SETTLED_MS)) {
      administrator.tidyUp();
      until(world.schedule.nowMs() + LOOK_EVERY_MS);
      unsettled = unsettled();
      goodSinceMs =
          !unsettled.isEmpty() ? -1 : goodSinceMs < 0 ? world.schedule.nowMs() : goodSinceMs;
    }
    return unsettled;
  }

  private void until(long atMs) {
    while (violation.isEmpty() && world.schedule.next(atMs)) {
      events++;
      for (Invariant invariant : invariants) {
        invariant.after(world);
      }
      look();
    }
  }

  private void look() {
    for (Invariant invariant : invariants) {
      Optional<String> wrong = invariant.violation();
      if (wrong.isPresent() && violation.isEmpty()) {
        double seconds = world.schedule.nowMs() / 1000.0;
        violation =
            Optional.of("%s at %.3f s: %s".formatted(invariant.name(), seconds, wrong.get()));
        world.tell(() -> "!! " + violation.orElse(""));
      }
    }
  }

  private void heal() {
    world.tell(() -> "** everything is healed");
    world.stirred();
    world.cluster.joinAll();
    for (SimNode node : world.nodes()) {
      node.bmc.setMood(Bmc.Mood.WELL);
      node.resumeDaemon();
      node.powerOn();
    }
  }

  /** Describes what has not converged. */
  private List<String> unsettled() {
    List<String> wrong = new ArrayList<>();
    ManagerStatus status = world.managerStatus();
    if (world.ordersWait()) {
      wrong.add("commands are pending");
    }
    if (status.disarm() != null) {
      wrong.add("disarmed");
    }
    for (SimNode node : world.nodes()) {
      if (status.node(node.name) != NodeState.ONLINE) {
        wrong.add(node.name + " is " + status.node(node.name).text());
      }
    }
    for (ServiceId guest : world.services().keySet()) {
      world.nodes().stream()
          .filter(node -> node.held.isSuspended(guest))
          .forEach(node -> wrong.add(guest + " is held on " + node.name));
      ServiceRecord record = status.services().get(guest);
      List<Storage.Writer> writers = world.storage.writers(guest);
      boolean well =
          record != null
              && record.state() == ServiceState.STARTED
              && writers.size() == 1
              && writers.getFirst().node().equals(record.node());
      if (!well) {
        wrong.add(guest + " runs as " + writers + ", recorded as " + record);
      }
    }
    return wrong;
  }
}
