package org.quorate.lab.nemesis.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPlan;

class ScheduleTest {
  private static final List<Fault> ALL = List.of(Fault.values());

  private static List<Schedule.Step> steps(long seed, int rounds) {
    Schedule schedule = new Schedule(seed, ALL, Optional.empty(), Optional.empty());
    return IntStream.rangeClosed(1, rounds).mapToObj(schedule::step).toList();
  }

  @Test
  void theSeedDeterminesTheFaults() {
    assertThat(steps(1, 50)).isEqualTo(steps(1, 50)).isNotEqualTo(steps(2, 50));
  }

  @Test
  void eachFaultOccursBeforeAnyRepeats() {
    assertThat(steps(1, ALL.size())).map(Schedule.Step::fault).hasSameElementsAs(ALL);
  }

  @Test
  void anOutageCostsQuorumAndEndsWithoutWaitingForGuests() {
    assertThat(steps(1, 200))
        .filteredOn(step -> step.fault() == Fault.CUT_ALL)
        .isNotEmpty()
        .allMatch(step -> step.seconds() >= 15 && !step.isLong());
  }

  @Test
  void everyRoleGetsShortAndLongFaults() {
    for (Target target : Target.values()) {
      assertThat(steps(1, 50))
          .filteredOn(step -> step.target() == target && step.fault().lasts())
          .map(Schedule.Step::isLong)
          .contains(true, false);
    }
  }

  @Test
  void theReplayHasEveryOptionThatShapesTheSchedule() {
    List<Fault> faults = List.of(Fault.HUNG_DISK, Fault.CUT);
    assertThat(new Schedule(7, faults, Optional.of(35), Optional.of(Target.MASTER)).options(3))
        .isEqualTo("--seed 7 --rounds 3 --faults hung-disk,cut --seconds 35 --target master");
  }

  @Test
  void theOtherNodeHasNoRoleUnlessAllHaveOne() {
    LabNode leader = new LabNode(1);
    LabNode master = new LabNode(2);
    assertThat(new Roles(new LabPlan(3).nodes(), leader, master).select(Target.OTHER, 1))
        .isEqualTo(new LabNode(3));
    assertThat(new Roles(new LabPlan(2).nodes(), leader, master).select(Target.OTHER, 1))
        .isEqualTo(master);
  }
}
