package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.process.Command;
import org.quorate.testing.Checkout;
import org.quorate.testing.Suite;

/** A Debian VM with a database is backed up to a datastore, and restored from it in every way. */
@Tag(Suite.DATASTORE_LAB)
class DebianBackupLabTest {
  private static final Duration LIMIT = Duration.ofMinutes(12);

  @RegisterExtension
  static final TestLab LAB = new TestLab("debian-backup", 3, LIMIT).formedFromScratch();

  private static final Pattern INCREMENTAL =
      Pattern.compile("scsi0: incremental: ([0-9]+) of ([0-9]+) chunks");

  private static final String AGENT = "qm guest exec 100 --timeout 300 --pass-stdin 1 --";

  @AutoClose private final WritingGuest vm = new WritingGuest(LAB, "qm", 100);

  /** The last record that was acknowledged before the newest backup began. */
  private long backedUp;

  @TestFactory
  Stream<DynamicTest> noAcknowledgedRecordIsLost() throws IOException {
    importAndBoot();
    return Stream.of(
        vm.liveStep(
            "first backup", () -> assertThat(backUp()).contains("scsi0: reading the whole disk")),
        vm.liveStep("incremental backup", this::backUpIncrementally),
        vm.liveStep("incremental backup after a live migration", this::migrateAndBackUp),
        vm.liveStep("file restore", this::restoreFile),
        vm.liveStep("boot test", this::bootTest),
        vm.test("live restore while quorate-api is killed", this::restoreLive));
  }

  /** Without cloud-init, which would double the time of each boot. */
  private void importAndBoot() throws IOException {
    String image = Command.of(Checkout.ROOT + "/bin/debian-guest").within(LIMIT).check().strip();
    var copied = Command.of("cp", image, LAB.paths.shared() + "/debian.qcow2").check();
    LAB.run(
        LAB.node("node1"),
        "bash",
        "-ec",
        """
        mkdir /mnt/shared/vault
        pvesm add datastore vault --path /mnt/shared/vault --shared 1
        qm create 100 --ostype l26 --memory 256 --agent 1 --serial0 socket --net0 virtio,bridge=vmbr0 \
          --scsihw virtio-scsi-single --boot order=scsi0 \
          --scsi0 shared:0,import-from=/mnt/shared/debian.qcow2,format=qcow2,iothread=1,discard=on
        qm start 100
        """);
    vm.await("qm guest cmd 100 ping");
    inGuest(
        """
        printf 'auto ens18\\niface ens18 inet static\\naddress 10.70.3.50/24\\n' >/etc/network/interfaces.d/lan
        ifup ens18
        touch /etc/cloud/cloud-init.disabled /etc/ssh/sshd_not_to_be_run
        """);
    vm.install("records.py", AGENT);
  }

  private void inGuest(String script) {
    assertThat(vm.run(AGENT + " sh -e <<'END'\n" + script + "\nEND"))
        .containsPattern("\"exitcode\" *: *0");
  }

  private String backUp() {
    backedUp = vm.acknowledged.last();
    String log = vm.run("vzdump 100 --storage vault 2>&1");
    assertThat(log).doesNotContain("WARN");
    return log;
  }

  private String newestBackup() {
    return vm.run("pvesm list vault | grep -o 'vault:backup/vm/[^ ]*' | sort | tail -n 1").strip();
  }

  private void backUpIncrementally() {
    String log = backUp();
    Matcher chunks = INCREMENTAL.matcher(log);
    assertThat(chunks.find()).as(log).isTrue();
    assertThat(Integer.parseInt(chunks.group(1)))
        .as(log)
        .isBetween(1, Integer.parseInt(chunks.group(2)) / 3);
  }

  /** The file is written on the source node, so only the migrated bitmap has its blocks. */
  private void migrateAndBackUp() {
    inGuest("head -c 30000 /dev/urandom >/srv/report; sha256sum /srv/report >/srv/sum; sync");
    vm.migrate("--online");
    backUpIncrementally();
  }

  private void restoreFile() {
    inGuest("rm /srv/report");
    String backup = newestBackup();
    String directory = "/drive-scsi0.img.fidx/part/1/srv";
    assertThat(vm.run("pvesm file-restore list " + backup + " " + directory))
        .contains("report", "records");
    vm.run(
        "pvesm file-restore download %s %s/report /mnt/shared/report".formatted(backup, directory));
    inGuest(
        "base64 -d >/srv/report <<FILE\n"
            + vm.run("base64 /mnt/shared/report")
            + "FILE\nsha256sum -c /srv/sum");
  }

  /**
   * With a network, the copy would report older records, which the step's check takes for a loss.
   */
  private void bootTest() {
    vm.run("pvesm boot-test " + newestBackup());
    assertThat(vm.run("pvesh get /nodes/localhost/storage/vault/content --output-format json"))
        .containsOnlyOnce("\"passed\"");
  }

  /** The limit keeps the restore unfinished until the guest has booted and the daemon is back. */
  private void restoreLive() {
    String unfinished = "grep ^restoring: /etc/pve/qemu-server/100.conf";
    vm.run("qm stop 100");
    vm.acknowledged.rollBackTo(backedUp);
    vm.run(
        "setsid -f qmrestore %s 100 --force 1 --storage shared --live-restore 1 --bwlimit 256 &>/var/log/quorate/qmrestore.log"
            .formatted(newestBackup()));
    vm.verify();
    String writer = vm.acknowledged.run();
    vm.verify();

    vm.run(unfinished + "; kill -KILL $(</run/lab/quorate-api.pid)");
    vm.await("qm live-restore status 100 | grep copying");
    inGuest("echo 1 >/proc/sys/vm/drop_caches; cat /boot/System.map* /usr/bin/ssh >/dev/null");
    vm.verify();
    vm.run(unfinished + "; qm live-restore resume 100 --bwlimit 0");
    vm.await("! " + unfinished);
    vm.verify();
    assertThat(vm.acknowledged.run()).as("the writer's process").isEqualTo(writer);

    inGuest("sha256sum -c /srv/sum");
    assertThat(vm.run("pvesm list shared")).containsOnlyOnce("vm-100-");
    long written = vm.acknowledged.last();
    vm.run("qm guest cmd 100 fsfreeze-freeze; qm stop 100");
    assertThat(Long.parseLong(vm.lastRecordOnDisk(100).strip())).isGreaterThanOrEqualTo(written);
  }
}
