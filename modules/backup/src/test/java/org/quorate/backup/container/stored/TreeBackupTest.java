package org.quorate.backup.container.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.backup.container.CopyNode;
import org.quorate.container.config.IdMap;
import org.quorate.container.rootfs.ArchiveBudget;
import org.quorate.container.rootfs.DataRange;
import org.quorate.container.rootfs.PaxHeaders;
import org.quorate.container.rootfs.TarReader;
import org.quorate.container.rootfs.TreeFile;
import org.quorate.container.rootfs.TreeWalk;
import org.quorate.container.rootfs.UnpackOptions;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.IndexReader;
import org.quorate.datastore.StallGuard;
import org.quorate.datastore.StoredBackup;
import org.quorate.datastore.format.ChunkIndex;
import org.quorate.datastore.format.ContentDigest;
import org.quorate.datastore.format.DamagedData;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.storage.tracking.BackupTracking;
import org.quorate.storage.tracking.ChangeTracking;
import org.quorate.storage.tracking.SuspectBackups;
import org.quorate.testing.Seeds;
import org.quorate.testing.Suite;

class TreeBackupTest {
  @TempDir Path directory;
  private Path root;
  private Datastore store;
  private final Random random = new Random(Seeds.ofRun());
  private final List<String> log = new ArrayList<>();
  private final Progress progress =
      new Progress() {
        @Override
        public void line(String text) {
          log.add(text);
        }

        @Override
        public void warn(String text) {
          log.add("WARN: " + text);
        }
      };

  /** In the future, so that new files count as settled. */
  private Instant now = Instant.now().plusSeconds(3600).truncatedTo(ChronoUnit.SECONDS);

  private List<String> excludes = List.of();
  private long added;

  @BeforeEach
  void create() throws IOException {
    root = Files.createDirectory(directory.resolve("root"));
    Datastore.create(Files.createDirectory(directory.resolve("store")));
    store = Datastore.open(directory.resolve("store"), Optional.of(DatastoreKey.generate()));
  }

  private byte[] write(String name, int length) throws IOException {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    Files.write(root.resolve(name), bytes);
    return bytes;
  }

  private String sh(String script) throws IOException {
    return CopyNode.sh(root, script);
  }

  private ChangeTracking tracking() {
    return new ChangeTracking(directory.resolve("pve"));
  }

  /** Makes a further pass after each script. */
  private StoredBackup backUp(String... scripts) throws Exception {
    log.clear();
    now = now.plusSeconds(1);
    try (BackupWriter writer = store.begin()) {
      BackupId name = new BackupId("ct", "200", now);
      var tracking =
          new BackupTracking(tracking(), new NodeName("node1"), new StorageId("ds"), name);
      TreeBackup tree = new TreeBackup(store, writer, StallGuard.NONE, name, tracking, progress);
      tree.follow(store.list("ct", "200"));
      TreeWalk.Scope scope =
          new TreeWalk.Scope(root, IdMap.PRIVILEGED, List.of(), excludes, directory);
      tree.pass(scope, now, 0, () -> {}, progress);
      for (String script : scripts) {
        sh(script);
        tree.pass(scope, now, 0, () -> {}, progress);
      }
      StoredBackup backup = store.backup(tree.commit(_ -> {}));
      added = writer.storedBytes();
      return backup;
    }
  }

  private Path extract(StoredBackup backup, String top) throws IOException {
    Path target = Files.createTempDirectory(directory, "out");
    try (StoredTree tree = StoredTree.open(backup)) {
      Files.copy(tree.tar(top), directory.resolve("a.tar"), StandardCopyOption.REPLACE_EXISTING);
    }
    CopyNode.sh(target, "tar -xpf ../a.tar");
    return target;
  }

  private void assertRestores(StoredBackup backup) throws IOException {
    String state =
        "(find . -printf '%p %y %m %n %T@ %l\\n'; find . -type f -exec cksum {} +) | LC_ALL=C sort | cat -v";
    assertThat(CopyNode.sh(extract(backup, "/"), state)).isEqualTo(sh(state));
  }

  @Test
  void everyKindOfFileComesBack() throws Exception {
    write("large", 5 << 20);
    sh(
"""
long=$(printf 'n%0200d\\351' 0); mkdir -p a/$long a.b a-b; echo x >a/$long/$long
ln a/$long/$long a.b/hard; ln -s a/$long soft; ln -s / out; ln -P soft soft2; mkfifo fifo
touch -d '1960-01-01 00:00:00.25' empty; chmod 4750 large; echo y >"$(printf 'new\\nline\\377')"
truncate -s 9M holes $long; echo middle >>$long; truncate -s 20M $long
cp large tail; truncate -s 8M tail; echo end >>tail
""");
    StoredBackup backup = backUp();
    assertRestores(backup);
    assertThat(extract(backup, "/a.b").resolve("a.b/hard")).hasContent("x");
    assertThat(CopyNode.sh(extract(backup, "/holes"), "stat -c %b holes")).isEqualTo("0");
    try (StoredTree tree = StoredTree.open(backup)) {
      assertThat(
              Arrays.mismatch(
                  tree.content("/tail").readAllBytes(), Files.readAllBytes(root.resolve("tail"))))
          .isEqualTo(-1);
      assertThat(tree.list("/", 3)).extracting(TreeFile::name).containsExactly("a", "a-b", "a.b");
      assertThat(tree.find("/out/etc")).isEmpty();
      assertThat(tree.find("/a.b/hard").orElseThrow().size()).isEqualTo(2);
    }
    assertRestores(backUp());
    assertThat(added).isZero();
  }

