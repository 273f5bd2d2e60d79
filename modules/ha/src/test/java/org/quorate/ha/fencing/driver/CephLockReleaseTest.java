package org.quorate.ha.fencing.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.quorate.model.NodeName;

class CephLockReleaseTest {
  private static final NodeName LOST = new NodeName("node2");

  private final List<NodeName> released = new ArrayList<>();

  private final CephLockRelease releases =
      new CephLockRelease(
          new NobodyFenced() {
            @Override
            public void release(NodeName node, String storage) {
              assertThat(storage).isEqualTo(StorageAgent.CEPH);
              released.add(node);
            }
          });

  @Test
  void cephIsAskedOnceForEachLossOfANodeThatUsedIt() {
    releases.look(Set.of(), Set.of(LOST));
    releases.look(Set.of(LOST), Set.of());
    assertThat(released).isEmpty();
    releases.look(Set.of(LOST), Set.of(LOST));
    releases.look(Set.of(LOST), Set.of(LOST));
    assertThat(released).containsExactly(LOST);
    releases.look(Set.of(), Set.of());
    releases.look(Set.of(LOST), Set.of(LOST));
    assertThat(released).containsExactly(LOST, LOST);
  }
}
