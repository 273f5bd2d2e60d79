package org.quorate.vm.qemu;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.quorate.guest.config.Net;
import org.quorate.guest.config.ShellWords;
import org.quorate.guest.network.Tap;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.model.config.PropertyString;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.image.Image;
import org.quorate.vm.config.BootOrder;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.HostPci;
import org.quorate.vm.config.HostUsb;
import org.quorate.vm.config.Hotplug;
import org.quorate.vm.config.Layout;
import org.quorate.vm.config.MachineType;
import org.quorate.vm.config.Memory;
import org.quorate.vm.config.MemoryEncryption;
import org.quorate.vm.config.OptionValidator;
import org.quorate.vm.config.OsType;
import org.quorate.vm.config.SharedMemory;
import org.quorate.vm.config.Smbios;
import org.quorate.vm.config.Throttle;

/**
 * Builds QEMU's command line from a guest's options: a pure function, so that the same guest looks
 * the same to its operating system on every node and after every migration.
 */
public final class QemuCommand {
  private final VmId vmid;
  private final Options options;
  private final Host host;
  private final RunFiles files;
  private final MachineType machine;
  private final CommandLine line;
  private final boolean kvm;
  private final Optional<RunningHardware> arriving;

  /** Whether the guest was started by a first-generation release. */
  private final boolean first;

  private final boolean standard;

  /** Whether virtio NICs use vhost-net. */
  private final boolean vhost;

  private final HostLimits limits;
  private final List<Tap> taps = new ArrayList<>();
  private final List<HostRequirement> needs = new ArrayList<>();
  private final List<String> lent = new ArrayList<>();
  private final List<MediatedDevice> parts = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  private QemuCommand(
      VmId vmid,
      SortedMap<String, String> values,
      Host host,
      RunFiles files,
      Optional<RunningHardware> arriving) {
    this.vmid = vmid;
    this.arriving = arriving;
    first = arriving.map(hardware -> hardware.arrangement().generation() == 1).orElse(false);
    options = new Options(first ? LegacyOptions.of(values) : values);
    this.host = host;
    this.files = files;
    standard =
        arriving.map(hardware -> hardware.arrangement().layout()).orElseGet(() -> Layout.of(values))
            == Layout.STANDARD;
    limits = new HostLimits(vmid, options, host);
    machine =
        arriving
            .map(hardware -> new MachineType(hardware.machine()))
            .orElseGet(this::configuredMachine);
    boolean singleScsi = options.get("scsihw").filter("virtio-scsi-single"::equals).isPresent();
    line =
        new CommandLine(
            machine.q35() ? "pcie.0" : "pci.0",
            arriving.map(hardware -> hardware.arrangement().places()).orElse(Map.of()),
            standard
                ? Optional.of(new StandardSlots(machine.q35(), singleScsi))
                : Optional.empty());
    kvm = arriving.map(RunningHardware::kvm).orElse(host.kvm() && options.flag("kvm", true));
    vhost =
        standard
            && kvm
            && host.features().vhostNet()
            && options.get(DeviceTopology.NO_VHOST_KEY).isEmpty()
            && arriving.map(hardware -> hardware.arrangement().vhost()).orElse(true);
  }

  /** Windows without a version in its machine type keeps the one that it was created with. */
  private MachineType configuredMachine() {
    MachineType type = options.get("machine").map(MachineType::parse).orElse(MachineType.DEFAULT);
    return standard && OsType.isWindows(options.values())
        ? limits.creationSeries().map(type::explicit).map(MachineType::new).orElse(type)
        : type;
  }

  /**
   * The command line for these options.
   *
   * @param images where the volumes of the drives are, by the drive's key
   * @throws InvalidInput when an option is wrong or asks for something that is not supported
   */
  public static LaunchSpec build(
      VmId vmid,
      SortedMap<String, String> values,
      Map<String, Image> images,
      Host host,
      RunFiles files) {
    return build(vmid, values, images, host, files, Optional.empty());
  }

  /**
   * The command line for an incoming migration: QEMU waits for the state and then stays paused.
   *
   * @param arriving the hardware that must match the source's QEMU
   */
  public static LaunchSpec build(
      VmId vmid,
      SortedMap<String, String> values,
      Map<String, Image> images,
      Host host,
      RunFiles files,
      Optional<RunningHardware> arriving) {
    if (arriving.isPresent() && arriving.get().kvm() && !host.kvm()) {
      throw new InvalidInput(
          Message.of(
              "qemu.needs-kvm",
              "the VM runs with KVM, but this node's CPU offers no hardware virtualization: enable it in the node's firmware, or choose another node"));
    }
    requireValidChoices(values);
    QemuCommand command = new QemuCommand(vmid, values, host, files, arriving);
    command.warnings.addAll(UnsupportedOptions.check(command.options.values()));
    return command.build(images);
  }

