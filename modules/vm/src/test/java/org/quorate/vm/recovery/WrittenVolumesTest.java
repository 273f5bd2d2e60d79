package org.quorate.vm.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.disk.DiskOperations;
import org.quorate.guest.disk.DriveSlot;
import org.quorate.guest.volume.Allocation;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.VolumeId;
import org.quorate.storage.config.StorageEditor;
import org.quorate.storage.config.StorageFile;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeRemoval;
import org.quorate.storage.node.VolumeReservations;
import org.quorate.tree.Tree;
import org.quorate.vm.StoppedGuests;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.volume.NewDisks;

/** A second administrator acts on a volume while an operation is writing it. */
class WrittenVolumesTest {
  private static final VmId VM = new VmId(100);
  private static final VmId OTHER = new VmId(101);
  private static final StorageId NAS = new StorageId("nas");
  private static final VolumeId COPY = VolumeId.parse("nas:100/vm-100-disk-0.raw");

  /** A copy logs its progress after a second. */
  private static final long SLOW = 4 << 20;

  @TempDir Path dir;
  private StoppedGuests node;

  /** What the second administrator's commands have thrown; null for one that succeeded. */
  private final List<@Nullable Throwable> answers = new ArrayList<>();

  @BeforeEach
  void aGuestAndASharedStorageWithTwoNames() throws Exception {
    node = new StoppedGuests(dir);
    define();
    node.create(VM, Map.of("scsi0", "store:0.0078125"));
    Files.writeString(original(), "data".repeat(1 << 21));
  }

  private void define() throws IOException {
    Path cfg = dir.resolve("pve/storage.cfg");
    String shared = "dir: %s\n\tpath " + dir.resolve("nas") + "\n\tcontent images\n\tshared 1\n\n";
    Files.createDirectories(dir.resolve("nas"));
    Files.writeString(
        cfg, Files.readString(cfg) + shared.formatted("nas") + shared.formatted("twin"));
  }

  private Path original() {
    return dir.resolve("store/images/100/vm-100-disk-0.raw");
  }

  private Path copy() {
    return dir.resolve("nas/images/100/vm-100-disk-0.raw");
  }

  private void free(String through, VolumeId volume, boolean force) throws Exception {
    Storages storages = new Storages(dir.resolve("pve/storage.cfg"), new NodeName(through));
    VolumeRemoval removal = new VolumeRemoval(storages, _ -> Optional.empty());
    removal.check(volume, force);
    removal.remove(volume, Progress.SILENT);
  }

  /** Runs the commands when the first line with this text is logged. */
  private Progress at(String text, ThrowingCallable... commands) {
    return new Progress() {
      @Override
      public void line(String line) {
        if (line.contains(text) && answers.isEmpty()) {
          for (ThrowingCallable command : commands) {
            answers.add(catchThrowable(command));
          }
        }
      }

      @Override
      public void warn(String line) {}
    };
  }

  private void move(long bytesPerSecond, Progress progress) throws Exception {

    DiskOperations.Move move =
        new DiskOperations.Move(VM, "scsi0", NAS, Optional.empty(), true, bytesPerSecond);
    node.guests.disks().move(move, Optional.empty(), progress);
  }

  private void assertAllRefused(int commands) {
    assertThat(answers)
        .hasSize(commands)
        .allSatisfy(answer -> assertThat(answer).hasMessageContaining("is in use by"));
  }

