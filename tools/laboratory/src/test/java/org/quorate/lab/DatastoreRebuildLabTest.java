package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.demo.HeartbeatContainer;
import org.quorate.lab.plan.LabNode;
import org.quorate.testing.Suite;

/** Types the page on rebuilding a cluster of which only a datastore and its key are left. */
@Tag(Suite.DATASTORE_LAB)
class DatastoreRebuildLabTest extends RecoveryPages {
  @RegisterExtension
  static final TestLab LAB =
      new TestLab("datastore-rebuild", 2, Duration.ofMinutes(2))
          .withContainers()
          .formedFromScratch();

  private static final LabNode NODE1 = LAB.node("node1");
  private static final LabNode NODE2 = LAB.node("node2");
  private static final String PAGE = "rebuild-from-datastore.md";

  DatastoreRebuildLabTest() {
    super(LAB);
  }

  @Test
  void aClusterLosesAllHostsAndDisks() throws IOException {
    bash(
        NODE1,
"""
pvesm set shared --content images,rootdir
pveum user add anna@pve
qm create 100 --memory 32 --scsi0 shared:0.01,format=raw
echo 'disk content' | dd of=/mnt/shared/images/100/vm-100-disk-0.raw conv=notrunc
pveum acl modify /vms/100 --users anna@pve --roles PVEVMUser
ha-manager add vm:100
pvesm add datastore other --path /mnt/shared/other --shared 1 --encryption-key autogen
""");
    bash(
        NODE2,
        "pct create 200 %s --hostname web --rootfs shared:0.05 --onboot 1 --start 1; pct exec 200 -- sh -c 'echo file content >/note'"
            .formatted(HeartbeatContainer.provideTemplate(LAB.paths, NODE2, "busybox")));
    await(NODE1, "qm status 100 | grep running");
    type(PAGE, "Prepare");
    assertThat(bash(NODE1, "pvesm list vault")).containsOnlyOnce("backup/host/");
    bash(NODE2, "pct stop 200");

    destroy(NODE1, NODE2);
    install(NODE1, NODE2);
    bash(
        NODE1,
        "find /mnt/shared -mindepth 1 -maxdepth 1 ! -name vault ! -name vault.key -exec rm -r {} +");
    for (String section :
        List.of(
            "Create a new cluster",
            "Attach the datastore",
            "Restore the storages",
            "Restore the guests",
            "Restore the rest")) {
      type(PAGE, section);
    }

    await(NODE1, "ha-manager status | grep 'vm:100 (node., started)'");
    assertThat(
            bash(
                NODE1,
                "head -1 /mnt/shared/images/100/*.raw; pveum acl list; cat /etc/pve/jobs.cfg /etc/pve/storage.cfg"))
        .contains("disk content", "anna@pve", "nightly", "datastore: other");
    assertThat(bash(NODE2, "pct exec 200 -- cat /note")).contains("file content");
    assertThat(bash(NODE1, "ls /etc/pve/priv/storage/*.enc")).hasLineCount(1);
  }
}
