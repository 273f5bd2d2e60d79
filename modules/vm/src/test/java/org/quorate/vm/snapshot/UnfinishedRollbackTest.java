package org.quorate.vm.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.vm.GuestDiskContent.assertHolds;
import static org.quorate.vm.GuestDiskContent.write;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.guest.StartOptions;
import org.quorate.guest.clone.GuestClones;
import org.quorate.guest.recovery.Restarts;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.testing.Suite;
import org.quorate.vm.StoppedGuests;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.recovery.NextDaemon;
import org.quorate.vm.volume.ConfiguredDisks;

/** A rollback that fails or is interrupted keeps the lock and the state before it. */
class UnfinishedRollbackTest {
  private static final VmId VM = new VmId(900_140);
  private static final String QCOW2 = "store:0.01,format=qcow2";
  private static final String RAW = "sharing:0.01";
  private static final String RANGE = "0 64k";
  private static final String SAFETY = "before.rollback";
  private static final String RETRY_SAFETY = "before.retry";
  private static final int THEN = 1;
  private static final int NOW = 2;

  @TempDir Path dir;
  private StoppedGuests node;
  private List<VolumeId> volumes;

  /** Set by tests: runs once, after a configuration with a lock was written. */
  private Uninterruptible.Action afterLocking = () -> {};

  private VmConfigStore store(Path nodes, NodeName name) {
    return new VmConfigStore(nodes, name) {
      @Override
      public void write(VmId vmid, VmConfig config) throws IOException {
        super.write(vmid, config);
        if (config.get("lock").isPresent()) {
          Uninterruptible.Action once = afterLocking;
          afterLocking = () -> {};
          try {
            once.run();
          } catch (InterruptedException stopped) {
            throw new IOException(stopped);
          }
        }
      }
    };
  }

  /** Two disks that held THEN at snapshot 'first' and hold NOW. */
  private void guest(String firstDisk) throws Exception {
    node = new StoppedGuests(dir, this::store);
    node.create(VM, Map.of("memory", "16", "scsi0", firstDisk, "scsi1", RAW));
    volumes = List.copyOf(DiskSnapshots.disks(config().values()).values());
    fill(THEN);
    node.guests.snapshots().take(VM, "first", "", Progress.SILENT);
    fill(NOW);
  }

  @AfterEach
  void nothingIsLeftRunning() throws Exception {
    node.guests.driver().stop(VM, true, Progress.SILENT);
  }

  private VmConfig config() throws Exception {
    return node.guests.config(VM);
  }

  private Path file(int disk) throws Exception {
    return node.wiring().runtime.storages.path(volumes.get(disk));
  }

  private VolumeSnapshots snapshots(int disk) throws Exception {
    return node.wiring().runtime.storages.snapshots(volumes.get(disk)).orElseThrow();
  }

  private void fill(int pattern) throws Exception {
    write(file(0), pattern, RANGE);
    write(file(1), pattern, RANGE);
  }

  private void assertEndedAt(int pattern) throws Exception {
    for (int disk = 0; disk < 2; disk++) {
      assertHolds(file(disk), pattern, RANGE);
      assertThat(snapshots(disk).has(SAFETY) || snapshots(disk).has(RETRY_SAFETY)).isFalse();
    }
    assertThat(config().text()).doesNotContain("lock:", "snapstate: rollback");
  }

  private void rollback() throws Exception {
    node.guests.snapshots().rollback(VM, "first", Progress.SILENT);
  }

  private void mark(String snapshot, String state) throws Exception {
    SortedMap<String, String> values = new TreeMap<>(config().snapshot(snapshot).orElseThrow());
    values.put("snapstate", state);
    node.wiring().runtime.store.write(VM, config().withSnapshot(snapshot, values, ""));
  }

  private void markBegun() throws Exception {
    mark("first", "rollback");
    node.wiring().runtime.store.write(VM, config().with("lock", "rollback"));
  }

