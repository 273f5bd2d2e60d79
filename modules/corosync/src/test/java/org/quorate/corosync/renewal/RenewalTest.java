package org.quorate.corosync.renewal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.corosync.conf.NewCluster;
import org.quorate.model.NodeName;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Generator;
import org.quorate.testing.property.Generators;
import org.quorate.testing.property.Property;

/** Tests which corosync.conf a node adopts when it returns from repair. */
class RenewalTest {
  private static final int SELF = 5;

  @Test
  void aNodeThatWasOffWhileAnotherWasRemovedTakesTheClustersConfiguration() {
    CorosyncConf now = conf(6, 1, 2, 3, 5);
    assertThat(judge(conf(5, 1, 2, 3, 4, 5), quorate(1, now, 1, 2, 3)))
        .isEqualTo(new RenewalVerdict.Take(now, name(1)));
  }

  @Test
  void theNewestOfAMembershipCountsForTheOthersAreAboutToGetIt() {
    CorosyncConf six = conf(6, 1, 2, 3, 5);
    CorosyncConf seven = conf(7, 1, 2, 3, 5, 6);
    assertThat(judge(conf(5, 1, 2, 3, 4, 5), quorate(1, six, 1, 2, 3), quorate(2, seven, 1, 2, 3)))
        .isEqualTo(new RenewalVerdict.Take(seven, name(2)));
  }

  @Test
  void aNodeThatWasRemovedStaysOut() {
    assertThat(judge(conf(5, 1, 2, 3, 5), quorate(1, conf(6, 1, 2, 3), 1, 2, 3)))
        .isEqualTo(new RenewalVerdict.Removed(6, name(1)));
  }

  @Test
  void aNodeWhoseNameAnotherHostHasNowStaysOut() {
    CorosyncConf replaced =
        CorosyncConf.parse(conf(7, 1, 2, 5).text().replace("nodeid: 5", "nodeid: 9"));
    assertThat(judge(conf(5, 1, 2, 5), quorate(1, replaced, 1, 2)))
        .isEqualTo(new RenewalVerdict.Removed(7, name(1)));
  }

  @Test
  void aNewerConfigurationIsNeverGivenUpForAnOlderOne() {
    assertThat(judge(conf(8, 1, 2, 5), quorate(1, conf(7, 1, 2, 5), 1, 2)))
        .isEqualTo(new RenewalVerdict.Current());
    assertThat(judge(conf(-1, 1, 2, 5), quorate(1, conf(7, 1, 2, 5), 1, 2)))
        .as("versions are unsigned")
        .isEqualTo(new RenewalVerdict.Current());
  }

  @Test
  void aNodeWithoutQuorumIsNotBelievedWhereOthersHaveIt() {
    CorosyncConf six = conf(6, 1, 2, 3, 5);
    assertThat(judge(conf(5, 1, 2, 3, 4, 5), alone(4, conf(9, 4, 5)), quorate(1, six, 1, 2, 3)))
        .isEqualTo(new RenewalVerdict.Take(six, name(1)));
  }

  @Test
  void twoClustersThatBothHaveQuorumAreAnAdministratorsMatter() {
    RenewalVerdict verdict =
        judge(conf(5, 1, 2, 5), quorate(1, conf(7, 1, 5), 1), quorate(2, conf(6, 2, 5), 2));
    assertThat(verdict).isInstanceOf(RenewalVerdict.Undecided.class);
    assertThat(((RenewalVerdict.Undecided) verdict).why())
        .startsWith("node1 and node2 both have quorum in separate partitions");
  }

  @Test
  void afterAPowerCutOfAllThoseWhoAreBehindMakeTheMajority() {
    CorosyncConf six = conf(6, 1, 2, 5);
    assertThat(judge(conf(5, 1, 2, 5), alone(1, six)))
        .isEqualTo(new RenewalVerdict.Take(six, name(1)));
    assertThat(judge(conf(5, 1, 2, 3, 5), alone(1, conf(6, 1, 2, 3, 5))))
        .as("two of four may meet two others")
        .isEqualTo(new RenewalVerdict.Undecided(6, "only node1 responded, and no node has quorum"));
    assertThat(judge(conf(5, 1, 5), alone(1, conf(6, 1))))
        .isInstanceOf(RenewalVerdict.Undecided.class);
  }

