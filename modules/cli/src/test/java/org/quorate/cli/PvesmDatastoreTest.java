package org.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.MethodTable;
import org.quorate.api.storage.StorageMethods;
import org.quorate.cli.schema.PathText;
import org.quorate.clusterfs.difference.UnifiedDiff;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.BootTest;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.Verification;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.datastore.format.Manifest;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.BackupOwner;
import org.quorate.storage.Content;
import org.quorate.storage.NameClaim;
import org.quorate.storage.Retention;
import org.quorate.storage.StoredFile;
import org.quorate.storage.StoredFiles;
import org.quorate.storage.VolumeId;
import org.quorate.storage.key.KeyRing;
import org.quorate.storage.key.KeyText;
import org.quorate.storage.mount.ExpectedMounts;
import org.quorate.storage.node.BackupPruning;
import org.quorate.storage.node.NewDirectories;
import org.quorate.storage.node.StorageStatus;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.StoredVerification;
import org.quorate.tree.Tree;
import org.quorate.tree.identity.GuestIdentities;

/** {@code pvesm} on datastores, with the real methods and directories. */
class PvesmDatastoreTest {
  private static final NodeName NODE = new NodeName("node1");
  private static final StorageId STORE = new StorageId("store");

  @TempDir Path dir;
  private Path pve;
  private Path data;
  private Path keyFile;
  private Storages storages;
  private MethodTable table;

  @BeforeEach
  void aDatastore() throws IOException {
    data = dir.resolve("data");
    keyFile = dir.resolve("store.key");
    newCluster("pve");
    ok("add datastore store --path " + data);
  }

  private void newCluster(String name) throws IOException {
    pve = Files.createDirectory(dir.resolve(name));
    Files.writeString(
        pve.resolve("storage.cfg"), "dir: local\n\tpath " + dir + "/local\n\tcontent iso\n");
    storages =
        new Storages(
            pve.resolve("storage.cfg"),
            NODE,
            new ExpectedMounts(Path.of("/proc/self/mountinfo"), dir, Optional.empty()));
    table =
        new MethodTable(
            List.of(
                new StorageMethods(
                    storages,
                    new Tree(pve, Tree.LIMIT),
                    (_, edit) -> edit.call(),
                    _ -> Optional.empty(),
                    status("node1"),
                    NameClaim.ANY)));
  }

  private StorageStatus status(String node) {
    return new StorageStatus(
        storages, new NodeName(node), Optional.of(new NewDirectories(storages, dir.resolve(node))));
  }

  /** Why the storage is inactive for a daemon that has just started; empty if it is active. */
  private String absence(String node) throws IOException {
    StorageStatus status = status(node);
    String reason;
    do {
      reason =
          Objects.toString(
              status.row(storages.definition(STORE), StorageStatus.Parts.NONE).reason(), "");
    } while (reason.contains("not responding"));
    return reason;
  }

  private Terminal terminal() {
    return new Terminal(
        table.methods(),
        (verb, path, given) ->
            table.answer(
                verb,
                path,
                given,
                (_, _, _, _) -> {
                  throw new AssertionError("a task was started");
                }));
  }

  private String ok(String line) {
    Terminal terminal = terminal();
    assertThat(terminal.run(((line.startsWith("pvesh") ? "" : "pvesm ") + line).split(" ")))
        .as(terminal.complained())
        .isZero();
    return terminal.shown();
  }

  private void refused(String line, String reason) {
    Terminal terminal = terminal();
    assertThat(terminal.run(("pvesm " + line).split(" "))).isNotZero();
    assertThat(terminal.complained()).contains(reason);
  }

  private VolumeId backUp(String group, int day) throws IOException {
    try (BackupWriter writer = storages.datastores().openForWriting(STORE).begin()) {
      writer.addBlob("a.blob", new byte[] {7});
      owner(!group.startsWith("host")).attributes().forEach(writer::attribute);
      return VolumeId.of(
          STORE,
          writer.commit(BackupId.parse(group + "/2026-01-0" + day + "T12:00:00Z").orElseThrow()));
    }
  }

