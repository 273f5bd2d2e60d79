package org.quorate.vm.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.guest.BackupLog;
import org.quorate.guest.StartOptions;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.testing.Suite;
import org.quorate.vm.ScriptedAgent;
import org.quorate.vm.StoppedGuests;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.driver.RuntimeWiring;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.recovery.NextDaemon;
import org.quorate.vm.snapshot.DiskSnapshots;
import org.quorate.vm.snapshot.Snapshots;

/** A guest that was frozen for a copy is thawed, whatever goes wrong. */
@Tag(Suite.STORAGE)
class GuestFreezeTest {
  private static final VmId VM = new VmId(900_131);
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path dir;

  private final BackupLog log = new BackupLog();
  private StoppedGuests node;
  private ScriptedAgent agent;
  private Path marker;
  private final Scheduler scheduler = new Scheduler(InstantSource.system());

  @BeforeEach
  void aRunningGuestWithAnAgent() throws Exception {
    node = new StoppedGuests(dir);
    node.create(VM, Map.of("memory", "16", "agent", "1", "vmstatestorage", "store"));
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    agent = new ScriptedAgent(Path.of(node.wiring().runtime.runFiles.agent(VM)));
    marker = dir.resolve("run/quorate/operations/fs-freeze." + VM + ".json");
  }

  @AfterEach
  void stop() throws Exception {
    scheduler.close();
    agent.close();
    node.guests.driver().stop(VM, true, Progress.SILENT);
  }

  private void frozenFor(Duration timeout, Uninterruptible.Action work) throws Exception {
    var timeouts = new GuestFreeze.Timeouts(PATIENCE, timeout, Duration.ofMillis(50), PATIENCE);
    RuntimeWiring runtime = node.wiring().runtime;
    GuestFreeze freeze =
        new GuestFreeze(
            runtime.settings, runtime.runFiles, runtime.processes, runtime.journal, timeouts);
    runtime.journal.register(GuestFreeze.KIND, freeze::recover);
    runtime.journal.start(scheduler);
    freeze.during(VM, node.guests.config(VM), log, work);
  }

  private void awaitThawed() {
    await().atMost(PATIENCE).until(() -> !Files.exists(marker) && agent.commands.contains("thaw"));
    assertThat(agent.frozen).isFalse();
  }

  @Test
  void workThatFailsEndsWithAThaw() {
    Uninterruptible.Action failing =
        () -> {
          assertThat(agent.frozen).isTrue();
          throw new IOException("disk full");
        };
    assertThatThrownBy(() -> frozenFor(PATIENCE, failing)).hasMessage("disk full");
    assertThat(agent.commands).containsExactly("freeze", "thaw");
    assertThat(marker).doesNotExist();
  }

  @Test
  void aTaskCancelledWhileItWaitsForTheFreezeThaws() throws Exception {
    agent.freezeGate = new CountDownLatch(1);
    var task =
        new FutureTask<>(() -> {
          frozenFor(PATIENCE, () -> log.line("work"));
          return true;
        });
    Thread thread = Thread.ofVirtual().start(task);
    await().atMost(PATIENCE).until(() -> agent.commands.contains("freeze"));
    assertThat(marker).as("written before the freeze").exists();
    thread.interrupt();
    agent.freezeGate.countDown();
    thread.join();
    assertThat(agent.commands).containsExactly("freeze", "thaw");
  }

  @Test
  void aPendingInterruptDoesNotPreventTheThaw() throws Exception {
    frozenFor(PATIENCE, () -> Thread.currentThread().interrupt());
    assertThat(Thread.interrupted()).isTrue();
    assertThat(agent.commands).containsExactly("freeze", "thaw");
  }

  @Test
  void aFreezeWhoseAnswerIsLostIsThawed() throws Exception {
    agent.losesFreezeAnswer = true;
    frozenFor(Duration.ofSeconds(1), () -> {});
    awaitThawed();
    assertThat(log.warnings.getFirst()).contains("crash-consistent");
  }

  @Test
  void aFreezeThatTakesEffectAfterTheTaskHasEndedIsThawed() throws Exception {
    agent.freezeGate = new CountDownLatch(1);
    frozenFor(Duration.ofSeconds(1), () -> {});
    assertThat(log.warnings.getLast()).contains("may still be frozen");
    agent.freezeGate.countDown();
    awaitThawed();
  }

