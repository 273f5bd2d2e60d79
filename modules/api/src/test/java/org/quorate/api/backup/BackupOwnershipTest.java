package org.quorate.api.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.MethodTable;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.backup.BackupOptions;
import org.quorate.backup.job.BackupDefaults;
import org.quorate.backup.job.BackupRunner;
import org.quorate.backup.verify.ArchiveConfigs;
import org.quorate.backup.vm.Restores;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.Retention;
import org.quorate.storage.VolumeId;
import org.quorate.storage.key.KeyRing;
import org.quorate.storage.key.KeyText;
import org.quorate.storage.mount.ExpectedMounts;
import org.quorate.storage.node.BackupInventory;
import org.quorate.storage.node.BackupPruning;
import org.quorate.storage.node.Storages;
import org.quorate.testing.VmaSample;
import org.quorate.tree.Quorum;

/** Whose a backup is, when guests share a VMID and clusters a storage. */
class BackupOwnershipTest {
  private static final NodeName NODE = new NodeName("node1");
  private static final VmId VMID = new VmId(100);
  private static final StorageId COMMON = new StorageId("common");
  private static final Instant START = Instant.parse("2026-01-05T12:00:00Z");
  private static final String UUID = "uuid=11111111-2222-3333-4444-555555555555";

  @TempDir Path dir;
  private final List<String> log = new ArrayList<>();
  private Instant now = START;

  /** A cluster of one node, whose storage 'common' keeps one backup. */
  private final class Cluster {
    final Path pve;
    final Path config;
    final Storages storages;
    final GuestModulesWiring guests;
    final MethodTable table;

    Cluster(String name, String type) throws IOException {
      pve = Files.createDirectories(dir.resolve(name));
      config = Files.createDirectories(pve.resolve("nodes/node1/qemu-server")).resolve("100.conf");
      Path common = Files.createDirectories(dir.resolve("common"));
      if (type.equals("datastore")) {
        Datastore.create(common);
      }
      Files.writeString(
          pve.resolve("storage.cfg"),
          type
              + ": common\n\tpath "
              + common
              + "\n\tcontent backup\n\tprune-backups keep-last=1\n");
      storages =
          new Storages(
              pve.resolve("storage.cfg"),
              NODE,
              ExpectedMounts.ofHost(Optional.empty()),
              ArchiveConfigs::read);
      guests =
          GuestModulesWiring.unguarded(
              GuestSettings.of(NODE, pve, dir.resolve(name + "-run")),
              storages,
              ClusterPeers.ALONE,
              Quorum.of(() -> true));
      BackupRunner run =
          new BackupRunner(
              List.of(new BackupRunner.Source(guests.vms.driver, guests.backups.backups::take)),
              storages,
              guests.shared.journal,
              NODE,
              _ -> false,
              _ -> List.of(),
              () -> "demo",
              () -> now,
              BackupDefaults.in(dir.resolve("vzdump.conf")),
              (_, _) -> {});
      table = new MethodTable(List.of(new BackupMethods(run, storages, NODE)));
    }

    void create() throws Exception {
      guests.vms.configuration.guestCreation.create(VMID, Map.of("smbios1", UUID), Progress.SILENT);
    }

    /** Returns the backup, and lets an hour pass. */
    String backUp(String prune) throws IOException {
      List<String> before = backups();
      table.answer(
          Verb.POST,
          "/nodes/node1/vzdump",
          Map.of("vmid", "100", "storage", "common", "remove", prune),
          new TasksAtOnce(NODE, log));
      assertThat(log).endsWith("TASK OK");
      now = now.plus(Duration.ofHours(1));
      return backups().stream().filter(name -> !before.contains(name)).findFirst().orElseThrow();
    }

    String backUp() throws IOException {
      return backUp("1");
    }

    List<String> backups() throws IOException {
      return storages.stored(COMMON).backupNames();
    }

    void prune() throws IOException {
      BackupPruning pruning = new BackupPruning(storages, COMMON);
      pruning.prune(
          pruning.mark(
              Retention.parse("keep-last=1"), Optional.empty(), Optional.empty(), _ -> true),
          Progress.SILENT);
    }

    /** The backups on which statements of protection rest. */
    List<String> protecting() throws Exception {
      return new BackupInventory(storages, NODE).list(Set.of()).get("common").orElseThrow();
    }

    void restore(String backup) throws Exception {
      guests.backups.restores.restore(
          storages.path(new VolumeId(COMMON, "backup/" + backup)),
          VMID,
          new Restores.Request(Optional.empty(), true, false),
          Progress.SILENT);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"dir", "datastore"})
  void clustersKeepEachOthersBackupsEvenOfTheSameGuest(String type) throws Exception {
    Cluster far = new Cluster("far", type);
    Cluster near = new Cluster("near", type);
    far.create();
    String theirs = far.backUp();
    near.restore(theirs);
    assertThat(near.protecting()).isEmpty();

    near.backUp();
    String ours = near.backUp();
    near.prune();
    far.prune();

    assertThat(near.backups()).containsExactly(theirs, ours);
    assertThat(near.protecting()).containsExactly(ours);
  }

