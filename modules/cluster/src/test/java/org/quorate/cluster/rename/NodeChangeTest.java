package org.quorate.cluster.rename;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery;

/** Renames and re-addresses a node whose daemon dies after each step in turn. */
class NodeChangeTest {
  private static final NodeName NEW = new NodeName("oslo");
  private static final Optional<LinkAddress> ADDRESS = Optional.of(new LinkAddress("10.0.3.11"));

  /** Paths and texts, with {@code @} for the node's name. */
  private static final Map<String, String> FILES =
      Map.of(
          "nodes/@/qemu-server/100.conf",
          "name: node1\n",
          "nodes/@/lxc/200.conf",
          "memory: 64\n",
          "nodes/@/host.fw",
          "[RULES]\n",
          "replicas/100",
          "guest a b 1 @\n",
          "replicas/101",
          "guest a b 1 node10\npoint @ 0\n",
          "ha/fence.cfg",
          "device node1 fence_ipmilan ip=node1\nconnect node1 node=@\n",
          "ha/fence-checks/@.0a.json",
          "{}",
          "priv/health/backups-@.json",
          "{}");

  @TempDir private Path root;

  private static void recover(FakeNode node) throws Exception {
    for (OperationKind kind : List.of(NodeRename.KIND, NodeRename.KIND, NodeReaddress.KIND)) {
      Recovery recovery =
          kind.equals(NodeRename.KIND) ? node.rename()::recover : node.readdress()::recover;
      for (Operation operation : node.journal.list(kind)) {
        if (recovery.recover(operation, Progress.SILENT) == Recovery.Outcome.DONE) {
          node.journal.remove(kind, operation.subject());
        }
      }
    }
  }

  private static void rename(FakeNode node) throws Exception {
    node.rename().run(NEW, Progress.SILENT);
    recover(node);
  }

  private static void readdress(FakeNode node) throws Exception {
    node.readdress().run(ADDRESS, FakeNode.link0("10.0.0.11"), Progress.SILENT);
  }

  /** The node has one name everywhere, and nothing temporary is left. */
  private static void assertConsistent(FakeNode node) throws IOException {
    String name = node.hostName.value();
    for (Map.Entry<String, String> file : FILES.entrySet()) {
      assertThat(node.tree.read(file.getKey().replace("@", name)))
          .contains(file.getValue().replace("@", name));
    }
    assertThat(node.tree.list("nodes")).containsExactly(name);
    assertThat(node.tree.list("priv")).containsExactly("health");
    assertThat(node.disk.read("etc/hostname")).contains(name + ".example.org\n");
    assertThat(node.disk.read("etc/hosts"))
        .contains(node.address + " " + name + "\n10.0.3.2 node2\n");
    assertThat(node.read().node(node.served).orElseThrow().links()).containsOnlyKeys(0);
    assertThat(node.read().linkSettings(0)).containsEntry("knet_link_priority", "7");
    assertThat(node.haRuns).isTrue();
    assertThat(node.isDisarmed()).isFalse();
  }

  @Test
  void anInterruptedChangeIsRecoveredAndCanBeRepeated() throws Exception {
    boolean killed = true;
    for (int step = 0; killed; step++) {
      try (FakeNode node = new FakeNode(root.resolve("step" + step))) {
        for (Map.Entry<String, String> file : FILES.entrySet()) {
          node.put(file.getKey().replace("@", "node1"), file.getValue().replace("@", "node1"));
        }
        node.effectsLeft = step;
        try {
          rename(node);
          readdress(node);
          killed = false;
          assertThat(step).isGreaterThan(20);
        } catch (FakeNode.Killed expected) {
          List<Operation> interrupted = new ArrayList<>(node.journal.list(NodeRename.KIND));
          interrupted.addAll(node.journal.list(NodeReaddress.KIND));
          recover(node);
          assertConsistent(node);
          for (Operation operation : interrupted) {
            node.journal.write(operation);
          }
          recover(node);
          assertConsistent(node);
          rename(node);
          readdress(node);
        }
        assertConsistent(node);
        assertThat(node.read().node(NEW).orElseThrow().links())
            .isEqualTo(FakeNode.link0("10.0.0.11"));
        assertThat(node.address).isEqualTo("10.0.3.11");
        assertThat(node.haCommands).contains("rename-node node1 oslo");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"node1 oslo", "10.0.3.1 10.0.3.11"})
  void aNodeThatFailsDuringTheChangeFailsTheCommandAndIsToldLater(String change) throws Exception {
    try (FakeNode node = new FakeNode(root)) {
      node.otherFails = true;
      assertThatThrownBy(
              () -> {
                if (change.endsWith("oslo")) {
                  rename(node);
                  rename(node); // the command continues under the new name
                } else {
                  readdress(node);
                }
              })
          .hasMessageContaining("/etc/hosts of another node");
      assertThat(node.isDisarmed()).isFalse();

      node.otherOnline = true;
      node.rename().registerRecovery();
      node.journal.recoverNow(NodeChange.ANNOUNCEMENT);
      assertThat(node.announced).endsWith(change);
      assertThat(node.journal.pending()).isEmpty();
    }
  }

  @Test
  void haThatAnAdministratorDisarmedStaysSo() throws Exception {
    try (FakeNode node = new FakeNode(root)) {
      node.setDisarmed(true);
      rename(node);
      assertThat(node.haCommands).containsExactly("rename-node node1 oslo");
    }
  }

  @Test
  void aChangeOfAnotherNodeIsNotDisturbed() throws Exception {
    try (FakeNode node = new FakeNode(root)) {
      node.put("priv/quorate-node-change", "2\n");
      assertThatThrownBy(() -> rename(node)).hasMessageContaining("node2 is being changed");
      recover(node);
      assertThat(node.haCommands).isEmpty();
      assertThat(node.tree.exists("priv/quorate-node-change")).isTrue();
    }
  }

  @Test
  void allObstaclesAreListedBeforeAnythingChanges() throws Exception {
    try (FakeNode node = new FakeNode(root)) {
      node.otherOnline = false;
      node.guests.add("CT 200");
      node.disk.directories("var/lib/ceph/osd/ceph-3");
      node.put("ceph.conf", "[global]\nmon_host = [v2:10.0.0.1:3300/0,v1:10.0.0.1:6789/0]\n");
      node.put("ha/fence.cfg", "connect pdu node=oslo plug=3\n");
      node.put("nodes/oslo/lxc/300.conf", "");
      assertThatThrownBy(() -> rename(node))
          .hasMessageContainingAll(
              "node2 is offline", "CT 200", "osd/ceph-3", "fence device 'pdu'", "oslo has guests");
      assertThatThrownBy(() -> node.rename().run(new NodeName("Node2"), Progress.SILENT))
          .hasMessageContaining("in use");
      assertThatThrownBy(() ->
              node.readdress()
                  .run(
                      Optional.of(new LinkAddress("10.0.3.99")),
                      FakeNode.link0("10.0.3.11"),
                      Progress.SILENT))
          .hasMessageContainingAll(
              "Ceph monitor",
              "10.0.0.2 is unreachable",
              "10.0.3.99 is not an IP address of this host");
      assertThat(node.haCommands).isEmpty();
      assertThat(node.journal.list(NodeRename.KIND)).isEmpty();
    }
  }
}
