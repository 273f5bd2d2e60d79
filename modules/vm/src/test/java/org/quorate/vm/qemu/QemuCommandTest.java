package org.quorate.vm.qemu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.vm.qemu.SampleNode.FILES;
import static org.quorate.vm.qemu.SampleNode.VM;
import static org.quorate.vm.qemu.SampleNode.build;
import static org.quorate.vm.qemu.SampleNode.host;
import static org.quorate.vm.qemu.SampleNode.values;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorate.model.InvalidInput;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.image.Image;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Generator;
import org.quorate.testing.property.Generators;
import org.quorate.testing.property.Property;

/**
 * Tests saved configurations against their command lines. Each file in {@code golden} holds a
 * configuration, a line of dashes and the expected command line; run with {@code
 * -Dgolden.rewrite=true} to write the current output, and review the diff before committing it.
 */
class QemuCommandTest {
  private static final Path GOLDEN = Path.of("src/test/resources/golden");
  private static final String RULE = "----\n";

  static Stream<Path> golden() throws IOException {
    try (Stream<Path> files = Files.list(GOLDEN)) {
      return files.sorted().toList().stream();
    }
  }

  @ParameterizedTest
  @MethodSource("golden")
  void theCommandLineIsTheSavedOne(Path file) throws IOException {
    String saved = Files.readString(file);
    String config = saved.substring(0, saved.indexOf(RULE));
    Host host = config.startsWith("#kvm") ? host("9.0.2", true) : host("7.2.22", false);
    String given = config + RULE + shown(build(values(config), host));
    if (Boolean.getBoolean("golden.rewrite")) {
      Files.writeString(file, given);
      return;
    }
    assertThat(given).isEqualTo(saved);
  }

  @Test
  void anIsoImageMayHaveSpacesAndParenthesesInItsName() {
    LaunchSpec launch =
        build(values("ide2: local:iso/virtio-win (1).iso,media=cdrom\n"), host("7.2.22", false));
    assertThat(launch.argv()).anyMatch(word -> word.contains("/virtio-win (1).iso"));
  }

  @Test
  void aWatchdogWithoutAnActionResets() {
    assertThat(build(values("watchdog: i6300esb\n"), host("7.2.22", false)).argv())
        .contains("watchdog=reset");
  }

  private static String shown(LaunchSpec launch) {
    StringBuilder text = new StringBuilder();
    for (String word : launch.argv()) {
      text.append(word.startsWith("-") || text.isEmpty() ? "" : "    ").append(word).append('\n');
    }
    launch.taps().forEach(tap -> text.append(tap).append('\n'));
    launch.needs().forEach(need -> text.append("needs ").append(need.path()).append('\n'));
    if (!launch.beside().equals(LaunchSpec.Beside.NOTHING)) {
      text.append(launch.beside()).append('\n');
    }
    launch.warnings().forEach(warning -> text.append("warning: ").append(warning).append('\n'));
    return text.toString();
  }

  @Test
  void aGuestOfAnEarlierReleaseGetsTheMachineThatItHas() {
    SortedMap<String, String> values =
        values(
            "cpu: host,hidden=1\nhotplug: disk,memory\nmachine: q35\nmemory: 512\nnuma: 1\n"
                + "ostype: win10\nvga: qxl,memory=64\n");
    Host host = host("9.0.2", true);
    RunningHardware before = new RunningHardware("pc-q35-9.0", true, 524_288);
    List<String> argv =
        QemuCommand.build(VM, values, Map.of(), host, FILES, Optional.of(before)).argv();
    assertThat(argv)
        .contains("host,enforce", "size=524288k", "qxl-vga,id=vga,bus=pcie.0,addr=0x2")
        .noneMatch(word -> word.matches(".*(tablet|-numa|spicevmc|pci-bridge|generation).*"));
    List<String> now = build(values, host).argv();
    assertThat(now)
        .contains("-numa")
        .anyMatch(word -> word.startsWith("pci-bridge"))
        .anyMatch(word -> word.startsWith("host,kvm=off,+kvm_pv_unhalt,hv-relaxed"));
    assertThat(RunningHardware.of(now).arrangement()).hasToString("generation=3");
  }

