package org.quorate.api.storagemodel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.api.storagemodel.Command.step;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The invariants of encrypted datastores hold without faults, and notice outside damage. */
class DatastoreCheckerTest {
  private final Statistics statistics = new Statistics();
  @AutoClose private TestCluster cluster;
  private Sequence sequence;

  @BeforeEach
  void aRunningGuestWithABackup() throws Exception {
    cluster = new TestCluster(StorageKind.DIR);
    cluster.start(false);
    cluster.addDatastores(false, true);
    sequence = new Sequence(cluster, statistics);
    run(Operation.CREATE, Operation.START, Operation.STORE);
  }

  private void run(Operation... operations) throws Exception {
    assertThat(sequence.result(Stream.of(operations).map(Command::step).toList()).violation())
        .isEmpty();
  }

  private void assertBroken(Invariant invariant, String reason) throws Exception {
    Checker checker = new Checker(sequence.model(), Observation.of(cluster), statistics);
    assertThatThrownBy(checker::check)
        .hasMessageStartingWith(invariant + ":")
        .hasMessageContaining(reason);
  }

  @Test
  void aBackupIsDamagedRepairedAndRestored() throws Exception {
    run(
        Operation.WRITE,
        Operation.STORE,
        Operation.DAMAGE_CHUNK,
        Operation.VERIFY,
        Operation.STORE,
        Operation.COPY_OFFSITE,
        Operation.PRUNE,
        Operation.COLLECT);
    assertThat(sequence.result(List.of(step(Operation.RESTORE_STORED).of(101))).violation())
        .isEmpty();

    assertThat(
            List.of(
                "STORE/incremental",
                "STORE/repair",
                "COPY_OFFSITE/new",
                "COLLECT/garbage",
                "RESTORE_STORED/new"))
        .allMatch(variant -> statistics.of(variant, "done") > 0);
  }

  @Test
  void aStaleIndexALostChunkAndALostBackup() throws Exception {
    run(Operation.WRITE, Operation.STORE);
    DatastoreFiles vault = cluster.datastores().get(Store.VAULT);
    List<Path> backups = Host.list(vault.root().resolve("vm/100"));
    String index = "drive-scsi0.img.fidx";

    Files.copy(
        backups.getFirst().resolve(index),
        backups.getLast().resolve(index),
        StandardCopyOption.REPLACE_EXISTING);
    assertBroken(Invariant.BACKUP_CONTENT, "expected");
    DatastoreFiles.Damage.FLIP.apply(
        vault.read().values().iterator().next().chunks().iterator().next());
    assertBroken(Invariant.BACKUP_CONTENT, "damaged or missing");
    Host.deleteTree(backups.getFirst());
    assertBroken(Invariant.BACKUPS_LISTED, "expected");
  }
}
