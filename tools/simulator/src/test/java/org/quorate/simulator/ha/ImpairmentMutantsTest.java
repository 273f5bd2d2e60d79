package org.quorate.simulator.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.simulator.ha.ImpairedCluster.BRIDGE;
import static org.quorate.simulator.ha.ImpairedCluster.GUEST;
import static org.quorate.simulator.ha.ImpairedCluster.node;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.Impairment.Stage;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.impairment.NodeFailures;
import org.quorate.ha.impairment.PastEvacuations;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.ha.rules.NodeAffinityRule;
import org.quorate.ha.status.Disarm;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.fault.Cycles;
import org.quorate.simulator.ha.fault.Disarmed;
import org.quorate.simulator.ha.fault.DisruptiveGuest;
import org.quorate.simulator.ha.fault.FailingHardware;
import org.quorate.simulator.ha.fault.FailingMigrations;
import org.quorate.simulator.ha.fault.FlappingUplink;
import org.quorate.simulator.ha.fault.LostUplink;
import org.quorate.simulator.ha.fault.MovedGuest;
import org.quorate.simulator.ha.fault.PowerCut;
import org.quorate.simulator.ha.fault.ReloadedNetwork;
import org.quorate.simulator.ha.fault.RollingUpgrade;
import org.quorate.simulator.ha.fault.StorageAway;
import org.quorate.simulator.ha.fault.SwitchRestart;
import org.quorate.simulator.ha.fault.UnstableNode;
import org.quorate.simulator.ha.invariant.AvoidsImpairedNodes;
import org.quorate.simulator.ha.invariant.EvacuationLimitHolds;
import org.quorate.simulator.ha.invariant.MovesWhenItHelps;
import org.quorate.simulator.ha.invariant.NeverMovesInCircles;
import org.quorate.simulator.ha.invariant.NoNeedlessMove;
import org.quorate.simulator.ha.invariant.QuarantineEnds;
import org.quorate.simulator.ha.world.BrokenRules;
import org.quorate.simulator.ha.world.Profile;

/** Each story passes with the product's rules, and violates an invariant when one is broken. */
class ImpairmentMutantsTest {
  private static final BrokenRules RESTARTS =
      new BrokenRules() {
        @Override
        public boolean migratesLive(boolean really) {
          return false;
        }
      };

  private static final BrokenRules IGNORES_RELOADS =
      new BrokenRules() {
        @Override
        public SensorReading sensorReading(SensorReading really) {
          return SensorReading.of(really.faults(), really.working());
        }
      };

  private static final BrokenRules NO_GRACE =
      reading((_, one) ->
          Stream.of(
              one.isActive()
                  ? new Impairment(one.facility(), Stage.CONFIRMED, one.seconds(), "")
                  : one));

  @Test
  void aVmLeavesALostUplinkWithItsMemory() {
    ImpairedCluster cluster =
        new ImpairedCluster(3, 1).fault(60, 120, new LostUplink(node(1), BRIDGE));

    assertThat(cluster.moves()).containsExactly("node1 -> node2");
    assertThat(cluster.violation(new MovesWhenItHelps(), using("uplink=avoid")))
        .contains("is still on node1");
    assertThat(cluster.violation(new MovesWhenItHelps(), RESTARTS)).contains("lost its memory");
  }

  @Test
  void migrationsThatFailedBeforeTheFaultDoNotCostAVmItsMemory() {
    ImpairedCluster cluster =
        new ImpairedCluster(3, 1)
            .set("uplink=relocate")
            .fault(50, 110, new FailingMigrations(node(2)))
            .fault(60, 61, new MovedGuest(node(1), GUEST, node(2)))
            .fault(85, 86, new MovedGuest(node(1), GUEST, node(2)))
            .fault(180, 220, new LostUplink(node(1), BRIDGE));

    assertThat(cluster.moves()).containsExactly("node1 -> node2");
  }

  @Test
  void aVmLeavesFailingHardwareIfThatIsEnabled() {
    ImpairedCluster cluster =
        new ImpairedCluster(3, 1)
            .set("hardware=migrate,hardware-grace=5")
            .fault(60, 120, new FailingHardware(node(1)));

    assertThat(cluster.moves()).hasSize(1);
    assertThat(cluster.violation(new MovesWhenItHelps(), using("hardware=avoid")))
        .contains("lacked sda");
  }

