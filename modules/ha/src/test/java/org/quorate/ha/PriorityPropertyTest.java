package org.quorate.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.ha.Stage.node;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.quorate.ha.status.Displacement;
import org.quorate.ha.status.Importance;
import org.quorate.ha.status.RequestedState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** Random clusters that are short of memory go through failures, returns and changes of master. */
class PriorityPropertyTest {
  private static final int NODES = 5;
  private static final int NODE_GIB = 12;

  /** Longer than the lifetime of a lock, which a returning node may have to wait for. */
  private static final int SETTLING_ROUNDS = 22;

  /** Counts over all tries. */
  private int shutdowns;

  @AfterEach
  void theInvariantsWereExercised() {
    assertThat(shutdowns).isPositive();
  }

  @Property(tries = 15, soakTries = 2000)
  void oneFailureShutsDownOnlyWhatItMustAndTheReturnStartsIt(@ForAll Random random) {
    Run run = new Run(random);
    SizedCluster cluster = run.cluster;
    Map<ServiceId, NodeName> before = cluster.running();
    String lost = "node" + (1 + random.nextInt(NODES));
    cluster.fail(lost);
    run.rounds(random.nextInt(4));
    if (random.nextBoolean()) {
      cluster.changeMaster(() -> run.rounds(1));
    }
    run.settle();

    Map<ServiceId, NodeName> after = cluster.running();
    for (ServiceId sid : run.preempted) {
      NodeName node = before.get(sid);
      int restartedThere =
          run.preempted.stream()
              .filter(other -> node.equals(after.get(other)))
              .mapToInt(cluster.guestGib::get)
              .sum();
      int expendableArrivals =
          after.keySet().stream()
              .filter(other ->
                  after.get(other).equals(node)
                      && before.get(other).value().equals(lost)
                      && run.importance(other).expendable()
                      && Importance.HIGHEST_FIRST.compare(
                              run.importance(other), run.importance(sid))
                          >= 0)
              .mapToInt(cluster.guestGib::get)
              .sum();
      assertThat(cluster.guestGib.get(sid))
          .as("the shutdown of %s was needed", sid)
          .isGreaterThan(cluster.freeGib(node) + restartedThere + expendableArrivals);
    }

    cluster.stage.powerOn(lost);
    run.settle();
    run.everythingRunsWithEnoughMemory();
  }

  @Property(tries = 15, soakTries = 2000)
  void overlappingFaultsSettle(@ForAll Random random) {
    Run run = new Run(random);
    Stage stage = run.cluster.stage;
    run.overlapping = true;
    for (int i = 0; i < 8; i++) {
      String name = "node" + (1 + random.nextInt(NODES));
      if (!stage.at(name).up) {
        stage.powerOn(name);
      } else if (stage.provenOff.size() < 2) {
        run.cluster.fail(name);
      } else {
        run.cluster.changeMaster(() -> run.rounds(1));
      }
      run.rounds(1 + random.nextInt(5));
    }
    run.rounds(SETTLING_ROUNDS);
    run.settle();
    List.copyOf(stage.provenOff).forEach(node -> stage.powerOn(node.value()));
    run.settle();
    run.everythingRunsWithEnoughMemory();
  }

  /** One cluster, and the invariants that hold for every history. */
  private final class Run {
    final SizedCluster cluster =
        new SizedCluster(IntStream.range(0, NODES).map(_ -> NODE_GIB).toArray());
    final List<ServiceId> preempted = new ArrayList<>();

    /** Set if a node may fail during a shutdown, which can then outlast the wait for it. */
    boolean overlapping;

    private final Set<Object> recovered = new HashSet<>();
    private final Set<Object> overcommitted = new HashSet<>();

    Run(Random random) {
      int id = 100;
      for (int node = 1; node <= NODES; node++) {
        for (int free = NODE_GIB - random.nextInt(4); free > 0; ) {
          int gib = Math.min(free, 1 + random.nextInt(6));
          cluster.add(
              (random.nextBoolean() ? "vm:" : "ct:") + id++,
              node,
              gib,
              new Importance(random.nextInt(3), random.nextBoolean()));
          free -= gib;
        }
      }
      cluster.stage.events = this::observe;
      rounds(6);
    }

    Importance importance(Object sid) {
      return cluster.stage.services.get(sid).importance();
    }

    private void observe(HaEvent event) {
      Map<String, Object> fields = event.fields();
      switch (event.event()) {
        case "recovery" -> recovered.add(fields.get("service"));
        case "memory_overcommitted" -> overcommitted.add(fields.get("at"));
        case "preemption" -> {
          Importance own = importance(fields.get("service"));
          Importance other = importance(fields.get("for"));
          assertThat(recovered).as("only a failover causes %s", event).contains(fields.get("for"));
          assertThat(own.expendable() && !other.expendable() && own.priority() <= other.priority())
              .as("%s is allowed", event)
              .isTrue();
          preempted.add((ServiceId) fields.get("service"));
          shutdowns++;
          cluster.stage.locked.add(preempted.getLast()); // so that its shutdown takes time
        }
        default -> {}
      }
    }

    void rounds(int count) {
      for (int i = 0; i < count; i++) {
        if (recovered.isEmpty()) {
          cluster.stage.locked.clear();
        }
        recovered.clear();
        cluster.rounds(1);
        for (NodeName node : cluster.nodeGib.keySet()) {
          if (!overlapping && !overcommitted.contains(node)) {
            assertThat(cluster.freeGib(node)).as("free memory of %s", node).isNotNegative();
          }
        }
      }
    }

    void settle() {
      rounds(SETTLING_ROUNDS);
      Stage stage = cluster.stage;
      stage.serviceChanges.clear();
      rounds(4);
      assertThat(stage.serviceChanges).as("oscillation").isEmpty();
      int most =
          stage.nodes.keySet().stream()
              .filter(node -> stage.nodes.get(node).up)
              .mapToInt(cluster::freeGib)
              .max()
              .orElseThrow();
      for (String name : cluster.down()) {
        ServiceId sid = ServiceId.parse(name);
        assertThat(importance(sid).expendable()).as("%s may stay down", sid).isTrue();
        assertThat(cluster.guestGib.get(sid)).as("%s fits nowhere", sid).isGreaterThan(most);
        assertThat(Displacement.whyDown(stage.status, sid)).isPresent();
      }
      assertThat(stage.services.values())
          .allMatch(config -> config.requested() == RequestedState.STARTED);
    }

    void everythingRunsWithEnoughMemory() {
      // The free memory may be spread over the nodes in pieces that are too small.
      cluster.nodeGib.put(node("node1"), NODES * NODE_GIB);
      rounds(10);
      assertThat(cluster.down()).isEmpty();
      assertThat(cluster.stage.status.extra()).doesNotContainKey(Displacement.FIELD);
    }
  }
}