  @Test
  void theCopyOfAMoveCannotBeFreedAttachedOrCopied() throws Exception {
    node.create(OTHER, Map.of());
    ConfigChange attach = ConfigChange.set(Map.of("scsi1", COPY.toString()));
    ConfigChange list = ConfigChange.set(Map.of("unused0", COPY.toString()));

    move(
        0,
        at(
            "copying",
            () -> free("node1", COPY, true),
            () -> free("node2", COPY, true),
            () -> free("node2", VolumeId.parse("twin:" + COPY.name()), false),
            () -> node.guests.changes().set(OTHER, attach, Progress.SILENT),
            () -> node.guests.changes().set(OTHER, list, Progress.SILENT),
            () ->
                node.guests
                    .imports()
                    .copy(COPY, VolumeId.parse("store:vm-101-x"), Progress.SILENT)));

    assertAllRefused(6);
    assertThat(Files.readString(copy()).substring(0, 8)).isEqualTo("datadata");
    assertThat(original()).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMoveWhoseCopyIsRemovedWithRmKeepsTheOriginal(boolean replaced) throws Exception {
    Progress remover =
        at(
            " %",
            () -> {
              Files.delete(copy());
              if (replaced) {
                Files.write(copy(), new byte[1 << 20]);
              }
            });

    assertThatThrownBy(() -> move(SLOW, remover)).hasMessageContaining("removed or replaced");

    assertThat(node.guests.config(VM).get("scsi0").orElseThrow()).startsWith("store:");
    assertThat(original()).hasSize(8 << 20);
    assertThat(Files.exists(copy())).as("another's file is not freed").isEqualTo(replaced);
  }

  @Test
  void aGuestIsNotCreatedWithADiskThatWasReplacedAfterItWasWritten() throws Exception {
    Path first = dir.resolve("nas/images/101/vm-101-disk-0.raw");
    Progress remover =
        at(
            "scsi1: allocated",
            () -> {
              Path other = Files.write(dir.resolve("nas/other"), new byte[1 << 20]);
              Files.delete(first);
              Files.move(other, first);
            });
    Map<String, String> disks = Map.of("scsi0", "nas:0.001", "scsi1", "nas:0.001");

    assertThatThrownBy(() -> node.guests.creation().create(OTHER, disks, remover))
        .hasMessageContaining("'nas:101/vm-101-disk-0.raw' was removed or replaced");

    assertThat(node.file(OTHER)).doesNotExist();
  }

  /** The same node, which runs a command before it writes the first configuration with a text. */
  private StoppedGuests beforeWriting(String text, ThrowingCallable command) throws IOException {
    return new StoppedGuests(
        dir,
        (nodes, self) ->
            new VmConfigStore(nodes, self) {
              @Override
              public void write(VmId vmid, VmConfig config) throws IOException {
                at(text, command).line(config.text());
                super.write(vmid, config);
              }
            });
  }

  @Test
  void aDiskCannotBeFreedWhileItIsReassigned() throws Exception {
    node.create(OTHER, Map.of());
    VolumeId given = VolumeId.parse("store:101/vm-101-disk-0.raw");

    beforeWriting(given.name(), () -> free("node1", given, true))
        .guests
        .disks()
        .give(
            new DriveSlot(VM, "scsi0", Optional.empty()),
            new DriveSlot(OTHER, "scsi0", Optional.empty()),
            Progress.SILENT);

    assertAllRefused(1);
  }

  @Test
  void aDiskCannotBeFreedWhileItsGuestBecomesATemplate() throws Exception {
    VolumeId base = VolumeId.parse("store:100/base-100-disk-0.raw");

    beforeWriting(base.name(), () -> free("node1", base, true))
        .guests
        .clones()
        .template(VM, Progress.SILENT);

    assertAllRefused(1);
  }

  @Test
  void aVolumeThatIsFreedAtThatMomentIsNotAttached() throws Exception {
    Files.createDirectories(copy().getParent());
    Files.write(copy(), new byte[512]);
    ConfigChange attach = ConfigChange.set(Map.of("scsi1", COPY.toString()));
    StoppedGuests racing = beforeWriting(COPY.toString(), () -> Files.delete(copy()));
    define();

    assertThatThrownBy(() -> racing.guests.changes().set(VM, attach, Progress.SILENT))
        .hasMessageContaining(COPY.toString());

    assertThat(answers).containsOnlyNulls();
    assertThat(node.guests.config(VM).get("scsi1")).isEmpty();
  }

  @Test
  void aStorageIsNotRemovedWhileACopyIsWrittenToIt() throws Exception {
    Tree tree = new Tree(dir.resolve("pve"), Tree.LIMIT);
    StorageFile file = new StorageFile(tree, (_, edit) -> edit.call(), _ -> {});
    StorageEditor editor = new StorageEditor(node.runtime().storages, file, (_, sent, _) -> sent);

    try (tree) {
      move(0, at("copying", () -> editor.remove(NAS)));
    }

    assertAllRefused(1);
  }

  /** Leaves what a daemon leaves that dies during a copy. */
  private void abandonACopy() throws Exception {
    try (NewDisks disks = node.guests.volumes.newDisksFactory.of(VM)) {
      var made =
          disks.create(claim ->
              node.runtime()
                  .storages
                  .allocate(NAS, VM, DiskFormat.RAW, new DiskSize(1 << 20), claim));
    }
  }

  @Test
  void anIncompleteCopyIsInUseUntilItsOperationIsRecovered() throws Exception {
    abandonACopy();

    node.guests.disks().rescan(Optional.of(VM), _ -> true, false, Progress.SILENT);
    assertThat(node.guests.config(VM).get("unused0")).isEmpty();
    assertThatThrownBy(() -> free("node2", COPY, true)).hasMessageContaining("is in use by");

    for (Operation record : node.runtime().journal.list(Allocation.KIND)) {
      var unused = node.guests.recovery().allocations().recover(record, Progress.SILENT);
    }

    assertThat(copy()).doesNotExist();
    assertNameIsFree();
  }

  @Test
  void aStorageThatHasFailedDuringACopyCanBeRemoved() throws Exception {
    abandonACopy();
    Path cfg = dir.resolve("pve/storage.cfg");
    Files.writeString(
        cfg, Files.readString(cfg).replace("dir: nas\n", "dir: nas\n\tis_mountpoint 1\n"));
    Operation record = node.runtime().journal.list(Allocation.KIND).getFirst();
    assertThatThrownBy(() -> node.guests.recovery().allocations().recover(record, Progress.SILENT))
        .hasMessageContaining("nothing is mounted");

    try (Tree tree = new Tree(dir.resolve("pve"), Tree.LIMIT)) {
      StorageFile file = new StorageFile(tree, (_, edit) -> edit.call(), _ -> {});
      new StorageEditor(node.runtime().storages, file, (_, sent, _) -> sent).remove(NAS);
    }

    assertThat(cfg).content().doesNotContain("dir: nas");
  }

  private void assertNameIsFree() throws Exception {
    Files.createDirectories(copy().getParent());
    Files.write(copy(), new byte[512]);
    free("node2", COPY, false);
    assertThat(copy()).doesNotExist();
  }

  @Test
  void aReservationEndsWithItsJournalRecord() throws Exception {
    abandonACopy();
    Journal journal = node.runtime().journal;
    VolumeReservations reservations = node.runtime().storages.reservations();

    reservations.sweep(journal::mayHave);
    assertThatThrownBy(() -> free("node2", COPY, true)).hasMessageContaining("is in use by");

    journal.remove(Allocation.KIND, journal.list(Allocation.KIND).getFirst().subject());
    reservations.sweep(journal::mayHave);
    assertNameIsFree();
  }

  @Test
  void theVolumeOfAnOfflineNodeIsFreedOnlyByForce() throws Exception {
    abandonACopy();
    Files.writeString(
        dir.resolve("pve/.members"),
        """
        {"cluster": {"quorate": 1}, "nodelist": {"node1": {"online": 0}, "node2": {"online": 1}}}
        """);

    assertThatThrownBy(() -> free("node2", COPY, false)).hasMessageContaining("which is offline");
    free("node2", COPY, true);

    assertThat(copy()).doesNotExist();
  }

  @Test
  void aRemovalChecksAgainWhenItsTaskRuns() throws Exception {
    Files.createDirectories(copy().getParent());
    Files.write(copy(), new byte[512]);
    Storages storages = new Storages(dir.resolve("pve/storage.cfg"), new NodeName("node2"));
    VolumeRemoval late = new VolumeRemoval(storages, _ -> Optional.empty());
    late.check(COPY, false);
    free("node1", COPY, false);

    move(0, at("copying", () -> late.remove(COPY, Progress.SILENT)));

    assertAllRefused(1);
  }

  @Test
  void aGuestIsNotDestroyedWithAVolumeThatIsBeingWritten() throws Exception {
    abandonACopy();

    assertThatThrownBy(() ->
            node.guests.lifecycle.guestRemoval.destroy(
                VM, true, true, false, () -> {}, Progress.SILENT))
        .hasMessageContaining("is in use by");

    assertThat(original()).exists();
    assertThat(copy()).exists();
  }

  @Test
  void theProtectionEndsWithAFailedOperation() throws Exception {
    assertThatThrownBy(() -> move(0, at("copying", () -> Files.delete(copy()))))
        .isInstanceOf(IOException.class);

    assertNameIsFree();
  }
}
