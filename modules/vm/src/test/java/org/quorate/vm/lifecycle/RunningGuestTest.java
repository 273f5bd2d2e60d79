package org.quorate.vm.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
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
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.GuardedStart;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.GuestStatus;
import org.quorate.guest.NodeParts;
import org.quorate.guest.PendingRestart;
import org.quorate.guest.StartOptions;
import org.quorate.guest.recovery.RestartRecovery;
import org.quorate.guest.recovery.Restarts;
import org.quorate.guest.recovery.VmOperationKinds;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.linux.kernel.KernelFileLocks;
import org.quorate.linux.process.Program;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.node.Storages;
import org.quorate.testing.Suite;
import org.quorate.tree.Quorum;
import org.quorate.vm.TestedQemu;
import org.quorate.vm.WiredVms;
import org.quorate.vm.agent.AgentChannel;
import org.quorate.vm.recovery.NextDaemon;

/** Guests in a real QEMU: only the firmware runs, which is enough to be a process with disks. */
@Tag(Suite.GUESTS)
class RunningGuestTest {
  private static final VmId VM = new VmId(100);
  private static final NodeName NODE = new NodeName("node1");
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final String BRIDGE = "qtest" + ProcessHandle.current().pid() % 100000;

  /** A node cleans up after a guest that exited, even while the test's files are being removed. */
  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path dir;

  private WiredVms guests;

  @BeforeEach
  void aNode() throws Exception {
    Files.createDirectories(dir.resolve("pve"));
    Files.writeString(
        dir.resolve("pve/storage.cfg"),
        "dir: store\n\tpath " + dir.resolve("store") + "\n\tcontent images\n");
    guests = node();
    guests
        .creation()
        .create(
            VM,
            Map.of("memory", "16", "virtio0", "store:0.01", "serial0", "socket"),
            Progress.SILENT);
  }

  private WiredVms node() {
    return new WiredVms(
        NodeParts.of(
            TestedQemu.settings(NODE, dir.resolve("pve"), dir.resolve("run")),
            new Storages(dir.resolve("pve/storage.cfg"), NODE)));
  }

  /** Its parent, the init process, may take a moment to reap it. */
  private static void ended(long pid) {
    await().until(() -> ProcessHandle.of(pid).isEmpty());
  }

  @AfterEach
  void nothingIsLeftRunning() throws Exception {
    for (VmId vmid : guests.configs().everywhere().keySet()) {
      guests.driver().stop(vmid, true, Progress.SILENT);
    }
    for (String made : List.of(BRIDGE + "p", BRIDGE)) {
      Program.run(List.of("ip", "link", "delete", "dev", made), LIMIT);
    }
  }

