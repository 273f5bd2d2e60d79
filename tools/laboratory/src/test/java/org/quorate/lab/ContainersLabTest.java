package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.demo.HeartbeatContainer;
import org.quorate.lab.plan.LabNode;
import org.quorate.testing.Suite;

/** Containers on three nodes, through the commands that an administrator uses. */
@Tag(Suite.CONTAINERS_LAB)
class ContainersLabTest {
  @RegisterExtension
  static final TestLab LAB =
      new TestLab("containers", 3, Duration.ofSeconds(240)).withContainers().freshAfterFailure();

  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final LabNode NODE1 = LAB.node("node1");
  private static final LabNode NODE2 = LAB.node("node2");
  private static final LabNode NODE3 = LAB.node("node3");

  private static String bash(LabNode node, String script) {
    return LAB.run(node, "bash", "-ec", script);
  }

  private static String template(String kind) {
    bash(NODE1, "pvesm set local --content iso,vztmpl,backup,rootdir,images");
    return HeartbeatContainer.provideTemplate(LAB.paths, NODE1, kind);
  }

  private static void awaitSuccess(LabNode node, String script) {
    LAB.waitFor(script, node, () -> LAB.shell.command(node, "bash", "-ec", script).run().ok());
  }

  private static void awaitSystemd(LabNode node, int vmid) {
    awaitSuccess(node, "pct exec %d -- systemctl is-active multi-user.target".formatted(vmid));
  }

  private static void awaitHa(String pattern) {
    LAB.waitFor(
        pattern,
        NODE2,
        () -> Pattern.compile(pattern).matcher(bash(NODE2, "ha-manager status")).find());
  }

  @Test
  void debianWithSystemdRunsAndIsMigratedBackedUpAndRestored() {
    bash(
        NODE1,
        """
        pct create 210 %s --hostname web --rootfs local:1 --mp0 shared:0.1,mp=/srv,backup=1 \
          --features nesting=1 --net0 name=eth0,bridge=vmbr0,ip=192.0.2.10/24 --start 1
        """
            .formatted(template("debian")));
    awaitSystemd(NODE1, 210);
    assertThat(bash(NODE1, "pct exec 210 -- sh -c 'hostname; ip -br address show eth0'"))
        .contains("web", "192.0.2.10/24");
    bash(NODE1, "pct exec 210 -- sh -c 'echo one >/root/a; echo two >/srv/b; chown 33 /srv/b'");
    String files = "pct exec %d -- sh -c 'cat /root/a /srv/b; stat -c %%u /srv/b'";

    bash(NODE1, "pct migrate 210 node2 --restart");
    awaitSystemd(NODE2, 210);
    assertThat(bash(NODE2, files.formatted(210))).isEqualTo("one\ntwo\n33\n");
    assertThat(bash(NODE1, "pct list; pvesm list local")).doesNotContain("210");

    bash(NODE2, "vzdump 210 --storage shared --compress zstd");
    assertThat(bash(NODE2, "pct status 210")).isEqualTo("status: running\n");
    assertThat(bash(NODE3, "tar -tf /mnt/shared/dump/vzdump-lxc-210-*.tar.zst"))
        .startsWith("./etc/vzdump/pct.conf\n")
        .contains("./srv/b\n");
    bash(NODE2, "pct shutdown 210; pct destroy 210");

    bash(NODE3, "pct restore 211 /mnt/shared/dump/vzdump-lxc-210-*.tar.zst --storage local");
    bash(NODE3, "pct start 211");
    awaitSystemd(NODE3, 211);
    assertThat(bash(NODE3, files.formatted(211))).isEqualTo("one\ntwo\n33\n");
    bash(NODE3, "pct destroy 211 --force");
    assertThat(bash(NODE3, "pvesm list local; pvesm list shared --content rootdir"))
        .doesNotContain("-210-", "-211-");
  }

