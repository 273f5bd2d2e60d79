package org.quorate.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.quorate.datastore.Samples.CONFIG;
import static org.quorate.datastore.Samples.DISK;
import static org.quorate.datastore.Samples.KEY;
import static org.quorate.datastore.Samples.assertRestores;
import static org.quorate.datastore.Samples.backUp;
import static org.quorate.datastore.Samples.collect;
import static org.quorate.datastore.Samples.content;
import static org.quorate.datastore.Samples.digest;
import static org.quorate.datastore.Samples.id;
import static org.quorate.datastore.Samples.newStore;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.datastore.InterceptedFiles.Call;
import org.quorate.datastore.format.DamagedData;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.datastore.format.Manifest;
import org.quorate.linux.process.MountEntry;
import org.quorate.model.Refused;

/** Writing, reading, pinning and removing backups, with faults. */
class DatastoreTest {
  @TempDir Path directory;
  private Datastore store;

  @BeforeEach
  void create() throws IOException {
    store = newStore(directory.resolve("store"));
  }

  @Test
  void onlyTheOwnerCanReadAnything() throws IOException {
    store.annotate(backUp(store, 0, 1, 2), "notes", Optional.of("private"));
    try (BackupWriter _ = store.begin();
        Stream<Path> all = Files.walk(store.root())) {
      assertThat(all.skip(1))
          .allSatisfy(path ->
              assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                  .endsWith("------"));
    }
  }

  @Test
  void theLoserOfARaceForANameTakesTheNextSecond() throws IOException {
    Datastore loser =
        InterceptedFiles.view(
            store,
            (call, path) -> {
              if (call == Call.RENAME && path.equals(store.directory(id(0)))) {
                backUp(store, 0, 1);
              }
            });
    assertThat(backUp(loser, 0, 2)).isEqualTo(id(1));
    assertThat(store.backup(id(0)).blob(CONFIG)).containsExactly(1);
    assertRestores(store, id(1));
  }

  @Test
  void whicheverOperationFailsABackupIsListedExactlyIfItSucceeded() throws IOException {
    faultAtEachCall(() -> {
      throw new IOException("Input/output error");
    });
  }

  @Test
  void wheneverItIsInterruptedABackupIsListedExactlyIfItSucceeded() throws IOException {
    faultAtEachCall(Thread.currentThread()::interrupt);
  }

  private void faultAtEachCall(Directories.Action fault) throws IOException {
    AtomicInteger left = new AtomicInteger(-1);
    Datastore failing =
        InterceptedFiles.view(
            store,
            (_, _) -> {
              if (left.getAndDecrement() == 0) {
                fault.run();
              }
            });
    for (int call = 0; left.get() < 0; call++) {
      int number = call;
      left.set(call);
      Throwable failure = catchThrowable(() -> backUp(failing, number, number));
      Thread.interrupted();
      assertThat(store.contains(id(call)))
          .as("call %d: %s", call, failure)
          .isEqualTo(failure == null);
      if (failure == null) {
        assertRestores(store, id(call));
      } else {
        assertThat(failure).isInstanceOf(IOException.class).isNotInstanceOf(DamagedData.class);
      }
      store.clearDeadWriters();
      assertThat(store.root().resolve(".running")).isEmptyDirectory();
    }
  }

  @Test
  void anAbortedWriterCannotCommit() throws IOException {
    Datastore stalled =
        InterceptedFiles.view(
            store,
            (call, path) -> {
              if (call == Call.RENAME && path.equals(store.directory(id(0)))) {
                store.abortWriter(store.writers().getFirst().name());
              }
            });
    assertThatThrownBy(() -> backUp(stalled, 0, 1)).hasMessageContaining("was aborted");
    assertThat(store.list()).isEmpty();
  }

