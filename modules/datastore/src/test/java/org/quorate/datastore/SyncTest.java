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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.datastore.InterceptedFiles.Call;
import org.quorate.model.Message;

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
  void conflictsAreRefused() throws IOException {
    backUp(to, 0, 9);
    assertThat(sync(from, to).failed()).singleElement().asString().contains("different backup");
    assertThat(to.backup(id(0)).blob(CONFIG)).containsExactly(9);
    assertThatThrownBy(() -> sync(from, from)).hasMessageContaining("same datastore");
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
