package org.quorate.preflight.forecast;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.launch.HostPath;
import org.quorate.container.launch.HostSupport;
import org.quorate.container.launch.LxcHost;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.guest.config.Net;
import org.quorate.guest.firewall.GuestFirewall;
import org.quorate.guest.network.Taps;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.quorate.vm.config.CpuModels;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.process.HostProbe;
import org.quorate.vm.qemu.DebianRelease;
import org.quorate.vm.qemu.Host;
import org.quorate.vm.qemu.HostRequirement;
import org.quorate.vm.runtime.HostResources;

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
      throw new InvalidInput(
          Message.of(
              "guest-check.not-a-directory",
              "'{directory}' is not a directory: specify a copy of /etc/pve",
              directory));
    }
    Optional<DebianRelease> debian = release.map(DebianRelease::of);
    Host host =
        debian.isPresent()
            ? debian.get().host()
            : HostProbe.of(GuestSettings.of(new NodeName("localhost")).qemu()).host();
    return new ConfigCheck(directory, debian, host).all();
  }

  private List<Finding> all() throws IOException {
    List<CopiedGuestFile> files = CopiedGuestFile.in(directory, CopiedGuestFile::entries);
    if (files.isEmpty() && CopiedGuestFile.entries(directory.resolve("nodes")).isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "guest-check.no-configurations",
              "'{directory}' has neither 'nodes' nor VMID.conf files: specify a copy of /etc/pve",
              directory));
    }
    return files.stream().map(this::guest).toList();
  }

  private Finding guest(CopiedGuestFile file) {
    try {
      byte[] bytes = ReadLimit.DEFAULT.readBytes(file.path());
      return file.type() == GuestType.VM
          ? machine(file.vmid(), VmConfig.parse(bytes))
          : container(file.vmid(), ContainerConfig.parse(bytes));
    } catch (InvalidInput wrong) {
      return new Finding(file.vmid(), "", "", List.of(ErrorText.describe(wrong)));
    } catch (IOException unreadable) {
      String reason = "cannot read '" + file.path() + "': " + ErrorText.reason(unreadable);
      return new Finding(file.vmid(), "", "", List.of(reason));
    }
  }

  private Finding machine(VmId vmid, VmConfig config) {
    StartForecast start = StartForecast.of(vmid, config, host, models);
    return finding(vmid, start, unmet(start.needs()));
  }

  private Finding container(VmId vmid, ContainerConfig stored) throws IOException {
    StartForecast start = StartForecast.of(vmid, stored);
    List<String> ofHost = new ArrayList<>();
    if (release.isEmpty() && start.obstacles().isEmpty()) {
      ContainerConfig config = stored.withValues(start.options());
      HostSupport.THIS_HOST.obstacles(config).forEach(obstacle -> ofHost.add(obstacle.text()));
      HostPath.in(config, LxcHost.read(ContainerCgroup.ROOT)).stream()
          .filter(HostPath::isMissing)
          .map(path ->
              path.obstacle(
                  Message.of(
                      "ct.host.path.provide",
                      "does not exist on this host: provide it, or delete the option")))
          .forEach(obstacle -> ofHost.add(obstacle.text()));
    }
    return finding(vmid, start, ofHost);
  }

  private Finding finding(VmId vmid, StartForecast start, List<String> ofHost) {
    List<String> obstacles = new ArrayList<>();
    bridges(start.ports(), obstacles);
    start.obstacles().forEach(why -> obstacles.add(why.text()));
    obstacles.addAll(ofHost);
    return new Finding(vmid, start.name(), start.layout(), obstacles.stream().distinct().toList());
  }

  private List<String> unmet(List<HostRequirement> needs) {
    return release
        .map(debian -> needs.stream().filter(debian::lacks).map(debian::whyLacking).toList())
        .orElseGet(() -> HostResources.missing(needs))
        .stream()
        .map(Message::text)
        .toList();
  }

  private void bridges(List<Net> cards, List<String> obstacles) {
    Taps taps = new Taps(directory, GuestFirewall.NONE);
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
        obstacles.add(taps.absence(bridge).text());
      }
    }
  }

  private String text(String file) throws IOException {
    try {
      return ReadLimit.DEFAULT.readString(directory.resolve(file));
    } catch (NoSuchFileException none) {
      return "";
    }
  }
}
