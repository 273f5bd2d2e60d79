package org.quorate.remote.plan.run;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.Recovery;
import org.quorate.operations.tasks.Tasks;
import org.quorate.remote.plan.PlanContext;
import org.quorate.remote.plan.PlanEditor;
import org.quorate.remote.plan.PlanLink;
import org.quorate.remote.plan.PlanName;
import org.quorate.remote.plan.RunKind;
import org.quorate.remote.plan.RunningPlans;
import org.quorate.remote.plan.StoredPlan;
import org.quorate.remote.plan.TestEnvironments;
import org.quorate.remote.plan.machine.RunMachine;
import org.quorate.tree.remote.ArrivalCheck;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.Peer;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.RemoteReplicas;

/** Checks the requests for runs of recovery plans, and starts their tasks. */
public final class PlanRuns {
  /** A failover must not wait for the lost site. */
  private static final Duration SOURCE_LIMIT = Duration.ofSeconds(4);

  private static final SecureRandom RANDOM = new SecureRandom();

  private final PlanContext context;
  private final RunDriver driver;
  private final TestCleanup cleanup;

  /** Waits between two polls. */
  @FunctionalInterface
  public interface Sleeper {
    void sleep(Duration time) throws InterruptedException;
  }

  /** Who asks for a run, and where its task is listed. */
  public record Requester(Tasks tasks, UserId user) {}

  /** The options of a switchover or failback. */
  public record HandoverOptions(int shutdownSeconds, boolean forceStop, boolean allowUnfiltered) {}

  /** Registers the recovery of this node's runs. */
  public PlanRuns(
      PlanContext context, NodeName node, Journal journal, TestNetworks networks, Sleeper sleeper) {
    this.context = context;
    this.driver = new RunDriver(context, node, journal, networks, sleeper);
    this.cleanup = new TestCleanup(context, networks);
    journal.register(RunDriver.KIND, this::recover);
  }

  Recovery.Outcome recover(Operation operation, Progress log)
      throws IOException, InterruptedException {
    return driver.recover(operation, log);
  }

  /** Each node calls it regularly. */
  public void dropOrphans() throws IOException {
    driver.dropOrphans();
  }

  /** One node calls it regularly. */
  public void removeExpiredTests(Consumer<String> log) throws IOException, InterruptedException {
    Map<String, IOException> errors = new TreeMap<>();
    for (TestEnvironments.Environment test : cleanup.expired()) {
      try {
        cleanup.remove(test, log);
      } catch (IOException failed) {
        errors.put(test.id(), failed);
      }
    }
    if (!errors.isEmpty()) {
      throw errors.values().iterator().next();
    }
  }

  /**
   * @param keepMinutes 0 to remove the copies at once
   */
  public Upid test(PlanName name, PointChoice choice, int keepMinutes, Requester by)
      throws IOException {
    StoredPlan plan = current(name);
    List<PlanContext.Member> members =
        context.guestsOf(plan).stream().filter(member -> !member.isHere()).toList();
    if (members.isEmpty()) {
      throw noReplicas(plan, RunKind.TEST);
    }
    if (isKept(name)) {
      throw new Refused(
          Message.of(
              "recovery.test-kept",
              "the copies of the last test are still kept: remove them with 'quorate recovery test {plan} --cleanup'",
              name));
    }
    RunState state = fromPoints(plan, RunKind.TEST, members, members, choice);
    state.keepMinutes = keepMinutes;
    return driver.start(plan, state, RunMachine.Phase.COPY, by.tasks(), by.user(), () -> {});
  }

  boolean isKept(PlanName name) throws IOException {
    long now = context.clock().instant().getEpochSecond();
    return context.tests().all().stream()
        .anyMatch(test -> test.plan().equals(name) && test.keptUntil() > now);
  }

  /** Removes the copies that tests of the plan have kept or left. */
  public Upid endTest(PlanName name, Requester by) throws IOException {
    context.running().requireIdle(name);
    List<TestEnvironments.Environment> tests =
        context.tests().all().stream().filter(test -> test.plan().equals(name)).toList();
    if (tests.isEmpty()) {
      var unused = context.plans().get(name);
    }
    return by.tasks()
        .start(
            "recoverycleanup",
            name.value(),
            by.user(),
            log -> {
              for (TestEnvironments.Environment test : tests) {
                cleanup.remove(test, log::line);
              }
            });
  }