  @Test
  void guestsAreRestartedWhereTheirStorageIsReachable() {
    ImpairedCluster cluster =
        new ImpairedCluster(3, 1, 1, 1, 1)
            .set("storage-grace=10")
            .fault(60, 140, new StorageAway(node(1)));

    assertThat(cluster.moves()).hasSizeLessThan(2);
    assertThat(cluster.violation(new MovesWhenItHelps(), using("storage=report")))
        .contains("lacked disks");
    assertThat(cluster.violation(new NoNeedlessMove(), NO_GRACE)).contains("grace period");
  }

  @Test
  void aGuestThatTakesTheFaultAlongStaysInTheEnd() {
    ImpairedCluster cluster =
        new ImpairedCluster(3, 1).fault(60, 300, new DisruptiveGuest(GUEST, BRIDGE));

    assertThat(cluster.moves()).hasSize(3);
    assertThat(cluster.violation(new NeverMovesInCircles(), forgetting(PastEvacuations.FIELD)))
        .contains("was evacuated from");
  }

  @Test
  void failbackDoesNotKeepSuchAGuestMoving() {
    ImpairedCluster cluster =
        new ImpairedCluster(3, 1)
            .with(NodeAffinityRule.of("two", List.of(GUEST), Map.of(node(1), 1, node(2), 0), true))
            .fault(60, 750, new DisruptiveGuest(GUEST, BRIDGE));

    assertThat(cluster.moves()).hasSize(4);
  }

  @Test
  void aGuestReturnsEverLaterToAFlappingUplink() {
    ImpairedCluster cluster =
        new ImpairedCluster(3, 1)
            .preferring(1)
            .fault(60, 310, new FlappingUplink(node(1), BRIDGE, new Cycles(3, 25_000, 85_000)));

    assertThat(cluster.moves()).hasSize(4);
    assertThat(cluster.violation(new NeverMovesInCircles(), holdingDownFor(60)))
        .contains("within the hold-down time");
  }

  @Test
  void nothingMovesWhileImpairmentsAreOnlyReported() {
    ImpairedCluster cluster =
        new ImpairedCluster(3, 1)
            .set("uplink=report")
            .fault(60, 120, new LostUplink(node(1), BRIDGE));

    assertThat(cluster.moves()).isEmpty();
    assertThat(cluster.violation(new NoNeedlessMove(), using("uplink=migrate")))
        .contains("not enabled");
  }

  @Test
  void nothingMovesWithinTheGracePeriod() {
    ImpairedCluster cluster =
        new ImpairedCluster(3, 1).fault(60, 68, new LostUplink(node(1), BRIDGE));

    assertThat(cluster.moves()).isEmpty();
    assertThat(cluster.violation(new NoNeedlessMove(), NO_GRACE)).contains("grace period");
  }

  @Test
  void nothingMovesDuringANetworkReload() {
    ImpairedCluster cluster = new ImpairedCluster(3, 1).fault(60, 90, new ReloadedNetwork(node(1)));

    assertThat(cluster.moves()).isEmpty();
    assertThat(cluster.violation(new NoNeedlessMove(), IGNORES_RELOADS)).contains("being reloaded");
  }

  @Test
  void nothingMovesWhileHaIsDisarmed() {
    ImpairedCluster cluster =
        new ImpairedCluster(3, 1)
            .fault(50, 120, new Disarmed(node(1), Disarm.Mode.FREEZE))
            .fault(60, 100, new LostUplink(node(1), BRIDGE));

    assertThat(cluster.moves()).isEmpty();
  }

  @Test
  void nothingMovesWhenMostNodesAreImpaired() {
    ImpairedCluster cluster =
        new ImpairedCluster(3, 1)
            .fault(60, 120, new LostUplink(node(1), BRIDGE))
            .fault(60, 120, new LostUplink(node(3), BRIDGE));

    assertThat(cluster.moves()).isEmpty();
    assertThat(
            cluster.violation(
                new NoNeedlessMove(),
                reading((node, one) -> Stream.of(one).filter(_ -> node.equals(node(1))))))
        .contains("most nodes");
  }

