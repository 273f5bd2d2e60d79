package org.quorate.model.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.quorate.model.NodeName;

class SitesTest {
  private static final NodeName ONE = new NodeName("node1");
  private static final NodeName TWO = new NodeName("node2");

  @Test
  void aBadSectionDisablesOnlyItselfAndANodeIsAtTheFirstSiteThatNamesIt() {
    Sites sites =
        Sites.parse(
            """
            site: east\r
            \tnodes node1; node3\r

            site: west
            \tnodes node2,node1

            site: nowhere

            place: north
            \tnodes node4
            """);
    assertThat(sites.of(ONE)).contains("east");
    assertThat(sites.of(TWO)).contains("west");
    assertThat(sites.together(ONE, new NodeName("node3"))).isTrue();
    assertThat(sites.together(ONE, TWO)).isFalse();
    assertThat(sites.all()).containsOnlyKeys("east", "west");
    assertThat(sites.problems())
        .map(FileNotice::toString)
        .satisfiesExactly(
            twice ->
                assertThat(twice)
                    .contains("node1 already belongs to site 'east' and cannot also be in 'west'"),
            empty ->
                assertThat(empty).contains("'nowhere' has no effect: option 'nodes' is missing"),
            type -> assertThat(type).contains("'north' has no effect: its type is not site"));
  }

  @Test
  void nodesOfNoSiteAreNotTogether() {
    assertThat(Sites.NONE.together(ONE, ONE)).isFalse();
    assertThat(Sites.parse("").all()).isEmpty();
  }
}
