package org.quorate.vm.reconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.NodeParts;
import org.quorate.guest.StartOptions;
import org.quorate.linux.process.GuestLockFiles;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.storage.node.Storages;
import org.quorate.testing.Patience;
import org.quorate.testing.Suite;
import org.quorate.vm.TestedQemu;
import org.quorate.vm.WiredVms;
import org.quorate.vm.config.Drive;
import org.quorate.vm.hotplug.LiveDevices;
import org.quorate.vm.hotplug.qmp.DeviceTopologyReader;
import org.quorate.vm.qemu.RunFiles;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.OpenVolumes;
import org.quorate.vm.watch.PauseReporter;
import tools.jackson.databind.JsonNode;

/** Changes of a guest while a real QEMU runs it. */
@Tag(Suite.GUESTS)
class RunningChangeTest {
  private static final VmId VM = new VmId(100);
  private static final Duration LIMIT = Patience.LIMIT;

  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path dir;

  private WiredVms guests;
  private final List<String> told = new ArrayList<>();
  private final Progress progress =
      new Progress() {
        @Override
        public void line(String text) {
          told.add(text);
        }

        @Override
        public void warn(String text) {
          told.add("WARN " + text);
        }
      };

  @BeforeEach
  void aGuestWithACd() throws Exception {
    Files.createDirectories(dir.resolve("pve"));
    Files.createDirectories(dir.resolve("store/template/iso"));
    for (String name : List.of("a.iso", "b.iso")) {
      try (RandomAccessFile iso =
          new RandomAccessFile(dir.resolve("store/template/iso/" + name).toFile(), "rw")) {
        iso.setLength(1 << 20);
      }
    }
    Files.writeString(
        dir.resolve("pve/storage.cfg"),
        "dir: store\n\tpath " + dir.resolve("store") + "\n\tcontent images,iso\n");
    NodeName node = new NodeName("node1");
    guests =
        new WiredVms(
            NodeParts.of(
                TestedQemu.settings(node, dir.resolve("pve"), dir.resolve("run")),
                new Storages(dir.resolve("pve/storage.cfg"), node)));
    guests
        .creation()
        .create(
            VM,
            Map.of(
                "memory", "16",
                "virtio0", "store:0.01",
                "scsi1", "none,media=cdrom",
                "net0", "virtio",
                "ide2", "store:iso/a.iso,media=cdrom"),
            Progress.SILENT);
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
  }

  @AfterEach
  void nothingIsLeftRunning() throws Exception {
    guests.driver().stop(VM, true, Progress.SILENT);
  }

  private void set(String key, String value) throws Exception {
    told.clear();
    guests.changes().set(VM, ConfigChange.set(Map.of(key, value)), progress);
  }

  private JsonNode ask(String command, Map<String, ?> arguments) throws Exception {
    try (QmpClient qmp = QmpClient.connect(dir.resolve("run/qemu-server/100.qmp"), LIMIT)) {
      return qmp.execute(command, arguments, LIMIT);
    }
  }

  /** The medium in a drive of the running QEMU; empty if there is none. */
  private String medium(String drive) throws Exception {
    for (JsonNode block : ask("query-block", Map.of())) {
      if (("/" + block.path("qdev").asString("") + "/").contains("/" + drive + "/")) {
        return Path.of(block.at("/inserted/image/filename").asString("")).getFileName().toString();
      }
    }
    throw new AssertionError("no drive " + drive);
  }

  @Test
  void aCdIsEjectedAndChangedAtOnce() throws Exception {
    assertThat(medium("ide2")).isEqualTo("a.iso");
    set("ide2", "none,media=cdrom");
    assertThat(medium("ide2")).isEmpty();
    assertThat(guests.config(VM).get("ide2")).contains("none,media=cdrom");
    assertThat(guests.config(VM).pending().isEmpty()).isTrue();
    assertThat(told).isEmpty();
    for (String name : List.of("b.iso", "a.iso", "b.iso")) {
      set("cdrom", "store:iso/" + name);
      assertThat(medium("ide2")).as("%s", told).isEqualTo(name);
      assertThat(guests.config(VM).get("ide2").orElseThrow()).contains(name);
    }
    set("scsi1", "store:iso/a.iso,media=cdrom");
    assertThat(medium("scsi1")).isEqualTo("a.iso");
    assertThat(guests.config(VM).pending().isEmpty()).isTrue();
    assertThat(guests.driver().status(VM).run().orElseThrow().runState()).isEqualTo("running");
  }

