package org.quorate.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.quorate.datastore.Samples.CONFIG;
import static org.quorate.datastore.Samples.KEY;
import static org.quorate.datastore.Samples.assertRestores;
import static org.quorate.datastore.Samples.backUp;
import static org.quorate.datastore.Samples.chunkFiles;
import static org.quorate.datastore.Samples.digest;
import static org.quorate.datastore.Samples.id;
import static org.quorate.datastore.Samples.newStore;
import static org.quorate.datastore.Samples.rot;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.datastore.InterceptedFiles.Call;
import org.quorate.datastore.format.DamagedData;
import org.quorate.model.Message;
import org.quorate.model.io.FileTree;

/** Copies between two datastores. */
class SyncTest {
  @TempDir Path root;
  private Datastore from;
  private Datastore to;

  @BeforeEach
  void create() throws IOException {
    from = newStore(root.resolve("from"));
    to = newStore(root.resolve("to"));
    backUp(from, 0, 1, 2);
    backUp(from, 1, 2, 3);
  }

  private static Sync.Result sync(Datastore from, Datastore to) throws IOException {
    return Sync.run(from, to, _ -> true, false, _ -> {});
  }

  @Test
  void selectedBackupsAreCopiedWithOrWithoutTheirKeyAndKeepTheirNotes() throws IOException {
    Datastore keyed = Datastore.open(from.root(), KEY);
    from.annotate(backUp(keyed, 2, 1, 2), "notes", Optional.of("before the upgrade"));
    backUp(keyed, 3, 3, 4);
    Sync.run(from, to, id(2)::equals, false, _ -> {});
    var result = Sync.run(keyed, to, id(3)::equals, false, _ -> {});
    assertThat(to.list())
        .containsExactly(id(2), id(3))
        .allSatisfy(id -> assertRestores(Datastore.open(to.root(), KEY), id));
    assertThat(to.annotation(id(2), "notes")).contains("before the upgrade");
    assertThat(Sync.last(from, to)).contains(result);
  }

  @Test
  void theCopyOfABackupThatARestoreRefusesIsDamagedToo() throws IOException {
    sync(from, to);
    assertThatThrownBy(
            () -> Verification.requireRestorable(from.backup(id(1)), one -> one.blob("no.blob")))
        .isInstanceOf(DamagedData.class);

    sync(from, to);

    assertThat(Verification.status(to, id(1)).orElseThrow().state())
        .isEqualTo(Verification.State.DAMAGED);
  }

  @Test
  void aRemovedBackupReturnsOnlyOnRequest() throws IOException {
    sync(from, to);
    to.remove(id(1));
    from.remove(id(0));
    assertThat(sync(from, to).copied()).isEmpty();
    assertThat(sync(to, from).copied()).isEmpty();
    assertThat(Sync.run(from, to, _ -> true, true, _ -> {}).copied())
        .containsExactly(id(1).toString());
  }

  @Test
  void aDamagedBackupIsCopiedOnlyAfterItsRepair() throws IOException {
    Files.copy(
        from.chunkFile(digest(from, 3)),
        from.chunkFile(digest(from, 1)),
        StandardCopyOption.REPLACE_EXISTING);
    assertThat(sync(from, to).failed())
        .extracting(BackupFailure::backup)
        .containsExactly(id(0).toString());
    assertThat(to.list()).containsExactly(id(1));
    backUp(from, 2, 1);
    sync(from, to);
    assertRestores(to, id(0));
  }

  @Test
  void theTargetsDamagedChunksAreReplaced() throws IOException {
    sync(from, to);
    rot(to.chunkFile(digest(to, 2)));
    assertThat(Verification.all(to, _ -> {}).ok()).isFalse();
    sync(from, to);
    assertThat(Verification.all(to, _ -> {}).ok()).isTrue();
  }

  @Test
  void anInterruptedSyncKeepsItsChunksForTheNext() throws IOException {
    Path last = to.chunkFile(digest(to, 3));
    Datastore stopping =
        InterceptedFiles.view(
            to,
            (call, path) -> {
              if (call == Call.RENAMED && path.equals(last)) {
                Thread.currentThread().interrupt();
              }
            });
    Throwable failure = catchThrowable(() -> sync(from, stopping));
    assertThat(Thread.interrupted()).isTrue();
    assertThat(failure).isInstanceOf(InterruptedIOException.class);
    assertThat(to.list()).containsExactly(id(0));
    assertThat(sync(from, to).bytes()).isZero();
    assertRestores(to, id(1));
  }

