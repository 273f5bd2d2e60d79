package org.quorate.cluster.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.cluster.status.ViewOfNode2.NODE1;
import static org.quorate.cluster.status.ViewOfNode2.NODE2;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterMembersTest {
  private static ClusterMembers onNode2(boolean node1Responds) {
    return new ClusterMembers(new ViewOfNode2(node1Responds, Map.of()), NODE2);
  }

  @Test
  void theClustersJobsPassOverAMemberWithoutItsClusterFileSystem() {
    assertThat(onNode2(true).isFirst()).isFalse();
    assertThat(onNode2(false).isFirst()).isTrue();
    assertThat(onNode2(false).others()).containsExactly(NODE1);
  }
}