  @Test
  void whatMustWaitIsSaid() throws Exception {
    guests
        .changes()
        .set(VM, ConfigChange.set(Map.of("memory", "32", "cores", "2", "name", "new")), progress);
    assertThat(told).containsExactly("cores, memory take effect at the next start of the VM");
    set("memory", "16");
    assertThat(told).as("as it is, so nothing waits").isEmpty();
    assertThat(guests.config(VM).pending().values()).containsOnlyKeys("cores");
  }

  private List<String> devices() throws Exception {
    List<String> names = new ArrayList<>();
    ask("qom-list", Map.of("path", "/machine/peripheral"))
        .forEach(child -> names.add(child.path("name").asString("")));
    return names;
  }

  @Test
  void disksAndCardsComeAtOnce() throws Exception {
    guests
        .changes()
        .set(
            VM,
            ConfigChange.set(
                Map.of("scsi2", "store:0.01", "virtio1", "store:0.01", "net1", "virtio")),
            progress);
    assertThat(told).hasSize(2).allMatch(line -> line.contains("allocated"));
    assertThat(guests.config(VM).pending().isEmpty()).isTrue();
    assertThat(devices()).contains("scsi2", "virtio1", "net1");
    assertThat(medium("virtio1")).isEqualTo("vm-100-disk-2.raw");
    told.clear();
    guests.changes().set(VM, ConfigChange.delete("scsi2"), progress);
    assertThat(told).isEmpty();
    assertThat(devices()).doesNotContain("scsi2");
    assertThat(guests.config(VM).values()).containsEntry("unused0", "store:100/vm-100-disk-1.raw");
    guests
        .changes()
        .set(VM, ConfigChange.set(Map.of("scsi3", "store:100/vm-100-disk-1.raw")), progress);
    assertThat(devices()).contains("scsi3");
  }

  /** This guest has no OS that would respond, like one that is still booting. */
  @Test
  void aCardThatTheSystemKeepsGoesAtTheNextStart() throws Exception {
    guests.changes().set(VM, ConfigChange.delete("net0"), progress);
    assertThat(told)
        .containsExactly(
            "net0: cannot hot-plug this change: the guest OS did not release device 'net0'",
            "net0 takes effect at the next start of the VM");
    assertThat(guests.config(VM).values()).containsKey("net0");
    assertThat(guests.config(VM).pending().deletes()).containsExactly("net0");
  }

  private void theDiskIsSlow(String drive) throws Exception {
    JsonNode inserted =
        ask("query-block", Map.of())
            .valueStream()
            .filter(block -> block.path("qdev").asString("").contains(drive))
            .findFirst()
            .orElseThrow()
            .path("inserted");
    assertThat(inserted.path("bps").asLong()).isEqualTo(2 << 20);
    assertThat(inserted.path("iops_rd").asLong()).isEqualTo(50);
  }

  @Test
  void aCardThatIsPluggedInDisconnectedHasItsLinkDown() throws Exception {
    ask("stop", Map.of()); // the firmware must not use the PCI ports meanwhile
    set("net1", "virtio,link_down=1");
    assertThat(guests.config(VM).pending().isEmpty()).as("%s", told).isTrue();
    set("net2", "virtio");
    assertThat(isLinkUp("net1", 0xe000)).isFalse();
    assertThat(isLinkUp("net2", 0xe100)).isTrue();
  }