  @Test
  void aMachineOfALaterQemuIsNeeded() {
    assertThat(build(values("machine: pc-q35-9.2"), host("7.2.22", false)).needs())
        .singleElement()
        .extracting(need -> need.otherwise().text())
        .asString()
        .startsWith("machine type 'pc-q35-9.2' is newer than this node's QEMU 7.2.22");
    assertThat(build(values("machine: pc-q35-7.2"), host("7.2.22", false)).needs()).isEmpty();
  }

  @Test
  void whatCameAndWentMovesWithTheGuest() {
    DeviceTopology arrangement =
        DeviceTopology.parse(
            "generation=2,dimms=512+1024,processors=1,scsihw1=pci.1/0x7.0,net0=pci.0/0x12.0");
    assertThat(DeviceTopology.parse(arrangement.toString())).isEqualTo(arrangement);
    RunningHardware running =
        new RunningHardware("pc-i440fx-9.0", false, 1_048_576, Map.of(), arrangement);
    SortedMap<String, String> values =
        values(
            "cores: 3\nhotplug: memory,disk\nmemory: 2560\nnet0: virtio=BC:24:11:00:00:01\n"
                + "scsi1: local:100/vm-100-disk-1.raw\nscsihw: virtio-scsi-single\n");
    Image image = new Image("/srv/x.raw", DiskFormat.RAW);
    List<String> argv =
        QemuCommand.build(
                VM,
                values,
                Map.of("scsi1", image),
                host("9.0.2", false),
                FILES,
                Optional.of(running))
            .argv();
    assertThat(argv)
        .contains(
            "size=1048576k,slots=32,maxmem=269484032k",
            "virtio-scsi-pci,id=scsihw1,bus=pci.1,addr=0x7.0",
            "pc-dimm,id=dimm1,memdev=mem-dimm1,slot=1",
            "1,sockets=1,cores=3,maxcpus=3",
            "qemu64-x86_64-cpu,id=cpu2,socket-id=0,core-id=2,thread-id=0")
        .anyMatch(word -> word.startsWith("pci-bridge,"));
    assertThatThrownBy(() -> DeviceTopology.parse("generation=4"))
        .hasMessageContaining("upgrade Quorate on this node first");
  }

  @Test
  void aForcedCpuGoesWithTheGuest() {
    SortedMap<String, String> values = new TreeMap<>(values("cores: 2\ncpu: host"));
    values.put(ForcedCpu.KEY, "EPYC-v4,-pcid");
    RunningHardware running = RunningHardware.of(build(values, host("9.0.2", true)).argv());
    DeviceTopology told = DeviceTopology.parse(running.arrangement().toString());
    assertThat(told).isEqualTo(running.arrangement());
    values.remove(ForcedCpu.KEY);
    assertThat(
            QemuCommand.build(
                    VM,
                    values,
                    Map.of(),
                    host("9.0.2", true),
                    FILES,
                    Optional.of(running.with(told)))
                .argv())
        .contains("EPYC-v4,-pcid")
        .doesNotContain("host,enforce");
    assertThatThrownBy(() -> ForcedCpu.require("host -S"))
        .hasMessageContaining("is not a valid QEMU CPU specification");
  }

