package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.network.DelayedLine;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Network;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.supervisor.Request;
import org.quorate.lab.supervisor.SupervisorClient;
import org.quorate.testing.Suite;

/** A validation passes on a healthy cluster, and names the node and the cause of each fault. */
@Tag(Suite.VALIDATION)
class ValidationLabTest {
  @RegisterExtension
  static final TestLab LAB =
      new TestLab("validation", 3, Duration.ofMinutes(2)).freshAfterFailure();

  private static final LabNode NODE1 = LAB.node("node1");
  private static final LabNode NODE2 = LAB.node("node2");
  private static final LabNode NODE3 = LAB.node("node3");
  private static final String ALL = "[node1, node2, node3]";

  private static String bash(LabNode node, String script) {
    return LAB.run(node, "bash", "-ec", script);
  }

  private static void everywhere(String script) {
    LAB.plan.nodes().forEach(node -> bash(node, script));
  }

  private static void inSwitch(String script) {
    var unused =
        Command.of("bash", "-ec", script)
            .by(Namespaces.enter(LabPlan.SWITCH_NAMESPACE), " in the switch")
            .check();
  }

  private static void awaitOutput(LabNode node, String command, String text) {
    LAB.waitFor(text, node, () -> bash(node, command + " || true").contains(text));
  }

  private static LabValidation validate(String options) {
    return LabValidation.run(LAB, NODE1, options);
  }

  private static void startUnderHa(int vmid, String options) {
    bash(
        NODE1,
        "qm create %1$d --memory 32 --vga none %2$s; ha-manager add vm:%1$d --state started"
            .formatted(vmid, options));
    awaitOutput(NODE1, "ha-manager status", "vm:%d (node1, started)".formatted(vmid));
    awaitOutput(NODE1, "qm status " + vmid, "running");
  }

  @Test
  @DiscardsLab("it has a guest and a report")
  void aHealthyClusterPassesAndEachChangeIsNotValidated() {
    bash(
        NODE1,
        "pvesm set local --content images,backup; pvesh set /cluster/firewall/options --enable 1");
    startUnderHa(100, "--cpu qemu64 --scsi0 shared:0.001 --net0 virtio,bridge=vmbr0");
    bash(NODE1, "qm create 101 --cpu kvm64");
    for (String command :
        List.of("ha-manager forecast", "quorate protection 100", "quorate doctor")) {
      awaitOutput(NODE1, command, "not validated");
    }
    String guest = LAB.unbrokenRun(NODE1, 100);

    LabValidation healthy = validate("");
    healthy.assertFailures();
    healthy.assertPassed(
        "network corosync-link0 " + ALL,
        "network corosync-link1 " + ALL,
        "guest-network vmbr0 " + ALL,
        "same-storage shared " + ALL,
        "shared-write shared " + ALL,
        "image-lock shared " + ALL,
        "flush shared " + ALL,
        "start local " + ALL,
        "start shared " + ALL,
        "migration qemu64 " + ALL,
        "migration kvm64 " + ALL,
        "backup ");
    assertThat(healthy.lines("not-tested")).singleElement().asString().startsWith("kvm  " + ALL);
    assertThat(LAB.unbrokenRun(NODE1, 100)).isEqualTo(guest);
    assertThat(bash(NODE2, "ha-manager forecast; quorate protection 100"))
        .doesNotContain("not validated");
    awaitOutput(NODE2, "quorate doctor", "passed 'quorate validate'");
    assertThat(bash(NODE3, "quorate validate report"))
        .contains("QEMU ", "Linux ")
        .doesNotContain(NODE1.address(Network.STORAGE));

    bash(NODE3, "ip link set storage mtu 1400");
    bash(NODE1, "mkdir /mnt/shared/new; pvesm add dir new --path /mnt/shared/new --shared 1");
    awaitOutput(
        NODE1,
        "ha-manager forecast --lose node1",
        "storage' on node3; storage 'new' on node1, node2, node3");
    assertThat(bash(NODE1, "quorate protection 100"))
        .contains("storage' on node3")
        .doesNotContain("'new'");
  }