  @ParameterizedTest
  @ValueSource(strings = {"dir", "datastore"})
  void aGuestWhoseFileWasRemovedKeepsItsBackupsAndGetsThemBack(String type) throws Exception {
    Cluster cluster = new Cluster("near", type);
    cluster.create();
    String first = cluster.backUp();
    Files.delete(cluster.config);
    cluster.create();
    assertThat(cluster.protecting()).isEmpty();

    String second = cluster.backUp();
    cluster.prune();
    assertThat(cluster.backups()).containsExactly(first, second);

    cluster.restore(first);
    String third = cluster.backUp();
    assertThat(cluster.backups()).containsExactly(second, third);
  }

  /** As Proxmox VE writes it. */
  private String withoutOwner(Cluster cluster, String format, int day, String config)
      throws Exception {
    if (format.equals("datastore")) {
      try (BackupWriter writer = cluster.storages.datastores().open(COMMON).begin()) {
        writer.addBlob("qemu-server.conf.blob", config.getBytes(StandardCharsets.UTF_8));
        return writer
            .commit(new BackupId("vm", "100", START.minus(Duration.ofDays(5 - day))))
            .toString();
      }
    }
    String name = "vzdump-qemu-100-2026_01_0" + day + "-00_00_00.vma";
    VmaSample sample =
        new VmaSample().file("qemu-server.conf", config).device(1, "drive-scsi0", new byte[4096]);
    Files.write(
        Files.createDirectories(dir.resolve("common/dump")).resolve(name),
        sample.bytes(new Random(1)));
    return name;
  }

  @ParameterizedTest
  @ValueSource(strings = {"dir", "datastore"})
  void backupsThatNameNoOwnerArePrunedOnlyByTheGuestWhoseConfigurationTheyHave(String type)
      throws Exception {
    Cluster upgraded = new Cluster("upgraded", type);
    String unknown = withoutOwner(upgraded, type, 1, "name: web\n");
    String foreign = withoutOwner(upgraded, type, 2, "smbios1: " + UUID.replace('5', '6') + "\n");
    String own = withoutOwner(upgraded, type, 3, "smbios1: " + UUID + "\n");
    Files.writeString(upgraded.config, "name: web\nsmbios1: " + UUID + "\n");
    assertThat(upgraded.protecting()).containsExactly(own);

    String next = upgraded.backUp();
    upgraded.prune();

    assertThat(upgraded.backups()).containsExactly(unknown, foreign, next);
  }

  @Test
  void unencryptedBackupsThatNameNoOwnerArePrunedAfterTheirDatastoreHasGotAKey() throws Exception {
    Cluster upgraded = new Cluster("upgraded", "datastore");
    String foreign =
        withoutOwner(upgraded, "datastore", 1, "smbios1: " + UUID.replace('5', '6') + "\n");
    withoutOwner(upgraded, "datastore", 2, "smbios1: " + UUID + "\n");
    Files.writeString(upgraded.config, "smbios1: " + UUID + "\n");
    DatastoreKey key = DatastoreKey.generate();
    Files.createDirectories(upgraded.pve.resolve(KeyRing.DIRECTORY));
    Files.write(
        upgraded.pve.resolve(KeyRing.keyFile(key.fingerprint())),
        KeyText.format(key).revealBytes());
    Files.writeString(upgraded.pve.resolve(KeyRing.exportFile(key.fingerprint())), "1\n");
    Files.writeString(
        upgraded.pve.resolve("storage.cfg"),
        "\t" + KeyRing.OPTION + " " + key.fingerprint() + "\n",
        StandardOpenOption.APPEND);

    String next = upgraded.backUp();

    assertThat(upgraded.backups()).containsExactly(foreign, next);
  }

  @ParameterizedTest
  @ValueSource(strings = {"dir", "datastore"})
  void theLastBackupStaysWhateverTheClockShowed(String type) throws Exception {
    Cluster cluster = new Cluster("near", type);
    cluster.create();
    now = START.plus(Duration.ofDays(2)); // a date that has passed by the time of the prune
    cluster.backUp();
    now = START;
    String last = cluster.backUp();

    cluster.prune();

    assertThat(cluster.backups()).contains(last);
    now = START.plus(Duration.ofDays(3));
    assertThat(List.of(cluster.backUp())).isEqualTo(cluster.backups());
  }

  @Test
  void anArchiveOfTheSameSecondDoesNotReplaceAnotherClusters() throws Exception {
    Cluster near = new Cluster("near", "dir");
    near.create();
    Path theirs = dir.resolve("common/dump/vzdump-qemu-100-2026_01_05-12_00_00.tar");
    Progress otherCluster =
        new Progress() {
          @Override
          public void line(String line) {
            if (line.startsWith("creating archive")) {
              assertThatCode(() -> Files.writeString(theirs, "theirs")).doesNotThrowAnyException();
            }
          }

          @Override
          public void warn(String line) {
            log.add(line);
          }
        };

    VolumeId ours =
        near.guests.backups.backups.take(
            VMID,
            new BackupOptions(COMMON, "", 0),
            LocalDateTime.of(2026, 1, 5, 12, 0),
            otherCluster);

    assertThat(ours.name()).endsWith("12_00_01.tar");
    assertThat(theirs).hasContent("theirs");
  }
}
