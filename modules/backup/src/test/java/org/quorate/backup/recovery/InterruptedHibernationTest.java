package org.quorate.backup.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.backup.ArchiveFormat;
import org.quorate.backup.BackupOptions;
import org.quorate.backup.FileBackupOptions;
import org.quorate.backup.StoppedGuestsWithBackups;
import org.quorate.backup.WiredBackups;
import org.quorate.blocks.BlockLayer;
import org.quorate.guest.BackupLog;
import org.quorate.guest.StartOptions;
import org.quorate.guest.recovery.Restarts;
import org.quorate.guest.recovery.VmOperationKinds;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.testing.Suite;
import org.quorate.vm.TestedQemu;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.recovery.NextDaemon;
import org.quorate.vm.snapshot.Snapshots;

/** A guest never runs while its saved memory is valid, and no crash leaves it paused. */
@Tag(Suite.GUESTS)
class InterruptedHibernationTest {
  private static final VmId VM = new VmId(900_139);
  private static final int CRASHED = 42;

  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path dir;

  private StoppedGuestsWithBackups node;

  /** Replaced by tests. */
  private volatile Steps steps = step -> {};

  /** Is called before and after each write, with the lock that it sets: {@code after-none}. */
  private interface Steps {
    void reached(String step) throws IOException;

    default VmConfigStore store(Path nodes, NodeName name) {
      return new VmConfigStore(nodes, name) {
        @Override
        public void write(VmId vmid, VmConfig config) throws IOException {
          String lock = config.get("lock").orElse("none");
          reached("before-" + lock);
          super.write(vmid, config);
          reached("after-" + lock);
        }
      };
    }
  }

  /** A daemon that backs up, or hibernates and resumes the guest, and dies at a step. */
  static final class CrashingDaemon {
    public static void main(String[] arguments) throws Exception {
      BackupLog crash =
          new BackupLog() {
            @Override
            public void line(String step) {
              if (step.startsWith(arguments[1])) {
                Runtime.getRuntime().halt(CRASHED);
              }
            }
          };
      Steps steps = crash::line;
      Path directory = Path.of(arguments[0]);
      var guests = new StoppedGuestsWithBackups(directory, steps::store).guests;
      var driver = guests.driver();
      if (arguments[1].equals("view")) {
        BackupOptions.Restart restart =
            view -> {
              driver.start(
                  VM,
                  StartOptions.DEFAULT
                      .withIgnoreLock(true)
                      .withBeforeRun(() -> {
                        view.run();
                        crash.line("view");
                      }),
                  crash);
              return true;
            };
        guests
            .backups()
            .take(
                VM,
                new BackupOptions(
                    new StorageId("none"),
                    "",
                    0,
                    FileBackupOptions.DEFAULT,
                    Optional.of(directory),
                    BackupOptions.PointInTime.PLAIN,
                    ArchiveFormat.TAR,
                    Optional.of(restart)),
                LocalDateTime.of(2026, 1, 1, 0, 0),
                crash);
      }
      driver.start(VM, StartOptions.DEFAULT, crash);
      driver.hibernate(VM, Optional.empty(), crash);
      driver.start(VM, StartOptions.DEFAULT, crash);
      Runtime.getRuntime().halt(0);
    }
  }

  @BeforeEach
  void aGuest() throws Exception {
    Steps current = step -> steps.reached(step);
    node = new StoppedGuestsWithBackups(dir, current::store);
    node.create(VM, Map.of("memory", "16", "scsi0", "store:0.01,format=qcow2"));
  }

  @AfterEach
  void stop() throws Exception {
    node.guests.driver().stop(VM, true, Progress.SILENT);
  }

  private void start() throws Exception {
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
  }

  private void hibernate() throws Exception {
    node.guests.driver().hibernate(VM, Optional.empty(), Progress.SILENT);
  }

  /** Collects QEMU's run state at each write that unlocks the guest. */
  private List<String> statesWhenUnlocked(String failingStep) {
    List<String> states = new ArrayList<>();
    steps =
        step -> {
          if (step.equals("after-none")) {
            Uninterruptible.run(() -> states.add(state()));
          }
          if (step.equals(failingStep)) {
            throw new IOException("not acknowledged");
          }
        };
    return states;
  }

