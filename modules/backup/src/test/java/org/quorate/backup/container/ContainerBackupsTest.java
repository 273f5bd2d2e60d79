package org.quorate.backup.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.backup.ArchiveFormat;
import org.quorate.backup.BackupOptions;
import org.quorate.backup.job.BackupDefaults;
import org.quorate.backup.job.BackupReport;
import org.quorate.backup.job.BackupRequest;
import org.quorate.backup.job.BackupRunner;
import org.quorate.backup.vm.BackupRestarts;
import org.quorate.container.config.IdMap;
import org.quorate.container.rootfs.RootCopy;
import org.quorate.container.snapshot.ContainerFreeze;
import org.quorate.guest.BackupLog;
import org.quorate.guest.StartOptions;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.archive.BackupArchive.Verification;
import org.quorate.testing.Suite;

@Tag(Suite.CONTAINERS)
class ContainerBackupsTest extends WithCopyNode {
  private List<String> entries(Path archive) throws IOException {
    return CopyNode.sh(directory, "tar --numeric-owner -tf " + archive).lines().toList();
  }

  @ParameterizedTest
  @CsvSource({"0,.tar,32M", "zstd,.tar.zst,0T", "gzip,.tar.gz,32M", "lzo,.tar.lzo,0T"})
  void aStoppedContainerIsArchivedInTheLayoutOfVzdumpAndRestored(
      String compress, String suffix, String size) throws Exception {
    node.container("store", size, "mp1: store:vm-7000-disk-2,mp=/scratch,size=" + size + "\n");
    node.inTree(
        CT,
        "mkdir -p var/cache; touch tmp/junk scratch/big var/cache/a old.log; ln note hard; truncate -s 1G sparse"
            + "; chown -R 100000:100000 tmp scratch/big var old.log sparse etc");
    Path archive = node.backUp(Map.of("compress", compress, "exclude-path", "/var/cache/\0*.log"));

    assertThat(archive).hasFileName("vzdump-lxc-900500-2026_12_19-18_00_00" + suffix);
    assertThat(entries(archive))
        .startsWith("./etc/vzdump/pct.conf", "./")
        .contains("./note", "./data/note", "./scratch/")
        .doesNotContain(
            "./tmp/junk", "./scratch/big", "./var/cache/a", "./old.log", "./lost+found/");
    assertThat(CopyNode.sh(directory, "tar --numeric-owner -tvf " + archive + " ./note ./hard"))
        .contains(" 33/34 ");
    assertThat(ContainerArchive.verify(archive, Progress.SILENT)).isEqualTo(Verification.VERIFIED);
    assertThat(ContainerArchive.config(archive).text()).isEqualTo(node.config(CT).text());

    node.restore(archive, OTHER, false, Map.of());
    assertThat(node.notes(OTHER)).isEqualTo("first first");
    assertThat(
            node.inTree(
                OTHER,
                "stat -c %u:%g:%h note; stat -c %s sparse; ls -A etc | grep -c vzdump || true"))
        .isEqualTo("100033:100034:2\n1073741824\n0");
    assertThat(node.log)
        .contains("WARN: mp1 ('/scratch') is not in the backup: its new volume is empty");
    node.assertClean();
  }

  @ParameterizedTest
  @CsvSource({
    "pool,32M,snapshot,snapshot",
    "pool,0T,snapshot,snapshot",
    "store,32M,snapshot,suspend",
    "pool,0T,suspend,suspend"
  })
  void aRunningContainerIsArchivedWithItsUnwrittenDataAndKeepsRunning(
      String storage, String size, String asked, String used) throws Exception {
    Path host = Files.createDirectory(directory.resolve("host"));
    Files.writeString(host.resolve("secret"), "of the host");
    node.container(storage, size, "mp1: " + host + ",mp=/host\n");
    node.start();
    node.inTree(
        CT,
        "echo second >note; echo second >data/note; echo new >data/new; chown 100000:100000 data/new");
    Path archive = node.backUp(Map.of("mode", asked, "compress", "zstd"));

    assertThat(node.log)
        .contains("backup mode: " + used)
        .noneMatch(line -> line.startsWith("WARN"));
    assertThat(node.containers.driver().running(CT)).isTrue();
    assertThat(node.config(CT).snapshots()).isEmpty();
    assertThat(entries(archive)).contains("./data/new").doesNotContain("./host/secret");
    node.assertClean();
    node.restore(archive, OTHER, false, Map.of());
    assertThat(node.notes(OTHER)).isEqualTo("second second");
    assertThat(node.inTree(OTHER, "stat -c %u:%g note")).isEqualTo("100033:100034");
  }

