package org.quorate.api.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.ApiException;
import org.quorate.api.MethodTable;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.backup.job.BackupDefaults;
import org.quorate.backup.job.BackupJobList;
import org.quorate.backup.job.BackupJobs;
import org.quorate.backup.job.BackupPeers;
import org.quorate.backup.job.BackupRecipients;
import org.quorate.backup.job.BackupRunner;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.linux.process.Program;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.operations.tasks.Tasks;
import org.quorate.storage.node.Storages;
import org.quorate.tree.Quorum;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;

/** Tests backups through the API and by jobs; tasks run synchronously. */
class BackupMethodsTest {
  private static final NodeName NODE = new NodeName("node1");
  private static final LocalDateTime START = LocalDateTime.of(2026, 12, 19, 18, 0, 7);
  private static final String VZDUMP = "/nodes/node1/vzdump";

  @TempDir Path dir;
  private MethodTable table;
  private BackupJobs jobs;
  private LocalDateTime now = START;
  private final List<String> log = new ArrayList<>();
  private final List<BackupRecipients> recipients = new ArrayList<>();
  private final Tasks tasks = new TasksAtOnce(NODE, log);

  @BeforeEach
  void twoGuests() throws Exception {
    Assumptions.assumeTrue(
        Files.isExecutable(Path.of("/usr/bin/qemu-system-x86_64")), "qemu-system-x86 is missing");
    Path pve = Files.createDirectories(dir.resolve("pve"));
    Path cfg = pve.resolve("storage.cfg");
    Files.writeString(
        cfg,
        "dir: local\n\tpath "
            + dir.resolve("store")
            + "\n\tcontent images,rootdir,backup\n\tprune-backups keep-last=2\n");
    Storages storages = new Storages(cfg, NODE);
    GuestModulesWiring guests =
        GuestModulesWiring.unguarded(
            GuestSettings.of(NODE, pve, dir.resolve("run")),
            storages,
            ClusterPeers.ALONE,
            Quorum.of(() -> true));
    guests.vms.configuration.guestCreation.create(
        new VmId(100), Map.of("name", "web", "scsi0", "local:0.01"), Progress.SILENT);
    guests.vms.configuration.guestCreation.create(new VmId(101), Map.of(), Progress.SILENT);
    SectionFile file =
        new SectionFile(new Tree(pve, Tree.LIMIT), (path, edit) -> edit.call(), "jobs.cfg");
    BackupRunner run =
        new BackupRunner(
            List.of(new BackupRunner.Source(guests.vms.driver, guests.backups.backups::take)),
            storages,
            guests.shared.journal,
            NODE,
            vmid -> false,
            pool -> List.of(new VmId(101)),
            () -> "demo",
            this::instant,
            BackupDefaults.in(dir.resolve("vzdump.conf")),
            (report, _) -> recipients.add(report.recipients()));
    jobs =
        new BackupJobs(
            file,
            run,
            guests.vms.runtime.ownership,
            NODE,
            new BackupJobs.Nodes(guests.vms.runtime.store, Set::of, BackupPeers.NONE),
            this::instant);
    table =
        new MethodTable(
            List.of(
                new BackupMethods(run, storages, NODE),
                new VerifyMethods(storages),
                new BackupJobMethods(file, this::instant)));
  }

  private Instant instant() {
    return now.atZone(ZoneId.systemDefault()).toInstant();
  }

  private @Nullable Object call(Verb verb, String path, Map<String, String> parameters) {
    return table.answer(verb, path, parameters, tasks);
  }

  private List<String> files() throws IOException {
    try (var files = Files.list(dir.resolve("store/dump"))) {
      return files
          .map(path -> String.valueOf(path.getFileName()))
          .filter(name -> !name.endsWith(".owner"))
          .sorted()
          .toList();
    }
  }

