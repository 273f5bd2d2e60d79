package org.quorate.remote.plan;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.quorate.model.CalendarEvent;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.config.Section;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.RemoteReplicas;
import org.quorate.tree.remote.RemoteSyncs;

/** Reads the status of plans from {@code /etc/pve}; it asks no node and no remote. */
public final class PlanStatuses {
  /** Scheduled tests run one after the other. */
  private static final Duration TEST_GRACE = Duration.ofHours(6);

  /** The other cluster may read the schedule in another time zone. */
  private static final Duration REMOTE_TEST_GRACE = TEST_GRACE.plusDays(1);

  private final PlanContext context;

  public PlanStatuses(PlanContext context) {
    this.context = context;
  }

  public List<PlanStatus> all() throws IOException {
    Map<String, PlanStatus> all = new TreeMap<>();
    for (StoredPlan plan : context.plans().all()) {
      if (!plan.definedHere()) {
        all.put(plan.name().value(), status(plan, Map.of(), List.of()));
      }
    }
    for (Section section : context.definitions().read().sections()) {
      if (PlanName.isValid(section.id())) {
        all.put(section.id(), status(section));
      }
    }
    return List.copyOf(all.values());
  }

  public PlanStatus of(PlanName name) throws IOException {
    return all().stream()
        .filter(status -> status.plan().equals(name))
        .findAny()
        .orElseThrow(() -> StoredPlans.missing(name));
  }

  private PlanStatus status(Section section) throws IOException {
    PlanName name = new PlanName(section.id());
    Optional<StoredPlan> stored = context.plans().find(name);
    Map<String, String> options = new LinkedHashMap<>(section.properties());
    options.remove("ready");
    try {
      PlanDefinition definition = PlanDefinition.read(section, context.ha());
      if (!definition.ready().isEmpty()) {
        options.put(
            "ready",
            definition.ready().entrySet().stream()
                .map(check -> check.getKey() + "=" + context.ha().parse(check.getValue()).shown())
                .collect(Collectors.joining(" ")));
      }
      ResolvedPlan resolved =
          new PlanResolver(context).resolve(definition, stored.map(StoredPlan::plan));
      StoredPlan plan =
          StoredPlan.of(
              stored, name, definition.remote(), true, resolved, context.clock().instant());
      return status(plan, options, new PlanEditor(context).neverSent(plan));
    } catch (InvalidInput invalid) {
      Optional<Message> error = Optional.of(invalid.message());
      return new PlanStatus(
          name,
          options.getOrDefault("remote", ""),
          true,
          options,
          error,
          PlanStatus.Location.NONE,
          false,
          Optional.empty(),
          true,
          "",
          Optional.empty(),
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          List.of(),
          false,
          context.results().of(name));
    }
  }

  private PlanStatus status(StoredPlan plan, Map<String, String> options, List<VmId> neverSent)
      throws IOException {
    List<PlanContext.Member> members = context.guestsOf(plan);
    PlanStatus.Location location = location(members, !neverSent.isEmpty());
    List<RunningPlans.Running> running =
        context.running().active().stream().filter(run -> run.plan().equals(plan.name())).toList();
    List<TestEnvironments.Environment> tests =
        context.tests().all().stream().filter(test -> test.plan().equals(plan.name())).toList();
    Instant now = context.clock().instant();
    List<RunResult> results = context.results().of(plan.name());
    Set<VmId> ids = members.stream().map(PlanContext.Member::vmid).collect(Collectors.toSet());
    List<RemoteSyncs.Status> syncs =
        context.syncs().statuses().stream()
            .filter(sync -> sync.remote().equals(plan.remote()) && ids.contains(sync.guest()))
            .toList();
    Duration grace = location == PlanStatus.Location.HERE ? REMOTE_TEST_GRACE : TEST_GRACE;
    return new PlanStatus(
        plan.name(),
        plan.remote().value(),
        plan.definedHere(),
        options,
        Optional.empty(),
        location,
        plan.isDelivered(),
        plan.delivery().error(),
        runsNetworkChecks(plan),
        plan.plan().bridgeMap(),
        plan.plan().testSchedule(),
        members.stream().map(member -> guest(plan, member, members)).toList(),
        Stream.concat(neverSent.stream(), unprotected(plan, members, syncs)).sorted().toList(),
        context.missingGuestsOf(plan),
        members.stream()
            .filter(member -> plan.withdrawn().contains(member.identity()))
            .map(PlanContext.Member::vmid)
            .toList(),
        syncs.stream().filter(sync -> !sync.enabled()).map(RemoteSyncs.Status::guest).toList(),
        warnings(plan, members, syncs),
        running.stream().map(RunningPlans.Running::kind).findFirst(),
        context
            .interrupted(plan)
            .map(run ->
                new PlanStatus.InterruptedRun(run.kind(), run.node().value(), run.completedBy())),
        nextTest(plan, results, 0, now)
            .filter(due -> due.plus(grace).isBefore(now))
            .map(Instant::getEpochSecond),
        tests.stream()
            .map(TestEnvironments.Environment::keptUntil)
            .filter(until -> until > now.getEpochSecond())
            .findFirst(),
        tests.stream().flatMap(test -> test.copies().stream()).toList(),
        tests.stream()
            .anyMatch(test ->
                test.keptUntil() <= now.getEpochSecond()
                    && running.stream().noneMatch(run -> run.id().equals(test.id()))),
        results);
  }

