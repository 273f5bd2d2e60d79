package org.quorate.ha.hold.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.quorate.ha.hold.vm.TestVm.ID;
import static org.quorate.ha.hold.vm.TestVm.LIMIT;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.containment.hold.DiskEvidence;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.containment.hold.WriteRoute;
import org.quorate.containment.writes.HeldWrites;
import org.quorate.containment.writes.PendingWrites;
import org.quorate.containment.writes.VmProcesses;
import org.quorate.ha.guestcalls.ContainerFence;
import org.quorate.ha.guestcalls.GuestProcesses;
import org.quorate.linux.local.LocalSocket;
import org.quorate.linux.process.HostProcess;
import org.quorate.model.ServiceId;
import org.quorate.testing.Suite;

/** Holds a real QEMU. Each step is that of a new daemon. */
@Tag(Suite.GUESTS)
class VmHoldTest {
  private static final ServiceId SERVICE = ServiceId.parse("vm:100");

  /** For a pause that cannot complete. */
  private static final Duration BRIEF = Duration.ofMillis(500);

  @TempDir Path dir;
  private TestVm vm;

  @BeforeEach
  void begin() throws Exception {
    vm = new TestVm(dir);
    HoldRecords.below(dir).begin(SERVICE);
  }

  @AfterEach
  void end() throws Exception {
    vm.close();
  }

  private VmHold hold() {
    return new VmHold(dir, HoldRecords.below(dir));
  }

  private static void repeat(ThrowingRunnable step) {
    await().atMost(LIMIT).ignoreExceptionsInstanceOf(IOException.class).untilAsserted(step);
  }

  private void suspendAndDrain(Duration limit) throws Exception {
    hold().suspend(ID, limit);
    repeat(() -> hold().drain(ID));
    hold().suspend(ID, limit);
  }

  /** Returns the run state. */
  private String resume() throws IOException {
    hold().release(ID);
    repeat(() -> hold().finish(ID));
    return vm.status();
  }

  private void discard() {
    try (var fence = GuestProcesses.of(dir, new ContainerFence.Foreign(dir.resolve("lxc")))) {
      await().atMost(LIMIT).until(() -> fence.stop(Set.of(SERVICE), 100));
    }
    repeat(() -> assertThat(new PendingWrites(dir).of(ID, PendingWrites.Scope.ALL)).isEmpty());
    assertThat(hold().runs(ID)).isFalse();
  }

  @Test
  void aVmResumesWithItsImageLocksAlthoughQuorateApiOccupiesItsMonitor() throws Exception {
    vm.start("file=@/disk");
    assertThat(hold().runs(ID)).isTrue();
    assertThatThrownBy(() -> hold().drain(ID)).hasMessageContaining("is not suspended");
    try (var _ = LocalSocket.connect(dir.resolve("100.qmp"), LIMIT)) {
      suspendAndDrain(LIMIT);
    }
    assertThat(hold().routes(ID)).isEmpty();
    assertThat(vm.isLocked()).isFalse();
    assertThat(hold().disks(ID)).isEqualTo(DiskEvidence.UNCHANGED);
    assertThat(vm.isLocked()).isTrue();
    hold().release(ID);
    assertThat(vm.status()).isEqualTo("paused");
    assertThat(hold().disks(ID)).isEqualTo(DiskEvidence.NONE);

    suspendAndDrain(LIMIT); // the new lease has ended too
    assertThatThrownBy(() -> hold().finish(ID)).hasMessage("VM 100 is suspended");
    assertThat(resume()).isEqualTo("running");
    assertThat(vm.isLocked()).isTrue();
  }

  @Test
  void imageLocksAreDroppedAgainIfNoReleaseFollowsTheCheck() throws Exception {
    vm.start("file=@/disk");
    suspendAndDrain(LIMIT);
    VmHold daemon = hold();
    assertThat(daemon.disks(ID)).isEqualTo(DiskEvidence.UNCHANGED);
    repeat(() -> {
      daemon.suspend(ID, Duration.ZERO);
      assertThat(vm.isLocked()).isFalse();
    });
    daemon.release(ID);
    repeat(() -> daemon.finish(ID));
    assertThat(vm.isLocked()).isTrue();
  }

  @Test
  void imageLocksAreDroppedWhenASlowServerAnswersButItsAnswerIsNoEvidence() throws Exception {
    vm.fuse("server", "disk");
    vm.start("file=@/server");
    hold().suspend(ID, LIMIT);
    repeat(() -> new HeldWrites(dir, ID, HeldWrites.Known.NOTHING).drain());
    vm.signal("STOP", "server");
    var watch = new ImageWatch(ID, HoldRecords.below(dir).stateOf(SERVICE));
    watch.begin(new HeldWrites(dir, ID, HeldWrites.Known.NOTHING), watch.generation());
    vm.signal("CONT", "server");
    repeat(() -> assertThat(vm.isLocked("server")).isFalse());
    assertThat(watch.compare()).isEqualTo(DiskEvidence.NONE);
    assertThat(resume()).isEqualTo("running");
    assertThat(vm.isLocked("server")).isTrue();
  }

