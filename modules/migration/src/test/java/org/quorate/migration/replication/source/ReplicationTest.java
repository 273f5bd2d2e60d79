package org.quorate.migration.replication.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.Closeable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.blocks.changes.SyncPoint;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.migration.RealJobs;
import org.quorate.migration.ReplicatedGuest;
import org.quorate.migration.WiredMigration;
import org.quorate.migration.replication.Replica;
import org.quorate.migration.replication.SyncBase;
import org.quorate.migration.replication.job.ReplicationJobs;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.testing.Suite;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.qemu.RunFiles;

/** Real disks of running and stopped guests are replicated to another node. */
@Tag(Suite.STORAGE)
class ReplicationTest extends ReplicatedGuest {
  private static final int SLOW = 1 << 20;

  private final List<String> losses = new CopyOnWriteArrayList<>();

  private void withOwnDisks() throws Exception {
    source.replication().onDataLoss(losses::add);
    destination.replication().onDataLoss(losses::add);
    source.driver().stop(VM, false, Progress.SILENT);
    source
        .changes()
        .set(
            VM,
            ConfigChange.set(Map.of("scsi0", "own:0.1,format=qcow2", "virtio1", "own:0.02")),
            Progress.SILENT);
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
  }

  private void write(WiredMigration node, String pattern) throws Exception {
    for (String device : List.of("scsi0", "virtio1/virtio-backend")) {
      write(node, device, pattern);
    }
  }

  private void reads(NodeName node, String... patterns) throws Exception {
    for (String file : List.of("vm-100-disk-0.qcow2", "vm-100-disk-1.raw")) {
      Path disk = dir.resolve("own-" + node + "/images/100/" + file);
      reads(file.replaceFirst(".*\\.", ""), disk, patterns);
    }
  }

  @Test
  void aReplicaFollowsItsGuestAndTakesItsPlace() throws Exception {
    withOwnDisks();
    write(source, "-P 5 1M 1M");
    copy(source, NODE2, SLOW); // too slow for this test if empty blocks counted
    reads(NODE2, "-P 5 1M 1M", "-P 0 2M 18M");
    write(source, "-P 6 3M 64k");
    copy(source, NODE2);
    assertThat(bases(destination)).doesNotContain(SyncBase.NOTHING);
    reads(NODE2, "-P 5 1M 1M", "-P 6 3M 64k");

    // The bitmap in a qcow2 file outlives the guest's QEMU.
    write(source, "-P 7 4M 1M");
    source.driver().stop(VM, false, Progress.SILENT);
    copy(source, NODE2);
    assertThat(bases(destination).getFirst()).isNotEqualTo(SyncBase.NOTHING);
    reads(NODE2, "-P 7 4M 1M");
    copy(source, NODE2);
    assertThat(bases(destination)).containsExactly(SyncBase.REPLICA, SyncBase.REPLICA);

    // Node 1 fails after further writes.
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    write(source, "-P 8 4M 1M");
    source.driver().stop(VM, false, Progress.SILENT);
    giveToNode2();
    destination.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    reads(NODE2, "-P 5 1M 1M", "-P 7 4M 1M");
    assertThat(losses).hasSize(1);
    write(destination, "-P 9 5M 1M");
    copy(destination, NODE1);
    reads(NODE1, "-P 7 4M 1M", "-P 9 5M 1M");
    try (var files = Files.list(dir.resolve("own-node1/images/100"))) {
      assertThat(files.map(Path::getFileName).map(String::valueOf).sorted())
          .hasSize(4)
          .anyMatch(name -> name.matches("vm-100-conflict-[0-9]+-[0-9]+-disk-0.qcow2"));
    }
  }

  @Test
  void aCopyLetsOthersPassAndGoesOnWhereItWas() throws Exception {
    withOwnDisks();
    write(source, "-P 5 0 20M");
    copy(source, NODE2);
    write(source, "-P 6 0 12M");
    log.clear(); // the first copy may have reported progress too
    var slow = CompletableFuture.supplyAsync(this::slowly);
    await().atMost(LIMIT).until(() -> log.stream().anyMatch(line -> line.startsWith("scsi0: ")));
    write(source, "-P 7 1M 1M"); // the monitor is another operation on the guest
    assertThat(slow.get()).isEmpty();
    reads(NODE2, "-P 5 0 20M");
    assertThat(destination.replication().holding(VM).replica().phase())
        .isEqualTo(Replica.Phase.RESTING);
    copy(source, NODE2);
    assertThat(bases(destination)).containsExactly(SyncBase.REST, SyncBase.REST);
    reads(NODE2, "-P 6 0 1M", "-P 7 1M 1M", "-P 6 2M 10M", "-P 5 12M 8M");
    assertThat(source.machines().monitor(VM, "info block-jobs")).contains("No active jobs");
    destination.replication().removeHere(VM);
    assertThat(dir.resolve("own-node2/images")).isEmptyDirectory();
  }

