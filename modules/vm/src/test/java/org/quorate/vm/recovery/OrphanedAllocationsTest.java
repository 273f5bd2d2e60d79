package org.quorate.vm.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.guest.disk.DriveSlot;
import org.quorate.guest.disk.ReassignmentRecord;
import org.quorate.guest.volume.Allocation;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Operation;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.NameClaim;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.usage.PreallocatedDisks;
import org.quorate.tree.Tree;
import org.quorate.vm.StoppedGuests;
import org.quorate.vm.WiredVms;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.volume.NewDisks;

/** An allocation that looks unfinished but has an owner is kept. */
class OrphanedAllocationsTest {
  private static final VmId VM = new VmId(900_130);
  private static final VmId NEW = new VmId(900_131);
  private static final VolumeId DISK = VolumeId.parse("store:900131/vm-900131-disk-0.raw");

  @TempDir Path dir;
  private StoppedGuests node;
  private WiredVms wiring;
  private final List<String> told = new ArrayList<>();

  /** Creates the record and the disk of a clone whose daemon died. */
  @BeforeEach
  void aCloneThatWasBegun() throws Exception {
    node = new StoppedGuests(dir);
    wiring = node.wiring();
    node.create(VM, Map.of("scsi0", "store:0.01"));
    node.create(NEW, Map.of("scsi0", "store:0.01"));
    wiring.runtime.journal.write(new Allocation(true, NEW, VM, List.of(DISK)).toOperation("one"));
  }

  private void look() throws Exception {
    Progress log =
        new Progress() {
          @Override
          public void line(String text) {
            told.add(text);
          }

          @Override
          public void warn(String text) {
            told.add(text);
          }
        };
    for (Operation operation : wiring.runtime.journal.list(Allocation.KIND)) {
      var unused = wiring.recovery().allocations().recover(operation, log);
    }
  }

  private boolean isThere() {
    return Files.exists(dir.resolve("store/images/900131/vm-900131-disk-0.raw"));
  }

  @Test
  void aGuestWhoseConfigurationIsWrittenIsWhole() throws Exception {
    VmConfig before = node.guests.config(NEW);
    look();
    assertThat(node.guests.config(NEW).text()).isEqualTo(before.text());
    assertThat(isThere()).isTrue();
    assertThat(told).isEmpty();
    assertThat(wiring.runtime.journal.list(Allocation.KIND)).isEmpty();
  }

  @Test
  void aDiskThatAnotherGuestNamesStays() throws Exception {
    wiring.runtime.store.write(NEW, VmConfig.empty().with("lock", "clone"));
    wiring.runtime.store.write(VM, node.guests.config(VM).with("scsi1", DISK + ",size=11M"));
    look();
    assertThat(isThere()).isTrue();
    assertThat(told).containsExactly("the incomplete VM 900131 was removed");
    assertThat(node.guests.configs().everywhere()).containsOnlyKeys(VM);
  }

  @Test
  void aDiskThatAnInterruptedReassignmentDetachedStays() throws Exception {
    VmConfig config = node.guests.config(NEW);
    String value = config.get("scsi0").orElseThrow();
    wiring.runtime.journal.write(
        new ReassignmentRecord(NEW, "scsi0", VM, "scsi1", value, List.of()).toOperation());
    wiring.runtime.store.write(NEW, config.without("scsi0"));
    look();
    assertThat(isThere()).isTrue();

    wiring.runtime.store.write(NEW, config);
    wiring.runtime.journal.remove(ReassignmentRecord.KIND, NEW + ".scsi0");
    look();
    assertThat(isThere()).isTrue();
    assertThat(wiring.runtime.journal.list(Allocation.KIND)).isEmpty();
  }

  @Test
  void aDiskStaysWhileTheRecordOfAReassignmentIsUnreadable() throws Exception {
    VmConfig config = node.guests.config(NEW);
    String value = config.get("scsi0").orElseThrow();
    wiring.runtime.journal.write(
        new ReassignmentRecord(NEW, "scsi0", VM, "scsi1", value, List.of()).toOperation());
    wiring.runtime.store.write(NEW, config.without("scsi0"));
    Path record;
    try (Stream<Path> files = Files.walk(dir)) {
      record =
          files.filter(file -> file.toString().endsWith(".scsi0.json")).findAny().orElseThrow();
    }
    Files.writeString(record, "{\"kind");
    Throwable refusal = catchThrowable(this::look);
    assertThat(isThere()).isTrue();
    assertThat(refusal).hasMessageContaining(record.toString());
    Files.delete(record);
    look();
    assertThat(isThere()).isFalse();
  }

