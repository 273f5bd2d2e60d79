package org.quorate.guest.lxc.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.guest.lxc.backup.CopyNode;
import org.quorate.guest.lxc.backup.WithCopyNode;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.model.NodeName;
import org.quorate.storage.VolumeId;
import org.quorate.testing.Suite;

@Tag(Suite.CONTAINERS)
class SyncViewsTest extends WithCopyNode {
  @Test
  void aCopyThatMetTheLimitIsNotRepeatedUntilSomethingChanges() throws Exception {
    node.container("store", "32M", "");
    node.start();
    SyncViews views = node.containers.syncViews();
    List<VolumeId> volumes = List.copyOf(node.config(CT).volumes());

    overrun(views, volumes);
    assertThatThrownBy(() -> views.take(CT, volumes, "", node).close())
        .hasMessageContaining("pvesr schedule-now");
    views.take(CT, List.of(volumes.getLast()), "", node).close();
    views.allowRetry(CT);
    views.take(CT, volumes, "", node).close();

    overrun(views, volumes);
    node.containers.driver().stop(CT, true, node);
    node.start();
    views.take(CT, volumes, "", node).close();
    node.assertClean();
  }

  /** The copy blocks on a FIFO, which the failed sync removes. */
  private void overrun(SyncViews views, List<VolumeId> volumes) throws Exception {
    Path image = node.storages.path(volumes.getFirst());
    CopyNode.sh(image.getParent(), "mkfifo ." + image.getFileName() + ".sync");
    SyncViews brief =
        new SyncViews(
            views.storages(),
            views.journal(),
            views.locks(),
            views.mounts(),
            views.paths(),
            Duration.ofSeconds(3));
    assertThatThrownBy(() -> brief.take(CT, volumes, "", node))
        .hasMessageContaining("for more than 3 s");
    node.assertClean();
  }

  @Test
  void onlyAStorageWithoutReflinksIsAWarning() throws Exception {
    SyncViews views = node.containers.syncViews();
    NodeName target = new NodeName("node2");
    ContainerConfig config = ContainerConfig.parse("rootfs: pool:900500/vm-900500-disk-0.raw\n");
    String data = "store:900500/vm-900500-disk-1.raw,mp=/data";
    CopyNode.sh(directory, "mount -t tmpfs none store");
    try {
      assertThat(views.warning(CT, config.with("mp0", data + ",replicate=0"), target)).isEmpty();
      assertThat(views.warning(CT, config.with("mp0", data), target).orElseThrow())
          .contains("while it copies 'store:");
    } finally {
      CopyNode.sh(directory, "umount store");
    }
  }
}