  @Test
  void aGuestIsSavedWithItsNotesAndOldBackupsGo() throws Exception {
    for (int day = 0; day < 3; day++) {
      now = START.plusDays(day);
      call(
          Verb.POST,
          VZDUMP,
          Map.of(
              "vmid", "100", "compress", "zstd", "notes-template", "{{guestname}} on {{node}}\\n"));
      assertThat(log).last().isEqualTo("TASK OK");
    }
    assertThat(files())
        .containsExactly(
            "vzdump-qemu-100-2026_12_20-18_00_07.tar",
            "vzdump-qemu-100-2026_12_20-18_00_07.tar.notes",
            "vzdump-qemu-100-2026_12_21-18_00_07.tar",
            "vzdump-qemu-100-2026_12_21-18_00_07.tar.notes");
    assertThat(dir.resolve("store/dump/vzdump-qemu-100-2026_12_21-18_00_07.tar.notes"))
        .hasContent("web on node1\n");
    String volume = "local:backup/vzdump-qemu-100-2026_12_21-18_00_07.tar";
    assertThat(call(Verb.GET, VZDUMP + "/extractconfig", Map.of("volume", volume)))
        .asString()
        .contains("name: web", "scsi0: local:100/vm-100-disk-0.raw");
  }

  @Test
  void aCallAJobAndTheDefaultsChooseTheFormatAndRetentionCountsBoth() throws Exception {
    call(Verb.POST, VZDUMP, Map.of("vmid", "100"));
    call(Verb.POST, VZDUMP, Map.of("vmid", "100", "archive-format", "vma", "compress", "zstd"));
    String name = "vzdump-qemu-100-2026_12_19-18_00_08.vma.zst";
    assertThat(files()).contains("vzdump-qemu-100-2026_12_19-18_00_07.tar", name, name + ".notes");
    assertThat(call(Verb.GET, VZDUMP + "/extractconfig", Map.of("volume", "local:backup/" + name)))
        .asString()
        .contains("name: web", "#qmdump#map:scsi0:drive-scsi0:local:raw:");
    call(
        Verb.POST,
        "/cluster/backup",
        Map.of("id", "a", "vmid", "100", "schedule", "18:01", "archive-format", "vma"));
    now = START.plusMinutes(1);
    assertThat(jobs.look(START, tasks)).isEqualTo(now);
    Files.writeString(dir.resolve("vzdump.conf"), "archive-format: vma\ncompress: gzip\n");
    now = START.plusMinutes(2);
    call(Verb.POST, VZDUMP, Map.of("vmid", "100"));
    assertThat(files())
        .filteredOn(file -> !file.matches(".*\\.(notes|log)"))
        .containsExactly(
            "vzdump-qemu-100-2026_12_19-18_01_07.vma",
            "vzdump-qemu-100-2026_12_19-18_02_07.vma.gz");
    assertThat(log).noneMatch(line -> line.contains("archive-format"));
  }

  @Test
  void aSecondBackupInTheSameSecondDoesNotReplaceTheFirst() throws Exception {
    call(Verb.POST, VZDUMP, Map.of("vmid", "101", "protected", "1", "notes-template", "first"));
    call(Verb.POST, VZDUMP, Map.of("vmid", "101", "notes-template", "second"));
    assertThat(dir.resolve("store/dump/vzdump-qemu-101-2026_12_19-18_00_07.tar.notes"))
        .hasContent("first");
    assertThat(dir.resolve("store/dump/vzdump-qemu-101-2026_12_19-18_00_08.tar.notes"))
        .hasContent("second");
    assertThat(
            Files.getPosixFilePermissions(
                dir.resolve("store/dump/vzdump-qemu-101-2026_12_19-18_00_08.tar")))
        .doesNotContain(PosixFilePermission.OTHERS_READ);
  }

  @Test
  void theOthersAreSavedWhenOneFails() throws Exception {
    Files.delete(dir.resolve("store/images/100/vm-100-disk-0.raw"));
    call(Verb.POST, VZDUMP, Map.of("all", "1"));
    assertThat(log)
        .contains("INFO: Finished Backup of VM 101 (00:00:00)")
        .anyMatch(line -> line.startsWith("ERROR: Backup of VM 100 failed - scsi0:"))
        .last()
        .isEqualTo("TASK ERROR: job errors: 1 of 2 guests failed");
    assertThat(files()).hasSize(2).allMatch(name -> name.startsWith("vzdump-qemu-101-"));
  }

