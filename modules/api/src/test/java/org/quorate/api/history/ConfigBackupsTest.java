package org.quorate.api.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.cluster.restore.ConfigCopies;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.sqlite.SavedDatabase;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.storage.Retention;
import org.quorate.storage.key.KeyRing;
import org.quorate.storage.key.KeyText;
import org.quorate.storage.node.BackupPruning;
import org.quorate.storage.node.Storages;

/** Two clusters of one name save their configurations to one datastore. */
class ConfigBackupsTest {
  private static final NodeName NODE = new NodeName("node1");
  private static final StorageId COMMON = new StorageId("common");
  private static final String CA = "pve-root-ca.pem";

  @TempDir Path dir;
  private Datastore store;
  private Instant now = Instant.parse("2026-01-05T12:00:00Z");

  private ConfigBackups cluster(String database) throws IOException {
    Path pve = Files.createDirectories(dir.resolve(database + ".pve"));
    Path file = dir.resolve(database);
    try (InputStream sample =
        getClass().getResourceAsStream("/org/quorate/api/released/0.4.0/" + database)) {
      Files.copy(sample, file);
    }
    Files.write(pve.resolve(CA), SavedDatabase.files(file).get(CA));
    Files.writeString(
        pve.resolve("storage.cfg"), "datastore: common\n\tpath " + store.root() + "\n");
    ClusterInfo info = new ClusterInfo(NODE, 1, true, true, true, false, "demo", 1, 3, List.of());
    return new ConfigBackups(
        new ConfigCopies(file, pve, () -> info, () -> now),
        new Storages(pve.resolve("storage.cfg"), NODE));
  }

  private BackupId save(ConfigBackups cluster) throws IOException {
    now = now.plusSeconds(3600);
    return cluster.take(COMMON, Progress.SILENT).backupId().orElseThrow();
  }

  private BackupId saveWithoutOwner(ConfigBackups cluster) throws IOException {
    BackupId id = save(cluster);
    try (BackupWriter writer = store.begin()) {
      writer.addIndex("etc-pve.didx", store.backup(id).index("etc-pve.didx"));
      store.remove(id);
      return writer.commit(id);
    }
  }

  @Test
  void anUnencryptedOneThatNamesNoOwnerIsPrunedAfterTheDatastoreHasGotAKey() throws IOException {
    Datastore.create(Files.createDirectory(dir.resolve("common")));
    store = Datastore.open(dir.resolve("common"), Optional.empty());
    ConfigBackups near = cluster("config.db");
    saveWithoutOwner(near);
    Path pve = near.copies().etcPve();
    DatastoreKey key = DatastoreKey.generate();
    Files.createDirectories(pve.resolve(KeyRing.DIRECTORY));
    Files.write(pve.resolve(KeyRing.keyFile(key.fingerprint())), KeyText.format(key).revealBytes());
    Files.writeString(pve.resolve(KeyRing.exportFile(key.fingerprint())), "1\n");
    Files.writeString(
        pve.resolve("storage.cfg"),
        "\t" + KeyRing.OPTION + " " + key.fingerprint() + "\n",
        StandardOpenOption.APPEND);
    BackupId encrypted = save(near);

    BackupPruning pruning = new BackupPruning(near.storages(), COMMON);
    pruning.prune(
        pruning.mark(Retention.parse("keep-last=1"), Optional.empty(), Optional.empty(), _ -> true),
        Progress.SILENT);

    assertThat(store.list()).containsExactly(encrypted);
  }

  @Test
  void eachPrunesItsOwnAlsoIfTheyNameNoOwner() throws IOException {
    Datastore.create(Files.createDirectory(dir.resolve("common")));
    store = Datastore.open(dir.resolve("common"), Optional.empty());
    ConfigBackups near = cluster("config.db");
    ConfigBackups far = cluster("far1-config.db");
    BackupId theirs = save(far);
    BackupId theirsWithoutOwner = saveWithoutOwner(far);
    saveWithoutOwner(near);
    save(near);
    BackupId ours = save(near);

    BackupPruning pruning = new BackupPruning(near.storages(), COMMON);
    pruning.prune(
        pruning.mark(Retention.parse("keep-last=1"), Optional.empty(), Optional.empty(), _ -> true),
        Progress.SILENT);

    assertThat(store.list()).containsExactly(theirs, theirsWithoutOwner, ours);
  }
}
