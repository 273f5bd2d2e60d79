package org.quorate.backup.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.guest.BackupLog;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.PendingRestart;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.storage.BackupName;
import org.quorate.storage.BackupOwner;
import org.quorate.storage.Content;
import org.quorate.storage.VolumeId;
import org.quorate.storage.directory.PartialFile;
import org.quorate.storage.node.Storages;
import org.quorate.tree.identity.GuestIdentities;

/**
 * A real script and a simulated guest write their steps to one file: phases in lower case, the
 * guest's steps in upper case.
 */
class BackupHookTest {
  private static final NodeName NODE = new NodeName("node1");
  private static final VmId GUEST = new VmId(100);

  @TempDir Path dir;
  private final List<BackupReport> reports = new ArrayList<>();
  private BackupLog log = new BackupLog();
  private GuestType type = GuestType.VM;
  private boolean running = true;
  private boolean wrongVolume;
  private boolean mayStart = true;
  private boolean restartsEarly;
  private Path script;
  private Path old;
  private BackupOwner owner;

  @BeforeEach
  void aStorageWithAnOldBackup() throws IOException {
    Files.writeString(
        Files.createDirectory(dir.resolve("pve")).resolve("storage.cfg"),
        "dir: store\n\tpath " + dir + "\n\tcontent backup\n\tprune-backups keep-last=1\n");
    old =
        Files.createDirectory(dir.resolve("dump"))
            .resolve("vzdump-qemu-100-2020_01_01-00_00_00.tar");
    Files.createFile(old);
    Files.writeString(
        Files.createDirectories(dir.resolve("pve/nodes/node1/qemu-server"))
            .resolve(GUEST + ".conf"),
        "name: web\n");
    GuestIdentities identities = new GuestIdentities(dir.resolve("pve"));
    owner =
        new BackupOwner(identities.cluster().require(), Optional.of(identities.require(GUEST)), 1);
    Files.writeString(Path.of(old + ".owner"), owner.text());
    script = dir.resolve("my hook");
    script("");
  }

  private void script(String body) throws IOException {
    Files.writeString(script, "#!/bin/sh\necho $1 >>" + dir + "/steps\n" + body + "\n");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
  }

  private boolean step(String name) throws IOException {
    Files.writeString(dir.resolve("steps"), name + "\n", StandardOpenOption.APPEND);
    return true;
  }

  private String steps() throws IOException {
    return String.join(" ", Files.readAllLines(dir.resolve("steps")));
  }

