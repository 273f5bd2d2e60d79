package org.quorate.migration.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.moving.MigrationId;
import org.quorate.guest.moving.records.DepartureRecords;
import org.quorate.migration.TwoNodes;
import org.quorate.migration.disks.CopiedDisks;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.vm.volume.ConfiguredDisks;

/** A stopped guest is never handed to a node that cannot start it or hand it back. */
class OfflineTargetTest extends TwoNodes {
  private static final VmId STOPPED = new VmId(200);

  @ParameterizedTest
  @ValueSource(strings = {"store", "own"})
  void anOfflineTargetIsRefused(String storage) throws Exception {
    source.creation().create(STOPPED, Map.of("virtio0", storage + ":0.001"), progress);
    offline.add(NODE2);
    String refusal = "node 'node2' is not online: see 'pvecm status'";

    assertThatThrownBy(
            () -> source.offlineMigration().migrate(STOPPED, NODE2, TERMS, false, progress))
        .hasMessage(refusal);
    assertThatThrownBy(() -> source.offlineMigration().handOver(STOPPED, NODE2, false, progress))
        .hasMessage(refusal);
    assertThatThrownBy(
            () -> source.offlineMigration().handOverForHa(STOPPED, NODE2, false, progress))
        .hasMessage(refusal);
    assertThat(source.configs().everywhere()).containsEntry(STOPPED, NODE1);

    offline.clear();
    source.offlineMigration().migrate(STOPPED, NODE2, TERMS, false, progress);
    assertThat(source.configs().everywhere()).containsEntry(STOPPED, NODE2);
  }

  @Test
  void theOriginalStaysUntilTheTargetHasAdoptedItsCopy() throws Exception {
    source.creation().create(STOPPED, Map.of("virtio0", "own:0.001"), progress);
    Path originals = dir.resolve("own-node1/images/200");
    TargetNode direct = way.get();
    Runnable unreachable =
        () -> {
          throw new Refused("connection refused");
        };
    way.set(new Disturbed(direct, () -> {}, unreachable));

    assertThatThrownBy(
            () -> source.offlineMigration().migrate(STOPPED, NODE2, TERMS, false, progress))
        .hasMessageContaining("The originals are kept on node 'node1'");
    assertThat(originals).isNotEmptyDirectory();

    way.set(direct);
    Journal journal = source.recovery().journal();
    journal.register(DepartureRecords.VM, source.offlineMigration().departures()::recover);
    journal.recoverNow(DepartureRecords.VM);
    assertThat(journal.pending()).isEmpty();
    assertThat(originals.toFile().list()).isNullOrEmpty();
    assertThat(destination.config(STOPPED).get("lock")).isEmpty();
  }

  @Test
  void aStorageThatHasFailedDuringAMigrationCanBeRemoved() throws Exception {
    source.creation().create(STOPPED, Map.of("virtio0", "own:0.001"), progress);
    var config = source.config(STOPPED).with("lock", "migrate");
    source.configs().write(STOPPED, config);
    Migration migration = new Migration(STOPPED, MigrationId.of(1), NODE1);
    var disks = new CopiedDisks(source.runtime.storages, TERMS.storages(), Set.of());
    way.get().allocateDisks(migration, disks.rooms(STOPPED, config));
    ThrowingCallable removal =
        () -> destination.runtime.storages.reservations().requireIdle(new StorageId("own"));
    assertThatThrownBy(removal).hasMessageContaining("is in use by");

    Path cfg = dir.resolve("pve/node2.cfg");
    Files.writeString(
        cfg, Files.readString(cfg).replace("dir: own\n", "dir: own\n\tis_mountpoint 1\n"));
    assertThatThrownBy(() -> way.get().drop(migration)).hasMessageContaining("nothing is mounted");

    assertThatCode(removal).doesNotThrowAnyException();
  }

  @Test
  void theRecoveryEndsOnceAThirdNodeHasTheGuestAndItsDisks() throws Exception {
    source.creation().create(STOPPED, Map.of("virtio0", "own:0.001,format=raw"), progress);
    Journal journal = source.recovery().journal();
    journal.register(DepartureRecords.VM, source.offlineMigration().departures()::recover);
    var config = source.config(STOPPED);
    journal.write(
        DepartureRecords.of(
                new Migration(STOPPED, MigrationId.of(1), NODE1),
                NODE3,
                config,
                ConfiguredDisks.owned(STOPPED, config))
            .inPhase(DepartureRecords.HANDING_OVER));
    source.configs().handOver(STOPPED, NODE2);
    journal.recoverNow(DepartureRecords.VM);
    assertThat(journal.list(DepartureRecords.VM)).hasSize(1);

    Path original = dir.resolve("own-node1/images/200/vm-200-disk-0.raw");
    Files.copy(
        original,
        Files.createDirectories(dir.resolve("own-node2/images/200")).resolve("vm-200-disk-0.raw"));
    journal.recoverNow(DepartureRecords.VM);
    assertThat(journal.list(DepartureRecords.VM)).isEmpty();
    assertThat(original).exists();
  }

  @Test
  void haMovesAVmOnSharedStorageWithoutCallingTheTarget() throws Exception {
    source.creation().create(STOPPED, Map.of("virtio0", "store:0.001"), progress);
    targetApi.reboot();
    way.set(null);
    replicaWay = _ -> null;
    source.offlineMigration().handOverForHa(STOPPED, NODE2, false, progress);
    assertThat(source.configs().everywhere()).containsEntry(STOPPED, NODE2);
    assertThat(targetApi.listens()).as("it was not awaited").isFalse();
  }

  @Test
  void offlineAndLiveMigrationsWaitForATargetThatHasJustBooted() throws Exception {
    source.creation().create(STOPPED, Map.of("virtio0", "own:0.001"), progress);
    targetApi.reboot();
    source.offlineMigration().migrate(STOPPED, NODE2, TERMS, false, progress);
    targetApi.reboot();
    source.liveMigration().migrate(VM, NODE2, TERMS, false, progress);

    assertThat(source.configs().everywhere())
        .containsEntry(STOPPED, NODE2)
        .containsEntry(VM, NODE2);
  }
}
