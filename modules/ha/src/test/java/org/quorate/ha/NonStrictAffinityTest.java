package org.quorate.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.ha.Stage.node;
import static org.quorate.ha.Stage.sid;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.placement.NodeMemory;
import org.quorate.ha.placement.ReplicaPlacement;
import org.quorate.ha.placement.StartConstraints;
import org.quorate.ha.rules.GroupsFile;
import org.quorate.ha.rules.ResourceAffinityRule;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.scheduling.Demand;
import org.quorate.ha.scheduling.NodeLoad;
import org.quorate.ha.scheduling.SchedulerSettings;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** Non-strict resource affinity in the rounds of real managers. */
class NonStrictAffinityTest {
  private static final long GIB = 1L << 30;
  private static final Map<String, String> BALANCING =
      Map.of("ha", "static", "ha-auto-rebalance", "1", "ha-auto-rebalance-hold-duration", "1");

  private Stage stage = new Stage("node1", "node2", "node3");

  @Test
  void threeGuestsRunOnTwoNodesAndSpreadOutAgain() {
    start("vm:100 node1", "vm:101 node2", "vm:102 node3");
    rules("", rule("dns", "negative", "vm:100,vm:101,vm:102"));
    fail("node3");
    assertThat(places()).containsExactly("node1", "node2", "node1");
    stage.powerOn("node3");
    stage.rounds(10);
    assertThat(places()).containsExactlyInAnyOrder("node1", "node2", "node3");
    assertThat(count("affinity_move")).isEqualTo(1);
  }

  @Test
  void aFailoverPrefersTheRuleToTheLoad() {
    start("vm:100 node1", "vm:101 node3", "vm:102 node2", "vm:103 node2");
    rules("", rule("dns", "negative", "vm:100,vm:101"));
    fail("node3");
    assertThat(stage.runs("vm:101", "node2")).isTrue();
    assertThat(count("affinity_move")).isZero();
  }

  @Test
  void maintenanceIsNotBlocked() {
    start("vm:100 node1", "vm:101 node2", "ct:102 node3");
    rules("", rule("dns", "negative", "vm:100,vm:101,ct:102"));
    stage.queue.add("enable-node-maintenance node3");
    stage.rounds(10);
    assertThat(places()).doesNotContain("node3");
    stage.queue.add("disable-node-maintenance node3");
    stage.rounds(10);
    assertThat(places()).containsExactly("node3", "node1", "node2");
  }

  @Test
  void aVmMovesRatherThanAContainerAndNoneWithoutFailback() {
    start("ct:100 node1", "vm:101 node2", "vm:102 node2", "vm:103 node3");
    pin("vm:102");
    pin("vm:103");
    rules("", rule("app", "positive", "ct:100,vm:101") + rule("db", "positive", "vm:102,vm:103"));
    stage.rounds(10);
    assertThat(places()).containsExactly("node1", "node1", "node2", "node3");
  }

  @Test
  void nodesThatAreFullOrAvoidedGetNoGuest() {
    start("vm:100 node1", "vm:101 node3");
    pin("vm:100");
    rules("", rule("app", "positive", "vm:100,vm:101"));
    PlacementReading healthy = stage.placement;
    stage.placement = healthy.with(new StartConstraints(Map.of(), Map.of(), Set.of(node("node1"))));
    stage.rounds(5);
    assertThat(places()).containsExactly("node1", "node3");
    stage.placement =
        healthy.with(
            ReplicaPlacement.NONE.with(
                new NodeMemory(
                    Map.of(node("node1"), 8 * GIB),
                    Map.of(sid("vm:100"), 4 * GIB, sid("vm:101"), 4 * GIB),
                    Map.of())));
    fail("node3");
    assertThat(places()).containsExactly("node1", "node2");
  }

  @Test
  void aContainerThatFailsOnItsTargetIsNotRestartedWithoutEnd() {
    start("ct:100 node1", "vm:101 node2");
    pin("vm:101");
    stage.startsFail.add(node("node2"));
    rules("", rule("app", "positive", "ct:100,vm:101"));
    stage.rounds(50);
    assertThat(count("affinity_move")).isEqualTo(1);
    stage.rounds(450);
    assertThat(count("affinity_move")).isEqualTo(3);
    assertThat(places()).containsExactly("node1", "node2");
  }

  @Test
  void rebalancingDoesNotSeparateWhatARuleKeepsTogether() {
    start("vm:100 node1", "vm:101 node1");
    rules("", rule("app", "positive", "vm:100,vm:101"), BALANCING);
    stage.rounds(10);
    assertThat(count("auto_rebalance")).isZero();
    rules("", "", BALANCING);
    stage.rounds(10);
    assertThat(count("auto_rebalance")).isEqualTo(1);
  }

