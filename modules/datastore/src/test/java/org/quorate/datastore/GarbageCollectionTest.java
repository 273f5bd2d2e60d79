package org.quorate.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.datastore.Samples.DISK;
import static org.quorate.datastore.Samples.assertRestores;
import static org.quorate.datastore.Samples.backUp;
import static org.quorate.datastore.Samples.chunkFiles;
import static org.quorate.datastore.Samples.collect;
import static org.quorate.datastore.Samples.digest;
import static org.quorate.datastore.Samples.id;
import static org.quorate.datastore.Samples.newStore;
import static org.quorate.datastore.Samples.rot;
import static org.quorate.datastore.Samples.stage;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.datastore.InterceptedFiles.Call;
import org.quorate.datastore.format.ContentDigest;
import org.quorate.model.InvalidInput;

/** What a garbage collection deletes, and when. */
class GarbageCollectionTest {
  @TempDir Path root;
  private Datastore store;

  @BeforeEach
  void twoBackupsOfWhichOneIsRemoved() throws IOException {
    store = newStore(root);
    backUp(store, 0, 1, 2);
    store.remove(backUp(store, 1, 2, 3, 4));
  }

  @Test
  void withoutWritersOneRunFreesTheSpace() throws IOException {
    var result = collect(store);
    assertThat(List.of(result.chunks(), result.removedChunks(), result.pendingChunks()))
        .containsExactly(2L, 2L, 0L);
    assertThat(chunkFiles(store)).hasSize(2);
    assertThat(GarbageCollection.last(store)).contains(result);
    assertRestores(store, id(0));
  }

  @Test
  void aRunningBackupKeepsItsChunksAndLaterOnesDoNotDelayTheDeletion() throws IOException {
    try (BackupWriter writer = store.begin()) {
      stage(writer, 3, 5);
      collect(store);
      var result = collect(store);
      assertThat(result.pendingChunks()).isEqualTo(3);
      assertThat(result.waitingFor()).hasSize(1).isEqualTo(store.writers());
      assertThat(GarbageCollection.last(store)).contains(result);
      assertRestores(store, writer.commit(id(2)));
    }
    try (BackupWriter later = store.begin()) {
      assertThat(collect(store).removedChunks()).isEqualTo(1);
      assertThat(later.reuse(digest(store, 5))).isTrue();
    }
    assertRestores(store, id(2));
  }

  @Test
  void anotherHostsWriterIsAwaitedWhateverItsAgeUntilItIsAborted() throws IOException {
    String name = "far_1_machine_1_process_random";
    Files.setLastModifiedTime(
        Files.createDirectory(root.resolve(".running/" + name)), FileTime.fromMillis(0));
    collect(store);
    assertThat(collect(store).waitingFor()).containsExactly(new RunningWriter(name, "far", 1));
    assertThatThrownBy(() -> store.abortWriter("../vm")).isInstanceOf(InvalidInput.class);
    store.abortWriter(name);
    assertThat(collect(store).removedChunks()).isEqualTo(2);
  }

  @Test
  void aHostClearsAWriterWhosePidBelongsToAnotherProcess() throws IOException {
    try (BackupWriter _ = store.begin()) {
      List<RunningWriter> alive = store.writers();
      String dead =
          alive
              .getFirst()
              .name()
              .replaceAll(
                  "_\\d+_[^_]+_[^_]+$",
                  "_"
                      + ProcessHandle.current().parent().map(ProcessHandle::pid).orElse(1L)
                      + "_earlier_random");
      Files.createDirectory(root.resolve(".running/" + dead));
      store.clearDeadWriters();
      assertThat(store.writers()).isEqualTo(alive);
    }
  }

  @Test
  void aDamagedRecordDoesNotReleaseItsTrash() throws IOException {
    try (BackupWriter writer = store.begin()) {
      stage(writer, 3);
      collect(store);
      rot(
          root.resolve(
              ".generations/" + Directories.names(root.resolve(".generations")).getFirst()));
      collect(store);
      assertRestores(store, writer.commit(id(2)));
    }
  }

