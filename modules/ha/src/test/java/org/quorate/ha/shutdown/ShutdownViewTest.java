package org.quorate.ha.shutdown;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.ha.shutdown.ShutdownPhase.LEAVING;
import static org.quorate.ha.shutdown.ShutdownPhase.RUNNING;
import static org.quorate.ha.shutdown.ShutdownPhase.STOPPING;
import static org.quorate.ha.shutdown.ShutdownPhase.WAITING;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.quorate.corosync.conf.ConfiguredVotes;
import org.quorate.corosync.conf.QuorumRules;
import org.quorate.ha.lrm.LrmJob;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** A node without guests leaves at once, unless the guests of another node need its vote. */
class ShutdownViewTest {
  private static final NodeName A = new NodeName("a");
  private static final NodeName B = new NodeName("b");
  private static final NodeName C = new NodeName("c");
  private static final ConfiguredVotes THREE = ConfiguredVotes.oneEach(List.of(A, B, C));
  private static final ConfiguredVotes TWO_AND_WITNESS =
      ConfiguredVotes.parse("quorum {\n device {\n model: net\n votes: 1\n }\n}\n")
          .including(List.of(A, B));
  private static final long HOURS_MS = 36_000_000;

  private static ShutdownView of(NodeName self, Map<NodeName, ShutdownPhase> others) {
    return new ShutdownView(self, THREE, true, others, Set.of(B), false, false, Set.of());
  }

  private static ShutdownView besideWitness(ShutdownPhase other, boolean votes) {
    return new ShutdownView(
        A, TWO_AND_WITNESS, true, Map.of(B, other), Set.of(B), votes, false, Set.of());
  }

  @Test
  void theFirstOfThreeLeavesAndTheSecondWaitsWithoutALimit() {
    assertThat(of(A, Map.of(B, STOPPING, C, WAITING)).waitsFor(0)).isEmpty();
    assertThat(of(C, Map.of(A, LEAVING, B, STOPPING)).waitsFor(HOURS_MS)).containsExactly(B);
    assertThat(of(C, Map.of(B, WAITING)).waitsFor(0)).isEmpty();
  }

  @Test
  void ofTwoThatAnnounceAtOnceOnlyOneLeaves() {
    ShutdownView ofA = of(A, Map.of(B, STOPPING, C, LEAVING));
    assertThat(ofA.waitsFor(0)).containsExactly(B);
    assertThat(ofA.next(LEAVING, 0)).isEqualTo(LEAVING);
    assertThat(of(C, Map.of(B, STOPPING, A, LEAVING)).next(LEAVING, 0)).isEqualTo(WAITING);
  }

  @Test
  void aNodeWithHaGuestsGetsAMinuteToBeginItsShutdown() {
    assertThat(of(C, Map.of(B, RUNNING)).waitsFor(0)).containsExactly(B);
    assertThat(of(C, Map.of(B, RUNNING)).waitsFor(ShutdownView.GRACE_MS)).isEmpty();
    assertThat(of(C, Map.of(A, RUNNING)).waitsFor(0)).isEmpty();
  }

  @Test
  void theWitnessCountsForOneNodesRebootAndNotForAShutdownOfBoth() {
    assertThat(besideWitness(RUNNING, true).waitsFor(0)).isEmpty();
    assertThat(besideWitness(RUNNING, true).othersTakeOver()).isTrue();
    assertThat(besideWitness(RUNNING, false).waitsFor(0)).containsExactly(B);
    assertThat(besideWitness(RUNNING, false).othersTakeOver()).isFalse();
    assertThat(besideWitness(STOPPING, true).waitsFor(HOURS_MS)).containsExactly(B);
  }

  @Test
  void aCephNodeStaysForEveryGuestThatIsShuttingDown() {
    Map<NodeName, ShutdownPhase> others = Map.of(B, STOPPING, C, WAITING);
    assertThat(
            new ShutdownView(A, THREE, true, others, Set.of(), false, true, Set.of()).waitsFor(0))
        .containsExactly(B);
  }

