package org.quorate.ha.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.fencing.ledger.LinkReachability;
import org.quorate.model.NodeName;

class FenceReadinessTest {
  private static final NodeName FIRST = node(1);
  private static final NodeName THIRD = node(3);

  private final Map<Integer, LinkReachability> links = new HashMap<>();
  private final Set<NodeName> lost = new HashSet<>();
  private long nowMs;
  private Set<NodeName> expected = Set.of();

  @Test
  void theMasterIsReadyBeforeASilentNodeIsMissed() {
    FenceReadiness readiness = readiness(FIRST);
    readiness.run();
    assertThat(expected).isEmpty();
    links.put(3, LinkReachability.NONE);
    readiness.run();
    assertThat(expected).containsExactly(THIRD);
    lost.add(THIRD);
    nowMs += 5_000;
    readiness.run();
    assertThat(expected).containsExactly(THIRD);
  }

  @Test
  void aLinkThatReturnsEndsIt() {
    FenceReadiness readiness = readiness(FIRST);
    links.put(3, LinkReachability.NONE);
    readiness.run();
    links.put(3, LinkReachability.SOME);
    readiness.run();
    assertThat(expected).isEmpty();
  }

  @Test
  void aNodeThatStaysAwayDoesNotKeepAgentsWaiting() {
    FenceReadiness readiness = readiness(FIRST);
    links.put(3, LinkReachability.NONE);
    readiness.run();
    lost.add(THIRD);
    nowMs += 60_000;
    readiness.run();
    assertThat(expected).isEmpty();
  }

  @Test
  void whoIsNotMasterIsReadyOnlyForTheMastersLoss() {
    FenceReadiness readiness = readiness(node(2));
    links.put(3, LinkReachability.NONE);
    readiness.run();
    assertThat(expected).isEmpty();
    links.put(1, LinkReachability.NONE);
    readiness.run();
    assertThat(expected).containsExactly(FIRST);
  }

  @Test
  void aDaemonThatKnowsNoMasterYetLooksAsOftenAsLater() {
    FenceReadiness begun =
        new FenceReadiness(
            FIRST,
            () -> Optional.of(cluster(FIRST)),
            () -> null,
            id -> LinkReachability.SOME,
            () -> 0,
            n -> {});
    assertThat(begun.run()).isEqualTo(readiness(FIRST).run());
  }

  private FenceReadiness readiness(NodeName self) {
    return new FenceReadiness(
        self,
        () -> Optional.of(cluster(self)),
        () -> FIRST,
        id -> links.getOrDefault(id, LinkReachability.SOME),
        () -> nowMs,
        nodes -> expected = nodes);
  }

  private ClusterInfo cluster(NodeName self) {
    return new ClusterInfo(
        self,
        1,
        true,
        true,
        true,
        false,
        "demo",
        1,
        1,
        IntStream.rangeClosed(1, 3)
            .mapToObj(
                id -> new ClusterNode(node(id), id, !lost.contains(node(id)), true, "10.0.0." + id))
            .toList());
  }

  private static NodeName node(int id) {
    return new NodeName("node" + id);
  }
}
