package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.quorate.lab.plan.LabNode;
import org.quorate.testing.Suite;

/** Types the pages on restoring the configuration and on rebuilding a cluster. */
@Tag(Suite.RECOVERY)
class RestoreLabTest extends RecoveryPages {
  @RegisterExtension
  static final TestLab LAB =
      new TestLab("restore-state", 3, Duration.ofMinutes(2)).formedFromScratch();

  private static final LabNode NODE1 = LAB.node("node1");
  private static final LabNode NODE2 = LAB.node("node2");
  private static final LabNode NODE3 = LAB.node("node3");
  private static final String RESTORE = "restore-configuration.md";
  private static final String REBUILD = "rebuild-cluster.md";

  RestoreLabTest() {
    super(LAB);
  }

  @TestFactory
  List<DynamicTest> aClusterLosesFilesThenTwoNodesThenAll() {
    return List.of(
        step("save", this::save),
        step("a migrated guest that runs without its file", this::oneGuest),
        step("everything, after a disk has moved", this::everything),
        step("a database that is put back by hand", this::byHand),
        step("one node is left", this::oneLeft),
        step("no node is left", this::noneLeft));
  }

  private static DynamicTest step(String name, Executable action) {
    return LAB.step("restore", name, () -> true, action);
  }

  private void save() throws IOException {
    bash(
        NODE1,
        """
        pvesm set shared --content images,rootdir
        mkdir -p /mnt/shared/second /etc/pve/nodes/node3/lxc
        pvesm add dir second --path /mnt/shared/second --shared 1 --content images
        echo 'max_workers: 3' >>/etc/pve/datacenter.cfg
        pveum user add anna@pve
        qm create 100 --memory 32 --scsi0 shared:0.01
        qm create 101 --memory 32 --scsi0 shared:0.01
        pvesm alloc shared 102 vm-102-disk-0.raw 8M
        printf 'hostname: web\\nlock: backup\\nrootfs: shared:102/vm-102-disk-0.raw,size=8M\\n' >/etc/pve/nodes/node3/lxc/102.conf
        """);
    bash(NODE2, "qm create 103 --memory 32 --scsi0 shared:0.01; ha-manager add vm:103");
    type(RESTORE, "Save");
    assertThat(bash(NODE1, "stat -c %a /mnt/shared/pve.db")).isEqualTo("600\n");
  }

  private void oneGuest() throws IOException {
    bash(NODE1, "qm migrate 100 node2; rm /etc/pve/datacenter.cfg");
    String pid = "cat /run/qemu-server/100.pid";
    bash(NODE2, "qm start 100; rm /etc/pve/qemu-server/100.conf");
    String before = bash(NODE2, pid);
    type(RESTORE, "Restore one file or guest");
    assertThat(bash(NODE2, "qm status 100; cat /etc/pve/datacenter.cfg; " + pid))
        .contains("running", "max_workers: 3", before);
    bash(NODE2, "qm stop 100");
  }

  private void everything() throws IOException {
    await(NODE2, "qm status 103 | grep running");
    bash(
        NODE1,
        """
        qm disk move 101 scsi0 second
        qm set 101 --memory 64
        pveum user delete anna@pve
        ha-manager remove vm:103
        rm /etc/pve/nodes/node3/lxc/102.conf
        """);
    type(RESTORE, "Restore everything");
    assertThat(bash(NODE1, "qm config 101; pveum user list; ha-manager config"))
        .contains("memory: 32", "scsi0: second:", "anna@pve", "vm:103")
        .doesNotContain("stopped");
    assertThat(bash(NODE3, "pct config 102")).contains("hostname: web").doesNotContain("lock");
    assertThat(bash(NODE2, "cp -r /etc/pve /run/copy; cd /run; quorate config preview copy"))
        .contains("would change nothing");
    assertThat(bash(NODE3, "quorate config restore /mnt/shared/pve.db"))
        .contains("0 created, 0 changed");
  }

  private void byHand() {
    bash(
        NODE3,
        """
        systemctl stop quorate-clusterfs
        cd /var/lib/pve-cluster
        cp /mnt/shared/pve.db config.db
        rm -f config.db-wal config.db-shm
        systemctl start quorate-clusterfs
        """);
    await(NODE3, "pvecm status | grep 'replaced by an older copy'");
    await(NODE1, "pvesh get /cluster/log | grep 'replaced by an older copy'");
    await(NODE1, "quorate doctor | grep node3:/var/lib/pve-cluster/discarded");
    assertThat(bash(NODE3, "quorate config preview /var/lib/pve-cluster/discarded/*/config.db"))
        .contains("101.conf");
  }

  private void oneLeft() throws IOException {
    bash(NODE1, "rm -f /mnt/shared/pve.db; quorate config save /mnt/shared/pve.db");
    destroy(NODE2, NODE3);
    faults.awaitAlone(NODE1);
    type(REBUILD, "One node is left");
    await(NODE1, "qm status 103 | grep running");
    install(NODE2);
    type(REBUILD, "Replace or remove the lost nodes");
    assertThat(bash(NODE2, "pvecm status; qm config 100")).containsPattern("Total votes: +2");
    assertThat(bash(NODE1, "pct config 102; qm status 103")).contains("web", "running");
  }

  private void noneLeft() throws IOException {
    destroy(NODE1, NODE2);
    install(NODE1, NODE2);
    type(REBUILD, "No node is left");
    assertThat(bash(NODE2, "qm list")).contains("100", "103").doesNotContain("running");
    assertThat(bash(NODE1, "pct config 102; pveum user list; ha-manager config"))
        .contains("web", "anna@pve", "stopped");
    assertThat(bash(NODE1, "cat /etc/pve/corosync.conf; ls /etc/pve/nodes"))
        .doesNotContain("node3");
    type(REBUILD, "Start the guests");
    await(NODE1, "ha-manager status | grep 'vm:103 (node., started)'");
  }
}
