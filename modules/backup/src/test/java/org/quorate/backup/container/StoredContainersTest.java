package org.quorate.backup.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.backup.ArchiveFormat;
import org.quorate.backup.BackupOptions;
import org.quorate.backup.FileBackupOptions;
import org.quorate.backup.job.BackupRequest;
import org.quorate.datastore.Datastore;
import org.quorate.guest.StartOptions;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.config.FileText;
import org.quorate.testing.Suite;

@Tag(Suite.CONTAINERS)
class StoredContainersTest extends WithCopyNode {
  private static final StorageId DS = new StorageId("ds");
  private static final String STATE =
"""
find data -name lost+found -prune -o -print0 | sort -z | xargs -0 sh -c \
'stat -c "%N %F %a %u:%g %h %t:%T %y" "$@"; getfattr -h -d -m - -e hex "$@" | sort' sh | cat -v
""";

  @BeforeEach
  void addDatastore() throws IOException {
    Datastore.create(Files.createDirectory(directory.resolve("ds")));
    Files.writeString(
        directory.resolve("pve/storage.cfg"),
        "\ndatastore: ds\n\tpath " + directory + "/ds\n\tcontent backup\n",
        StandardOpenOption.APPEND);
  }

  private Path backUp(String mode) throws Exception {
    node.log.clear();
    BackupOptions how =
        new BackupOptions(DS, "", 0, BackupRequest.of(Map.of("all", "1", "mode", mode)).files());
    return node.storages.path(node.containers.backups().take(CT, how, CopyNode.NOW, node));
  }

  @Test
  void theFirewallRulesAreRestored() throws Exception {
    node.container("store", "32M", "");
    Optional<FileText> rules =
        Optional.of(FileText.of("[RULES]\n".getBytes(StandardCharsets.UTF_8)));
    node.wiring.store.rules(CT).set(rules);
    node.restore(backUp("stop"), OTHER, false, Map.of());
    assertThat(node.wiring.store.rules(OTHER).read()).isEqualTo(rules);
  }

  @ParameterizedTest
  @CsvSource({
    "store,32M,stop",
    "store,32M,suspend",
    "pool,32M,snapshot",
    "pool,0T,snapshot",
    "pool,0T,suspend"
  })
  void eachModeKeepsTheMetadataAndTheMountPoints(String storage, String size, String mode)
      throws Exception {
    Path host = Files.createDirectory(directory.resolve("host"));
    Files.writeString(host.resolve("secret"), "of the host");
    node.container(
        storage,
        size,
        "mp1: "
            + host
            + ",mp=/host\nmp2: pool:vm-7000-disk-2,mp=/scratch,backup=0,size=0T\nmp3: pool:vm-7000-disk-3,mp=/scratch/deep/kept,backup=1,size=0T\n");
    if (!mode.equals("stop")) {
      node.start();
    }
    node.writeNotes(CT, "second");
    node.inTree(
        CT,
"""
touch scratch/junk scratch/deep/kept/file; mkdir data/d; cd data/d
echo x >ping; echo y >acl; ln acl hard; mknod gone c 0 0; truncate -s 20G "$(printf 'sparse\\351')"
mkdir plain; ln -s /none link; chown -hR 100033:100034 .
setcap -n 100000 cap_net_raw=ep ping; setfattr -n 'user.a=%b' -v 0x000aff ping
setfacl -m u:100055:r,g:104242:rw acl; setfacl -dm g:100004:rx .
""");
    Path backup = backUp(mode);
    assertThat(node.log)
        .contains("backup mode: " + mode)
        .noneMatch(line -> line.startsWith("WARN"));
    node.assertClean();

    node.restore(backup, OTHER, false, Map.of());
    assertThat(node.notes(OTHER)).isEqualTo("second second");
    assertThat(node.inTree(OTHER, STATE))
        .contains("security.capability", "posix_acl_default")
        .isEqualTo(node.inTree(CT, STATE));
    assertThat(node.inTree(OTHER, "find . -name secret -o -path './scratch/*' -type f"))
        .isEqualTo("./scratch/deep/kept/file");
  }

