package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.lab.bare.BareCluster;
import org.quorate.lab.bare.BareNode;
import org.quorate.lab.bare.BarePlan;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;
import org.quorate.testing.Checkout;
import org.quorate.testing.Suite;

/** Five nodes on two sites with a round-trip time of 10 ms between them. */
@Tag(Suite.SITES)
@SuppressWarnings("SystemOut") // how long the token takes belongs into the test's output
class FiveNodesFarApartTest {
  private static final int FIRST_OF_THE_SECOND_SITE = 4;
  private static final int WAY_MS = 5;
  private static final int WRITES = 50;
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Pattern LATENCY = Pattern.compile("Farthest node: +([0-9.]+) ms");

  private static String run(BareNode node, String... argv) {
    return Command.of(node.inside(List.of(argv))).within(LIMIT).check();
  }

  private static String note(BareNode node) {
    try {
      return Files.readString(node.pve().resolve("note"));
    } catch (IOException notYet) {
      return "";
    }
  }

  /** The logs are deleted with the cluster's directory, so a failure prints them. */
  private static void start(BareCluster cluster) throws IOException {
    try {
      cluster.start();
    } catch (LabFailure failure) {
      for (BareNode node : cluster.nodes()) {
        System.out.println("== " + node.name());
        System.out.println(Files.readString(node.corosyncLog()));
        System.out.println(Files.readString(node.daemonLog()));
      }
      throw failure;
    }
  }

  @Test
  void aClusterOnTwoSitesKnowsItsDistance() throws IOException {
    Path home = Checkout.ROOT;
    Path product = new LabPaths(home, home.resolve(".lab")).product();
    assertThat(product.resolve("classpath")).as("the product, built by 'mvn package'").exists();
    BarePlan plan = new BarePlan(BareCluster.newDirectory(), product, 5, BarePlan.Disk.SMALL);
    try (BareCluster cluster = BareCluster.make(plan)) {
      cluster.network().apart(FIRST_OF_THE_SECOND_SITE, WAY_MS);
      start(cluster);
      BareNode near = cluster.node(1);
      BareNode far = cluster.node(FIRST_OF_THE_SECOND_SITE);
      for (int write = 0; write < WRITES; write++) {
        Files.writeString(near.pve().resolve("note"), "write " + write);
      }
      new Waiting("the last write on the other site", far.daemonLog().toString(), LIMIT)
          .until(() -> note(far).equals("write " + (WRITES - 1)));
      String status = run(near, product.resolve("bin/pvecm").toString(), "status");
      Matcher latency = LATENCY.matcher(status);
      assertThat(latency.find()).as(status).isTrue();
      assertThat(Double.parseDouble(latency.group(1))).isGreaterThanOrEqualTo(2 * WAY_MS);
      assertThat(status).contains("Token timeout:    1375 ms");
      System.out.println("round of the token in ms, while nodes write:");
      System.out.println(
          run(near, "corosync-cmapctl", "-m", "stats", "-g", "stats.srp.mtt_rx_token"));
    }
  }
}