  /**
   * QMP does not report the link state, so this reads it as a driver would: it maps the NIC's
   * legacy I/O ports, where {@code status} follows 20 common bytes and the MAC address (virtio 1.1,
   * 5.1.4).
   */
  private boolean isLinkUp(String card, int port) throws Exception {
    int function =
        ask("qom-get", Map.of("path", "/machine/peripheral/" + card, "property", "addr")).asInt();
    long config = 0x80000000L | (function << 8);
    monitor("o /w 0xcf8 " + (config | 0x10)); // BAR 0
    monitor("o /w 0xcfc " + port);
    monitor("o /w 0xcf8 " + (config | 0x04)); // command register: enable I/O
    monitor("o /h 0xcfc 1");
    String status = monitor("i /h " + (port + 26)).strip();
    assertThat(status).matches(".* = 0x000[01]");
    return status.endsWith("1");
  }

  private String monitor(String line) throws Exception {
    return ask("human-monitor-command", Map.of("command-line", line)).asString("");
  }

  @Test
  void speedLinkAndBootOrderChangeAtOnce() throws Exception {
    String disk = guests.config(VM).get("virtio0").orElseThrow();
    set("virtio0", disk + ",mbps=2,iops_rd=50");
    theDiskIsSlow("virtio0");
    set("net0", guests.config(VM).get("net0").orElseThrow() + ",link_down=1");
    set("boot", "order=net0;ide2");
    assertThat(guests.config(VM).pending().isEmpty()).isTrue();
    assertThat(told).isEmpty();
    for (var place : Map.of("net0", 100, "ide2", 101, "virtio0", -1).entrySet()) {
      assertThat(
              ask(
                      "qom-get",
                      Map.of(
                          "path", "/machine/peripheral/" + place.getKey(), "property", "bootindex"))
                  .asInt())
          .as(place.getKey())
          .isEqualTo(place.getValue());
    }
    guests.driver().stop(VM, false, Progress.SILENT);
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    theDiskIsSlow("virtio0");
  }

  @Test
  void whatQemuRefusesWaitsAndIsExplained() throws Exception {
    Files.delete(dir.resolve("store/template/iso/b.iso"));
    Files.createDirectory(dir.resolve("store/template/iso/b.iso"));
    set("ide2", "store:iso/b.iso,media=cdrom,size=1M");
    assertThat(told)
        .hasSize(2)
        .first()
        .asString()
        .startsWith("ide2: cannot hot-plug this change: ");
    assertThat(told).last().isEqualTo("ide2 takes effect at the next start of the VM");
    assertThat(medium("ide2")).isEqualTo("a.iso");
    assertThat(guests.config(VM).get("ide2").orElseThrow()).contains("a.iso");
    guests
        .changes()
        .set(
            VM,
            new ConfigChange(Map.of(), List.of(), List.of("ide2"), Optional.empty(), false, false),
            progress);
    assertThat(guests.config(VM).pending().isEmpty()).isTrue();
  }

  @Test
  void aDiskDeletedByForceIsFreedAtTheNextStart() throws Exception {
    Path image = dir.resolve("store/images/100/vm-100-disk-0.raw");
    guests
        .changes()
        .set(
            VM,
            new ConfigChange(
                Map.of(), List.of("virtio0"), List.of(), Optional.empty(), false, true),
            progress);
    assertThat(image).exists();
    assertThat(guests.config(VM).text()).contains("delete: !virtio0");
    guests.driver().stop(VM, false, Progress.SILENT);
    guests.driver().start(VM, StartOptions.DEFAULT, progress);
    assertThat(image).doesNotExist();
    assertThat(guests.config(VM).values()).doesNotContainKeys("virtio0", "unused0");
  }

  private void restartWith(Map<String, String> options) throws Exception {
    guests.driver().stop(VM, false, Progress.SILENT);
    guests.changes().set(VM, ConfigChange.set(options), Progress.SILENT);
    guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
  }

  private static ConfigChange destroying(String key) {
    return new ConfigChange(Map.of(), List.of(key), List.of(), Optional.empty(), false, true);
  }

  private List<String> nodes(String drive) throws Exception {
    return ask("query-named-block-nodes", Map.of())
        .valueStream()
        .map(node -> node.path("node-name").asString(""))
        .filter(name -> name.startsWith("drive-" + drive))
        .toList();
  }

