package org.quorate.remote.plan.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorate.model.Refused;
import org.quorate.operations.journal.Operation;
import org.quorate.remote.plan.PlanStatus;
import org.quorate.remote.plan.RunKind;
import org.quorate.testing.Suite;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;
import org.quorate.tree.remote.GuestOwnership;

/** Both clusters, while calls fail, answers are lost, tasks are stopped and daemons crash. */
class RunFaultsTest {
  private static final int FAULTS_MAX = 3;
  private static final List<Integer> GUESTS = List.of(100, 101, 102);

  @TempDir Path directory;

  @FunctionalInterface
  private interface Request {
    void send() throws Exception;
  }

  @Property(tries = 10, soakTries = 1000)
  @Tag(Suite.SLOW)
  void aSwitchoverLeavesEachGuestInOneClusterWithAllItsWrites(@ForAll long seed) throws Exception {
    Sites sites = Sites.in(Files.createTempDirectory(directory, "sites"));
    live(sites, seed, 400, () -> Sites.handOver(sites.east(), RunKind.SWITCHOVER));

    assertInOneCluster(sites);
  }

  @Property(tries = 10, soakTries = 1000)
  void anotherNodeCompletesASwitchoverWhoseNodeStaysDown(@ForAll long seed) throws Exception {
    Sites sites = Sites.in(Files.createTempDirectory(directory, "sites"));
    Random random = new Random(seed);
    FakeSite site = random.nextBoolean() ? sites.east() : sites.west();
    loseNode(site, random.nextInt(250), () -> Sites.handOver(sites.east(), RunKind.SWITCHOVER));

    for (FakeSite each : List.of(sites.east(), sites.west())) {
      assertThat(each.recover()).isTrue();
      RunKind remedy =
          Sites.status(each).interrupted().map(PlanStatus.InterruptedRun::completedBy).orElse(null);
      if (remedy == RunKind.SWITCHOVER) {
        Sites.handOver(each, remedy);
      } else if (remedy == RunKind.FAILOVER) { // it takes no further guest
        var unused = each.runs.failover(Sites.SHOP, pointsOfOwnedGuests(each), each.requester());
      }
      assertThat(Sites.status(each).interrupted()).isEmpty();
      assertThat(each.violations).isEmpty();
    }

    assertGuestsInOneCluster(sites);
  }

  private static List<String> pointsOfOwnedGuests(FakeSite site) throws IOException {
    var pending = site.context.activations().all();
    return GUESTS.stream()
        .filter(guest -> owns(site, guest) && pending.contains(FakeSite.identity(guest)))
        .map(guest ->
            site.id(guest)
                + "="
                + site.points.get(FakeSite.identity(guest)).getFirst().point().id())
        .toList();
  }

  @Property(tries = 10, soakTries = 1000)
  void anotherNodeCompletesAFailoverWhoseNodeStaysDown(@ForAll long seed) throws Exception {
    Sites sites = Sites.in(Files.createTempDirectory(directory, "sites"));
    loseNode(sites.west(), new Random(seed).nextInt(200), () -> sites.failover(PointChoice.NEWEST));

    assertRepeatedFailover(sites);
  }

  /** Sends the request; the site's node fails after that many chances, and does not return. */
  private static void loseNode(FakeSite site, int chances, Request request) throws Exception {
    AtomicInteger calls = new AtomicInteger();
    site.faults =
        (_, _, _) -> {
          if (!isPointCheck() && calls.getAndIncrement() == chances) {
            throw new FakeSite.Crash();
          }
        };
    try {
      request.send();
    } catch (FakeSite.Crash lost) {
      assertThat(site.crashed).isTrue();
    }
    site.faults = (_, _, _) -> {};
    site.continueOn("node2");
  }

  /** These checks only read, and run in parallel: a seed could not replay their faults. */
  private static boolean isPointCheck() {
    return Thread.currentThread().getName().equals("point-check");
  }

  static List<String> phases() {
    return RunDriver.KIND.phases();
  }

  /** The contract of the journal, which the other kinds meet in RecoveryContractTest. */
  @ParameterizedTest
  @MethodSource("phases")
  void anInterruptedRunIsRecoveredAndRecoveringItAgainIsHarmless(String phase) throws Exception {
    Sites sites = Sites.in(directory);
    FakeSite site =
        Set.of("copy", "boot", "clean-up", "acquire", "activate", "start", "protect")
                .contains(phase)
            ? sites.west()
            : sites.east();
    List<Operation> interrupted = new ArrayList<>();
    site.faults =
        (_, _, done) -> {
          for (Operation found : site.journal.list(RunDriver.KIND)) {
            // The last phase calls no port: its record follows the end of the reservation.
            boolean ended =
                found.phase().equals("report") && site.context.running().all().isEmpty();
            if (done && (ended ? "end" : found.phase()).equals(phase)) {
              interrupted.add(found.inPhase(phase));
              throw new FakeSite.Crash();
            }
          }
        };
    var crash =
        catchThrowable(() -> {
          sites.test(0);
          Sites.handOver(sites.east(), RunKind.SWITCHOVER);
        });
    assertThat(interrupted).as("ended with %s", crash).hasSize(1);
    site.faults = (_, _, _) -> {};

    for (int recovery = 0; recovery < 2; recovery++) {
      site.restart();
      site.journal.write(interrupted.getFirst());
      assertRecovered(sites);
      assertInOneCluster(sites);
      assertThat(sites.west().networks).isEmpty();
      assertThat(sites.west().machines.values())
          .noneMatch(copy -> copy.options.containsKey("tags"));
    }
  }