  private GuestFreeze withShortLimit() {
    RuntimeWiring runtime = node.runtime();
    var timeouts = new GuestFreeze.Timeouts(PATIENCE, PATIENCE, PATIENCE, Duration.ofMillis(50));
    return new GuestFreeze(
        runtime.settings, runtime.runFiles, runtime.processes, runtime.journal, timeouts);
  }

  private void stallUntilTheGuestWorks() {
    var blocks = node.runtime().processes.blocks(VM);
    await()
        .atMost(PATIENCE)
        .until(() ->
            !agent.frozen && blocks.execute("query-status", Map.of()).path("running").asBoolean());
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "1"})
  void stalledWorkIsResumedAndThawedAtTheLimit(String withAgent) throws Exception {
    var config = node.guests.config(VM).with("agent", withAgent);
    Uninterruptible.Action stalled =
        () -> withShortLimit().during(VM, config, log, this::stallUntilTheGuestWorks);
    assertThatThrownBy(() -> node.runtime().processes.blocks(VM).whilePaused(stalled))
        .hasMessageContaining("freeze limit");
    assertThat(marker).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSnapshotThatReachesTheLimitIsRemoved(boolean memory) throws Exception {
    var wiring = node.wiring();
    var stalling =
        new VmConfigStore(dir, node.runtime().settings.node()) {
          @Override
          public VmConfig require(VmId vmid) throws IOException {
            stallUntilTheGuestWorks();
            return node.guests.config(vmid);
          }
        };
    var disks = new DiskSnapshots(stalling, wiring.runtime.storages, wiring.runtime.processes);
    var snapshots =
        new Snapshots(
            wiring.volumes.vms,
            wiring.lifecycle.hibernation,
            withShortLimit(),
            disks,
            wiring.lifecycle.guestStop);
    assertThatThrownBy(() -> snapshots.take(VM, "slow", "", memory, log))
        .hasMessageContaining("freeze limit");
    assertThat(node.guests.config(VM).text()).doesNotContain("slow", "lock");
  }

  @Test
  void aRefusedThawIsRetried() throws Exception {
    agent.refusesThaw = true;
    frozenFor(PATIENCE, () -> {});
    assertThat(marker).exists();
    agent.refusesThaw = false;
    awaitThawed();
  }

  @Test
  void aPendingThawIsDoneOrReportedBeforeMemoryIsSaved() throws Exception {
    agent.frozen = true;
    agent.refusesThaw = true;
    node.wiring().runtime.journal.write(GuestFreeze.KIND.of(VM.toString()));
    node.guests.snapshots().take(VM, "frozen", "", true, log);
    assertThat(log.warnings).singleElement().asString().contains("fsfreeze-thaw");

    agent.refusesThaw = false;
    node.guests.snapshots().take(VM, "thawed", "", true, log);
    assertThat(agent.frozen).isFalse();
    assertThat(log.warnings).hasSize(1);
  }

  @Test
  void onlyASnapshotWithoutMemoryFreezes() throws Exception {
    node.guests.snapshots().take(VM, "memory", "", true, log);
    assertThat(agent.commands).isEmpty();
    node.guests.snapshots().take(VM, "plain", "", log);
    assertThat(agent.commands).containsExactly("freeze", "thaw");

    agent.refusesThaw = true;
    node.guests.snapshots().take(VM, "stuck", "", log);
    assertThat(log.warnings).singleElement().asString().contains("may still be frozen");
  }

  @Test
  void aSnapshotSucceedsWithoutTheAgent() throws Exception {
    Files.delete(Path.of(node.runtime().runFiles.agent(VM)));
    node.guests.snapshots().take(VM, "plain", "", log);
    assertThat(log.lines).anyMatch(line -> line.startsWith("WARN: cannot freeze"));
    assertThat(log.warnings).isEmpty();
  }

  @Test
  void anAdministratorsFreezeIsLeftAlone() throws Exception {
    agent.frozen = true;
    frozenFor(PATIENCE, () -> {});
    assertThat(agent.commands).isEmpty();
    assertThat(log.warnings).singleElement().asString().contains("fsfreeze-thaw");
  }

  @Test
  void aRestartedDaemonThaws() throws Exception {
    agent.frozen = true;
    node.wiring().runtime.journal.write(GuestFreeze.KIND.of(VM.toString()));
    NextDaemon.start(node.guests);
    awaitThawed();
  }

  @Test
  void aBackupInterruptedBeforeAnUpgradeIsThawedWithoutAMarker() throws Exception {
    agent.frozen = true;
    node.wiring().runtime.store.write(VM, node.guests.config(VM).with("lock", "backup"));
    NextDaemon.start(node.guests);
    awaitThawed();
  }
}
