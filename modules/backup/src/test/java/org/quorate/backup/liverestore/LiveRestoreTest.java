package org.quorate.backup.liverestore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.backup.liverestore.RestoringNode.MIB;
import static org.quorate.backup.liverestore.RestoringNode.PLAIN;
import static org.quorate.backup.liverestore.RestoringNode.VM;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.backup.BackupOptions;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.StoredBackup;
import org.quorate.datastore.Sync;
import org.quorate.datastore.format.ChunkIndex;
import org.quorate.guest.BackupLog;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.recovery.VmOperationKinds;
import org.quorate.linux.process.OperationGuard;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.storage.VolumeId;
import org.quorate.testing.Suite;
import org.quorate.vm.DiskWriter;
import org.quorate.vm.config.UnfinishedRestore;
import org.quorate.vm.recovery.NextDaemon;
import org.quorate.vm.recovery.VmRecovery;

/**
 * A VM runs and writes while it is restored, and whatever fails, its disks end up with the backup
 * and these writes.
 */
@Tag(Suite.DATASTORE)
@Timeout(600)
class LiveRestoreTest {
  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path dir;

  private RestoringNode node;

  @BeforeEach
  void aNode() throws Exception {
    node = new RestoringNode(dir);
  }

  @AfterEach
  void close() throws Exception {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aVmRunsThroughItsRestoreAndIsAnOrdinaryOneAfterwards(boolean restartsBeforeMerge)
      throws Exception {
    StoredBackup backup =
        node.backUp(
            """
            virtio0: store:100/vm-100-disk-0.raw,iothread=1,discard=on
            scsi0: store:100/vm-100-disk-1.qcow2,iothread=1,mbps=500
            sata0: other:100/vm-100-disk-2.qcow2,cache=unsafe
            """);
    node.restore(backup);
    List<VolumeId> old = node.volumes();
    node.begin(backup);
    node.start();
    node.guestWrites();
    assertThat(node.volumes()).containsAll(old);
    if (restartsBeforeMerge) {
      followUntil("copied 100 %");
      node.stop();
      Files.move(dir.resolve("ds"), dir.resolve("away"));
      node.start();
      Files.move(dir.resolve("away"), dir.resolve("ds"));
      node.guestWrites();
    }
    node.follow();
    assertThat(node.runState()).isEqualTo("running");
    node.guestWrites();
    node.guests
        .disks()
        .move(
            VM,
            "scsi0",
            new StorageId("other"),
            Optional.empty(),
            true,
            Optional.empty(),
            Progress.SILENT);
    VolumeId next =
        node.guests
            .backups()
            .take(
                VM,
                new BackupOptions(new StorageId("ds"), "", 0),
                LocalDateTime.of(2027, 1, 1, 0, 0),
                Progress.SILENT);
    node.requireRestored();
    node.restore(node.datastore.backup(next.backupId().orElseThrow()));
    node.requireRestored();
  }

  private void followUntil(String line) {
    assertThatThrownBy(() ->
            node.live()
                .follow(
                    VM,
                    new BackupLog() {
                      @Override
                      public void line(String text) {
                        if (text.startsWith(line)) {
                          throw new CancellationException();
                        }
                      }
                    }))
        .isInstanceOf(CancellationException.class);
  }

  @Test
  void writesDuringEveryStageAreKept() throws Exception {
    node.begin(node.backUp(PLAIN), 8 * MIB);
    node.start();
    node.write("virtio0", "write", 0, 4 * MIB, 0);
    DiskWriter writer =
        new DiskWriter(Path.of(node.wiring.runtime.runFiles.qmp(VM)), "virtio0/virtio-backend");
    node.follow();
    writer.requireAllIn(node.wiring.runtime.storages.path(node.volume("virtio0")));
  }

  @Test
  void readsWaitForTheNextDaemon() throws Exception {
    node.begin(node.backUp(PLAIN + "scsi0: store:100/vm-100-disk-1.raw,iothread=1\n"));
    node.start();
    node.restart();
    node.write("scsi0", "aio_write", 9 * MIB, 4096, 7);
    node.recover();
    assertThat(node.runState()).isEqualTo("running");
    node.requireRestored();
  }

  @Test
  void anotherNodeContinuesWhereTheFailedOneStopped() throws Exception {
    StoredBackup backup = node.backUp(PLAIN);
    node.begin(backup);
    node.start();
    node.guestWrites();
    followUntil("copied 66 %");
    VmRecovery former = node.guests.recovery();
    node.failOver();
    NextDaemon.recoverOnce(former, (_, _) -> {});
    assertThat(former.journal().list(LiveRestores.KIND)).isEmpty();
    assertThat(node.datastore.pins(backup.id())).hasSize(1);
    assertThat(node.guests.driver().startObstacles(VM)).isEmpty();
    node.start();
    node.guestWrites();
    assertThat(node.live().unfinished()).extracting(RestoreStatus::percent).containsExactly(66);
    Files.delete(node.chunk(backup, 0));
    node.recover();
    node.requireRestored();
  }

  @Test
  void aSlowRestoreYieldsToStartsStopsAndANewLimit() throws Exception {
    node.begin(node.backUp(PLAIN), 1024);
    FutureTask<Boolean> first =
        new FutureTask<>(() -> {
          node.follow();
          return true;
        });
    Thread.ofPlatform().daemon().start(first);
    for (int round = 0; round < 2; round++) {
      while (!first.isDone()
          && !Files.exists(Path.of(node.wiring.runtime.runFiles.restoreTarget(VM)))) {
        Thread.sleep(20);
      }
      node.start();
      node.guestWrites();
      node.stop();
    }
    node.live()
        .resume(
            VM,
            new LiveRestores.Resumption(Optional.empty(), OptionalLong.of(0), false),
            Progress.SILENT);
    assertThat(first.get()).isTrue();
    node.requireRestored();
  }

  @Test
  void aVanishedDatastoreIsReplacedByItsCopy() throws Exception {
    StoredBackup backup = node.backUp(PLAIN);
    Datastore copy = RestoringNode.addDatastore(dir, "copy");
    try (BackupWriter sameName = copy.begin()) {
      sameName.addBlob("qemu-server.conf.blob", "memory: 16\n".getBytes(StandardCharsets.UTF_8));
      sameName.commit(backup.id());
    }
    var copied = Sync.run(node.datastore, copy, _ -> true, false, _ -> {});
    node.begin(backup);
    Files.move(dir.resolve("ds"), dir.resolve("away"));
    assertThat(node.guests.driver().startObstacles(VM))
        .extracting(StartObstacle::kind)
        .containsExactly(StartObstacle.Kind.STORAGE);
    Files.move(dir.resolve("away"), dir.resolve("ds"));
    node.start();
    Files.move(dir.resolve("ds"), dir.resolve("away"));
    node.write("virtio0", "aio_write", 9 * MIB, 4096, 7);
    assertThatThrownBy(node::follow).hasMessageContaining("mounted");
    assertThat(node.live().status(VM).state()).isEqualTo("failed");
    node.live()
        .resume(
            VM,
            new LiveRestores.Resumption(
                Optional.of(new StorageId("copy")), OptionalLong.empty(), false),
            Progress.SILENT);
    Files.move(dir.resolve("away"), dir.resolve("ds"));
    node.recover();
    node.requireRestored();
  }

  @Test
  void aDamagedChunkStopsTheRestoreUntilItIsSkipped() throws Exception {
    StoredBackup backup = node.backUp(PLAIN);
    node.restore(backup);
    VolumeId old = node.volume("virtio0");
    Files.writeString(node.chunk(backup, 2), "damaged");
    Arrays.fill(node.expected("virtio0"), 8 * MIB, 12 * MIB, (byte) 0);
    node.begin(backup);
    node.start();
    node.write("virtio0", "write", 9 * MIB, 65_536, 7);
    assertThatThrownBy(node::follow)
        .hasMessageContainingAll("virtio0", "8388608", "--skip-damaged");
    assertThat(node.runState()).isEqualTo("running");
    BackupLog log = new BackupLog();
    node.live()
        .resume(VM, new LiveRestores.Resumption(Optional.empty(), OptionalLong.empty(), true), log);
    assertThat(log.warnings).anyMatch(line -> line.contains("4194304 bytes at byte 8388608"));
    node.requireContent();
    assertThat(node.volumes()).containsExactlyInAnyOrder(old, node.volume("virtio0"));
  }

  @Test
  void aLargeDiskStaysSparse() throws Exception {
    long bytes = 2L << 40;
    StoredBackup backup;
    try (BackupWriter writer = node.datastore.begin()) {
      writer.addBlob(
          "qemu-server.conf.blob",
          ("memory: 16\n" + PLAIN.replace("raw", "qcow2")).getBytes(StandardCharsets.UTF_8));
      ChunkIndex.Fixed index = new ChunkIndex.Fixed(bytes, ChunkIndex.CHUNK_BYTES);
      for (int chunk = 0; chunk < bytes / ChunkIndex.CHUNK_BYTES; chunk++) {
        index.set(chunk, writer.putZeros(ChunkIndex.CHUNK_BYTES));
      }
      writer.addIndex("drive-virtio0.img.fidx", index.build());
      backup =
          node.datastore.backup(
              writer.commit(new BackupId("vm", "100", Instant.parse("2026-12-19T18:00:00Z"))));
    }

    node.begin(backup);
    node.start();

    node.follow();

    assertThat(Files.size(node.wiring.runtime.storages.path(node.volume("virtio0"))))
        .isLessThan(MIB);
  }

  enum Victim {
    DAEMON,
    DAEMON_AND_QEMU,
    DAEMON_OF_STOPPED_VM
  }

  /** Restores are repeated until one passes no step before which a daemon has not died yet. */
  @ParameterizedTest
  @EnumSource
  void deathBeforeEachStepLosesNothing(Victim victim) throws Exception {
    Set<String> steps = new HashSet<>();
    for (int known = -1; known < steps.size(); ) {
      known = steps.size();
      node.begin(node.backUp(PLAIN.replace("raw", "qcow2")));
      node.start();
      node.guestWrites();
      if (victim == Victim.DAEMON_OF_STOPPED_VM) {
        node.stop();
      }
      while (diesAtNewStep(steps, node::follow)) {
        continueAfter(victim);
      }
      node.restart();
      node.recover();
      if (victim != Victim.DAEMON_OF_STOPPED_VM) {
        assertThat(node.runState()).isEqualTo("running");
        node.guestWrites();
      }
      node.requireRestored();
    }
    assertThat(steps)
        .anyMatch(step -> step.contains("commit"))
        .anyMatch(step -> step.contains("free"));
  }

  private void continueAfter(Victim victim) throws Exception {
    if (victim != Victim.DAEMON_OF_STOPPED_VM) {
      try {
        node.guests.machines().pause(VM, false, true);
        node.guestWrites();
      } catch (IOException refused) {
        assertThat(refused).hasMessageContaining("stays paused");
      }
    }
    node.restart();
    if (victim == Victim.DAEMON_AND_QEMU) {
      node.killQemu();
      node.start();
    } else {
      Optional<UnfinishedRestore> restore = UnfinishedRestore.of(node.guests.config(VM).values());
      RestoreSources sources = node.wiring.restoreSources;
      if (restore.isPresent()) { // the next attempt may die before it gets to this
        sources.serve(VM, restore.get().id(), sources.open(restore.get()).stored());
      }
      Scheduler idle = new Scheduler(InstantSource.system());
      idle.close();
      node.guests.recovery().start(idle, (_, _) -> {});
      node.wiring.runtime.journal.recoverNow(VmOperationKinds.REATTACH);
    }
  }

  @Test
  void deathDuringTheSetupLeavesTheOldVmOrTheNewOne() throws Exception {
    StoredBackup backup = node.backUp(PLAIN);
    node.restore(backup);
    Set<String> steps = new HashSet<>();
    while (diesAtNewStep(steps, () -> node.begin(backup))) {
      node.restart();
      node.recover();
      node.requireRestored();
    }
    assertThat(steps).anyMatch(step -> step.contains("overlayFor"));
  }

  private interface Work {
    void run() throws Exception;
  }

  /**
   * A step is a QMP command, a storage operation or a configuration change. After the death, all of
   * them fail.
   */
  private static boolean diesAtNewStep(Set<String> steps, Work work) throws Exception {
    AtomicBoolean dead = new AtomicBoolean();
    OperationGuard.Condition death =
        () -> {
          String step =
              StackWalker.getInstance()
                  .walk(frames ->
                      frames
                          .filter(frame ->
                              frame.getClassName().matches(".*(liverestore.*|Restores|BlockLayer)"))
                          .map(frame -> frame.getMethodName() + frame.getLineNumber())
                          .collect(Collectors.joining(" ")));
          if (dead.get() || steps.add(step)) {
            dead.set(true);
            throw new OperationGuard.Revoked("the daemon has died");
          }
          return false;
        };
    try (OperationGuard guard = OperationGuard.open(death)) {
      work.run();
    } catch (IOException failed) {
      if (!dead.get()) {
        throw failed;
      }
    }
    return dead.get();
  }
}
