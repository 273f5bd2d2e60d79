package org.quorate.simulator.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.fencing.ledger.ProofScope;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.fault.AnsweringNodes;
import org.quorate.simulator.ha.fault.BackedUpGuest;
import org.quorate.simulator.ha.fault.FailingFiles;
import org.quorate.simulator.ha.fault.Fault;
import org.quorate.simulator.ha.fault.OutsideHa;
import org.quorate.simulator.ha.fault.Partition;
import org.quorate.simulator.ha.fault.PowerCut;
import org.quorate.simulator.ha.invariant.GuestsKeepMemory;
import org.quorate.simulator.ha.invariant.Invariant;
import org.quorate.simulator.ha.invariant.NoStartBeforeProof;
import org.quorate.simulator.ha.world.BrokenRules;
import org.quorate.simulator.ha.world.Demands;
import org.quorate.simulator.ha.world.World;

/** An administrator acts while a node is cut off. */
class AdministratorTest {
  private static final int SEEDS = 4;
  private static final int SEARCHED_MAX = 3_000;
  private static final NodeName ONE = new NodeName("node1");
  private static final NodeName TWO = new NodeName("node2");
  private static final NodeName VICTIM = new NodeName("node3");
  private static final ServiceId LEASED = ServiceId.parse("vm:100");
  private static final Plan.Trouble CUT_OFF =
      new Plan.Trouble(100_000, 350_000, new Partition(Set.of(VICTIM)));

  private static final BrokenRules EVERY_PROOF_COVERS_THE_HOST =
      new BrokenRules() {
        @Override
        public Map<NodeName, ProofScope> provenOff(
            Map<NodeName, ProofScope> byLedger, Set<NodeName> notMembers) {
          return byLedger.keySet().stream()
              .collect(Collectors.toMap(node -> node, _ -> ProofScope.HOST));
        }
      };

  private static final BrokenRules UNLOCKING =
      new BrokenRules() {
        @Override
        public boolean unlocksInPlace() {
          return true;
        }
      };

  private record Announcing(boolean announcesReturns, boolean announcesStarts)
      implements BrokenRules {}

  private static ServiceConfig on(NodeName node) {
    return ServiceConfig.of(RequestedState.STARTED, node);
  }

  private static List<String> violations(Plan plan, BrokenRules broken) {
    return LongStream.rangeClosed(1, SEEDS)
        .mapToObj(seed -> Run.of(seed, plan, Run.Terms.usual().breaking(broken)).violation())
        .flatMap(Optional::stream)
        .toList();
  }

  private static Plan forgotten(ServiceId guest, boolean withBmc, Plan.Trouble... more) {
    World.Shape shape = World.Shape.of(3, Map.of(LEASED, on(VICTIM), guest, on(VICTIM)), withBmc);
    OutsideHa outside = new OutsideHa(ONE, guest, true, Optional.empty(), 1_000);
    List<Plan.Trouble> troubles = new ArrayList<>(List.of(more));
    troubles.addAll(List.of(new Plan.Trouble(70_000, 180_000, outside), CUT_OFF));
    return new Plan(shape, troubles);
  }

  @ParameterizedTest
  @CsvSource({"vm:101,false", "ct:101,false", "vm:101,true"})
  void aGuestThatIsAddedOnAnIsolatedNodeGetsNoSecondInstance(String guest, boolean withBmc) {
    Plan.Trouble answers = new Plan.Trouble(60_000, 400_000, AnsweringNodes.RELIABLY);
    Plan plan = forgotten(ServiceId.parse(guest), withBmc, answers);

    assertThat(violations(plan, BrokenRules.NONE)).isEmpty();
    assertThat(violations(plan, EVERY_PROOF_COVERS_THE_HOST))
        .hasSize(SEEDS)
        .allMatch(violation -> violation.startsWith("NoStartBeforeProof"));
  }

