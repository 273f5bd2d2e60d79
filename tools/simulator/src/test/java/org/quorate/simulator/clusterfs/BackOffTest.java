package org.quorate.simulator.clusterfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorate.clusterfs.epoch.Rules;
import org.quorate.simulator.clusterfs.Plan.Trouble;
import org.quorate.simulator.clusterfs.fault.EarlierRelease;
import org.quorate.simulator.clusterfs.fault.FailingDisk;
import org.quorate.simulator.clusterfs.fault.Fault;
import org.quorate.simulator.clusterfs.fault.PacketLoss;
import org.quorate.simulator.clusterfs.fault.PausedProcess;
import org.quorate.simulator.clusterfs.fault.PowerCut;
import org.quorate.simulator.clusterfs.fault.ProcessCrash;
import org.quorate.simulator.clusterfs.fault.RepeatedStalls;
import org.quorate.simulator.clusterfs.fault.SlowDisk;
import org.quorate.simulator.clusterfs.fault.WitnessMoves;
import org.quorate.simulator.clusterfs.invariant.BackOffEnds;
import org.quorate.simulator.clusterfs.invariant.Invariant;
import org.quorate.simulator.clusterfs.invariant.StallingHostStaysOut;
import org.quorate.simulator.clusterfs.invariant.WitnessCarriesTheHealthy;
import org.quorate.simulator.clusterfs.world.BrokenRules;
import org.quorate.simulator.clusterfs.world.World;
import org.quorate.testing.Seeds;

/** Host 1 stays out while it keeps stalling, but not after one stall, and not if it is needed. */
class BackOffTest {
  private static final String BACKS_OFF = "host 1: quorate-clusterfs has stalled";
  private static final String RETURNS = "host 1: rejoining at once";
  private static final long STALLS_END_MS = 50_000;
  private static final Trouble STALLS =
      new Trouble(8_000, STALLS_END_MS, new RepeatedStalls(1, 6_000, 10));

  private static final BrokenRules WITHOUT_BACK_OFF =
      new BrokenRules() {
        @Override
        public Rules rules() {
          return Rules.WITHOUT_BACK_OFF;
        }
      };

  private static final BrokenRules BESIDE_THE_PREVIEW =
      new BrokenRules() {
        @Override
        public Rules rules(int host) {
          return host == 1 ? Rules.ALL : Rules.WITHOUT_BACK_OFF;
        }
      };

  private static Plan plan(int hosts, boolean witness, Trouble... troubles) {
    return new Plan(new World.Shape(hosts, witness), List.of(troubles), 70_000, 97, true);
  }

  /** Returns the trace of a run that passes. */
  private static List<String> trace(Plan plan, BrokenRules rules) {
    List<String> trace = new ArrayList<>();
    Run.Terms terms = Run.Terms.usual().breaking(rules).traced(trace::add);
    assertThat(Run.of(1, plan, terms).violation()).isEmpty();
    return trace.stream().filter(line -> !line.contains("request")).toList();
  }

  private static long count(List<String> trace, String text) {
    return trace.stream().filter(line -> line.contains(text)).count();
  }

  private static String violation(long seed, Plan plan, BrokenRules rules, Invariant invariant) {
    return Run.of(seed, plan, Run.Terms.usual().breaking(rules).checkingOnly(invariant))
        .violation()
        .orElse("");
  }

  @ParameterizedTest
  @CsvSource({"2,true", "3,false", "3,true", "5,false"})
  void theOthersKeepTheirEpoch(int hosts, boolean witness) {
    Plan plan = plan(hosts, witness, STALLS);
    for (BrokenRules rules : List.of(BrokenRules.NONE, BESIDE_THE_PREVIEW)) {
      for (long seed = 1; seed <= Seeds.repetitions(1, 20); seed++) {
        Run.Report report = Run.of(seed, plan, Run.Terms.usual().breaking(rules));
        assertThat(report.violation()).as("seed %d", seed).isEmpty();
        assertThat(report.checks().get("StallingHostStaysOut")).as("seed %d", seed).isPositive();
        assertThat(report.checks().get("BackOffEnds")).as("seed %d", seed).isPositive();
      }
    }
  }

