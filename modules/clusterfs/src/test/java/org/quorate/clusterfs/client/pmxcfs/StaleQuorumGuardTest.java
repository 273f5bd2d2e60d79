package org.quorate.clusterfs.client.pmxcfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.quorate.model.NodeName;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.IntRange;
import org.quorate.testing.property.Property;

/** Tests which nodes may act with a quorum device's vote after they were offline. */
class StaleQuorumGuardTest {
  private static final NodeName ONE = new NodeName("pve1");
  private static final NodeName TWO = new NodeName("pve2");
  private static final String CONF = conf(2, "");

  private static String conf(int nodes, String more) {
    return IntStream.rangeClosed(1, nodes)
            .mapToObj(id -> "  node {\n    name: pve" + id + "\n    nodeid: " + id + "\n  }\n")
            .collect(Collectors.joining("", "nodelist {\n", "}\n"))
        + "quorum {\n"
        + more
        + "  device {\n    model: net\n    votes: 1\n  }\n}\n";
  }

  private final StaleQuorumGuard node = new StaleQuorumGuard();

  @Test
  void aNodeThatWasAwayWaitsForTheOneThatMayHaveGoneOn() {
    LastActiveNodes both = LastActiveNodes.of(CONF, "pve1 pve2\n");
    assertThat(node.missing(both, ONE, Set.of(ONE), 0)).containsExactly(TWO);
    assertThat(node.missing(both, ONE, Set.of(ONE, TWO), 9)).isEmpty();
    assertThat(new StaleQuorumGuard().missing(LastActiveNodes.of(CONF, ""), ONE, Set.of(ONE), 0))
        .as("nobody wrote it down yet")
        .containsExactly(TWO);
  }

  @Test
  void whoeverActedLastGoesOnAlone() {
    assertThat(node.missing(LastActiveNodes.of(CONF, "pve1\n"), ONE, Set.of(ONE), 0)).isEmpty();
    StaleQuorumGuard other = new StaleQuorumGuard();
    LastActiveNodes both = LastActiveNodes.of(CONF, "pve1 pve2\n");
    assertThat(other.missing(both, ONE, Set.of(ONE, TWO), 0)).isEmpty();
    assertThat(other.missing(both, ONE, Set.of(ONE), StaleQuorumGuard.GAP_MAX_MS))
        .as("it was there all the time")
        .isEmpty();
    assertThat(other.missing(both, ONE, Set.of(ONE), 3 * StaleQuorumGuard.GAP_MAX_MS))
        .containsExactly(TWO);
  }

  @Test
  void aDeviceThatIsAddedWhileANodeIsAwayStopsNobody() {
    String three = conf(3, "").replace("votes: 1", "votes: 2");
    assertThat(node.missing(LastActiveNodes.NO_DEVICE, ONE, Set.of(ONE, TWO), 0)).isEmpty();
    assertThat(node.missing(LastActiveNodes.of(three, ""), ONE, Set.of(ONE, TWO), 9)).isEmpty();
    assertThat(
            new StaleQuorumGuard().missing(LastActiveNodes.of(three, ""), ONE, Set.of(ONE, TWO), 9))
        .as("it comes back")
        .containsExactly(new NodeName("pve3"));
  }

  @Test
  void itMattersWithADeviceOnlyThatSidesWithWhoeverComes() {
    assertThat(LastActiveNodes.of(conf(2, "  wait_for_all: 1\n"), "pve1 pve2"))
        .as("Corosync does not wait then")
        .isEqualTo(LastActiveNodes.of(CONF, "pve1 pve2"));
    assertThat(LastActiveNodes.of("quorum {\n}\n", "pve1 pve2"))
        .isEqualTo(LastActiveNodes.NO_DEVICE);
    assertThat(LastActiveNodes.of(CONF, LastActiveNodes.text(List.of(TWO, ONE))).nodes())
        .containsExactlyInAnyOrder(ONE, TWO);
    assertThat(LastActiveNodes.of(CONF, "pve9 pve1").nodes())
        .as("one that left")
        .containsExactly(ONE);
  }

  /** Nodes that join and leave, each with its copy of the shared files and its local state. */
  private static final class World {
    private final Map<NodeName, Integer> versions = new TreeMap<>();
    private final Map<NodeName, Set<NodeName>> acted = new TreeMap<>();
    private final Map<NodeName, StaleQuorumGuard> memories = new TreeMap<>();
    private final LastActiveNodes unknown;
    private final Random random;
    private int newest;
    private long nowMs;
    private int waited;

    World(int nodes, LastActiveNodes unknown, Random random) {
      this.unknown = unknown;
      this.random = random;
      for (int id = 1; id <= nodes; id++) {
        versions.put(new NodeName("pve" + id), 0);
        acted.put(new NodeName("pve" + id), Set.of());
      }
    }

    /**
     * A partition with the device's vote; the other nodes are off, or isolated until their watchdog
     * expires.
     */
    void part() {
      Set<NodeName> part = new HashSet<>(versions.keySet());
      part.removeIf(node -> random.nextInt(3) == 0);
      if (part.size() * 2 < versions.size()) {
        return;
      }
      memories.keySet().retainAll(part);
      memories.keySet().removeIf(node -> random.nextInt(5) == 0);
      NodeName first = part.stream().max((a, b) -> versions.get(a) - versions.get(b)).orElseThrow();
      int version = versions.get(first);
      Set<NodeName> before = acted.get(first);
      LastActiveNodes last =
          new LastActiveNodes(unknown.device(), unknown.votes(), unknown.quorum(), before);
      for (NodeName node : part) { // they synchronize
        versions.put(node, version);
        acted.put(node, before);
      }
      nowMs += 100;
      boolean anybody = false;
      for (NodeName node : part) {
        StaleQuorumGuard memory = memories.computeIfAbsent(node, fresh -> new StaleQuorumGuard());
        boolean acts = memory.missing(last, node, part, nowMs).isEmpty();
        assertThat(!acts || version == newest).as("%s acts on old files", node).isTrue();
        anybody |= acts;
        waited += acts ? 0 : 1;
      }
      if (anybody) {
        newest++;
        Set<NodeName> now = random.nextInt(4) == 0 ? before : part; // or it was too late
        part.forEach(node -> versions.put(node, newest));
        part.forEach(node -> acted.put(node, now));
      }
    }
  }

  private static void run(World world) {
    for (int i = 0; i < 100; i++) {
      world.part();
    }
  }

  @Property(tries = 100)
  void nobodyActsOnOldFiles(@ForAll Random random, @ForAll @IntRange(min = 1, max = 3) int pairs) {
    World world = new World(2 * pairs, LastActiveNodes.of(conf(2 * pairs, ""), ""), random);
    run(world);
    assertThat(world.waited).isPositive();
    assertThat(world.newest).isPositive();
  }

  @Test
  void withoutTheRuleSomebodyDoes() {
    assertThatThrownBy(() -> run(new World(2, LastActiveNodes.NO_DEVICE, new Random(1))))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("acts on old files");
  }
}
