package org.quorate.remote.plan.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.remote.plan.run.Sites.SHOP;
import static org.quorate.remote.plan.run.Sites.status;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.remote.plan.GuestResult;
import org.quorate.remote.plan.GuestResult.State;
import org.quorate.remote.plan.PlanDefinition;
import org.quorate.remote.plan.PlanEditor;
import org.quorate.remote.plan.PlanExchange;
import org.quorate.remote.plan.PlanLink;
import org.quorate.remote.plan.PlanName;
import org.quorate.remote.plan.PlanStatus;
import org.quorate.remote.plan.PlanStatuses;
import org.quorate.remote.plan.ResolvedPlan;
import org.quorate.remote.plan.RunKind;
import org.quorate.remote.plan.RunResult;
import org.quorate.remote.plan.RunResults;
import org.quorate.remote.plan.RunningPlans;
import org.quorate.tree.Tree;
import org.quorate.tree.remote.ArrivalCheck;
import org.quorate.tree.remote.Peer;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.RemoteReplicas;

class PlanRunsTest {
  private Sites sites;
  private FakeSite east;
  private FakeSite west;

  @BeforeEach
  void pair(@TempDir Path directory) throws Exception {
    sites = Sites.in(directory);
    east = sites.east();
    west = sites.west();
  }

  private static RunResult last(FakeSite site, RunKind kind) throws IOException {
    return status(site).last(kind).orElseThrow();
  }

  private static void failAt(FakeSite site, String name) {
    site.faults =
        (_, call, _) -> {
          if (call.equals(name)) {
            throw new IOException("no route to host");
          }
        };
  }

  /** Fails the site's node before a call, once guest 100 has begun to shut down or to start. */
  private static void crashAt(FakeSite site, String name) {
    site.faults =
        (_, call, done) -> {
          if (call.equals(name) && !done && !site.events.isEmpty()) {
            throw new FakeSite.Crash();
          }
        };
  }

  private static void continueOnAnotherNode(FakeSite site) {
    assertThat(site.crashed).isTrue();
    failAt(site, "nothing");
    site.continueOn("node2");
  }

  private void loseTheNodeOfASwitchoverAt(String call) {
    crashAt(east, call);
    assertThatThrownBy(() -> Sites.handOver(east, RunKind.SWITCHOVER))
        .isInstanceOf(FakeSite.Crash.class);
    continueOnAnotherNode(east);
  }

  private static void assertRunAsBefore(FakeSite site) {
    assertThat(site.machines.values())
        .extracting(guest -> guest.running)
        .containsExactly(true, true, false);
    assertThat(site.machines.values()).noneMatch(guest -> guest.options.containsKey("lock"));
    assertThat(site.machine(101).ha).contains(true);
  }

  private static ArrivalCheck.Risks cannotStart() {
    return new ArrivalCheck.Risks(Optional.of(Message.verbatim("no snippet")), Optional.empty());
  }

  @Test
  void aGuestThatCouldNotStartThereIsNotShutDown() throws Exception {
    west.risks.put(FakeSite.identity(100), cannotStart());

    Sites.handOver(east, RunKind.SWITCHOVER);

    assertThat(east.taskError).contains("no snippet");
    assertThat(east.events).isEmpty();
    assertRunAsBefore(east);
  }

  @Test
  void aStoppedGuestThatCouldNotStartThereIsHandedOver() throws Exception {
    west.risks.put(FakeSite.identity(102), cannotStart());

    Sites.handOver(east, RunKind.SWITCHOVER);

    assertThat(east.taskError).isEmpty();
  }

  @Test
  void aGuestLosesItsFilterOnlyOnRequest() throws Exception {
    west.risks.put(
        FakeSite.identity(102),
        new ArrivalCheck.Risks(Optional.empty(), Optional.of(Message.verbatim("unfiltered"))));

    Sites.handOver(east, RunKind.SWITCHOVER);
    assertThat(east.taskError).contains("--allow-unfiltered");
    assertThat(east.events).isEmpty();

    var unused =
        east.runs.handOver(
            SHOP,
            RunKind.SWITCHOVER,
            new PlanRuns.HandoverOptions(60, false, true),
            east.requester());
    assertRunAsBefore(west);
  }