  /** What a failover would use; the retention keeps these points for a while. */
  public RecoveryPoints points(PlanName name, PointChoice choice)
      throws IOException, InterruptedException {
    StoredPlan plan = current(name);
    List<PlanContext.Member> members = failoverGuests(plan);
    List<PlanContext.Member> inactive = inactive(members);
    requireNamed(choice, inactive);
    Map<GuestIdentity, RemoteReplicas.Replica> replicas = context.replicasFrom(plan.remote());
    List<RecoveryPoints.ChosenPoint> chosen = new ArrayList<>();
    Map<GuestIdentity, String> used = new LinkedHashMap<>();
    List<Message> suspects = new ArrayList<>();
    for (PlanContext.Member member : members) {
      boolean here = !inactive.contains(member);
      Optional<RemoteReplicas.Point> point =
          here
              ? Optional.empty()
              : choice.of(member.vmid(), usable(RunKind.FAILOVER, replicas, member));
      point.ifPresent(one -> used.put(member.identity(), one.id()));
      if (!here) {
        point
            .or(() -> points(replicas, member).stream().findFirst())
            .filter(RemoteReplicas.Point::suspect)
            .ifPresent(one ->
                suspects.add(
                    Message.of(
                        "recovery.point-suspect",
                        "recovery point {point} of guest {vmid} is suspect: it may lack writes that the change tracking has missed, and is used only with '--point {vmid}={point}'",
                        one.id(),
                        member.vmid())));
      }
      chosen.add(
          new RecoveryPoints.ChosenPoint(
              member.vmid(),
              member.guest().name(),
              point.map(RemoteReplicas.Point::id),
              point.map(one -> one.taken().getEpochSecond()),
              point.map(this::age),
              here));
    }
    context
        .pointsInUse()
        .offer(name, chosen.stream().flatMap(guest -> guest.point().stream()).toList());
    String confirmation =
        chosen.stream()
            .flatMap(guest -> guest.point().map(id -> guest.vmid() + "=" + id).stream())
            .collect(Collectors.joining(","));
    try (PointChecks checks =
        new PointChecks(context.replicas(), plan.bridges(), PointChecks.LIMIT)) {
      used.forEach((guest, point) ->
          Optional.ofNullable(replicas.get(guest))
              .ifPresent(replica -> checks.start(replica, point)));
      return new RecoveryPoints(
          plan.remote().value(),
          chosen,
          answers(plan.remote()),
          confirmation.isEmpty() ? PointChoice.NONE : confirmation,
          Stream.concat(suspects.stream(), checks.warnings().stream()).toList());
    }
  }

  private Optional<Boolean> answers(RemoteName remote) throws InterruptedException {
    try {
      var unused = context.remotes().api(remote).call("GET", "/version", Map.of(), SOURCE_LIMIT);
      return Optional.of(true);
    } catch (IOException silent) {
      return Optional.of(false);
    } catch (Refused unpaired) {
      return Optional.empty();
    }
  }

  /**
   * @param confirmed {@link RecoveryPoints#points}; a guest that it does not name is not taken over
   */
  public Upid failover(PlanName name, List<String> confirmed, Requester by) throws IOException {
    StoredPlan plan = current(name);
    List<PlanContext.Member> members = failoverGuests(plan);
    PointChoice choice = PointChoice.parse(confirmed, Optional.of(Instant.MIN));
    RunState state = fromPoints(plan, RunKind.FAILOVER, members, inactive(members), choice);
    state.takeOver();
    return driver.start(plan, state, RunMachine.Phase.ACQUIRE, by.tasks(), by.user(), () -> {});
  }

  /** Those that are here already count only when a failover is repeated. */
  private List<PlanContext.Member> failoverGuests(StoredPlan plan) throws IOException {
    endTakeoversWithoutReplica(plan);
    List<PlanContext.Member> members = context.guestsOf(plan);
    List<PlanContext.Member> guests = isRepeated(plan) ? members : inactive(members);
    if (guests.isEmpty()) {
      throw noReplicas(plan, RunKind.FAILOVER);
    }
    return guests;
  }

