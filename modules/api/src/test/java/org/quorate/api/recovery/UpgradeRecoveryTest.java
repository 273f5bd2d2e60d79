package org.quorate.api.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.quorate.api.recovery.GuestNode.HERE;
import static org.quorate.api.recovery.GuestNode.PEER;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.quorate.guest.moving.MigrationId;
import org.quorate.guest.recovery.VmOperationKinds;
import org.quorate.guest.volume.Allocation;
import org.quorate.migration.replication.replica.LocalReplicas;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.schedule.Scheduler;

/**
 * The marker files of releases without a journal are recovered after an upgrade. The samples in
 * {@code markers/} were written by the classes of 0.2.0; development builds before 0.3.0 write the
 * same bytes, and add the empty {@code .frozen}.
 */
class UpgradeRecoveryTest {
  private static final VmId FROZEN = new VmId(900_200);
  private static final VmId CLONE = new VmId(900_201);
  private static final VmId GIVER = new VmId(900_202);
  private static final VmId TAKER = new VmId(900_203);
  private static final VmId ARRIVED = new VmId(900_204);
  private static final MigrationId ARRIVAL = new MigrationId("0123456789abcdef");
  private static final String UNVERIFIED = "migration-target-disks/900204";
  private static final VmId DEPARTED = new VmId(900_205);
  private static final VmId INCOMING = new VmId(900_206);
  private static final VmId OUTGOING = new VmId(900_207);

  private static final Path SAMPLES =
      Path.of("src/test/resources/org/quorate/api/recovery/markers");

  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path root;

  @BeforeEach
  void aNodeWhoseDaemonCrashedBeforeTheUpgrade() throws IOException {
    GuestNode old = new GuestNode(root);
    old.configure(HERE, FROZEN, "memory: 16\n");
    old.configure(HERE, CLONE, "lock: clone\n");
    old.configure(HERE, GIVER, "memory: 16\n");
    old.configure(HERE, TAKER, "scsi0: store:900203/vm-900203-disk-0.raw,size=1M\n");
    old.configure(HERE, ARRIVED, "lock: migrate\nscsi0: far:900204/vm-900204-disk-0.raw,size=1M\n");
    old.configure(PEER, DEPARTED, "scsi0: store:900205/vm-900205-disk-0.raw,size=1M\n");
    old.configure(PEER, INCOMING, "memory: 16\n");
    old.configure(HERE, OUTGOING, "lock: migrate\nmemory: 16\n");
    old.image(CLONE, "vm-900201-disk-0.raw");
    old.image(TAKER, "vm-900203-disk-0.raw");
    old.image(TAKER, "vm-900203-disk-1.raw");
    old.image(ARRIVED, "vm-900204-arriving-scsi0-01234567.raw");
    old.image(DEPARTED, "vm-900205-disk-0.raw");
    install("moves", root.resolve("state/moves"));
    install("qemu-server", old.settings.run());
  }