  @Test
  void theResourceOfAnEarlierVisitDoesNotBringHaBack() throws Exception {
    Sites.handOver(east, RunKind.SWITCHOVER);
    Sites.handOver(west, RunKind.FAILBACK);
    east.machine(101).ha = Optional.empty();

    Sites.handOver(east, RunKind.SWITCHOVER);
    assertThat(west.machine(101).ha).isEmpty();
    Sites.handOver(west, RunKind.FAILBACK);

    assertThat(east.machine(101).ha).isEmpty();
    assertThat(east.machine(101).running).isTrue();
  }

  @Test
  void aSwitchoverAndAFailbackKeepOrderDataAndHa() throws Exception {
    Sites.handOver(east, RunKind.SWITCHOVER);

    assertThat(east.taskError).isEmpty();
    assertThat(east.events).containsExactly("shutdown 101", "shutdown 100");
    assertThat(west.events).containsExactly("start 5100", "ready 5100", "start 5101");
    assertThat(west.machine(101).ha).contains(true);
    assertThat(west.machine(100).ha).isEmpty();
    assertThat(west.machine(100).options).containsEntry("net0", "virtio,bridge=vmbr1");
    assertThat(west.replicatedBack).hasSize(3);
    for (FakeSite site : List.of(east, west)) {
      assertThat(last(site, RunKind.SWITCHOVER).guests())
          .extracting(GuestResult::state)
          .containsExactly(State.READY, State.STARTED, State.STOPPED);
    }
    assertThatThrownBy(() -> Sites.handOver(east, RunKind.FAILBACK))
        .hasMessageEndingWith("run the failback on remote 'west'");

    east.events.clear();
    Sites.handOver(west, RunKind.FAILBACK);

    assertThat(east.events).containsExactly("start 100", "ready 100", "start 101");
    assertThat(east.machine(100).writes).isEqualTo(202);
    assertThat(last(east, RunKind.FAILBACK).bytes()).contains(6000L);
    assertThat(status(east).location()).isEqualTo(PlanStatus.Location.HERE);
  }

  @Test
  void anUnreachableRemoteStopsASwitchoverBeforeAnyShutdown() throws Exception {
    failAt(east, "call");
    Sites.handOver(east, RunKind.SWITCHOVER);

    assertThat(east.taskError).contains("no route to host");
    assertThat(east.events).isEmpty();
  }

  @Test
  void aGuestThatRanAfterItsLastSyncIsNotReleased() throws Exception {
    AtomicInteger requests = new AtomicInteger();
    west.faults =
        (_, call, _) -> {
          if (call.equals("request") && requests.incrementAndGet() == 4) { // the last verification
            east.machine(102).starts++;
          }
        };
    Sites.handOver(east, RunKind.SWITCHOVER);

    assertThat(east.taskError).contains("guest 102: it was started during the switchover");
    assertThat(east.events).endsWith("start 100", "ready 100", "start 101");
    assertThat(west.machines).isEmpty();
  }

  @Test
  void aGuestThatWasChangedAfterItsLastSyncIsNotReleased() throws Exception {
    AtomicInteger requests = new AtomicInteger();
    west.faults =
        (_, call, _) -> {
          if (call.equals("request") && requests.incrementAndGet() == 4) { // the last verification
            east.machine(102).options.put("scsi1", "local:102/vm-102-disk-1.raw");
          }
        };
    Sites.handOver(east, RunKind.SWITCHOVER);

    assertThat(east.taskError).contains("guest 102: its configuration was changed");
    assertThat(west.machines).isEmpty();
  }