  private boolean isRepeated(StoredPlan plan) throws IOException {
    Optional<RunningPlans.Running> interrupted = context.interrupted(plan);
    if (interrupted.isPresent()) {
      return interrupted.get().takesOver();
    }
    return context.running().all().stream()
            .anyMatch(run -> run.plan().equals(plan.name()) && run.kind() == RunKind.FAILOVER)
        || context.results().of(plan.name()).stream()
            .filter(result -> result.kind() != RunKind.TEST)
            .findFirst()
            .filter(last -> last.here() && last.kind() == RunKind.FAILOVER)
            .isPresent();
  }

  /** Those that need a recovery point before they can run here. */
  private List<PlanContext.Member> inactive(List<PlanContext.Member> members) throws IOException {
    List<GuestIdentity> pending = context.activations().all();
    return members.stream()
        .filter(member -> !member.isHere() || pending.contains(member.identity()))
        .toList();
  }

  /** Such a takeover cannot be completed. A lock marks old disks, which must not be sent back. */
  private void endTakeoversWithoutReplica(StoredPlan plan) throws IOException {
    for (PlanContext.Member member : inactive(context.guestsOf(plan))) {
      if (member.isHere()
          && !context.replicasFrom(plan.remote()).containsKey(member.identity())
          && Optional.ofNullable(context.guests().all().get(member.vmid()))
              .flatMap(guest -> guest.config().get("lock"))
              .isEmpty()) {
        context.activations().set(member.identity(), Optional.empty());
      }
    }
  }

  private static void requireNamed(PointChoice choice, List<PlanContext.Member> inactive) {
    for (VmId named : choice.named().keySet()) {
      if (inactive.stream().noneMatch(member -> member.vmid().equals(named))) {
        throw new Refused(
            Message.of(
                "recovery.point-not-needed",
                "cannot use a recovery point of guest {vmid}: it is not in the plan, or this cluster has already taken it over",
                named));
      }
    }
  }

  private RunState fromPoints(
      StoredPlan plan,
      RunKind kind,
      List<PlanContext.Member> members,
      List<PlanContext.Member> inactive,
      PointChoice choice)
      throws IOException {
    requireNamed(choice, inactive);
    Map<GuestIdentity, RemoteReplicas.Replica> replicas = context.replicasFrom(plan.remote());
    List<RunGuest> guests = new ArrayList<>();
    for (PlanContext.Member member : members) {
      RunGuest guest = RunGuest.of(member);
      guest.generation = member.claim().generation();
      if (inactive.contains(member)) {
        choice
            .of(member.vmid(), usable(kind, replicas, member))
            .ifPresentOrElse(
                point -> {
                  guest.point = point.id();
                  guest.inPlace = !points(replicas, member).contains(point);
                  guest.pointAge = age(point);
                },
                () ->
                    guest.fail(
                        Message.of(
                            "recovery.no-point",
                            "it has no recovery point, only suspect ones, or none that was chosen")));
      }
      guests.add(guest);
    }
    RunState state = begin(newId(), plan, kind, guests);
    List<String> missing = context.missingGuestsOf(plan);
    if (!missing.isEmpty()) {
      state.fail(
          Message.of(
              "recovery.guests-missing", "this cluster has no replica of {guests}", missing));
    }
    return state;
  }

  /** The newest first. A test cannot copy the disks that a switchover has left. */
  private List<RemoteReplicas.Point> usable(
      RunKind kind, Map<GuestIdentity, RemoteReplicas.Replica> replicas, PlanContext.Member member)
      throws IOException {
    List<RemoteReplicas.Point> received = points(replicas, member);
    return kind == RunKind.TEST
        ? received
        : Stream.concat(context.released().of(member, received).stream(), received.stream())
            .toList();
  }

  private static List<RemoteReplicas.Point> points(
      Map<GuestIdentity, RemoteReplicas.Replica> replicas, PlanContext.Member member) {
    return Optional.ofNullable(replicas.get(member.identity()))
        .map(RemoteReplicas.Replica::points)
        .orElse(List.of());
  }

  private long age(RemoteReplicas.Point point) {
    return Math.max(0, Duration.between(point.taken(), context.clock().instant()).toSeconds());
  }

