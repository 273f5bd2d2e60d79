package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.lab.bare.BareCluster;
import org.quorate.lab.bare.BareNode;
import org.quorate.lab.bare.BarePlan;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.process.Waiting;
import org.quorate.testing.Checkout;
import org.quorate.testing.Suite;

/** The largest cluster that the manual names, with Corosync and the cluster file system. */
@Tag(Suite.CLUSTERFS)
class SixteenNodesTest {
  private static final int NODES = 16;
  private static final Duration LIMIT = Duration.ofSeconds(120);

  private static void eachWrites(List<BareNode> nodes, String when) throws IOException {
    for (BareNode node : nodes) {
      Files.writeString(node.pve().resolve(when + "-" + node.name()), node.name());
    }
  }

  @Test
  void aLostNodeReturnsAndGetsWhatTheOthersWrote() throws IOException {
    Path product = new LabPaths(Checkout.ROOT, Checkout.ROOT.resolve(".lab")).product();
    BarePlan plan = new BarePlan(BareCluster.newDirectory(), product, NODES, BarePlan.Disk.REAL);
    try (BareCluster cluster = BareCluster.make(plan)) {
      cluster.start();
      eachWrites(cluster.nodes(), "before");

      BareNode lost = cluster.node(1); // the lowest ID leads
      List<BareNode> others = cluster.nodes().subList(1, NODES);
      lost.killCorosync();
      lost.killDaemon();
      new Waiting("the others to continue", plan.directory().toString(), LIMIT)
          .until(() -> others.stream().allMatch(node -> node.sees(NODES - 1)));
      eachWrites(others, "after");

      lost.startCorosync();
      lost.startDaemon();
      cluster.awaitHealthy();
      new Waiting("identical trees", plan.directory().toString(), LIMIT)
          .until(() -> cluster.nodes().stream().map(BareNode::treeDigest).distinct().count() == 1);
      for (BareNode node : others) {
        assertThat(lost.pve().resolve("before-" + node.name())).hasContent(node.name());
        assertThat(lost.pve().resolve("after-" + node.name())).hasContent(node.name());
      }
    }
  }
}