  @Test
  void aTestSeparatesVlansAndItsResultReachesTheOtherClock() throws Exception {
    sites.pass(Duration.ofSeconds(90));
    sites.test(10);

    assertThat(west.events).containsSubsequence("start 9100", "ready 9100", "start 9101");
    assertThat(west.machines.values())
        .extracting(copy -> copy.options.get("net0"))
        .containsExactly("virtio,bridge=test0", "virtio,bridge=test1", "virtio,bridge=test2");
    assertThatThrownBy(() -> sites.test(0)).hasMessageContaining("--cleanup");
    sites.exchange();
    RunResult result = last(east, RunKind.TEST);
    assertThat(result.started()).isEqualTo(east.context.clock().instant().getEpochSecond());
    assertThat(result.guests().getFirst())
        .isEqualTo(
            new GuestResult(
                FakeSite.identity(100),
                new VmId(100),
                "guest100",
                State.READY,
                Optional.of(0L),
                Optional.of(90L),
                Optional.empty()));

    FakeSite.Machine clone = new FakeSite.Machine();
    clone.options.putAll(west.machines.get(new VmId(9100)).options);
    west.machines.put(new VmId(777), clone);
    assertThat(west.recover()).isTrue();
    assertThat(west.machines).hasSize(4);
    sites.pass(Duration.ofMinutes(10));
    assertThat(west.recover()).isTrue();
    assertThat(west.machines).containsOnlyKeys(new VmId(777));
    assertThat(west.networks).isEmpty();
  }

  @Test
  void aGuestThatIsNeverReadyFailsTheTestAndTheOthersStart() throws Exception {
    west.neverReady.add(new VmId(9100));
    sites.test(0);

    assertThat(west.taskError).endsWith("guest 5100 failed");
    assertThat(west.log)
        .filteredOn(line -> line.contains("waiting up to 5 s"))
        .singleElement()
        .asString()
        .contains("tcp:10.0.0.5:22");
    assertThat(last(west, RunKind.TEST).guests())
        .extracting(GuestResult::state)
        .containsExactly(State.FAILED, State.STARTED, State.STARTED);
    assertThat(west.machines).isEmpty();
  }

  @Test
  void aScheduledTestRunsOnceWhereTheReplicasAre() throws Exception {
    new PlanEditor(east.context).change(SHOP, Map.of("test-schedule", "daily"), List.of());
    sites.exchange();
    sites.pass(Duration.ofDays(3));
    assertThat(status(west).testOverdue()).isPresent();

    for (FakeSite site : List.of(east, west, west)) {
      new TestSchedule(site.context, site.runs, site.requester().tasks()).startDue();
    }

    assertThat(east.events).isEmpty();
    assertThat(west.events).containsOnlyOnce("start 9100");
    assertThat(status(west).testOverdue()).isEmpty();
  }

  @Test
  void aTestUnderAWrongClockNeitherEndsTheScheduleNorHidesLaterResults() throws Exception {
    new PlanEditor(east.context).change(SHOP, Map.of("test-schedule", "daily"), List.of());
    sites.exchange();
    TestSchedule schedule = new TestSchedule(west.context, west.runs, west.requester().tasks());
    sites.pass(Duration.ofDays(1000));
    schedule.startDue();
    String future = last(west, RunKind.TEST).id();
    sites.pass(Duration.ofDays(-997));

    schedule.startDue();
    schedule.startDue();

    assertThat(west.events).filteredOn("start 9100"::equals).hasSize(2);
    assertThat(last(west, RunKind.TEST).id()).isNotEqualTo(future);
  }

  @Test
  void aScheduledTestWaitsForTheFirstRecoveryPoint() throws Exception {
    new PlanEditor(east.context).change(SHOP, Map.of("test-schedule", "daily"), List.of());
    sites.exchange();
    sites.pass(Duration.ofDays(3));
    west.points.clear();

    new TestSchedule(west.context, west.runs, west.requester().tasks()).startDue();

    assertThat(status(west).results()).isEmpty();
    assertThat(status(west).testOverdue()).isPresent();
  }

  @Test
  void aFailoverNeedsNoSourceAndItsRepetitionOverwritesNothing() throws Exception {
    east.crashed = true;
    west.allowsNetworkChecks = false;
    AtomicInteger activations = new AtomicInteger();
    west.faults =
        (_, call, done) -> {
          if (call.equals("activate") && !done && activations.incrementAndGet() == 1) {
            throw new IOException("storage is offline");
          }
        };
    assertThat(west.runs.points(SHOP, PointChoice.NEWEST).sourceAnswers()).contains(false);
    sites.failover(PointChoice.NEWEST);
    assertThat(last(west, RunKind.FAILOVER).guests())
        .extracting(GuestResult::state)
        .containsExactlyInAnyOrder(State.FAILED, State.STARTED, State.STARTED);

    sites.failover(PointChoice.NEWEST);

    assertThat(west.taskError).isEmpty();
    assertThat(activations).hasValue(4);
    assertThat(west.events).containsExactlyInAnyOrder("start 5100", "start 5101", "start 5102");
    assertThat(west.log).anyMatch(line -> line.contains("--network-checks 1"));
  }