  private static void assertGuestsInOneCluster(Sites sites) {
    for (int guest : GUESTS) {
      List<FakeSite> owners =
          Stream.of(sites.east(), sites.west()).filter(site -> owns(site, guest)).toList();
      assertThat(owners).as("owners of %d", guest).hasSize(1);
      FakeSite.Machine machine = owners.getFirst().machine(guest);
      assertThat(machine.running).as("%d runs", guest).isEqualTo(guest != 102);
      assertThat(machine.options).doesNotContainKey("lock");
      assertThat(machine.ha).isEqualTo(Optional.of(true).filter(_ -> guest == 101));
      assertThat(owners.getFirst().other.machine(guest).running).isFalse();
      assertThat(machine.writes)
          .isEqualTo(sites.east().machine(guest).writes + sites.west().machine(guest).starts);
    }
  }

  private static void assertInOneCluster(Sites sites) throws IOException {
    assertGuestsInOneCluster(sites);
    boolean allThere = GUESTS.stream().allMatch(guest -> owns(sites.west(), guest));
    Sites.status(sites.east())
        .last(RunKind.SWITCHOVER)
        .ifPresent(result -> assertThat(result.passed()).isEqualTo(allThere));
  }

  @Property(tries = 5, soakTries = 1000)
  void aTestLeavesNothingBehind(@ForAll long seed) throws Exception {
    Sites sites = Sites.in(Files.createTempDirectory(directory, "sites"));
    live(sites, seed, 90, () -> sites.test(0));

    assertThat(sites.west().machines).isEmpty();
    assertThat(sites.west().networks).isEmpty();
    assertThat(sites.west().context.tests().all()).isEmpty();
    assertThat(GUESTS).allMatch(guest -> owns(sites.east(), guest) && !owns(sites.west(), guest));
  }

  @Property(tries = 5, soakTries = 1000)
  void aRepeatedFailoverStartsEachGuestOnceFromItsPoint(@ForAll long seed) throws Exception {
    Sites sites = Sites.in(Files.createTempDirectory(directory, "sites"));
    live(sites, seed, 150, () -> sites.failover(PointChoice.NEWEST));

    assertRepeatedFailover(sites);
  }

  private static void assertRepeatedFailover(Sites sites) throws Exception {
    sites.failover(PointChoice.NEWEST);

    assertThat(sites.west().taskError).isEmpty();
    assertThat(GUESTS)
        .allMatch(guest ->
            sites.west().machine(guest).running && sites.west().machine(guest).writes == 1);
    assertThat(sites.west().machine(101).ha).contains(true);
  }

  private static boolean owns(FakeSite site, int guest) {
    return site.claims.get(FakeSite.identity(guest)).role() == GuestOwnership.Role.OWNER;
  }

  /**
   * Sends the request under faults, and lets both daemons finish.
   *
   * @param chances about how many faults could hit a run
   */
  private static void live(Sites sites, long seed, int chances, Request request) throws Exception {
    Random random = new Random(seed);
    Map<Integer, Integer> faults = new HashMap<>();
    for (int count = 1 + random.nextInt(FAULTS_MAX); count > 0; count--) {
      faults.put(random.nextInt(chances), random.nextInt(3));
    }
    AtomicInteger calls = new AtomicInteger();
    List<FakeSite> both = List.of(sites.east(), sites.west());
    both.forEach(site ->
        site.faults =
            (_, _, _) -> {
              switch (isPointCheck() ? -1 : faults.getOrDefault(calls.getAndIncrement(), -1)) {
                case 0 -> throw new IOException("injected");
                case 1 -> throw new FakeSite.Crash();
                case 2 -> throw new InterruptedException();
                default -> {}
              }
            });
    try {
      request.send();
    } catch (FakeSite.Crash | IOException | InterruptedException | Refused failed) {
      var cleared = Thread.interrupted();
      assertThat(calls.get()).isGreaterThan(Collections.min(faults.keySet()));
    }
    for (int round = 0; round < 2 * FAULTS_MAX; round++) {
      for (FakeSite site : both) {
        var finished = site.recover();
      }
    }
    both.forEach(site -> site.faults = (_, _, _) -> {});
    assertRecovered(sites);
  }

  private static void assertRecovered(Sites sites) throws Exception {
    for (FakeSite site : List.of(sites.west(), sites.east())) {
      assertThat(site.recover()).as("%s", site.log).isTrue();
      assertThat(site.context.running().all()).isEmpty();
      assertThat(site.violations).isEmpty();
    }
    sites.pass(Duration.ofMinutes(1));
    sites.exchange();
  }
}