  @Test
  void aGuestMovesToItsReplicaAndBackWithWhatChanged() throws Exception {
    withOwnDisks();
    write(source, "-P 5 0 20M");
    copy(source, NODE2);
    write(source, "-P 6 1M 1M");
    source.liveMigration().migrate(VM, NODE2, TERMS.withLocalDisks(), false, progress);
    await().atMost(LIMIT).until(() -> destination.config(VM).get("lock").isEmpty());
    assertThat(state(destination)).isEqualTo("running");
    write(destination, "-P 7 2M 1M");
    reads(NODE2, "-P 5 0 1M", "-P 6 1M 1M", "-P 7 2M 1M");

    destination.driver().stop(VM, false, Progress.SILENT);
    destination.offlineMigration().handOver(VM, NODE1, false, progress);
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    reads(NODE1, "-P 5 0 1M", "-P 6 1M 1M", "-P 7 2M 1M");
    copy(source, NODE2);
    assertThat(losses).isEmpty();
    assertThat(bases(destination)).startsWith(SyncBase.REPLICA);
    try (var files = Files.list(dir.resolve("own-node2/images/100"))) {
      assertThat(files).hasSize(2);
    }
  }

  @Test
  void aStoppedGuestTakesItsDisksAlong() throws Exception {
    withOwnDisks();
    write(source, "-P 5 1M 1M");
    source.driver().stop(VM, false, Progress.SILENT);
    source.offlineMigration().migrate(VM, NODE2, TERMS, false, progress);
    assertThat(dir.resolve("own-node1/images")).isEmptyDirectory();
    reads(NODE2, "-P 5 1M 1M", "-P 0 2M 18M");
    destination.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    assertThat(losses).isEmpty();
    write(destination, "-P 6 2M 1M");
    reads(NODE2, "-P 5 1M 1M", "-P 6 2M 1M");
  }

  @Test
  void aFinalSyncReplacesASlowOneAndHandsOverTheLastWrites() throws Exception {
    withOwnDisks();
    Files.copy(dir.resolve("pve/node1.cfg"), dir.resolve("pve/storage.cfg"));
    Files.writeString(
        dir.resolve("pve/replication.cfg"), "local: 100-0\n\ttarget node2\n\trate 0.05\n");
    ReplicationJobs jobs = RealJobs.of(dir, NODE1, source);
    copy(source, NODE2);
    assertThat(source.replication().catalogs().read(VM).orElseThrow().currentFrom()).isZero();
    assertThatThrownBy(() -> jobs.finalSync().run(VM, progress))
        .hasMessageContaining("still running");
    write(source, "-P 6 0 20M");
    source.driver().stop(VM, false, Progress.SILENT);
    try (Scheduler scheduler = new Scheduler(InstantSource.system())) {
      jobs.schedule(scheduler);
      await()
          .atMost(LIMIT)
          .until(() ->
              destination.replication().holding(VM).replica().phase() == Replica.Phase.WRITING);
      jobs.finalSync().run(VM, progress);
    }

    giveToNode2();
    destination.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    reads(NODE2, "-P 6 0 20M");
    assertThat(losses).isEmpty();
    assertThat(source.replication().catalogs().read(VM).orElseThrow().currentFrom()).isZero();
  }

  private Optional<SyncPoint> slowly() {
    try {
      return source.replication().copy(VM, 0, NODE2, SLOW, Optional.empty(), progress);
    } catch (Exception failed) {
      throw new IllegalStateException(failed);
    }
  }

  @Test
  void aDiskThatTheGuestHasEjectedIsStillReplicated() throws Exception {
    withOwnDisks();
    write(source, "-P 5 1M 1M");
    copy(source, NODE2);
    write(source, "-P 6 3M 64k");
    source.machines().monitor(VM, "o /w 0xae10 0");
    source.machines().monitor(VM, "o /w 0xae08 0x800"); // ACPI: eject PCI slot 11
    copy(source, NODE2);
    assertThat(source.config(VM).pending().values()).containsKey("virtio1");
    reads(NODE2, "-P 5 1M 1M", "-P 6 3M 64k");
  }

  @Test
  void aCopyFailsWithItsQemuEvenIfTheCleanupAlreadyWaitsForTheLock() throws Exception {
    withOwnDisks();
    write(source, "-P 5 0 20M");
    QemuProcess qemu = QemuProcess.find(new RunFiles(dir + "/run1/qemu-server"), VM).orElseThrow();
    List<Closeable> waiters = new ArrayList<>();
    Progress crash =
        new Progress() {
          @Override
          public void line(String text) {
            if (text.endsWith(" %") && waiters.isEmpty()) {
              qemu.kill();
              qemu.ended().join();
              waiters.add(source.replication().preempt(VM));
            }
          }

          @Override
          public void warn(String text) {}
        };
    assertThatThrownBy(
            () -> source.replication().copy(VM, 0, NODE2, 8L * SLOW, Optional.empty(), crash))
        .hasMessageContaining("cannot copy scsi0");
    waiters.getFirst().close();
  }
}