  @ParameterizedTest
  @CsvSource({"snapshot", "suspend"})
  void aMountPointBelowAnExcludedOneIsArchivedWhileTheContainerRuns(String mode) throws Exception {
    node.container(
        "pool",
        "0T",
        "mp1: pool:vm-7000-disk-2,mp=/scratch,size=0T\n"
            + "mp2: pool:vm-7000-disk-3,mp=/scratch/deep/kept,backup=1,size=0T\n");
    node.start();
    node.inTree(
        CT,
        "touch scratch/junk; echo kept >scratch/deep/kept/file; chown -R 100000:100000 scratch");

    Path archive = node.backUp(Map.of("mode", mode));

    assertThat(node.log).contains("backup mode: " + mode);
    assertThat(entries(archive)).doesNotContain("./scratch/junk");
    node.assertClean();
    node.restore(archive, OTHER, false, Map.of());
    assertThat(node.inTree(OTHER, "cat scratch/deep/kept/file; stat -c %u:%a scratch/deep"))
        .isEqualTo("kept\n100000:755");
  }

  @ParameterizedTest
  @CsvSource({"snapshot", "suspend"})
  void whiteoutsSurviveAndOtherDevicesAreNamed(String mode) throws Exception {
    node.container("pool", "0T", "");
    node.start();
    node.inTree(
        CT,
        "mkdir up; cd up; mknod gone c 0 0; mknod 'g*' c 1 3; mknod \"$(printf 'g\\351')\" b 0 0; chown -R 100000:100000 .");
    node.restore(node.backUp(Map.of("mode", mode)), OTHER, false, Map.of());
    assertThat(node.inTree(OTHER, "stat -c '%n %F %t:%T' up/*"))
        .isEqualTo("up/gone character special file 0:0");
    assertThat(node.log).anyMatch(line -> line.startsWith("WARN: skipping '/up/g"));
  }

  @ParameterizedTest
  @CsvSource({"stop", "snapshot", "suspend"})
  void nestedSubvolumesAreArchived(String mode) throws Exception {
    node.container("pool", "0T", "");
    node.inTree(
        CT,
        "for v in one one/inner data/two unwanted; do btrfs subvolume create $v; touch $v/file; chown -R 100000:100000 $v; done");
    if (!mode.equals("stop")) {
      node.start();
    }
    Path archive = node.backUp(Map.of("mode", mode, "exclude-path", "/unwanted"));

    assertThat(entries(archive))
        .map(entry -> entry.substring(1))
        .containsOnlyOnce("/one/file", "/one/inner/file", "/data/two/file")
        .doesNotContain("/unwanted/file");
    assertThat(node.log).noneMatch(line -> line.startsWith("WARN"));
    node.restore(archive, OTHER, false, Map.of());
    assertThat(node.inTree(OTHER, "ls one/inner")).isEqualTo("file");
  }

  @ParameterizedTest
  @CsvSource({"/data/layers,true", "*/one,true", "/layers,false"})
  void nestedSubvolumesWithFilesPreventAnEarlyRestart(String excluded, boolean early)
      throws Exception {
    node.container("pool", "0T", "");
    node.inTree(
        CT,
        "mkdir data/layers; for v in empty data/layers/one data/layers/one/in; do btrfs subvolume create $v; done; touch data/layers/one/in/file; chown -R 100000:100000 empty data/layers");
    AtomicBoolean restarted = new AtomicBoolean();
    BackupOptions options =
        new BackupOptions(
            new StorageId("store"),
            "",
            0,
            BackupRequest.of(Map.of("all", "1", "exclude-path", excluded)).files(),
            Optional.empty(),
            BackupOptions.PointInTime.PLAIN,
            ArchiveFormat.TAR,
            Optional.of(_ -> restarted.compareAndSet(false, true)));

    Path archive =
        node.storages.path(node.containers.backups().take(CT, options, CopyNode.NOW, node));

    assertThat(restarted.get()).isEqualTo(early);
    List<String> paths = entries(archive).stream().map(entry -> entry.substring(1)).toList();
    assertThat(paths).containsOnlyOnce("/empty/", "/note", "/data/note");
    assertThat(paths.contains("/data/layers/one/in/file")).isEqualTo(!early);
    assertThat(node.log).noneMatch(line -> line.startsWith("WARN"));
    node.assertClean();
  }

