package org.quorate.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.linux.process.Program;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.image.Image;
import org.quorate.testing.SharedData;
import org.quorate.testing.Suite;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.process.HostProbe;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.qemu.Host;
import org.quorate.vm.qemu.LaunchSpec;
import org.quorate.vm.qemu.QemuCommand;
import org.quorate.vm.qemu.RunFiles;
import org.quorate.vm.runtime.HostResources;

/**
 * A published VM has the verdict "works" on this machine's Debian release exactly if the installed
 * QEMU builds it. Only what the report calls unchecked is replaced: volumes, bridges and devices.
 */
@Tag(Suite.GUESTS)
class VerdictsAgainstQemuTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir private Path directory;

  @Test
  @Tag(Suite.SMOKE)
  void aVmWorksExactlyIfItStarts() throws Exception {
    Path configs = SharedData.path("vm-configs");
    Host host = HostProbe.of(GuestSettings.of(new NodeName("any")).qemu()).host();
    String debian = host.version().major() < 10 ? "12" : "13";
    Report report = Preflight.of(".", debian, List.of(), configs);
    assertThat(report.count(Verdict.WORKS)).isPositive();
    assertThat(report.count(Verdict.NEEDS_CHANGE)).isPositive();
    for (Item item : report.items()) {
      VmConfig config = VmConfig.parse(Files.readAllBytes(configs.resolve(item.id() + ".conf")));
      VmId vmid = new VmId(986_000 + Integer.parseInt(item.id()));
      Optional<String> refusal = refusal(vmid, withoutItsOwnersHost(config), host);
      assertThat(refusal.isEmpty())
          .as("%s, and the start: %s", item, refusal)
          .isEqualTo(item.verdict() == Verdict.WORKS);
    }
  }

  private static SortedMap<String, String> withoutItsOwnersHost(VmConfig config) {
    SortedMap<String, String> values = new TreeMap<>(config.values());
    values.put("memory", "256");
    values.keySet().removeIf(key -> key.matches("balloon|affinity|hugepages|(hostpci|virtiofs).*"));
    values.replaceAll((key, value) ->
        key.matches("net[0-9]+") ? value.replaceAll(",(bridge|tag)=[^,]*", "") : value);
    // The publishers removed Apple's key, and the host's CPU needs KVM.
    values.computeIfPresent(
        "args",
        (key, args) ->
            args.replace("osk=example", "osk=" + "x".repeat(64))
                .replaceAll("-cpu ('?)host", "-cpu $1max")
                .replaceAll("-set device.hostpci\\S+", ""));
    return values;
  }

  private Optional<String> refusal(VmId vmid, SortedMap<String, String> values, Host host)
      throws Exception {
    RunFiles files = new RunFiles(directory.toString());
    LaunchSpec launch;
    try {
      launch = QemuCommand.build(vmid, values, images(values), host, files);
      HostResources.require(launch.needs());
    } catch (InvalidInput | Refused refused) {
      return Optional.of(refused.getMessage());
    }
    List<String> argv = new ArrayList<>(launch.argv());
    argv.add("-S");
    new HostResources(files, null).make(vmid, launch.beside());
    try {
      Program.Result result = Program.run(argv, LIMIT);
      return result.exitCode() == 0 ? Optional.empty() : Optional.of(result.errors());
    } finally {
      Optional<QemuProcess> left = QemuProcess.find(files, vmid);
      if (left.isPresent()) {
        left.get().kill();
        assertThat(left.get().awaitEnd(LIMIT)).isTrue();
      }
      HostResources.end(files, vmid);
    }
  }

  private Map<String, Image> images(SortedMap<String, String> values) throws IOException {
    Map<String, Image> images = new HashMap<>();
    for (Drive drive : Drive.in(values)) {
      if (!drive.isEmpty()) {
        Path image = Files.createTempFile(directory, drive.key(), ".raw");
        try (RandomAccessFile disk = new RandomAccessFile(image.toFile(), "rw")) {
          disk.setLength(4 << 20);
        }
        images.put(drive.key(), new Image(image.toString(), DiskFormat.RAW));
      }
    }
    return images;
  }
}