  @Test
  void aSuspectPointIsUsedOnlyIfItIsNamed() throws Exception {
    west.points
        .values()
        .forEach(copies ->
            copies.replaceAll(copy ->
                new FakeSite.Copy(
                    new RemoteReplicas.Point("p0", copy.point().taken(), false, true),
                    copy.writes(),
                    copy.options(),
                    copy.ha())));

    RecoveryPoints offered = west.runs.points(SHOP, PointChoice.NEWEST);
    assertThat(offered.points()).isEqualTo(PointChoice.NONE);
    assertThat(offered.warnings()).asString().contains("is suspect", "--point 5100=p0");

    sites.failover(PointChoice.parse(List.of("5100=p0"), Optional.empty()));
    assertThat(west.machines).containsOnlyKeys(new VmId(5100));
  }

  @Test
  void aFailoverUsesOnlyTheConfirmedPoints() throws Exception {
    Instant first = west.context.clock().instant();
    sites.pass(Duration.ofHours(1));
    east.machine(100).writes = 7;
    var newer = east.context.syncs().sync(new VmId(100), west.name, Progress.SILENT);
    assertThat(west.runs.points(SHOP, PointChoice.NEWEST).points())
        .isEqualTo("5100=p1,5101=p0,5102=p0");
    assertThat(west.runs.points(SHOP, new PointChoice(Map.of(), Optional.of(first))).points())
        .isEqualTo("5100=p0,5101=p0,5102=p0");
    assertThatThrownBy(() -> west.runs.failover(SHOP, List.of("5100=p9"), west.requester()))
        .hasMessageContaining("no recovery point 'p9'");
    assertThatThrownBy(() -> east.runs.points(SHOP, PointChoice.NEWEST))
        .hasMessageEndingWith("run the failover on remote 'west'");

    var unused = west.runs.failover(SHOP, List.of("5100=p0"), west.requester());

    assertThat(west.machines).containsOnlyKeys(new VmId(5100));
    assertThat(west.machine(100).writes).isEqualTo(1);
    assertThat(status(west).location()).isEqualTo(PlanStatus.Location.SPLIT);
  }

  @ParameterizedTest
  @EnumSource(names = {"SWITCHOVER", "FAILOVER"})
  void aGuestIsInOneRunAndOnlyATakeoverDisplacesATest(RunKind kind) throws Exception {
    west.context
        .running()
        .add(
            new RunningPlans.Running(
                "0123456789ab",
                new PlanName("other"),
                RunKind.TEST,
                false,
                FakeSite.NODE,
                List.of(FakeSite.identity(101)),
                List.of(),
                Map.of()));

    assertThatThrownBy(() -> sites.test(0)).hasMessageContaining("plan 'other' is running");
    if (kind == RunKind.FAILOVER) {
      sites.failover(PointChoice.NEWEST);
    } else {
      Sites.handOver(east, kind);
    }
    assertThat(east.taskError).isEmpty();
    assertThat(west.taskError).isEmpty();
    assertThat(status(west).location()).isEqualTo(PlanStatus.Location.HERE);
    assertThat(west.context.running().all()).isEmpty();
  }

  @Test
  void aChangeAndARemovalAreSentUntilTheyArrive() throws Exception {
    PlanEditor editor = new PlanEditor(east.context);
    editor.change(SHOP, Map.of("bridge-map", "management"), List.of());
    sites.exchange();
    assertThat(status(east).delivered()).isFalse();
    assertThat(status(east).deliveryError().orElseThrow().text())
        .contains("Permission check failed");
    assertThat(status(west).bridgeMap()).isEqualTo("vmbr0:vmbr1");

    editor.change(SHOP, Map.of(), List.of("bridge-map"));
    sites.exchange();
    assertThat(status(east).delivered()).isTrue();

    editor.remove(SHOP);
    failAt(east, "call");
    sites.exchange();
    assertThat(new PlanStatuses(east.context).all()).isEmpty();
    assertThat(west.context.plans().all()).hasSize(1);
    failAt(east, "nothing");
    sites.exchange();
    assertThat(east.context.plans().all()).isEmpty();

    west.points.clear();
    new PlanExchange(west.context).round();
    assertThat(west.context.plans().all()).isEmpty();
  }

