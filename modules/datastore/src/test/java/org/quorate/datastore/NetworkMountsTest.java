package org.quorate.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.quorate.datastore.Samples.assertRestores;
import static org.quorate.datastore.Samples.backUp;
import static org.quorate.datastore.Samples.collect;
import static org.quorate.datastore.Samples.digest;
import static org.quorate.datastore.Samples.id;
import static org.quorate.datastore.Samples.stage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.testing.Suite;
import org.quorate.testing.WithoutZfs;

/** Two mounts with separate caches, from the servers that {@code bin/test-storages} starts. */
@Tag(Suite.KERNEL_STORAGE)
@EnabledIfSystemProperty(named = "quorate.test.host", matches = "true")
@WithoutZfs
class NetworkMountsTest {
  private static final String SQUASHED = "/srv/nfs/squashed";

  /** The directory of Samba's share. */
  private static final Path SHARED = Path.of("/srv/cifs");

  /** The commands that undo the setup, last step first. */
  private static final Deque<List<String>> UNDO = new ArrayDeque<>();

  enum Share {
    NFS3("nfs", "127.0.0.1:" + SQUASHED, "vers=3,nolock,nosharecache"),
    NFS4("nfs", "127.0.0.1:/squashed", "vers=4.2,nosharecache"),
    /** The default second of caching would hide stale names on a slow machine. */
    CIFS("cifs", "//127.0.0.1/vms", "username=root,password=secret,nosharesock,actimeo=60");

    private final String type;
    private final String source;
    private final String options;

    Share(String type, String source, String options) {
      this.type = type;
      this.source = source;
      this.options = options;
    }
  }

  @TempDir static Path mounts;
  private Datastore first;
  private Datastore second;

  @BeforeAll
  static void mount() throws Exception {
    run("mount", "--mkdir", "-t", "tmpfs", "tmpfs", SQUASHED);
    UNDO.push(List.of("rmdir", SQUASHED));
    UNDO.push(List.of("umount", "--lazy", SQUASHED));
    run("exportfs", "-o", "rw,root_squash,no_subtree_check,fsid=1", "127.0.0.1:" + SQUASHED);
    UNDO.push(List.of("exportfs", "-u", "127.0.0.1:" + SQUASHED));
    for (Share share : Share.values()) {
      for (String client : List.of("-first", "-second")) {
        String point = Files.createDirectory(mounts.resolve(share + client)).toString();
        // Mounts of one minor version are one NFSv4 client, whose delegations the server would not
        // recall.
        String options =
            client.equals("-first") ? share.options : share.options.replace("vers=4.2", "vers=4.1");
        run("mount", "-t", share.type, "-o", options, share.source, point);
        UNDO.push(List.of("umount", point));
      }
    }
  }

  @AfterAll
  static void unmount() throws Exception {
    while (!UNDO.isEmpty()) {
      run(UNDO.pop().toArray(String[]::new));
    }
  }

  private static void run(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as("%s: %s", List.of(command), output).isZero();
  }

  private void open(Share share) throws IOException {
    UUID name = UUID.randomUUID();
    first = Samples.newStore(mounts.resolve(share + "-first/" + name));
    second = Datastore.open(mounts.resolve(share + "-second/" + name), Optional.empty());
    assertThat(Files.getAttribute(first.root(), "unix:dev"))
        .isNotEqualTo(Files.getAttribute(second.root(), "unix:dev"));
    assertThat(Files.getOwner(first.root()).getName())
        .isEqualTo(share == Share.CIFS ? "root" : "nobody");
  }

  @ParameterizedTest
  @EnumSource
  void anotherClientReusesPinsAndRemovesABackup(Share share) throws Exception {
    open(share);
    BackupId old = backUp(first, 0, 1, 2);
    assertThat(second.list()).containsExactly(old);
    Path chunk = second.chunkFile(digest(second, 1));
    FileTime stamp = Files.getLastModifiedTime(chunk);
    assertThat(stamp.toInstant().getNano()).isEqualTo((Files.size(chunk) + 1) * 1000);
    try (BackupWriter writer = second.begin()) {
      stage(writer, 1);
      assertThat(writer.storedBytes()).isZero();
      assertThat(writer.commit(old)).isEqualTo(id(1));
    }

    assertThat(first.pins(old)).isEmpty();
    second.pin(old, "restore");
    assertThatThrownBy(() -> first.remove(old)).hasMessageContaining("restore");
    assertRestores(second, old);
    second.unpin(old, "restore");
    first.remove(old);
    assertThatThrownBy(() -> second.pin(old, "late")).hasMessageContaining("does not exist");
    assertThat(collect(second).removedChunks()).isOne();
    assertRestores(first, id(1));
  }

  @ParameterizedTest
  @EnumSource
  void aChunkThatAnotherClientFindsDamagedIsWrittenAgain(Share share) throws Exception {
    open(share);
    BackupId old = backUp(first, 0, 1, 2);
    Samples.rot(second.chunkFile(digest(second, 1)));
    assertThat(first.chunks().damaged()).isEmpty();
    assertThat(Verification.all(second, _ -> {}).damagedChunks()).isOne();
    backUp(first, 1, 1);
    assertRestores(first, old);
    if (share == Share.CIFS) {
      await().until(() -> !hasOpen(second.chunkFile(digest(second, 1))));
    }
    assertThat(Verification.all(second, _ -> {}).ok()).isTrue();
    assertRestores(second, old);
  }