  @Test
  void aWitnessMayStandByOthers() {
    String device = "provider: corosync_votequorum\n  device {\n    model: net\n    votes: 1\n  }";
    CorosyncConf six =
        CorosyncConf.parse(
            conf(6, 1, 2, 3, 5).text().replace("provider: corosync_votequorum", device));
    assertThat(judge(conf(5, 1, 2, 3, 5), alone(1, six)))
        .isInstanceOf(RenewalVerdict.Undecided.class);
    assertThat(judge(conf(5, 1, 2, 3, 5), alone(1, six), alone(2, conf(5, 1, 2, 3, 5))))
        .isEqualTo(new RenewalVerdict.Take(six, name(1)));
  }

  @Test
  void twoTextsOfOneVersionNeedQuorum() {
    assertThat(judge(conf(5, 1, 2, 5), alone(1, conf(6, 1, 2, 5)), alone(2, conf(6, 2, 5))))
        .isInstanceOf(RenewalVerdict.Undecided.class);
  }

  @Test
  void anotherClustersWordCountsForNothing() {
    CorosyncConf foreign =
        CorosyncConf.parse(conf(9, 1, 2, 5).text().replace("name: demo", "name: prod"));
    assertThat(judge(conf(5, 1, 2, 5), quorate(1, foreign, 1, 2)))
        .isEqualTo(new RenewalVerdict.Current());
    assertThat(judge(conf(5, 1, 2, 5))).isEqualTo(new RenewalVerdict.Current());
  }

  /**
   * Whatever the others answer, the node never adopts an older version, or one that does not list
   * it.
   */
  @Property(tries = 1000)
  void whatIsTakenIsNewerHasThisNodeAndIsNotContradictedByQuorum(
      @ForAll("reports") List<RenewalReport> reports) {
    CorosyncConf own = conf(4, 1, 2, 3, SELF);
    RenewalVerdict verdict = Renewal.judge(own, name(SELF), SELF, reports);
    if (verdict instanceof RenewalVerdict.Take(CorosyncConf taken, NodeName from)) {
      assertThat(Long.compareUnsigned(taken.configVersion(), own.configVersion())).isPositive();
      assertThat(taken.node(name(SELF)).orElseThrow().nodeId()).isEqualTo(SELF);
      boolean fromQuorum = reports.stream().anyMatch(r -> r.node().equals(from) && r.quorate());
      assertThat(fromQuorum || reports.stream().noneMatch(RenewalReport::quorate)).isTrue();
    }
    if (verdict instanceof RenewalVerdict.Removed) {
      assertThat(reports).anyMatch(RenewalReport::quorate);
    }
  }

  Generator<List<RenewalReport>> reports() {
    Generator<Integer> nodes = Generators.integers(1, 6);
    Generator<RenewalReport> reports =
        choices -> {
          int node = Generators.integers(1, 4).next(choices);
          int version = Generators.integers(3, 7).next(choices);
          Integer[] listed = nodes.set(1, 6).next(choices).toArray(Integer[]::new);
          Set<Integer> members = nodes.set(0, 6).next(choices);
          boolean quorate = Generators.booleans().next(choices);
          return new RenewalReport(name(node), node, quorate, members, conf(version, listed));
        };
    return reports.list(0, 4);
  }

  private static RenewalVerdict judge(CorosyncConf own, RenewalReport... reports) {
    return Renewal.judge(own, name(SELF), SELF, List.of(reports));
  }

  private static RenewalReport quorate(int node, CorosyncConf conf, Integer... members) {
    return new RenewalReport(name(node), node, true, Set.of(members), conf);
  }

  private static RenewalReport alone(int node, CorosyncConf conf) {
    return new RenewalReport(name(node), node, false, Set.of(node), conf);
  }

  private static NodeName name(int node) {
    return new NodeName("node" + node);
  }

  private static CorosyncConf conf(long version, Integer... nodes) {
    String frame =
        CorosyncConf.create(
                NewCluster.of(
                    "demo", name(1), new TreeMap<>(Map.of(0, new LinkAddress("10.0.0.1")))))
            .text();
    String list =
        Arrays.stream(nodes)
            .map(n ->
                "  node {\n    name: node%d\n    nodeid: %d\n    ring0_addr: 10.0.0.%d\n  }\n"
                    .formatted(n, n, n))
            .collect(Collectors.joining());
    return CorosyncConf.parse(
        frame
            .replaceFirst("(?s)nodelist \\{.*?\n\\}", "nodelist {\n" + list + "}")
            .replace("config_version: 1", "config_version: " + Long.toUnsignedString(version)));
  }
}