  private String monitor(String line) throws Exception {
    return guests.machines().monitor(VM, line);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ",aio=io_uring"})
  void aReadAtTheEndOfAnImageFileCompletes(String aio) throws Exception {
    Files.write(dir.resolve("store/images/100/vm-100-disk-9.raw"), new byte[1000]);
    String disk = "store:100/vm-100-disk-9.raw,cache=writeback" + aio;
    guests.changes().set(VM, ConfigChange.set(Map.of("virtio1", disk)), Progress.SILENT);
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    assertThat(monitor("qemu-io drive-virtio1 \"read 512 512\"")).isBlank();
    assertThat(guests.driver().status(VM).run().orElseThrow().runState()).isEqualTo("running");
  }

  @Test
  void aGuestSleepsOnAVolumeAndGoesOnWhereItWas() throws Exception {
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    monitor("stop");
    // An address in the RTC's memory, which a reset would clear. The firmware uses the same ports.
    monitor("o /b 0x70 0x50");
    monitor("o /b 0x71 0x2a");
    guests.machines().pause(VM, false, false);
    guests.driver().hibernate(VM, Optional.empty(), Progress.SILENT);
    assertThat(guests.driver().running(VM)).isFalse();
    assertThat(guests.driver().isHibernated(VM)).isTrue();
    Path state = dir.resolve("store/images/100/vm-100-state-suspend.raw");
    assertThat(state).exists();
    assertThatThrownBy(
            () -> guests.changes().set(VM, ConfigChange.set(Map.of("cores", "2")), Progress.SILENT))
        .hasMessageContaining("is locked (suspended)");
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    assertThat(guests.driver().status(VM).run().orElseThrow().runState()).isEqualTo("running");
    monitor("stop");
    monitor("o /b 0x70 0x50");
    assertThat(monitor("i /b 0x71")).contains("0x2a");
    monitor("cont");
    assertThat(state).doesNotExist();
    assertThat(guests.config(VM).values()).doesNotContainKeys("lock", "vmstate");
    guests.driver().hibernate(VM, Optional.empty(), Progress.SILENT);
    guests
        .changes()
        .set(
            VM,
            new ConfigChange(Map.of(), List.of("lock"), List.of(), Optional.empty(), true, false),
            Progress.SILENT);
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    assertThat(state).as("an unlocked guest starts again").doesNotExist();
  }

  @Test
  void aGuestGoesOnWhenItsSleepIsCancelled() throws Exception {
    guests.changes().set(VM, ConfigChange.set(Map.of("memory", "2048")), Progress.SILENT);
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    Path state = dir.resolve("store/images/100/vm-100-state-suspend.raw");
    Thread sleeping = Thread.currentThread();
    Thread cancelling =
        Thread.ofPlatform()
            .start(() -> {
              await()
                  .pollInterval(Duration.ofMillis(5))
                  .ignoreExceptions()
                  .until(() -> streams(state));
              sleeping.interrupt();
            });
    assertThatThrownBy(() -> guests.driver().hibernate(VM, Optional.empty(), Progress.SILENT))
        .isInstanceOf(InterruptedException.class);
    cancelling.join();
    assertThat(monitor("info migrate")).contains("cancelled");
    assertThat(guests.driver().status(VM).run().orElseThrow().runState()).isEqualTo("running");
    assertThat(guests.config(VM).values()).doesNotContainKeys("lock", "vmstate");
    assertThat(state).doesNotExist();
  }

  /** Whether QEMU has started to write past the header. */
  private static boolean streams(Path state) throws IOException {
    try (InputStream in = Files.newInputStream(state)) {
      in.skipNBytes(64 * 1024);
      return in.read() == 'Q';
    }
  }

  @Test
  void aGuestWhoseMemoryFindsNoRoomGoesOn() throws Exception {
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    assertThatThrownBy(() ->
            guests.driver().hibernate(VM, Optional.of(new StorageId("nowhere")), Progress.SILENT))
        .hasMessageContaining("'nowhere'");
    assertThat(guests.driver().status(VM).run().orElseThrow().runState()).isEqualTo("running");
    assertThat(guests.config(VM).values()).doesNotContainKeys("lock", "vmstate");
  }

  @Test
  void aGuestRunsIsFoundAgainAndIsDestroyed() throws Exception {
    long before = System.nanoTime();
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    System.out.printf("start took %d ms%n", (System.nanoTime() - before) / 1_000_000);
    GuestStatus.Run run = guests.driver().status(VM).run().orElseThrow();
    assertThat(run.runState()).isEqualTo("running");
    assertThat(run.memoryBytes()).isPositive();
    assertThat(guests.consoles().serial(VM, 0)).exists();
    assertThatThrownBy(() -> guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT))
        .isInstanceOf(Refused.class)
        .hasMessage("VM 100 already running");
    assertThatThrownBy(() -> guests.driver().destroy(VM, false, false, Progress.SILENT))
        .hasMessage("VM 100 is running: stop it, a VM cannot be destroyed while it is running");

    WiredVms afterRestart = node();
    NextDaemon.start(afterRestart);
    assertThat(afterRestart.driver().status(VM).run().orElseThrow().pid()).isEqualTo(run.pid());
    Files.delete(dir.resolve("run/qemu-server/100.pid"));
    assertThatThrownBy(() -> afterRestart.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT))
        .as("found by its command line, the pid file gone")
        .hasMessage("VM 100 already running");

    afterRestart.machines().reset(VM, false);
    afterRestart.driver().stop(VM, false, Progress.SILENT);
    ended(run.pid());
    assertThat(guests.driver().status(VM).word()).isEqualTo("stopped");
    assertThat(dir.resolve("run/qemu-server")).isEmptyDirectory();
    guests.driver().destroy(VM, false, false, Progress.SILENT);
    assertThat(dir.resolve("store/images/100")).doesNotExist();
  }

  @Test
  void aSecondQemuOnTheSameDiskIsStoppedByTheImageLock() throws Exception {
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    Path pve = dir.resolve("pve2");
    Files.createDirectories(pve.resolve("nodes/node1/qemu-server"));
    Files.copy(
        dir.resolve("pve/nodes/node1/qemu-server/100.conf"),
        pve.resolve("nodes/node1/qemu-server/100.conf"));
    WiredVms elsewhere =
        new WiredVms(
            NodeParts.of(
                TestedQemu.settings(NODE, pve, dir.resolve("run2")),
                new Storages(dir.resolve("pve/storage.cfg"), NODE)));
    assertThatThrownBy(() -> elsewhere.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("start failed:")
        .hasMessageContaining("lock");
    assertThat(elsewhere.driver().status(VM).word()).isEqualTo("stopped");
    assertThat(guests.driver().status(VM).run().orElseThrow().runState()).isEqualTo("running");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailoverThatWasInterruptedBeforeTheGuestRanKeepsItsProof(boolean twice) throws Exception {
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT); // holds the image lock
    WiredVms wiring =
        new WiredVms(
            NodeParts.of(
                    TestedQemu.settings(NODE, dir.resolve("pve"), dir.resolve("run2")),
                    new Storages(dir.resolve("pve/storage.cfg"), NODE))
                .with(Quorum.of(() -> true)));
    var node = wiring.runtime;
    GuestStart start =
        wiring.lifecycle.guestStart(new KernelFileLocks(Files.createFile(dir.resolve("locks"))));
    try {
      node.store.write(VM, guests.config(VM).with("freeze", "1"));
      start.start(
          VM,
          StartOptions.DEFAULT.recoveredFrom(NODE),
          StartOverrides.NOTHING,
          () -> {},
          Progress.SILENT);
      node.store.write(VM, guests.config(VM).without("freeze"));
      node.journal.register(
          VmOperationKinds.START,
          new StartRecovery(
              node.journal,
              node.locks,
              node.processes,
              node.bootQueue,
              start,
              wiring.lifecycle.guardedStart));
      if (twice) {
        wiring.guards.ha =
            (_, _) -> {
              throw new Restarts.Crash();
            };
        assertThatThrownBy(() -> node.journal.recoverNow(VmOperationKinds.START))
            .isInstanceOf(Restarts.Crash.class);
        wiring.guards.ha = GuardedStart.HaRule.NONE;
      }
      node.journal.recoverNow(VmOperationKinds.START);
      recoverRestartUnderHa(wiring, start);
      assertThat(node.processes.find(VM)).isPresent();
      assertThat(node.journal.list(PendingRestart.KIND)).isEmpty();
      assertThat(Hibernation.runState(node.processes, VM)).isEqualTo("running");
      assertThat(node.journal.list(VmOperationKinds.START)).isEmpty();
    } finally {
      start.undo(VM);
    }
  }

  /** The driver uses this start, which takes the image lock for that of another node. */
  private void recoverRestartUnderHa(WiredVms wiring, GuestStart start) throws Exception {
    var driver =
        (GuestDriver)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {GuestDriver.class},
                (_, method, arguments) ->
                    switch (method.getName()) {
                      case "running" -> false;
                      case "startUnlessRunning" -> {
                        var options = (StartOptions) arguments[1];
                        var launch =
                            start.launch(VM, options, StartOverrides.NOTHING, Progress.SILENT);
                        wiring.lifecycle.guardedStart.start(VM, options, launch, Progress.SILENT);
                        yield true;
                      }
                      default -> method.invoke(guests.driver(), arguments);
                    });
    var journal = wiring.runtime.journal;
    journal.register(
        PendingRestart.KIND,
        new RestartRecovery(
            journal,
            List.of(driver),
            guests.ownership(),
            other -> {
              throw new AssertionError(other);
            },
            _ -> true,
            InstantSource.system()));
    journal.recoverNow(PendingRestart.KIND);
  }

  @Test
  void aLockThatALostNodeLeftKeepsOnlyAGuestWithoutProofFromStarting() throws Exception {
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    GuestSettings settings = TestedQemu.settings(NODE, dir.resolve("pve"), dir.resolve("run2"));
    Storages storages = new Storages(dir.resolve("pve/storage.cfg"), NODE);
    WiredVms wiring = new WiredVms(NodeParts.of(settings, storages).with(Quorum.of(() -> true)));
    List<String> log = new ArrayList<>();
    Progress progress =
        new Progress() {
          @Override
          public void line(String text) {
            log.add(text);
          }

          @Override
          public void warn(String text) {
            log.add(text);
          }
        };
    // Simulates a lock that the file server knows and this node's kernel does not.
    Path none = Files.createFile(dir.resolve("locks"));
    GuestStart another = wiring.lifecycle.guestStart(new KernelFileLocks(none));
    assertThatThrownBy(() ->
            another.start(VM, StartOptions.DEFAULT, StartOverrides.NOTHING, () -> {}, progress))
        .hasMessageContaining("lock");
    assertThat(log).isEmpty();
    another
        .start(VM, new StartOptions(false, true, false), StartOverrides.NOTHING, () -> {}, progress)
        .kill();
    assertThat(log).last().asString().contains("was fenced").contains("without image locks");

    GuestStart real = wiring.lifecycle.guestStart;
    await().until(() -> wiring.runtime.processes.find(VM).isEmpty());
    assertThatThrownBy(() ->
            real.start(
                VM,
                new StartOptions(false, true, false),
                StartOverrides.NOTHING,
                () -> {},
                progress))
        .as("a process of this node holds it: it is alive")
        .hasMessageContaining("lock");
  }

  @Test
  void whatHasNoEffectIsToldButDoesNotMakeTheStartDoubtful() throws Exception {
    guests.changes().set(VM, ConfigChange.set(Map.of("autostart", "1")), Progress.SILENT);
    List<String> lines = new ArrayList<>();
    List<String> counted = new ArrayList<>();
    guests
        .driver()
        .start(
            VM,
            StartOptions.DEFAULT,
            new Progress() {
              @Override
              public void line(String text) {
                lines.add(text);
              }

              @Override
              public void warn(String text) {
                counted.add(text);
              }
            });
    assertThat(lines).anyMatch(line -> line.startsWith("WARN: option 'autostart' has no effect"));
    assertThat(counted).isEmpty();
  }

  @Test
  void aGuestWithUefiAndTpmKeepsWhatTheyStore() throws Exception {
    guests
        .changes()
        .set(
            VM,
            ConfigChange.set(
                Map.of(
                    "bios", "ovmf",
                    "efidisk0", "store:1,efitype=4m,pre-enrolled-keys=1,format=qcow2",
                    "tpmstate0", "store:1,version=v2.0")),
            Progress.SILENT);
    assertThat(guests.config(VM).values().get("efidisk0")).endsWith("size=528K");
    assertThat(guests.config(VM).values().get("tpmstate0")).endsWith("size=4M");
    for (int life = 0; life < 2; life++) {
      guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
      assertThat(guests.driver().status(VM).run().orElseThrow().runState()).isEqualTo("running");
      guests.driver().stop(VM, false, Progress.SILENT);
    }
    assertThat(dir.resolve("run/qemu-server")).isEmptyDirectory();
  }

  @Test
  void aStartThatEndsAtItsLastStepLeavesNothing() throws Exception {
    guests
        .changes()
        .set(
            VM,
            ConfigChange.set(
                Map.of("tpmstate0", "store:1,version=v2.0", "ivshmem", "size=1,name=last-step")),
            Progress.SILENT);
    WiredVms wiring =
        new WiredVms(
            NodeParts.of(
                    TestedQemu.settings(NODE, dir.resolve("pve"), dir.resolve("run")),
                    new Storages(dir.resolve("pve/storage.cfg"), NODE))
                .with(Quorum.of(() -> true)));
    GuestStart start = wiring.lifecycle.guestStart;
    Uninterruptible.Action no =
        () -> {
          assertThat(dir.resolve("run/qemu-server/100.swtpm.pid")).exists();
          throw new Refused("not any more");
        };
    assertThatThrownBy(() ->
            start.start(VM, StartOptions.DEFAULT, StartOverrides.NOTHING, no, Progress.SILENT))
        .hasMessage("not any more");
    assertThat(dir.resolve("run/qemu-server")).isEmptyDirectory();
  }

  @Test
  void aDiskForgetsWhatWasWritten() throws Exception {
    String disk = guests.config(VM).get("virtio0").orElseThrow();
    guests
        .changes()
        .set(VM, ConfigChange.set(Map.of("virtio0", disk + ",snapshot=1")), Progress.SILENT);
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    assertThat(monitor("qemu-io forgetful-virtio0 \"write -P 7 0 64k\"")).doesNotContain("rror");
    assertThat(monitor("qemu-io forgetful-virtio0 \"read -P 7 0 64k\"")).doesNotContain("rror");
    assertThatThrownBy(() ->
            guests.disks().resize(VM, "virtio0", "+1M", Optional.empty(), false, Progress.SILENT))
        .hasMessage("virtio0 has snapshot=1, and the VM is running: shut it down to resize it");
    guests.driver().stop(VM, false, Progress.SILENT);
    assertThat(Files.readAllBytes(dir.resolve("store/images/100/vm-100-disk-0.raw")))
        .containsOnly(0);
  }

  @Test
  void cloudInitFindsItsDrive() throws Exception {
    guests
        .changes()
        .set(
            VM,
            ConfigChange.set(Map.of("ide2", "store:cloudinit", "ciuser", "debian")),
            Progress.SILENT);
    assertThat(guests.config(VM).values().get("ide2"))
        .isEqualTo("store:100/vm-100-cloudinit.qcow2,media=cdrom,size=4M");
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    guests.driver().stop(VM, false, Progress.SILENT);
    Path iso = dir.resolve("seed.iso");
    Path volume = dir.resolve("store/images/100/vm-100-cloudinit.qcow2");
    Program.run(
        List.of("qemu-img", "convert", "-O", "raw", volume.toString(), iso.toString()), LIMIT);
    assertThat(
            Program.run(List.of("isoinfo", "-R", "-x", "/user-data", "-i", iso.toString()), LIMIT)
                .output())
        .startsWith("#cloud-config\n")
        .contains("\"user\" : \"debian\"");
    assertThat(Program.run(List.of("isoinfo", "-d", "-i", iso.toString()), LIMIT).output())
        .contains("Volume id: cidata");
  }

  @Test
  void theAdministratorsScriptHearsOfEachTurnAndMayForbidTheStart() throws Exception {
    Path snippets = Files.createDirectories(dir.resolve("store/snippets"));
    Path heard = dir.resolve("heard");
    Path script = snippets.resolve("turns.sh");
    Files.writeString(
        script,
        "#!/bin/sh\necho \"$1 $2\" >> "
            + heard
            + "\ntest ! -e "
            + dir.resolve("no")
            + " || { echo busy >&2; exit 3; }\n");
    guests
        .changes()
        .set(
            VM, ConfigChange.set(Map.of("hookscript", "store:snippets/turns.sh")), Progress.SILENT);
    assertThatThrownBy(() -> guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT))
        .hasMessageContaining("is not executable: run chmod +x on it");
    assertThat(script.toFile().setExecutable(true)).isTrue();
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    guests.driver().stop(VM, false, Progress.SILENT);
    String life = "100 pre-start\n100 post-start\n100 pre-stop\n100 post-stop\n";
    assertThat(heard).content().isEqualTo(life);
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    ProcessHandle ends =
        ProcessHandle.of(guests.driver().status(VM).run().orElseThrow().pid()).orElseThrow();
    ends.destroyForcibly();
    await().until(() -> !ends.isAlive());
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    guests.driver().stop(VM, false, Progress.SILENT);
    assertThat(heard)
        .as("each end is heard of once, before the next start")
        .content()
        .isEqualTo(life + life.replace("100 pre-stop\n", "") + life);
    Files.createFile(dir.resolve("no"));
    assertThatThrownBy(() -> guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT))
        .hasMessageContaining("cannot start VM 100")
        .hasMessageContaining("exited with code 3 in phase pre-start: busy");
    assertThat(guests.driver().status(VM).run()).isEmpty();
  }

  @Test
  void aGuestThatDiedOrHangsIsCleanedUp() throws Exception {
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    long pid = guests.driver().status(VM).run().orElseThrow().pid();
    ProcessHandle.of(pid).orElseThrow().destroyForcibly();
    await().until(() -> guests.driver().status(VM).run().isEmpty());
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    long again = guests.driver().status(VM).run().orElseThrow().pid();
    Program.run(List.of("kill", "-STOP", Long.toString(again)), LIMIT);
    for (int look = 0; look < 2; look++) {
      // Each connection stays in its socket's backlog, which is too small for a third.
      assertThat(guests.driver().status(VM).run().orElseThrow().runState()).isEqualTo("unknown");
    }
    WiredVms impatient =
        new WiredVms(
            NodeParts.of(
                new GuestSettings(
                    NODE,
                    dir.resolve("pve/nodes"),
                    dir.resolve("run/qemu-server"),
                    dir.resolve("run/lock/qemu-server"),
                    TestedQemu.BINARY,
                    "BC:24:11",
                    LIMIT,
                    LIMIT,
                    Duration.ofMillis(300),
                    dir.resolve("replicas"),
                    TestedQemu.CPUS),
                new Storages(dir.resolve("pve/storage.cfg"), NODE)));
    impatient.driver().stop(VM, false, Progress.SILENT);
    ended(again);
  }

  @Test
  void aForeignProcessUnderTheOldPidIsNeverTouched() throws Exception {
    Process bystander = new ProcessBuilder("sleep", "60").start();
    try {
      Path pidFile = dir.resolve("run/qemu-server/100.pid");
      Files.createDirectories(dir.resolve("run/qemu-server"));
      Files.writeString(pidFile, bystander.pid() + "\n");
      guests.driver().stop(VM, false, Progress.SILENT);
      assertThat(guests.driver().status(VM).word()).isEqualTo("stopped");
      assertThat(bystander.isAlive()).isTrue();
    } finally {
      bystander.destroyForcibly();
    }
  }

  @Test
  void changesToARunningGuestWaitForItsNextStart() throws Exception {
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    guests
        .changes()
        .set(
            VM,
            ConfigChange.set(Map.of("memory", "32", "name", "new", "sata1", "store:0.01")),
            Progress.SILENT);
    assertThat(guests.config(VM).get("memory")).contains("16");
    assertThat(guests.config(VM).get("name")).contains("new");
    assertThat(guests.config(VM).pending().values()).containsKeys("memory", "sata1");
    guests
        .changes()
        .set(
            VM,
            new ConfigChange(
                Map.of(), List.of("serial0"), List.of("memory"), Optional.empty(), false, false),
            Progress.SILENT);
    guests.driver().shutdown(VM, Duration.ofMillis(200), true, false, Progress.SILENT);
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    assertThat(guests.config(VM).pending().isEmpty()).isTrue();
    assertThat(guests.config(VM).values())
        .containsEntry("memory", "16")
        .containsEntry("sata1", "store:100/vm-100-disk-1.raw,size=11M")
        .doesNotContainKey("serial0");
  }

  @Test
  void theFirmwareIgnoresThePowerButtonAndThatIsSaid() throws Exception {
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    assertThatThrownBy(() ->
            guests.driver().shutdown(VM, Duration.ofMillis(300), false, false, Progress.SILENT))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("did not shut down within");
    assertThat(guests.driver().status(VM).word()).isEqualTo("running");
  }

  @Test
  void itsNetworkCableComesAndGoesWithTheGuest() throws Exception {
    Program.run(List.of("ip", "link", "add", "name", BRIDGE, "type", "bridge"), LIMIT);
    String jumbo = "link add name %1$sp mtu 9000 master %1$s type veth peer name %1$sq mtu 9000";
    Program.run(List.of("ip", "-batch", "-"), String.format(jumbo, BRIDGE) + "\n", LIMIT);
    Path carries = Path.of("/sys/class/net", BRIDGE, "mtu");
    assertThat(Files.readString(carries)).isEqualTo("9000\n");
    String card = "virtio,link_down=1,mtu=1,bridge=" + BRIDGE;
    // Host interfaces are named after the VMID: an earlier test's node may still remove those of
    // VM.
    VmId wired = new VmId(VM.value() + 1);
    guests.creation().create(wired, Map.of("memory", "16", "net0", card), Progress.SILENT);
    guests.driver().start(wired, StartOptions.DEFAULT, Progress.SILENT);
    Path tap = Path.of("/sys/class/net", "tap" + wired + "i0");
    assertThat(tap.resolve("master").toRealPath().getFileName()).hasToString(BRIDGE);
    assertThat(Files.readString(tap.resolve("address"))).startsWith("fe:24:11:");
    assertThat(Files.readString(carries)).as("others use it too").isEqualTo("9000\n");
    assertThat(guests.driver().status(wired).run().orElseThrow().runState()).isEqualTo("running");
    guests.driver().stop(wired, false, Progress.SILENT);
    assertThat(tap).doesNotExist();
  }

  @Test
  void badArgumentsAreReportedInQemusWords() throws Exception {
    guests.changes().set(VM, ConfigChange.set(Map.of("args", "-device nonsense")), Progress.SILENT);
    assertThatThrownBy(() -> guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("nonsense");
    assertThat(guests.driver().status(VM).word()).isEqualTo("stopped");
    assertThat(dir.resolve("run/qemu-server")).isEmptyDirectory();
  }

  @Test
  void everyKindOfDeviceStartsInQemu() throws Exception {
    guests
        .changes()
        .set(
            VM,
            ConfigChange.set(
                Map.ofEntries(
                    Map.entry("scsihw", "virtio-scsi-single"),
                    Map.entry(
                        "scsi1", "store:0.01,iothread=1,ssd=1,discard=on,wwn=0x5000c50015ea71ac"),
                    Map.entry("scsi2", "none,media=cdrom"),
                    Map.entry("ide0", "store:0.01,format=qcow2,cache=writethrough"),
                    Map.entry("ide2", "none,media=cdrom"),
                    Map.entry("sata1", "store:0.01,cache=unsafe"),
                    Map.entry("virtio9", "store:0.01,cache=directsync"),
                    Map.entry("net0", "virtio"),
                    Map.entry("net9", "e1000"),
                    Map.entry("agent", "1"),
                    Map.entry("rng0", "source=/dev/urandom,max_bytes=1024"),
                    Map.entry("smbios1", "manufacturer=ACME"),
                    Map.entry("watchdog", "model=i6300esb,action=reset"),
                    Map.entry("cores", "2"),
                    Map.entry("cpu", "x86-64-v2-AES"))),
            Progress.SILENT);
    for (String machine : List.of("pc", "q35")) {
      guests.changes().set(VM, ConfigChange.set(Map.of("machine", machine)), Progress.SILENT);
      guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
      assertThat(guests.driver().status(VM).run().orElseThrow().runState()).isEqualTo("running");
      guests.driver().stop(VM, false, Progress.SILENT);
    }
  }

  /**
   * The guest has no OS, so the agent is silent; that is unknown while another client is connected.
   */
  @Test
  void anAgentThatSomebodyElseTalksWithIsNotCalledSilent() throws Exception {
    guests.changes().set(VM, ConfigChange.set(Map.of("agent", "1")), Progress.SILENT);
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    Duration wait = Duration.ofSeconds(1);
    assertThatThrownBy(() -> guests.agents().ping(VM, wait))
        .hasMessageContaining("does not respond");
    Path agent = dir.resolve("run/qemu-server/100.qga");
    try (SocketChannel other = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      other.connect(UnixDomainSocketAddress.of(agent));
      await()
          .untilAsserted(() ->
              assertThatThrownBy(() -> guests.agents().ping(VM, wait))
                  .isInstanceOf(AgentChannel.Busy.class));
    }
    await()
        .untilAsserted(() ->
            assertThatThrownBy(() -> guests.agents().ping(VM, wait))
                .isNotInstanceOf(AgentChannel.Busy.class));
  }
}
