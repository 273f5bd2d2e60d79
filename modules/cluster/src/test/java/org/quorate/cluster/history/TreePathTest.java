package org.quorate.cluster.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;

/** The ways to name a file below /etc/pve. */
class TreePathTest {

  @Test
  void pathsMayBeTypedInManyWays() {
    NodeName me = new NodeName("node1");
    assertThat(TreePath.of("/etc/pve/storage.cfg", me)).isEqualTo("storage.cfg");
    assertThat(TreePath.of("storage.cfg", me)).isEqualTo("storage.cfg");
    assertThat(TreePath.of("ha/", me)).isEqualTo("ha");
    assertThat(TreePath.of("local/qemu-server/100.conf", me))
        .isEqualTo("nodes/node1/qemu-server/100.conf");
    assertThat(TreePath.of("/etc/pve/qemu-server/100.conf", me))
        .isEqualTo("nodes/node1/qemu-server/100.conf");
    for (String wrong : List.of("/etc/shadow", "/etc/pve/", "../etc/shadow", "a//b", ".")) {
      assertThatThrownBy(() -> TreePath.of(wrong, me)).isInstanceOf(Refused.class);
    }
  }
}