  /** A reset completes the removals that the guest has not answered. */
  private void resetUntilGone(String device) throws Exception {
    ask("system_reset", Map.of());
    await().atMost(LIMIT).until(() -> !devices().contains(device));
  }

  private ProcessHandle qemu() throws Exception {
    return ProcessHandle.of(
            Long.parseLong(Files.readString(dir.resolve("run/qemu-server/100.pid")).strip()))
        .orElseThrow();
  }

  @Test
  void aDiskIsDetachedWhileItsControllerLingers() throws Exception {
    restartWith(Map.of("scsihw", "virtio-scsi-single", "scsi2", "store:0.01,iothread=1"));
    guests.changes().set(VM, destroying("scsi2"), progress);
    assertThat(guests.config(VM).text()).doesNotContain("scsi2");
    assertThat(nodes("scsi2")).isEmpty();
    assertThatThrownBy(this::hardwareToMigrate)
        .hasMessageContaining("unplugged controller 'scsihw2'");
    set("scsi2", "store:0.01,iothread=1");
    assertThat(told).anyMatch(line -> line.endsWith("did not release device 'scsihw2'"));

    resetUntilGone("scsihw2");
    set("scsi2", guests.config(VM).pending().values().get("scsi2"));
    assertThat(devices()).as("%s", told).contains("scsi2");
    hardwareToMigrate();
  }

  @Test
  void lateReleasesAreRecordedOnceTheGuestIsUnlocked() throws Exception {
    Path image = dir.resolve("store/images/100/vm-100-disk-0.raw");
    guests.changes().set(VM, destroying("virtio0"), progress);
    set("net0", "e1000");
    guests
        .changes()
        .set(
            VM,
            new ConfigChange(Map.of(), List.of(), List.of("net0"), Optional.empty(), false, false),
            progress);
    set("lock", "backup");
    resetUntilGone("virtio0");
    guests.devices().check(VM);
    assertThat(image).exists();

    guests.configs().write(VM, guests.config(VM).without("lock"));
    guests.devices().poll();
    await().atMost(LIMIT).until(() -> !guests.config(VM).text().contains("virtio0:"));
    set("name", "later"); // waits for the check's lock
    assertThat(guests.config(VM).text())
        .doesNotContain("virtio0:", "PENDING")
        .contains("net0: virtio");
    assertThat(image).doesNotExist();
    assertThat(nodes("virtio0")).isEmpty();
    assertThat(devices()).contains("net0");
  }

  /** Source of the ports: QEMU's specifications of ACPI hotplug for PCI, CPUs and memory. */
  @Test
  void whatTheGuestEjectsIsPendingUntilItsNextStart() throws Exception {
    restartWith(
        Map.of(
            "hotplug",
            "disk,cpu,memory",
            "cores",
            "2",
            "vcpus",
            "1",
            "sata0",
            "store:0.01",
            "kvm",
            "0"));
    set("virtio1", "store:0.01");
    set("vcpus", "2");
    set("memory", "144");
    var before = guests.config(VM).values();
    for (String write :
        List.of("/w 0xae10 0", "/w 0xae08 0x80", "/w 0xae08 0x800", "/w 0xa00 0", "/b 0xa14 8")) {

      monitor("o " + write);
    }
    assertThat(devices()).doesNotContain("sata0", "virtio1", "dimm0");
    guests.machines().pause(VM, false, false);
    var config = guests.config(VM);
    assertThat(config.values())
        .doesNotContainKeys("sata0", "virtio1")
        .containsEntry("memory", "16");
    assertThat(config.pending().over(config.values())).isEqualTo(before);

    // An emulated QEMU does not survive the ejection of a vCPU.
    assertThat(new LiveDevices(Set.of(), Set.of("cpu1"), Set.of(), 1, 2, 16).differences(config))
        .containsEntry("vcpus", Optional.of("1"));
    set("vcpus", "1");
    assertThat(told).anyMatch(line -> line.contains("without KVM, QEMU can crash"));
    assertThat(devices()).contains("cpu1");
  }

