package org.quorate.guest.launch;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.guest.config.CpuModels;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.Layout;
import org.quorate.guest.config.Mappings;
import org.quorate.guest.config.Net;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.lxc.config.ContainerNet;
import org.quorate.guest.lxc.config.Environment;
import org.quorate.guest.lxc.config.MountPoint;
import org.quorate.guest.lxc.launch.HostPath;
import org.quorate.guest.lxc.launch.HostSupport;
import org.quorate.guest.lxc.launch.LxcConfig;
import org.quorate.guest.lxc.launch.LxcHost;
import org.quorate.guest.network.Taps;
import org.quorate.guest.process.HostProbe;
import org.quorate.guest.qemu.DebianRelease;
import org.quorate.guest.qemu.Host;
import org.quorate.guest.qemu.HostRequirement;
import org.quorate.guest.qemu.QemuCommand;
import org.quorate.guest.runtime.HostResources;
import org.quorate.guest.vmfiles.GuestSettings;
import org.quorate.guest.volume.GuestImages;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.container.ContainerCgroup;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;

/**
 * Which guests of a copy of {@code /etc/pve} this host, or a release of Debian, could not start. It
 * only reads, needs no daemon, and looks neither at storages nor at mapped devices.
 */
public final class ConfigCheck {
  /**
   * The result for one guest.
   *
   * @param layout the hardware that it would get; empty for a container or a broken configuration
   * @param obstacles one sentence each, with the remedy
   */
  public record Finding(VmId vmid, String name, String layout, List<String> obstacles) {
    public Finding {
      obstacles = List.copyOf(obstacles);
    }
  }

  private final Path directory;
  private final Optional<DebianRelease> release;
  private final Host host;
  private final CpuModels models;
  private final SectionConfig vnets;

  private ConfigCheck(Path directory, Optional<DebianRelease> release, Host host)
      throws IOException {
    this.directory = directory;
    this.release = release;
    this.host = host;
    models = CpuModels.parse(text("virtual-guest/cpu-models.conf"));
    vnets = SectionConfig.parse(text("sdn/vnets.cfg"));
  }

  /**
   * Checks every guest, in the order of their ids.
   *
   * @param directory a copy of {@code /etc/pve}, or a directory of {@code VMID.conf} files
   * @param release of Debian; empty for this host
   * @throws InvalidInput when the release is unknown, or that is no such directory
   */
  public static List<Finding> of(Path directory, Optional<String> release)
      throws IOException, InterruptedException {
    if (!Files.isDirectory(directory)) {
      throw new InvalidInput("'" + directory + "' is not a directory: specify a copy of /etc/pve");
    }
    Optional<DebianRelease> debian = release.map(DebianRelease::of);
    Host host =
        debian.isPresent()
            ? debian.get().host()
            : HostProbe.of(GuestSettings.of(new NodeName("localhost")).qemu()).host();
    return new ConfigCheck(directory, debian, host).all();
  }

  private List<Finding> all() throws IOException {
    List<Path> nodes = entries(directory.resolve("nodes"), "*");
    List<Finding> findings = new ArrayList<>();
    for (Path node : nodes.isEmpty() ? List.of(directory) : nodes) {
      for (Path file : configurations(node)) {
        findings.add(isContainer(file) ? container(vmid(file), file) : machine(vmid(file), file));
      }
      for (Path file : configurations(node.resolve(GuestType.VM.directory()))) {
        findings.add(machine(vmid(file), file));
      }
      for (Path file : configurations(node.resolve(GuestType.CONTAINER.directory()))) {
        findings.add(container(vmid(file), file));
      }
    }
    if (findings.isEmpty() && nodes.isEmpty()) {
      throw new InvalidInput(
          "'"
              + directory
              + "' has neither 'nodes' nor VMID.conf files: specify a copy of /etc/pve");
    }
    findings.sort(Comparator.comparing(Finding::vmid));
    return findings;
  }

  private Finding machine(VmId vmid, Path file) {
    List<String> obstacles = new ArrayList<>();
    String name = "";
    String layout = "";
    try {
      VmConfig config = VmConfig.parse(ReadLimit.DEFAULT.readBytes(file));
      SortedMap<String, String> values = new TreeMap<>(config.pending().over(config.values()));
      name = values.getOrDefault("name", "");
      layout = Layout.of(values).word();
      bridges(Net.in(values), obstacles);
      Drive.in(values).stream()
          .filter(Drive::isRawOnly)
          .flatMap(drive -> drive.volume().stream())
          .filter(volume -> DirectoryLayout.format(volume) != DiskFormat.RAW)
          .forEach(volume -> obstacles.add(GuestImages.tpmNotRaw(volume)));
      values.entrySet().removeIf(o -> isMapped(o.getKey(), o.getValue()));
      values.computeIfPresent("cpu", (key, cpu) -> models.resolved(cpu));
      obstacles.addAll(unmet(QemuCommand.needs(vmid, values, host)));
    } catch (InvalidInput wrong) {
      obstacles.add(String.valueOf(wrong.getMessage()));
    } catch (IOException unreadable) {
      obstacles.add("cannot read '" + file + "': " + unreadable.getMessage());
    }
    return new Finding(vmid, name, layout, obstacles.stream().distinct().toList());
  }

