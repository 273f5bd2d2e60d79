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
import org.junit.jupiter.params.provider.MethodSource;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.wire.EpochMessage;
import org.quorate.clusterfs.wire.Heartbeat;
import org.quorate.simulator.clusterfs.Plan.Trouble;
import org.quorate.simulator.clusterfs.fault.FailingDisk;
import org.quorate.simulator.clusterfs.fault.Fault;
import org.quorate.simulator.clusterfs.fault.LowerExpectedVotes;
import org.quorate.simulator.clusterfs.fault.PausedProcess;
import org.quorate.simulator.clusterfs.fault.PowerCut;
import org.quorate.simulator.clusterfs.fault.SlowDisk;
import org.quorate.simulator.clusterfs.fault.StoppedProcess;
import org.quorate.simulator.clusterfs.world.BrokenRules;
import org.quorate.simulator.clusterfs.world.World;
import org.quorate.testing.Seeds;

/**
 * Stalls of a minority delay nobody else and lose nothing, and each rule against them is needed.
 */
class StallsTest {
  private static final BrokenRules WITHOUT_HEARTBEATS =
      new BrokenRules() {
        @Override
        public boolean carries(int host, Group group, byte[] message) {
          return group != Group.ACK || !Heartbeat.matches(message);
        }
      };

  private static Plan plan(int hosts, Trouble... troubles) {
    return new Plan(new World.Shape(hosts, false), List.of(troubles), 32_000, 80, true);
  }

  private static Stream<String> violations(Plan plan, BrokenRules rules, int seeds) {
    return LongStream.rangeClosed(1, seeds)
        .mapToObj(seed -> Run.of(seed, plan, Run.Terms.usual().breaking(rules)))
        .flatMap(
            report -> report.violation().map(what -> what + ", seed " + report.seed()).stream());
  }

  private static void assertHoldsUnless(Plan plan, BrokenRules broken, String invariant) {
    assertThat(violations(plan, BrokenRules.NONE, Seeds.repetitions(4, 40))).isEmpty();
    assertThat(violations(plan, broken, 100).anyMatch(what -> what.startsWith(invariant)))
        .as("a seed in which the broken rule violates %s", invariant)
        .isTrue();
  }

  @Test
  void theLeaderIsPaused() {
    assertHoldsUnless(
        plan(3, new Trouble(5_000, 30_000, new PausedProcess(1))),
        WITHOUT_HEARTBEATS,
        "MinorityBlocksNobody");
  }

  @Test
  void aFollowerIsPausedWhenAnotherHostFails() {
    assertHoldsUnless(
        plan(
            5,
            new Trouble(5_000, 30_000, new PausedProcess(4)),
            new Trouble(6_000, 30_000, new PowerCut(2))),
        WITHOUT_HEARTBEATS,
        "MinorityBlocksNobody");
  }

  @Test
  void theLeadersDiskIsSlow() {
    assertHoldsUnless(
        plan(3, new Trouble(5_000, 30_000, new SlowDisk(1, 20_000))),
        new BrokenRules() {
          @Override
          public boolean waitsForDisk() {
            return true;
          }
        },
        "MinorityBlocksNobody");
  }

  @Test
  void aSlowDiskAcknowledgesOnlyWhatItHas() {
    assertHoldsUnless(
        plan(
            3,
            new Trouble(1_000, 9_000, new SlowDisk(2, 1_000)),
            new Trouble(1_000, 9_000, new SlowDisk(3, 1_000)),
            new Trouble(8_000, 30_000, new PowerCut(1)),
            new Trouble(8_000, 10_000, new PowerCut(2)),
            new Trouble(8_000, 10_000, new PowerCut(3))),
        new BrokenRules() {
          @Override
          public boolean marksTransactions() {
            return false;
          }
        },
        "NoLost");
  }

  static Stream<Arguments> sickMembers() {
    return Stream.of(1, 2)
        .flatMap(host ->
            Stream.of(
                new StoppedProcess(host),
                new PausedProcess(host),
                new FailingDisk(host),
                new SlowDisk(host, 60_000)))
        .flatMap(fault -> Stream.of(arguments(2, fault), arguments(3, fault)));
  }

  @ParameterizedTest
  @MethodSource("sickMembers")
  void theHealthyHostsContinueWithTheWitness(int hosts, Fault fault) {
    Plan plan =
        new Plan(
            new World.Shape(hosts, true),
            List.of(new Trouble(8_000, 30_000, fault)),
            32_000,
            90,
            true);
    for (long seed = 1; seed <= Seeds.repetitions(1, 20); seed++) {
      Run.Report report = Run.of(seed, plan, Run.Terms.usual());
      assertThat(report.violation()).as("seed %d", seed).isEmpty();
      assertThat(report.checks().get("WitnessCarriesTheHealthy")).as("seed %d", seed).isPositive();
    }
  }

  @Test
  void neitherOfTwoHostsLeavesIfBothDisksAreSlow() {
    Fault backups =
        new Fault() {
          @Override
          public void strike(World world) {
            world.hosts().forEach(host -> host.disk().setSlow(3_500, 4_500));
          }

          @Override
          public void heal(World world) {
            world.hosts().forEach(host -> host.disk().setSlow(0));
          }
        };
    Plan plan =
        new Plan(
            new World.Shape(2, true),
            List.of(new Trouble(8_000, 60_000, backups)),
            60_000,
            90,
            true);
    List<String> trace = new ArrayList<>();
    assertThat(Run.of(1, plan, Run.Terms.usual().traced(trace::add)).violation()).isEmpty();
    assertThat(trace).filteredOn(line -> line.contains("its disk has not stored")).isEmpty();
  }

  /** The paused host boots first after a power failure, and an operator lowers its votes. */
  @Test
  void anOutdatedHostOpensAWeakEpoch() {
    assertHoldsUnless(
        plan(
            3,
            new Trouble(4_500, 6_000, new PausedProcess(3)),
            new Trouble(6_000, 22_000, new PowerCut(1)),
            new Trouble(6_000, 22_000, new PowerCut(2)),
            new Trouble(5_990, 7_000, new PowerCut(3)),
            new Trouble(14_000, 21_000, new LowerExpectedVotes(3, 1))),
        new BrokenRules() {
          /** Without these announcements the members elect as 0.3.0 does. */
          @Override
          public boolean carries(int host, Group group, byte[] message) {
            return group != Group.DCDB
                || EpochMessage.parse(message)
                    .filter(said -> said.kind() == EpochMessage.Kind.BATCHES)
                    .isEmpty();
          }
        },
        "NoLostWriteOfAMajority");
  }
}