  /**
   * The launch for these options with placeholders for the volumes: it tells what a host must have.
   *
   * @throws InvalidInput when an option is wrong or asks for something that is not supported
   */
  public static LaunchSpec withoutVolumes(VmId vmid, SortedMap<String, String> values, Host host) {
    Map<String, Image> images = new HashMap<>();
    for (Drive drive : Drive.in(values)) {
      if (!drive.isEmpty()) {
        images.put(drive.key(), new Image("/" + drive.key(), DiskFormat.RAW));
      }
    }
    return build(vmid, values, images, host, new RunFiles("/run/qemu-server"));
  }

  /** A file may have been edited or restored, and these values reach QEMU as they are. */
  private static void requireValidChoices(SortedMap<String, String> values) {
    for (String key : List.of("scsihw", "keyboard")) {
      String value = values.get(key);
      if (value != null && !value.matches("[a-z0-9][a-z0-9-]*")) {
        var refused = OptionValidator.normal(key, value);
      }
    }
  }

  private LaunchSpec build(Map<String, Image> images) {
    List<Drive> drives = Drive.seen(options.values());
    List<Net> nets = Net.in(options.values());
    List<HostPci> lentPci = HostPci.in(options.values());
    List<String> bootOrder = bootOrder(drives, nets);
    boolean unplugged = nets.stream().anyMatch(Net::linkDown);
    boolean stays = options.flag("freeze", false) || arriving.isPresent();
    Optional<EncryptionArguments> encryption =
        MemoryEncryption.in(options.values())
            .map(request -> new EncryptionArguments(request, options, host));
    Optional<String> rom = encryption.flatMap(EncryptionArguments::firmware);
    Optional<FirmwareArguments> uefi =
        rom.isPresent() ? Optional.empty() : uefi(encryption.isPresent());
    SharingArguments sharing = new SharingArguments(vmid, options, files);
    List<SharedDirectory> directories = sharing.directories();
    MemoryArguments memory =
        new MemoryArguments(options, host, kvm, arriving, !directories.isEmpty(), needs);
    if (arriving.isEmpty()) { // an incoming guest keeps its accelerator
      limits.accelerator().ifPresent(reason -> needs.add(new HostRequirement("", reason)));
    }
    needs.addAll(limits.needs(machine, kvm, arriving.isPresent()));
    MachineFeatures features = new MachineFeatures(options, machine, kvm);
    identity(
        uefi.map(FirmwareArguments::machine).orElse("")
            + memory.machine()
            + features.machine()
            + encryption.map(EncryptionArguments::machine).orElse(""));
    encryption.ifPresent(hidden -> hidden.add(line, needs));
    rom.ifPresent(this::readOnlyFirmware);
    features.add(line);
    if (standard && features.hasKernelTimer() && OsType.isWindows(options.values())) {
      // Windows counts the RTC's ticks; replaying the PIT's too makes its clock run fast.
      line.add("-global", "kvm-pit.lost_tick_policy=discard");
    }
    if (unplugged || stays) {
      line.add("-S");
    }
    new CpuArguments(options, host, kvm, arriving.map(RunningHardware::arrangement)).add(line);
    memory.add(line);
    boolean spice = !first && DisplayArguments.hasSpice(options);
    new DisplayArguments(vmid, options, line, host, files, needs)
        .add(lentPci.stream().noneMatch(HostPci::isScreen), spice);
    new BoardArguments(vmid, options, line, files, needs).add(spice, warnings);
    sharing.add(line, needs);
    if (machine.q35() && !Hotplug.of(options.get("hotplug")).isEmpty()) {
      line.withBridge();
    }
    uefi.ifPresent(firmware -> firmware.add(line, images));
    Optional<Tpm> tpm = tpm(images);
    warnings.addAll(limits.ioUringWarnings());
    DriveArguments blocks =
        new DriveArguments(
            line,
            images,
            options.get("scsihw").orElse("lsi"),
            machine.q35(),
            bootOrder,
            limits.usesIoUring());
    for (Drive drive : drives) {
      blocks.add(drive, RestoreNodes.of(vmid, options.values(), files));
    }
    NetArguments cards =
        new NetArguments(vmid, line, host, vhost, arriving, bootOrder, taps, warnings);
    nets.forEach(cards::add);
    UsbArguments.add(HostUsb.in(options.values()), host, line);
    PciArguments passed =
        new PciArguments(vmid, line, machine.q35(), host, bootOrder, needs, lent, parts);
    lentPci.forEach(passed::add);
    List<String> extra = options.get("args").map(ShellWords::split).orElse(List.of());
    if (extra.stream().anyMatch(word -> word.contains("bus=ehci."))) {
      // Published command lines for keyboards of old systems count on this controller.
      usb2Controller();
    }
    List<String> argv = new ArrayList<>(line.words());
    argv.addAll(extra);
    needFiles(extra);
    return new LaunchSpec(
        argv,
        taps,
        needs,
        warnings,
        nets.stream().filter(Net::linkDown).map(QemuCommand::key).toList(),
        unplugged && !stays,
        speeds(drives),
        balloonBytes(),
        new LaunchSpec.Beside(
            uefi.flatMap(FirmwareArguments::copy),
            tpm,
            lent,
            parts,
            CpuLimits.of(options),
            affinity(),
            directories,
            memory.pages(),
            sharing.memory().map(SharedMemory::file)));
  }

