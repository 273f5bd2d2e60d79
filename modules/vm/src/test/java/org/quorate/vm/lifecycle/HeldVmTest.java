package org.quorate.vm.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.GuardedStop;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.GuestStatus;
import org.quorate.guest.ShutdownOptions;
import org.quorate.guest.StartOptions;
import org.quorate.linux.process.OperationGuard;
import org.quorate.linux.process.Program;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.vm.ScriptedAgent;
import org.quorate.vm.StoppedGuests;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.CdImages;
import org.quorate.vm.watch.HoldWatch;

/** What quorate-api does with a real QEMU that is recorded as held and stopped by a signal. */
@Timeout(120)
class HeldVmTest {
  private static final VmId VM = new VmId(100);
  private static final ServiceId SID = GuestType.VM.service(VM);
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path dir;

  private StoppedGuests node;
  private GuestDriver driver;
  private QemuProcesses processes;
  private HoldRecords records;
  private QemuProcess qemu;

  /** Reads of the configuration hang until this is complete. */
  private volatile CompletableFuture<Boolean> readable = CompletableFuture.completedFuture(true);

  @BeforeEach
  void aRunningVm() throws Exception {
    node =
        new StoppedGuests(
            dir,
            (nodes, self) ->
                new VmConfigStore(nodes, self) {
                  @Override
                  public Optional<VmConfig> read(VmId vmid) throws IOException {
                    readable.join();
                    return super.read(vmid);
                  }
                });
    node.create(VM, Map.of("memory", "16", "agent", "1"));
    driver = node.guests.driver();
    driver.start(VM, StartOptions.DEFAULT, Progress.SILENT);
    processes = node.runtime().processes;
    records = processes.holds().records();
    qemu = processes.find(VM).orElseThrow();
  }

  @AfterEach
  void nothingRuns() {
    readable.complete(true);
    qemu.kill();
  }

  private void signal(String name) throws IOException, InterruptedException {
    assertThat(
            Program.run(List.of("sh", "-c", "kill -" + name + " " + qemu.pid()), LIMIT).exitCode())
        .isZero();
  }

  private void hold() throws IOException, InterruptedException {
    records.begin(SID);
    signal("STOP");
  }

  private void resume() throws Exception {
    signal("CONT");
    records.end(SID, "");
  }

  private static <T> FutureTask<T> begin(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.ofVirtual().start(task);
    return task;
  }

  private static void assertWaits(FutureTask<?> task) {
    await().during(Duration.ofMillis(300)).atMost(LIMIT).until(() -> !task.isDone());
  }

  @Test
  void operationsAreRefusedUntilItHasResumed() throws Exception {
    hold();
    for (GuestStatus status : List.of(driver.status(VM), driver.list().getFirst())) {
      assertThat(status.run().orElseThrow().runState()).isEqualTo("paused");
      assertThat(status.reason().orElseThrow().text()).startsWith("held since");
      assertThat(status.held()).isPresent();
    }
    var machines = node.guests.machines();
    for (ThrowingCallable operation :
        List.<ThrowingCallable>of(
            () -> machines.pause(VM, false, true),
            () -> machines.reset(VM, true),
            () -> machines.monitor(VM, "cont"),
            () -> processes.requireRunning(VM),
            () -> driver.start(VM, StartOptions.DEFAULT, Progress.SILENT),
            () -> driver.reboot(VM, LIMIT, Progress.SILENT),
            () -> driver.shutdown(VM, LIMIT, true, true, Progress.SILENT),
            () -> node.guests.changes().set(VM, ConfigChange.delete("agent"), Progress.SILENT))) {
      assertThatThrownBy(operation)
          .isInstanceOf(Refused.class)
          .hasMessageStartingWith("VM 100 is held since 2")
          .hasMessageContaining("resumes automatically");
    }
    assertThatThrownBy(() -> driver.start(VM, StartOptions.DEFAULT, Progress.SILENT))
        .hasMessageEndingWith(GuestDriver.ALREADY_RUNNING);
    assertThat(node.runtime().locks.take(VM, Duration.ZERO)).as("a recovery's lock").isNull();
    resume();
    machines.reset(VM, false);
    assertThat(driver.status(VM).reason()).isEmpty();
  }

  @Test
  void anOperationInProgressOutlastsTheHoldAndEndsItsPause() throws Exception {
    try (QmpClient qmp = processes.qmp(VM)) {
      signal("STOP");
      var pause = begin(() -> qmp.execute("stop", Duration.ofSeconds(5)));
      assertWaits(pause);
      records.begin(SID);
      signal("CONT");
      try (QmpClient ha = QmpClient.connect(Path.of(node.runtime().runFiles.qmp(VM)), LIMIT)) {
        ha.execute("cont", LIMIT);
      }
      resume();
      pause.get();
      assertThat(qmp.execute("query-status", LIMIT).path("running").asBoolean()).isFalse();
      qmp.execute("cont", LIMIT);
    }

    var operation =
        begin(() -> {
          processes.blocks(VM).whilePaused(() -> records.begin(SID));
          return node.guests.machines().monitor(VM, "info status");
        });
    await().atMost(LIMIT).until(() -> records.isHeld(SID));
    assertWaits(operation);
    resume();
    assertThat(operation.get()).contains("running");
  }