  @Test
  void anUnreadableIndexStopsItAndNamesTheRemedy() throws IOException {
    rot(store.directory(id(0)).resolve(DISK));
    List<Path> before = chunkFiles(store);
    assertThatThrownBy(() -> collect(store))
        .hasMessageContainingAll(id(0).toString(), "pvesm free");
    assertThat(chunkFiles(store)).hasSameElementsAs(before);
    store.remove(id(0));
    assertThat(collect(store).removedChunks()).isEqualTo(4);
  }

  @Test
  void aFailureOfAnyFileOperationLosesNothing() throws IOException {
    AtomicInteger left = new AtomicInteger(-1);
    Datastore failing =
        InterceptedFiles.view(
            store,
            (_, _) -> {
              if (left.getAndDecrement() == 0) {
                throw new IOException("Input/output error");
              }
            });
    for (int call = 0; left.get() < 0; call++) {
      left.set(call);
      Directories.attempt(() -> collect(failing));
      assertRestores(store, id(0));
    }
    assertThat(chunkFiles(store)).hasSize(2);
  }

  @Test
  void linksAreNotFollowedAndBackupsBehindThemKeepTheirChunks(@TempDir Path outside)
      throws IOException {
    Path chunk = Files.writeString(outside.resolve("f".repeat(64)), "");
    Files.createSymbolicLink(root.resolve(".chunks/ffff"), outside);
    Files.createSymbolicLink(root.resolve(".removed/" + UUID.randomUUID()), outside);
    collect(store);
    assertThat(chunk).exists();
    Files.createSymbolicLink(
        root.resolve("vm/100"), Files.move(root.resolve("vm/100"), outside.resolve("100")));
    assertThat(store.list()).isEmpty();
    assertThatThrownBy(() -> collect(store)).hasMessageContaining("symbolic link");
    assertThat(chunkFiles(store)).hasSize(2);
  }

  @Test
  void aWriterDoesNotTrustACachedNameOfAChunk() throws IOException {
    Path chunk = store.chunkFile(digest(store, 3));
    Path renamed = Files.move(chunk, root.resolve("trash"));
    Datastore client =
        InterceptedFiles.view(
            store,
            new InterceptedFiles.Hook() {
              private boolean stale = true;

              @Override
              public void before(Call call, Path path) {
                stale &= !(call == Call.OPEN && path.equals(chunk.getParent()));
              }

              @Override
              public Path cached(Path path) {
                return stale && path.equals(chunk) ? renamed : path;
              }
            });
    assertRestores(store, backUp(client, 2, 3));
  }

  @Test
  void aCollectionDoesNotTrustACachedListing() throws IOException {
    Set<Path> changed = new HashSet<>();
    Datastore client =
        InterceptedFiles.view(
            store,
            new InterceptedFiles.Hook() {
              @Override
              public void before(Call call, Path path) {
                if (call == Call.CREATE) {
                  changed.add(path.getParent());
                }
              }

              @Override
              public List<Path> listed(Path directory, List<Path> entries) {
                return changed.remove(directory) || directory.startsWith(root.resolve(".chunks"))
                    ? entries
                    : List.of();
              }
            });
    try (BackupWriter _ = store.begin()) {
      var result = collect(client);
      assertThat(List.of(result.chunks(), result.pendingChunks())).containsExactly(2L, 2L);
    }
  }

  @Test
  void aFullDatastoreRefusesBackupsButFreesSpace() throws IOException {
    Datastore full =
        InterceptedFiles.view(
            store,
            (call, path) -> {
              if (call == Call.CREATE) {
                throw new FileSystemException(path.toString(), null, "No space left on device");
              }
            });
    assertThatThrownBy(() -> backUp(full, 2, 7)).hasMessageContainingAll("is full", "pvesm gc");
    full.remove(id(0));
    assertThat(collect(full).removedChunks()).isEqualTo(4);
  }

  @Test
  void theSetOfUsedChunksSurvivesItsGrowth() {
    DigestSet set = new DigestSet();
    IntStream.range(0, 50_000).forEach(number -> set.add(new ContentDigest(0, 0, 0, 2L * number)));
    assertThat(
            IntStream.range(0, 100_000)
                .filter(number ->
                    set.contains(new ContentDigest(0, 0, 0, number)) != (number % 2 == 0)))
        .isEmpty();
  }
}