  @Test
  @DiscardsLab("its networks have faults")
  void faultsOfTheNetworksAreNamed() {
    for (LabNode node : LAB.plan.nodes()) {
      inSwitch(
          "ip link add trunk up type bridge forward_delay 0 2>/dev/null || true; ip link add t%d up mtu 9000 master trunk type veth peer name eno9 mtu 9000 netns %s"
              .formatted(node.index(), node.namespace()));
      bash(
          node,
          "ip link add vmbr9 up mtu 9000 type bridge; ip link set eno9 up master vmbr9; ip link add vmbr8 up type bridge; ip link add vmbr7 up type bridge");
    }
    bash(NODE1, "ip link add vmbr6 up type bridge");
    bash(
        NODE1,
        "qm create 100 --net0 virtio,bridge=vmbr9,tag=20 --net1 virtio,bridge=vmbr9,tag=30 --net2 virtio,bridge=vmbr9 --net3 virtio,bridge=vmbr8 --net4 virtio,bridge=vmbr7 --net5 virtio,bridge=vmbr6");
    bash(NODE1, "quorate validate declare vmbr7 isolated");
    assertThat(bash(NODE1, "! quorate validate declare vmbr5 routed 2>&1"))
        .contains("no node has a bridge");
    bash(NODE3, "ip link set storage mtu 1200");
    // A smaller MTU on a veth would fail the sender's system call, which no real switch does.
    inSwitch(
        """
        ip link add far up type bridge forward_delay 0; ip link set %2$s master far
        nft -f - <<END
        table bridge faults {
          chain ports {
            type filter hook forward priority 0
            iifname t2 vlan id 20 drop
            oifname t3 vlan id 30 meta length > 1600 drop
            iifname %3$s ip protocol icmp numgen inc mod 10 == 3 drop
            iifname %1$s meta length > 1400 drop
            oifname %1$s meta length > 1400 drop
          }
        }
        END
        """
            .formatted(
                NODE2.switchPort(Network.LINK1),
                NODE3.switchPort(Network.MANAGEMENT),
                NODE2.switchPort(Network.LINK0)));
    try (DelayedLine _ =
        DelayedLine.lay(LabPlan.SWITCH_NAMESPACE, Network.MANAGEMENT.bridge(), "far", 3)) {
      LabValidation found = validate("");
      found.assertFailures(
          "^guest-network vmbr9 VLAN 20 .node2.: nothing passes between node2 and node1, node3",
          "^guest-network vmbr9 VLAN 30 .node3.: the MTU is 9000, but only packets of up to 1[56]",
          "^guest-network vmbr8 .node1, node2, node3.: nothing passes among",
          "^guest-network vmbr6 .node[23].: .*vmbr6",
          "^network .*storage .node3.: the MTU differs: 1200 on node3; 1500 on node1, node2",
          "^network corosync-link1 .node2.: the MTU is 1500, but only packets of up to 14",
          "^network corosync-link0 .node2.: [0-9]+ of [0-9]+ packets were lost",
          "^network .*management.* .node3.: a round trip takes .* the limit is 2 ms");
      found.assertPassed(
          "guest-network vmbr9 " + ALL + ": frames pass at the full MTU of 9000",
          "guest-network vmbr9 VLAN 20 [node1, node3]");
      assertThat(found.lines("not-tested"))
          .anyMatch(line -> line.contains("vmbr7") && line.contains("isolated"));
    }
    awaitOutput(NODE1, "quorate doctor", "the last validation failed: guest-network vmbr9 VLAN 20");
  }