  @Test
  void eachGuestHasTheLinesThatMonitoringSystemsParse() throws Exception {
    Files.delete(dir.resolve("store/images/100/vm-100-disk-0.raw"));
    call(Verb.POST, VZDUMP, Map.of("all", "1"));
    assertThat(log)
        .containsSubsequence(
            "INFO: Starting Backup of VM 100 (qemu)",
            "INFO: Backup started at 2026-12-19 18:00:07",
            "ERROR: Backup of VM 100 failed - scsi0: 'local:100/vm-100-disk-0.raw' does not exist",
            "INFO: Failed at 2026-12-19 18:00:07",
            "INFO: Starting Backup of VM 101 (qemu)",
            "INFO: Backup started at 2026-12-19 18:00:07",
            "INFO: creating archive 'local:backup/vzdump-qemu-101-2026_12_19-18_00_07.tar'",
            "INFO: Finished Backup of VM 101 (00:00:00)",
            "INFO: Backup finished at 2026-12-19 18:00:07");
    assertThat(log.get(log.indexOf("INFO: Finished Backup of VM 101 (00:00:00)") - 1))
        .matches("INFO: transferred [0-9.]+ KiB in 1 seconds \\([0-9.]+ KiB/s\\)");
  }

  @Test
  void whatCannotBeDoneIsRefused() {
    assertThatThrownBy(() -> call(Verb.POST, VZDUMP, Map.of())).hasMessageContaining("--all 1");
    assertThatThrownBy(() -> call(Verb.POST, VZDUMP, Map.of("vmid", "100", "dumpdir", "tmp")))
        .hasMessageContaining("is not an absolute path");
    assertThatThrownBy(() -> call(Verb.POST, VZDUMP, Map.of("vmid", "999")))
        .hasMessage("VM 999 does not exist");
  }

  @Test
  void theNodeOfAGuestThatIsElsewhereIsNamed() throws IOException {
    Path there = Files.createDirectories(dir.resolve("pve/nodes/node2/qemu-server"));
    Files.writeString(there.resolve("200.conf"), "memory: 16\n");
    call(Verb.POST, VZDUMP, Map.of("vmid", "200", "storage", "only-there"));
    assertThat(log).endsWith("TASK OK");
    assertThat(recipients).hasSize(1);
    call(Verb.POST, VZDUMP, Map.of("vmid", "101,200,999"));
    assertThat(log)
        .contains(
            "WARN: skipping guest 200: it is on node 'node2', run vzdump there",
            "WARN: VM 999 does not exist")
        .endsWith("TASK OK");
  }

  @Test
  void theSizeOfASmallArchiveIsNotRoundedToZero() {
    call(Verb.POST, VZDUMP, Map.of("vmid", "101"));
    assertThat(log).anyMatch(line -> line.matches("INFO: archive file size: [1-9][0-9.]* KiB"));
  }

  @Test
  void jobsComeDueOnceAndOnTheirNode() throws Exception {
    String every = "/cluster/backup";
    call(Verb.POST, every, Map.of("id", "night", "schedule", "22:30", "pool", "web"));
    call(Verb.POST, every, Map.of("id", "off", "schedule", "22:30", "all", "1", "enabled", "0"));
    call(Verb.POST, every, Map.of("id", "two", "schedule", "22:30", "all", "1", "node", "node2"));
    assertThatThrownBy(
            () -> call(Verb.POST, every, Map.of("id", "x", "schedule", "never", "all", "1")))
        .hasMessageContaining("is not a valid schedule");
    LocalDateTime half = LocalDateTime.of(2026, 12, 19, 22, 30);
    assertThat(due(half.minusSeconds(9), half)).containsExactly("night");
    assertThat(due(half, half.plusSeconds(10))).isEmpty();
    assertThat(due(half.minusDays(1), half.plusHours(1))).as("what was missed").isEmpty();
    call(Verb.PUT, every + "/off", Map.of("delete", "enabled", "starttime", "22:31"));
    call(Verb.DELETE, every + "/night", Map.of());
    assertThat(due(half.minusSeconds(9), half)).containsExactly("off");
    assertThat(call(Verb.GET, every + "/off", Map.of()))
        .asString()
        .contains("next-run=" + half.atZone(ZoneId.systemDefault()).toEpochSecond());
  }