  @Test
  void nothingMovesWhileThePortsOfASwitchReturn() {
    ImpairedCluster cluster =
        new ImpairedCluster(3, 3)
            .fault(60, 100, new SwitchRestart(List.of(node(1), node(2), node(3)), BRIDGE, 15_000));

    assertThat(cluster.moves()).isEmpty();
    assertThat(cluster.violation(new NoNeedlessMove(), holdingDownFor(0))).contains("no better");
  }

  @Test
  void oneNodeIsEvacuatedAtATime() {
    ImpairedCluster cluster =
        new ImpairedCluster(5, 1, 1, 2, 2)
            .fault(60, 120, new LostUplink(node(1), BRIDGE))
            .fault(60, 120, new LostUplink(node(2), BRIDGE));

    assertThat(cluster.moves()).hasSize(1);
    assertThat(cluster.violation(new EvacuationLimitHolds(), using("max-nodes=2")))
        .contains("at the same time");
  }

  @Test
  void aFailoverAvoidsFailingHardware() {
    ImpairedCluster cluster =
        new ImpairedCluster(3, 1)
            .fault(50, 130, new FailingHardware(node(2)))
            .fault(60, 130, new PowerCut(node(1)));

    assertThat(cluster.moves()).containsExactly("node1 -> node3");
    assertThat(cluster.violation(new AvoidsImpairedNodes(), using("hardware=report")))
        .contains("sda has failed");
  }

  @Test
  void aGuestFailsBackOnlyAfterTheQuarantine() {
    ImpairedCluster cluster =
        new ImpairedCluster(3, 1)
            .preferring(1)
            .set("quarantine-failures=2,quarantine-time=60")
            .fault(60, 330, new UnstableNode(node(1), new Cycles(2, 40_000, 50_000)));

    assertThat(cluster.moves()).hasSize(4).endsWith("node2 -> node1");
    assertThat(cluster.violation(new AvoidsImpairedNodes(), forgetting(NodeFailures.FIELD)))
        .contains("keeps failing");
    assertThat(cluster.violation(new QuarantineEnds(), using("quarantine-failures=2")))
        .contains("still quarantined");
  }

  @Test
  void aQuarantineAlsoEndsOnANodeThatWasHandedBack() {
    ImpairedCluster cluster =
        new ImpairedCluster(3, 2)
            .set("quarantine-failures=2,quarantine-time=60")
            .fault(60, 330, new UnstableNode(node(1), new Cycles(2, 40_000, 50_000)))
            .fault(230, 330, new RollingUpgrade(List.of(node(1)), 0, Profile.COMPATIBLE));

    assertThat(cluster.moves()).isEmpty();
  }

  /** Decisions follow these options instead of the configured ones. */
  private static BrokenRules using(String options) {
    ImpairmentSettings other = ImpairedCluster.settings(options);
    return new BrokenRules() {
      @Override
      public Impairments impairments(Impairments really) {
        return new Impairments(
            other, really.reports(), really.quarantined(), really.needs(), really.policies());
      }
    };
  }

  private static BrokenRules holdingDownFor(long seconds) {
    return reading(
        (_, one) -> Stream.of(one).filter(_ -> one.isActive() || one.seconds() < seconds));
  }

  /** Each reported impairment is changed, or taken for a working facility. */
  private static BrokenRules reading(BiFunction<NodeName, Impairment, Stream<Impairment>> change) {
    return new BrokenRules() {
      @Override
      public Impairments impairments(Impairments really) {
        Map<NodeName, ImpairmentReport> reports = new HashMap<>(really.reports());
        reports.replaceAll((node, report) ->
            ImpairmentReport.of(
                report.impairments().stream().flatMap(one -> change.apply(node, one)).toList(),
                really.needs(GUEST)));
        return new Impairments(
            really.settings(), reports, really.quarantined(), really.needs(), really.policies());
      }
    };
  }

  /** The master does not read that field of its status. */
  private static BrokenRules forgetting(String field) {
    return new BrokenRules() {
      @Override
      public ManagerStatus managerStatus(ManagerStatus really) {
        Map<String, Object> extra = new HashMap<>(really.extra());
        extra.remove(field);
        return new ManagerStatus(
            really.masterNode(),
            really.timestampSeconds(),
            really.nodes(),
            really.services(),
            really.maintenanceRequests(),
            really.disarm(),
            extra);
      }
    };
  }
}