  /** Creates the state that a daemon leaves when it is killed between the two disks. */
  private void killedHalfWay() throws Exception {
    markBegun();
    snapshots(0).take(SAFETY);
    snapshots(1).take(SAFETY);
    snapshots(0).rollback("first");
  }

  private void nextDaemon() throws Exception {
    assertThat(config().get("lock")).isPresent();
    NextDaemon.recoverOnce(node.wiring().recovery(), (vmid, what) -> {});
  }

  /** A directory in the place of its temporary file fails every rollback of the second disk. */
  private Path blockSecondDisk() throws Exception {
    return Files.createDirectory(file(1).resolveSibling("." + file(1).getFileName()));
  }

  private void unlock() throws Exception {
    node.wiring().runtime.store.write(VM, config().without("lock"));
  }

  @ParameterizedTest
  @ValueSource(strings = {QCOW2, RAW})
  void whenBothDirectionsFailTheGuestStaysLockedUntilARetryEnds(String disk) throws Exception {
    guest(disk);
    Path obstacle = blockSecondDisk();
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(this::rollback).hasMessageContaining("qm rollback 900140 first");
      assertThat(config().get("lock")).contains("rollback");
      assertThat(snapshots(0).has(SAFETY) && snapshots(1).has(SAFETY)).isTrue();
    }
    Files.move(obstacle, dir.resolve("obstacle"));
    rollback();
    assertEndedAt(THEN);
  }

  @ParameterizedTest
  @ValueSource(strings = {QCOW2, RAW})
  void aResumedRollbackThatFailsReturnsToTheStateBeforeTheFirstAttempt(String disk)
      throws Exception {
    guest(disk);
    killedHalfWay();
    damageSecondSnapshot();

    nextDaemon();

    assertEndedAt(NOW);
  }

  /** It is there, and cannot be read. */
  private void damageSecondSnapshot() throws Exception {
    Path snapshot = file(1).resolveSibling("snap_" + file(1).getFileName());
    snapshot = Path.of(snapshot.toString().replace(".raw", "_first.raw"));
    Files.delete(snapshot);
    Files.createDirectory(snapshot);
  }

  @ParameterizedTest
  @ValueSource(ints = {THEN, NOW})
  void aResumedRollbackThatMayHaveCompletedStaysLockedIfItFails(int pattern) throws Exception {
    guest(RAW);
    markBegun();
    fill(pattern);
    Path obstacle = blockSecondDisk();
    assertThatThrownBy(this::rollback).hasMessageContaining("may be a mix");
    Files.move(obstacle, dir.resolve("obstacle"));
    damageSecondSnapshot();

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(this::rollback).isInstanceOf(IOException.class);
      assertThat(config().get("lock")).contains("rollback");
      assertHolds(file(0), pattern, RANGE);
    }
  }

  @Tag(Suite.STORAGE)
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGuestRunsAgainAfterAFailedRollbackUnlessItsDisksAreMixed(boolean mixed) throws Exception {
    guest(QCOW2);
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    if (mixed) {
      blockSecondDisk();
    } else {
      VolumeSnapshots second = snapshots(1);
      afterLocking = () -> second.delete("first");
    }
    assertThatThrownBy(this::rollback).isInstanceOf(IOException.class);
    assertThat(
            new Restarts(
                    node.runtime().journal, List.of(node.guests.driver()), node.guests.ownership())
                .recover())
        .isTrue();
    assertThat(node.guests.driver().running(VM)).isEqualTo(!mixed);
  }

  @Test
  void neitherUnlockingNorSkippingTheLockStartsAMix() throws Exception {
    guest(QCOW2);
    killedHalfWay();
    assertThatThrownBy(() ->
            node.guests
                .driver()
                .start(VM, StartOptions.DEFAULT.withIgnoreLock(true), Progress.SILENT))
        .hasMessageContaining("may be a mix");
    unlock();
    assertThatThrownBy(() -> node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT))
        .hasMessageContaining("may be a mix");
    assertThatThrownBy(() -> node.guests.snapshots().take(VM, "mix", "", Progress.SILENT))
        .hasMessageContaining("may be a mix");
    assertThatThrownBy(() -> node.guests.snapshots().delete(VM, "first", false, Progress.SILENT))
        .hasMessageContaining("may be a mix");
    rollback();
    assertEndedAt(THEN);
  }

  @Test
  void aRollbackIsAbandonedOnlyByUnlockingAndForce() throws Exception {
    guest(QCOW2);
    killedHalfWay();
    assertThatThrownBy(() -> node.guests.snapshots().delete(VM, "first", true, Progress.SILENT))
        .isInstanceOf(Refused.class);
    unlock();
    node.guests.snapshots().delete(VM, "first", true, Progress.SILENT);
    assertThat(config().snapshots()).isEmpty();
    assertThat(snapshots(0).has(SAFETY)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete", "lost"})
  void anotherIncompleteSnapshotDoesNotHideTheRollback(String state) throws Exception {
    guest(QCOW2);
    node.guests.snapshots().take(VM, "aa", "", Progress.SILENT);
    mark("aa", state);
    VmConfig before = config();
    // The incomplete one comes first, by its name and in the file.
    node.wiring()
        .runtime
        .store
        .write(
            VM,
            before
                .withoutSnapshot("first")
                .withSnapshot("first", before.snapshot("first").orElseThrow(), ""));
    killedHalfWay();
    nextDaemon();
    assertEndedAt(THEN);
  }

  @Test
  void anotherIncompleteSnapshotDoesNotHideAnInterruptedOne() throws Exception {
    guest(QCOW2);
    mark("first", "delete");
    node.guests.snapshots().take(VM, "half", "", Progress.SILENT);
    mark("half", "prepare");
    node.wiring().runtime.store.write(VM, config().with("lock", "snapshot"));
    nextDaemon();
    assertThat(config().snapshots()).containsExactly("first");
    assertThat(snapshots(0).has("half")).isFalse();
  }

  @Test
  void aSnapshotThatFailsOnTheSecondDiskIsDeletedFromTheFirst() throws Exception {
    guest(QCOW2);
    String before = config().text();
    Files.delete(file(1));
    assertThatThrownBy(() -> node.guests.snapshots().take(VM, "half", "", Progress.SILENT))
        .hasStackTraceContaining("ReflinkSnapshots.take");
    assertThat(snapshots(0).has("half")).isFalse();
    assertThat(config().text()).isEqualTo(before);
  }

  @Test
  void aSafetySnapshotThatCannotBeDeletedIsLeftToTheRecovery() throws Exception {
    guest(RAW);
    Path obstacle = file(1).resolveSibling("snap_vm-900140-disk-1_" + SAFETY + ".raw/obstacle");
    afterLocking = () -> Files.createDirectories(obstacle);
    rollback();
    assertThat(snapshots(1).has(SAFETY)).isTrue();

    Files.delete(obstacle);
    NextDaemon.recoverOnce(node.wiring().recovery(), (_, _) -> {});

    assertEndedAt(THEN);
    assertThat(node.runtime().journal.pending()).isEmpty();
  }

  @Test
  void aFailedSnapshotThatCannotBeDeletedStaysListed() throws Exception {
    guest(RAW);
    Path obstacle = file(1).resolveSibling("snap_vm-900140-disk-1_half.raw/obstacle");
    afterLocking = () -> Files.createDirectories(obstacle);
    assertThatThrownBy(() -> node.guests.snapshots().take(VM, "half", "", Progress.SILENT))
        .isInstanceOf(IOException.class);
    assertThat(snapshots(0).has("half")).isFalse();
    assertThat(config().text()).contains("[half]", "snapstate: delete").doesNotContain("lock:");

    Files.delete(obstacle);
    node.guests.snapshots().delete(VM, "half", false, Progress.SILENT);
    assertThat(config().snapshots()).containsExactly("first");
    assertThat(snapshots(1).has("half")).isFalse();
  }

  @Test
  @Tag(Suite.STORAGE)
  void aRollbackIsRecordedBeforeItStopsTheGuest() throws Exception {
    guest(QCOW2);
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    afterLocking =
        () -> {
          throw new AssertionError("killed");
        };
    assertThatThrownBy(this::rollback).hasMessage("killed");
    assertThat(node.guests.driver().running(VM)).isTrue();

    nextDaemon();
    assertEndedAt(THEN);
  }

  @Test
  void safetySnapshotsThatWereBeingDeletedAreNoWayBack() throws Exception {
    guest(QCOW2);
    killedHalfWay();
    snapshots(1).rollback("first");
    snapshots(0).delete(SAFETY);
    blockSecondDisk();
    assertThatThrownBy(this::rollback).hasMessageContaining("may be a mix");
    try (var safety = snapshots(1).open(RETRY_SAFETY).orElseThrow()) {
      assertHolds(Path.of(safety.address()), THEN, RANGE);
    }
  }

  @Test
  void aLostSnapshotCanOnlyBeDeleted() throws Exception {
    guest(QCOW2);
    mark("first", "lost");
    snapshots(0).delete("first");
    assertThatThrownBy(this::rollback).hasMessageContaining("lost in a failover");
    assertThatThrownBy(this::cloneFirst).hasMessageContaining("lost in a failover");
    node.guests.snapshots().delete(VM, "first", false, Progress.SILENT);
    assertThat(config().snapshots()).isEmpty();
  }

  private VmId cloneFirst() throws Exception {
    VmId clone = new VmId(900_141);
    GuestClones.Request request =
        new GuestClones.Request(
            clone,
            Optional.empty(),
            Optional.empty(),
            Optional.of("first"),
            Optional.empty(),
            Optional.empty(),
            true);
    node.guests.clones().clone(VM, request, Progress.SILENT);
    return clone;
  }

  @Test
  void aSnapshotOfRawAndQcow2DisksIsCloned() throws Exception {
    guest(QCOW2);
    for (VolumeId disk : DiskSnapshots.disks(node.guests.config(cloneFirst()).values()).values()) {
      assertHolds(node.wiring().runtime.storages.path(disk), THEN, RANGE);
    }
  }

  @Test
  void aCloneHasTheSizeOfItsSnapshot() throws Exception {
    guest(QCOW2);
    node.guests.snapshots().delete(VM, "first", false, Progress.SILENT);
    node.guests.snapshots().take(VM, "an-earlier-one", "", Progress.SILENT);
    node.guests.disks().resize(VM, "scsi0", "+1M", Optional.empty(), false, Progress.SILENT);
    node.guests.snapshots().take(VM, "first", "", Progress.SILENT);
    node.guests.disks().resize(VM, "scsi0", "+8M", Optional.empty(), false, Progress.SILENT);
    fill(THEN);
    VmConfig clone = node.guests.config(cloneFirst());
    assertThat(clone.get("scsi0").orElseThrow()).endsWith("size=12M");
    assertHolds(
        node.wiring().runtime.storages.path(ConfiguredDisks.volume(clone, "scsi0")), NOW, RANGE);
  }

  @Test
  void aSnapshotThatIsLargerThanItsFileIsNotClonedInPart() throws Exception {
    guest(QCOW2);
    node.guests.snapshots().delete(VM, "first", false, Progress.SILENT);
    node.guests.snapshots().take(VM, "small", "", Progress.SILENT);
    node.guests.disks().resize(VM, "scsi0", "+8M", Optional.empty(), false, Progress.SILENT);
    node.guests.snapshots().take(VM, "first", "", Progress.SILENT);
    node.guests.snapshots().rollback(VM, "small", Progress.SILENT);
    assertThatThrownBy(this::cloneFirst).hasMessageContaining("Enlarge it to 19M");
  }
}