  @Test
  void nestedSubvolumesThatAreEmptyOrExcludedAllowASnapshot() throws Exception {
    node.container("pool", "0T", "");
    node.inTree(
        CT,
        "mkdir data/layers; for v in empty data/layers/one; do btrfs subvolume create $v; done; touch data/layers/one/file; chown -R 100000:100000 empty data/layers");
    node.start();
    node.backUp(Map.of("mode", "snapshot", "exclude-path", "/data/layers"));

    assertThat(node.log).anyMatch(line -> line.endsWith("backup mode: snapshot"));
  }

  @Test
  void theTemporaryCopyLeavesAReserve() throws Exception {
    node.container("store", "0T", "");
    node.start();
    node.inTree(CT, "yes | head -c 20M >big; truncate -s 20M holes; chown 100000:100000 big holes");
    CopyNode.sh(directory, "mkdir small; mount -t tmpfs -o size=16m small small");
    Path small = directory.resolve("small");
    try {
      assertThatThrownBy(() -> node.backUp(Map.of("tmpdir", small.toString())))
          .hasMessageContainingAll("needs 2", "16.0 MiB", "--tmpdir");
      Map<String, String> fitting = Map.of("tmpdir", small.toString(), "exclude-path", "/big");
      assertThat(entries(node.backUp(fitting))).contains("./holes");

      node.hook =
          step -> {
            if (step.startsWith("copying the running container")) {
              CopyNode.sh(small, "fallocate -l 15M other");
            }
          };
      assertThatThrownBy(() -> node.backUp(fitting)).hasMessageContaining("reserve of 1.6 MiB");
      assertThat(CopyNode.names(small)).containsExactly("other");

      node.hook = _ -> {};
      CopyNode.sh(small, "rm other; mount -o remount,nr_inodes=100 \"$PWD\"; touch $(seq 92)");
      assertThatThrownBy(() -> node.backUp(fitting)).hasMessageContaining("needs more inodes");
    } finally {
      CopyNode.sh(directory, "umount -l small");
    }
    node.assertClean();
  }

  @Test
  void aFreezeEndsAtItsLimitWhileTheCopyIsBlocked() throws Exception {
    node.container("store", "0T", "");
    node.start();
    var freeze = node.wiring.freeze;
    // What an interrupted copy leaves is not a suspension, which would have no limit.
    node.wiring.run.processes.cgroup(CT).freeze(Duration.ofSeconds(30));
    freeze.journal().write(ContainerFreeze.KIND.of(CT.toString()));
    Uninterruptible.Action blocked =
        () -> await().until(() -> !node.wiring.run.processes.cgroup(CT).isFrozen());
    Uninterruptible.Action noticing =
        () -> {
          blocked.run();
          freeze.requireFrozen(CT);
        };
    for (Uninterruptible.Action copy : List.of(blocked, noticing)) {
      assertThatThrownBy(() -> freeze.whileProcessesFrozen(CT, Duration.ZERO, copy))
          .hasMessageContaining("freeze limit");
    }
    assertThat(node.containers.driver().running(CT)).isTrue();
    node.assertClean();
  }

  @Test
  void theSecondPassCopiesWhatChangedSinceTheFirst() throws Exception {
    Path tree = Files.createDirectory(directory.resolve("tree"));
    CopyNode.sh(
        tree,
        "echo one >same-size; touch gone; ln -s /etc link; touch -d '@1000.1' same-size; chown -hR 100000:100000 .");
    Files.setAttribute(tree.resolve("same-size"), "user:mark", new byte[] {7});
    Path to = directory.resolve("copy");
    RootCopy copy = new RootCopy(tree, to, IdMap.UNPRIVILEGED, List.of(), node);
    copy.approximate(0, () -> {});
    CopyNode.sh(tree, "echo two >same-size; rm gone; touch -d '@1000.1' same-size");
    copy.complete(() -> {});
    assertThat(CopyNode.names(to)).containsExactly("link", "same-size");
    assertThat(to.resolve("link")).isSymbolicLink();
    assertThat(to.resolve("same-size")).hasContent("two");
    assertThat((byte[]) Files.getAttribute(to.resolve("same-size"), "user:mark"))
        .containsExactly(7);
  }