  /** The standard layout of q35 has one in its chipset. */
  private void usb2Controller() {
    if (!standard) {
      line.pci("usb-ehci,id=ehci", -1);
    } else if (!machine.q35()) {
      line.placed("usb-ehci,id=ehci,bus=pci.0,addr=0x1.7");
    }
  }

  private void readOnlyFirmware(String file) {
    line.add("-bios", file);
    needs.add(
        new HostRequirement(
            file,
            Message.of(
                "start.ovmf.file-absent",
                "bios ovmf: '{file}' is missing: install the package ovmf",
                file)));
    if (options.get("efidisk0").isPresent()) {
      warnings.add(
          "efidisk0 has no effect: the firmware of an encrypted VM does not store EFI variables");
    }
  }

  private Optional<FirmwareArguments> uefi(boolean encrypted) {
    Optional<Drive> disk = options.get("efidisk0").flatMap(text -> Drive.of("efidisk0", text));
    if (!options.get("bios").orElse("seabios").equals("ovmf")) {
      disk.ifPresent(unused -> warnings.add("efidisk0 has no effect with bios seabios"));
      return Optional.empty();
    }
    // Debian's firmware with SMM runs on q35 only, and encrypted guests cannot enter SMM.
    boolean smm = standard && machine.q35() && !encrypted;
    FirmwareArguments firmware = new FirmwareArguments(disk, files.firmware(vmid), smm);
    needs.add(firmware.need());
    firmware.warning().ifPresent(warnings::add);
    return Optional.of(firmware);
  }

  private Optional<Tpm> tpm(Map<String, Image> images) {
    Image state = images.get("tpmstate0");
    if (state == null) {
      return Optional.empty();
    }
    PropertyString properties = PropertyString.parse(options.get("tpmstate0").orElse(""), "file");
    boolean tpm2 = properties.get("version").orElse("v1.2").equals("v2.0");
    needs.add(
        new HostRequirement(
            "/usr/bin/swtpm",
            Message.of("start.no-swtpm", "tpmstate0: '/usr/bin/swtpm' is missing: install swtpm")));
    needs.add(
        new HostRequirement(
            "/usr/bin/swtpm_setup",
            Message.of(
                "start.no-swtpm-tools",
                "tpmstate0: '/usr/bin/swtpm_setup' is missing: install swtpm-tools")));
    line.add("-chardev", "socket,id=tpm0-socket,path=" + escaped(files.tpm(vmid)));
    line.add("-tpmdev", "emulator,id=tpm0,chardev=tpm0-socket");
    line.device("tpm-tis,tpmdev=tpm0");
    Optional<Image> exported = state.isLocal() ? Optional.empty() : Optional.of(state);
    if (exported.isPresent()) {
      needs.add(
          new HostRequirement(
              "/dev/fuse",
              Message.of(
                  "start.no-fuse",
                  "tpmstate0: a TPM state on this storage needs FUSE: load the kernel module fuse")));
    }
    String path = exported.isPresent() ? files.tpmState(vmid) : state.address();
    return Optional.of(new Tpm(path, exported, files.tpm(vmid), tpm2, arriving.isPresent()));
  }

  /** The host's processors that the guest may use, as taskset(1) reads them. */
  private Optional<String> affinity() {
    Optional<String> list = options.get("affinity").filter(text -> !text.isEmpty());
    list.ifPresent(text -> {
      if (!text.matches("[0-9]{1,5}(-[0-9]{1,5})?(,[0-9]{1,5}(-[0-9]{1,5})?)*")) {
        throw new InvalidInput(
            Message.of(
                "option.affinity",
                "affinity '{value}' is not a valid CPU list, such as 0-3,8",
                Quoted.of(text)));
      }
    });
    return list;
  }