  @Test
  void aJobWaitsForItsTaskAndOneThatIsWrongDisablesOnlyItself() throws Exception {
    Files.writeString(
        dir.resolve("pve/jobs.cfg"),
        """
        vzdump: wrong
        \tschedule 18:01
        \tall 1
        \tbwlimit fast

        vzdump: unclear
        \tschedule 18:01
        \tenabled maybe
        \tvmid 101

        vzdump: right
        \tschedule 18:01
        \tvmid 100
        """);
    now = START.plusMinutes(1);
    LocalDateTime seen =
        jobs.look(
            START,
            (type, id, user, body) -> {
              throw ApiException.failed(Message.verbatim("too many tasks are running"));
            });
    assertThat(jobs.look(seen, tasks)).isEqualTo(now);
    assertThat(log)
        .contains("ERROR: job 'wrong': bwlimit: 'fast' is not a valid number of KiB/s")
        .contains("INFO: Finished Backup of VM 100 (00:00:00)")
        .contains("TASK ERROR: bwlimit: 'fast' is not a valid number of KiB/s");
    assertThat(log).noneMatch(line -> line.contains("unclear"));
    assertThat(call(Verb.GET, "/cluster/backup", Map.of()))
        .asString()
        .contains("id=wrong", "id=unclear", "id=right");
  }

  @Test
  void excludeAloneMeansAllOthers() throws Exception {
    call(Verb.POST, VZDUMP, Map.of("exclude", "100"));
    assertThat(files()).isNotEmpty().allMatch(name -> name.startsWith("vzdump-qemu-101-"));
  }

  @Test
  void optionsWithoutEffectSaySoAndStopNoBackup() {
    call(
        Verb.POST,
        VZDUMP,
        Map.of("vmid", "101", "mailto", "root", "notification-target", "x", "tmpdir", "/y"));
    assertThat(log)
        .noneMatch(line -> line.contains("'mailto'"))
        .anyMatch(line -> line.startsWith("WARN: option 'notification-target' has no effect"))
        .anyMatch(line -> line.startsWith("INFO: option 'tmpdir' has no effect"))
        .contains("INFO: Finished Backup of VM 101 (00:00:00)");
    assertThat(recipients)
        .containsExactly(new BackupRecipients(Optional.empty(), true, List.of("root"), false));
  }

  @Test
  void theNodesDefaultsApplyUnlessTheCallOverridesThem() throws Exception {
    Files.writeString(
        dir.resolve("vzdump.conf"),
        "# defaults\nmaxfiles: 1\nnotes-template: {{node}}: {{vmid}}\nbwlimit: x\nmailto: root\n");
    for (int day = 0; day < 2; day++) {
      now = START.plusDays(day);
      call(Verb.POST, VZDUMP, Map.of("vmid", "101"));
    }
    assertThat(files()).hasSize(2);
    assertThat(dir.resolve("store/dump").resolve(files().getLast())).hasContent("node1: 101");
    assertThat(log)
        .anyMatch(line -> line.contains("vzdump.conf line 4 has no effect: bwlimit"))
        .noneMatch(line -> line.contains("'mailto'"));
    assertThat(recipients).hasSize(2).allMatch(to -> to.mailto().equals(List.of("root")));
    now = START.plusDays(2);
    call(Verb.POST, VZDUMP, Map.of("vmid", "101", "prune-backups", "keep-last=5"));
    assertThat(files()).hasSize(4);
    assertThat(call(Verb.GET, VZDUMP + "/defaults", Map.of())).asString().contains("{{node}}");
  }

  @Test
  void theDefaultModeIsTheOneThatApplies() throws IOException {
    Files.writeString(dir.resolve("vzdump.conf"), "mode: stop # at night\n");
    assertThat(call(Verb.GET, VZDUMP + "/defaults", Map.of())).asString().contains("mode=snapshot");
    Files.writeString(dir.resolve("vzdump.conf"), "mode: suspend\n");
    assertThat(call(Verb.GET, VZDUMP + "/defaults", Map.of())).asString().contains("mode=suspend");
  }