  @Test
  void aVmWithOneMonitorIsHeldWhetherOrNotThatIsFree() throws Exception {
    vm.startWithOneMonitor("file=@/disk");
    try (var _ = LocalSocket.connect(dir.resolve("100.qmp"), LIMIT)) {
      suspendAndDrain(BRIEF);
    }
    assertThat(resume()).isEqualTo("running");
    suspendAndDrain(LIMIT);
    hold().release(ID);
    assertThat(vm.status()).isEqualTo("paused");
    assertThat(resume()).isEqualTo("running");
  }

  @Test
  void aPausedVmStaysPaused() throws Exception {
    vm.start("file=@/disk");
    vm.qmp("stop", Map.of());
    suspendAndDrain(LIMIT);
    assertThat(resume()).isEqualTo("paused");
  }

  @Test
  void aForeignSigcontIsUndoneAndReported() throws Exception {
    vm.start("file=@/disk");
    suspendAndDrain(LIMIT);
    vm.signal("CONT", "100");
    assertThatThrownBy(() -> hold().suspend(ID, LIMIT)).hasMessageContaining("another program");
    TestVm.awaitStopped(vm.pid("100"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"qemu-io -f raw -c 'write 0 4k' disk", "mv copy disk"})
  void aForeignChangeShowsAlsoAfterAnotherDrain(String change) throws Exception {
    vm.start("file=@/disk");
    suspendAndDrain(LIMIT);
    vm.sh(change);
    suspendAndDrain(LIMIT);
    assertThat(hold().disks(ID)).isEqualTo(DiskEvidence.CHANGED);
  }

  @Test
  void aForeignWriterShowsBeforeItsFirstWrite() throws Exception {
    vm.start("file=@/disk");
    suspendAndDrain(LIMIT);
    vm.nbd();
    assertThat(hold().disks(ID)).isEqualTo(DiskEvidence.CHANGED);
  }

  @Test
  void aDiskThatOthersMayWriteIsNoEvidence() throws Exception {
    vm.start("file=@/disk -global virtio-blk-device.share-rw=on");
    suspendAndDrain(LIMIT);
    vm.sh("qemu-io -f raw -c 'write 0 4k' disk");
    assertThat(hold().disks(ID)).isEqualTo(DiskEvidence.NONE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "none,aio=io_uring",
        "none,aio=threads",
        "none,aio=native",
        "writeback,aio=io_uring"
      })
  void aWriteToAStalledFileServerDrainsWhenThatReturns(String mode) throws Exception {
    vm.fuse("server", "disk");
    vm.start("file=@/server,cache=" + mode);
    vm.io("write -P 1 0 4k");
    vm.signal("STOP", "server");
    vm.submit("aio_write -P 7 0 4k");
    hold().suspend(ID, BRIEF);
    assertThat(hold().routes(ID)).singleElement().isInstanceOf(WriteRoute.FileSystem.class);
    var drain =
        new FutureTask<>(() -> {
          repeat(() -> hold().drain(ID));
          return vm.firstByte();
        });
    assertThat(Thread.ofPlatform().daemon().start(drain).join(BRIEF.multipliedBy(3))).isFalse();
    vm.signal("CONT", "server");
    assertThat(drain.get()).isEqualTo(7);
    // No evidence is compared: QEMU's FUSE export gives the current second as modification time.
    assertThat(resume()).isEqualTo("running");
  }

  @Test
  void theDrainWritesThePageCacheOfADevice() throws Exception {
    vm.start("cache=unsafe,file=" + vm.loop());
    vm.io("write -P 7 0 4k");
    suspendAndDrain(LIMIT);
    assertThat(vm.firstByte()).isEqualTo(7);
    assertThat(hold().routes(ID)).singleElement().isInstanceOf(WriteRoute.Device.class);
    assertThat(hold().disks(ID)).isEqualTo(DiskEvidence.NONE);
  }

  @Test
  void aWriteBetweenThePauseAndTheSignalIsNotTakenForCompleted() throws Exception {
    vm.start("cache=none,aio=native,file=" + vm.loop());
    vm.io("write 0 4k");
    suspendAndDrain(LIMIT);
    var state = new RunState(dir, ID, HoldRecords.below(dir).stateOf(SERVICE));
    assertThat(state.known().completed())
        .isPresent()
        .isEqualTo(VmProcesses.of(dir, ID).writeCount());

    hold().release(ID);
    vm.qmp("cont", Map.of());
    vm.io("write -P 7 0 4k");
    vm.signal("STOP", "100");
    suspendAndDrain(LIMIT);
    assertThat(state.known().completed()).isNotEqualTo(VmProcesses.of(dir, ID).writeCount());
    assertThat(vm.firstByte()).isEqualTo(7);
  }

  @Test
  void onlyUnsentDataKeepsAVmOnAStalledServerFromDraining() throws Exception {
    int port = vm.nbd();
    vm.start(
        "file=nbd://127.0.0.1:"
            + port
            + " -drive if=none,format=raw,id=e,file=@/copy,aio=io_uring"
            + " -device virtio-blk,drive=e,iothread=io");
    vm.signal("STOP", "nbd");
    suspendAndDrain(BRIEF);
    repeat(() -> assertThat(hold().routes(ID)).isEmpty());
    assertThat(hold().disks(ID)).isEqualTo(DiskEvidence.NONE);
    vm.signal("CONT", "nbd");
    assertThat(resume()).isEqualTo("running");

    vm.signal("STOP", "nbd");
    vm.io("aio_write -P 7 0 16M");
    hold().suspend(ID, BRIEF);
    repeat(() ->
        assertThatThrownBy(() -> hold().drain(ID)).hasMessageContaining("unacknowledged data"));
    assertThat(hold().routes(ID))
        .extracting(route -> ((WriteRoute.Connection) route).peer())
        .containsExactly(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    discard();
  }

  @Test
  void aStalledMigrationIsNoPendingWriteAndIsCancelled() throws Exception {
    vm.sh("yes | head -c 16M > memory");
    vm.start("file=@/disk -device loader,file=@/memory,addr=0x100000,force-raw=on");
    try (var target = new ServerSocket()) {
      target.setReceiveBufferSize(1024);
      target.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      vm.qmp("migrate-set-parameters", Map.of("max-bandwidth", 10_000, "downtime-limit", 0));
      vm.qmp("migrate", Map.of("uri", "tcp:127.0.0.1:" + target.getLocalPort()));
      repeat(() ->
          assertThat(vm.qmp("query-migrate", Map.of()).at("/ram/transferred").asLong(0))
              .isGreaterThan(4000));
      suspendAndDrain(LIMIT);
      assertThat(hold().disks(ID)).isEqualTo(DiskEvidence.UNCHANGED);
      assertThat(resume()).isEqualTo("running");
      assertThat(vm.qmp("query-migrate", Map.of()).path("status").asString())
          .isEqualTo("cancelled");
    }
  }

  @Test
  void aVmWhoseMigrationHasCompletedIsNotContinued() throws Exception {
    vm.start("file=@/disk");
    hold().suspend(ID, LIMIT);
    hold().release(ID);
    vm.qmp("migrate", Map.of("uri", "exec:cat >/dev/null"));
    repeat(() -> assertThat(vm.status()).isEqualTo("postmigrate"));
    assertThat(resume()).isEqualTo("postmigrate");
  }

  @Test
  void aMirrorWritesNothingAfterTheDrainNorAtTheKill() throws Exception {
    vm.sh("yes | head -c 64M > disk");
    vm.fuse("server", "copy");
    vm.start(
        "file=@/disk -blockdev driver=file,node-name=t,filename=@/server,aio=io_uring,cache.direct=on");
    vm.qmp(
        "blockdev-mirror",
        Map.of(
            "device", "d", "target", "t", "sync", "full", "speed", 1 << 20, "buf-size", 1 << 17));
    vm.signal("STOP", "server");
    vm.awaitRequest();
    hold().suspend(ID, BRIEF);
    vm.signal("CONT", "server");
    repeat(() -> hold().drain(ID));
    var written = Files.getLastModifiedTime(dir.resolve("copy"));
    discard();
    assertThat(Files.getLastModifiedTime(dir.resolve("copy"))).isEqualTo(written);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void helpersAreSuspendedAndKilledWithoutAWrite(boolean qemuCrashes) throws Exception {
    vm.fuse("100.tpmstate", "tpm");
    vm.daemon(
        "100.swtpm",
        "swtpm socket --tpm2 --tpmstate backend-uri=file://@/100.tpmstate"
            + " --ctrl type=unixio,path=@/100.swtpm --pid file=@/100.swtpm.pid --terminate --daemon");
    // Like virtiofsd, which only some hosts have, it works in a child.
    vm.daemon(
        "100.virtiofs0",
        "setsid -f sh -c 'sleep 600 & echo $! > child.pid; echo $$ > 100.virtiofs0.pid; wait'"
            + " sh --socket-path=@/100.virtiofs0 &> /dev/null");
    vm.start(
        "file=@/disk -chardev socket,id=c,path=@/100.swtpm -tpmdev emulator,id=t,chardev=c -device tpm-tis,tpmdev=t");
    List<Long> helpers =
        List.of(
            vm.pid("100.tpmstate"), vm.pid("100.swtpm"), vm.pid("100.virtiofs0"), vm.pid("child"));
    suspendAndDrain(LIMIT);
    assertThat(resume()).isEqualTo("running");
    suspendAndDrain(LIMIT);
    helpers.forEach(TestVm::awaitStopped);
    var written = Files.getLastModifiedTime(dir.resolve("tpm"));
    if (qemuCrashes) {
      vm.signal("KILL", "100");
      await().atMost(LIMIT).until(() -> HostProcess.of(vm.pid("100")).ended());
    }
    discard();
    repeat(() -> assertThat(helpers).allMatch(pid -> HostProcess.of(pid).ended()));
    assertThat(Files.getLastModifiedTime(dir.resolve("tpm"))).isEqualTo(written);
  }
}
