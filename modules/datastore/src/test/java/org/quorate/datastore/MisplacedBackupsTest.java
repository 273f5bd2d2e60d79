package org.quorate.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.datastore.Samples.DISK;
import static org.quorate.datastore.Samples.assertRestores;
import static org.quorate.datastore.Samples.backUp;
import static org.quorate.datastore.Samples.chunkFiles;
import static org.quorate.datastore.Samples.collect;
import static org.quorate.datastore.Samples.id;
import static org.quorate.datastore.Samples.newStore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.datastore.InterceptedFiles.Call;
import org.quorate.datastore.format.BlobCodec;
import org.quorate.datastore.format.Manifest;
import org.quorate.model.io.FileTree;

/** Nothing is deleted until everything in a datastore's directory is accounted for. */
class MisplacedBackupsTest {
  private static final String FIRST = "vm/100/2026-12-19T18:00:00Z";

  @TempDir Path root;
  @TempDir Path outside;
  private Datastore store;

  /** The chunks 1 and 2 are the first backup's, 3 is the second's, and 4 is garbage. */
  @BeforeEach
  void twoBackupsAndGarbage() throws IOException {
    store = newStore(root);
    backUp(store, 0, 1, 2);
    backUp(store, 1, 3);
    store.remove(backUp(store, 2, 4));
  }

  private Path move(String from, String to) throws IOException {
    Files.createDirectories(root.resolve(to).getParent());
    return Files.move(root.resolve(from), root.resolve(to));
  }

  private void assertStops(Datastore view, String... words) throws IOException {
    List<Path> before = chunkFiles(store);
    assertThatThrownBy(() -> collect(view)).hasMessageContainingAll(words);
    assertThat(chunkFiles(store)).hasSameElementsAs(before);
  }

  private Datastore denying(Path directory) throws IOException {
    return InterceptedFiles.view(
        store,
        (call, path) -> {
          if (path.startsWith(directory) && !(call == Call.STAT && path.equals(directory))) {
            throw new AccessDeniedException(path.toString());
          }
        });
  }