  @Test
  void anInvalidDefaultRetentionRemovesNothing() throws Exception {
    Files.writeString(dir.resolve("vzdump.conf"), "prune-backups: keep-lsat=9\n");
    for (int day = 0; day < 3; day++) {
      now = START.plusDays(day);
      call(Verb.POST, VZDUMP, Map.of("vmid", "101"));
    }
    assertThat(files()).hasSize(6);
  }

  @Test
  void aJobOfTheCrontabIsListedAndRuns() throws Exception {
    Files.writeString(dir.resolve("pve/vzdump.cron"), "1 18 * * 6 root vzdump 101 --quiet 1\n");
    assertThat(call(Verb.GET, "/cluster/backup", Map.of())).asString().contains("vzdump-cron-1");
    now = START.plusMinutes(1);
    assertThat(jobs.look(START, tasks)).isEqualTo(now);
    assertThat(log).contains("INFO: Finished Backup of VM 101 (00:00:00)");
  }

  @Test
  void aJobOfTheCrontabMovesToJobsCfgWhenItIsChanged() throws Exception {
    Path cron = dir.resolve("pve/vzdump.cron");
    String first = "1 18 * * * root vzdump 100 --exclude-path /a --exclude-path /b\n";
    String second = "1 18 * * * root vzdump 101\n";
    Files.writeString(cron, first + second);
    String job = "/cluster/backup/vzdump-cron-1";
    assertThatThrownBy(() -> call(Verb.PUT, job, Map.of("schedule", "never")))
        .hasMessageContaining("not a valid schedule");
    assertThat(cron).hasContent(first + second);

    call(Verb.PUT, job, Map.of("enabled", "0"));
    assertThat(cron).hasContent("# moved to jobs.cfg: " + first + second);
    assertThat(due(START, START.plusMinutes(1))).containsExactly("vzdump-cron-2");
    call(Verb.PUT, job, Map.of("enabled", "1"));
    assertThat(due(START, START.plusMinutes(1))).containsExactly("vzdump-cron-1", "vzdump-cron-2");
    assertThat(dir.resolve("pve/jobs.cfg")).content().contains("path /a\n", "path /b\n");

    Files.writeString(cron, second); // the other line now has the moved job's number
    assertThat(due(START, START.plusMinutes(1)))
        .containsExactly("vzdump-cron-1", "vzdump-cron-1-2");
    call(Verb.DELETE, job + "-2", Map.of());
    assertThat(cron).hasContent("# deleted: " + second);
    assertThat(due(START, START.plusMinutes(1))).containsExactly("vzdump-cron-1");
  }

  @Test
  void aJobWithAnyOptionOfVzdumpIsListedChangedAndDisabled() throws Exception {
    String options =
        """
        bwlimit 100;compress zstd;dumpdir /backup;exclude 101;exclude-path /tmp;fleecing enabled=1;\
        ionice 7;lockwait 5;mailnotification failure;mailto root;maxfiles 2;mode stop;node node1;\
        notes-template x;notification-mode auto;notification-policy always;notification-target t;\
        pbs-change-detection-mode data;performance max-workers=2;pigz 2;pool p;protected 1;\
        prune-backups keep-last=1;quiet 1;remove 0;script /hook;stdexcludes 0;stdout 1;stop 1;\
        stopwait 3;storage local;tmpdir /tmp;zstd 2\
        """;
    for (String option : options.split(";")) {
      Path file = dir.resolve("pve/jobs.cfg");
      Files.writeString(file, "vzdump: a\n\tschedule 2:00\n\tall 1\n\t" + option + "\n");
      assertThat(call(Verb.GET, "/cluster/backup", Map.of()))
          .asString()
          .contains(option.replace(' ', '='));
      call(Verb.PUT, "/cluster/backup/a", Map.of("schedule", "3:00"));
      call(Verb.PUT, "/cluster/backup/a", Map.of("enabled", "0"));
      assertThat(file)
          .hasContent("vzdump: a\n\tschedule 3:00\n\tall 1\n\t" + option + "\n\tenabled 0\n");
    }
  }

