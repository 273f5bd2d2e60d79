package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.WritingGuest.Span;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.Command;
import org.quorate.testing.Checkout;
import org.quorate.testing.Suite;

/**
 * A Debian VM with a database loses no acknowledged record in any operation. An emulated boot is
 * slow, so one VM goes through all steps, and its copies are checked without booting them.
 */
@Tag(Suite.DEBIAN_GUESTS)
class DebianVmLabTest {
  private static final Duration LIMIT = Duration.ofMinutes(12);

  @RegisterExtension
  static final TestLab LAB = new TestLab("debian-vm", 3, LIMIT).formedFromScratch();

  private static final String SSH =
      "ssh -i /mnt/shared/key -o BatchMode=yes -o UserKnownHostsFile=/mnt/shared/known_hosts"
          + " -o StrictHostKeyChecking=accept-new -o KexAlgorithms=curve25519-sha256 root@10.70.3.50";

  @AutoClose private final WritingGuest vm = new WritingGuest(LAB, "qm", 100);

  @TestFactory
  Stream<DynamicTest> noAcknowledgedRecordIsLost() throws IOException {
    importAndBoot();
    return Stream.of(
        vm.liveStep("cloud-init has applied the seed", this::seedIsApplied),
        vm.liveStep("cloud-init update", this::updateSeed),
        vm.liveStep("live migration on shared storage", () -> vm.migrate("--online")),
        vm.liveStep("hotplug, migration and hot-unplug", this::hotplug),
        vm.liveStep("resize", this::resize),
        vm.liveStep("snapshots and rollbacks", this::snapshots),
        vm.liveStep("hibernation, and a resume that is killed", this::hibernate),
        vm.liveStep("running clone", () -> checkCopy(vm.copy("qm clone 100 101 --full"))),
        vm.liveStep("VMA backup and restore", () -> backUp("--archive-format vma --compress zstd")),
        vm.liveStep("disk move that is killed and repeated", this::interruptedMove),
        vm.liveStep("tar backup and restore", () -> backUp("--mode snapshot")),
        vm.liveStep(
            "live migration with local disks", () -> vm.migrate("--online --with-local-disks")),
        vm.liveStep("disk moves that change the format", this::moves),
        vm.step("backup in mode stop and restore", () -> backUp("--mode stop")),
        vm.liveStep("replication", vm::replicate),
        vm.liveStep("maintenance mode", vm::maintenance),
        vm.step("poweroff of the node", vm::powerOffNode));
  }

  private void importAndBoot() throws IOException {
    String image = Command.of(Checkout.ROOT + "/bin/debian-guest").within(LIMIT).check().strip();
    var copied = Command.of("cp", image, LAB.paths.shared() + "/debian.qcow2").check();
    for (LabNode node : LAB.plan.nodes()) {
      Files.writeString(
          LAB.paths.disk(node).resolve("etc/resolv.conf"),
          "search %s.test\nnameserver %s\n".formatted(node.name(), LabPlan.SWITCH_ADDRESS));
    }
    LAB.run(
        LAB.node("node1"),
        "bash",
        "-ec",
        """
        pvesm set shared --content images,backup
        pvesm set local --content images
        ssh-keygen -q -t ed25519 -N '' -f /mnt/shared/key
        qm create 100 --name db --machine q35 --ostype l26 --memory 384 --agent 1 --serial0 socket \
          --net0 virtio,bridge=vmbr0 --scsihw virtio-scsi-single --boot order=scsi0 --ide2 none,media=cdrom \
          --scsi0 shared:0,import-from=/mnt/shared/debian.qcow2,format=qcow2,iothread=1,discard=on \
          --scsi1 shared:cloudinit --ciuser root --sshkeys /mnt/shared/key.pub --ciupgrade 0 \
          --ipconfig0 ip=10.70.3.50/24
        qm start 100
        setsid -f socat -u UNIX:/run/qemu-server/100.serial0 - &>/var/log/quorate/first-boot.log
        """);
    vm.await(SSH + " 'until [ -e /run/cloud-init/result.json ]; do sleep 2; done'");
    inGuest("touch /etc/cloud/cloud-init.disabled"); // it would double the time of later boots
    vm.install("records.py", SSH);
  }

  private String inGuest(String script) {
    return vm.run(SSH + " timeout 120 sh -e <<'END'\n" + script + "\nEND");
  }