  @ParameterizedTest
  @CsvSource({
    FIRST + ", " + FIRST + ".keep",
    FIRST + ", vm/100/2I9X3B~Q",
    FIRST + ", vm/100/2026-12-19t18:00:00z",
    FIRST + ", vm/100/2026-12-19T18_00_00Z",
    FIRST + ", vm/100/2020-01-01T00:00:00Z",
    FIRST + ", vm/100/.hidden",
    FIRST + ", vm/100/old/2026-12-19T18:00:00Z",
    FIRST + ", vm/100/2026-12-19T18:00:01Z/2026-12-19T18:00:00Z",
    FIRST + ", vm/2026-12-19T18:00:00Z",
    FIRST + ", ns/a/ns/b/" + FIRST,
    FIRST + ", lost+found/#1234",
    FIRST + ", .chunks/saved",
    FIRST + ", .removed/saved",
    FIRST + ", .running/saved.tmp",
    "vm/100, vm/100.keep",
    "vm/100, vm/100 (copy)",
    "vm/100, ct/100",
    "vm, VM",
    "vm, .vm.old"
  })
  void aMisplacedBackupKeepsItsChunksAndIsNamed(String from, String to) throws IOException {
    move(from, to);
    assertThat(collect(store).removedChunks()).isOne();
    assertThat(store.unaccounted())
        .isNotEmpty()
        .allSatisfy(one -> assertThat(one.text()).contains(to, "'vm/100/2026"));
    move(to, from);
    assertRestores(store, id(0));
    assertRestores(store, id(1));
    assertThat(store.unaccounted()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"saved.fidx", "vm/DISK.FIDX", "vm/100/no-suffix", FIRST + "/extra.fidx"})
  void anIndexIsRecognizedByItsContent(String name) throws IOException {
    Files.copy(store.directory(id(1)).resolve(DISK), root.resolve(name));
    store.remove(id(1));
    assertThat(collect(store).removedChunks()).isOne();
    assertThat(store.unaccounted()).singleElement().asString().contains(name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\uf022", "\uf03a"})
  void aBackupWhoseColonsACifsClientHasMappedIsAnOrdinaryOne(String colon) throws IOException {
    Path mapped = move(FIRST, FIRST.replace(":", colon));
    assertThat(store.list()).containsExactly(id(0), id(1));
    assertThat(collect(store).removedChunks()).isOne();
    assertRestores(store, id(0));
    assertThat(Verification.all(store, _ -> {}).ok()).isTrue();
    assertThat(store.unaccounted()).isEmpty();
    assertThat(backUp(store, 0, 5)).isEqualTo(id(2));
    store.remove(id(0));
    assertThat(mapped).doesNotExist();
    assertThat(collect(store).removedChunks()).isEqualTo(2);
  }

  @Test
  void ofTwoSpellingsOfOneNameBothKeepTheirChunks() throws IOException {
    Files.move(store.directory(id(0)), outside.resolve("first"));
    backUp(store, 0, 5);
    Files.move(outside.resolve("first"), root.resolve(FIRST.replace(':', '\uf022')));
    assertThat(store.list()).containsExactly(id(0), id(1));
    assertThat(collect(store).removedChunks()).isOne();
    store.remove(id(0));
    assertRestores(store, id(0));
  }

  @ParameterizedTest
  @ValueSource(strings = {FIRST + "/disk.zidx", "old/disk.fidx", "old/index.json.blob"})
  void anIndexOrManifestOfAnUnknownKindStopsIt(String name) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.write(root.resolve(name), new byte[5000]);
    assertStops(store, name);
  }

  @Test
  void aMisplacedBackupOfALaterReleaseStopsIt() throws IOException {
    Path manifest = move(FIRST, "old").resolve(Manifest.FILE);
    Files.delete(manifest);
    try (BlobCodec plain = new BlobCodec(Optional.empty())) {
      ByteBuffer json = StandardCharsets.UTF_8.encode("{\"quorate\":2}");
      Directories.write(manifest, List.of(plain.encode(json)));
    }
    assertStops(store, "old", "upgrade this node");
  }

  @Test
  void aMisplacedBackupWithoutItsIndexStopsIt() throws IOException {
    Files.move(move(FIRST, "old").resolve(DISK), outside.resolve(DISK));
    assertStops(store, "old/" + DISK, "is missing");
  }

  @ParameterizedTest
  @ValueSource(strings = {"old", "vm/old", FIRST + "/old"})
  void aLinkStopsItUnlessItStaysInTheDatastore(String name) throws IOException {
    Files.createSymbolicLink(root.resolve(name), outside);
    assertStops(store, name, "symbolic link");
    Files.delete(root.resolve(name));
    Files.createSymbolicLink(root.resolve(name), store.directory(id(1)));
    assertThat(collect(store).removedChunks()).isOne();
  }

  @Test
  void anUnreadableDirectoryStopsIt() throws IOException {
    assertStops(denying(move(FIRST, "old")), "old");
  }

  /** As on a Samba share with "mangled names = no". */
  @Test
  void aNameThatIsListedButCannotBeOpenedStopsIt() throws IOException {
    Datastore client =
        InterceptedFiles.view(
            store,
            new InterceptedFiles.Hook() {
              @Override
              public void before(Call call, Path path) {}

              @Override
              public Path cached(Path path) {
                return path.startsWith(root.resolve(FIRST)) ? outside.resolve("none") : path;
              }
            });
    assertStops(client, FIRST);
  }

  @Test
  void theClutterOfFileServersKeepsNothingAndStopsNothing() throws IOException {
    store.remove(backUp(store, 3, 5));
    try (BackupWriter _ = store.begin()) {
      collect(store); // leaves a generation
    }
    byte[] index = Files.readAllBytes(store.directory(id(1)).resolve(DISK));
    store.remove(id(1));
    List<Path> directories;
    try (Stream<Path> all = Files.walk(root)) {
      directories = all.filter(Files::isDirectory).toList();
    }
    for (Path directory : directories) {
      for (String name : List.of(".snapshot", ".zfs", "@eaDir", "#recycle")) {
        Files.write(Files.createDirectory(directory.resolve(name)).resolve(DISK), index);
      }
      for (String name : List.of(".DS_Store", "Thumbs.db", "._" + DISK)) {
        Files.writeString(directory.resolve(name), "clutter");
      }
      Files.write(directory.resolve(".nfs000000000123abcd00000001"), index);
    }
    Files.writeString(root.resolve("README"), "Backups");
    backUp(newStore(root.resolve("another")), 7, 3);
    Datastore squashed = denying(Files.createDirectory(root.resolve("lost+found")));
    assertThat(collect(squashed).removedChunks()).isEqualTo(3);
    assertThat(squashed.unaccounted()).isEmpty();
    store.pin(id(0), "restore");
    store.unpin(id(0), "restore");
    store.remove(id(0));
  }

  @Test
  void aBackupThatHasVanishedStopsItUntilItIsBackOrForgotten() throws IOException {
    collect(store);
    Files.move(store.directory(id(0)), outside.resolve("first"));
    assertStops(store, FIRST, "--forget-missing");
    assertThat(store.unaccounted()).singleElement().asString().contains(FIRST);
    Files.move(outside.resolve("first"), store.directory(id(0)));
    assertThat(collect(store).removedChunks()).isZero();
    FileTree.remove(store.directory(id(0)));
    assertThat(store.forgetMissing()).containsExactly(id(0));
    assertThat(collect(store).removedChunks()).isEqualTo(2);
  }

  @Test
  void theRemovalOfAMovedBackupExplainsItsFormerName() throws IOException {
    move(FIRST, FIRST.replace("/100/", "/899/"));

    store.remove(new BackupId(id(0).type(), "899", id(0).time()));

    assertThat(collect(store).removedChunks()).isEqualTo(3);
  }

  @Test
  void aBackupThatVanishesBeforeAnyScanStopsItToo() throws IOException {
    Files.move(store.directory(id(0)), outside.resolve("first"));

    assertStops(store, FIRST, "--forget-missing");
  }

  @Test
  void aRemovalThatDiesAtAnyStepExplainsTheAbsence() throws IOException {
    AtomicInteger left = new AtomicInteger(-1);
    Datastore dying =
        InterceptedFiles.view(
            store,
            (_, _) -> {
              if (left.getAndDecrement() <= 0) {
                throw new IOException("killed");
              }
            });
    for (int call = 0; left.get() < 0; call++) {
      BackupId id = backUp(store, 10 + call, 5);
      collect(store);
      left.set(call);
      Directories.attempt(() -> dying.remove(id));
      assertThat(store.unaccounted()).isEmpty();
      assertThat(collect(store).backups()).isEqualTo(store.list().size());
      store.remove(id);
    }
  }

  @Test
  void aBackupIsNotRemovedWithAnotherInsideIt() throws IOException {
    Path inner = move(FIRST, id(1) + "/inner");
    assertThatThrownBy(() -> store.remove(id(1))).hasMessageContaining("inner");
    assertThat(inner).isNotEmptyDirectory();
  }

  @Test
  void aSyncTakesNoUnlistedBackupForARemovedOne() throws IOException {
    Datastore target = newStore(outside);
    Sync.run(store, target, _ -> true, false, _ -> {});
    target.remove(id(1));
    move("vm", "VM");
    Sync.run(store, target, _ -> true, false, _ -> {});
    move("VM", "vm");
    assertThat(Sync.run(store, target, _ -> true, false, _ -> {}).copied()).isEmpty();
    assertThat(target.list()).containsExactly(id(0));
  }
}