  @Test
  void aDumpDirectoryGetsTheArchivesAndOnlyItsOwnRetention() throws Exception {
    Path target = dir.resolve("my backups");
    Map<String, String> options = Map.of("vmid", "100", "dumpdir", target.toString());
    assertThatThrownBy(() -> call(Verb.POST, VZDUMP, options))
        .hasMessageContaining("does not exist on node 'node1'");
    assertThatThrownBy(() -> call(Verb.POST, VZDUMP, Map.of("all", "1", "dumpdir", dir + "/pve")))
        .hasMessageContaining("cluster file system");
    Files.writeString(Files.createDirectory(target).resolve("other.tar"), "kept");
    Files.writeString(dir.resolve("vzdump.conf"), "storage: local\nnotes-template:\n");
    for (int day = 0; day < 3; day++) {
      now = START.plusDays(day);
      call(Verb.POST, VZDUMP, options);
    }
    assertThat(target.toFile().list()).hasSize(7);

    Files.writeString(
        dir.resolve("vzdump.conf"), "dumpdir: " + target + "\nmaxfiles: 1\nnotes-template:\n");
    now = START.plusDays(3);
    call(Verb.POST, VZDUMP, Map.of("vmid", "100"));
    String name = "vzdump-qemu-100-2026_12_22-18_00_07.tar";
    assertThat(target.toFile().list())
        .containsExactlyInAnyOrder("other.tar", name, name + ".owner");
    assertThat(log).contains("INFO: creating archive '" + target.resolve(name) + "'");
    assertThat(dir.resolve("store/dump")).doesNotExist();
    call(Verb.POST, VZDUMP, Map.of("vmid", "100", "storage", "local"));
    assertThat(files()).hasSize(1);
  }

  @Test
  void aJobsScriptMayEnableItsStorage() throws Exception {
    Path storages = dir.resolve("pve/storage.cfg");
    Files.writeString(storages, Files.readString(storages) + "\tdisable\n");
    Path script = dir.resolve("hook.sh");
    Files.writeString(script, "[ $1 != job-init ] || sed -i /disable/d " + storages + "\n");
    Files.writeString(
        dir.resolve("pve/jobs.cfg"),
        "vzdump: a\n\tschedule 18:01\n\tall 1\n\tstorage local\n\tscript /bin/sh " + script + "\n");
    assertThat(BackupJobList.notices(new Tree(dir.resolve("pve"), Tree.LIMIT))).isEmpty();
    now = START.plusMinutes(1);
    assertThat(jobs.look(START, tasks)).isEqualTo(now);
    assertThat(log).contains("INFO: Finished Backup of VM 100 (00:00:00)").endsWith("TASK OK");
  }

  @Test
  void aJobThatCannotRunIsNoticedAndCanBeDisabled() throws Exception {
    Files.writeString(
        dir.resolve("pve/jobs.cfg"), "vzdump: old\n\tall yes\n\tdumpdir x\n\tionice 7\n");
    Tree tree = new Tree(dir.resolve("pve"), Tree.LIMIT);
    assertThat(BackupJobList.notices(tree))
        .asString()
        .contains("'old' cannot run: dumpdir", "'old': option 'ionice' has no effect");
    call(Verb.PUT, "/cluster/backup/old", Map.of("enabled", "0"));
    assertThat(BackupJobList.notices(tree)).isEmpty();
    assertThat(call(Verb.GET, "/cluster/backup/old", Map.of())).asString().contains("all=1");
  }