  @Test
  void theSecondOfFiveCephNodesWaitsForNodesThatBeginLater() {
    NodeName d = new NodeName("d");
    NodeName e = new NodeName("e");
    ConfiguredVotes five = ConfiguredVotes.oneEach(List.of(A, B, C, d, e));
    Map<NodeName, ShutdownPhase> all = Map.of(A, RUNNING, C, RUNNING, d, RUNNING, e, RUNNING);
    Map<NodeName, ShutdownPhase> oneLeaves = Map.of(A, LEAVING, C, RUNNING, d, RUNNING, e, RUNNING);
    ShutdownView second =
        new ShutdownView(B, five, true, oneLeaves, Set.of(), false, true, Set.of());

    assertThat(new ShutdownView(B, five, true, all, Set.of(), false, true, Set.of()).waitsFor(0))
        .isEmpty();
    assertThat(second.waitsFor(0)).containsExactly(C, d, e);
    assertThat(second.waitsFor(ShutdownView.GRACE_MS)).isEmpty();
    assertThat(
            new ShutdownView(B, five, true, oneLeaves, Set.of(C), false, false, Set.of())
                .waitsFor(0))
        .isEmpty();
  }

  @Test
  void theTieBreakerDecidesWhichOfTwoNodesHasToStay() {
    ConfiguredVotes votes =
        ConfiguredVotes.parse(
            """
            nodelist {
              node {
                name: a
                nodeid: 1
              }
              node {
                name: b
                nodeid: 2
              }
            }
            quorum {
              auto_tie_breaker: 1
            }
            """);
    ShutdownView ofA =
        new ShutdownView(A, votes, true, Map.of(B, RUNNING), Set.of(B), false, false, Set.of());
    ShutdownView ofB =
        new ShutdownView(B, votes, true, Map.of(A, RUNNING), Set.of(A), false, false, Set.of());

    assertThat(ofA.othersTakeOver()).isFalse();
    assertThat(ofA.waitsFor(0)).containsExactly(B);
    assertThat(ofB.othersTakeOver()).isTrue();
    assertThat(ofB.waitsFor(0)).isEmpty();
  }

  @Test
  void aVoteThatMakesNoQuorumIsNotKept() {
    ConfiguredVotes five =
        new ConfiguredVotes(new TreeMap<>(Map.of(A, 1, B, 1, C, 3)), QuorumRules.MAJORITY);
    assertThat(
            new ShutdownView(A, five, false, Map.of(B, STOPPING), Set.of(B), false, false, Set.of())
                .waitsFor(0))
        .isEmpty();
  }

  @Test
  void aLongMigrationIsProgressAndItsRepetitionIsNot() {
    ServiceId guest = ServiceId.parse("vm:100");
    JobProgress progress = new JobProgress(0);
    List<LrmJob> first = List.of(new LrmJob(guest, "1", ServiceState.MIGRATE, B, null));
    List<LrmJob> second = List.of(new LrmJob(guest, "2", ServiceState.MIGRATE, B, null));
    assertThat(progress.stalledMs(first, 1)).isZero();
    assertThat(progress.stalledMs(first, HOURS_MS)).isZero();
    assertThat(progress.stalledMs(second, HOURS_MS + 7)).isEqualTo(7);
  }

  @Test
  void aMemberWhoseDiskHangsCannotMakeUpTheQuorumOfThoseThatStay() {
    Map<NodeName, ShutdownPhase> others = Map.of(B, RUNNING, C, RUNNING);
    ShutdownView view =
        new ShutdownView(A, THREE, true, others, Set.of(B), false, false, Set.of(C));
    assertThat(view.isDispensable()).isFalse();
    assertThat(view.othersTakeOver()).as("an evacuation continues").isTrue();
    assertThat(view.waitsFor(0)).containsExactly(B);
    assertThat(
            new ShutdownView(A, THREE, true, others, Set.of(B), false, false, Set.of(A))
                .isDispensable())
        .isTrue();
  }
}