  @Test
  void theSecondPassCopiesWritesToAMappedFile() throws Exception {
    Path tree = Files.createDirectory(directory.resolve("tree"));
    CopyNode.sh(tree, "printf 0 >database; chown -R 100000:100000 .");
    Path to = directory.resolve("copy");
    RootCopy copy = new RootCopy(tree, to, IdMap.UNPRIVILEGED, List.of(), node);
    try (FileChannel file =
            FileChannel.open(
                tree.resolve("database"), StandardOpenOption.READ, StandardOpenOption.WRITE);
        Arena arena = Arena.ofConfined()) {
      ByteBuffer mapped = file.map(FileChannel.MapMode.READ_WRITE, 0, 1, arena).asByteBuffer();
      mapped.put(0, (byte) '1');
      copy.approximate(0, () -> {});
      mapped.put(0, (byte) '2'); // the page is dirty already, so the file's time stays
      copy.complete(() -> {});
    }
    assertThat(to.resolve("database")).hasContent("2");
  }

  @ParameterizedTest
  @CsvSource({"32M", "0T"})
  void aStopEndsTheFirstPassInsteadOfFailing(String size) throws Exception {
    node.container("store", size, "");
    node.start();
    FutureTask<Path> backup = new FutureTask<>(() -> node.backUp(Map.of("bwlimit", "1")));
    Thread task = Thread.ofVirtual().start(backup);
    try {
      await()
          .until(() ->
              ProcessHandle.current()
                  .descendants()
                  .anyMatch(one -> one.info().command().orElse("").endsWith("/rsync")));
      node.containers.driver().stop(CT, true, Progress.SILENT);
      assertThatThrownBy(backup::get).hasMessageContaining("stopped while it was being copied");
    } finally {
      task.interrupt();
      task.join();
    }
    assertThat(directory.resolve("store/dump")).isEmptyDirectory();
    node.assertClean();
  }

  @Test
  void modeStopDoesNotShutDownAContainerOfHa() throws Exception {
    node.container("store", "0T", "");
    node.start();
    long init = node.wiring.run.processes.initPid(CT);
    BackupRunner runner =
        new BackupRunner(
            node.containers.driver(),
            node.containers.backups(),
            node.storages,
            node.wiring.node.journal,
            CopyNode.NODE,
            CT::equals,
            _ -> List.of(),
            () -> "demo",
            InstantSource.system());

    runner.run(
        BackupRequest.of(Map.of("all", "1", "storage", "store", "mode", "stop")),
        List.of(CT),
        _ -> true,
        node);

    assertThat(node.wiring.run.processes.initPid(CT)).isEqualTo(init);
    assertThat(node.log)
        .contains(
            "WARN: CT 900500 is managed by HA and is backed up without a shutdown",
            "INFO: backup mode: suspend")
        .anyMatch(line -> line.startsWith("INFO: Backup started at 20"))
        .anyMatch(line -> line.startsWith("INFO: transferred "))
        .anyMatch(line -> line.startsWith("INFO: Finished Backup of VM 900500 (00:"));
    node.assertClean();
  }

  @Test
  void aSuspendedContainerStaysSuspendedAndARelativeTmpdirIsOnlyAWarning() throws Exception {
    node.container("store", "0T", "");
    node.start();
    node.containers.driver().pause(CT);
    node.backUp(Map.of("tmpdir", "relative"));
    assertThat(node.log).anyMatch(line -> line.startsWith("WARN: option 'tmpdir' has no effect"));
    assertThat(node.wiring.run.processes.cgroup(CT).isFrozen()).isTrue();
  }