  @Test
  void withoutTheBackOffEachWakeUpEndsTheirEpoch() {
    Plan plan = plan(3, false, new Trouble(8_000, 70_000, new RepeatedStalls(1, 6_000, 1_200)));

    assertThat(violation(1, plan, WITHOUT_BACK_OFF, new StallingHostStaysOut()))
        .startsWith("StallingHostStaysOut");
    assertThat(violation(1, plan, BrokenRules.NONE, new StallingHostStaysOut())).isEmpty();
  }

  @Test
  void withoutTheBackOffTheOtherOfTwoHostsLosesItsLease() {
    Plan plan = plan(2, true, STALLS);

    assertThat(
            LongStream.rangeClosed(1, 20)
                .mapToObj(
                    seed -> violation(seed, plan, WITHOUT_BACK_OFF, new WitnessCarriesTheHealthy()))
                .anyMatch(what -> what.startsWith("WitnessCarriesTheHealthy")))
        .isTrue();
  }

  @Test
  void aBackOffThatLastsTwiceAsLongIsNoticed() {
    BrokenRules slowClock =
        new BrokenRules() {
          @Override
          public long clockMs(long reallyMs) {
            return reallyMs / 2;
          }
        };
    Plan plan = plan(3, false, new Trouble(8_000, STALLS_END_MS, new RepeatedStalls(1, 7_000, 50)));

    assertThat(violation(1, plan, slowClock, new BackOffEnds())).startsWith("BackOffEnds");
  }

  @ParameterizedTest
  @CsvSource({"2,true", "2,false", "3,false", "5,false"})
  void stallsWithAHealthyPeriodBetweenThemCauseNoBackOff(int hosts, boolean witness) {
    Trouble stalls = new Trouble(8_000, 60_000, new RepeatedStalls(1, 7_000, 4_000));

    assertThat(count(trace(plan(hosts, witness, stalls), BrokenRules.NONE), BACKS_OFF)).isZero();
  }

  @Test
  void oneOfTwoHostsWithoutAWitnessNeverLeaves() {
    assertThat(count(trace(plan(2, false, STALLS), BrokenRules.NONE), "leaving the")).isZero();
  }

  @Test
  void aHostWithoutHeartbeatsIsNotReliedOn() {
    Trouble old = new Trouble(0, 70_000, new EarlierRelease(3));

    assertThat(count(trace(plan(3, false, old, STALLS), BrokenRules.NONE), BACKS_OFF)).isZero();
    assertThat(count(trace(plan(5, false, old, STALLS), BrokenRules.NONE), BACKS_OFF)).isPositive();
  }

  static Stream<Arguments> secondFaults() {
    return Stream.of(
        arguments(3, new PowerCut(2), BrokenRules.NONE),
        arguments(3, new PausedProcess(2), BrokenRules.NONE),
        arguments(3, new FailingDisk(2), BrokenRules.NONE),
        arguments(3, new SlowDisk(2, 600_000), BrokenRules.NONE),
        arguments(3, new PausedProcess(2), BESIDE_THE_PREVIEW),
        arguments(2, new ProcessCrash(2), BrokenRules.NONE),
        arguments(2, new ProcessCrash(2), BESIDE_THE_PREVIEW));
  }

  @ParameterizedTest
  @MethodSource("secondFaults")
  void itReturnsAsSoonAsTheOthersNeedIt(int hosts, Fault fault, BrokenRules rules) {
    Plan plan = plan(hosts, hosts == 2, STALLS, new Trouble(STALLS_END_MS + 500, 70_000, fault));

    assertThat(trace(plan, rules).stream().dropWhile(line -> !line.contains(BACKS_OFF)))
        .anyMatch(line -> line.contains(RETURNS));
  }

  @Test
  void itReturnsWhenTheWitnessFails() {
    Plan plan =
        plan(
            2,
            true,
            STALLS,
            new Trouble(STALLS_END_MS, 70_000, new WitnessMoves(1)),
            new Trouble(STALLS_END_MS, 70_000, new WitnessMoves(2)));

    assertThat(count(trace(plan, BrokenRules.NONE), RETURNS)).isOne();
  }

  @ParameterizedTest
  @CsvSource({"2,true", "3,false"})
  void packetLossMakesNoDaemonLookStalled(int hosts, boolean witness) {
    Plan plan = plan(hosts, witness, new Trouble(8_000, 70_000, new PacketLoss(1, 10)));

    assertThat(count(trace(plan, BrokenRules.NONE), "leaving the")).isZero();
  }
}