  private static Refused noReplicas(StoredPlan plan, RunKind kind) {
    return new Refused(
        Message.of(
            "recovery.no-replicas",
            "this cluster has no replicas of the guests of recovery plan '{plan}': run the {kind} on remote '{remote}'",
            plan.name(),
            kind,
            plan.remote()));
  }

  /**
   * @param kind a switchover or a failback
   */
  public Upid handOver(PlanName name, RunKind kind, HandoverOptions options, Requester by)
      throws IOException {
    StoredPlan plan = current(name);
    endTakeoversWithoutReplica(plan);
    List<VmId> neverSent = new PlanEditor(context).neverSent(plan);
    if (!neverSent.isEmpty()) {
      throw new Refused(
          Message.of(
              "recovery.never-sent",
              "{guests|guest|guests} {guests} of recovery plan '{plan}' {guests|has|have} no replica on remote '{remote}': create a job with 'quorate remote replicate', and wait for its first sync",
              neverSent,
              name,
              plan.remote()));
    }
    // Those that an interrupted run has released are settled when this one rolls back.
    Set<GuestIdentity> left =
        context.interrupted(plan).map(run -> run.goals().keySet()).orElse(Set.of());
    List<PlanContext.Member> here =
        context.guestsOf(plan).stream()
            .filter(member -> member.isHere() || left.contains(member.identity()))
            .toList();
    if (here.isEmpty()) {
      throw new Refused(
          Message.of(
              "recovery.no-guests",
              "this cluster has none of the guests of recovery plan '{plan}': run the {kind} on remote '{remote}'",
              name,
              kind,
              plan.remote()));
    }
    if (kind == RunKind.FAILBACK && plan.definedHere()) {
      throw new Refused(
          Message.of(
              "recovery.already-home",
              "the guests of recovery plan '{plan}' are in the cluster that defines it: use 'switchover' to move them to remote '{remote}'",
              name,
              plan.remote()));
    }
    List<VmId> inactive =
        inactive(here).stream()
            .filter(PlanContext.Member::isHere)
            .map(PlanContext.Member::vmid)
            .toList();
    if (!inactive.isEmpty()) {
      throw new Refused(
          Message.of(
              "recovery.not-activated",
              "the takeover of {guests|guest|guests} {guests} is unfinished: complete it with 'quorate recovery failover {plan}'",
              inactive,
              name));
    }
    var unused = context.remotes().api(plan.remote());
    RunState state = begin(newId(), plan, kind, here.stream().map(RunGuest::of).toList());
    state.shutdownSeconds = options.shutdownSeconds();
    state.forceStop = options.forceStop();
    state.allowUnfiltered = options.allowUnfiltered();
    return driver.start(plan, state, RunMachine.Phase.PREPARE, by.tasks(), by.user(), () -> {});
  }

  /** The other side of {@link PlanLink#verify}. */
  public PlanLink.Verified verify(Peer from, PlanName name, PlanLink.Handover handover)
      throws IOException, InterruptedException {
    StoredPlan plan = context.plans().get(name, from);
    RunState state = arriving(plan, handover);
    var unused = driver.inheritance(state);
    for (RunGuest guest : state.guests) {
      if (guest.point.isEmpty()) { // a sync alone would wait for a node that may be rebooting
        context.replicas().leaveOfflineNode(guest.identity, false);
      }
    }
    List<Message> warnings = new ArrayList<>();
    Map<GuestIdentity, RemoteReplicas.Replica> replicas = context.replicasFrom(plan.remote());
    for (RunGuest guest : state.guests) {
      RemoteReplicas.Replica replica = replicas.get(guest.identity);
      if (replica != null && !guest.point.isEmpty()) {
        if (replica.behind().isPresent()) { // the activation would fail too, but after the release
          throw new Refused(replica.behind().get().about(replica.type().label(guest.vmid)));
        }
        // While the guest runs, scheduled syncs replace its point.
        String point = handover.stopped() ? guest.point : replica.points().getFirst().id();
        ArrivalCheck.Risks risks =
            context.replicas().requireUsable(guest.identity, point, plan.bridges());
        Optional<Message> refusal = risks.refusal(guest.start, handover.allowUnfiltered());
        if (refusal.isPresent()) {
          throw new Refused(refusal.get());
        }
        warnings.addAll(risks.all());
      }
    }
    return new PlanLink.Verified(context.canSendTo(from.name()), Optional.of(warnings));
  }

