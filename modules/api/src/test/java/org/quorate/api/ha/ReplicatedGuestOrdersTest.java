package org.quorate.api.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.Verb;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.ServiceId;

/** A command that a replicated guest cannot follow is refused before it is queued. */
class ReplicatedGuestOrdersTest extends HaStory {
  private static final String CONFIG = "nodes/node1/qemu-server/100.conf";
  private static final String DISK = "virtio0: local:100/vm-100-disk-0.qcow2\n";

  @BeforeEach
  void aReplicaOnNode2OfThree() throws IOException {
    nodes = 3;
    Files.createDirectories(directory.resolve("nodes/node3"));
    manage("100", "101");
    write(CONFIG, DISK);
    write("replication.cfg", "local: 100-0\n\ttarget node2\n");
    write("nodes/node1/replicas", "100-0 node2 60\n");
    write(
        "ha/manager_status",
        """
        {"master_node":"node2","timestamp":1,
         "node_status":{"node1":"online","node2":"online","node3":"online"},
         "service_status":{"vm:100":{"state":"started","node":"node1","uid":"a","running":1},
                           "vm:101":{"state":"started","node":"node1","uid":"b","running":1}}}
        """);
  }

  @ParameterizedTest
  @ValueSource(strings = {"migrate", "relocate"})
  void onlyANodeWithAReplicaIsAccepted(String how) {
    String path = RESOURCES + "/vm:100/" + how;
    refused(
        Verb.POST,
        path,
        Map.of("node", "node3"),
        "cannot " + how + " vm:100 to node 'node3': node3 has no replica of its disks");
    call(Verb.POST, path, Map.of("node", "node2"));
    assertThat(directory.resolve("ha/crm_commands")).hasContent(how + " vm:100 node2\n");
  }

  @Test
  void aPendingFirstSyncIsNamed() throws IOException {
    write("nodes/node1/replicas", "");
    refused(
        Verb.POST,
        RESOURCES + "/vm:100/migrate",
        Map.of("node", "node2"),
        "run 'pvesr schedule-now 100-0' on node1");
  }

  @Test
  void aSnapshotIsTheReasonForHaManagerAndQm() throws IOException {
    write(CONFIG, DISK + "\n[before]\n" + DISK);
    refused(Verb.POST, RESOURCES + "/vm:100/migrate", Map.of("node", "node2"), "qm delsnapshot");
    assertThatThrownBy(() -> commands.move(ServiceId.parse("vm:100"), new NodeName("node2")))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("snapshots (before)");
    assertThat(directory.resolve("ha/crm_commands")).doesNotExist();
  }

  @Test
  void aPartnerThatCannotFollowIsNamed() throws IOException {
    write(
        "ha/rules.cfg",
        "resource-affinity: ours\n\tresources vm:100,vm:101\n\taffinity positive\n");
    refused(
        Verb.POST,
        RESOURCES + "/vm:101/migrate",
        Map.of("node", "node3"),
        "vm:100, which cannot be migrated with it");
  }

  @Test
  void maintenanceNamesAGuestThatASnapshotKeeps() throws IOException {
    String enable = "/cluster/ha/quorate/node-maintenance/node1";
    assertThat(call(Verb.POST, enable, Map.of("action", "enable"))).isNull();
    write(CONFIG, DISK + "\n[before]\n" + DISK);
    assertThat(row(call(Verb.POST, enable, Map.of("action", "enable"))).get("staying"))
        .asString()
        .contains("sid=vm:100", "snapshots (before)")
        .doesNotContain("vm:101");
  }
}