  private BackupOwner owner(boolean ofGuest) throws IOException {
    Path pve = dir.resolve("pve");
    Files.writeString(
        Files.createDirectories(pve.resolve("nodes/node1/qemu-server")).resolve("100.conf"),
        "memory: 16\n");
    GuestIdentities identities = new GuestIdentities(pve);
    return new BackupOwner(
        identities.cluster().require(),
        Optional.of(identities.require(new VmId(100))).filter(_ -> ofGuest),
        1);
  }

  private void noBackup(String reason) {
    assertThatThrownBy(() -> backUp("vm/100", 9)).hasMessageContaining(reason);
  }

  private void restores(VolumeId backup) throws IOException {
    assertThat(storages.datastores().backup(backup).orElseThrow().blob("a.blob"))
        .containsExactly(7);
  }

  private VolumeId encryptedBackup() throws IOException {
    ok("key create store");
    ok("key export store --output " + keyFile);
    return backUp("vm/100", 1);
  }

  private String fingerprint() throws IOException {
    return KeyRing.fingerprint(storages.definition(STORE)).orElseThrow();
  }

  @Test
  void aBackupIsRefusedUntilTheKeyIsInAFile() throws IOException {
    assertThat(ok("key show store")).isEqualTo("state: none\n");
    refused("key export store", "has no encryption key");
    assertThat(ok("key create store")).contains("state: unexported");
    refused("key export store --output " + dir + "/missing/key", "missing");
    refused("key export store --output " + pve + "/storage.cfg", "already exists");
    noBackup("pvesm key export store");

    ok("key export store --output " + keyFile);

    restores(backUp("vm/100", 1));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(keyFile)))
        .isEqualTo("rw-------");
    assertThat(keyFile).hasContent(ok("key export store"));
    assertThat(ok("pvesh get /storage/store --output-format json"))
        .contains(fingerprint())
        .doesNotContain("BEGIN");
    ok("set store --encryption-key " + fingerprint());
    refused("set store --encryption-key autogen", "pvesm key");
  }

  @Test
  void noLossOfTheKeyLeadsToPlainBackups() throws IOException {
    VolumeId backup = encryptedBackup();
    Path stored = pve.resolve(KeyRing.keyFile(fingerprint()));
    Files.delete(stored);
    noBackup("is missing");
    assertThat(ok("list store")).contains(backup.toString());
    Files.writeString(stored, KeyText.format(DatastoreKey.generate()).reveal());
    noBackup("has another key");
    assertThat(ok("key show store")).contains("damaged");
    ok("key import store " + keyFile);
    assertThat(stored.getParent()).isDirectoryContaining("glob:**.found");
    Path config = pve.resolve("storage.cfg");
    Files.writeString(config, Files.readString(config).replace(fingerprint(), "0"));
    noBackup("is missing");
    ok("set store --delete encryption-key");
    noBackup("takes no unencrypted backups");
    ok("remove store");
    ok("add datastore store --path " + data);
    noBackup("takes no unencrypted backups");

    ok("key import store " + stored);
    restores(backup);
  }

  @Test
  void aKeyIsReplacedOnlyByForceAndIsKept() throws IOException {
    VolumeId backup = encryptedBackup();
    Path stored = pve.resolve(KeyRing.keyFile(fingerprint()));
    refused("key create store", "already has the key");
    ok("key create store --force 1");
    noBackup("exported");
    refused("key import store " + stored, "already has the key");
    ok("key import store " + stored + " --force 1");
    restores(backup);
  }

  @Test
  void aKeyDoesNotSilentlyLockOutPlainBackups() throws IOException {
    backUp("vm/100", 1);
    refused("key create store", "has unencrypted backups");
    refused("key create local", "not a datastore");
  }

  @Test
  void aNewClusterAddsTheDatastoreWithItsKey() throws IOException {
    VolumeId backup = encryptedBackup();
    Files.writeString(keyFile, "\ufeff" + Files.readString(keyFile).replace("\n", "\r\n"));
    newCluster("rebuilt");
    String add = "add datastore store --path " + data + " --encryption-key ";
    refused(add + "autogen", "encrypted with another key");
    refused(add + Files.createFile(dir.resolve("empty")), "not a complete datastore key");
    refused("add dir other --path " + dir + " --encryption-key " + keyFile, "no such property");

    ok(add + keyFile);

    restores(backup);
    restores(backUp("vm/100", 2));
  }

  @Test
  void aVanishedDatastoreIsInitializedOnlyOnRequest() throws IOException {
    Files.move(data, dir.resolve("unmounted"));
    Files.createDirectory(data);

    assertThat(absence("node1")).contains("there is no datastore");
    noBackup("there is no datastore");
    refused("list store", "there is no datastore");
    assertThat(data).isEmptyDirectory();

    ok("init store");
    assertThat(absence("node1")).isEmpty();
  }

  @Test
  void eachNodeInitializesALocalDatastoreOnce() throws IOException {
    Files.move(data, dir.resolve("of-node1"));
    assertThat(absence("node2")).isEmpty();
    Files.move(data, dir.resolve("of-node2"));
    assertThat(absence("node2")).isNotEmpty();
    Files.writeString(dir.resolve("fstab"), "/dev/sdz " + data + " ext4\n");
    assertThat(absence("node3")).isNotEmpty();
    Files.delete(dir.resolve("fstab"));
    ok("set store --shared 1");
    assertThat(absence("node4")).isNotEmpty();
    assertThat(data).doesNotExist();
  }

  @Test
  void aDatastoreDependsOnTheStorageThatContainsIt() throws IOException {
    ok("add dir nas --shared 1 --path " + dir + "/nas");
    ok("add datastore inner --path " + dir + "/nas/inner");
    assertThat(storages.definition(new StorageId("inner")).shared()).isTrue();
    ok("set nas --is_mountpoint 1");
    refused("list inner", "nothing is mounted");
    refused("add datastore second --path " + dir + "/nas/second", "nothing is mounted");
    assertThat(dir.resolve("nas/second")).doesNotExist();
  }

  @Test
  void aDirectoryHasOneStorage() throws IOException {
    VolumeId backup = backUp("vm/100", 1);
    refused("add datastore twin --path " + data + "/", "already uses");
    refused(
        "add datastore twin --path " + Files.createSymbolicLink(dir.resolve("link"), data),
        "already uses");
    Path config = pve.resolve("storage.cfg");
    Files.writeString(
        config, Files.readString(config) + "\ndatastore: twin\n\tpath " + data + "\n");
    refused("list twin", "already uses");
    assertThat(storages.datastores().volumeAt(storages.path(backup))).contains(backup);
  }

  @Test
  void aBackupServersDirectoryIsNotChanged() throws IOException {
    Path chunks = Files.createDirectories(dir.resolve("pbs/.chunks"));
    ok("remove store");
    ok("add datastore store --path " + chunks.getParent());
    ok("init store");
    assertThat(absence("node2")).isEmpty();
    assertThat(storages.datastores().isReadOnly(STORE)).isTrue();
    noBackup("read-only");
    assertThat(chunks.getParent().toFile().list()).containsExactly(".chunks");
  }

  @Test
  void invalidSettingsAreRefused() throws IOException {
    refused("set store --content images", "does not support");
    refused("set store --gc-schedule sometimes", "gc-schedule");
    refused("set store --sync-to store", "another storage");
    refused("set store --sync-to local", "another storage");
    refused("path store:backup/vzdump-qemu-100.tar", "not a valid volume name");
    Files.createDirectories(dir.resolve("half/vm"));
    refused("add datastore half --path " + dir + "/half", "no '.chunks'");
    ok("set store --gc-schedule never --verify-schedule sat");
  }

  @Test
  void aDamagedBackupNeitherHidesNorDisplacesAnother() throws IOException {
    VolumeId old = backUp("vm/100", 1);
    VolumeId good = backUp("vm/100", 2);
    VolumeId bad = backUp("vm/100", 3);
    VolumeId oldHost = backUp("host/demo", 1);
    backUp("host/demo", 2);
    backUp("ct/100", 1);
    Files.writeString(storages.path(bad).resolve(Manifest.FILE), "x");

    assertThat(ok("list store"))
        .contains(good + " ", bad + " ", "pbs-vm", "pbs-ct", "cluster-config");
    assertThat(pruned("")).containsExactlyInAnyOrder(old, oldHost);
    assertThat(pruned(" --type host")).containsExactly(oldHost);
  }

  @Test
  void aBackupThatCannotBeReadIsNotDamagedAndPrunesNothing() throws IOException {
    VolumeId old = backUp("vm/100", 1);
    VolumeId unreadOld = backUp("vm/100", 2);
    backUp("vm/100", 3);
    VolumeId unreadNew = backUp("vm/100", 4);
    StoredFiles files = storages.stored(STORE);
    List<StoredFile> all = new ArrayList<>(files.list(Content.BACKUP));
    for (VolumeId id : List.of(unreadOld, unreadNew)) {
      Thread.currentThread().interrupt(); // makes the read of the manifest fail
      StoredFile unread;
      try {
        unread = files.find(id).orElseThrow();
      } finally {
        Thread.interrupted();
      }
      assertThat(unread.details().isDamaged()).isFalse();
      all.replaceAll(file -> file.id().equals(id) ? unread : file);
    }

    assertThat(all)
        .map(Retention.parse("keep-last=1").marks(all, LocalDateTime.of(2027, 1, 1, 0, 0))::get)
        .containsExactly("remove", "keep", "keep", "keep");
  }

  private List<VolumeId> pruned(String options) {
    return ok("prune-backups store --keep-last 1 --dry-run" + options)
        .lines()
        .filter(line -> line.startsWith("remove"))
        .map(line -> VolumeId.parse(line.replaceFirst(".* ", "")))
        .toList();
  }

  @Test
  void notesAndProtectionTakeEverySpellingOfTheVolume() throws IOException {
    VolumeId first = backUp("vm/100", 1);
    VolumeId second = backUp("vm/100", 2);
    String content = "/nodes/node1/storage/store/content/";
    ok("set store --max-protected-backups 1");
    ok("pvesh set " + content + first.name() + " --notes monthly --protected 1");
    ok("pvesh set " + content + first + " --protected 1");

    assertThat(ok("pvesh get " + content + PathText.encode(first.toString()))).contains("monthly");
    assertThat(ok("pvesh complete-words get " + content + "store:backup/vm/1"))
        .contains(content + first);
    assertThat(ok("path " + first)).isEqualTo(data + "/vm/100/2026-01-01T12:00:00Z\n");
    refused("free " + first.name() + " --storage store", "is protected");
    assertThat(pruned("")).isEmpty();
    assertThatThrownBy(() -> storages.stored(STORE).keep(second, true))
        .hasMessageContaining("allows 1");
  }

  @Test
  void noDiffShowsAKey() throws IOException {
    encryptedBackup();
    assertThat(
            UnifiedDiff.of(KeyRing.keyFile(fingerprint()), null, Files.readAllBytes(keyFile))
                .text())
        .hasLineCount(1)
        .contains("differ");
  }

  @Test
  void pinnedBackupsAndTheLastThatBootedAreKeptAndListedAsSuch() throws IOException {
    VolumeId pinned = encryptedBackup();
    VolumeId booted = backUp("vm/100", 2);
    VolumeId untested = backUp("vm/100", 3);
    BackupId newest = backUp("vm/100", 4).backupId().orElseThrow();
    Datastore store = storages.datastores().open(STORE);
    store.pin(pinned.backupId().orElseThrow(), "restore-101");
    new BootTest(BootTest.State.PASSED, 1, 1, Message.EMPTY)
        .write(store, booted.backupId().orElseThrow());
    assertThat(pruned("")).containsExactly(booted, untested);
    new BootTest(BootTest.State.NOT_TESTED, 1, 0, Message.verbatim("no memory"))
        .write(store, newest);
    assertThat(pruned("")).containsExactly(untested);
    new BootTest(BootTest.State.FAILED, 1, 1, Message.verbatim("no agent")).write(store, newest);
    assertThat(Verification.all(store, _ -> {}, _ -> {}).ok()).isTrue();

    assertThat(pruned("")).containsExactly(untested);
    assertThat(ok("list store --output-format json").replace('"', '|'))
        .contains(
            "|encrypted|:|" + fingerprint(),
            "|state|:|ok|",
            "|boot-test|:",
            "|state|:|passed|",
            "|pinned|:[|restore-101|]");
    assertThatThrownBy(() -> storages.stored(STORE).delete(pinned))
        .hasMessageContaining("restore-101");
  }

  @Test
  void eachNamespaceOfABackupServerIsAStorage() throws IOException {
    Files.createDirectories(dir.resolve("pbs/.chunks"));
    Path backup = Files.createDirectories(dir.resolve("pbs/ns/site/vm/100/2026-01-01T00:00:00Z"));
    Files.createFile(backup.resolve(Manifest.FILE));
    String path = " --path " + dir + "/pbs";
    ok("add datastore top" + path);
    ok("add datastore site --namespace site" + path);
    refused("add datastore up --namespace ../data" + path, "namespace");

    assertThat(ok("list top")).hasLineCount(1);
    VolumeId volume = storages.datastores().volumeAt(backup).orElseThrow();
    assertThat(ok("list site")).contains(volume.toString());
    refused("free " + volume, "read-only");
  }

  @Test
  void aVerificationWarnsWithoutTheKeyAndFailsForDamage() throws IOException {
    VolumeId backup = encryptedBackup();
    List<String> log = new ArrayList<>();
    Progress progress =
        new Progress() {
          @Override
          public void line(String text) {}

          @Override
          public void warn(String text) {
            log.add(text);
          }
        };
    StoredVerification.of(storages, backup).run(_ -> {}, progress);
    assertThat(log).isEmpty();
    Files.delete(pve.resolve(KeyRing.keyFile(fingerprint())));
    StoredVerification.of(storages, backup).run(_ -> {}, progress);
    assertThat(log).singleElement().asString().contains("not verified");
    Files.delete(storages.path(backup).resolve("a.blob"));

    assertThatThrownBy(() -> StoredVerification.of(storages, backup).run(_ -> {}, progress))
        .hasMessageContaining("a.blob");
    assertThat(ok("list store --output-format json")).contains("failed");
    Terminal listing = terminal();
    assertThat(listing.run("pvesm", "list", "store")).isZero();
    assertThat(listing.complained()).contains(backup + "' is damaged", "a.blob");
  }

  private void pruneToOne(String storage) throws IOException {
    BackupPruning pruning = new BackupPruning(storages, new StorageId(storage));
    pruning.prune(
        pruning.mark(Retention.parse("keep-last=1"), Optional.empty(), Optional.empty(), _ -> true),
        Progress.SILENT);
  }

  @Test
  void pruningKeepsMisplacedBackups() throws IOException {
    Path renamed = data.resolve("vm/100/2025-01-01T00:00:00Z");
    Files.move(
        storages.path(backUp("vm/101", 1)),
        Files.createDirectories(renamed),
        StandardCopyOption.REPLACE_EXISTING);
    Path inner = storages.path(backUp("vm/100", 2)).resolve("inner");
    Files.move(storages.path(backUp("vm/102", 1)), inner);
    Path old = storages.path(backUp("vm/100", 3));
    backUp("vm/100", 4);
    pruneToOne("store");
    assertThat(List.of(renamed, inner)).allMatch(Files::exists);
    assertThat(old).doesNotExist();
  }

  @Test
  void anArchiveWhoseProtectionCannotBeReadIsNotPruned() throws IOException {
    ok("add dir dumps --content backup --path " + dir.resolve("dumps"));
    Path dump = Files.createDirectories(dir.resolve("dumps/dump"));
    Path old = Files.writeString(dump.resolve("vzdump-qemu-100-2026_01_01-00_00_00.tar"), "a");
    Path next = Files.writeString(dump.resolve("vzdump-qemu-100-2026_01_02-00_00_00.tar"), "b");
    for (Path archive : List.of(old, next)) {
      Files.writeString(Path.of(archive + ".owner"), owner(true).text());
    }
    Path marker = Path.of(old + ".protected");
    Files.createSymbolicLink(marker, marker);
    pruneToOne("dumps");
    assertThat(old).exists();
  }

  @Test
  void aDatastoreIsNotCreatedWhereAMissingStorageWouldBeMounted() {
    refused(
        "add datastore other --create-base-path 0 --path /mnt/pve/no-such-filer/store",
        "add storage 'no-such-filer' first");
  }
}