  @Test
  void onlyChangedFilesAreReadEvenIfTheirSizeAndMtimeAreKept() throws Exception {
    write("large", 3 << 20);
    sh("mkdir a b; echo one >a/f; echo two >b/f; echo old >c; touch -d @5 a/f b/f c; sleep 0.02");
    backUp();
    sh("mv a t; mv b a; mv t b; echo new >c; touch -d @5 c");
    assertRestores(backUp("echo later >d; rm c"));
    assertThat(log.get(1)).contains(": 12.0 B read, 3.0 MiB unchanged");
    assertThat(log.get(2)).contains(": 6.0 B read", "(0.0 B compared)");
  }

  @Test
  void aFileThatChangedJustBeforeABackupIsReadAgain() throws Exception {
    now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    write("racy", 100);
    backUp();
    backUp();
    assertThat(log.getLast()).contains("100.0 B read, 0.0 B unchanged");
  }

  @Test
  void anInsertionStoresOnlyNearbyChunks() throws Exception {
    random.setSeed(1);
    write("large", 12 << 20);
    backUp();
    sh("(echo more; cat large) >moved; rm large");
    assertRestores(backUp());
    assertThat(added).isLessThan(5 << 20);
  }

  @Test
  void aMostlyUnusedPackIsGivenUp() throws Exception {
    write("a", 100_000);
    write("b", 1000);
    backUp();
    sh("rm a");
    assertThat(backUp().index(StoredTree.DATA).bytes()).isEqualTo(101_000);
    StoredBackup third = backUp();
    assertThat(third.index(StoredTree.DATA).bytes()).isEqualTo(1000);
    assertRestores(third);
  }

