package org.quorate.clusterfs.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.quorate.model.NodeName;
import tools.jackson.databind.json.JsonMapper;

class ClusterInfoTest {
  private static NodeName name(int id) {
    return new NodeName("node" + id);
  }

  /** node2's daemon is gone, node3 is off, and node4 is in the status group with a hung disk. */
  private static ClusterInfo info(boolean selfOnline, Set<Integer> inEpoch) {
    return new ClusterInfo(
        name(1),
        1,
        true,
        true,
        true,
        false,
        "test",
        1,
        1,
        List.of(
            new ClusterNode(name(1), 1, true, selfOnline, ""),
            new ClusterNode(name(2), 2, true, false, ""),
            new ClusterNode(name(3), 3, false, false, ""),
            new ClusterNode(name(4), 4, true, true, "")),
        new OpenEpoch(7, 0, false, false, inEpoch, Set.of(4)));
  }

  @Test
  void aMemberOutsideTheStatusGroupOrTheEpochDoesNotWork() {
    assertThat(info(true, Set.of(1, 4)).working()).containsExactly(name(1), name(4));
    assertThat(info(true, Set.of(1)).unresponsive()).containsExactly(name(2), name(4));
    assertThat(info(true, Set.of()).unresponsive()).as("beside pmxcfs").containsExactly(name(2));
  }

  @Test
  void aNodeOutsideTheStatusGroupBlamesNoOther() {
    assertThat(info(false, Set.of()).unresponsive()).isEmpty();
  }

  @Test
  void theEpochsNodesReachTheClient() {
    ClusterInfo info = info(true, Set.of(1, 4));
    assertThat(Lines.info(Lines.write(JsonMapper.shared().createObjectNode(), info)))
        .isEqualTo(info);
  }

  @Test
  void aMemberWithAHungDiskWorksButStoresNothing() {
    ClusterInfo info = info(true, Set.of(1, 4));
    assertThat(info.working()).contains(name(4));
    assertThat(info.storing()).containsExactly(name(1));
    assertThat(info.stalled()).containsExactly(name(4));
  }
}
