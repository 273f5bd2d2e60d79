package org.quorate.vm.qemu;

import java.util.ArrayList;
import java.util.List;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.model.config.PropertyString;
import org.quorate.vm.config.HostPci;

/** The PCI devices and mediated devices that are passed through with VFIO. */
final class PciArguments {
  private static final String DEVICES = "/sys/bus/pci/devices/";
  private static final String PARTS = "/sys/bus/mdev/devices/";
  private static final String ROMS = "/usr/share/kvm/";

  /** Where PCI Express devices are plugged in: root ports, eight to a slot. */
  private static final int PORT_SLOT = 0x1c;

  private static final int PORTS_A_SLOT = 8;

  /** Slots that no other device uses, for conventional PCI devices. */
  private static final List<Integer> FREE_SLOTS = List.of(0x10, 0x11, 0x18, 0x19, 0x6);

  /** The slot in which the firmware expects integrated graphics. */
  private static final int GRAPHICS_SLOT = 0x2;

  private final VmId vmid;
  private final CommandLine line;
  private final boolean q35;
  private final Host host;
  private final List<String> bootOrder;
  private final List<HostRequirement> needs;
  private final List<String> lent;
  private final List<MediatedDevice> parts;
  private int taken;

  /**
   * @param needs receives the host requirements
   * @param lent receives the addresses of the devices
   * @param parts receives the mediated devices
   */
  PciArguments(
      VmId vmid,
      CommandLine line,
      boolean q35,
      Host host,
      List<String> bootOrder,
      List<HostRequirement> needs,
      List<String> lent,
      List<MediatedDevice> parts) {
    this.vmid = vmid;
    this.parts = parts;
    this.line = line;
    this.q35 = q35;
    this.host = host;
    this.bootOrder = bootOrder;
    this.needs = needs;
    this.lent = lent;
  }

  void add(HostPci pci) {
    if (pci.mapping().isPresent()) {
      throw new InvalidInput(
          Message.of(
              "option.mapping.unresolved",
              "{key}: cannot resolve mapping '{mapping}'",
              pci.key(),
              pci.mapping().get()));
    }
    if (pci.part().isPresent()) {
      part(pci, pci.part().get());
      return;
    }
    List<String> functions = new ArrayList<>();
    pci.addresses().forEach(address -> functions.addAll(functions(address)));
    String place = place(pci, functions.size() > 1);
    for (int n = 0; n < functions.size(); n++) {
      String function = functions.get(n);
      need(pci, function);
      needIommu(pci, function);
      lent.add(function);
      String id = functions.size() > 1 ? pci.key() + "." + n : pci.key();
      line.placed(
          "vfio-pci,host="
              + function
              + ",id="
              + id
              + place.formatted(n)
              + (n == 0 && functions.size() > 1 ? ",multifunction=on" : "")
              + (n == 0 ? first(pci) : ""));
    }
  }

  private void part(HostPci pci, String type) {
    if (pci.addresses().size() != 1) {
      throw new InvalidInput(
          Message.of(
              "option.pci.mdev-address", "{key}: mdev needs the address of one device", pci.key()));
    }
    String address = pci.addresses().getFirst();
    String function = address.contains(".") ? address : address + ".0";
    need(pci, function);
    boolean whole = host.adjustablePci().contains(function);
    String id = whole ? "" : MediatedDevice.id(vmid, pci.key());
    parts.add(new MediatedDevice(function, type, id));
    line.placed(
        "vfio-pci,"
            + (whole ? "host=" + function : "sysfsdev=" + PARTS + id)
            + ",id="
            + pci.key()
            + place(pci, false).formatted(0)
            + first(pci));
  }

  /** All functions of a device that is named without one. */
  private List<String> functions(String address) {
    if (address.contains(".")) {
      return List.of(address);
    }
    List<String> found =
        host.pciFunctions().stream().filter(f -> f.startsWith(address + ".")).sorted().toList();
    return found.isEmpty() ? List.of(address + ".0") : found;
  }

