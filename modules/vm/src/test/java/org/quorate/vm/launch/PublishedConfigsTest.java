package org.quorate.vm.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.linux.process.Program;
import org.quorate.model.InvalidInput;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.image.Image;
import org.quorate.testing.SharedData;
import org.quorate.testing.Suite;
import org.quorate.vm.TestedQemu;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.process.HostProbe;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.qemu.Host;
import org.quorate.vm.qemu.LaunchSpec;
import org.quorate.vm.qemu.QemuCommand;
import org.quorate.vm.qemu.RunFiles;
import org.quorate.vm.qemu.SampleNode;
import org.quorate.vm.qemu.UefiFirmware;
import org.quorate.vm.runtime.HostResources;

/**
 * The installed QEMU accepts published configurations: each machine is built and responds, paused,
 * with empty disks and without the resources of its owner's host (PCI devices, bridges, the amount
 * of memory).
 */
@Tag(Suite.GUESTS)
class PublishedConfigsTest {
  private static final HostProbe PROBE = HostProbe.of(TestedQemu.BINARY);
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** The configurations whose 'args' QEMU rejects here, with its error message. */
  private static final Map<String, String> REFUSED =
      Map.of(
          "110.conf", "Could not open 'Cascadelake-Server",
          "146.conf", "Bus 'pcie.0' not found|no drm render node");

  @TempDir private Path directory;

  static Stream<Path> configs() throws IOException {
    try (Stream<Path> files = Files.list(SharedData.path("vm-configs"))) {
      return files.filter(file -> file.toString().endsWith(".conf")).sorted().toList().stream();
    }
  }

  /** Also reports the skip without {@code ../shared}: Surefire drops that of a method source. */
  @Test
  void thereAreConfigurations() throws IOException {
    assertThat(configs()).isNotEmpty();
  }

  @ParameterizedTest
  @MethodSource("configs")
  void itsMachineIsBuilt(Path file) throws Exception {
    VmId vmid =
        new VmId(987_000 + Integer.parseInt(file.getFileName().toString().replaceAll("\\D", "")));
    SortedMap<String, String> values =
        new TreeMap<>(VmConfig.parse(Files.readAllBytes(file)).values());
    values.put("memory", "256");
    withoutWhatThisMachineLacks(values);
    Optional<String> refusal = refusal(vmid, values);
    String expected = REFUSED.get(file.getFileName().toString());
    if (expected == null) {
      assertThat(refusal).isEmpty();
    } else {
      assertThat(refusal.orElseThrow()).containsPattern(expected);
    }
  }

  /** Covers the options with which a VM starts and whose requirements this machine meets. */
  @Test
  void eachOptionIsTaken() throws Exception {
    int started = 0;
    for (SortedMap<String, String> sample : SampleNode.configurations()) {
      SortedMap<String, String> values = new TreeMap<>(sample);
      withoutWhatThisMachineLacks(values);
      values.computeIfPresent("args", (key, args) -> "-no-shutdown");
      values.keySet().removeIf(key -> values.get(key).startsWith("/dev/"));
      Optional<String> refusal;
      try {
        refusal = refusal(new VmId(987_000), values);
      } catch (InvalidInput | Refused notHere) {
        continue;
      }
      assertThat(refusal).as(sample.toString()).isEmpty();
      started++;
    }
    assertThat(started).isGreaterThan(90);
  }

  /** QEMU's error message; empty if the machine is built and responds. */
  private Optional<String> refusal(VmId vmid, SortedMap<String, String> values) throws Exception {
    RunFiles files = new RunFiles(directory.toString());
    Host host = PROBE.host();
    LaunchSpec launch = QemuCommand.build(vmid, values, images(values), host, files);
    HostResources.require(launch.needs());
    List<String> argv = new ArrayList<>(launch.argv());
    argv.add("-S");
    new HostResources(files, null).make(vmid, launch.beside());
    try {
      Program.Result result = Program.run(argv, LIMIT);
      if (result.exitCode() != 0) {
        return Optional.of(result.errors());
      }
      try (QmpClient qmp = QmpClient.connect(Path.of(files.qmp(vmid)), LIMIT)) {
        assertThat(qmp.execute("query-status", LIMIT).toString()).contains("prelaunch");
        qmp.execute("quit", LIMIT);
      }
      return Optional.empty();
    } finally {
      Optional<QemuProcess> left = QemuProcess.find(files, vmid);
      if (left.isPresent() && !left.get().awaitEnd(LIMIT)) {
        left.get().kill();
      }
      HostResources.end(files, vmid);
    }
  }

  /** Removes the owner's devices, networks and keys; without KVM also the host CPU type. */
  private static void withoutWhatThisMachineLacks(SortedMap<String, String> values)
      throws Exception {
    values.remove("balloon");
    values.remove("affinity");
    values.keySet().removeIf(key -> key.startsWith("hostpci"));
    values.computeIfPresent(
        "args",
        (key, args) ->
            args.replace("osk=example", "osk=" + "x".repeat(64))
                .replaceAll("-cpu ('?)host", "-cpu $1max")
                .replaceAll("-set device.hostpci\\S+", ""));
    values.replaceAll((key, value) ->
        key.matches("net[0-9]+") ? value.replaceAll(",(bridge|tag)=[^,]*", "") : value);
    values.replaceAll(
        (key, value) -> key.startsWith("virtiofs") ? value + ",path=/usr/share/doc" : value);
    values.remove("hugepages");
    values.remove("tablet");
    if (Files.notExists(Path.of("/usr/share/OVMF/OVMF_CODE.fd"))) { // converted for Debian 13
      values.computeIfPresent(
          "efidisk0", (key, disk) -> disk.replaceAll(",efitype=[^,]*", "") + ",efitype=4m");
    }
    Host host = PROBE.host();
    values.computeIfPresent(
        "machine",
        (key, machine) -> {
          Matcher version = Pattern.compile("(.*)-([0-9]+)\\.([0-9]+).*").matcher(machine);
          boolean newer =
              version.matches() && Integer.parseInt(version.group(2)) > host.version().major();
          return newer ? (machine.contains("q35") ? "q35" : "pc") : machine;
        });
  }

  private Map<String, Image> images(SortedMap<String, String> values) throws Exception {
    Map<String, Image> images = new HashMap<>();
    for (Drive drive : Drive.in(values)) {
      if (!drive.isEmpty()) {
        Path image = directory.resolve(drive.key() + ".raw");
        if (drive.bus() == Drive.Bus.EFIDISK) {
          Files.copy(
              Path.of(UefiFirmware.of(drive).variables()),
              image,
              StandardCopyOption.REPLACE_EXISTING);
        }
        try (RandomAccessFile disk = new RandomAccessFile(image.toFile(), "rw")) {
          disk.setLength(4 << 20);
        }
        images.put(drive.key(), new Image(image.toString(), DiskFormat.RAW));
      }
    }
    return images;
  }
}
