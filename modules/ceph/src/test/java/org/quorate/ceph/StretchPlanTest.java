package org.quorate.ceph;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.quorate.ceph.StretchState.Monitor;
import org.quorate.ceph.StretchState.Osd;
import org.quorate.ceph.StretchState.Pool;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.config.Sites;
import tools.jackson.databind.json.JsonMapper;

/** Five nodes on two sites and a witness: what stretch mode needs of them. */
class StretchPlanTest {
  private static final Sites SITES =
      Sites.NONE.with("east", nodes(1, 2, 3)).with("west", nodes(4, 5));

  private final List<Monitor> monitors = new ArrayList<>();
  private final List<Osd> osds = new ArrayList<>();
  private final List<Pool> pools = new ArrayList<>(List.of(new Pool("vm-pool", 3, 2, true)));
  private int unclean;
  private long stored = 10L << 30;

  private static List<NodeName> nodes(int... ids) {
    return java.util.Arrays.stream(ids).mapToObj(id -> new NodeName("node" + id)).toList();
  }

  StretchPlanTest() {
    for (int id : new int[] {1, 2, 4, 5}) {
      monitors.add(new Monitor("node" + id, "node" + id, Optional.of(id < 4 ? "east" : "west")));
      osds.add(new Osd(id, "node" + id, Optional.of(id < 4 ? "east" : "west")));
    }
    monitors.add(new Monitor("tiebreaker", "small", Optional.empty()));
  }

  private StretchPlan plan() {
    return StretchPlan.of(
        new StretchState(false, "", monitors, osds, pools, unclean, 100L << 30, stored), SITES);
  }

  @Test
  void itSaysWhatItWillDo() {
    assertThat(plan().obstacles()).isEmpty();
    assertThat(plan().tiebreaker()).contains("tiebreaker");
    assertThat(plan().steps())
        .containsExactly(
            "set the location of monitor 'tiebreaker' to 'tiebreaker'",
            "keep four replicas of pool 'vm-pool', two on each site (currently 3; Ceph creates the"
                + " missing replicas while guests keep running)",
            "make monitor 'tiebreaker' the tiebreaker between the sites",
            "enable stretch mode, which most Ceph releases cannot disable again");
  }

  @Test
  void aSiteMustLeaveAMajorityAndTwoCopies() {
    monitors.add(2, new Monitor("node3", "node3", Optional.of("east")));
    osds.removeLast();
    assertThat(plan().obstacles())
        .map(Message::text)
        .satisfiesExactly(
            one ->
                assertThat(one).startsWith("if site 'east' failed, 3 of 6 monitors would remain"),
            one -> assertThat(one).startsWith("site 'west' has OSDs on 1 hosts"));
    assertThat(plan().steps()).isEmpty();
    monitors.removeLast();
    monitors.removeLast();
    assertThat(plan().obstacles())
        .map(Message::text)
        .anySatisfy(one -> assertThat(one).contains("'pveceph stretch tiebreaker ADDRESS'"));
  }

  @Test
  void guestsNeverWaitForCopiesThatAreNotThere() {
    pools.add(new Pool("single", 1, 1, true));
    pools.add(new Pool("coded", 6, 5, false));
    unclean = 3;
    stored = 30L << 30;
    assertThat(plan().obstacles())
        .map(Message::text)
        .satisfiesExactly(
            one -> assertThat(one).contains("'pveceph pool set single --size 2' first"),
            one -> assertThat(one).startsWith("pool 'coded' is erasure-coded"),
            one -> assertThat(one).startsWith("3 placement groups are not clean"),
            one ->
                assertThat(one)
                    .startsWith(
                        "four replicas of 30 GiB do not fit into the total OSD capacity of 100"));
  }

  /** Shortened answers of Ceph 16. */
  @Test
  void itReadsWhereMonitorsAndDisksStand() {
    JsonMapper json = JsonMapper.shared();
    assertThat(
            StretchState.monitors(
                json.readTree(
                    """
                    {"mons":[{"name":"node1","crush_location":"{datacenter=east}"},
                     {"name":"node4","crush_location":"{}"}]}\
                    """),
                json.readTree(
                    """
                    [{"name":"node1","hostname":"node1"},{"name":"node4","hostname":"node4"}]\
                    """),
                json.readTree("[\"node1\"]")))
        .containsExactly(
            new Monitor("node1", "node1", Optional.of("east")),
            new Monitor("node4", "", Optional.empty()));
    assertThat(
            StretchState.osds(
                json.readTree(
                    """
                    [{"id":-1,"name":"default","type":"root","children":[-5,-9]},
                     {"id":-5,"name":"east","type":"datacenter","children":[-3]},
                     {"id":-3,"name":"node1","type":"host","children":[0,1]},
                     {"id":0,"type":"osd","status":"up","reweight":1},
                     {"id":1,"type":"osd","status":"down","reweight":1},
                     {"id":-9,"name":"node9","type":"host","children":[2]},
                     {"id":2,"type":"osd","status":"up","reweight":1}]\
                    """)))
        .containsExactly(
            new Osd(0, "node1", Optional.of("east")), new Osd(2, "node9", Optional.empty()));
  }
}
