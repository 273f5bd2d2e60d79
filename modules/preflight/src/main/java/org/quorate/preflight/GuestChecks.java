package org.quorate.preflight;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.IdMap;
import org.quorate.container.config.MountPoint;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.config.Net;
import org.quorate.guest.config.RawLine;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.config.DriveKeys;
import org.quorate.model.config.FileText;
import org.quorate.model.config.Flag;
import org.quorate.model.config.LineNotice;
import org.quorate.model.io.ErrorText;
import org.quorate.preflight.Reason.Topic;
import org.quorate.preflight.forecast.CopiedGuestFile;
import org.quorate.preflight.forecast.StartForecast;
import org.quorate.storage.VolumeId;
import org.quorate.vm.config.CpuModels;
import org.quorate.vm.config.HostUsb;
import org.quorate.vm.config.NodeMappings;
import org.quorate.vm.config.OsType;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.lifecycle.StartCheck;
import org.quorate.vm.qemu.DebianRelease;
import org.quorate.vm.qemu.Host;
import org.quorate.vm.qemu.HostRequirement;

/** Checks VMs and containers: their start on a release of Debian, and all that they refer to. */
final class GuestChecks {
  /** The option that a start's message begins with. */
  private static final Pattern OPTION = Pattern.compile("[A-Za-z0-9.-]*");

  /** Files that the package's recommendations and every Debian kernel provide. */
  private static final Pattern PROVIDED =
      Pattern.compile("/usr/share/OVMF/.*|/usr/bin/swtpm.*|/dev/(fuse|net/tun|u?random)");

  private static final Pattern PCI_DEVICE =
      Pattern.compile("/sys/bus/pci/devices/([^/]+)(/iommu_group)?");

  private final SiteCopy site;
  private final SiteNetwork network;
  private final FirewallChecks firewall;
  private final DebianRelease release;
  private final Host host;
  private final Host newest;

  GuestChecks(SiteCopy site, SiteNetwork network, FirewallChecks firewall, DebianRelease release)
      throws IOException {
    this.site = site;
    this.network = network;
    this.firewall = firewall;
    this.release = release;
    host = release.host();
    newest = DebianRelease.TRIXIE.host();
  }

  Item of(CopiedGuestFile file) {
    Item.Draft draft = new Item.Draft();
    Item.Kind kind = file.type() == GuestType.VM ? Item.Kind.VM : Item.Kind.CONTAINER;
    String path = site.relative(file.path());
    try {
      FileText text =
          site.file(path)
              .orElseThrow(() -> new IOException("cannot read " + path + ": it is gone"));
      if (org.quorate.model.config.GuestSummary.parse(text.text()).settings().isEmpty()) {
        throw new IOException("cannot read " + path + ": it has no line 'OPTION: value'");
      }
      StartForecast start =
          file.type() == GuestType.VM
              ? machine(file, VmConfig.parse(text), draft)
              : container(file, ContainerConfig.parse(text), draft);
      references(file, start, draft);
      return draft.item(kind, file.vmid(), start.name());
    } catch (IOException unreadable) {
      draft.reasons.add(Reason.unreadable(ErrorText.describe(unreadable)));
      return draft.item(kind, file.vmid(), "");
    }
  }

  private StartForecast machine(CopiedGuestFile file, VmConfig config, Item.Draft draft)
      throws IOException {
    boolean custom = config.text().contains("custom-");
    CpuModels models = CpuModels.parse(custom ? site.text("virtual-guest/cpu-models.conf") : "");
    StartForecast start = StartForecast.of(file.vmid(), config, host, models);
    SortedMap<String, String> options = start.options();
    for (Message obstacle : start.obstacles()) {
      String text = forGuest(obstacle.text(), file);
      draft.reasons.add(
          option(text).equals("arch")
              ? Reason.stay(Topic.HARDWARE, text)
              : Reason.change(topic(obstacle), text));
    }
    for (HostRequirement need : start.needs()) {
      if (release.lacks(need)) {
        String text = forGuest(release.whyLacking(need).text(), file);
        draft.reasons.add(Reason.change(topic(release.whyLacking(need)), text));
      } else {
        hostPath(need, draft);
      }
    }
    if (start.needs().stream().anyMatch(release::lacks)
        && StartForecast.of(file.vmid(), config, newest, models).needs().stream()
            .noneMatch(DebianRelease.TRIXIE::lacks)) {
      draft.notes.add("Debian 13 has the QEMU and the firmware that it needs");
    }
    draft.check(
        Topic.OPTION, () -> StartCheck.devices(options).forEach(need -> hostPath(need, draft)));
    options.forEach(
        (key, value) -> draft.check(Topic.HARDWARE, () -> device(file, key, value, draft)));
    if (options.containsKey("args")) {
      draft.check(
          Topic.OPTION,
          () ->
              ExtraArguments.errors(options)
                  .forEach(error -> draft.reasons.add(Reason.change(Topic.OPTION, error))));
      draft.unchecked.add("args: whether Debian's QEMU accepts them shows only at a start");
    }
    if (options.containsKey("tpmstate0") && OsType.isWindows(options)) {
      draft.notes.add("the firmware changes: suspend BitLocker before the first start");
    }
    if (config.snapshots().stream()
        .anyMatch(name -> config.snapshot(name).orElseThrow().containsKey("vmstate"))) {
      draft.notes.add("the memory state in snapshots that Proxmox VE took cannot be loaded");
    }
    if (config.get("vmstate").isPresent()) {
      draft.reasons.add(
          Reason.change(
              Topic.STATE,
              "it is hibernated, and Proxmox VE's saved state cannot be loaded: resume it there,"
                  + " and shut it down"));
    } else {
      unlocked(file, config, draft);
    }
    skippedLines(config.problems(), draft);
    return start;
  }

