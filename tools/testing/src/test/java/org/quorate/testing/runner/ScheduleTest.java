package org.quorate.testing.runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ScheduleTest {
  private static final double NO_LIMIT = Double.POSITIVE_INFINITY;

  private final Schedule schedule = new Schedule(2);
  private int classes;

  private Unit unit(Kind kind) {
    return Units.testClass(kind, "modules/ha/src/test/java/a/Number" + ++classes + "Test.java");
  }

  private Job job(Kind kind, Standing standing, double load) {
    return new Job(List.of(unit(kind)), standing, 600, load, true);
  }

  private Job job(Kind kind, double load) {
    return job(kind, Standing.OUTDATED, load);
  }

  private Optional<Job> beside(Job running, Job... waiting) {
    return schedule.next(
        List.of(waiting), List.of(new Schedule.Busy(running, running.load())), NO_LIMIT);
  }

  @Test
  void jobsOverlapWhileTheirLoadLeavesProcessorTimeUnused() {
    Job heavy = job(Kind.LAB, 1.5);
    Job light = job(Kind.LAB, 0.6);

    assertThat(beside(job(Kind.LAB, 1), heavy, light)).contains(light);
    assertThat(beside(heavy, light)).isEmpty();
    assertThat(schedule.next(List.of(job(Kind.LAB, 2.5)), List.of(), NO_LIMIT)).isPresent();
  }

  @Test
  void computationsFillAllProcessorsButNotBesideALab() {
    assertThat(beside(job(Kind.COMPUTE, 1.2), job(Kind.COMPUTE, 1.2))).isPresent();
    assertThat(beside(job(Kind.LAB, 1.2), job(Kind.COMPUTE, 1.2))).isEmpty();
  }

  @Test
  void jobsThatShareNamesOrFilesNeverOverlap() {
    Job lab = job(Kind.LAB, 0.1);
    Job script = new Job(List.of(Units.script(Kind.LAB, "a", "")), Standing.OUTDATED, 1, 0.1, true);

    assertThat(beside(job(Kind.HOST, 0.1), job(Kind.HOST, 0.1))).isEmpty();
    assertThat(beside(lab, lab)).as("one class in two steps").isEmpty();
    assertThat(beside(script, script)).isEmpty();
    assertThat(beside(lab, job(Kind.ALONE, 0.1))).isEmpty();
    assertThat(beside(lab, script)).isPresent();
  }

  @ParameterizedTest
  @EnumSource(names = {"HOST", "MACHINE"})
  void aJobWithDeadlinesNeverOverlapsWithTheDaemonsOfALab(Kind kind) {
    Job other = job(Kind.COMPUTE, 0.1);

    assertThat(beside(job(Kind.LAB, 0.1), job(kind, 0.1), other)).contains(other);
    assertThat(beside(job(kind, 0.1), job(Kind.LAB, 0.1), other)).contains(other);
    assertThat(beside(job(Kind.MACHINE, 0.1), job(kind, 0.1))).isPresent();
  }

  @Test
  void aFailedLabIsNotPassedOverForLessUrgentJobsThatWouldDelayIt() {
    Job failed = job(Kind.LAB, Standing.FAILED, 0.1);

    assertThat(beside(job(Kind.HOST, 0.1), failed, job(Kind.MACHINE, 0.1))).isEmpty();
  }

  @Test
  void aHeavyFailedJobIsNotPassedOverForLessUrgentOnes() {
    assertThat(beside(job(Kind.LAB, 1), job(Kind.LAB, Standing.FAILED, 1.5), job(Kind.LAB, 0.2)))
        .isEmpty();
  }

  @Test
  void aJobStartsOnlyIfItIsExpectedToEndInTime() {
    Job shorter = new Job(List.of(unit(Kind.LAB)), Standing.OUTDATED, 100, 1, true);

    assertThat(schedule.next(List.of(job(Kind.LAB, Standing.FAILED, 1), shorter), List.of(), 650))
        .contains(shorter);
  }

  @Test
  void thePlanTakesTheOldestFirstAndJoinsShortClassesByTheirMeasurements() {
    List<Unit> units = Stream.generate(() -> unit(Kind.HOST)).limit(3).toList();
    Verdicts verdicts = new Verdicts();
    for (int i = 0; i < 3; i++) {
      Instant time = Instant.ofEpochSecond(100 - i);
      OptionalDouble cpu = OptionalDouble.of(50 * (i + 1));
      verdicts.replace(new Verdict("host", units.get(i).name(), 1, "", "", time, 1, 100, cpu, ""));
    }

    Plan plan = new Plan(units, verdicts, _ -> Standing.OUTDATED);

    assertThat(plan.jobs(150)).as("at the end of a budget").hasSize(3);
    assertThat(plan.jobs(NO_LIMIT))
        .containsExactly(
            new Job(List.of(units.get(2), units.get(1)), Standing.OUTDATED, 200, 1.25, true),
            new Job(List.of(units.get(0)), Standing.OUTDATED, 100, 0.5, true));
  }
}
