package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.plan.LabNode;
import org.quorate.testing.Suite;

/** Invalid and unapplied versions of corosync.conf on real nodes. */
@Tag(Suite.RECOVERY)
class CorosyncConfLabTest {
  @RegisterExtension
  static final TestLab LAB =
      new TestLab("corosync-conf-state", 3, Duration.ofSeconds(75)).freshAfterFailure();

  private static final String SHARED = "/etc/pve/corosync.conf";
  private static final String LOCAL = "/etc/corosync/corosync.conf";
  private static final String WITHOUT_ADDRESS = "s/^ *ring1_addr: .*[.]3$/#&/";
  private static final LabNode NODE1 = LAB.node("node1");
  private static final LabNode NODE3 = LAB.node("node3");
  private static final List<LabNode> NODES = List.of(NODE1, LAB.node("node2"), NODE3);

  private static String sh(LabNode node, String line) {
    return LAB.run(node, "bash", "-c", line);
  }

  private static void awaitOutput(LabNode node, String line, String expected) {
    LAB.waitFor(
        "'%s' from '%s'".formatted(expected, line),
        node,
        () -> sh(node, "{ " + line + "; } 2>&1 || true").contains(expected));
  }

  /** Saves the original file with an edit and the next version, as soon as /etc/pve is writable. */
  private static void save(String edit) {
    awaitOutput(
        NODE1,
        ("next=$(awk '/config_version/ { print $2 + 1 }' %1$s) && sed -e \"s/config_version:.*/config_version: $next/\" -e '%2$s' /root/original.conf >%1$s.new && mv %1$s.new %1$s && echo saved")
            .formatted(SHARED, edit),
        "saved");
  }

  private static void awaitInEffect() {
    for (LabNode node : NODES) {
      awaitOutput(
          node,
          "cmp %s %s && corosync-quorumtool -s".formatted(SHARED, LOCAL),
          "Nodes:            3");
    }
    awaitOutput(
        NODE1,
        "pvesh get /cluster/quorate/health --check applied --output-format json",
        "are in effect");
  }

  /**
   * The state after release 0.3.0 has installed the cluster's file, and all nodes have rebooted.
   */
  private static void installEverywhereAndRestart() {
    String saved = sh(NODE1, "cat " + SHARED);
    NODES.forEach(node -> awaitOutput(node, "cat " + SHARED, saved));
    NODES.forEach(node -> sh(node, "systemctl stop corosync"));
    NODES.forEach(node ->
        sh(
            node,
            "cat %s >%s; systemctl restart quorate-clusterfs quorate-api"
                .formatted(SHARED, LOCAL)));
  }

  @BeforeEach
  void keepTheOriginal() {
    sh(NODE1, "cat " + SHARED + " >/root/original.conf");
  }

  @Test
  void whatIsNotInEffectIsReported() {
    awaitInEffect();
    save(WITHOUT_ADDRESS);
    awaitOutput(NODE3, "pvecm status", "Not all nodes have the same number of links");
    NODES.forEach(node -> sh(node, "corosync -t"));

    save("s/ip_version:.*/ip_version: ipv4/");
    sh(NODE3, "mkdir -p /etc/network && echo 'auto vmbr9' >/etc/network/interfaces.new");
    awaitOutput(NODE1, "quorate doctor", "than its corosync.conf: totem.ip_version");
    awaitOutput(NODE1, "pvecm status", "node node3 has pending network changes");

    sh(NODE3, "pvesh delete /nodes/node3/network");
    save("");
    awaitInEffect();
  }

  @Test
  void theDaemonsKeepTheJarsOpenByWhichAnUpgradeIsDetected() {
    for (String daemon : List.of("quorate-clusterfs", "quorate-ha", "quorate-api")) {
      assertThat(
              sh(
                  NODE1,
                  "cd /proc/$(cat /run/lab/%s.pid); cat comm cmdline; ls -l fd".formatted(daemon)))
          .startsWith("java\n")
          .contains("-Dquorate.program=" + daemon)
          .containsPattern("-> .*\\.jar");
    }
  }

  @Test
  void aNodeWithAnEmptyCopyRepairsIt() {
    sh(NODE3, "systemctl stop corosync; : >" + LOCAL + "; systemctl restart quorate-clusterfs");
    awaitInEffect();
  }

  @Test
  void allNodesReturnToTheLastValidVersion() {
    save("0,/^  }/{/^  }/d}");
    installEverywhereAndRestart();
    awaitOutput(NODE3, "pvecm status", "is not applied, because Corosync could not start");
    save("");
    awaitInEffect();
  }

  @Test
  void afterAnEditOfTheVotesOneCorrectionRepairsAllNodes() throws IOException {
    save(WITHOUT_ADDRESS + "; s/quorum_votes: 1/quorum_votes: 2/");
    installEverywhereAndRestart();
    awaitOutput(NODE1, "pvecm status", "same number of links. This node adopts");
    TypedLines.type(LAB, "../guide/corosync-conf.md", 5, _ -> {});
    awaitInEffect();
  }
}