  private StartForecast container(CopiedGuestFile file, ContainerConfig config, Item.Draft draft) {
    StartForecast start = StartForecast.of(file.vmid(), config);
    start.obstacles().forEach(why -> draft.reasons.add(Reason.change(Topic.OPTION, why.text())));
    start.needs().forEach(need -> hostPath(need, draft));
    if (config.rawLines().stream().anyMatch(IdMap::isLine)) {
      draft.unchecked.add("lxc.idmap: /etc/subuid and /etc/subgid must allow its ranges to root");
    }
    for (RawLine line : config.rawLines()) {
      if (line.key().startsWith("lxc.hook.") && !line.value().isEmpty()) {
        draft.unchecked.add(Quoted.of(line.key()) + ": its program must exist on the host");
      }
    }
    config
        .get("arch")
        .filter(arch -> !arch.matches("amd64|i386"))
        .ifPresent(arch -> draft.unchecked.add("arch: the host needs an emulator for " + arch));
    unlocked(file, config, draft);
    skippedLines(config.problems(), draft);
    draft.check(
        Topic.OPTION,
        () ->
            config.mountPoints().stream()
                .filter(MountPoint::quota)
                .forEach(mount -> draft.notes.add(mount.key() + ": 'quota' has no effect")));
    return start;
  }

  /** The checks that are the same for both types. */
  private void references(CopiedGuestFile file, StartForecast start, Item.Draft draft) {
    draft.notes.addAll(start.warnings());
    for (Net port : start.ports()) {
      port.bridge()
          .ifPresent(bridge ->
              draft.check(
                  Topic.NETWORK,
                  () -> network.check(file.node(), "net" + port.index(), bridge, draft)));
    }
    for (VolumeId volume : start.volumes()) {
      draft.check(Topic.STORAGE, () -> new StorageChecks(site).volume(file.node(), volume, draft));
    }
    if (start.options().containsKey("hookscript")) {
      draft.unchecked.add("hookscript: it must not need Proxmox VE's Perl modules");
    }
    if (Flag.guards(Optional.ofNullable(start.options().get("template")))) {
      draft.notes.add("it is a template: the result applies to its clones");
    }
    draft.check(
        Topic.FIREWALL, () -> firewall.guest(file.type(), file.vmid(), start.options(), draft));
  }

  private void device(CopiedGuestFile file, String key, String value, Item.Draft draft)
      throws IOException {
    if (!StartForecast.isMapped(key, value)) {
      if (key.matches("usb[0-9]+") && !HostUsb.parse(key, value).spice()) {
        draft.unchecked.add(key + ": the USB device must be plugged into the host");
      }
      return;
    }
    if (file.node().isPresent()) {
      NodeMappings.read(file.node().get(), site::text).requireEntry(key, value);
    }
    draft.unchecked.add(key + ": the mapped device or directory must exist on the host");
  }

  private static void hostPath(HostRequirement need, Item.Draft draft) {
    Matcher pci = PCI_DEVICE.matcher(need.path());
    String option = option(need.otherwise().text());
    if (pci.matches()) {
      draft.unchecked.add(
          "%s: the host must have PCI device %s, in an IOMMU group"
              .formatted(option, pci.group(1)));
    } else if (!PROVIDED.matcher(need.path()).matches()) {
      draft.unchecked.add(
          "%s: the host must have '%s'".formatted(option, need.path().replace("|", "' or '")));
    }
  }

  private static void unlocked(CopiedGuestFile file, GuestConfig config, Item.Draft draft) {
    draft.check(
        Topic.STATE,
        () -> {
          ConfigLock.requireNoUnfinishedRollback(file.vmid(), config);
          if (config.get("lock").isPresent()) { // a copy of the files does not show the tasks
            throw new Refused(
                "%s is locked (%s): wait for its task; only if there is none, run '%s'"
                    .formatted(
                        config.type().label(file.vmid()),
                        config.get("lock").orElseThrow(),
                        config.type().command("unlock", file.vmid())));
          }
        });
  }

  /** A start goes on without these lines, and its task ends with warnings. */
  private static void skippedLines(List<LineNotice> problems, Item.Draft draft) {
    problems.forEach(problem -> draft.reasons.add(Reason.change(Topic.FILE, problem.toString())));
  }

  /** A start's message speaks of the node that it runs on. */
  private String forGuest(String message, CopiedGuestFile file) {
    return message
        .replace("this node's QEMU", "Debian " + release.number() + "'s QEMU")
        .replace(" VMID ", " " + file.vmid() + " ");
  }

  private static Topic topic(Message message) {
    String option = option(message.text());
    if (message.code().matches("(start|option)\\.machine\\.(type|newer|unsupported)")) {
      return Topic.MACHINE_VERSION;
    }
    if (option.matches("bios|" + DriveKeys.FIRMWARE)) {
      return Topic.FIRMWARE;
    }
    return option.matches("cpu|vga|amd-sev|intel-tdx") ? Topic.HARDWARE : Topic.OPTION;
  }

  private static String option(String message) {
    Matcher option = OPTION.matcher(message);
    return option.lookingAt() ? option.group() : "";
  }
}