  @Test
  void whatSomebodyIsMakingIsLeftAlone() throws Exception {
    wiring.runtime.store.delete(NEW);
    wiring.runtime.journal.remove(Allocation.KIND, "one");
    NewDisks made = wiring.volumes.newDisksFactory.ofNew(NEW, "clone", VM);
    wiring.runtime.storages.free(DISK);
    made.create(this::createDisk);
    Thread other = Thread.ofPlatform().start(this::lookQuietly);
    other.join();
    assertThat(isThere()).isTrue();
    assertThat(node.guests.config(NEW).get("lock")).isEqualTo(Optional.of("clone"));
    made.undo();
    assertThat(isThere()).isFalse();
    assertThat(node.guests.configs().everywhere()).containsOnlyKeys(VM);
    assertThat(wiring.runtime.journal.list(Allocation.KIND)).isEmpty();
  }

  private Volume createDisk(NameClaim claim) throws IOException, InterruptedException {
    return wiring.runtime.storages.create(
        DISK.storage(), NEW, "vm-900131-disk-0", DiskFormat.RAW, DiskSize.parse("1M"), claim);
  }

  @Test
  void aNameThatWasTakenBeforeOrAfterItsClaimIsNotFreed() throws Exception {
    wiring.runtime.store.write(NEW, VmConfig.empty());
    look();
    NameClaim rival = _ -> Uninterruptible.get(() -> createDisk(NameClaim.ANY)).id().equals(DISK);
    try (NewDisks made = wiring.volumes.newDisksFactory.of(NEW)) {
      assertThatThrownBy(
              () -> made.create(claim -> createDisk(id -> claim.claim(id) && rival.claim(id))))
          .isInstanceOf(FileAlreadyExistsException.class);
      assertThatThrownBy(() -> made.create(this::createDisk))
          .isInstanceOf(FileAlreadyExistsException.class);
    }
    look();
    assertThat(isThere()).isTrue();
  }

  @Test
  void aDiskThatAUserAllocatedUnderTheRecordedNameStays() throws Exception {
    wiring.runtime.store.write(NEW, VmConfig.empty().with("lock", "clone"));
    preallocate();
    look();
    assertThat(isThere()).isTrue();
    assertThat(wiring.runtime.journal.list(Allocation.KIND)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFailedCreationFreesWhatHasItsNameUnlessAUserAllocatedIt(boolean byUser) throws Exception {
    wiring.runtime.store.write(NEW, VmConfig.empty());
    if (byUser) {
      preallocate();
    }
    try (NewDisks made = wiring.volumes.newDisksFactory.of(NEW)) {
      assertThatThrownBy(() ->
              made.create(claim -> {
                claim.claim(DISK);
                throw new IOException("timed out");
              }))
          .hasMessage("timed out");
      made.undo();
    }
    assertThat(isThere()).isEqualTo(byUser);
  }

  /** The target's directory is reached through the source's, which goes with its last disk. */
  @Test
  void aReassignmentThatFailsAfterTheRenameIsLeftToTheRecovery() throws Exception {
    Path images = dir.resolve("store/images");
    Files.move(images.resolve("900131"), images.resolve("moved"));
    Files.createSymbolicLink(images.resolve("900131"), Path.of("900130/../moved"));
    DriveSlot from = new DriveSlot(VM, "scsi0", Optional.empty());
    DriveSlot to = new DriveSlot(NEW, "scsi1", Optional.empty());
    assertThatThrownBy(() -> node.guests.disks().give(from, to, Progress.SILENT))
        .isInstanceOf(IOException.class);
    assertThat(images.resolve("moved/vm-900131-disk-1.raw")).exists();
    assertThat(node.guests.config(VM).get("scsi0")).isEmpty();
    assertThat(wiring.runtime.journal.list(ReassignmentRecord.KIND))
        .flatMap(Operation::allocated)
        .containsExactly("store:900131/vm-900131-disk-1.raw");
  }

  private void preallocate() {
    Tree tree = new Tree(wiring.runtime.settings.nodes().getParent(), Tree.LIMIT);
    new PreallocatedDisks(tree, (_, edit) -> edit.call())
        .add(NEW, DISK, UserId.parse("root@pam"), new NodeName("node1"));
  }

  private void lookQuietly() {
    try {
      look();
    } catch (Exception failed) {
      throw new IllegalStateException(failed);
    }
  }
}