  @Test
  void underTcgOldQemuGetsOddRamSoThatMigrationKeepsIt() {
    assertThat(build(values("memory: 128"), host("7.2.22", false)).argv()).contains("size=131080k");
    assertThat(build(values("memory: 128"), host("9.0.2", false)).argv()).contains("size=131072k");
    assertThat(build(values("memory: 128"), host("7.2.22", true)).argv()).contains("size=131072k");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "vmbr0|host_mtu=9000",
        "vmbr0,mtu=1|host_mtu=9000",
        "vmbr0,mtu=1400|host_mtu=1400",
        "vmbr1,mtu=9000|1500",
        "vmbr1|1500",
      })
  void aCardIsToldWhatItsBridgeCarriesAndATapHasIt(String bridge, String told) {
    LaunchSpec launch =
        build(values("net0: virtio=BC:24:11:00:00:01,bridge=" + bridge), host("7.2.22", false));
    String card = launch.argv().stream().filter(w -> w.startsWith("virtio-net")).findAny().get();
    assertThat(card.contains("host_mtu"))
        .as("1500 need not be said")
        .isNotEqualTo("1500".equals(told));
    assertThat(card).contains("1500".equals(told) ? "net0" : told);
    assertThat(launch.taps().getFirst().mtu()).hasValue(bridge.startsWith("vmbr0") ? 9000 : 1500);
    assertThat(launch.warnings()).hasSize(bridge.equals("vmbr1,mtu=9000") ? 1 : 0);
  }

  @Test
  void anArrivingCardIsToldWhatItWasToldBefore() {
    SortedMap<String, String> values =
        values("net0: virtio=BC:24:11:00:00:01,bridge=vmbr0\nnet1: virtio=BC:24:11:00:00:02\n");
    RunningHardware before = RunningHardware.of(build(values, host("7.2.22", false)).argv());
    assertThat(before.mtus()).containsExactly(Map.entry("net0", 9000));
    Host small = host("7.2.22", false).with(Map.of("vmbr0", 1500), Set.of(), Set.of());
    assertThat(QemuCommand.build(VM, values, Map.of(), small, FILES, Optional.of(before)).argv())
        .anyMatch(word -> word.startsWith("virtio-net") && word.contains("host_mtu=9000"));
    RunningHardware old =
        new RunningHardware(before.machine(), before.kvm(), before.memoryKibibytes());
    assertThat(
            QemuCommand.build(VM, values, Map.of(), host("7.2.22", false), FILES, Optional.of(old))
                .argv())
        .noneMatch(word -> word.contains("host_mtu"));
  }

  @Test
  void whatQemuHasIsAskedOfItAndNotOfItsVersion() {
    Host newer =
        new Host(
            "/usr/bin/qemu-system-x86_64",
            new QemuVersion(11, 1, 0),
            new HostCpu(Set.of(), 6),
            new HostFeatures(false, false, true, true),
            Set.of("monitor-qmp"),
            Map.of(),
            Set.of(),
            Set.of());
    assertThat(build(new TreeMap<>(), newer).argv())
        .contains("monitor-qmp,id=monitor,chardev=qmp")
        .doesNotContain("-mon");
    assertThat(build(values("vga: qxl"), newer).needs())
        .extracting(need -> need.otherwise().text())
        .anyMatch(why -> why.contains("install the package qemu-system-modules-spice"));
  }

  @Test
  void aMachineTypeMayHaveThreeNumbers() {
    assertThat(build(values("machine: pc-q35-4.0.1"), host("7.2.22", false)).argv())
        .contains("pc-q35-4.0.1");
  }

  @Test
  void whatTheFirmwareSaysOfTheMachineIsTold() {
    assertThat(
            build(
                    values("smbios1: base64=1,manufacturer=QUNNRSwgSW5jLg==,serial=MTI="),
                    host("7.2.22", false))
                .argv())
        .contains("type=1,manufacturer=ACME,, Inc.,serial=12");
  }

  @Test
  void aCommaInAPathStaysInThePath() {
    SortedMap<String, String> values = values("virtio0: local:100/vm-100-disk-0.raw\n");
    Image image = new Image("/a,b/x.raw", DiskFormat.RAW);
    assertThat(
            QemuCommand.build(VM, values, Map.of("virtio0", image), host("7.2.22", false), FILES)
                .argv())
        .anyMatch(word -> word.endsWith("file.filename=/a,,b/x.raw"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "virtiofs0: data|virtiofs0: cannot resolve directory mapping 'data'",
        "amd-sev: std|amd-sev needs bios: ovmf",
        "amd-sev: std\\nintel-tdx: tdx|amd-sev and intel-tdx are mutually exclusive: delete one",
        "hostpci0: 01:00,pcie=1|hostpci0: pcie=1 needs the machine type q35",
        "hostpci0: mapping=gpu|hostpci0: cannot resolve mapping 'gpu'",
        "hostpci0: 01:00;02:00,mdev=nvidia-11|hostpci0: mdev needs the address of one device",
        "arch: aarch64|arch 'aarch64': only the host's architecture is supported: use 'x86_64'",
        "net0: virtio,bridge=vmbr0|net0 has no MAC address: set the option again",
        "net0: virtio=BC:24:11:00:00:01,bridge=vmbr0,tag=5000|net0: tag '5000' is outside the range 1 to"
            + " 4094",
        "net0: virtio=BC:24:11:00:00:01,bridge=vmbr0,trunks=a|net0: trunks 'a' is not a"
            + " valid VLAN list",
        "net3: virtio=BC:24:11:00:00:01,mtu=5|net3: mtu 5 is below 68: use 1 to inherit the"
            + " bridge's MTU",
        "net3: virtio=BC:24:11:00:00:01,mtu=x|net3: mtu 'x' is outside the range 1 to 65520",
        "machine: pc,viommu=intel|machine: viommu=intel needs the type q35",
        "machine: q35,viommu=amd|machine: 'viommu=amd' is not a valid property",
        "numa: 1\\nnuma0: cpus=0,memory=100|numa: the NUMA nodes have 100 MiB in total and"
            + " the VM has 512",
        "hugepages: 1024|hugepages 1024: the VM's memory must be a multiple of 1024 MiB",
        "vcpus: 3|vcpus 3 exceeds sockets times cores (1)",
        "virtio0: none,media=cdrom|virtio0: a CD drive cannot be of type virtio",
        "cores: x|option 'cores' cannot be 'x'",
      })
  void whatCannotBeCarriedOutRefusesTheStart(String config, String message) {
    assertThatThrownBy(() -> build(values(config.replace("\\n", "\n")), host("7.2.22", false)))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining(message);
  }

  @Test
  void onlyCpuFlagsShowHardwareVirtualization() {
    assertThat(HostCpu.of("flags\t\t: fpu vme vmx sse\n").virtualizes()).isTrue();
    assertThat(HostCpu.of("processor : 0\nflags : fpu svm\n").virtualizes()).isTrue();
    assertThat(HostCpu.of("flags\t\t: fpu vme sse\nvmx flags\t: vnmi\n").virtualizes()).isFalse();
  }

  @Test
  void onlyInstructionsThatProgramsUseKeepAGuestFromAnotherCpu() {
    Set<String> here = CpuFlags.of("processor : 0\nflags\t\t: fpu sse4_2 avx2 avx512f pti ibrs\n");
    assertThat(CpuFlags.missing(here, CpuFlags.words("fpu sse4_2 avx2")))
        .containsExactly("avx512f");
    assertThat(CpuFlags.missing(here, here)).isEmpty();
  }

  @Test
  void versionsAreReadFromTheBanner() {
    assertThat(QemuVersion.parse("QEMU emulator version 7.2.22 (Debian 1:7.2+dfsg-7)"))
        .hasToString("7.2.22");
    assertThatThrownBy(() -> QemuVersion.parse("bash: not found")).isInstanceOf(InvalidInput.class);
  }

  @Property
  void anyConfigurationGivesACommandLineOrARefusal(@ForAll("configs") List<String> lines) {
    try {
      LaunchSpec launch = build(values(String.join("\n", lines)), host("7.2.22", false));
      assertThat(launch.argv()).doesNotContainNull().contains("-daemonize", "-pidfile");
      assertThat(launch.argv().stream().filter(w -> w.startsWith("driver=")))
          .allMatch(w -> w.contains("file.locking=on"));
    } catch (InvalidInput refused) {
      assertThat(refused.getMessage()).isNotBlank();
    }
  }

  Generator<List<String>> configs() {
    return Generators.of(
            "memory: 64",
            "memory: x",
            "cores: 4",
            "sockets: 2",
            "vcpus: 3",
            "cpu: host",
            "cpu: x86-64-v3,flags=+aes",
            "scsihw: virtio-scsi-single",
            "scsihw: lsi",
            "scsi30: local:100/vm-100-disk-1.raw,iothread=1",
            "virtio15: local:100/vm-100-disk-2.raw",
            "ide3: none,media=cdrom",
            "sata5: local:iso/x.iso,media=cdrom",
            "net31: virtio",
            "net2: e1000=BC:24:11:00:00:01,bridge=vmbr0",
            "args: -kernel /x 'y",
            "args: -S",
            "vga: none",
            "vga: odd",
            "machine: q35",
            "boot: order=scsi30;net2",
            "agent: 1",
            "rng0: /dev/urandom",
            "watchdog: model=i6300esb,action=reset",
            "serial3: socket",
            "usb0: host",
            "balloon: 0",
            "smbios1: uuid=x",
            "virtio0: local:8",
            "startdate: 2020,x=y")
        .list(0, 8)
        .map(lines -> lines.stream().distinct().toList());
  }

  @Test
  void anEmptyConfigurationIsAGuest() {
    assertThat(build(new TreeMap<>(), host("7.2.22", false)).argv())
        .contains("pc-i440fx-7.2", "qemu64", "size=524288k");
  }
}