  /**
   * Interrupts a change and lets the next operation finish it; false if it needs fewer commands.
   */
  private boolean interrupt(int commands, ConfigChange change) throws Exception {
    boolean failed;
    try (var monitor =
        new FailingMonitor(dir.resolve("run/qemu-server/100.qmp"), commands, () -> {})) {
      Throwable thrown = catchThrowable(() -> guests.changes().set(VM, change, progress));
      failed = monitor.hasFailed();
      assertThat(thrown != null).as("%s after %d: %s", change, commands, thrown).isEqualTo(failed);
    }
    guests.machines().pause(VM, true, false);
    assertThat(guests.config(VM).text())
        .as("after %d: %s", commands, told)
        .doesNotContain("PENDING");
    return failed;
  }

  @Test
  void aChangeIsCompletedAfterAnInterruptionAtAnyCommand() throws Exception {
    restartWith(Map.of("hotplug", "disk,network,memory,usb", "freeze", "1"));
    boolean more = true;
    for (int n = 1; more; n++) {
      more = interrupt(n, ConfigChange.set(Map.of("scsi2", "store:0.01")));
      assertThat(guests.config(VM).get("scsi2").orElseThrow()).contains(medium("scsi2"));
      more |= interrupt(n, destroying("scsi2"));
      assertThat(nodes("scsi2")).isEmpty();
      String image = n % 2 == 0 ? "a.iso" : "b.iso";
      more |= interrupt(n, ConfigChange.set(Map.of("cdrom", "store:iso/" + image)));
      assertThat(medium("ide2")).isEqualTo(image);
      assertThat(nodes("ide2")).hasSize(1);
      more |= interrupt(n, ConfigChange.set(Map.of("net" + n, "virtio")));
      more |= interrupt(n, ConfigChange.set(Map.of("usb0", "host=ffff:fff" + n % 10)));
      more |= interrupt(n, ConfigChange.set(Map.of("memory", String.valueOf(16 + 128 * n))));
      assertThat(devices())
          .contains("net" + n, "usb0", "dimm" + (n - 1))
          .doesNotContain("dimm" + n);
    }
  }

  @Test
  void aGuestWhoseDevicesAgreeIsSkippedUntilItsNextEvent() throws Exception {
    restartWith(Map.of("freeze", "1"));
    var reporter = new PauseReporter(told::add, told::add);
    await()
        .atMost(LIMIT)
        .until(() -> {
          guests.devices().settle(VM);
          var unused = guests.pauses().poll(reporter);
          guests.devices().check(VM);
          return guests.devices().nextRound().isEmpty();
        });
    assertThat(dueInAMinute()).as("without a version").isOne();
    for (int version = 1; version <= 2; version++) {
      Files.writeString(
          dir.resolve("pve/.version"), "{\"starttime\": 1, \"vmlist\": %d}".formatted(version));
      assertThat(dueInAMinute()).as("after a change of any configuration").isOne();
      guests.devices().check(VM);
      if (version == 1) {
        assertThat(dueInAMinute()).isZero();
      }
    }
    try (QmpClient qmp = QmpClient.connect(dir.resolve("run/qemu-server/100.qmp"), LIMIT)) {
      qmp.execute("cont", LIMIT);
    }
    assertThat(List.of(guests.devices().nextRound(), guests.devices().nextRound()))
        .containsOnly(List.of(VM));
  }

  @Test
  void anIdleGuestIsCheckedLessOften() throws Exception {
    for (int round = 0; round < DeviceWatch.BUSY_ROUNDS; round++) {
      assertThat(guests.devices().nextRound()).containsExactly(VM);
    }
    List<VmId> due = new ArrayList<>();
    for (int round = 0; round < DeviceWatch.IDLE_ROUNDS; round++) {
      due.addAll(guests.devices().nextRound());
    }
    assertThat(due).containsExactly(VM);
  }