  @Test
  void aTruncatedChunkIsWrittenAgainButOneThatWasOnlyTouchedIsNot() throws IOException {
    backUp(store, 0, 1, 2);
    Path chunk = store.chunkFile(digest(store, 1));
    FileTime time = Files.getLastModifiedTime(chunk);
    Files.setLastModifiedTime(
        Files.write(chunk, Arrays.copyOf(Files.readAllBytes(chunk), 100)), time);
    Files.setLastModifiedTime(store.chunkFile(digest(store, 2)), FileTime.fromMillis(0));
    try (BackupWriter writer = store.begin()) {
      assertThat(writer.reuse(digest(store, 1))).isFalse();
      assertThat(writer.reuse(digest(store, 2))).isTrue();
    }
    backUp(store, 1, 1);
    assertRestores(store, id(0));
  }

  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void linksAndFifosAreNeverOpened() throws Exception {
    Path backup = store.directory(backUp(store, 0, 1));
    store.annotate(id(0), "notes", Optional.of("text"));
    for (Path file :
        List.of(
            backup.resolve(".notes"),
            backup.resolve(DISK),
            backup.resolve(CONFIG),
            backup.resolve(Manifest.FILE),
            store.chunkFile(digest(store, 1)))) {
      Path outside = Files.move(file, directory.resolve("outside"));
      for (List<String> command :
          List.of(
              List.of("mkfifo", file.toString()),
              List.of("ln", "-s", outside.toString(), file.toString()))) {
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        assertThatThrownBy(
                () -> {
                  store.annotation(id(0), "notes");
                  assertRestores(store, id(0));
                })
            .hasMessageContainingAll(file.toString(), "not a regular file");
        Files.delete(file);
      }
      Files.move(outside, file);
    }
    assertThat(new ProcessBuilder("mkfifo", store.root() + "/vm/101").start().waitFor()).isZero();
    assertThat(store.list()).containsExactly(id(0));
    assertThat(collect(store).chunks()).isEqualTo(1);
  }

  @Test
  void nothingIsWrittenToAnEmptyMountPoint() throws IOException {
    StoredBackup backup = store.backup(backUp(store, 0, 1));
    try (BackupWriter writer = store.begin()) {
      Files.move(store.root(), directory.resolve("unmounted"));
      Files.createDirectory(store.root());
      for (Directories.Action action :
          List.<Directories.Action>of(
              store::list,
              store::begin,
              () -> writer.put(content(2)),
              () -> writer.commit(id(1)),
              () -> backup.index(DISK),
              () -> store.remove(id(0)),
              () -> store.unpin(id(0), "restore"),
              () -> collect(store),
              () -> Verification.all(store, _ -> {}))) {
        assertThatThrownBy(action::run).hasMessageContaining("is mounted");
      }
    }
    assertThat(store.root()).isEmptyDirectory();
  }

  @Test
  void aKeyAdmitsOnlyItsOwnBackups() throws IOException {
    Datastore keyed = Datastore.open(store.root(), KEY);
    assertRestores(keyed, backUp(keyed, 0, 1, 2));
    assertThatThrownBy(() -> assertRestores(keyed, backUp(store, 1, 1)))
        .hasMessageContaining("is not encrypted");
    for (Datastore other :
        List.of(store, Datastore.open(store.root(), Optional.of(DatastoreKey.generate())))) {
      assertThatThrownBy(() -> assertRestores(other, id(0)))
          .hasMessageContaining(KEY.orElseThrow().fingerprint());
    }
    Files.move(store.directory(id(0)), store.directory(id(5)));
    assertThatThrownBy(() -> assertRestores(keyed, id(5))).isInstanceOf(DamagedData.class);
  }

  @Test
  void aPinJustBeforeTheRemovalsRenamePreventsIt() throws IOException {
    backUp(store, 0, 1);
    Datastore remover =
        InterceptedFiles.view(
            store,
            (call, _) -> {
              if (call == Call.RENAME) {
                store.pin(id(0), "restore-7");
              }
            });
    assertThatThrownBy(() -> remover.remove(id(0)))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("restore-7");
    assertRestores(store, id(0));
    store.unpin(id(0), "restore-7");
    store.remove(id(0));
    assertThatThrownBy(() -> store.pin(id(0), "late")).hasMessageContaining("does not exist");
  }

  @Test
  void aMountWithoutCloseToOpenConsistencyIsRefused() throws IOException {
    List<MountEntry> mounts =
        List.of(
            new MountEntry(1, "0:1", "/", "/nas", false, "nfs", List.of("rw", "nocto")),
            new MountEntry(2, "0:2", "/", "/nas/good", false, "nfs", List.of("rw")));
    ClientCache.requireCloseToOpen("/nas/good/store", mounts);
    ClientCache.requireCloseToOpen("/nas2", mounts);
    assertThatThrownBy(() -> ClientCache.requireCloseToOpen("/nas/store", mounts))
        .hasMessageContaining("nocto");
  }

  @Test
  void aReadOnlyMountCanBeRestoredFrom() throws IOException {
    backUp(store, 0, 1);
    Datastore readOnly =
        InterceptedFiles.view(
            store,
            (call, path) -> {
              if (call == Call.CREATE || call == Call.DELETE) {
                throw new FileSystemException(path.toString(), null, "Read-only file system");
              }
            });
    readOnly.pin(id(0), "restore");
    assertRestores(readOnly, id(0));
    readOnly.unpin(id(0), "restore");
    assertThat(Verification.all(readOnly, _ -> {}).ok()).isTrue();
  }
}