  @Test
  @DiscardsLab("its storages have faults")
  void faultsOfTheStoragesAreNamed() {
    everywhere("mkdir -p /var/lib/nas/{copy,nolock,slow,own} /mnt/shared/{copy,nolock,slow}");
    for (LabNode node : List.of(NODE1, NODE2)) {
      bash(
          node,
          "for id in copy nolock slow; do mount --bind /mnt/shared/$id /var/lib/nas/$id; done");
    }
    bash(
        NODE3,
        "echo 11111111-1111-1111-1111-111111111111 | tee /mnt/shared/copy/.quorate-storage >/var/lib/nas/copy/.quorate-storage");
    bash(
        NODE3,
        "bindfs /mnt/shared/nolock /var/lib/nas/nolock; bindfs --write-rate=7k --enable-lock-forwarding --multithreaded /mnt/shared/slow /var/lib/nas/slow");
    bash(NODE2, "mount -t tmpfs -o ro none /var/lib/nas/own");
    bash(
        NODE1,
        "for id in copy nolock slow; do pvesm add dir $id --path /var/lib/nas/$id --shared 1 --content images; done; pvesm add dir own --path /var/lib/nas/own --content images");
    bash(NODE1, "echo cpu: custom-gone >/etc/pve/qemu-server/100.conf");
    bash(
        NODE1,
        "pvesm set shared --content images; pvesm set local --content iso; mkdir -p /mnt/shared/dumps/dump; pvesm add dir dumps --path /mnt/shared/dumps --shared 1 --content backup");
    everywhere("mount -o bind,ro /mnt/shared/dumps/dump /mnt/shared/dumps/dump");

    validate("")
        .assertFailures(
            "^shared-write copy .node3.: node3 cannot write to the volume that node1 has created",
            "^image-lock nolock .node3.",
            "^flush slow .node3.",
            "^start own .node2.: .*Read-only",
            "^start slow .node3.",
            "^migration custom-gone .*gone",
            "^backup dumps .*(?i)read-only");
  }

  @Test
  @DiscardsLab("a storage differs")
  void aStorageThatIsNotSharedIsFoundWithoutAValidationAndTakesNoGuest() {
    everywhere("mkdir -p /var/lib/nas /mnt/shared/nas");
    for (LabNode node : List.of(NODE1, NODE3)) {
      bash(node, "mount --bind /mnt/shared/nas /var/lib/nas");
    }
    bash(NODE1, "pvesm add dir nas --path /var/lib/nas --shared 1 --content images");
    startUnderHa(100, "--scsi0 nas:0.001");
    // A stale copy, so that the check before a start would pass.
    bash(
        NODE2,
        "cp -r /mnt/shared/nas/images /var/lib/nas/; qm create 101 --memory 32 --vga none --scsi0 nas:0.001; ha-manager add vm:101 --state started");
    awaitOutput(
        NODE1, "quorate doctor", "storage 'nas' is configured as shared, but what node2 has");
    awaitOutput(NODE1, "ha-manager impairments", "is not the storage of node1, node3");
    awaitOutput(NODE1, "ha-manager forecast --lose node2", "1 HA guest cannot be recovered");
    awaitOutput(NODE1, "ha-manager forecast --lose node1", "vm:100 on node3");
    awaitOutput(NODE2, "qm status 101", "running");
    String stays = LAB.unbrokenRun(NODE2, 101);
    validate("").assertFailures("^same-storage nas .node2.", "^shared-write nas .node2.");
    assertThat(bash(NODE1, "quorate protection 100")).contains("the last validation failed");

    new FenceDevices(LAB.plan, LAB.paths).awaitVerified();
    var unused = new SupervisorClient(LAB.paths).power(Request.Operation.OFF, NODE1);
    awaitOutput(NODE3, "qm status 100", "running");
    assertThat(bash(NODE3, "ha-manager why vm:100")).doesNotContain("to node2");
    assertThat(LAB.unbrokenRun(NODE2, 101)).isEqualTo(stays);

    bash(
        NODE2,
        "ha-manager remove vm:101; qm stop 101; qm destroy 101; mount --bind /mnt/shared/nas /var/lib/nas");
    LAB.waitFor(
        "the finding to end",
        NODE2,
        () -> !bash(NODE2, "quorate doctor || true").contains("configured as shared"));
    bash(NODE2, "mount -t tmpfs none /var/lib/nas/images/100");
    awaitOutput(NODE3, "quorate doctor", "vm:100 cannot fail over to node2: its volume 'nas:100/");
  }

