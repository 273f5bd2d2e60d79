package org.quorate.lab.nemesis.timeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.lab.nemesis.timeline.Promise.CONTAINMENT;
import static org.quorate.lab.nemesis.timeline.Promise.MEMORY;
import static org.quorate.lab.nemesis.timeline.Promise.ONE_WRITER;
import static org.quorate.lab.nemesis.timeline.Promise.RECOVERY;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Stories of one guest, which begins on node1, with one sample a second. */
class TimelineCheckerTest {
  private final List<Sample> samples = new ArrayList<>();
  private final Map<String, String> hosts = new HashMap<>(Map.of("node1", "1", "node2", "1"));
  private String boot = "a";
  private Set<String> held = Set.of();
  private long counter;
  private long foreignWrites;
  private boolean migrating;

  @BeforeEach
  void theGuestRuns() {
    writes(2, "a", "node1");
  }

  private void writes(int seconds, String instance, String... nodes) {
    boot = instance;
    for (int i = 0; i < seconds; i++) {
      counter++;
      silent(1, nodes);
    }
  }

  private void silent(int seconds, String... nodes) {
    for (int i = 0; i < seconds; i++) {
      var guest = new Sample.Guest(Set.of(nodes), held, boot, counter, foreignWrites);
      samples.add(new Sample(samples.size() * 1000L, migrating, hosts, Map.of("vm:101", guest)));
    }
  }

  private void failsOver() {
    silent(20);
    silent(15, "node2");
    writes(3, "b", "node2");
  }

  private List<Violation> check(String... faulty) {
    return check(new Tolerance(Set.of(faulty), true, 0));
  }

  private List<Violation> check(Tolerance tolerance) {
    return TimelineChecker.check(new Timeline(samples), tolerance);
  }

  private static Tolerance outage(int seconds) {
    return new Tolerance(Set.of("node1", "node2"), false, seconds * 1000L);
  }

  @Test
  void aHeldInstanceMayOutlastTheFailoverIfItIsDiscarded() {
    held = Set.of("node1");
    failsOver();
    held = Set.of();
    writes(1, "b", "node2");
    migrating = true;
    writes(2, "b", "node1", "node2");
    assertThat(check("node1")).isEmpty();
  }

  @Test
  void aHeldInstanceThatResumesAfterItsSuccessorIsFoundBeforeItWrites() {
    held = Set.of("node1");
    silent(1, "node2");
    silent(1);
    held = Set.of();
    silent(1, "node1");
    assertThat(check("node1"))
        .containsExactly(
            ONE_WRITER.violated("vm:101 resumed on node1 at 4.0 s, after it ran elsewhere"));
  }

  @Test
  void aGuestMayBeHeldForAsLongAsAnOutageLasts() {
    held = Set.of("node1");
    silent(101);
    held = Set.of();
    writes(2, "a", "node1");
    assertThat(check(outage(100))).isEmpty();
    assertThat(check(outage(10)))
        .containsExactly(RECOVERY.violated("vm:101 was down for more than 20.0 s"));
    assertThat(check("node2")).contains(CONTAINMENT.violated("vm:101 stopped on node1 at 2.0 s"));
    assertThat(new Timeline(samples).effects()).containsExactly("vm:101 was held for 100.0 s");
  }

  @Test
  void aFailoverAfterAnOutageIsFound() {
    failsOver();
    assertThat(check(outage(30)))
        .containsExactly(MEMORY.violated("vm:101 rebooted on node2 at 37.0 s"));
  }

  @Test
  void aRebootOnTheFaultyNodeIsFoundUnlessItsHostFailed() {
    writes(1, "b", "node1");
    assertThat(check("node1"))
        .containsExactly(MEMORY.violated("vm:101 rebooted on node1 at 2.0 s"));
    samples.removeLast();
    hosts.put("node1", "2");
    writes(1, "b", "node1");
    assertThat(check("node1")).isEmpty();
  }

  @Test
  void aFaultyNodeThatCanAnswerMustKeepItsPower() {
    hosts.remove("node1");
    failsOver();
    assertThat(check(new Tolerance(Set.of("node1"), false, 0)))
        .containsExactly(MEMORY.violated("node1 was reset or powered off at 2.0 s"));
  }