  @Test
  @DiscardsLab("a node has no /etc/pve")
  void aContainerOutlivesTheDaemonsAndCanBeStoppedWithoutTheClusterFileSystem() {
    bash(NODE1, "pct create 220 %s --rootfs local:0.1 --start 1".formatted(template("busybox")));
    String init = "pct exec 220 -- cut -d ' ' -f 22 /proc/1/stat";
    String started = bash(NODE1, init);

    FAULTS.kill(NODE1, "quorate-api");
    awaitSuccess(NODE1, "pct status 220");
    assertThat(bash(NODE1, init)).isEqualTo(started);

    bash(NODE1, "systemctl stop quorate-clusterfs; pct stop 220");
    assertThat(bash(NODE1, "findmnt")).doesNotContain("/var/lib/lxc/220");
  }

  @Test
  void maintenanceMovesAnHaContainerAwayAndBack() {
    bash(NODE1, "pct create 230 %s --rootfs shared:0.1".formatted(template("busybox")));
    bash(NODE1, "ha-manager add ct:230");
    awaitHa("service ct:230 \\(node1, started\\)");
    awaitSuccess(NODE1, "pct exec 230 -- sh -c 'test -e /run/ready && echo kept >/root/a'");

    bash(NODE1, "ha-manager crm-command node-maintenance enable node1");
    awaitHa("service ct:230 \\(node[23], started\\)");
    assertThat(bash(NODE1, "findmnt")).doesNotContain("/var/lib/lxc/230");

    bash(NODE1, "ha-manager crm-command node-maintenance disable node1");
    awaitHa("service ct:230 \\(node1, started\\)");
    awaitSuccess(NODE1, "pct exec 230 -- grep kept /root/a");
    bash(NODE1, "ha-manager remove ct:230; pct destroy 230 --force");
  }

  @Test
  @DiscardsLab("it leaves guests that start at boot")
  void bulkActionsPoolsAndTheStartAtBootCoverBothKindsOfGuest() {
    bash(
        NODE3,
        """
        pvesh create /pools --poolid web
        pct create 240 %s --rootfs shared:0.1 --pool web --tags blue --onboot 1
        qm create 241 --memory 32 --onboot 1
        pvesh create /nodes/node3/startall
        """
            .formatted(template("busybox")));
    assertThat(bash(NODE3, "pct status 240; qm status 241"))
        .isEqualTo("status: running\n".repeat(2));
    awaitSuccess(
        NODE1,
        "pvesh get /cluster/resources --type vm --output-format json-pretty | tr -d '\\n'"
            + " | grep -o '{[^}]*lxc/240[^}]*}' | grep running | grep blue | grep web");

    bash(NODE3, "qm stop 241; pvesh create /nodes/node3/migrateall --target node2");
    assertThat(bash(NODE2, "pct status 240; qm status 241"))
        .isEqualTo("status: running\nstatus: stopped\n");

    FAULTS.powerOff(NODE2);
    FAULTS.rejoin(NODE2);
    awaitSuccess(NODE2, "pct exec 240 -- test -e /run/ready");

    bash(NODE2, "pvesh create /nodes/node2/stopall --timeout 10");
    assertThat(bash(NODE2, "pct status 240")).isEqualTo("status: stopped\n");
  }

  @Test
  @DiscardsLab("a node is off")
  void aPowerOffHandsOverTheLastWritesOfAReplicatedContainer() {
    bash(NODE1, "pct create 250 %s --rootfs local:0.1".formatted(template("busybox")));
    bash(NODE1, "ha-manager add ct:250");
    awaitSuccess(NODE1, "pct exec 250 -- test -e /run/ready");
    bash(NODE1, "pvesr create-local-job 250-0 node2 --schedule 'sun 03:17'");
    awaitSuccess(NODE1, "pvesr status | grep -E '250-0 +Yes +local/node2 +[0-9]'");
    bash(NODE1, "pct exec 250 -- sh -c 'echo last >/root/a'");

    var cutOff =
        LAB.shell.command(NODE1, "systemctl", "poweroff").within(Duration.ofMinutes(4)).run();

    awaitSuccess(NODE2, "pct exec 250 -- test -e /run/ready");
    assertThat(bash(NODE2, "pct exec 250 -- cat /root/a")).isEqualTo("last\n");
    assertThat(bash(NODE2, "pvesh get /cluster/log --output-format json"))
        .doesNotContain("are lost");
  }
}