  private static Map<String, Throttle> speeds(List<Drive> drives) {
    Map<String, Throttle> speeds = new HashMap<>();
    for (Drive drive : drives) {
      Throttle limits = Throttle.of(drive.properties());
      if (limits.limits() && drive.volume().isPresent()) {
        speeds.put(drive.key(), limits);
      }
    }
    return speeds;
  }

  /** An incoming guest brings its balloon state. */
  private long balloonBytes() {
    long bytes = Memory.withBalloon(options.values());
    long all = options.get("memory").map(Memory::parse).orElse(Memory.DEFAULT).bytes();
    return arriving.isPresent() || bytes == all ? 0 : bytes;
  }

  private void identity(String chips) {
    line.add(host.binary());
    String name = options.get("name").orElse("vm" + vmid);
    line.add("-name", CommandLine.escaped(name) + ",debug-threads=on");
    line.add("-nodefaults", "-no-user-config", "-daemonize", "-pidfile", files.pid(vmid));
    if (!first) {
      line.add(
          "-chardev",
          DeviceTopology.mark(standard ? DeviceTopology.STANDARD : DeviceTopology.LEGACY));
    }
    if (standard && kvm && !vhost) {
      line.add("-chardev", DeviceTopology.NO_VHOST_MARK);
    }
    monitor("monitor", "qmp", files.qmp(vmid));
    monitor("monitor-ha", "qmp-ha", files.haMonitor(vmid));
    monitor("monitor-ev", "qmp-ev", files.eventMonitor(vmid));
    line.add(
        "-machine",
        machine.explicit(host.version().machine())
            + (options.flag("acpi", true) ? "" : ",acpi=off")
            // Windows would poll the HPET, which keeps the host busy while the guest idles.
            + (standard && OsType.supportsHyperV(options.values()) ? ",hpet=off" : "")
            + chips);
    line.add("-accel", kvm ? "kvm" : "tcg");
    Smbios smbios = Smbios.parse(options.get("smbios1").orElse(""));
    smbios.properties().get("uuid").ifPresent(uuid -> line.add("-uuid", uuid));
    StringBuilder system = new StringBuilder();
    smbios
        .texts()
        .forEach(
            (field, text) -> system.append(",").append(field).append("=").append(escaped(text)));
    if (!system.isEmpty()) {
      line.add("-smbios", "type=1" + system);
    }
    String generation = options.get("vmgenid").orElse("0");
    if (!Flag.isOff(generation)) {
      line.device("vmgenid,guid=" + escaped(generation));
    }
    if (!options.flag("reboot", true)) {
      line.add("-no-reboot");
    }
    if (arriving.isPresent()) {
      line.add("-incoming", "defer");
    }
    boolean windows = OsType.isWindows(options.values());
    String clock = options.flag("localtime", windows) ? "localtime" : "utc";
    line.add(
        "-rtc",
        "base="
            + options
                .get("startdate")
                .filter(d -> !d.equals("now"))
                .map(QemuCommand::escaped)
                .orElse(clock)
            + (options.flag("tdf", standard && windows) ? ",driftfix=slew" : ""));
  }

  /** A monitor serves one client at a time, and is no part of the migrated state. */
  private void monitor(String id, String chardev, String socket) {
    line.add(
        "-chardev", "socket,id=" + chardev + ",path=" + escaped(socket) + ",server=on,wait=off");
    if (host.parts().contains("monitor-qmp")) {
      line.add("-object", "monitor-qmp,id=" + id + ",chardev=" + chardev);
    } else {
      line.add("-mon", "chardev=" + chardev + ",mode=control");
    }
  }

  static String key(Net net) {
    return "net" + net.index();
  }

  private List<String> bootOrder(List<Drive> drives, List<Net> nets) {
    return BootOrder.parse(options.get("boot"), options.get("bootdisk"))
        .over(
            drives.stream().filter(drive -> !drive.cdrom()).map(Drive::key).toList(),
            drives.stream().filter(Drive::cdrom).map(Drive::key).toList(),
            nets.stream().map(net -> "net" + net.index()).toList());
  }

  private void needFiles(List<String> extra) {
    for (int i = 0; i + 1 < extra.size(); i++) {
      String file = extra.get(i + 1);
      if (List.of("-kernel", "-initrd", "-dtb", "-bios").contains(extra.get(i))
          && file.startsWith("/")) {
        needs.add(
            new HostRequirement(
                file,
                Message.of(
                    "start.args-file-absent",
                    "args: file '{file}' does not exist on this node",
                    file)));
      }
    }
  }

  private static String escaped(String text) {
    return CommandLine.escaped(text);
  }
}