  @Test
  void plainDataNeverReachesATargetWithAKey() throws IOException {
    assertThat(sync(from, Datastore.open(to.root(), KEY)).failed()).hasSize(2);
    assertThat(chunkFiles(to)).isEmpty();
  }

  @Test
  void aCopyWithADamagedManifestIsNotCountedAsSkipped() throws IOException {
    sync(from, to);
    Files.writeString(to.directory(id(0)).resolve("index.json.blob"), "damaged");
    assertThat(sync(from, to).failed()).singleElement().asString().contains("index.json.blob");
  }

  @Test
  void aBackupWithADamagedIndexIsReplacedFromItsCopy() throws IOException {
    sync(from, to);
    Files.writeString(from.directory(id(0)).resolve(Samples.DISK), "damaged");
    from.remove(id(0));
    assertThat(Sync.run(to, from, _ -> true, true, _ -> {}).copied())
        .containsExactly(id(0).toString());
    assertRestores(from, id(0));
  }

  @Test
  void aDatastoreIsNotItsOwnTarget() {
    assertThatThrownBy(() -> sync(from, from)).hasMessageContaining("same datastore");
  }

  @Test
  void aBackupWhoseNameIsTakenIsCopiedOnceUnderTheNextFreeSecond() throws IOException {
    backUp(to, 0, 9);
    from.annotate(id(0), "notes", Optional.of("first"));
    assertThat(sync(from, to).failed()).isEmpty();
    assertThat(to.list()).containsExactly(id(0), id(1), id(2));
    assertThat(to.backup(id(0)).blob(CONFIG)).containsExactly(9);
    assertThat(to.backup(id(1)).blob(CONFIG)).containsExactly(1, 2);
    assertThat(to.backup(id(2)).blob(CONFIG)).containsExactly(2, 3);

    FileTree.remove(to.root().resolve(".synced")); // as after a crash before the receipt
    from.annotate(id(1), "notes", Optional.of("second"));
    assertThat(sync(from, to).skipped()).isEqualTo(2);
    assertThat(to.annotation(id(0), "notes")).isEmpty();
    assertThat(to.annotation(id(1), "notes")).contains("first");
    assertThat(to.annotation(id(2), "notes")).contains("second");

    assertThat(sync(to, from).copied()).containsExactly(id(0).toString());
    to.remove(id(0));
    assertThat(Sync.run(from, to, id(0)::equals, true, _ -> {}).copied()).isEmpty();
    to.remove(id(1));
    assertThat(sync(from, to).copied()).isEmpty();
    Samples.collect(to);
    assertThat(Verification.all(to, _ -> {}).ok()).isTrue();
  }

  @Test
  void aCopyWithAnotherNameNeedsNoKeyAndCannotPoseAsAMuchLaterBackup() throws IOException {
    Datastore keyed = Datastore.open(to.root(), KEY);
    backUp(Datastore.open(from.root(), KEY), 2, 1);
    backUp(keyed, 2, 9);
    Sync.run(from, to, id(2)::equals, false, _ -> {});
    assertRestores(keyed, id(3));

    Files.move(to.directory(id(3)), to.directory(id(63)));
    assertThatThrownBy(() -> keyed.backup(id(63))).isInstanceOf(DamagedData.class);
  }

  @Test
  void twoSyncsThatMeetMakeOneCopy() throws IOException {
    backUp(to, 0, 9);
    AtomicBoolean met = new AtomicBoolean();
    Datastore overtaken =
        InterceptedFiles.view(
            to,
            (call, path) -> {
              if (call == Call.RENAMED && !met.getAndSet(true)) {
                sync(from, to);
              }
            });
    assertThat(sync(from, overtaken).failed()).isEmpty();
    assertThat(to.list()).containsExactly(id(0), id(1), id(2));
  }

  @Test
  void theLatestBootTestThatHasAResultReachesTheCopy() throws IOException {
    BootTest passed = new BootTest(BootTest.State.PASSED, 2, 1, Message.EMPTY);
    passed.write(from, id(0));
    new BootTest(BootTest.State.FAILED, 1, 1, Message.EMPTY).write(from, id(1));
    sync(from, to);
    assertThat(BootTest.read(to, id(0))).contains(passed);

    BootTest own = new BootTest(BootTest.State.FAILED, 3, 1, Message.EMPTY);
    own.write(to, id(0));
    passed.write(from, id(1));
    sync(from, to);
    assertThat(BootTest.read(to, id(0))).contains(own);
    assertThat(BootTest.read(to, id(1))).contains(passed);
  }
}
