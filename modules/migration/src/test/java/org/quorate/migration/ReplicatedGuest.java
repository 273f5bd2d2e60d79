package org.quorate.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import org.quorate.linux.process.Program;
import org.quorate.migration.replication.Replica;
import org.quorate.migration.replication.SyncBase;
import org.quorate.migration.replication.nodes.ReplicaDisk;
import org.quorate.migration.replication.nodes.ReplicaInventory;
import org.quorate.model.NodeName;

/** A guest whose disks are written to, copied to the other node, and read there. */
public abstract class ReplicatedGuest extends TwoNodes {
  /** Writes as the guest itself would. */
  public static void write(WiredMigration node, String device, String pattern) throws Exception {
    for (String command : List.of("write " + pattern, "flush")) {
      String line = "qemu-io -d /machine/peripheral/" + device + " \"" + command + "\"";
      assertThat(node.machines().monitor(VM, line)).isEmpty();
    }
  }

  public static void reads(String format, Path disk, String... patterns) throws Exception {
    for (String pattern : patterns) {
      List<String> argv =
          List.of("qemu-io", "-r", "-U", "-f", format, "-c", "read " + pattern, disk.toString());
      Program.Result read = Program.run(argv, LIMIT);
      assertThat(read.output())
          .as(disk + " " + pattern + read.errors())
          .contains("ops")
          .doesNotContain("failed");
    }
  }

  public void copy(WiredMigration from, NodeName to) throws Exception {
    copy(from, to, 0);
  }

  /**
   * Syncs until the data is applied to the replica. Retries while another operation works on the
   * guest, such as the cleanup after its last exit.
   */
  public void copy(WiredMigration from, NodeName to, long limit) throws Exception {
    await()
        .atMost(LIMIT)
        .until(() ->
            from.replication().copy(VM, 0, to, limit, Optional.empty(), progress).isPresent());
    var unused = bases(to.equals(NODE1) ? source : destination);
  }

  public List<SyncBase> bases(WiredMigration node) throws Exception {
    await()
        .atMost(LIMIT)
        .until(() -> node.replication().holding(VM).replica().phase() == Replica.Phase.NOTHING);
    ReplicaInventory holding = node.replication().holding(VM);
    return holding.disks().stream().map(ReplicaDisk::basis).toList();
  }

  /** Does what the HA manager does when it recovers a failed node's guest to another node. */
  public void giveToNode2() throws IOException {
    Files.move(
        dir.resolve("pve/nodes/node1/qemu-server/100.conf"),
        dir.resolve("pve/nodes/node2/qemu-server/100.conf"),
        StandardCopyOption.ATOMIC_MOVE);
  }
}