  @Test
  void theSourceCannotTakeAwayWhatAFailoverNeeds() throws Exception {
    PlanExchange exchange = new PlanExchange(west.context);
    var emptied =
        exchange.receive(west.peer(), SHOP, new ResolvedPlan(List.of(), "1", Optional.empty()));
    exchange.receiveRemoval(west.peer(), SHOP);
    exchange.round();

    sites.failover(PointChoice.NEWEST);

    assertThat(west.events)
        .containsSubsequence("start 5100", "ready 5100", "start 5101")
        .contains("start 5102");
    assertThat(west.machine(100).options).containsEntry("net0", "virtio,bridge=vmbr1");
  }

  @Test
  void guestsAreLockedFromBeforeTheirLastSyncUnlessTheyStay() throws Exception {
    failAt(east, "release");
    Sites.handOver(east, RunKind.SWITCHOVER);

    assertThat(west.points.values()).allMatch(all -> all.getFirst().options().containsKey("lock"));
    assertThat(east.machines.values()).noneMatch(guest -> guest.options.containsKey("lock"));

    failAt(east, "nothing");
    Sites.handOver(east, RunKind.SWITCHOVER);

    assertThat(east.machines.values()).allMatch(guest -> guest.options.containsKey("lock"));
  }

  @Test
  void aChangeOfTheFirewallDuringTheLastSyncFailsTheSwitchover() throws Exception {
    Tree tree = east.context.definitions().tree();
    tree.directories("firewall");
    east.faults =
        (_, call, done) -> {
          if (call.equals("sync") && done && !east.events.isEmpty()) {
            tree.write("firewall/102.fw", "[RULES]\n");
          }
        };

    Sites.handOver(east, RunKind.SWITCHOVER);

    assertThat(east.taskError).contains("guest 102: its configuration was changed");
  }

  @Test
  void aGuestWhoseReplicaIsLostAfterItsReleaseStartsAgainHere() throws Exception {
    east.faults =
        (_, call, _) -> {
          if (call.equals("release")) {
            failAt(west, "requireUsable");
          }
        };

    Sites.handOver(east, RunKind.SWITCHOVER);

    assertThat(west.machines).isEmpty();
    assertThat(east.machine(100).running).isTrue();
  }

  @Test
  void aFailoverBeforeTheFirstReverseSyncUsesTheReleasedDisks() throws Exception {
    Sites.handOver(east, RunKind.SWITCHOVER);
    sites.pass(Duration.ofDays(7));
    Sites.handOver(west, RunKind.FAILBACK);
    int released = west.machine(100).writes;
    sites.pass(Duration.ofSeconds(30));
    east.crashed = true;

    sites.failover(PointChoice.NEWEST);

    assertThat(west.machine(100).writes).isEqualTo(released + 1);
    assertThat(last(west, RunKind.FAILOVER).guests())
        .allMatch(guest -> guest.pointAge().equals(Optional.of(30L)));
  }

  @Test
  void releasedDisksAreNewerThanAnEarlierPointThatIsDatedLater() throws Exception {
    sites.pass(Duration.ofDays(7));
    Sites.handOver(east, RunKind.SWITCHOVER);
    sites.pass(Duration.ofDays(-7));
    Sites.handOver(west, RunKind.FAILBACK);
    int released = west.machine(100).writes;
    east.crashed = true;

    sites.failover(PointChoice.NEWEST);

    assertThat(west.machine(100).writes).isEqualTo(released + 1);
  }

  @Test
  void aTestCreatesItsNetworksOnTheNodeThatTakesAReplicaOver() throws Exception {
    west.keeper = new NodeName("failed");

    sites.test(10);

    assertThat(west.context.tests().all().getFirst().nodes()).containsExactly(FakeSite.NODE);
  }

  @Test
  void aSwitchoverIsRefusedWhileTheTargetCannotWriteItsVolumes() throws Exception {
    west.behind = Optional.of(Message.verbatim("no room"));

    Sites.handOver(east, RunKind.SWITCHOVER);

    assertThat(east.taskError).contains("no room");
    assertThat(east.events).isEmpty();
  }

