package org.quorate.simulator.clusterfs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.clusterfs.DeviceLink;
import org.quorate.clusterfs.epoch.Rules;
import org.quorate.clusterfs.epoch.Safeguard;
import org.quorate.simulator.clusterfs.fault.FrozenHost;
import org.quorate.simulator.clusterfs.fault.Partition;
import org.quorate.simulator.clusterfs.fault.PausedProcess;
import org.quorate.simulator.clusterfs.fault.PowerCut;
import org.quorate.simulator.clusterfs.fault.StoppedProcess;
import org.quorate.simulator.clusterfs.invariant.Invariant;
import org.quorate.simulator.clusterfs.invariant.NoLostAcknowledgedWrite;
import org.quorate.simulator.clusterfs.world.BrokenRules;
import org.quorate.simulator.clusterfs.world.World;

/** Only one of two hosts ever continues on the witness's vote; the leases of HA rely on that. */
class WitnessTest {
  private static final int SEEDS = 20;

  /**
   * Host 2 continues while host 1 is frozen. Host 1 resumes behind a partition, and the witness
   * prefers it.
   */
  private static final Plan FROZEN =
      new Plan(
          new World.Shape(2, true),
          List.of(
              new Plan.Trouble(6_000, 16_000, new FrozenHost(1)),
              new Plan.Trouble(15_000, 30_000, new Partition(Set.of(1)))),
          30_000,
          90,
          true);

  private static Stream<String> violations(BrokenRules rules, boolean all) {
    return LongStream.rangeClosed(1, SEEDS)
        .mapToObj(seed -> {
          Run.Terms terms = Run.Terms.usual().breaking(rules);
          return Run.of(
              seed, FROZEN, all ? terms : terms.checkingOnly(new NoLostAcknowledgedWrite()));
        })
        .flatMap(report -> report.violation().stream());
  }

  @Test
  void aHostThatWasFrozenDoesNotContinueWithTheWitnessesVote() {
    assertThat(violations(BrokenRules.NONE, true)).isEmpty();
  }

  @Test
  void aHostThatMissesItsReconnectionLosesTheOthersWrites() {
    BrokenRules blind =
        new BrokenRules() {
          @Override
          public DeviceLink link(DeviceLink really) {
            return new DeviceLink.Up("always", 0);
          }

          /** As with a clock that stops with the host; otherwise that shows the pause, too. */
          @Override
          public Rules rules() {
            return Rules.without(Safeguard.SILENCE_DISCONTINUES);
          }
        };
    assertThat(violations(blind, false).findFirst()).isPresent();
  }

  /**
   * Two of five hosts fail, and the lowest survivor's daemon returns before an epoch has opened.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDaemonThatWasAbsentDoesNotKeepTheOtherSurvivorsReadOnly(boolean restarted) {
    Plan plan =
        new Plan(
            new World.Shape(5, true),
            List.of(
                new Plan.Trouble(
                    6_500, 12_600, restarted ? new StoppedProcess(1) : new PausedProcess(1)),
                new Plan.Trouble(12_000, 45_000, new PowerCut(4)),
                new Plan.Trouble(12_000, 45_000, new PowerCut(5))),
            45_000,
            90,
            true);
    List<Boolean> writable = new ArrayList<>();
    for (long seed = 1; seed <= 3; seed++) {
      Survivor survivor = new Survivor();
      List<Invariant> invariants = new ArrayList<>(Run.Terms.usual().invariants());
      invariants.add(survivor);
      assertThat(Run.of(seed, plan, new Run.Terms(BrokenRules.NONE, invariants, null)).violation())
          .isEmpty();
      if (survivor.keptQuorum) { // otherwise the failed hosts may have had the vote
        writable.add(survivor.writable);
      }
    }
    assertThat(writable).containsOnly(true);
  }

  /** Observes host 2 while hosts 4 and 5 are off. */
  private static final class Survivor extends Invariant {
    boolean keptQuorum = true;
    boolean writable;

    @Override
    public void passing(World world) {
      if (!world.host(4).isPowered() && !world.host(5).isPowered()) {
        var info = world.host(2).process().orElseThrow().machine().view().info();
        keptQuorum &= info.quorate();
        writable = info.durability().writable();
      }
    }
  }
}
