package org.quorate.api.qemu;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.cluster.status.StartQuorum;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.clusterfs.client.ClusterFsView;
import org.quorate.guest.Quorum.State;

/** Tests that the guests get the state and the reason from {@link StartQuorum}. */
class ClusterFsQuorumTest {
  @Test
  void aDaemonThatIsAwayIsAskedAgain(@TempDir Path dir) {
    ClusterFsClient nobody = new ClusterFsClient(dir.resolve("none.sock"), Duration.ofSeconds(1));
    var view = new ClusterFsQuorum(new StartQuorum(nobody, new ClusterFsView(nobody), dir)).look();
    assertThat(view.state()).isEqualTo(State.SETTLING);
    assertThat(view.because()).contains("cannot connect to quorate-clusterfs");
  }
}