  @Test
  void aRemoteReachesOnlyItsOwnPlansAndGuests() throws Exception {
    Peer third = new Peer(new RemoteName("third"), "token");
    PlanExchange exchange = new PlanExchange(west.context);
    ResolvedPlan plan = west.context.plans().get(SHOP).plan();
    PlanName own = new PlanName("own");
    PlanLink.Handover handover =
        new PlanLink.Handover(
            "0123456789ab",
            RunKind.SWITCHOVER,
            0,
            0,
            0,
            true,
            false,
            List.of(new PlanLink.Released(FakeSite.identity(102), "p0", 2, true)));

    assertThatThrownBy(() -> exchange.receive(third, SHOP, plan))
        .hasMessageContaining("already exists");
    exchange.receiveRemoval(third, SHOP);
    assertThatThrownBy(() -> west.runs.receive(third, SHOP, handover, west.requester()))
        .hasMessageContaining("does not exist");
    var unused = exchange.receive(third, own, plan);
    assertThatThrownBy(() -> west.runs.receive(third, own, handover, west.requester()))
        .hasMessageContaining("has no replica");
    assertThat(status(west).guests()).hasSize(3);
  }

  @Test
  void aBadSectionDisablesOnlyItself() throws Exception {
    Tree tree = east.context.definitions().tree();
    tree.write(
        PlanDefinition.FILE,
        "plan: loop\n\tremote west\n\tguests 100,101\n\torder 100 after 101; 101 after 100\n\n"
            + tree.read(PlanDefinition.FILE).orElseThrow());
    sites.exchange();

    assertThat(new PlanStatuses(east.context).all())
        .extracting(plan -> plan.error().map(Message::code).orElse(""))
        .containsExactly("recovery.cycle", "");
    assertThat(west.context.plans().all()).hasSize(1);
  }

  @Test
  void aWithdrawnGuestStaysUntilTheTargetAgrees() throws Exception {
    new PlanEditor(east.context)
        .change(SHOP, Map.of("guests", "100,102"), List.of("pool", "order"));
    sites.exchange();
    sites.exchange();

    assertThat(status(west).withdrawn()).containsExactly(west.id(101));
    assertThat(status(west).guests().getLast().after()).containsExactly(west.id(100));

    new PlanEditor(west.context).change(SHOP, Map.of(), List.of("withdrawn"));
    sites.exchange();

    assertThat(status(west).guests()).hasSize(2);
  }

  @Test
  void pointsAreInUseWhileTheyAwaitAConfirmationAndDuringRuns() throws Exception {
    var shown = west.runs.points(SHOP, PointChoice.NEWEST);
    assertThat(west.context.pointsInUse().ids()).containsExactly("p0");
    sites.pass(Duration.ofHours(1));
    assertThat(west.context.pointsInUse().ids()).isEmpty();

    Set<String> used = new HashSet<>();
    west.faults =
        (_, call, _) -> {
          if (call.equals("copy") || call.equals("accept")) {
            used.addAll(west.context.pointsInUse().ids());
          }
        };
    sites.test(0);
    Sites.handOver(east, RunKind.SWITCHOVER);

    assertThat(used).containsExactlyInAnyOrder("p0", "p2");
    assertThat(west.context.pointsInUse().ids()).isEmpty();
  }

  @Test
  void aSwitchoverIsEvidenceOnlyForGuestsThatWereHandedOver() throws Exception {
    failAt(east, "shutDown");
    Sites.handOver(east, RunKind.SWITCHOVER);
    assertThat(east.context.results().byGuest().get(FakeSite.identity(100)))
        .extracting(RunResults.GuestRun::isEvidence)
        .containsExactly(false);
    assertThat(east.log).anyMatch(line -> line.contains("--force-stop"));

    failAt(east, "nothing");
    west.neverReady.add(west.id(100));
    Sites.handOver(east, RunKind.SWITCHOVER);
    for (FakeSite site : List.of(east, west)) {
      assertThat(site.context.results().byGuest().get(FakeSite.identity(100)))
          .extracting(RunResults.GuestRun::isEvidence)
          .containsExactly(true);
    }
  }