  @Test
  void aStopKillsItAlthoughAnOperationHasItsLockAndIsNoCrash() throws Exception {
    List<String> crashes = new CopyOnWriteArrayList<>();
    processes.crashes().reportTo((_, summary, _) -> crashes.add(summary));
    var operation =
        begin(() -> {
          try (var lock = node.runtime().locker.lock(VM)) {
            hold();
            return processes.blocks(VM).jobs();
          }
        });
    await().atMost(LIMIT).until(() -> records.isHeld(SID));
    assertWaits(operation);
    driver.stop(VM, false, Progress.SILENT);
    assertThat(processes.wasKilled(VM, qemu)).isTrue();
    assertThat(qemu.alive()).isFalse();
    assertThatThrownBy(operation::get).hasCauseInstanceOf(IOException.class);
    assertThat(crashes).isEmpty();
    assertThatThrownBy(() -> driver.start(VM, StartOptions.DEFAULT, Progress.SILENT))
        .hasMessageEndingWith("'qm stop 100' would discard its memory");
  }

  @Test
  void skiplockKillsItAlthoughItIsLockedAndItsConfigurationHangs() throws Exception {
    Files.writeString(node.file(VM), "lock: backup\n" + Files.readString(node.file(VM)));
    hold();
    assertThatThrownBy(() -> driver.stop(VM, false, Progress.SILENT))
        .hasMessageContaining("locked");
    assertThat(qemu.alive()).isTrue();

    readable = new CompletableFuture<>();
    var stop =
        begin(() -> {
          driver.stop(VM, true, Progress.SILENT);
          return true;
        });
    await().atMost(LIMIT).until(() -> !qemu.alive());
    readable.complete(true);
    stop.get();
  }

  @Test
  void theCheckOfCdDrivesDoesNotWait() throws Exception {
    var runtime = node.runtime();
    var config = runtime.store.require(VM).with("ide2", "store:iso/a.iso,media=cdrom");
    var images = new CdImages(runtime.store, runtime.storages, processes);
    hold();
    assertThat(begin(() -> images.unused(VM, config))).succeedsWithin(LIMIT).isEqualTo(Set.of());
  }

  @Test
  void aDiscardRevokesTheOperationButNotTheNextOne() throws Exception {
    var runtime = node.runtime();
    var config = runtime.store.require(VM);
    try (var lock = runtime.locker.lock(VM)) {
      for (String reason : List.of("discarded", "")) {
        records.begin(SID);
        records.end(SID, reason);
      }
      for (Uninterruptible.Action step :
          List.<Uninterruptible.Action>of(
              () -> runtime.store.writeWithRetry(VM, config),
              () -> runtime.store.delete(VM),
              () -> runtime.store.handOver(VM, new NodeName("node2")),
              () -> runtime.storages.free(VolumeId.parse("store:100/vm-100-disk-0.raw")),
              () -> processes.blocks(VM).jobs(),
              () -> driver.start(VM, StartOptions.DEFAULT, Progress.SILENT))) {
        assertThatThrownBy(() -> Uninterruptible.run(step))
            .isInstanceOf(OperationGuard.Revoked.class);
      }
    }
    node.guests.changes().set(VM, ConfigChange.delete("agent"), Progress.SILENT);
  }

  @Test
  void aRebootDoesNotStartADiscardedGuest() throws Exception {
    try (var agent = new ScriptedAgent(Path.of(node.runtime().runFiles.agent(VM)))) {
      AtomicInteger requests = new AtomicInteger();
      agent.onShutdown = requests::incrementAndGet;
      var reboot =
          begin(() -> {
            driver.reboot(VM, LIMIT, Progress.SILENT);
            return true;
          });
      await().atMost(LIMIT).until(() -> requests.get() > 0);
      hold();
      qemu.kill();
      records.end(SID, "discarded");
      assertThatThrownBy(reboot::get).hasCauseInstanceOf(OperationGuard.Revoked.class);
      assertThat(processes.find(VM)).isEmpty();
    }
  }

  @Test
  void itsClockIsSetOncePerHoldByWhicheverDaemonRuns() throws Exception {
    try (var agent = new ScriptedAgent(Path.of(node.runtime().runFiles.agent(VM)))) {
      for (int holds = 1; holds <= 2; holds++) {
        hold();
        resume();
        for (int daemon = 0; daemon < 2; daemon++) {
          var watch =
              new HoldWatch(node.runtime().settings, node.guests.configs(), node.guests.agents());
          for (Thread thread : watch.setClocks()) {
            thread.join();
          }
        }
        assertThat(agent.commands).hasSize(holds).containsOnly("set-time");
      }
    }
  }

  @Test
  void neitherAShutdownsTimeoutNorAConfigurationWriteEndsAHold() throws Exception {
    var runtime = node.runtime();
    AtomicInteger waits = new AtomicInteger();
    GuardedStop.Wait exit =
        limit -> {
          if (waits.incrementAndGet() > 1) {
            return Optional.empty();
          }
          hold();
          return Optional.of(GuardedStop.Failure.timeout(limit, ""));
        };
    var steps =
        new GuardedStop.Steps() {
          @Override
          public boolean isStoppable(VmId vmid, boolean ignoreLock) {
            return true;
          }

          @Override
          public void killHeld(VmId vmid) {}

          @Override
          public Optional<GuardedStop.Shutdown> beginShutdown(
              VmId vmid, boolean force, Progress progress) {
            return Optional.of(new GuardedStop.Shutdown(exit, () -> {}));
          }
        };
    var stop = new GuardedStop(runtime.store, runtime.locker, runtime.bootQueue, steps);
    var shutdown =
        begin(() ->
            stop.shutdown(VM, new ShutdownOptions(LIMIT, true, false, false), Progress.SILENT));
    await().atMost(LIMIT).until(() -> records.isHeld(SID));
    var write =
        begin(() -> {
          runtime.store.write(VM, runtime.store.require(VM).with("name", "later"));
          return driver.option(VM, "name");
        });
    assertWaits(write);
    assertThat(shutdown).isNotDone();
    resume();
    assertThat(shutdown.get()).as("orderly").isTrue();
    assertThat(write.get()).contains("later");
  }
}