  private static void install(String samples, Path target) throws IOException {
    Files.createDirectories(target);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(SAMPLES.resolve(samples))) {
      for (Path file : files) {
        Files.copy(file, target.resolve(file.getFileName()));
      }
    }
  }

  private static void recoverAll(GuestNode node) throws Exception {
    node.startRecovery();
    node.journal.recoverNow(VmOperationKinds.REATTACH);
    for (OperationKind kind : node.journal.kinds()) {
      node.journal.recoverNow(kind);
    }
  }

  private void assertRecovered(GuestNode node) throws Exception {
    // Nothing says that the arrived copy is complete.
    assertThat(node.journal.pending())
        .extracting(pending -> pending.operation().id())
        .containsExactly(UNVERIFIED);
    assertThat(root.resolve("state/moves")).isEmptyDirectory();
    assertThat(node.settings.run()).isEmptyDirectory();
    assertThat(node.guests.vms.runtime.store.local())
        .containsExactly(FROZEN, GIVER, TAKER, ARRIVED, OUTGOING);
    assertThat(node.images(CLONE)).isEmpty();
    assertThat(node.guests.vms.runtime.store.require(TAKER).text())
        .contains(
            "scsi0: store:900203/vm-900203-disk-0.raw", "scsi2: store:900203/vm-900203-disk-1.raw");
    assertThat(node.guests.vms.runtime.store.require(ARRIVED).get("lock")).contains("migrate");
    assertThat(node.images(ARRIVED)).containsExactly("vm-900204-arriving-scsi0-01234567.raw");
    assertThat(node.images(DEPARTED)).isEmpty();
    assertThat(node.guests.vms.runtime.store.require(OUTGOING).get("lock")).isEmpty();
  }

  @Test
  void everyMarkerBecomesARecordThatOutlivesTheDaemon() throws Exception {
    assertThat(new GuestNode(root).journal.list(Allocation.KIND)).hasSize(1);

    GuestNode next = new GuestNode(root);
    next.startRecovery();

    assertThat(next.journal.pending())
        .extracting(pending -> pending.operation().id() + " " + pending.operation().phase())
        .contains(
            "disk-allocation/900201.6f1c2a9e-3b7d-4c58-9a10-2d4e6f8a0b1c guest",
            "disk-reassign/900202.scsi1 renaming",
            "migration-target-disks/900204 allocated",
            "migration-source-disks/900205 copied",
            "migration-incoming/900206 tried",
            "migration-outgoing/900207 waiting",
            "fs-freeze/900200 frozen");
    assertThat(next.settings.run().resolve("900206.incoming")).as("quorate-ha reads it").exists();
  }

  @Test
  void theOperationsAreRecovered() throws Exception {
    GuestNode node = new GuestNode(root);

    recoverAll(node);

    assertRecovered(node);
    assertThat(node.findings)
        .as("a clone's task is about its source")
        .anyMatch(line -> line.startsWith("900200: the incomplete VM 900201"));
  }

  @Test
  void aCopyIsAdoptedWhenItsSourceReportsTheHandover() throws Exception {
    GuestNode node = new GuestNode(root);
    recoverAll(node);

    var stopped = node.guests.migration.liveMigration.resume(ARRIVED, ARRIVAL, true);

    assertThat(node.guests.vms.runtime.store.require(ARRIVED).text())
        .isEqualTo("scsi0: store:900204/vm-900204-disk-0.raw,size=1M\n");
    assertThat(node.images(ARRIVED)).containsExactly("vm-900204-disk-0.raw");
    assertThat(node.journal.pending()).isEmpty();
  }

  @Test
  void theRecoveryLoopRecoversThemInAnyOrder() throws Exception {
    GuestNode node = new GuestNode(root);
    try (Scheduler scheduler = new Scheduler(InstantSource.system());
        Journal journal = node.journal) {
      journal.start(scheduler);
      node.guests.vmRecovery.start(scheduler, (vmid, what) -> {});
      await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertRecovered(node));
    }
  }

  @Test
  void anUnreadableReplicaRecordDelaysNoOtherRecovery() throws Exception {
    GuestNode node = new GuestNode(root);
    Path record = Files.createDirectories(node.settings.replicas().resolve("900208"));
    recoverAll(node);
    assertThat(node.journal.pending())
        .filteredOn(pending -> !pending.operation().id().equals(UNVERIFIED))
        .singleElement()
        .satisfies(pending -> {
          assertThat(pending.operation().id()).isEqualTo("replica-update/900208");
          assertThat(pending.lastError()).isPresent();
        });
    Files.delete(record);
    node.journal.recoverNow(LocalReplicas.KIND);
    assertRecovered(node);
  }

  @Test
  void nothingIsFreedWithoutQuorum() throws Exception {
    GuestNode node = new GuestNode(root);
    node.quorate = false;

    recoverAll(node);

    assertThat(node.configFile(HERE, CLONE)).exists();
    assertThat(node.images(CLONE)).hasSize(1);
    assertThat(node.images(DEPARTED)).hasSize(1);
    GuestNode quorate = new GuestNode(root);
    recoverAll(quorate);
    assertRecovered(quorate);
  }
}