  /**
   * The other side of {@link PlanLink#handOver}. It returns when it has tried to accept each guest;
   * from then on, this cluster activates and starts them without the other one.
   */
  public void receive(Peer from, PlanName name, PlanLink.Handover handover, Requester by)
      throws IOException, InterruptedException {
    if (!handover.stopped()) {
      throw notLast();
    }
    StoredPlan plan = context.plans().get(name, from);
    CountDownLatch accepted = new CountDownLatch(1);
    var task =
        driver.start(
            plan,
            arriving(plan, handover),
            RunMachine.Phase.ACQUIRE,
            by.tasks(),
            by.user(),
            accepted::countDown);
    var inTime = accepted.await(PlanLink.GUESTS_LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  private RunState arriving(StoredPlan plan, PlanLink.Handover handover) throws IOException {
    List<PlanContext.Member> members = context.guestsOf(plan);
    Map<GuestIdentity, RemoteReplicas.Replica> replicas = context.replicasFrom(plan.remote());
    List<RunGuest> guests = new ArrayList<>();
    for (PlanLink.Released released : handover.guests()) {
      // A cluster that has just returned may learn of a failover only from the first sync.
      boolean beforeSync = !handover.stopped() && released.point().isEmpty();
      PlanContext.Member member =
          members.stream()
              .filter(one ->
                  one.identity().equals(released.identity()) && (beforeSync || !one.isHere()))
              .findAny()
              .orElseThrow(() -> notExpected(plan, released.identity(), members));
      if (handover.stopped()) {
        // A manual sync may have added further points of the stopped guest.
        boolean last =
            points(replicas, member).stream()
                .takeWhile(RemoteReplicas.Point::last)
                .anyMatch(point -> point.id().equals(released.point()));
        if (!last) {
          throw notLast().prefixed(Message.verbatim(member.vmid() + ": "));
        }
      }
      RunGuest guest = RunGuest.of(member);
      guest.point = released.point();
      guest.pointAge = 0L;
      guest.generation = released.generation();
      guest.start = released.start();
      guests.add(guest);
    }
    RunState state = begin(handover.id(), plan, handover.kind(), guests);
    long now = state.startedMs;
    state.startedMs = now - Math.clamp(handover.elapsedMs(), 0, now);
    state.downMs = now - Math.clamp(handover.downMs(), 0, now);
    state.sent(handover.bytes());
    state.takeOver();
    return state;
  }

  private static Refused notLast() {
    return new Refused(
        Message.of(
            "recovery.not-last-point",
            "the target's newest recovery point is not the one of the stopped guest"));
  }

  /** A section that has become invalid does not prevent a run of its last valid version. */
  private StoredPlan current(PlanName name) throws IOException {
    try {
      return new PlanEditor(context).refresh(name);
    } catch (InvalidInput invalid) {
      return context.plans().find(name).orElseThrow(() -> invalid);
    }
  }

  private RunState begin(String id, StoredPlan plan, RunKind kind, List<RunGuest> guests) {
    RunState state = new RunState(id, plan.name(), kind, guests);
    state.startedMs = context.clock().millis();
    state.downMs = state.startedMs;
    return state;
  }

  private static String newId() {
    return HexFormat.of().toHexDigits(RANDOM.nextLong(), 12);
  }

  private static Refused notExpected(
      StoredPlan plan, GuestIdentity guest, List<PlanContext.Member> members) {
    return new Refused(
        members.stream()
            .filter(one -> one.identity().equals(guest))
            .findAny()
            .map(one ->
                Message.of(
                    "recovery.already-owned",
                    "the target owns guest {vmid} of recovery plan '{plan}' already",
                    one.vmid(),
                    plan.name()))
            .orElseGet(() ->
                Message.of(
                    "recovery.not-expected",
                    "the target has no replica of a guest of recovery plan '{plan}': see 'quorate remote jobs' for the sync that has failed",
                    plan.name())));
  }
}