  /** A CIFS client defers a close, and meanwhile reads that file even if it has been replaced. */
  private static boolean hasOpen(Path file) throws IOException {
    return Files.readString(Path.of("/proc/fs/cifs/open_files")).contains(" " + file.getFileName());
  }

  @ParameterizedTest
  @EnumSource
  void aCollectionKeepsTheChunksOfAnotherClientsWriter(Share share) throws Exception {
    open(share);
    first.remove(backUp(first, 0, 1, 2));
    BackupId firstOfItsType = new BackupId("ct", "200", id(1).time());
    try (BackupWriter writer = first.begin()) {
      stage(writer, 1, 3);
      assertThat(collect(second).waitingFor()).hasSize(1);
      assertThat(writer.reuse(digest(first, 2))).isFalse();
      assertThat(collect(second).removedChunks()).isZero();
      writer.commit(firstOfItsType);
    }
    assertThat(collect(second).removedChunks()).isOne();
    assertRestores(first, firstOfItsType);
    assertRestores(second, firstOfItsType);
  }

  @ParameterizedTest
  @EnumSource
  void aCachedAbsenceHidesNoBackupFromACollection(Share share) throws Exception {
    open(share);
    backUp(first, 0, 1);
    Progress silent = new Progress(_ -> {});
    assertThat(UsedChunks.mark(first, silent).backups()).isOne();
    // A rename stands for the first commit, which could outlast the cache on a slow machine.
    Path type = first.root().resolve(BackupId.VM);
    Path hidden = Files.move(type, first.root().resolve("hidden"));
    assertThat(second.root().resolve(BackupId.VM)).doesNotExist();
    Directories.rename(hidden, type);
    assertThat(UsedChunks.mark(second, silent).backups()).isOne();
  }

  private Datastore onServer() throws IOException {
    return Datastore.open(SHARED.resolve(first.root().getFileName()), Optional.empty());
  }

  @Test
  void whatWasWrittenOverSmbIsUsedDirectlyOnTheServer() throws Exception {
    open(Share.CIFS);
    BackupId kept = backUp(first, 0, 1, 2);
    BackupId pruned = backUp(first, 1, 3);
    assertThat(collect(first).removedChunks()).isZero();
    Datastore direct = onServer();
    assertThat(Directories.names(direct.root().resolve("vm/100")))
        .contains("2026-12-19T18\uf02200\uf02200Z");
    assertThat(direct.list()).containsExactly(kept, pruned);
    assertThat(direct.unaccounted()).isEmpty();
    direct.remove(pruned);
    assertThat(collect(direct).removedChunks()).isOne();
    assertThat(Verification.all(direct, _ -> {}).ok()).isTrue();
    assertRestores(direct, kept);
    assertThat(collect(second).removedChunks()).isZero();
    assertRestores(second, kept);
  }

  @Test
  void whatWasWrittenDirectlyKeepsItsChunksUnderSambasShortNames() throws Exception {
    open(Share.CIFS);
    Datastore direct = onServer();
    BackupId kept = backUp(direct, 0, 1, 2);
    direct.remove(backUp(direct, 1, 3));
    assertThat(direct.takeInventory()).isEmpty();
    assertThat(second.list()).isEmpty();
    assertThat(second.unaccounted()).singleElement().asString().contains(kept.toString(), "U+F022");
    assertThat(collect(second).removedChunks()).isOne();
    assertRestores(direct, kept);

    // The remedy.
    Files.move(
        direct.directory(kept), direct.root().resolve(kept.toString().replace(':', '\uf022')));
    assertThat(collect(first).backups()).isOne();
    assertThat(first.unaccounted()).isEmpty();
    assertRestores(first, kept);
    assertRestores(direct, kept);
  }

  @ParameterizedTest
  @EnumSource
  void aWriterThatAnotherClientAbortedCannotCommit(Share share) throws Exception {
    open(share);
    try (BackupWriter writer = first.begin()) {
      stage(writer, 1);
      second.abortWriter(second.writers().getFirst().name());
      assertThatThrownBy(() -> writer.commit(id(0))).hasMessageContaining("aborted");
    }
    assertThat(second.list()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void aFileThatAnotherClientReadsDoesNotStopACollection(Share share) throws Exception {
    open(share);
    first.remove(backUp(first, 0, 1, 2));
    try (FileChannel _ = FileChannel.open(first.chunkFile(digest(first, 1)))) {
      assertThat(collect(second).removedChunks()).isPositive();
    }
    assertRestores(second, backUp(first, 1, 1, 2));
  }

  @ParameterizedTest
  @EnumSource
  void aBackupWithAnOpenFileIsRemovedOrStaysComplete(Share share) throws Exception {
    open(share);
    BackupId old = backUp(first, 0, 1);
    assertRestores(second, old);
    try (FileChannel _ = FileChannel.open(first.directory(old).resolve(Samples.DISK))) {
      first.remove(old);
      assertThat(first.list()).isEmpty();
    } catch (IOException refused) { // depends on the SMB server
      assertThat(share).isEqualTo(Share.CIFS);
      assertThat(refused).hasMessageContaining("try again");
      assertRestores(first, old);
    }
    second.remove(old);
    assertThat(first.list()).isEmpty();
  }
}
