package org.quorate.vm.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.StartOptions;
import org.quorate.linux.process.Program;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.testing.Suite;
import org.quorate.tree.Quorum;
import org.quorate.tree.remote.StartGate;
import org.quorate.vm.BootSector;
import org.quorate.vm.StoppedGuests;

/**
 * Real QEMUs that stop executing their guest: it is shown, reported once, and resumed if it can.
 */
class PauseTrackerTest implements PauseTracker.Listener {
  private static final VmId VM = new VmId(100);
  private static final Duration LIMIT = Duration.ofMinutes(1);

  /** Writes its second sector through the BIOS, again and again. */
  private static final String WRITER = "31c08ec0b80103bb007cb90200ba8000cd13ebec";

  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path dir;

  private StoppedGuests node;
  private final List<String> heard = new CopyOnWriteArrayList<>();

  @Override
  public void failed(VmId vmid, PauseState standstill) {
    heard.add(standstill.reason().text());
  }

  @Override
  public void recovered(VmId vmid) {
    heard.add("recovered");
  }

  @BeforeEach
  void aNode() throws Exception {
    node = new StoppedGuests(dir);
  }

  @AfterEach
  void nothingRuns() throws Exception {
    node.guests.driver().stop(VM, true, Progress.SILENT);
    Program.run(List.of("umount", dir.resolve("store").toString()), LIMIT);
  }

  private void start(String code, Map<String, String> more) throws Exception {
    Map<String, String> options =
        new HashMap<>(Map.of("memory", "16", "virtio0", "store:0.01,cache=writeback"));
    options.putAll(more);
    node.create(VM, options);
    BootSector.write(dir.resolve("store/images/100/vm-100-disk-0.raw"), code);
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
  }

  /** The state as lists show it, after a poll. */
  private String polled() throws Exception {
    var unused = node.guests.pauses().poll(this);
    return node.guests.driver().list().getFirst().run().orElseThrow().runState();
  }

  private void awaitState(String state) {
    await().atMost(LIMIT).until(() -> polled().equals(state));
  }

  /** The guest writes to a part of its disk for which the file system has no free space. */
  private void pausedByAFullStorage() throws Exception {
    Path store = Files.createDirectories(dir.resolve("store"));
    Program.Result mounted =
        Program.run(
            List.of("mount", "-t", "tmpfs", "-o", "size=4m", "small", store.toString()), LIMIT);
    assertThat(mounted.errors()).isEmpty();
    start(WRITER.replace("b90200", "b92000"), Map.of("freeze", "1"));
    assertThatThrownBy(() -> Files.write(store.resolve("filler"), new byte[5 << 20]))
        .isInstanceOf(IOException.class);
    assertThat(polled()).isEqualTo("prelaunch");
    node.guests.machines().pause(VM, false, false);
    awaitState("io-error");
  }