  private String state() throws IOException, InterruptedException {
    return node.runtime()
        .processes
        .blocks(VM)
        .execute("query-status", Map.of())
        .path("status")
        .asString();
  }

  private void recover() throws Exception {
    WiredBackups next = node.wiring();
    NextDaemon.recoverOnce(next.recovery(), (vmid, what) -> {});
    Journal journal = next.runtime.journal;
    await()
        .untilAsserted(() -> {
          journal.recoverNow(
              VmOperationKinds.START); // it yields to the cleanup after a killed QEMU
          assertThat(journal.pending()).isEmpty();
        });
  }

  private void assertRunsWithoutSavedMemory() throws Exception {
    assertThat(state()).isEqualTo("running");
    assertThat(node.guests.config(VM).values()).doesNotContainKeys("lock", "vmstate");
    assertThat(dir.resolve("store/images/" + VM))
        .isDirectoryNotContaining("glob:**-state-suspend*");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void savedMemoryIsInvalidBeforeTheGuestRuns(boolean rollback) throws Exception {
    start();
    if (rollback) {
      node.guests.snapshots().take(VM, "kept", "", true, Progress.SILENT);
      node.guests.snapshots().rollback(VM, "kept", Progress.SILENT);
    } else {
      hibernate();
    }
    List<String> states = statesWhenUnlocked("");
    start();
    assertThat(states).containsExactly("paused");
    assertRunsWithoutSavedMemory();
  }

  @Test
  void anUnacknowledgedHibernationIsRevokedBeforeTheGuestRuns() throws Exception {
    start();
    List<String> states = statesWhenUnlocked("after-suspended");
    assertThatThrownBy(this::hibernate).hasMessage("not acknowledged");
    assertThat(states).containsExactly("postmigrate");
    assertRunsWithoutSavedMemory();
  }

  @Test
  void anUnacknowledgedResumeCanBeRepeated() throws Exception {
    start();
    hibernate();
    List<String> states = statesWhenUnlocked("after-none");
    assertThatThrownBy(this::start).hasMessage("not acknowledged");
    assertThat(states).containsExactly("paused");
    steps = step -> {};
    recover();
    assertThat(node.guests.driver().isHibernated(VM)).isTrue();
    start();
    assertRunsWithoutSavedMemory();
  }

  @Test
  void theSavedMemoryOfARunningGuestIsDiscarded() throws Exception {
    start();
    String volume = VM + "/vm-" + VM + "-state-suspend.raw";
    Files.write(dir.resolve("store/images/" + volume), new byte[512]);
    node.runtime()
        .store
        .write(
            VM,
            node.guests.config(VM).with("lock", "suspended").with("vmstate", "store:" + volume));
    recover();
    assertRunsWithoutSavedMemory();
  }

  @ParameterizedTest
  @CsvSource({
    "before-suspended,false",
    "after-suspended,false",
    "loading,true",
    "view,false",
    "before-none,false",
    "after-none,false"
  })
  void theNextDaemonLeavesTheGuestRunningOrHibernated(String step, boolean hibernated)
      throws Exception {
    Path hooks = recordHooks();
    Path output = dir.resolve("daemon.log");
    Process daemon =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dqemu=" + TestedQemu.BINARY,
                "-cp",
                System.getProperty("java.class.path"),
                CrashingDaemon.class.getName(),
                dir.toString(),
                step)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(daemon.waitFor()).as(Files.readString(output)).isEqualTo(CRASHED);
    } finally {
      daemon.destroyForcibly();
    }
    recover();
    assertThat(
            new Restarts(
                    node.runtime().journal, List.of(node.guests.driver()), node.guests.ownership())
                .recover())
        .isTrue();
    assertThat(node.guests.driver().isHibernated(VM)).isEqualTo(hibernated);
    if (hibernated) {
      start();
    }
    assertRunsWithoutSavedMemory();
    assertThat(Files.readAllLines(hooks)).endsWith("pre-start", "post-start");
  }

  private Path recordHooks() throws IOException {
    Path hooks = dir.resolve("hooks");
    Path script = Files.createDirectories(dir.resolve("store/snippets")).resolve("hook");
    Files.writeString(script, "#!/bin/sh\necho $2 >>" + hooks + "\n");
    assertThat(script.toFile().setExecutable(true)).isTrue();
    node.runtime()
        .store
        .write(VM, node.guests.config(VM).with("hookscript", "store:snippets/hook"));
    return hooks;
  }

  /** Starts a daemon whose first attempt cannot reach QEMU's monitor. */
  private Journal recoverWithoutMonitor(List<String> findings) throws Exception {
    Path socket = node.runtime().processes.blocks(VM).beside("qmp");
    Path hidden = Files.move(socket, dir.resolve("hidden"));
    Journal journal = node.runtime().journal;
    try {
      NextDaemon.recoverOnce(node.guests.recovery(), (_, what) -> findings.add(what));
      journal.recoverNow(VmOperationKinds.REATTACH);
    } finally {
      Files.move(hidden, socket);
    }
    return journal;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailedReattachIsRepeated(boolean snapshot) throws Exception {
    start();
    BlockLayer blocks = node.runtime().processes.blocks(VM);
    if (snapshot) {
      Files.writeString(
          node.file(VM),
          "lock: snapshot\n" + Files.readString(node.file(VM)) + "\n[kept]\nsnapstate: prepare\n");
    } else {
      Files.createFile(blocks.beside("still"));
    }
    blocks.execute("stop", Map.of());
    List<String> findings = new ArrayList<>();
    Journal journal = recoverWithoutMonitor(findings);

    journal.recoverNow(VmOperationKinds.REATTACH);
    journal.recoverNow(Snapshots.KIND);

    assertRunsWithoutSavedMemory();
    assertThat(journal.pending()).isEmpty();
    assertThat(findings).doesNotHaveDuplicates();
  }

  @Test
  void anOperationThatOvertakesTheReattachFirstEndsThePreviousDaemonsPause() throws Exception {
    start();
    BlockLayer blocks = node.runtime().processes.blocks(VM);
    Files.createFile(blocks.beside("still"));
    blocks.execute("stop", Map.of());
    recoverWithoutMonitor(new ArrayList<>());

    try (var held = node.runtime().locker.lock(VM)) {
      assertThat(state()).isEqualTo("running");
    }
  }

  @Test
  void aReattachWaitsForABusyLock() throws Exception {
    start();
    BlockLayer blocks = node.runtime().processes.blocks(VM);
    Files.createFile(blocks.beside("still"));
    blocks.execute("stop", Map.of());
    try (var held = node.runtime().locker.lock(VM)) {
      Uninterruptible.run(() -> NextDaemon.recoverOnce(node.guests.recovery(), (_, _) -> {}));
      assertThat(state()).isEqualTo("paused");
    }
    node.runtime().journal.recoverNow(VmOperationKinds.REATTACH);
    assertThat(state()).isEqualTo("running");
  }

  @Test
  void aRepeatedReattachLeavesANewerBackupAlone() throws Exception {
    start();
    BlockLayer blocks = node.runtime().processes.blocks(VM);
    Journal journal = recoverWithoutMonitor(new ArrayList<>());
    BackupOptions.PointInTime retrying =
        step -> {
          step.run();
          node.runtime().store.write(VM, node.guests.config(VM).without("lock")); // qm unlock
          blocks.whilePaused(() -> {
            journal.recoverNow(VmOperationKinds.REATTACH);
            assertThat(state()).isEqualTo("paused");
          });
        };
    var options =
        new BackupOptions(
            new StorageId("none"),
            "",
            0,
            FileBackupOptions.DEFAULT,
            Optional.of(dir),
            retrying,
            ArchiveFormat.TAR,
            Optional.empty());
    node.guests.backups().take(VM, options, LocalDateTime.of(2026, 1, 1, 0, 0), Progress.SILENT);
    assertThat(journal.list(VmOperationKinds.REATTACH)).hasSize(1);

    Files.createFile(blocks.beside("still"));
    node.guests.driver().pause(VM);
    journal.recoverNow(VmOperationKinds.REATTACH);
    assertThat(journal.pending()).isEmpty();
    assertThat(state()).as("paused on request").isEqualTo("paused");
  }

  @Test
  void aPausedGuestStaysPaused() throws Exception {
    start();
    node.guests.driver().pause(VM);

    node.guests.snapshots().take(VM, "kept", "", true, Progress.SILENT);
    assertThat(state()).isEqualTo("paused");

    statesWhenUnlocked("after-suspended");
    assertThatThrownBy(this::hibernate).hasMessage("not acknowledged");
    assertThat(state()).isEqualTo("paused");
  }
}