  /**
   * When the schedule asks for the next test.
   *
   * @param attempted epoch seconds of a test that may have left no result
   */
  public static Optional<Instant> nextTest(
      StoredPlan plan, List<RunResult> results, long attempted, Instant now) {
    long last =
        LongStream.concat(
                LongStream.of(plan.since(), attempted),
                results.stream()
                    .filter(result -> result.kind() == RunKind.TEST)
                    .mapToLong(RunResult::started))
            .filter(seconds -> !RunResults.isInTheFuture(seconds, now))
            .max()
            .orElse(0);
    return plan.plan()
        .testSchedule()
        .flatMap(schedule ->
            CalendarEvent.parse(schedule)
                .after(Instant.ofEpochSecond(last), ZoneId.systemDefault()));
  }

  private boolean runsNetworkChecks(StoredPlan plan) throws IOException {
    boolean any =
        plan.plan().guests().stream()
            .flatMap(guest -> guest.ready().stream())
            .anyMatch(check -> context.ha().parse(check).kind() == HaOrder.Check.Kind.NETWORK);
    return !any
        || (plan.definedHere()
            ? !plan.isDelivered() || plan.delivery().networkChecks()
            : context.rights().allowsNetworkChecks(plan.remote()));
  }

  private static PlanStatus.Location location(
      List<PlanContext.Member> members, boolean othersHere) {
    boolean here = othersHere || members.stream().anyMatch(PlanContext.Member::isHere);
    if (members.stream().allMatch(PlanContext.Member::isHere)) {
      return here ? PlanStatus.Location.HERE : PlanStatus.Location.NONE;
    }
    return here ? PlanStatus.Location.SPLIT : PlanStatus.Location.REMOTE;
  }

  private List<Message> warnings(
      StoredPlan plan, List<PlanContext.Member> members, List<RemoteSyncs.Status> syncs)
      throws IOException {
    Map<GuestIdentity, RemoteReplicas.Replica> replicas = context.replicasFrom(plan.remote());
    return Stream.concat(
            syncs.stream().flatMap(sync -> sync.warnings().stream()).map(Message::verbatim),
            members.stream()
                .filter(member -> !member.isHere())
                .flatMap(member -> Stream.ofNullable(replicas.get(member.identity())))
                .flatMap(replica -> replica.warnings().stream()))
        .toList();
  }

  private Stream<VmId> unprotected(
      StoredPlan plan, List<PlanContext.Member> members, List<RemoteSyncs.Status> syncs)
      throws IOException {
    Set<VmId> synced =
        syncs.stream()
            .filter(status -> status.lastPoint().isPresent())
            .map(RemoteSyncs.Status::guest)
            .collect(Collectors.toSet());
    Set<GuestIdentity> received = context.replicasFrom(plan.remote()).keySet();
    return members.stream()
        .filter(member ->
            member.isHere()
                ? !synced.contains(member.vmid())
                : !received.contains(member.identity()))
        .map(PlanContext.Member::vmid);
  }

  private PlanStatus.PlanGuestStatus guest(
      StoredPlan plan, PlanContext.Member member, List<PlanContext.Member> all) {
    List<GuestIdentity> first = plan.plan().before(member.identity());
    PlannedGuest guest = member.guest();
    return new PlanStatus.PlanGuestStatus(
        member.vmid(),
        guest.type().apiName(),
        guest.name(),
        member.isHere(),
        all.stream()
            .filter(other -> first.contains(other.identity()))
            .map(PlanContext.Member::vmid)
            .toList(),
        guest.ready().stream().map(check -> context.ha().parse(check).shown()).toList(),
        guest.timeout());
  }
}