  private GuestDriver driver() {
    return (GuestDriver)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {GuestDriver.class},
            (_, method, _) ->
                switch (method.getName()) {
                  case "type" -> type;
                  case "local" -> new TreeSet<>(List.of(GUEST));
                  case "option" -> Optional.of("web");
                  case "lockedBy", "backupOmissions" -> Optional.empty();
                  case "running" -> running;
                  case "requireConfiguredVolumes" -> {
                    if (wrongVolume) {
                      throw new Refused("scsi0 does not use its configured volume");
                    }
                    yield null;
                  }
                  case "requireMayRestart" -> {
                    if (!mayStart) {
                      throw new Refused("its claim is contested");
                    }
                    yield null;
                  }
                  case "start" -> running = step("START");
                  case "shutdown" -> {
                    running = false;
                    yield step("SHUTDOWN");
                  }
                  default -> throw new AssertionError(method);
                });
  }

  private void backUp(String mode) throws Exception {
    Storages storages = new Storages(dir.resolve("pve/storage.cfg"), NODE);
    BackupRunner.Archiver archiver =
        (vmid, options, time, _) -> {
          if (running) {
            options.pointInTime().take(() -> step("SNAPSHOT"));
          } else if (restartsEarly) {
            options.restart().orElseThrow().start(() -> {});
          }
          String name = new BackupName(type.apiName(), vmid, time) + ".tar";
          try (PartialFile file = options.target(storages).receive(Content.BACKUP, name)) {
            VolumeId id = options.target(storages).publish(file, owner);
            step("ARCHIVE");
            return id;
          }
        };
    new BackupRunner(
            List.of(new BackupRunner.Source(driver(), archiver)),
            storages,
            Journal.in(dir),
            NODE,
            _ -> false,
            _ -> List.of(),
            () -> "demo",
            InstantSource.system(),
            () -> BackupDefaults.NONE,
            (report, _) -> reports.add(report))
        .run(
            BackupRequest.of(
                Map.of("all", "1", "storage", "store", "mode", mode, "script", script.toString())),
            List.of(GUEST),
            _ -> true,
            log);
  }

  @ParameterizedTest
  @CsvSource({
    "snapshot, true, snapshot, pre-stop SNAPSHOT pre-restart post-restart ARCHIVE",
    "suspend, true, suspend, pre-stop SNAPSHOT pre-restart post-restart ARCHIVE",
    "stop, true, stop, pre-stop SHUTDOWN ARCHIVE pre-restart START post-restart",
    "snapshot, false, stop, ARCHIVE"
  })
  void thePhasesSurroundTheSteps(String mode, boolean runs, String told, String middle)
      throws Exception {
    running = runs;
    Path oldLog = Files.createFile(Path.of(old.toString().replace(".tar", ".log")));
    script("echo \"args $*\"");
    backUp(mode);
    assertThat(steps())
        .isEqualTo("job-init job-start backup-start " + middle + " backup-end log-end job-end");
    assertThat(log.lines)
        .contains("INFO: args job-start", "INFO: args backup-start " + told + " 100");
    assertThat(log.lines).endsWith("INFO: Backup job finished successfully");
    assertThat(old).doesNotExist();
    assertThat(oldLog).doesNotExist();
  }

  @ParameterizedTest
  @EnumSource
  void theEnvironmentNamesStorageGuestArchiveAndLog(GuestType guest) throws Exception {
    type = guest;
    script(
        """
        case $1 in
        job-*) echo "$1 $STOREID $DUMPDIR" >&2 ;;
        backup-end) test -f "$TARGET" && echo "$1 $VMTYPE $HOSTNAME $TARGET $TARFILE" ;;
        log-end) printf 'logged %s' "$(grep -c 'Finished Backup of VM 100' "$LOGFILE")" ;;
        esac\
        """);
    backUp("snapshot");
    String archive =
        reports.getFirst().guests().getFirst().archive().replace("store:backup", dir + "/dump");
    assertThat(log.lines)
        .containsSubsequence(
            "INFO: job-init store ",
            "INFO: job-start store " + dir + "/dump",
            "INFO: backup-end " + guest.apiName() + " web " + archive + " " + archive,
            "INFO: logged 1");
    assertThat(Path.of(archive.replace(".tar", ".log"))).exists();
  }

  @ParameterizedTest
  @CsvSource({
    "job-init, job-init job-abort, true",
    "job-start, job-start job-abort, true",
    "backup-start, backup-start backup-abort log-end job-end, true",
    "pre-stop, pre-stop backup-abort log-end job-end, true",
    "pre-restart, ARCHIVE pre-restart START post-restart backup-abort log-end job-end, true",
    "post-restart, ARCHIVE pre-restart START post-restart backup-abort log-end job-end, true",
    "backup-end, backup-end backup-abort log-end job-end, false",
    "job-end, log-end job-end job-abort, false"
  })
  void aFailureIsReportedAndLeavesTheGuestRunning(String phase, String last, boolean oldKept)
      throws Exception {
    script("[ $1 != log-end ] || test -s \"$LOGFILE\" || exit; [ $1 != " + phase + " ] || exit 3");
    assertThatThrownBy(() -> backUp("stop")).isInstanceOf(IOException.class);
    assertThat(steps()).endsWith(last);
    assertThat(log.lines).doesNotContain(VzdumpLines.JOB_SUCCEEDED);
    assertThat(running).isTrue();
    assertThat(Files.exists(old)).isEqualTo(oldKept);
    assertThat(log.warnings).noneMatch(line -> line.contains("log-end"));
    assertThat(reports)
        .singleElement()
        .matches(BackupReport::failed)
        .asString()
        .contains("failed in phase " + phase + ": exit code 3");
    assertThat(log.lines.stream().anyMatch(line -> line.startsWith("ERROR: Backup of VM 100")))
        .isEqualTo(!phase.equals("job-end"));
  }

  @Test
  void aFailureAtTheEndOfTheLogIsAWarning() throws Exception {
    script("[ $1 != log-end ]");
    backUp("snapshot");
    assertThat(log.warnings).singleElement().asString().contains("phase log-end: exit code 1");
    assertThat(reports.getFirst().failed()).isFalse();
  }

  @Test
  void aScriptThatCannotBeStartedFailsTheJob() throws Exception {
    script = dir.resolve("missing");
    assertThatThrownBy(() -> backUp("snapshot"))
        .hasMessageContaining("does not exist on this node");
    Files.createFile(script);
    assertThatThrownBy(() -> backUp("snapshot")).hasMessageContaining("chmod +x");
    assertThat(reports).hasSize(2).allMatch(BackupReport::failed);
  }

  @Test
  void aStoppedTaskEndsTheScriptAndRunsTheAbortPhases() throws Exception {
    script("[ $1 != backup-end ] || { sleep 600 & echo \"waiting $!\"; wait; }");
    List<ProcessHandle> children = new ArrayList<>();
    log =
        new BackupLog() {
          @Override
          public void line(String text) {
            if (text.startsWith("INFO: waiting ")) {
              children.add(ProcessHandle.of(Long.parseLong(text.substring(14))).orElseThrow());
              Thread.currentThread().interrupt();
            }
          }
        };
    assertThat(catchThrowable(() -> backUp("snapshot"))).isInstanceOf(InterruptedException.class);
    assertThat(steps()).endsWith("backup-end backup-abort job-abort");
    // A killed process has no command line, also before it is reaped.
    await("the end of the child").until(() -> children.getFirst().info().commandLine().isEmpty());
  }

  @Test
  void aGuestThatTheUserStoppedMeanwhileStaysStopped() throws Exception {
    script("echo $1");
    log =
        new BackupLog() {
          @Override
          public void line(String text) {
            if (text.equals("INFO: pre-restart")) {
              PendingRestart.cancel(Journal.in(dir), GUEST);
            }
          }
        };

    backUp("stop");

    assertThat(steps()).contains("SHUTDOWN ARCHIVE pre-restart post-restart backup-end");
  }

  @Test
  void aGuestThatUsesAnotherVolumeIsNotShutDown() throws Exception {
    wrongVolume = true;

    assertThat(catchThrowable(() -> backUp("stop"))).isInstanceOf(IOException.class);

    assertThat(steps()).contains("backup-start backup-abort");
    assertThat(running).isTrue();
  }

  @Test
  void aGuestThatCouldNotStartAgainIsNotShutDown() throws Exception {
    mayStart = false;

    assertThat(catchThrowable(() -> backUp("stop"))).isInstanceOf(IOException.class);

    assertThat(steps()).contains("backup-start backup-abort");
    assertThat(running).isTrue();
  }

  @Test
  void theRestartPhasesSurroundAnEarlyStart() throws Exception {
    restartsEarly = true;
    backUp("stop");
    assertThat(steps()).contains("SHUTDOWN pre-restart START post-restart ARCHIVE backup-end");
  }
}