  @Test
  @DiscardsLab("a node is off")
  void aGuestWhoseNodeHasLostItsMountIsRecoveredWhereOnlyTheImagesAreShared() {
    everywhere("mkdir -p /var/lib/nas /mnt/shared/nas");
    bash(NODE1, "mkdir /var/lib/nas/images; mount --bind /mnt/shared/nas /var/lib/nas/images");
    bash(NODE2, "mkdir /var/lib/nas/images; mount --bind /mnt/shared/nas /var/lib/nas/images");
    bash(NODE3, "ln -s /mnt/shared/nas /var/lib/nas/images");
    bash(NODE1, "pvesm add dir nas --path /var/lib/nas --shared 1 --content images");
    startUnderHa(100, "--scsi0 nas:0.001");
    LabValidation healthy = validate("");
    healthy.assertFailures();
    healthy.assertPassed("same-storage nas " + ALL);
    new FenceDevices(LAB.plan, LAB.paths).awaitVerified();

    bash(NODE1, "umount --lazy /var/lib/nas/images");
    awaitOutput(NODE2, "quorate doctor", "mounted at '/var/lib/nas/images' is gone");
    var unused = new SupervisorClient(LAB.paths).power(Request.Operation.OFF, NODE1);

    LAB.waitFor(
        "vm:100 to run again",
        NODE2,
        () -> bash(NODE2, "ha-manager status").matches("(?s).*vm:100 .node[23], started.*"));
    LabValidation.run(LAB, NODE2, "").assertFailures();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @DiscardsLab("a node was reset")
  void aFailoverIsMeasured(boolean withFenceDevices) {
    if (withFenceDevices) {
      new FenceDevices(LAB.plan, LAB.paths).awaitVerified();
    } else {
      bash(NODE1, "rm /etc/pve/ha/fence.cfg");
    }
    bash(NODE3, "qm create 100 --memory 32 --vga none --start 1");
    assertThat(bash(NODE1, "! quorate validate --failover node3 --yes 2>&1"))
        .contains("it runs guests (100)");
    assertThat(bash(NODE1, "! quorate validate --failover node2 2>&1")).contains("--yes");
    assertThat(bash(NODE1, "! quorate validate --failover node1 --yes 2>&1"))
        .contains("another node");
    bash(NODE3, "qm stop 100");
    var booted = LAB.hosts().getLast();

    CompletableFuture<Void> boot = CompletableFuture.runAsync(() -> bootSlowly(booted));
    LabValidation measured = validate("--failover node3 --yes");
    boot.join();
    measured.assertFailures();
    measured.assertPassed("failover  [node3]: the test VM wrote again on node");
    assertThat(LAB.hosts().getLast()).isNotEqualTo(booted);
  }

  /**
   * A server takes minutes, and a node of the lab would be back before the others have missed it.
   */
  private static void bootSlowly(Optional<ProcessId> booted) {
    await()
        .atMost(Duration.ofMinutes(10))
        .pollInterval(Duration.ofMillis(20))
        .until(() ->
            LAB.hosts().getLast().filter(now -> !booted.equals(Optional.of(now))).isPresent());
    var off = new SupervisorClient(LAB.paths).power(Request.Operation.OFF, NODE3);
    LAB.waitFor(
        "the failover",
        NODE1,
        () -> !bash(NODE1, "ls /etc/pve/nodes/node3/qemu-server").contains("99"));
    var on = new SupervisorClient(LAB.paths).power(Request.Operation.ON, NODE3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"client", "task", "daemon", "node"})
  @DiscardsLab("a node was reset")
  void anInterruptedRunLeavesNothing(String victim) {
    bash(NODE1, "pvesm set local --content images,backup");
    String before = LabValidation.traces(LAB);
    bash(NODE1, "setsid quorate validate >/tmp/validation 2>&1 </dev/null & echo $! >/tmp/client");
    awaitOutput(NODE1, "cat /tmp/validation", "Migrating it");
    assertThat(bash(NODE2, "! quorate validate 2>&1")).contains("a validation is running on node1");
    LAB.waitFor(
        "the test VM",
        NODE2,
        () -> !bash(NODE2, "ls /etc/pve/nodes/*/qemu-server | grep 99 || true").isBlank());

    switch (victim) {
      case "client" -> bash(NODE1, "kill $(</tmp/client)");
      case "task" ->
          bash(
              NODE1,
              "pvesh delete /nodes/node1/tasks/$(pvenode task list --source active --typefilter validate | grep -o 'UPID:[^ ]*')");
      case "daemon" -> bash(NODE1, "kill -KILL $(</run/lab/quorate-api.pid)");
      default -> {
        var off = new SupervisorClient(LAB.paths).power(Request.Operation.OFF, NODE1);
        awaitOutput(NODE2, "quorate validate status", "What remains of test VM");
        var on = new SupervisorClient(LAB.paths).power(Request.Operation.ON, NODE1);
      }
    }
    LabValidation.awaitTraces(LAB, before);
    assertThat(bash(NODE2, "quorate validate status")).contains("Not validated");
  }
}