  @Test
  void aPlanCoversTheGuestsOfItsLastDeliveryWhileAChangeCannotBeSent() throws Exception {
    east.add(103, true, false, "virtio");
    failAt(east, "call");
    sites.exchange();

    assertThat(east.context.plans().get(SHOP).covers(FakeSite.identity(100))).isTrue();
    assertThat(east.context.plans().get(SHOP).covers(FakeSite.identity(103))).isFalse();
  }

  @Test
  void aFailoverEndsTheKeptCopiesOfItsPlan() throws Exception {
    sites.test(60);

    sites.failover(PointChoice.NEWEST);

    assertThat(west.recover()).isTrue();
    assertThat(west.machines).containsOnlyKeys(west.id(100), west.id(101), west.id(102));
  }

  @Test
  void anotherNodeRepeatsASwitchoverWithTheGuestsThatRanBeforeTheFirstOne() throws Exception {
    loseTheNodeOfASwitchoverAt("sync");
    east.machine(101).ha = Optional.empty(); // ignored, as during its shutdown
    assertThat(status(east).interrupted())
        .contains(new PlanStatus.InterruptedRun(RunKind.SWITCHOVER, "node1", RunKind.SWITCHOVER));

    Sites.handOver(east, RunKind.SWITCHOVER);

    assertThat(east.taskError).isEmpty();
    assertRunAsBefore(west);
    assertThat(status(east).interrupted()).isEmpty();
  }

  @Test
  void aRepeatedSwitchoverThatFailsRollsTheFirstOneBack() throws Exception {
    loseTheNodeOfASwitchoverAt("sync");
    failAt(east, "call");

    Sites.handOver(east, RunKind.SWITCHOVER);

    assertThat(east.taskError).contains("no route to host");
    assertRunAsBefore(east);
  }

  @Test
  void aFailoverThatAnotherNodeRepeatsKeepsHa() throws Exception {
    crashAt(west, "start");
    assertThatThrownBy(() -> sites.failover(PointChoice.NEWEST)).isInstanceOf(FakeSite.Crash.class);
    continueOnAnotherNode(west);

    sites.failover(PointChoice.NEWEST);

    assertThat(west.taskError).isEmpty();
    assertThat(west.machine(101).ha).contains(true);
  }

  @Test
  void aFailoverCompletesASwitchoverWhoseNodeInTheTargetHasFailed() throws Exception {
    crashAt(west, "start");
    Sites.handOver(east, RunKind.SWITCHOVER);
    continueOnAnotherNode(west);
    assertThatThrownBy(() -> Sites.handOver(west, RunKind.FAILBACK))
        .hasMessageEndingWith("'quorate recovery failover shop'");

    sites.failover(PointChoice.NEWEST);

    assertThat(west.taskError).isEmpty();
    assertRunAsBefore(west);
    assertThat(west.replicatedBack).hasSize(3);
  }

  @Test
  void aRepeatedFailoverEndsTheWaitForTheLostSiteAfterABoot() throws Exception {
    sites.failover(PointChoice.NEWEST);
    var claims = Map.copyOf(west.claims);
    west.machines.values().forEach(guest -> guest.running = false);
    west.unconfirmed.addAll(west.machines.keySet());

    sites.failover(PointChoice.NEWEST);

    assertThat(west.taskError).isEmpty();
    assertThat(west.machines.values()).allMatch(guest -> guest.running && guest.writes == 2);
    assertThat(west.claims).isEqualTo(claims);
  }

  @Test
  void aTakeoverWhoseReplicaIsGoneEndsWithAnUnlockedGuest() throws Exception {
    failAt(west, "activate");
    sites.failover(PointChoice.NEWEST);
    failAt(west, "nothing");
    west.points.clear();
    for (int guest : List.of(100, 101, 102)) { // restored from backups
      west.machines.put(west.id(guest), new FakeSite.Machine());
    }
    west.machine(102).options.put("lock", "replica");

    assertThatThrownBy(() -> Sites.handOver(west, RunKind.FAILBACK))
        .hasMessageStartingWith("the takeover of guest 5102 is unfinished");
    assertThat(west.context.activations().all()).containsExactly(FakeSite.identity(102));
  }
}