  @Property(tries = 60, soakTries = 2000)
  void conflictingRulesSettleAndNoPlacementRecurs(@ForAll long seed) {
    Random random = new Random(seed);
    stage = new Stage("node1", "node2", "node3", "node4");
    start(
        IntStream.range(100, 108)
            .mapToObj(id ->
                (random.nextInt(4) == 0 ? "ct:" : "vm:") + id + " node" + random.nextInt(1, 5))
            .toArray(String[]::new));
    List<String> guests =
        new ArrayList<>(stage.services.keySet().stream().map(ServiceId::toString).toList());
    Collections.shuffle(guests, random);
    String strict =
        rule("together", "positive", String.join(",", guests.subList(0, 2)))
            + rule("apart", "negative", String.join(",", guests.subList(2, 4)))
            + "node-affinity: home\n\tresources %s\n\tnodes node3:2,node4:2,node1\n"
                .formatted(guests.get(4));
    rules(strict, "");
    stage.rounds(8);
    pin(guests.get(random.nextInt(2, 8)));
    StringBuilder preferences = new StringBuilder();
    for (int i = random.nextInt(2, 6); i > 0; i--) {
      Collections.shuffle(guests, random);
      preferences.append(
          rule(
              "r" + i,
              random.nextBoolean() ? "positive" : "negative",
              String.join(",", guests.subList(0, random.nextInt(2, 7)))));
    }
    rules(strict, preferences.toString(), random.nextBoolean() ? BALANCING : Map.of());
    long byOtherRules = count("placement");
    settle();
    assertThat(count("placement") - byOtherRules)
        .as("no move is corrected")
        .isEqualTo(count("auto_rebalance") + count("motion_follower"));
    String lost = "node" + random.nextInt(2, 5);
    fail(lost);
    settle();
    stage.powerOn(lost);
    settle();
    assertThat(places()).hasSize(8);
  }

  /**
   * Runs the managers until nothing moves, without the limit on attempts, which would hide a
   * circle.
   */
  private void settle() {
    List<Map<ServiceId, NodeName>> seen = new ArrayList<>(List.of(destinations()));
    for (int quiet = 0; quiet < 6; quiet++) {
      ManagerStatus now = stage.status;
      stage.status =
          new ManagerStatus(
              now.masterNode(), 0, now.nodes(), now.services(), Set.of(), null, Map.of());
      long moves = count("affinity_move");
      stage.rounds(1);
      if (count("affinity_move") > moves) {
        assertThat(violations(destinations())).isLessThan(violations(seen.getLast()));
      }
      if (!destinations().equals(seen.getLast())) {
        assertThat(seen).doesNotContain(destinations()).hasSizeLessThan(50);
        seen.add(destinations());
        quiet = 0;
      }
    }
  }

  private Map<ServiceId, NodeName> destinations() {
    Map<ServiceId, NodeName> all = new TreeMap<>();
    stage
        .status
        .services()
        .forEach((sid, record) ->
            all.put(sid, record.target() == null ? record.node() : record.target()));
    return all;
  }

  private int violations(Map<ServiceId, NodeName> places) {
    int pairs = 0;
    for (ResourceAffinityRule rule : stage.placement.rules().nonStrict().rules()) {
      for (ServiceId one : rule.resources()) {
        for (ServiceId other : rule.resources().headSet(one)) {
          pairs += Objects.equals(places.get(one), places.get(other)) == rule.isPositive() ? 0 : 1;
        }
      }
    }
    return pairs;
  }

  @Property(tries = 200)
  void aDamagedSectionDisablesOnlyItself(@ForAll String text) {
    String file =
        rule("dns", "negative", "vm:100,vm:101") + "resource-affinity: bad\n\tresources " + text;
    assertThat(RulesFile.parse("", file).nonStrict().about(sid("vm:100"))).hasSize(1);
  }

  private void start(String... guests) {
    stage.rechecks = true;
    for (String guest : guests) {
      stage.service(guest.substring(0, 6), guest.substring(7), RequestedState.STARTED);
    }
    stage.rounds(5);
  }

  private void pin(String guest) {
    stage.services.computeIfPresent(sid(guest), (_, config) -> config.withFailback(false));
  }

  private void fail(String name) {
    stage.powerOff(name);
    stage.provenOff.add(node(name));
    stage.rounds(6);
  }

  /** The node on which each guest runs, containers first. */
  private List<String> places() {
    stage.services.forEach((sid, config) ->
        assertThat(stage.runs(sid.toString(), config.home().value())).as("%s runs", sid).isTrue());
    return stage.services.values().stream().map(config -> config.home().value()).toList();
  }

  private long count(String event) {
    return stage.told.stream().filter(line -> line.contains(event)).count();
  }

  private static String rule(String id, String affinity, String resources) {
    return "resource-affinity: %s\n\tresources %s\n\taffinity %s\n\n"
        .formatted(id, resources, affinity);
  }

  private void rules(String strict, String nonStrict) {
    rules(strict, nonStrict, Map.of());
  }

  private void rules(String strict, String nonStrict, Map<String, String> crs) {
    SortedMap<NodeName, NodeLoad> sizes = new TreeMap<>();
    stage.nodes.keySet().forEach(node -> sizes.put(node, new NodeLoad(0, 16, 0, 64 * GIB)));
    Map<ServiceId, Demand> demands = new HashMap<>();
    stage.services.keySet().forEach(sid -> demands.put(sid, new Demand(2, 4 * GIB)));
    stage.placement =
        new PlacementReading(
            RulesFile.parse(strict, nonStrict),
            GroupsFile.empty(),
            strict,
            SchedulerSettings.of(crs),
            PlacementReading.Loads.of(sizes, demands, demands, new TreeMap<>()),
            Map.of());
  }
}