  @ParameterizedTest
  @CsvSource({
    "root.data.didx,true",
    "root.data.didx,false",
    "root.catalog.didx,true",
    "root.catalog.didx,false"
  })
  void theNextBackupRepairsLostChunks(String name, boolean missing) throws Exception {
    write("a", 1000);
    write("b", 1000);
    write("large", 2 << 20);
    StoredBackup first = backUp();
    ChunkIndex index = first.index(name);
    for (int chunk = 0; chunk < index.count(); chunk++) {
      Path file = store.chunkFile(index.digest(chunk));
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length - 1] ^= 1;
      Files.delete(file);
      if (!missing) {
        Files.write(file, bytes);
      }
    }
    assertRestores(backUp());
    assertThat(log).anyMatch(line -> line.startsWith("WARN"));
    assertRestores(first);
  }

  @Test
  void theSampleFindsAChangeThatLeftTheTimesAlone() throws Exception {
    write("a", 4);
    Datastore finding = store;
    Datastore.create(Files.createDirectory(directory.resolve("second")));
    Datastore second = Datastore.open(directory.resolve("second"), Optional.empty());
    StoredBackup first = backUp();
    store = second;
    BackupId full = backUp().id();
    BackupId incremental = backUp().id();
    store = finding;
    try (BackupWriter writer = store.begin();
        IndexReader reader = first.reader(first.index(StoredTree.CATALOG))) {
      CatalogCursor cursor = new CatalogCursor(reader, 0);
      CatalogWriter other = new CatalogWriter(writer, StallGuard.NONE);
      other.add(cursor.current().orElseThrow());
      other.addPacked(cursor.advanceTo("/a").orElseThrow(), ByteBuffer.allocate(4));
      other.finish().addTo(writer);
      first.manifest().attributes().forEach(writer::attribute);
      writer.commit(first.id());
    }
    StoredBackup next = backUp();
    assertThat(next.manifest().attributes()).containsKey("bitmap-mismatch");
    assertRestores(next);

    store = second;
    BackupId later = backUp().id();
    assertThat(log.getFirst()).startsWith("reading all files").contains("has missed a write");
    SuspectBackups suspects = new SuspectBackups(tracking(), second);
    assertThat(suspects.reason(incremental)).isPresent();
    assertThat(suspects.reason(full)).isEmpty();
    assertThat(suspects.reason(later)).isEmpty();
    assertThat(suspects.reason(backUp().id())).isEmpty();
    assertThat(log.getFirst()).startsWith("reading the files that have changed");
  }

  @Test
  void anotherKeyReadsEverything() throws Exception {
    write("a", 4);
    backUp();
    store = Datastore.open(store.root(), Optional.of(DatastoreKey.generate()));
    assertRestores(backUp());
    assertThat(log.getFirst()).contains("key has changed");
  }

  @Test
  void patternsExcludeWhatTheyDoInAnArchive() throws Exception {
    sh(
        "mkdir -p tmp/d a/tmp a/cache lost+found a/lost+found; touch a/tmp/f a/x.log a/cache/f a/nocache");
    excludes = List.of("./tmp/?*", "*.log", "cache");
    List<String> paths = new ArrayList<>();
    try (StoredTree tree = StoredTree.open(backUp())) {
      tree.walk("/", file -> paths.add(file.path()));
    }
    assertThat(paths)
        .containsExactly("/", "/a", "/a/lost+found", "/a/nocache", "/a/tmp", "/a/tmp/f", "/tmp");
  }

  @Test
  @Tag(Suite.SLOW)
  void aLargeCatalogIsSearched() throws Exception {
    sh("mkdir a; (cd a; seq 2500 | split -l 1 -a 4 --numeric-suffixes=1); cp -al a b; touch c");
    try (StoredTree tree = StoredTree.open(backUp())) {
      assertThat(tree.list("/", 10)).extracting(TreeFile::name).containsExactly("a", "b", "c");
      assertThat(tree.list("/b", 5000)).hasSize(2500);
      for (int number : random.ints(10, 1, 2501).toArray()) {
        assertThat(tree.content("/b/x%04d".formatted(number))).hasContent(number + "\n");
      }
    }
  }

  @Test
  void aMutatedEntryIsRefusedOrYieldsOneTarEntryInsideTheRoot() throws Exception {
    TreeFile file =
        new TreeFile(
            "/a./.b",
            TreeFile.Kind.FILE,
            0644,
            1,
            2,
            2000,
            now,
            "",
            0,
            0,
            Map.of("user.a", "b", "system.posix_acl_access", "0123456789ab"));
    List<CatalogEntry> seeds =
        List.of(
            new CatalogEntry(
                file,
                5,
                now,
                List.of(new DataRange(512, 512)),
                List.of(new CatalogEntry.Piece(new ContentDigest(1, 2, 3, 4), 7, 512))),
            new CatalogEntry(file.linkedTo("/.a"), 0, now, List.of(), List.of()));
    int refused = 0;
    int rounds = Seeds.repetitions(4000, 400_000);
    for (int round = 0; round < rounds; round++) {
      byte[] bytes = CatalogCodec.encode(seeds.get(round % 2));
      for (int left = random.nextInt(3); left >= 0; left--) {
        bytes[random.nextInt(bytes.length)] =
            (byte) (random.nextBoolean() ? random.nextInt() : "./\0\377".charAt(random.nextInt(4)));
      }
      try {
        CatalogEntry entry =
            CatalogCodec.decode(
                ByteBuffer.wrap(
                    bytes, 0, round % 9 == 0 ? random.nextInt(bytes.length) : bytes.length));
        try (TarReader tar =
            new TarReader(
                new ByteArrayInputStream(PaxHeaders.of(entry.file(), entry.ranges())),
                new ArchiveBudget(UnpackOptions.BACKUP))) {
          assertThat(tar.next().orElseThrow().leavesRoot()).as(Seeds.replay(getClass())).isFalse();
        }
      } catch (DamagedData expected) {
        refused++;
      }
    }
    assertThat(refused).isStrictlyBetween(rounds / 10, rounds * 9 / 10);
  }

  @ParameterizedTest
  @CsvSource({"/a,/a/below-a-link", "/b,/a", "/a,/a", "/a,/no/parent"})
  void aCatalogThatIsNoTreeIsRefused(String first, String second) throws Exception {
    try (BackupWriter writer = store.begin()) {
      CatalogWriter catalog = new CatalogWriter(writer, StallGuard.NONE);
      for (String path : List.of("/", first, second)) {
        TreeFile.Kind kind = path.equals("/") ? TreeFile.Kind.DIRECTORY : TreeFile.Kind.SYMLINK;
        catalog.add(
            new CatalogEntry(
                new TreeFile(path, kind, 0, 0, 0, 0, now, "", 0, 0, Map.of()),
                0,
                now,
                List.of(),
                List.of()));
      }
      catalog.finish().addTo(writer);
      StoredBackup backup = store.backup(writer.commit(new BackupId("ct", "200", now)));
      assertThatThrownBy(() -> extract(backup, "/")).hasMessageContaining("catalog is invalid");
    }
  }

  @ParameterizedTest
  @CsvSource({"root.pxar.didx", "root.mpxar.didx"})
  void pxarIsRefusedByName(String name) throws Exception {
    try (BackupWriter writer = store.begin()) {
      writer.addIndex(name, new ChunkIndex.Dynamic().build());
      StoredBackup backup = store.backup(writer.commit(new BackupId("ct", "200", now)));
      assertThatThrownBy(() -> StoredTree.open(backup)).hasMessageContaining("pxar format");
    }
  }
}
