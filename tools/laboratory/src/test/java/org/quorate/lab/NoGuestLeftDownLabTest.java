package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.process.ProcessId;
import org.quorate.testing.Suite;

/** HA guests are restarted without manual action after faults other than a plain node failure. */
@Tag(Suite.HA)
class NoGuestLeftDownLabTest {
  @RegisterExtension
  static final TestLab LAB =
      new TestLab("left-down-state", 3, Duration.ofSeconds(90)).freshAfterFailure();

  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final LabNode NODE1 = LAB.node("node1");
  private static final LabNode NODE2 = LAB.node("node2");
  private static final LabNode NODE3 = LAB.node("node3");

  private static String bash(LabNode node, String script) {
    return LAB.run(node, "bash", "-ec", script);
  }

  private static String status() {
    return LAB.shell.command(NODE2, "ha-manager", "status").run().out();
  }

  private static void awaitStatus(String pattern) {
    LAB.waitFor(pattern, NODE2, () -> Pattern.compile(pattern).matcher(status()).find());
  }

  private static void awaitStarted(int vmid, String nodes) {
    awaitStatus("service vm:%d \\(%s, started\\)".formatted(vmid, nodes));
  }

  /** A held one is stopped by a signal. */
  private static void assertNoQemuRunsOnNode3() {
    assertThat(bash(NODE3, "ps -e -o state=,comm=")).doesNotContainPattern("(?m)^[RSD] qemu");
  }

  private static void mountNas(LabNode node) {
    bash(node, "mkdir -p /mnt/nas /mnt/shared/nas; mount --bind /mnt/shared/nas /mnt/nas");
  }

  @Test
  @DiscardsLab("a node has no /etc/pve")
  void aMemberWhoseClusterFileSystemIsStoppedHoldsItsGuestBeforeItRunsElsewhere() {
    bash(NODE3, "qm create 345 --memory 32 --virtio0 shared:0.01; ha-manager add vm:345");
    awaitStarted(345, "node3");

    bash(NODE3, "systemctl stop quorate-clusterfs");

    awaitStarted(345, "node[12]");
    assertNoQemuRunsOnNode3();
  }

  @Test
  @DiscardsLab("a node has no /etc/pve")
  void withoutTheClusterFileSystemGuestsCanBeStoppedAndTheirDisksAreNotFreed() {
    bash(
        NODE3,
        """
        pvesm set local --content images
        for id in 346 347 348; do qm create $id --memory 32 --virtio0 local:0.01; qm start $id; done
        systemctl stop quorate-clusterfs
        qm stop 346
        qm shutdown 347 --timeout 1 --forceStop 1
        pvesh create /nodes/node3/stopall --timeout 1
        """);
    assertThat(LAB.shell.command(NODE3, "pgrep", "qemu").run().out()).isEmpty();

    assertThat(bash(NODE3, "! pvesm free local:346/vm-346-disk-0.raw 2>&1"))
        .contains("/etc/pve is not mounted");
    assertThat(bash(NODE3, "ls /var/lib/vz/images/346")).contains("vm-346-disk-0");
  }

  @Test
  @DiscardsLab("a node's database is on a tmpfs")
  void aMemberWithAFullRootDiskLosesItsGuestAndGetsGuestsAgainWhenItHasRoom() {
    bash(
        NODE3,
        """
        mkdir -p /mnt/root; mount -t tmpfs -o size=16m root /mnt/root
        systemctl stop quorate-clusterfs
        cp -a /var/lib/pve-cluster /mnt/root/; mount --bind /mnt/root/pve-cluster /var/lib/pve-cluster
        systemctl start quorate-clusterfs
        """);
    FAULTS.awaitAllMembers();
    bash(NODE3, "qm create 340 --memory 32 --virtio0 shared:0.01; ha-manager add vm:340");
    awaitStarted(340, "node3");
    List<Optional<ProcessId>> hosts = LAB.hosts();

    bash(NODE3, "! dd if=/dev/zero of=/mnt/root/log bs=4k");
    bash(NODE2, "for i in $(seq 8); do head -c 1000000 /dev/urandom >/etc/pve/big$i; done");

    awaitStatus("down vm:340 \\(node3, may be down: node3 is up, but its quorate-clusterfs");
    awaitStarted(340, "node[12]");
    assertNoQemuRunsOnNode3();
    assertThat(LAB.hosts()).as("no host was reset or switched off").isEqualTo(hosts);
    assertThat(LAB.run(NODE2, "pvesh", "get", "/cluster/log"))
        .contains("node3 is a cluster member, but");

    bash(NODE2, "rm /etc/pve/big*");
    bash(NODE3, "rm /mnt/root/log; mount -o remount,size=64m /mnt/root");
    LAB.awaitNoHolds();
    LAB.waitFor(
        "node3 to take guests again",
        NODE2,
        () -> LAB.shell.command(NODE2, "ha-manager", "migrate", "vm:340", "node3").run().ok());
    awaitStarted(340, "node3");
  }

  @Test
  @DiscardsLab("it leaves a storage that one node lacks")
  void guestsWaitForAStorageThatComesAfterTheHostsAndStartWhereItIsFirst() {
    LAB.plan.nodes().forEach(NoGuestLeftDownLabTest::mountNas);
    bash(
        NODE2,
        """
        pvesm add dir nas --path /mnt/nas --is_mountpoint 1 --shared 1 --content images
        qm create 370 --memory 32 --virtio0 nas:0.01; ha-manager add vm:370
        qm create 371 --memory 32 --virtio0 nas:0.01 --onboot 1
        """);
    awaitStarted(370, "node2");

    LAB.plan.nodes().forEach(FAULTS::cutPower);
    LAB.plan.nodes().forEach(FAULTS::powerOn);
    FAULTS.awaitAllMembers();

    awaitStatus("down vm:370 \\(node., cannot start yet: storage 'nas'");
    LabNode first = status().contains("vm:370 (node3") ? NODE1 : NODE3;
    mountNas(first);
    awaitStarted(370, first.name());
    assertThat(LAB.run(NODE2, "ha-manager", "why", "vm:370")).doesNotContain("start failed");

    mountNas(NODE2);
    LAB.waitFor(
        "the onboot guest", NODE2, () -> LAB.run(NODE2, "qm", "status", "371").contains("running"));
  }

  @Test
  void aGuestWithALocalDiskWaitsForItsNode() {
    String added =
        bash(
            NODE1,
            """
            pvesm add dir tank --path /var/lib/tank --content images
            qm create 306 --memory 32 --virtio0 tank:0.01,format=qcow2
            ha-manager add vm:306 2>&1
            """);
    assertThat(added).contains("warning: vm:306 cannot fail over: its disk virtio0 is on 'tank'");
    awaitStarted(306, "node1");

    FAULTS.powerOff(NODE1);
    awaitStatus("down vm:306 \\(node1, waits for node1");
    FAULTS.rejoin(NODE1);

    awaitStarted(306, "node1");
    bash(NODE1, "qm stop 306; ha-manager remove vm:306");
  }
}
