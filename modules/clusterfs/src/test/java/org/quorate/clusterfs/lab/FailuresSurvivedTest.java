package org.quorate.clusterfs.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.testing.Suite;

/**
 * Tests how many simultaneous node failures clusters of four and more nodes tolerate: {@code
 * /etc/pve} is writable after that many, and not after one more. All nodes run a real Corosync.
 * Only the survivors run a daemon; with a witness all do, because its vote counts only for nodes on
 * which Corosync and the daemons agree. Two nodes with a witness are in {@link QuorumDeviceTest},
 * three nodes in {@link ThreeNodesTest}.
 */
@Tag(Suite.CLUSTERFS)
class FailuresSurvivedTest {
  @ParameterizedTest(name = "{0} nodes, witness {2}: {1}")
  @CsvSource({"4,1,false", "4,2,true", "5,2,false", "7,3,false"})
  void theClusterGoesOnAfterSoManyAndStopsAfterOneMore(
      int nodes, int failures, boolean witness, @TempDir Path dir) throws Exception {
    int survivors = nodes - failures;
    try (RealCluster cluster =
        witness ? RealCluster.withWitness(dir, nodes) : new RealCluster(dir, nodes)) {
      QuorumDevice device = new QuorumDevice(cluster, dir);
      if (witness) {
        device.startWitness();
        device.addHeuristic(1);
      }
      for (int node = 1; node <= nodes; node++) {
        cluster.startCorosync(node);
      }
      for (int node = 1; node <= (witness ? nodes : survivors); node++) {
        cluster.startDaemon(node);
      }
      for (int node = 1; witness && node <= nodes; node++) {
        device.start(node);
      }
      await(cluster, witness ? nodes + 1 : nodes);
      if (witness) {
        device.delayVotes(1, Duration.ofSeconds(13)); // as when qnetd waits for silent nodes
      }
      for (int node = nodes; node > survivors; node--) {
        cluster.killCorosync(node);
        if (witness) {
          device.kill(node);
        }
      }
      await(cluster, witness ? survivors + 1 : survivors);

      assertThat(cluster.log(1, "daemon")).content().doesNotContain("could not send");
      if (witness) {
        device.delayVotes(1, Duration.ZERO);
      }
      cluster.killCorosync(survivors);
      patiently().until(() -> isRefused(cluster.pve(1).resolve("too-few")));
    }
  }

  /** Waits until that many votes are present and a subsequent change is acknowledged. */
  private static void await(RealCluster cluster, int votes) {
    Pattern counted = Pattern.compile("Total votes: +" + votes + "\\s");
    patiently()
        .until(() -> counted.matcher(cluster.space(1).run("corosync-quorumtool", "-s")).find());
    patiently()
        .until(() -> {
          Path pve = cluster.pve(1);
          boolean mounted = Files.exists(pve.resolve(".members"));
          if (mounted) {
            Files.writeString(pve.resolve("with-" + votes), "written");
          }
          return mounted;
        });
  }

  private static boolean isRefused(Path file) throws Exception {
    try {
      Files.writeString(file, "x");
      return false;
    } catch (AccessDeniedException refused) {
      return true;
    }
  }

  private static ConditionFactory patiently() {
    return Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(50))
        .ignoreExceptions();
  }
}
