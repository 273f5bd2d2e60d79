package org.quorate.ha.fencing.device;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.ha.locks.LockStore;
import org.quorate.model.NodeName;

/** node2 is a member that holds the lock of a device and keeps refreshing it. */
class DeviceLockTest implements LockStore {
  /** Far more polls than fit into the limit. */
  private static final int LOOKS_MAX = 200;

  private int looks;

  @Test
  void aLiveHolderIsWaitedForOnlyUpToTheLimitAndKeepsItsLock(@TempDir Path run)
      throws InterruptedException {
    NodeName self = new NodeName("node1");
    List<ClusterNode> nodes =
        List.of(
            new ClusterNode(self, 1, true, true, ""),
            new ClusterNode(new NodeName("node2"), 2, true, true, ""));
    ClusterInfo info = new ClusterInfo(self, 1, true, true, true, false, "test", 1, 1, nodes);
    DeviceLock lock =
        new DeviceLock(
            this, new Membership(() -> Optional.of(info)), run, "pdu", Duration.ofMillis(200));
    lock.acquire(() -> looks >= LOOKS_MAX);
    lock.release();
    assertThat(looks).isBetween(1, LOOKS_MAX - 1);
  }

  @Override
  public Optional<Owner> owner(String path) {
    return Optional.of(new Owner(2, "refresh " + ++looks));
  }

  @Override
  public boolean create(String path) {
    throw new AssertionError("the lock belongs to node2");
  }

  @Override
  public void refresh(String path) {
    throw new AssertionError("the lock belongs to node2");
  }

  @Override
  public void dropIfOutlived(String path) {
    throw new AssertionError("the lock belongs to node2");
  }

  @Override
  public void remove(String path) {
    throw new AssertionError("the lock belongs to node2");
  }

  @Override
  public boolean breakLock(String path, String digest) {
    throw new AssertionError("the lock belongs to node2");
  }
}