  @Test
  void aPrivilegedContainerKeepsDevicesAndLargeIds() throws Exception {
    node.container("store", "0T", "");
    node.restore(backUp("stop"), CT, true, Map.of("unprivileged", "0"));
    assertThat(node.inTree(CT, "stat -c %u:%g note")).isEqualTo("33:34");
    node.inTree(
        CT,
        "cd data; mknod block b 4000 70000; chown 3000000000:5 note; setcap cap_chown=p note; ln -s note link; setfattr -h -n trusted.a -v b link");
    node.restore(backUp("stop"), OTHER, false, Map.of());
    assertThat(node.inTree(OTHER, STATE)).isEqualTo(node.inTree(CT, STATE));
  }

  @Test
  void noModeReadsUnchangedFilesAndTheFrozenPassSeesLateChanges() throws Exception {
    node.container("pool", "32M", "");
    node.inTree(CT, "head -c 8M /dev/urandom >data/large");
    Thread.sleep(Duration.ofSeconds(11)); // a younger ctime is not trusted
    backUp("stop");
    node.start();
    for (String mode : List.of("snapshot", "suspend")) {
      node.hook =
          step -> {
            if (step.contains(" files: ") && !node.wiring.run.processes.cgroup(CT).isFrozen()) {
              CopyNode.sh(node.wiring.paths.rootfs(CT), "echo " + mode + " >note");
            }
          };
      Path backup = backUp(mode);
      node.hook = _ -> {};
      assertThat(node.log)
          .filteredOn(line -> line.contains(" files: "))
          .isNotEmpty()
          .allMatch(line -> line.matches(".* (B|KiB) read, .* MiB unchanged.*"));
      node.restore(backup, OTHER, true, Map.of());
      assertThat(node.notes(OTHER))
          .isEqualTo(mode.equals("suspend") ? "suspend first" : "first first");
    }
  }

  @Test
  void nestedSubvolumesAreStored() throws Exception {
    node.container("pool", "0T", "");
    node.inTree(CT, "btrfs subvolume create one; echo kept >one/file; chown -R 100000:100000 one");
    node.restore(backUp("stop"), OTHER, false, Map.of());
    assertThat(node.inTree(OTHER, "cat one/file")).isEqualTo("kept");
    node.start();
    node.restore(backUp("snapshot"), OTHER, true, Map.of());
    assertThat(node.inTree(OTHER, "cat one/file")).isEqualTo("kept");
  }

  @Test
  void failuresLeaveNoBackupAndKeepTheContainer() throws Exception {
    node.container("store", "0T", "");
    Path backup = backUp("stop");
    node.inTree(CT, "echo x >foreign; chmod 600 foreign");
    assertThatThrownBy(() -> backUp("stop"))
        .hasMessageContainingAll("/foreign", "outside the ID map");
    Datastore store = node.storages.datastores().open(DS);
    assertThat(store.list()).hasSize(1);

    node.writeNotes(CT, "second");
    Files.delete(
        store.chunkFile(store.backup(store.list().getFirst()).index("root.data.didx").digest(0)));
    assertThatThrownBy(() -> node.restore(backup, CT, true, Map.of()))
        .hasMessageContaining("is missing");
    assertThat(node.notes(CT)).isEqualTo("second second");
    node.assertClean();
  }

  @Test
  void aContainerThatStopsBetweenThePassesGetsNoEmptyBackup() throws Exception {
    node.container("store", "32M", "");
    for (StorageId storage : List.of(DS, new StorageId("store"))) {
      if (!node.containers.driver().running(CT)) {
        node.start();
      }
      BackupOptions.PointInTime afterRestart =
          step -> {
            node.containers.driver().stop(CT, true, Progress.SILENT);
            node.wiring.store.write(CT, node.config(CT).without("lock"));
            node.containers.driver().start(CT, StartOptions.DEFAULT, Progress.SILENT);
            step.run();
          };
      BackupOptions how =
          new BackupOptions(
              storage,
              "",
              0,
              FileBackupOptions.DEFAULT,
              Optional.empty(),
              afterRestart,
              ArchiveFormat.TAR,
              Optional.empty());
      assertThatThrownBy(() -> node.containers.backups().take(CT, how, CopyNode.NOW, node))
          .hasMessageContaining("was unmounted while this task used it");
    }
    node.assertClean();
  }
}
