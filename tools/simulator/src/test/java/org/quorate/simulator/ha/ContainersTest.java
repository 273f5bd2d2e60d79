package org.quorate.simulator.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.fault.FailingHolds;
import org.quorate.simulator.ha.fault.Fault;
import org.quorate.simulator.ha.fault.HangingRelease;
import org.quorate.simulator.ha.fault.MovedGuest;
import org.quorate.simulator.ha.fault.Partition;
import org.quorate.simulator.ha.invariant.OneOwnerPerGuest;
import org.quorate.simulator.ha.world.BrokenRules;
import org.quorate.simulator.ha.world.HeldGuests;
import org.quorate.simulator.ha.world.World;
import org.quorate.testing.Seeds;

/**
 * A container never has two writers, although its host writes on after its processes have ended.
 */
class ContainersTest {
  private static final int SEEDS = Seeds.repetitions(60, 200);
  private static final ServiceId GUEST = new ServiceId("ct", "200");
  private static final NodeName HOME = new NodeName("node3");
  private static final NodeName OTHER = new NodeName("node1");
  private static final Fault CUT_OFF = new Partition(new TreeSet<>(Set.of(HOME)));
  private static final Fault HANG = new HangingRelease(HOME);
  private static final Fault MOVE = new MovedGuest(OTHER, GUEST, OTHER);

  private final List<String> story = new ArrayList<>();

  /** The violation of a run without fence devices, in which only the lease protects the guest. */
  private Optional<String> run(Run.Terms terms, Fault... faults) {
    World.Shape shape =
        World.Shape.of(3, Map.of(GUEST, ServiceConfig.of(RequestedState.STARTED, HOME)), false);
    List<Plan.Trouble> troubles =
        List.of(faults).stream().map(fault -> new Plan.Trouble(90_000, 390_000, fault)).toList();
    return Run.of(1, new Plan(shape, troubles), terms.told(story::add)).violation();
  }

  private static Run.Terms breaking(BrokenRules rules) {
    return Run.Terms.usual().breaking(rules).checkingOnly(new OneOwnerPerGuest());
  }

  private List<String> events() {
    return story.stream().map(line -> line.strip().replaceFirst("^\\S+ +", "")).toList();
  }

  @Test
  void noSeedViolatesAnInvariant() {
    List<Run.Report> reports =
        LongStream.range(0, SEEDS)
            .map(i -> -Math.abs(Seeds.ofRun()) - i)
            .parallel()
            .mapToObj(Run::of)
            .toList();
    assertThat(reports.stream().filter(report -> report.violation().isPresent()))
        .extracting(report -> report.replay() + ": " + report.violation().orElseThrow())
        .isEmpty();
    assertThat(reports)
        .anyMatch(
            report -> report.recoveries() > 0 && report.faults().containsKey("HangingRelease"));
  }

  @Test
  void aNodeThatCannotHoldItReleasesTheVolumesAndStaysUp() {
    assertThat(run(Run.Terms.usual(), new FailingHolds(HOME, HeldGuests.Step.SUSPEND), CUT_OFF))
        .isEmpty();
    assertThat(events())
        .containsSubsequence(
            "ct:200 has no processes on node3, but its page cache writes on",
            "ct:200 ended on node3")
        .anyMatch(event -> event.startsWith("config of ct:200 moves node3"))
        .noneMatch(event -> event.startsWith("node3's watchdog resets it"));
  }

  @Test
  void aReleaseThatHangsLeavesTheNodeToItsWatchdog() {
    assertThat(run(Run.Terms.usual(), HANG, CUT_OFF)).isEmpty();
    assertThat(events())
        .anyMatch(event -> event.startsWith("node3's watchdog resets it"))
        .anyMatch(event -> event.startsWith("config of ct:200 moves node3"));
  }

  @Test
  void aProofWithoutReleaseLetsTwoHostsWrite() {
    BrokenRules hasty =
        new BrokenRules() {
          @Override
          public boolean provesWithoutRelease() {
            return true;
          }
        };
    assertThat(run(breaking(hasty), HANG, CUT_OFF).orElse("")).contains("concurrent writers");
  }

  @Test
  void aMigrationRestartsTheContainerOnItsTargetAfterTheRelease() {
    assertThat(run(Run.Terms.usual(), MOVE)).isEmpty();
    assertThat(events())
        .containsSubsequence(
            "ct:200 ended on node3",
            "config of ct:200 moves node3 -> node1",
            "ct:200 runs on node1");
  }

  @Test
  void aMigrationFailsWhileTheReleaseHangsAndWouldOtherwiseLetTwoHostsWrite() {
    assertThat(run(Run.Terms.usual(), HANG, MOVE)).isEmpty();
    BrokenRules hasty =
        new BrokenRules() {
          @Override
          public boolean stopsWithoutRelease() {
            return true;
          }
        };
    assertThat(run(breaking(hasty), HANG, MOVE).orElse("")).contains("concurrent writers");
  }
}