  @Test
  void aContainerThatEndsDuringTheCopyLeavesNoArchive() throws Exception {
    node.container("store", "32M", "");
    node.start();
    Path tmpdir = Files.createDirectory(directory.resolve("tmp"));
    node.hook =
        step -> {
          if (step.startsWith("copying the running container to '" + tmpdir)) {
            Uninterruptible.run(
                () -> node.wiring.run.processes.cgroup(CT).kill(Duration.ofSeconds(30)));
          }
        };
    assertThatThrownBy(() -> node.backUp(Map.of("tmpdir", tmpdir.toString())))
        .hasMessageContaining("CT 900500");
    assertThat(directory.resolve("store/dump")).isEmptyDirectory();
    assertThat(tmpdir).isEmptyDirectory();
    node.assertClean();
  }

  @Test
  void anotherContainerStopsWhileAnArchiveIsWrittenAndTheBackupCanBeCancelled() throws Exception {
    node.container("store", "32M", "");
    node.cloneIt(Optional.empty(), Optional.empty());
    node.containers.driver().start(OTHER, StartOptions.DEFAULT, Progress.SILENT);
    FutureTask<Path> backup = new FutureTask<>(() -> node.backUp(Map.of("bwlimit", "16")));
    Thread task = Thread.ofVirtual().start(backup);
    try {
      await()
          .until(() ->
              ProcessHandle.current()
                  .descendants()
                  .anyMatch(one -> one.info().command().orElse("").endsWith("/tar")));
      node.containers.driver().stop(OTHER, false, Progress.SILENT);
      assertThat(backup).isNotDone();
    } finally {
      task.interrupt();
      task.join();
    }
    assertThat(directory.resolve("store/dump")).isEmptyDirectory();
    node.assertClean();
  }

  @ParameterizedTest
  @CsvSource({"the recovery", "the next backup"})
  void aSnapshotThatCannotBeDeletedIsDeletedLater(String by) throws Exception {
    node.container("pool", "0T", "");
    String volumes = " pool/images/" + CT;
    BackupOptions options =
        new BackupOptions(
            new StorageId("store"),
            "",
            0,
            BackupRequest.of(Map.of("all", "1")).files(),
            Optional.empty(),
            snapshot -> {
              snapshot.run();
              CopyNode.sh(directory, "chattr +i" + volumes);
            },
            ArchiveFormat.TAR,
            Optional.empty());
    node.start();
    var made = node.containers.backups().take(CT, options, CopyNode.NOW, node);
    assertThat(node.log).anyMatch(line -> line.matches("WARN: .*cannot delete the backup's.*"));
    assertThat(node.config(CT).get("lock")).isEmpty();
    assertThat(node.backUp(Map.of("mode", "suspend"))).as("another mode still works").exists();

    CopyNode.sh(directory, "chattr -i" + volumes);
    if (by.equals("the recovery")) {
      node.recover();
    } else {
      assertThat(node.backUp(Map.of())).exists();
    }

    assertThat(node.config(CT).snapshots()).isEmpty();
    node.assertClean();
  }

  @Test
  void aFullStorageFailsTheBackupAndLeavesNothing() throws Exception {
    node.container("store", "0T", "");
    CopyNode.sh(directory, "mkdir -p store/dump; mount -t tmpfs -o size=64k small store/dump");
    try {
      for (String compress : List.of("0", "zstd")) {
        assertThatThrownBy(() -> node.backUp(Map.of("compress", compress)))
            .hasMessageContaining("No space left");
        assertThat(directory.resolve("store/dump")).isEmptyDirectory();
      }
    } finally {
      CopyNode.sh(directory, "umount -l store/dump");
    }
    node.assertClean();
  }

  @ParameterizedTest
  @CsvSource({"pool,snapshot", "store,suspend"})
  void theArchiveInADumpDirectoryHasTheStateBetweenTheHookPhases(String storage, String mode)
      throws Exception {
    node.container(storage, "0T", "");
    node.start();
    Path hook =
        Files.writeString(
            directory.resolve("hook"),
            "[ -z \"$VMTYPE\" ] || echo $* $VMTYPE $HOSTNAME >"
                + node.wiring.paths.rootfs(CT).resolve("note"));
    Path dump = Files.createDirectory(directory.resolve("dump"));
    new BackupRunner(
            node.containers.driver(),
            node.containers.backups(),
            node.storages,
            node.wiring.node.journal,
            CopyNode.NODE,
            _ -> false,
            _ -> List.of(),
            () -> "demo",
            InstantSource.system())
        .run(
            BackupRequest.of(
                Map.of(
                    "all",
                    "1",
                    "mode",
                    mode,
                    "dumpdir",
                    dump.toString(),
                    "script",
                    "/bin/sh " + hook)),
            List.of(CT),
            _ -> true,
            node);

    assertThat(node.log).contains("INFO: backup mode: " + mode);
    assertThat(CopyNode.sh(dump, "tar -xOf vzdump-lxc-*.tar ./note"))
        .isEqualTo("pre-stop " + mode + " 900500 lxc web");
    node.assertClean();
  }

