package org.quorate.api.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.quorate.api.Verb;

/** The sites of nodes are set, shown and removed, and the forecast uses them. */
class HaSiteMethodsTest extends HaStory {
  private static final String SITES = "/cluster/ha/quorate/sites";

  private void east() {
    call(Verb.POST, SITES, Map.of("site", "east", "nodes", "node2,node1"));
  }

  @Test
  void aSiteIsAddedChangedAndRemoved() {
    east();
    assertThat(directory.resolve("ha/quorate-sites.cfg"))
        .hasContent("site: east\n\tnodes node1,node2\n");
    call(Verb.PUT, SITES + "/east", Map.of("nodes", "node1"));
    assertThat(call(Verb.GET, SITES, Map.of()))
        .isEqualTo(List.of(Map.of("site", "east", "nodes", "node1")));
    call(Verb.DELETE, SITES + "/east", Map.of());
    assertThat((List<?>) call(Verb.GET, SITES, Map.of())).isEmpty();
  }

  @Test
  void aNodeIsAtOneSiteAndANameMeansOneThing() {
    east();
    refused(
        Verb.POST,
        SITES,
        Map.of("site", "west", "nodes", "node1"),
        "already belongs to site 'east'");
    refused(
        Verb.POST,
        SITES,
        Map.of("site", "west", "nodes", "node9"),
        "node 'node9' is not in this cluster");
    refused(Verb.POST, SITES, Map.of("site", "node1", "nodes", "node1"), "is a node");
    refused(Verb.POST, SITES, Map.of("site", "east", "nodes", "node1"), "already");
    refused(Verb.PUT, SITES + "/west", Map.of("nodes", "node1"), "site 'west' does not exist");
  }

  @Test
  void aForecastTakesASiteForItsNodes() {
    east();
    assertThat((List<?>) call(Verb.GET, "/cluster/ha/quorate/forecast", Map.of("lose", "east")))
        .singleElement()
        .asInstanceOf(org.assertj.core.api.InstanceOfAssertFactories.MAP)
        .containsEntry("lost", List.of("node1", "node2"));
    assertThat((List<?>) call(Verb.GET, "/cluster/ha/quorate/forecast", Map.of())).hasSize(3);
  }
}
