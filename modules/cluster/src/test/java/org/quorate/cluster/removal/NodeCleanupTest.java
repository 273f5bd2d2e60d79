package org.quorate.cluster.removal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.NodeName;
import org.quorate.tree.Tree;
import org.quorate.tree.replication.LocalData;

/** Tests the cleanup after a node's removal. */
class NodeCleanupTest {
  private static final NodeName NODE3 = new NodeName("node3");

  @TempDir Path etcPve;

  @BeforeEach
  void aClusterThatKnowsTheNodeEverywhere() throws IOException {
    file("nodes/node3/pve-ssl.pem", "a certificate");
    file("nodes/node3/lrm_status", "{}");
    file("nodes/node3/qemu-server/.keep", "");
    file("nodes/node30/pve-ssl.pem", "another's");
    file(
        "storage.cfg",
        """
        dir: both
        \tpath /a
        \tnodes node1,node3

        dir: its
        \tpath /b
        \tnodes node3

        dir: all
        \tpath /c
        """);
    file(
        "ha/rules.cfg",
        """
        node-affinity: prefers
        \tnodes node3:2
        \tresources vm:1

        node-affinity: must
        \tnodes node3
        \tresources vm:2
        \tstrict 1

        node-affinity: several
        \tnodes node1:1,node3:5,node30
        \tresources vm:3
        """);
    file(
        "ha/fence.cfg",
        """
        device bmc1 fence_ipmilan ip="10.0.0.1"
        device bmc3 fence_ipmilan ip="10.0.0.3"
        connect bmc1 node=node1
        connect bmc3 node=node3
        options node=node3 delay=9
        """);
    file("ha/fence-checks/node3.0a.json", "{}");
    file("ha/fence-checks/node30.0a.json", "{}");
    file("ha/fence-off/node3", "root@pam");
    file("ha/quorate-sites.cfg", "site: east\n\tnodes node1,node3\n\nsite: west\n\tnodes node3\n");
    file("priv/known_hosts", "node1 ssh-rsa AAA\nnode3 ssh-rsa BBB\n10.0.1.3 ssh-rsa BBB\n");
    file("priv/authorized_keys", "ssh-rsa AAA root@node1\nssh-rsa BBB root@node3\n");
    Files.createDirectories(etcPve.resolve("priv/lock/ha_agent_node3_lock"));
  }

  private void file(String path, String text) throws IOException {
    Files.createDirectories(etcPve.resolve(path).getParent());
    Files.writeString(etcPve.resolve(path), text);
  }

  private List<String> clean() throws IOException {
    try (Tree tree = new Tree(etcPve, Tree.LIMIT)) {
      return new NodeCleanup(tree, (file, edit) -> edit.call()).clean(NODE3);
    }
  }

  /** Files with the node's name in their text or path. */
  private List<String> naming() throws IOException {
    try (Stream<Path> all = Files.walk(etcPve)) {
      return all.filter(path ->
              path.toString().matches(".*node3([^0-9].*)?")
                  || Files.isRegularFile(path) && read(path).matches("(?s).*node3[^0-9].*"))
          .map(path -> etcPve.relativize(path).toString())
          .sorted()
          .toList();
    }
  }

  private static String read(Path path) {
    try {
      return Files.readString(path);
    } catch (IOException failed) {
      throw new java.io.UncheckedIOException(failed);
    }
  }

  @Test
  void nothingIsLeftButWhatAnAdministratorHasToDecide() throws IOException {
    assertThat(clean())
        .singleElement()
        .asString()
        .startsWith("ha/rules.cfg: 'must' lists only node node3");
    assertThat(naming()).containsExactly("ha/rules.cfg");
    assertThat(Files.readString(etcPve.resolve("ha/rules.cfg")))
        .doesNotContain("prefers")
        .contains("nodes node1:1,node30");
    assertThat(Files.readString(etcPve.resolve("storage.cfg")))
        .contains("dir: all", "nodes node1\n")
        .doesNotContain("dir: its");
    assertThat(Files.readString(etcPve.resolve("ha/fence.cfg")))
        .isEqualTo("device bmc1 fence_ipmilan ip=\"10.0.0.1\"\nconnect bmc1 node=node1\n");
    assertThat(Files.readString(etcPve.resolve("ha/quorate-sites.cfg")))
        .contains("site: east\n\tnodes node1\n")
        .doesNotContain("west");
    assertThat(Files.readString(etcPve.resolve("priv/known_hosts")))
        .isEqualTo("node1 ssh-rsa AAA\n");
  }

  @Test
  void aHostThatTakesTheNameDoesNotInheritVerifiedFenceDevices() throws IOException {
    try (Tree tree = new Tree(etcPve, Tree.LIMIT)) {
      new NodeCleanup(tree, (file, edit) -> edit.call()).forgetIdentity(NODE3);
      assertThat(tree.list("ha/fence-checks")).containsExactly("node30.0a.json");
      assertThat(tree.list("ha/fence-off")).isEmpty();
    }
  }

  @Test
  void itsGuestsAreKeptAndNamed() throws IOException {
    file("nodes/node3/qemu-server/107.conf", "memory: 96\n");
    file("jobs.cfg", "vzdump: nightly\n\tnode node3\n");
    assertThat(clean())
        .anyMatch(note -> note.startsWith("the node was removed, but still has guests (107)"))
        .anyMatch(note -> note.startsWith("/etc/pve/jobs.cfg still refers to the node"));
    assertThat(etcPve.resolve("nodes/node3/qemu-server/107.conf")).exists();
    assertThat(etcPve.resolve("nodes/node3/pve-ssl.pem")).doesNotExist();
  }

  @Test
  void theReplicasOfAnEarlierHostStopCounting() throws IOException {
    String id = "1".repeat(16);
    file("replicas/100", "point node3 0 %s 5 1 complete current tank:a=%s=1\n".formatted(id, id));
    try (Tree tree = new Tree(etcPve, Tree.LIMIT)) {
      new NodeCleanup(tree, (path, edit) -> edit.call()).endInstallation(NODE3);
      assertThat(LocalData.read(tree::read, NODE3).gaps())
          .extracting(LocalData.Gap::point)
          .containsExactly(id);
    }
  }
}
