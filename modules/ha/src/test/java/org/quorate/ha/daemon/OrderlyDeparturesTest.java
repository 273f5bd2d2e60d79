package org.quorate.ha.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.fencing.ledger.LinkReachability;
import org.quorate.model.NodeName;

class OrderlyDeparturesTest {
  private static final NodeName NODE = new NodeName("node2");

  private LinkReachability links = LinkReachability.SOME;
  private final OrderlyDepartures departures = new OrderlyDepartures(id -> links);

  private Set<NodeName> round(boolean member) {
    return departures.among(List.of(new ClusterNode(NODE, 2, member, member, "10.0.0.2")));
  }

  @Test
  void aRestartOfCorosyncIsRememberedAfterItsLinksHaveGoneDown() {
    assertThat(round(true)).isEmpty();
    assertThat(round(false)).containsExactly(NODE);
    links = LinkReachability.NONE;
    assertThat(round(false)).containsExactly(NODE);
  }

  @Test
  void aPowerFailureAfterARestartIsNotTakenForAnotherRestart() {
    assertThat(round(false)).containsExactly(NODE);
    assertThat(round(true)).isEmpty();
    links = LinkReachability.NONE;
    assertThat(round(false)).isEmpty();
  }

  @Test
  void unknownLinksDoNotDelayFencing() {
    links = LinkReachability.UNKNOWN;
    assertThat(round(false)).isEmpty();
  }
}
