package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.plan.LabNode;
import org.quorate.testing.Suite;

/** Follows the pages on renaming and re-addressing a node, in a cluster with HA and replicas. */
@Tag(Suite.RECOVERY)
class RenameLabTest {
  @RegisterExtension static final TestLab LAB = new TestLab("rename", 3, Duration.ofMinutes(2));

  private static final LabNode NODE1 = LAB.node("node1");
  private static final LabNode NODE2 = LAB.node("node2");
  private static final LabNode NODE3 = LAB.node("node3");
  private static final String PID = "cat /run/qemu-server/101.pid";

  private static String type(LabNode node, String lines) {
    String output = LAB.run(node, "bash", "-ec", "exec 2>&1\n" + lines);
    LAB.progress.say(node.name() + "# " + lines + "\n" + output);
    return output;
  }

  private static void await(LabNode node, String condition) {
    LAB.waitFor(condition, node, () -> LAB.shell.command(node, "bash", "-c", condition).run().ok());
  }

  private static void awaitHa(String line) {
    await(NODE1, "ha-manager status | grep '" + line + "'");
  }

  @TestFactory
  Stream<DynamicTest> nodesChangeTheirNamesAndAddresses() {
    return Stream.of(
        DynamicTest.dynamicTest("guests", RenameLabTest::createGuests),
        DynamicTest.dynamicTest("rename", RenameLabTest::rename),
        DynamicTest.dynamicTest("interrupted rename", RenameLabTest::interruptedRename),
        DynamicTest.dynamicTest("re-address", RenameLabTest::readdress),
        DynamicTest.dynamicTest("standalone node", RenameLabTest::standalone));
  }

  private static void createGuests() {
    type(
        NODE2,
        """
        pvesm add dir own --path /var/lib/own --content images
        qm create 101 --memory 16
        ha-manager add vm:101 --state started
        qm create 300 --memory 16 --scsi0 own:0.01,format=qcow2
        pvesr create-local-job 300-0 node3 --schedule 'sun 03:17'
        """);
    type(
        NODE3,
        """
        qm create 100 --memory 16
        ha-manager add vm:100 --state started
        qm create 301 --memory 16 --scsi0 own:0.01,format=qcow2
        pvesr create-local-job 301-0 node1 --schedule 'sun 03:17'
        echo 'hostname: stopped' >/etc/pve/lxc/200.conf
        ha-manager add ct:200 --state disabled
        pvenode config set --description rack7
        """);
    await(NODE3, "qm status 100 | grep running");
    await(NODE2, "qm status 101 | grep running");
    await(NODE1, "cd /etc/pve/replicas && grep complete 300 && grep complete 301");
    assertThat(type(NODE3, "! pvecm rename berlin3")).contains("VM 100", "pvenode migrateall");
    type(NODE3, "ha-manager crm-command node-maintenance enable node3");
    awaitHa("vm:100 (node[12], started)");
    await(NODE3, "! pvenode task list --source active | grep UPID:");
  }

  private static void rename() throws IOException {
    String pid = type(NODE2, PID);
    TypedLines.type(LAB, "../guide/rename-node.md", 4, LAB.progress::say);
    assertThat(
            type(
                NODE1,
                "cd /etc/pve; find . -name '*node3*' ! -path './priv/lock/*'; cat /etc/hosts *.cfg corosync.conf ha/*.cfg replicas/*; ha-manager status"))
        .doesNotContain("node3")
        .contains("ct:200 (berlin3", "point berlin3");
    assertThat(type(NODE1, "pvesh get /nodes/berlin3/config")).contains("rack7");
    type(NODE1, "ha-manager crm-command node-maintenance disable berlin3");
    awaitHa("vm:100 (berlin3, started)");
    await(NODE2, "pvesr status | grep 'local/berlin3 .* OK'");
    type(NODE3, "qm start 301; qm stop 301; ha-manager remove vm:100; qm stop 100");
    new FenceDevices(LAB.plan, LAB.paths).awaitVerified();
    assertThat(type(NODE2, PID)).isEqualTo(pid);
    assertThat(type(NODE1, "quorate incidents")).doesNotContain("node3", "berlin3");
    assertThat(type(NODE3, "pvereport")).contains("# qm list", "pve-manager: ");
  }

  /**
   * The worst moment: quorate-clusterfs cannot start with the new corosync.conf and the old host
   * name.
   */
  private static void interruptedRename() {
    assertThat(
            type(
                NODE3,
                """
                pvesh create /nodes/localhost/quorate/rename --name node3 &
                until grep -q 'name: node3' /etc/corosync/corosync.conf; do kill -0 $!; sleep 0.05; done
                kill -STOP $(cat /run/lab/quorate-api.pid)
                echo "interrupted as $(hostname)"
                systemctl stop quorate-clusterfs corosync
                kill -KILL $(cat /run/lab/quorate-api.pid)
                """))
        .contains("interrupted as berlin3");
    await(NODE3, "pvecm rename node3");
    awaitHa("ct:200 (node3");
    awaitHa("vm:101 (node2, started)");
    assertThat(type(NODE1, "ls /etc/pve/nodes")).doesNotContain("berlin3");
  }

  private static void readdress() throws IOException {
    String pid = type(NODE2, PID);
    type(NODE1, "pvecm link remove 1");
    String ring = "corosync-quorumtool -s | grep 'Ring ID'";
    String membership = type(NODE1, ring);
    TypedLines.type(LAB, "../guide/readdress-node.md", 8, LAB.progress::say);
    assertThat(type(NODE1, "cat /etc/hosts /etc/pve/.members /etc/corosync/corosync.conf"))
        .contains("10.70.3.12 node2", "ring0_addr: 10.70.0.12")
        .doesNotContain("10.70.3.2", "ring1_addr");
    assertThat(type(NODE2, "pvenode cert info")).contains("10.70.3.12");
    awaitHa("vm:101 (node2, started)");
    assertThat(type(NODE2, PID)).isEqualTo(pid);
    assertThat(type(NODE1, ring)).isEqualTo(membership);
  }

  private static void standalone() throws IOException {
    type(NODE1, "ha-manager crm-command disarm-ha freeze");
    await(NODE1, "grep disarmed /etc/pve/ha/manager_status");
    type(
        NODE3,
        """
        systemctl stop quorate-ha quorate-api quorate-clusterfs corosync
        rm -r /etc/corosync/* /var/lib/pve-cluster/* /var/lib/quorate/*
        systemctl start quorate-clusterfs
        until test -e /etc/pve/.version; do sleep 0.1; done
        systemctl start quorate-api quorate-ha
        qm create 400 --memory 16
        """);
    TypedLines.type(LAB, "../guide/rename-node.md", 4, LAB.progress::say);
    assertThat(
            type(
                NODE3,
                """
                ip address add 10.70.3.13/24 dev vmbr0
                pvecm readdress --address 10.70.3.13
                qm config 400
                ls /etc/pve/nodes
                pvesh get /cluster/status
                """))
        .contains("berlin3")
        .doesNotContain("node3", "10.70.3.3");
  }
}