  private Finding container(VmId vmid, Path file) {
    List<String> obstacles = new ArrayList<>();
    String name = "";
    try {
      ContainerConfig stored = ContainerConfig.parse(ReadLimit.DEFAULT.readBytes(file));
      ContainerConfig config =
          stored.withValues(new TreeMap<>(stored.pending().over(stored.values())));
      name = config.hostname(vmid);
      obstacles.addAll(config.invalidOptions());
      if (config.get(MountPoint.ROOTFS).isEmpty()) {
        obstacles.add("option 'rootfs' is missing: add the container's root volume");
      }
      if (obstacles.isEmpty()) {
        bridges(config.nets().stream().map(ContainerNet::port).toList(), obstacles);
        if (release.isEmpty()) {
          HostSupport.THIS_HOST
              .obstacles(config)
              .forEach(obstacle -> obstacles.add(obstacle.text()));
          HostPath.in(config, LxcHost.read(ContainerCgroup.ROOT)).stream()
              .filter(HostPath::isMissing)
              .map(
                  path ->
                      path.obstacle(
                          "does not exist on this host: provide it, or delete the option"))
              .forEach(obstacle -> obstacles.add(obstacle.text()));
        }
        LxcConfig.requireSafeHooks(config.withEnvironment(nextEnvironment(stored)));
      }
    } catch (InvalidInput wrong) {
      obstacles.add(String.valueOf(wrong.getMessage()));
    } catch (IOException unreadable) {
      obstacles.add("cannot read '" + file + "': " + unreadable.getMessage());
    }
    return new Finding(vmid, name, "", obstacles.stream().distinct().toList());
  }

  private static List<String> nextEnvironment(ContainerConfig config) {
    return config.pendingEnvironment().isEmpty() && !config.pending().concerns(Environment.KEY)
        ? config.environment()
        : config.pendingEnvironment();
  }

  /**
   * Outside of qemu-server and lxc, only the content tells the type: no VM has a {@code rootfs}.
   */
  private static boolean isContainer(Path file) {
    try {
      return ContainerConfig.parse(ReadLimit.DEFAULT.readBytes(file))
          .get(MountPoint.ROOTFS)
          .isPresent();
    } catch (IOException unreadable) {
      return false; // its finding says why
    }
  }

  private static boolean isMapped(String key, String value) {
    return key.matches("(hostpci|usb|virtiofs)[0-9]+") && Mappings.asked(key, value).isPresent();
  }

  private List<String> unmet(List<HostRequirement> needs) {
    return release
        .map(
            debian -> needs.stream().filter(debian::lacks).map(HostRequirement::otherwise).toList())
        .orElseGet(() -> HostResources.missing(needs));
  }

  private void bridges(List<Net> cards, List<String> obstacles) {
    Taps taps = new Taps(directory);
    for (Net card : cards) {
      String bridge = card.bridge().orElse("");
      if (bridge.isEmpty() || (release.isEmpty() && taps.bridgeExists(bridge))) {
        continue;
      }
      if (vnets.section(bridge).isPresent()) {
        obstacles.add(
            ("net%d: '%s' is an SDN vnet, which is not supported: define a Linux bridge of that"
                    + " name on every node")
                .formatted(card.index(), bridge));
      } else if (release.isEmpty()) {
        obstacles.add(taps.absence(bridge));
      }
    }
  }

  private static VmId vmid(Path file) {
    return VmId.parse(String.valueOf(file.getFileName()).replace(".conf", ""));
  }

  private static List<Path> configurations(Path place) throws IOException {
    return entries(place, "*.conf").stream()
        .filter(file -> String.valueOf(file.getFileName()).matches("[1-9][0-9]{2,8}\\.conf"))
        .toList();
  }

  private static List<Path> entries(Path place, String glob) throws IOException {
    List<Path> found = new ArrayList<>();
    if (Files.isDirectory(place)) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(place, glob)) {
        entries.forEach(found::add);
      }
    }
    return found;
  }

  private String text(String file) throws IOException {
    try {
      return ReadLimit.DEFAULT.readString(directory.resolve(file));
    } catch (NoSuchFileException none) {
      return "";
    }
  }
}