  @Test
  void aJobBacksUpBothKindsOfGuestInModeStopWithNotesRetentionAndAReport() throws Exception {
    node.container("store", "0T", "");
    node.start();
    node.guests.creation().create(new VmId(900_499), Map.of("name", "vm"), Progress.SILENT);
    List<BackupReport> reports = new ArrayList<>();
    BackupRunner runner =
        new BackupRunner(
            List.of(
                new BackupRunner.Source(node.guests.driver(), node.guests.backups()::take),
                new BackupRunner.Source(node.containers.driver(), node.containers.backups())),
            node.storages,
            node.wiring.node.journal,
            CopyNode.NODE,
            _ -> false,
            _ -> List.of(),
            () -> "demo",
            InstantSource.fixed(CopyNode.NOW.atZone(ZoneId.systemDefault()).toInstant()),
            () -> BackupDefaults.NONE,
            (report, _) -> reports.add(report));
    for (String mode : List.of("snapshot", "stop")) {
      node.log.clear();
      BackupRequest request =
          BackupRequest.of(
              Map.of(
                  "all",
                  "1",
                  "storage",
                  "store",
                  "mode",
                  mode,
                  "prune-backups",
                  "keep-last=1",
                  "stdexcludes",
                  "1"));
      runner.run(request, runner.here(request), _ -> true, node);
    }
    assertThat(node.log)
        .contains("INFO: Starting Backup of VM 900500 (lxc)", "INFO: backup mode: stop")
        .filteredOn(line -> line.contains("has no effect"))
        .containsExactly(
            "INFO: for VMs, option 'stdexcludes' has no effect: it applies only to containers");
    assertThat(node.containers.driver().running(CT)).isTrue();
    assertThat(CopyNode.names(directory.resolve("store/dump")))
        .filteredOn(name -> name.endsWith(".tar"))
        .containsExactly(
            "vzdump-lxc-900500-2026_12_19-18_00_01.tar",
            "vzdump-qemu-900499-2026_12_19-18_00_01.tar");
    assertThat(directory.resolve("store/dump/vzdump-lxc-900500-2026_12_19-18_00_01.tar.notes"))
        .hasContent("web");
    assertThat(reports.getLast().guests())
        .extracting(BackupReport.GuestResult::name)
        .containsExactly("vm", "web");
  }

  @Test
  void theRecoveryOfModeStopRestoresThePowerState() throws Exception {
    node.container("store", "0T", "");
    node.start();
    new BackupRestarts(node.guests).verifyBackups(node.containers.driver(), CT);
  }

  @ParameterizedTest
  @CsvSource({"pool,32M,true", "pool,0T,true", "store,0T,false"})
  void modeStopRestartsTheContainerAfterASnapshot(String storage, String size, boolean early)
      throws Exception {
    node.container(storage, size, "");
    node.start();
    BackupLog log =
        new BackupLog() {
          @Override
          public void line(String text) {
            super.line(text);
            if (text.endsWith("running again")) {
              assertThatCode(() -> node.inTree(CT, "echo second >note")).doesNotThrowAnyException();
            }
          }
        };

    Path archive =
        new BackupRestarts(node.guests)
            .backUp(node.containers.driver(), node.containers.backups(), CT, log);

    assertThat(log.lines.toString())
        .containsSubsequence(early ? "running again" : "stays stopped", "archive file size");
    assertThat(node.config(CT).snapshots()).isEmpty();
    node.assertClean();
    node.restore(archive, OTHER, false, Map.of());
    assertThat(node.notes(OTHER)).isEqualTo("first first");
  }
}