  private void need(HostPci pci, String function) {
    needs.add(
        new HostRequirement(
            DEVICES + function,
            Message.of(
                "start.pci-absent",
                "{key}: this node has no PCI device {address}: see 'lspci -D'",
                pci.key(),
                function)));
  }

  private void needIommu(HostPci pci, String function) {
    needs.add(
        new HostRequirement(
            DEVICES + function + "/iommu_group",
            Message.of(
                "start.no-iommu",
                "{key}: cannot pass through PCI device {address}: enable the IOMMU in the host's firmware and with the kernel parameter intel_iommu=on or amd_iommu=on",
                pci.key(),
                function)));
  }

  /** The bus and slot, with {@code %d} for the function. */
  private String place(HostPci pci, boolean several) {
    if (pci.properties().flag("pcie", false)) {
      if (!q35) {
        throw new InvalidInput(
            Message.of("option.pci.pcie", "{key}: pcie=1 needs the machine type q35", pci.key()));
      }
      int port = pci.index();
      if (line.isStandard()) {
        StandardSlots.additionalPort(port).ifPresent(line::placed);
      } else {
        line.pci(
            "pcie-root-port,id=port-%s,chassis=%d,slot=%d,multifunction=on"
                .formatted(pci.key(), port + 1, port + 1),
            PORT_SLOT + port / PORTS_A_SLOT,
            port % PORTS_A_SLOT);
      }
      return ",bus=port-" + pci.key() + ",addr=0x0.%d";
    }
    int slot;
    if (pci.properties().flag("legacy-igd", false)) {
      slot = GRAPHICS_SLOT;
    } else if (line.isStandard()) {
      return line.standardAddress(pci.key()).orElseThrow() + ".%d";
    } else if (taken < FREE_SLOTS.size()) {
      slot = FREE_SLOTS.get(taken++);
    } else {
      throw new InvalidInput(
          Message.of(
              "option.pci.too-many",
              "{key}: passing through more than {max} PCI devices requires machine type q35 and pcie=1",
              pci.key(),
              FREE_SLOTS.size()));
    }
    return ",bus=" + line.bus() + ",addr=0x" + Integer.toHexString(slot) + ".%d";
  }

  private String first(HostPci pci) {
    PropertyString given = pci.properties();
    StringBuilder text = new StringBuilder();
    if (given.flag("x-vga", false)) {
      text.append(",x-vga=on");
    }
    if (!given.flag("rombar", true)) {
      text.append(",rombar=0");
    }
    given
        .get("romfile")
        .ifPresent(name -> {
          if (!name.matches("[A-Za-z0-9][A-Za-z0-9._+-]*")) {
            throw new InvalidInput(
                Message.of(
                    "option.pci.romfile",
                    "{key}: romfile '{name}' is not a valid file name",
                    pci.key(),
                    Quoted.of(name)));
          }
          String path = ROMS + name;
          needs.add(
              new HostRequirement(
                  path,
                  Message.of(
                      "start.romfile-absent",
                      "{key}: romfile '{path}' does not exist on this node",
                      pci.key(),
                      path)));
          text.append(",romfile=").append(path);
        });
    for (String id : List.of("vendor-id", "device-id", "sub-vendor-id", "sub-device-id")) {
      given
          .get(id)
          .ifPresent(value -> {
            if (!value.matches("0x[0-9a-fA-F]{4}")) {
              throw new InvalidInput(
                  Message.of(
                      "option.pci.id",
                      "{key}: {property} '{value}' is not a valid ID, such as 0x10de",
                      pci.key(),
                      id,
                      Quoted.of(value)));
            }
            text.append(",x-pci-").append(id).append('=').append(value);
          });
    }
    int boot = bootOrder.indexOf(pci.key());
    return boot < 0 ? text.toString() : text.append(",bootindex=").append(100 + boot).toString();
  }
}
