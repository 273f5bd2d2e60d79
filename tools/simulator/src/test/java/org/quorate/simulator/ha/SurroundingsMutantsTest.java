package org.quorate.simulator.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.fencing.storage.Reservation;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;
import org.quorate.simulator.ha.fault.ClearedReservation;
import org.quorate.simulator.ha.fault.Partition;
import org.quorate.simulator.ha.fault.PowerCut;
import org.quorate.simulator.ha.fault.SiteLoss;
import org.quorate.simulator.ha.fault.WitnessLoss;
import org.quorate.simulator.ha.invariant.Invariant;
import org.quorate.simulator.ha.invariant.NoStartBeforeProof;
import org.quorate.simulator.ha.invariant.OneManager;
import org.quorate.simulator.ha.invariant.OneOwnerPerGuest;
import org.quorate.simulator.ha.invariant.StaysAtItsSite;
import org.quorate.simulator.ha.world.BrokenRules;
import org.quorate.simulator.ha.world.Surroundings;
import org.quorate.simulator.ha.world.World;

/**
 * Invariants fail when the rules about sites, the witness and storage fencing are broken, and hold
 * when they are kept.
 */
class SurroundingsMutantsTest {
  private static final int SEEDS = 8;
  private static final ServiceId GUEST = new ServiceId("vm", "100");
  private static final NodeName ONE = new NodeName("node1");
  private static final NodeName TWO = new NodeName("node2");
  private static final NodeName THREE = new NodeName("node3");
  private static final NodeName FOUR = new NodeName("node4");
  private static final Sites SITES =
      Sites.NONE.with("east", List.of(ONE, TWO)).with("west", List.of(THREE, FOUR));

  /** Uses four nodes without fence devices; the fourth has the guest. */
  private static void assertNoticed(
      Supplier<Invariant> invariant,
      Surroundings around,
      Plan.Trouble trouble,
      BrokenRules broken) {
    World.Shape shape =
        World.Shape.of(4, Map.of(GUEST, ServiceConfig.of(RequestedState.STARTED, FOUR)), false)
            .within(around);
    assertNoticed(invariant, new Plan(shape, List.of(trouble)), broken);
  }

  private static void assertNoticed(Supplier<Invariant> invariant, Plan plan, BrokenRules broken) {
    for (BrokenRules rules : List.of(BrokenRules.NONE, broken)) {
      assertThat(
              LongStream.rangeClosed(1, SEEDS)
                  .mapToObj(seed ->
                      Run.of(
                          seed,
                          plan,
                          Run.Terms.usual().breaking(rules).checkingOnly(invariant.get())))
                  .anyMatch(report -> report.violation().isPresent()))
          .isEqualTo(rules == broken);
    }
  }

  @Test
  void aManagerThatDoesNotKnowTheSitesSendsGuestsAway() {
    assertNoticed(
        StaysAtItsSite::new,
        new Surroundings(SITES, false),
        new Plan.Trouble(100_000, 390_000, new PowerCut(FOUR)),
        new BrokenRules() {
          @Override
          public Sites sites(Sites really) {
            return Sites.NONE;
          }
        });
  }

  @Test
  void aWitnessThatSidesWithBothSitesMakesTwoManagers() {
    assertNoticed(
        OneManager::new,
        new Surroundings(SITES, true),
        new Plan.Trouble(100_000, 390_000, new Partition(Set.of(THREE, FOUR))),
        new BrokenRules() {
          @Override
          public boolean witnessSidesWithAll() {
            return true;
          }
        });
  }

  /**
   * The last node continues with the witness and recovers the guest; the others return without it,
   * and the witness, which lost it too, votes for them.
   */
  @ParameterizedTest(name = "{0} nodes")
  @ValueSource(ints = {2, 3, 4, 5})
  void whoComesBackWithOldFilesAndTheWitnessStartsAGuestTwice(int nodes) {
    List<NodeName> all =
        IntStream.rangeClosed(1, nodes).mapToObj(id -> new NodeName("node" + id)).toList();
    int staying = nodes % 2 == 0 ? nodes / 2 : 1;
    List<NodeName> back = all.subList(0, nodes - staying);
    Set<NodeName> stay = Set.copyOf(all.subList(nodes - staying, nodes));
    Sites sites = Sites.NONE.with("east", back).with("west", List.copyOf(stay));
    World.Shape shape =
        World.Shape.of(nodes, Map.of(GUEST, ServiceConfig.of(RequestedState.STARTED, ONE)), true)
            .within(new Surroundings(sites, true));
    assertNoticed(
        OneOwnerPerGuest::new,
        new Plan(
            shape,
            List.of(
                new Plan.Trouble(100_000, 180_000, new SiteLoss(Set.copyOf(back))),
                new Plan.Trouble(170_000, 390_000, new Partition(stay)),
                new Plan.Trouble(205_000, 390_000, new WitnessLoss(stay)))),
        new BrokenRules() {
          @Override
          public boolean mayHaveMissed(boolean really) {
            return false;
          }
        });
  }

  /** The node returns before the expiry of its lease stops its guests. */
  private static final Plan.Trouble BLINK =
      new Plan.Trouble(100_000, 105_000, new Partition(Set.of(FOUR)));

  @Test
  void aStorageThatLacksADiskOfTheGuestProvesNothing() {
    assertNoticed(
        NoStartBeforeProof::new,
        new Surroundings(Sites.NONE, false, Set.of(new ServiceId("vm", "999"))),
        BLINK,
        new BrokenRules() {
          @Override
          public boolean isInStorage(boolean really) {
            return true;
          }
        });
  }

  @Test
  void aNodeThatIsTakenAgainWithItsOldGuestsLetsTwoInstancesWrite() {
    assertNoticed(
        OneOwnerPerGuest::new,
        new Surroundings(Sites.NONE, false, Set.of(GUEST)),
        BLINK,
        new BrokenRules() {
          @Override
          public boolean endsGuestsBeforeReadmission() {
            return false;
          }
        });
  }

  /** Until all nodes have registered, any node can write, with or without a key. */
  @Test
  void aMissingKeyProvesNothingWithoutAReservation() {
    World.Shape shape =
        World.Shape.of(4, Map.of(GUEST, ServiceConfig.of(RequestedState.STARTED, FOUR)), false)
            .within(new Surroundings(Sites.NONE, false, Set.of(GUEST)));
    assertNoticed(
        NoStartBeforeProof::new,
        new Plan(
            shape, List.of(new Plan.Trouble(50_000, 390_000, new ClearedReservation()), BLINK)),
        new BrokenRules() {
          @Override
          public Reservation reservation(Reservation really) {
            return new Reservation(really.keys(), Reservation.REGISTRANTS_ONLY);
          }
        });
  }
}