  @Test
  void verificationTellsIntactFromDamagedAndUnverifiable() throws Exception {
    call(Verb.POST, VZDUMP, Map.of("vmid", "100"));
    Path archive = dir.resolve("store/dump").resolve(files().getFirst());
    String verify = "/nodes/node1/storage/local/quorate/verify-backup";
    Map<String, String> volume = Map.of("volume", "local:backup/" + archive.getFileName());
    call(Verb.POST, verify, volume);
    assertThat(log).contains("INFO: verifying scsi0.qcow2: 100 %").endsWith("TASK OK");
    assertThat(log.get(log.size() - 2)).endsWith("verified, all digests match");

    byte[] bytes = Files.readAllBytes(archive);
    bytes[bytes.length / 2]++;
    Files.write(archive, bytes);
    call(Verb.POST, verify, volume);
    assertThat(log.getLast()).contains("TASK ERROR", "'scsi0.qcow2' does not match");

    for (String tar : List.of("-xf " + archive, "-cf old.tar qemu-server.conf scsi0.qcow2")) {
      Process process =
          new ProcessBuilder(("tar " + tar).split(" ")).directory(dir.toFile()).start();
      assertThat(process.waitFor()).isZero();
    }
    call(Verb.POST, "/nodes/node1/quorate/verify-backup", Map.of("file", dir + "/old.tar"));
    assertThat(log.get(log.size() - 2)).startsWith("WARN: ").endsWith("no digests, not verified");

    for (String other : List.of("100/vm-100-disk-0.raw", "x:backup/" + archive.getFileName())) {
      assertThatThrownBy(() -> call(Verb.POST, verify, Map.of("volume", other)))
          .isInstanceOf(ApiException.class);
    }
  }

  private List<String> due(LocalDateTime from, LocalDateTime to) {
    LocalDateTime before = now;
    now = to;
    log.clear();
    assertThat(jobs.look(from, tasks)).isEqualTo(to);
    now = before;
    return log.stream()
        .filter(line -> line.startsWith("INFO: job '"))
        .map(line -> line.split("'", -1)[1])
        .toList();
  }

  @Test
  void aContainersArchiveIsReadAndChecked() throws Exception {
    String config = "hostname: web\nrootfs: local:200/vm-200-disk-0.raw,size=1G\n";
    Files.writeString(
        Files.createDirectories(dir.resolve("tree/etc/vzdump")).resolve("pct.conf"), config);
    String name = "vzdump-lxc-200-2026_12_19-18_00_07.tar.gz";
    Path archive = Files.createDirectories(dir.resolve("store/dump")).resolve(name);
    List<String> tar =
        List.of("tar", "-C", dir + "/tree", "-czf", archive.toString(), "./etc/vzdump/pct.conf");
    assertThat(Program.run(tar, Duration.ofMinutes(1)).exitCode()).isZero();
    Map<String, String> volume = Map.of("volume", "local:backup/" + name);
    String verify = "/nodes/node1/storage/local/quorate/verify-backup";

    assertThat(call(Verb.GET, VZDUMP + "/extractconfig", volume)).isEqualTo(config);
    call(Verb.POST, verify, volume);
    assertThat(log).anyMatch(line -> line.contains("no digests"));
    byte[] bytes = Files.readAllBytes(archive);
    Files.write(archive, Arrays.copyOf(bytes, bytes.length - 4));
    call(Verb.POST, verify, volume);
    assertThat(log).last().asString().contains("damaged");
  }

  @Test
  void aJobKeepsSeveralExcludedPathsWhichDoNotAffectAVm() throws Exception {
    String patterns = "/my files\0*.log";
    call(
        Verb.POST,
        "/cluster/backup",
        Map.of("id", "a", "all", "1", "schedule", "02:00", "exclude-path", patterns));
    assertThat(dir.resolve("pve/jobs.cfg"))
        .content()
        .contains("\texclude-path /my files\n\texclude-path *.log\n");
    assertThat(call(Verb.GET, "/cluster/backup/a", Map.of()))
        .asString()
        .contains("exclude-path=" + patterns);
    call(Verb.PUT, "/cluster/backup/a", Map.of("exclude-path", "/one"));
    assertThat(dir.resolve("pve/jobs.cfg"))
        .content()
        .containsOnlyOnce("exclude-path")
        .contains("/one");

    call(Verb.POST, VZDUMP, Map.of("vmid", "101", "exclude-path", patterns));
    assertThat(log)
        .contains("INFO: option 'exclude-path' has no effect: it applies only to containers")
        .endsWith("TASK OK");
  }
}