  @Test
  void theFaultyNodeMayLoseItsPowerAndItsGuest() {
    hosts.remove("node1");
    failsOver();
    assertThat(check("node1")).isEmpty();
    assertThat(new Timeline(samples).effects())
        .containsExactly(
            "node1 was reset or powered off at 2.0 s",
            "vm:101 restarted on node2, downtime 35.0 s");
  }

  @Test
  void aForeignWriteIsFound() {
    foreignWrites = 1;
    writes(1, "a", "node1");
    assertThat(check("node1"))
        .containsExactly(ONE_WRITER.violated("vm:101 reported a foreign write at 2.0 s"));
  }

  @Test
  void aWriteOfTheReplacedInstanceIsFound() {
    failsOver();
    writes(1, "a", "node2");
    assertThat(check("node1"))
        .contains(ONE_WRITER.violated("boot a of vm:101 wrote at 40.0 s, after boot b"));
  }

  @Test
  void twoInstancesAreFoundBeforeTheSecondWrites() {
    writes(1, "a", "node1", "node2");
    assertThat(check("node1")).as("one sample is not atomic").isEmpty();
    writes(1, "a", "node1", "node2");
    assertThat(check("node1"))
        .containsExactly(ONE_WRITER.violated("vm:101 ran on node1 and node2 at 3.0 s"));
  }

  @Test
  void aLiveMigrationIsNoViolation() {
    migrating = true;
    writes(3, "a", "node1", "node2");
    writes(3, "a", "node2");
    assertThat(check()).isEmpty();
  }

  @Test
  void aMigrationThatLosesTheGuestIsFound() {
    migrating = true;
    writes(3, "a", "node1", "node2");
    silent(1);
    assertThat(check())
        .containsExactly(CONTAINMENT.violated("vm:101 stopped on node1 and node2 at 5.0 s"));
  }

  @Test
  void aGuestThatStaysDownIsFoundEvenIfItReturnsLater() {
    Violation down = RECOVERY.violated("vm:101 was down for more than 90.0 s");
    silent(90);
    assertThat(check("node1")).isEmpty();
    silent(1);
    assertThat(check("node1")).containsExactly(down);
    writes(3, "b", "node2");
    assertThat(check("node1")).containsExactly(down);
  }

  @Test
  void aGuestThatIsKilledOnAHealthyNodeIsFound() {
    silent(1);
    assertThat(check("node2"))
        .containsExactly(CONTAINMENT.violated("vm:101 stopped on node1 at 2.0 s"));
  }

  @Test
  void aRestartBetweenTwoSamplesIsFound() {
    writes(1, "b", "node1");
    assertThat(check("node2"))
        .containsExactly(CONTAINMENT.violated("vm:101 stopped on node1 at 2.0 s"));
  }

  @Test
  void aGuestThatIsPausedOnAHealthyNodeIsFound() {
    silent(10, "node1");
    assertThat(check("node2")).isEmpty();
    silent(1, "node1");
    assertThat(check("node2"))
        .containsExactly(CONTAINMENT.violated("vm:101 stopped on node1 at 12.0 s"));
  }

  @Test
  void aGuestThatStopsAfterItsFailoverIsFound() {
    failsOver();
    silent(1);
    assertThat(check("node1"))
        .containsExactly(CONTAINMENT.violated("vm:101 stopped on node2 at 40.0 s"));
  }

  @Test
  void aHealthyHostThatIsResetOrPoweredOffIsFound() {
    Violation lost = CONTAINMENT.violated("node2 was reset or powered off at 2.0 s");
    hosts.put("node2", "2");
    writes(1, "a", "node1");
    assertThat(check("node1")).containsExactly(lost);
    samples.removeLast();
    hosts.remove("node2");
    writes(1, "a", "node1");
    assertThat(check("node1")).containsExactly(lost);
  }

  @Test
  void aGuestRunsOnlyWithAProcessThatWrites() {
    assertThat(new Timeline(samples).allGuestsRun()).isTrue();
    writes(1, "a", "node2");
    assertThat(new Timeline(samples).allGuestsRun()).as("node1 may have written that").isFalse();
    writes(1, "b", "node2");
    assertThat(new Timeline(samples).allGuestsRun()).isTrue();
    silent(2, "node2");
    assertThat(new Timeline(samples).allGuestsRun()).as("it is paused").isFalse();
    writes(2, "b");
    assertThat(new Timeline(samples).allGuestsRun()).as("it has no process").isFalse();
  }
}