  @Test
  @Tag(Suite.GUESTS)
  void listsShowTheDiskTrafficOfTheLastPoll() throws Exception {
    start(WRITER, Map.of());
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> {
          assertThat(polled()).as("not paused").isEmpty();
          assertThat(node.guests.driver().list().getFirst().run().orElseThrow().disks())
              .hasValueSatisfying(disks -> assertThat(disks.writtenBytes()).isPositive());
        });
  }

  @Test
  @Tag(Suite.GUESTS)
  void aFullStorageIsNamedAndTheGuestResumesWhenItHasRoom() throws Exception {
    pausedByAFullStorage();
    assertThat(polled()).isEqualTo("io-error");
    assertThat(node.guests.driver().list().getFirst().reason().orElseThrow().text())
        .contains("storage 'store' is full (disk virtio0)");
    assertThat(heard).singleElement().asString().contains("storage 'store' is full");
    Files.delete(dir.resolve("store/filler"));
    awaitState("");
    assertThat(heard).hasSize(2).endsWith("recovered");
  }

  @Test
  @Tag(Suite.GUESTS)
  void oneThatSomebodyPausedAsWellStaysPaused() throws Exception {
    pausedByAFullStorage();
    node.guests.machines().pause(VM, true, false);
    Files.delete(dir.resolve("store/filler"));
    assertThat(List.of(polled(), polled())).containsOnly("io-error");
    assertThat(node.guests.driver().status(VM).reason().orElseThrow().text())
        .contains("qm resume 100");
    node.guests.machines().pause(VM, false, false);
    assertThat(polled()).isEmpty();
  }

  @Test
  @Tag(Suite.GUESTS)
  void aStorageTooFullForTheCloudInitDriveKeepsAGuestFromStarting() throws Exception {
    pausedByAFullStorage();
    node.guests.driver().stop(VM, false, Progress.SILENT);
    assertThat(node.guests.startCheck().of(VM).obstacles()).isEmpty();
    Files.writeString(
        node.file(VM),
        "ide2: store:100/vm-100-cloudinit.qcow2,media=cdrom\n",
        StandardOpenOption.APPEND);
    assertThat(node.guests.startCheck().of(VM).obstacles())
        .extracting(StartObstacle::kind, StartObstacle::name, obstacle -> obstacle.text())
        .containsExactly(
            tuple(StartObstacle.Kind.STORAGE_FULL, "store", "storage 'store' is full"));
    assertThatThrownBy(() -> node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT))
        .isInstanceOf(IOException.class);
  }

  /** One write of the guest fails, which pauses it; nothing has polled it yet. */
  private void pausedByAFailedWrite() throws Exception {
    pausedByFailedWrites(/* once= */ true);
  }

  private void pausedByFailedWrites(boolean once) throws Exception {
    Path rules = dir.resolve("rules");
    Files.writeString(
        rules,
        "[inject-error]\nevent = \"write_aio\"\nerrno = \"5\"\nonce = \"%s\"\n"
            .formatted(once ? "on" : "off"));
    Path disk = Files.write(dir.resolve("failing.raw"), new byte[1 << 20]);
    BootSector.write(disk, WRITER);
    String args =
        "-drive if=none,id=d,format=raw,werror=stop,file=blkdebug:%s:%s -device virtio-blk-pci,drive=d,id=virtio5,bootindex=1"
            .formatted(rules, disk);
    start("ebfe", Map.of("args", args));
    await().atMost(LIMIT).until(() -> asked().equals("io-error"));
  }

  private String asked() throws Exception {
    return node.guests.driver().status(VM).run().orElseThrow().runState();
  }

  @Test
  void aNodeWithoutQuorumResumesNothing() throws Exception {
    pausedByAFailedWrite();
    var unused = node.wiring(Quorum.of(() -> false)).pauses().poll(this);
    assertThat(asked()).isEqualTo("io-error");
    awaitState("");
  }

  @Test
  void aSyncYieldsSoThatTheGuestResumes() throws Exception {
    pausedByAFailedWrite();
    FutureTask<Boolean> sync =
        new FutureTask<>(() -> {
          try (var held = node.guests.locks().takeToSync(VM, LIMIT)) {
            await().atMost(LIMIT).until(() -> node.runtime().lockWaiters.isWanted(VM));
            return true;
          }
        });
    Thread.ofPlatform().start(sync);
    await().atMost(LIMIT).until(() -> node.guests.locks().holder(VM).isPresent());
    awaitState("");
    assertThat(sync.get()).isTrue();
  }

  @Test
  @Tag(Suite.GUESTS)
  void anErrorThatPersistsDoesNotStarveASync() throws Exception {
    pausedByFailedWrites(/* once= */ false);
    Duration overARetry = Duration.ofSeconds(13);
    await().during(Duration.ofSeconds(2)).atMost(LIMIT).until(() -> polled().equals("io-error"));
    FutureTask<Boolean> sync =
        new FutureTask<>(() -> {
          try (var held = node.guests.locks().takeToSync(VM, LIMIT)) {
            await()
                .during(overARetry)
                .atMost(overARetry.plus(LIMIT))
                .failFast(() -> node.runtime().lockWaiters.isWanted(VM))
                .until(() -> held != null);
            return true;
          }
        });
    Thread.ofPlatform().start(sync);
    await()
        .atMost(overARetry.plus(LIMIT))
        .until(() -> polled().equals("io-error") && sync.isDone());
    assertThat(sync.get()).isTrue();
  }

  @Test
  @Tag(Suite.GUESTS)
  void aGuestThatAnotherClusterHasTakenOverStaysPaused() throws Exception {
    pausedByAFailedWrite();
    node.guests.guards.claims =
        _ -> Optional.of(new StartGate.Closed(true, Message.verbatim("away")));
    var unused = node.guests.pauses().poll(this);
    assertThat(asked()).isEqualTo("io-error");

    node.guests.guards.claims = StartGate.OPEN;
    awaitState("");
  }

  @Test
  void itStaysPausedWhileABackupFixesItsPointInTime() throws Exception {
    pausedByAFailedWrite();
    Files.writeString(node.file(VM), "lock: backup\n", StandardOpenOption.APPEND);
    node.wiring()
        .runtime
        .processes
        .blocks(VM)
        .whilePaused(() -> {
          var unused = node.guests.pauses().poll(this);
        });
    assertThat(asked()).isEqualTo("io-error");
    awaitState("");
  }

  @Test
  void aFailedWriteIsRepeatedUntilItSucceeds() throws Exception {
    pausedByAFailedWrite();
    await().atMost(LIMIT).until(() -> polled().isEmpty() && heard.contains("recovered"));
    assertThat(heard.getFirst()).contains("has I/O errors (disk virtio5)");
  }

  @Test
  void aPauseIsShownAtOnceAndIsNoFault() throws Exception {
    start("ebfe", Map.of());
    node.guests.machines().pause(VM, true, false);
    assertThat(node.guests.driver().list().getFirst().reason().orElseThrow().text())
        .startsWith("paused");
    assertThat(List.of(polled(), polled())).containsOnly("paused");
    assertThat(heard).isEmpty();
  }

  private Optional<Long> writtenBytes() throws Exception {
    return node.guests
        .driver()
        .list()
        .getFirst()
        .run()
        .orElseThrow()
        .disks()
        .map(disks -> disks.writtenBytes());
  }

  @Test
  void anExecutingGuestIsQueriedOnlyAfterAnEvent() throws Exception {
    start(WRITER, Map.of());
    Path monitor = dir.resolve("run/qemu-server/100.qmp");
    Path hidden = dir.resolve("hidden");
    await("a poll that needs no new connection")
        .atMost(LIMIT)
        .until(() -> {
          assertThat(polled()).isEmpty();
          Files.move(monitor, hidden);
          boolean known = polled().isEmpty() && writtenBytes().isPresent();
          Files.move(hidden, monitor);
          return known;
        });
    Path output = dir.resolve("run/qemu-server/100.stderr");
    assertThat(polled()).isEmpty();
    Files.writeString(output, "noise\n".repeat(20_000));
    assertThat(polled()).isEmpty();
    assertThat(Files.readString(output).replace("\0", "")).as("trimmed").hasSize(4096);
    long before = writtenBytes().orElse(0L);
    await("new counters, without a poll")
        .atMost(LIMIT)
        .until(() -> writtenBytes().orElse(0L) > before);
    assertThat(List.of(polled(), polled(), polled())).as("until it is quiet").containsOnly("");

    try (QmpClient qmp = QmpClient.connect(monitor, LIMIT)) {
      qmp.execute("stop", LIMIT);
    }
    assertThat(polled()).isEqualTo("paused");
  }

  @Test
  @Tag(Suite.GUESTS)
  void aQemuWithoutTheEventMonitorIsQueriedEveryTime() throws Exception {
    start("ebfe", Map.of());
    Files.delete(dir.resolve("run/qemu-server/100.qmp-ev"));
    assertThat(List.of(polled(), polled(), polled(), polled())).containsOnly("");
    try (QmpClient qmp = QmpClient.connect(dir.resolve("run/qemu-server/100.qmp"), LIMIT)) {
      qmp.execute("stop", LIMIT);
    }
    assertThat(polled()).isEqualTo("paused");
  }

  @Test
  void aPanicIsReportedAndCannotBeShutDown() throws Exception {
    // Writes PANICKED to the port of the pvpanic device.
    start("ba0505b001eeebfe", Map.of("args", "-device pvpanic -action panic=pause"));
    awaitState("guest-panicked");
    assertThat(heard).singleElement().asString().contains("panicked");
    assertThatThrownBy(
            () -> node.guests.driver().shutdown(VM, LIMIT, false, false, Progress.SILENT))
        .hasMessageContaining("cannot shut down: the guest's kernel has panicked");
    assertThat(node.guests.driver().shutdown(VM, Duration.ofDays(1), true, false, Progress.SILENT))
        .isFalse();
  }

  @Test
  void aGuestThatSleepsIsWokenByAResume() throws Exception {
    // Writes SLP_EN and the type S3 to the PM1 control port.
    start("ba0406b80024efebfe", Map.of());
    awaitState("suspended");
    node.guests.machines().pause(VM, false, false);
    assertThat(node.guests.driver().status(VM).run().orElseThrow().runState()).isEqualTo("running");
  }
}
