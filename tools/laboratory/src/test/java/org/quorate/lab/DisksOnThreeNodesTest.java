package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.plan.LabNode;
import org.quorate.testing.Suite;

/**
 * While one node alone has lost a storage, the HA guests on that storage leave the node, and the
 * disks of other guests move between storages and nodes without a reboot.
 */
@Tag(Suite.STORAGE_LAB)
@SuppressWarnings("SystemOut") // the guest's downtime is printed for the reader
class DisksOnThreeNodesTest {
  /** The HA manager waits two minutes before it acts. */
  private static final Duration LIMIT = Duration.ofMinutes(4);

  private static final String BIND =
      "mkdir -p /mnt/shared/filer /srv/filer && mount --bind /mnt/shared/filer /srv/filer";

  @RegisterExtension
  static final TestLab LAB = new TestLab("disks-state", 3, LIMIT).freshAfterFailure();

  private static final LabNode NODE1 = LAB.node("node1");
  private static final LabNode NODE2 = LAB.node("node2");
  private static final LabNode NODE3 = LAB.node("node3");
  private static final HeartbeatGuest GUEST = LAB.guest();

  private static String type(LabNode node, String line) {
    return LAB.run(node, "bash", "-c", line);
  }

  private static void awaitHa(String what, String pattern) {
    LAB.waitFor(
        what, NODE1, () -> type(NODE1, "ha-manager status").matches("(?s).*" + pattern + ".*"));
  }

  @BeforeEach
  void allNodesHaveTheStorages() {
    if (!type(NODE2, "cat /etc/pve/storage.cfg").contains("filer")) {
      LAB.plan.nodes().forEach(node -> type(node, BIND));
      type(
          NODE2,
          "pvesm add dir filer --path /srv/filer --is_mountpoint 1 --shared 1 --content images");
      type(NODE2, "pvesm add dir own --path /var/lib/own --content images");
    }
  }

  @AfterEach
  void node2HasTheStorageAgain() {
    type(NODE2, "mountpoint -q /srv/filer || { " + BIND + "; }");
    awaitFilerOnNode2("active");
  }

  private static void node2LosesTheStorage() {
    type(NODE2, "umount -l /srv/filer");
    awaitFilerOnNode2("inactive");
  }

  private static void awaitFilerOnNode2(String status) {
    LAB.waitFor(
        "storage 'filer' to be " + status,
        NODE2,
        () -> type(NODE2, "pvesm status").matches("(?s).*filer +dir +" + status + " .*"));
  }

  @Test
  void aGuestsDiskGoesWhereTheGuidesLinesSendIt() throws IOException {
    node2LosesTheStorage();
    GUEST.create(NODE1);
    type(NODE1, "qm start 100");
    String boot = GUEST.firstBeat(NODE1);
    type(NODE1, "qm move-disk 100 virtio0 own --delete 1 --format qcow2");
    var refused =
        LAB.shell.command(NODE1, "qm", "migrate", "100", "node2", "--online").within(LIMIT).run();
    assertThat(refused.ok()).as("a disk that would stay behind").isFalse();
    type(NODE1, "qm migrate 100 node2 --online --with-local-disks");
    type(NODE2, "pvesr create-local-job 100-0 node1 --schedule '*/30'");
    type(NODE2, "pvesr schedule-now 100-0");
    LAB.waitFor(
        "the replica",
        NODE2,
        () -> type(NODE2, "pvesr status").matches("(?s).*100-0 +Yes +local/node1 +[0-9].*"));
    String moved = type(NODE2, "qm migrate 100 node1 --online");
    moved.lines().forEach(System.out::println);
    assertThat(moved).contains("syncing the VM's replica on node 'node1'");
    type(NODE1, "pvesr delete 100-0");
    type(NODE1, "qm move-disk 100 virtio0 shared --delete 1 --format raw");
    type(
        NODE1,
        "for VMID in $(qm list | awk 'NR>1 {print $1}'); do qm migrate $VMID node2 --online; done");
    assertThat(GUEST.host()).contains(NODE2);
    LAB.awaitBeats(GUEST, NODE2);
    assertThat(LAB.record(GUEST).boot()).as("the same boot").isEqualTo(boot);
    assertThat(LAB.record(GUEST).violations()).isZero();
    GUEST.remove();
  }

  @Test
  void aGuestLeavesTheNodeThatLostItsStorage() {
    type(NODE2, "qm create 200 --memory 16 --virtio0 filer:0.01");
    type(NODE2, "ha-manager add vm:200 --state started");
    type(NODE2, "ha-manager set vm:200 --impaired-storage relocate");
    awaitHa("the guest under HA", "vm:200 \\(node2, started\\)");
    node2LosesTheStorage();
    LAB.waitFor(
        "the storage in 'ha-manager why'",
        NODE1,
        () -> type(NODE1, "ha-manager why vm:200").contains("filer"));
    awaitHa("the guest where its storage is", "vm:200 \\(node[13], started\\)");
    type(NODE2, BIND);
    assertThat(List.of(type(NODE2, "qm list").split("\\s+"))).doesNotContain("200");
    LabNode host = LAB.node(type(NODE1, "ls /etc/pve/nodes/*/qemu-server/200.conf").split("/")[4]);
    type(host, "ha-manager remove vm:200 && qm stop 200 && qm destroy 200");
  }

  @Test
  @DiscardsLab("a node is off")
  void aPowerOffHandsOverTheLastWritesOfAReplicatedVm() {
    type(NODE3, "qm create 300 --memory 16 --scsi0 own:0.01,format=raw --startup down=1");
    type(NODE3, "ha-manager add vm:300 --state started");
    LAB.waitFor("the VM", NODE3, () -> type(NODE3, "qm status 300").contains("running"));
    type(NODE3, "pvesr create-local-job 300-0 node1 --schedule 'sun 03:17'");
    LAB.waitFor(
        "the replica",
        NODE3,
        () -> type(NODE3, "pvesr status").matches("(?s).*300-0 +Yes +local/node1 +[0-9].*"));
    type(
        NODE3,
        """
        pvesh create /nodes/node3/qemu/300/monitor \
          --command 'qemu-io -d /machine/peripheral/scsi0 "write -P 66 1M 64k"'
        """);
    String read =
        "qemu-io -r -U -f raw -c 'read -P 66 1M 64k' /var/lib/own/images/300/vm-300-disk-0.raw";
    assertThat(type(NODE3, read)).doesNotContain("failed");

    var cutOff = LAB.shell.command(NODE3, "systemctl", "poweroff").within(LIMIT).run();

    awaitHa("the failover", "vm:300 \\(node1, started\\)");
    LAB.waitFor("the VM", NODE1, () -> type(NODE1, "qm status 300").contains("running"));
    assertThat(type(NODE1, read)).doesNotContain("failed");
    assertThat(type(NODE1, "pvesh get /cluster/log --output-format json"))
        .doesNotContain("are lost");
  }
}
