package org.quorate.vm.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.snapshot.DiskRollback;
import org.quorate.linux.process.Program;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.testing.Patience;
import org.quorate.vm.StoppedGuests;
import org.quorate.vm.config.VmConfig;

/** Snapshots of stopped guests, in real qcow2 files. */
class SnapshotsTest {
  private static final VmId VM = new VmId(100);
  private static final Duration LIMIT = Patience.LIMIT;

  @TempDir Path dir;
  private StoppedGuests node;

  @BeforeEach
  void aGuestWithTwoDisks() throws Exception {
    node = new StoppedGuests(dir);
    node.create(
        VM,
        Map.of(
            "scsi0", "store:0.01,format=qcow2",
            "scsi1", "other:0.01,format=qcow2",
            "ide2", "none,media=cdrom",
            "cores", "1"));
  }

  private Path disk(int number) {
    return dir.resolve((number == 0 ? "store" : "other") + "/images/100/vm-100-disk-0.qcow2");
  }

  private static String io(Path disk, String command) throws Exception {
    Program.Result result =
        Program.run(List.of("qemu-io", "-f", "qcow2", "-c", command, disk.toString()), LIMIT);
    assertThat(result.exitCode()).as(result.errors()).isZero();
    return result.output();
  }

  private static boolean holds(Path disk, int pattern) throws Exception {
    return !io(disk, "read -P " + pattern + " 0 64k").contains("verification failed");
  }

  private void fill(int pattern) throws Exception {
    for (int number = 0; number < 2; number++) {
      io(disk(number), "write -P " + pattern + " 0 64k");
    }
  }

  private void take(String name) throws Exception {
    node.guests.snapshots().take(VM, name, "about " + name, Progress.SILENT);
  }

  private void rollback(String name) throws Exception {
    node.guests.snapshots().rollback(VM, name, Progress.SILENT);
  }

  private void delete(String name) throws Exception {
    node.guests.snapshots().delete(VM, name, false, Progress.SILENT);
  }

  private VmConfig config() throws IOException {
    return node.guests.config(VM);
  }

  @Test
  void theLogCountsTheDisks() throws Exception {
    List<String> log = new ArrayList<>();
    Progress progress =
        new Progress() {
          @Override
          public void line(String text) {
            log.add(text);
          }

          @Override
          public void warn(String text) {
            log.add(text);
          }
        };
    node.guests.snapshots().take(VM, "two", "", progress);
    node.guests.changes().set(VM, ConfigChange.delete("scsi1"), Progress.SILENT);
    node.guests.snapshots().take(VM, "one", "", progress);
    assertThat(log)
        .contains("created snapshot 'two' of 2 disks", "created snapshot 'one' of 1 disk");
  }

  @Test
  void aGuestGoesBackWithAllItsDisksAndOptions() throws Exception {
    fill(1);
    take("first");
    assertThat(Files.readString(node.file(VM)))
        .containsPattern(
            "(?s)parent: first\n.*\n\n\\[first]\n#about first\nboot: .*snaptime: [0-9]{10}\n");
    fill(2);
    node.guests.changes().set(VM, ConfigChange.set(Map.of("cores", "4")), Progress.SILENT);
    node.guests.changes().set(VM, ConfigChange.set(Map.of("scsi2", "store:0.01")), Progress.SILENT);
    node.guests.changes().set(VM, ConfigChange.delete("scsi1"), Progress.SILENT);
    String generation = config().get("vmgenid").orElseThrow();

    rollback("first");
    assertThat(holds(disk(0), 1) && holds(disk(1), 1)).isTrue();
    assertThat(config().values())
        .containsEntry("cores", "1")
        .containsEntry("scsi1", "other:100/vm-100-disk-0.qcow2,size=11M")
        .containsEntry("unused0", "store:100/vm-100-disk-1.raw")
        .containsEntry("parent", "first")
        .doesNotContainKeys("scsi2", "unused1", "lock", "snaptime");
    assertThat(config().get("vmgenid").orElseThrow()).isNotEqualTo(generation);
  }