  private void seedIsApplied() {
    assertThat(inGuest("hostname; cat /etc/resolv.conf /run/cloud-init/result.json"))
        .startsWith("db\n")
        .contains("nameserver " + LabPlan.SWITCH_ADDRESS, "search node1.test")
        .contains("DataSourceNoCloud", "\"errors\": []");
    assertThat(inGuest("echo /dev/sr*"))
        .as("the cloud kernel sees scsi1, but not ide2, which is on the AHCI controller of q35")
        .isEqualTo("/dev/sr0\n");
  }

  private void updateSeed() {
    for (String name : List.of("renamed", "db")) {
      vm.run("qm set 100 --name " + name + "; qm cloudinit update 100");
      assertThat(
              inGuest(
                  "until mount -r /dev/sr0 /mnt; do sleep 1; done; cat /mnt/user-data; umount /mnt"))
          .contains('"' + name + '"');
    }
  }

  private void hotplug() {
    vm.run(
        "qm set 100 --scsi2 shared:0.01,iothread=1 --virtio1 shared:0.01 --net1 virtio,bridge=vmbr0");
    String awaitDevices =
        "until [ $(ls -d /dev/[sv]d? /sys/class/net/e* | wc -l) = %d ]; do sleep 1; done\n";
    String forNewDisks = "for disk in /dev/sdb /dev/vda; do %s; done";
    inGuest(
        awaitDevices.formatted(5) + forNewDisks.formatted("echo kept | dd of=$disk conv=fsync"));
    vm.migrate("--online");
    assertThat(inGuest(forNewDisks.formatted("head -c 5 $disk"))).isEqualTo("kept\nkept\n");

    vm.run("qm set 100 --delete scsi2,virtio1,net1 --force 1");
    inGuest(awaitDevices.formatted(2));
    vm.run(
        "while grep -E 'scsi2|virtio1|net1' /etc/pve/qemu-server/100.conf; do [ $SECONDS -lt 60 ]; sleep 2; done");
  }

  private void resize() {
    vm.run("qm disk resize 100 scsi0 896M");
    inGuest(
        """
        until [ $(blockdev --getsize64 /dev/sda) = $((896 << 20)) ]; do sleep 1; done
        echo ,+ | sfdisk --force --no-reread --no-tell-kernel -N 1 /dev/sda
        partx --update /dev/sda
        resize2fs /dev/sda1 895M
        """);
  }

  private void snapshots() {
    Span plain = vm.copy("qm snapshot 100 plain");
    Span memory = vm.copy("qm snapshot 100 memory --vmstate 1");
    vm.run("qm rollback 100 plain");
    vm.acknowledged.rollBackTo(memory.from());
    try {
      plain.assertContains(vm.lastRecordOnDisk(100));
    } finally {
      vm.run("qm rollback 100 memory --start 1");
      vm.run("qm delsnapshot 100 plain; qm delsnapshot 100 memory");
    }
  }

  private void hibernate() {
    vm.run("qm suspend 100 --todisk 1");
    vm.interrupt("qm resume 100", "compgen -G '/var/lib/quorate/operations/disk-allocation.100*'");
    vm.run("qm status 100 | grep running || qm resume 100");
    vm.verify();
    assertThat(vm.run("qm config 100; pvesm list shared; pvesm list local"))
        .doesNotContain("lock:", "-state-suspend");
  }

  /** The next two steps would copy a block node that the first attempt has left in QEMU. */
  private void interruptedMove() {
    String move = "qm disk move 100 scsi0 local --delete 1";
    vm.interrupt(
        move + " --bwlimit 10000",
        "ls -l /proc/$(</run/qemu-server/100.pid)/fd | grep /var/lib/vz/images");
    vm.verify();
    vm.run(move);
    assertThat(vm.run("pvesm list local; pvesm list shared")).containsOnlyOnce("vm-100-disk-");
  }

  private void moves() {
    vm.run("qm disk move 100 scsi0 shared --format raw --delete 1");
    vm.verify();
    vm.run("qm disk move 100 scsi0 local --format qcow2 --delete 1");
  }

  private void backUp(String options) {
    Span span = vm.backUp(options);
    vm.run("qmrestore $(pvesm list shared | grep -o 'shared:backup/[^ ]*') 101 --storage local");
    checkCopy(span);
  }

  private void checkCopy(Span span) {
    try {
      span.assertContains(vm.lastRecordOnDisk(101));
    } finally {
      vm.run("qm destroy 101");
    }
  }
}