  /** QEMU serves one client at a time, so it seems stalled to all others. */
  @Test
  void aStalledQemuIsNotLockedForTheRecoveryOfAChange() throws Exception {
    Journal journal = guests.recovery().journal();
    Scheduler idle = new Scheduler(InstantSource.system());
    idle.close();
    guests.devices().start(idle, told::add);
    journal.write(
        DeviceReconciler.KIND.of("100").with("pid", qemu().pid()).with("options", "tablet"));
    var settings =
        TestedQemu.settings(new NodeName("node1"), dir.resolve("pve"), dir.resolve("run"));
    Path lock = GuestLockFiles.of(settings.locks(), VM);
    Files.delete(lock);
    try (var other = QmpClient.connect(dir.resolve("run/qemu-server/100.qmp"), LIMIT)) {
      journal.recoverNow(DeviceReconciler.KIND);
    }
    assertThat(lock).as("created by whoever takes the lock").doesNotExist();
    await()
        .atMost(LIMIT)
        .until(() -> {
          journal.recoverNow(DeviceReconciler.KIND);
          return journal.list(DeviceReconciler.KIND).isEmpty();
        });
  }

  @Test
  void aChangeFailsIfQemuExits() throws Exception {
    try (var monitor =
        new FailingMonitor(dir.resolve("run/qemu-server/100.qmp"), 3, qemu()::destroyForcibly)) {
      assertThatThrownBy(() -> set("scsi2", "store:0.01")).isInstanceOf(IOException.class);
    }
  }

  @Test
  void swappedDisksAreToldFromRenamedOnes() throws Exception {
    set("virtio1", "store:0.01");
    NodeName node = new NodeName("node1");
    var settings = TestedQemu.settings(node, dir.resolve("pve"), dir.resolve("run"));
    var open =
        new OpenVolumes(
            new Storages(dir.resolve("pve/storage.cfg"), node),
            new QemuProcesses(settings, new RunFiles(settings.run().toString()), guests.configs()));
    Drive drive = Drive.of("virtio0", "store:100/vm-100-disk-1.raw").orElseThrow();
    assertThat(open.mismatch(VM, drive)).isPresent();
    Path images = dir.resolve("store/images/100");
    Files.move(images.resolve("vm-100-disk-1.raw"), images.resolve("vm-100-disk-2.raw"));
    Files.move(images.resolve("vm-100-disk-0.raw"), images.resolve("vm-100-disk-1.raw"));
    assertThat(open.mismatch(VM, drive)).isEmpty();
  }

  @Test
  void aHotPluggedDiskHasItsLimits() throws Exception {
    set("virtio1", "store:0.01,mbps=2,iops_rd=50");
    theDiskIsSlow("virtio1");
  }

  @Test
  void aFileThatWasEditedByHandIsNotRewritten() throws Exception {
    restartWith(
        Map.of(
            "hotplug",
            "disk,cpu,memory",
            "cores",
            "2",
            "vcpus",
            "1",
            "machine",
            "q35",
            "sata0",
            "store:0.01",
            "usb0",
            "host=ffff:ffff",
            "args",
            "-device pvpanic,id=own"));
    set("memory", "144");
    var edited =
        guests
            .config(VM)
            .with("vcpus", "2")
            .with("memory", "512")
            .with("sata1", "none,media=cdrom")
            .without("net0");
    guests.configs().write(VM, edited);
    guests.devices().check(VM);
    assertThat(guests.config(VM).text()).isEqualTo(edited.text());
  }

  private int dueInAMinute() throws IOException {
    int due = 0;
    for (int round = 0; round < DeviceWatch.IDLE_ROUNDS; round++) {
      due += guests.devices().nextRound().size();
    }
    return due;
  }

  private void hardwareToMigrate() throws Exception {
    QemuProcesses processes = guests.runtime.processes;
    try (QmpClient qmp = processes.qmp(VM, QemuProcesses.QMP_LIMIT)) {
      var unused = DeviceTopologyReader.of(processes.find(VM).orElseThrow().argv(), qmp);
    }
  }
}