  @Test
  void aDiskThatOnlyALaterSnapshotHasStaysAsUnused() throws Exception {
    take("first");
    node.guests
        .changes()
        .set(VM, ConfigChange.set(Map.of("scsi2", "store:0.01,format=qcow2")), Progress.SILENT);
    take("second");

    rollback("first");
    assertThat(config().values()).containsEntry("unused0", "store:100/vm-100-disk-1.qcow2");
    rollback("first");
    assertThat(config().values()).containsKey("unused0").doesNotContainKey("unused1");
    rollback("second");
    assertThat(config().values()).containsKey("scsi2").doesNotContainKey("unused0");
  }

  @Test
  void whatCameAfterADeletedSnapshotComesAfterItsParent() throws Exception {
    for (String name : List.of("aa", "bb", "cc")) {
      take(name);
    }
    delete("bb");
    assertThat(config().snapshots()).containsExactlyInAnyOrder("aa", "cc");
    assertThat(config().snapshot("cc").orElseThrow()).containsEntry("parent", "aa");
    delete("cc");
    assertThat(config().get("parent")).contains("aa");
    delete("aa");
    assertThat(config().get("parent")).isEmpty();
    assertThat(io(disk(0), "info")).doesNotContain("aa");
    Program.Result left =
        Program.run(List.of("qemu-img", "snapshot", "-l", disk(1).toString()), LIMIT);
    assertThat(left.output()).isEmpty();
  }

  @Test
  void whatCannotBeKeptIsRefusedWithTheRemedy() throws Exception {
    take("there");
    assertThatThrownBy(() -> take("there"))
        .hasMessageContaining("already has a snapshot 'there': delete it first");
    assertThatThrownBy(() -> take("current")).isInstanceOf(InvalidInput.class);
    assertThatThrownBy(() -> rollback("nope")).hasMessage("VM 100 has no snapshot 'nope'");
    node.guests.changes().set(VM, ConfigChange.set(Map.of("scsi2", "store:0.01")), Progress.SILENT);
    String before = config().text();
    assertThatThrownBy(() -> take("more"))
        .isInstanceOf(Refused.class)
        .hasMessage(
            "scsi2: 'store:100/vm-100-disk-1.raw' is raw and does not support snapshots: use 'qm"
                + " disk move' with --format qcow2 and a file-based storage");
    assertThat(config().text()).isEqualTo(before);
  }

  @Test
  void allDisksOrNoneAreKept() throws Exception {
    byte[] good = Files.readAllBytes(disk(1));
    byte[] broken = good.clone();
    broken[7] = 99; // an unknown format version
    Files.write(disk(1), broken);
    String before = config().text();
    assertThatThrownBy(() -> take("half")).isInstanceOf(IOException.class);
    assertThat(config().text()).isEqualTo(before);
    Files.write(disk(1), good);
    take("half");
  }

  @Test
  void aRollbackThatFailsHalfWayLeavesEveryDiskAsItWas() throws Exception {
    fill(1);
    take("first");
    fill(2);
    String before = config().text();
    assertThat(
            Program.run(List.of("qemu-img", "snapshot", "-d", "first", disk(1).toString()), LIMIT)
                .exitCode())
        .isZero();
    assertThatThrownBy(() -> rollback("first"))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("has no snapshot 'first'");
    DiskSnapshots disks = node.wiring().volumes.diskSnapshots;
    DiskRollback rollback =
        new DiskRollback(
            disks, DiskSnapshots.disks(config().values()).values(), "first", false, _ -> {});
    assertThatThrownBy(() -> rollback.run(Progress.SILENT)).isInstanceOf(IOException.class);
    assertThat(holds(disk(0), 2) && holds(disk(1), 2)).isTrue();
    assertThat(config().text()).isEqualTo(before);
  }
}