  @Test
  void itFailsOverWhenItsNodeFallsSilentAndIsPoweredOff() {
    Plan.Trouble answers = new Plan.Trouble(60_000, 200_000, AnsweringNodes.RELIABLY);
    Plan plan = forgotten(ServiceId.parse("vm:101"), true, answers);

    Run.Report report = Run.of(1, plan, Run.Terms.usual());

    assertThat(report.violation()).isEmpty();
    assertThat(report.recoveries()).isEqualTo(2);
  }

  /** No HA daemon can read its files, so the node's lease ends and no master sees the removal. */
  @Test
  void aGuestThatLeftHaUnnoticedIsNotCoveredByItsFormerLease() {
    World.Shape shape = World.Shape.of(3, Map.of(LEASED, on(VICTIM)), false);
    Plan plan =
        new Plan(
            shape,
            List.of(
                new Plan.Trouble(60_000, 200_000, new FailingFiles(ONE)),
                new Plan.Trouble(60_000, 200_000, new FailingFiles(TWO)),
                new Plan.Trouble(60_000, 350_000, new FailingFiles(VICTIM)),
                new Plan.Trouble(
                    61_000, 190_000, new OutsideHa(ONE, LEASED, true, Optional.empty(), 55_000)),
                new Plan.Trouble(90_000, 100_000, new PowerCut(VICTIM)),
                new Plan.Trouble(180_000, 350_000, new Partition(Set.of(VICTIM)))));

    assertThat(violations(plan, BrokenRules.NONE)).isEmpty();
    assertThat(violations(plan, new Announcing(false, true))).as("with an editor").isEmpty();
    assertThat(violations(plan, new Announcing(true, false))).as("on an older node").isEmpty();
    assertThat(violations(plan, new Announcing(false, false)))
        .anyMatch(one -> one.startsWith("NoStartBeforeProof"));
  }

  @Test
  void aHeldGuestThatWaitsForItsOwnNodeResumesWithItsBackup() {
    World.Shape shape =
        World.Shape.of(3, Map.of(LEASED, on(VICTIM)), false)
            .with(Demands.NONE.withLocalDisks(Map.of(LEASED, VICTIM)));
    Plan plan =
        new Plan(
            shape, List.of(new Plan.Trouble(90_000, 380_000, new BackedUpGuest(LEASED)), CUT_OFF));

    assertThat(violations(plan, BrokenRules.NONE)).isEmpty();
    assertThat(violations(plan, UNLOCKING)).anyMatch(one -> one.startsWith("GuestsKeepMemory"));
  }

  /** The first seed whose plan has that action and violates the invariant with the broken rule. */
  private static OptionalLong search(
      BiPredicate<Plan, Fault> action, BrokenRules broken, Supplier<Invariant> invariant) {
    return LongStream.rangeClosed(1, SEARCHED_MAX)
        .filter(seed -> {
          Plan plan = Plan.of(seed);
          return !plan.lies()
              && plan.troubles().stream().anyMatch(one -> action.test(plan, one.fault()));
        })
        .filter(seed ->
            Run.of(seed, Run.Terms.usual().breaking(broken).checkingOnly(invariant.get()))
                .violation()
                .isPresent())
        .findFirst();
  }

  @Test
  void randomRunsFindBothFaults() {
    OptionalLong twice =
        search(
            (_, fault) -> fault instanceof OutsideHa outside && outside.removed(),
            EVERY_PROOF_COVERS_THE_HOST,
            NoStartBeforeProof::new);
    OptionalLong killed =
        search(
            (plan, fault) ->
                fault instanceof BackedUpGuest(ServiceId guest)
                    && plan.shape().demands().localDisks().containsKey(guest),
            UNLOCKING,
            GuestsKeepMemory::new);

    System.out.printf(
        "a second instance: seed %s; a killed guest: seed %s%n", twice.orElse(0), killed.orElse(0));
    assertThat(List.of(twice, killed))
        .allSatisfy(seed -> assertThat(Run.of(seed.orElseThrow()).violation()).isEmpty());
  }
}
