package org.quorate.guest.qemu;

import java.util.List;
import java.util.Optional;
import org.quorate.guest.config.MachineType;
import org.quorate.model.InvalidInput;
import org.quorate.model.config.Flag;
import org.quorate.model.config.PropertyString;

/** What the option {@code machine} says beside the type. */
final class MachineFeatures {
  private final PropertyString parts;
  private final MachineType type;
  private final boolean kvm;

  MachineFeatures(Options options, MachineType type, boolean kvm) {
    parts = MachineType.parts(options.get("machine").orElse(""));
    this.type = type;
    this.kvm = kvm;
    if (isIommu("intel") && !type.q35()) {
      throw new InvalidInput("machine: viommu=intel needs the type q35");
    }
    if (parts.get("aw-bits").isPresent() && parts.get("viommu").isEmpty()) {
      throw new InvalidInput("machine: aw-bits needs viommu");
    }
  }

  /** What keeps this host's QEMU from building the type; empty when nothing does. */
  static Optional<Need> newerQemu(MachineType type, Host host) {
    List<Integer> wanted = type.version();
    QemuVersion here = host.version();
    boolean later =
        !wanted.isEmpty()
            && (wanted.get(0) > here.major()
                || wanted.get(0) == here.major() && wanted.get(1) > here.minor());
    return later
        ? Optional.of(
            new Need(
                "",
                "machine type '"
                    + type.type()
                    + "' came with a later QEMU than this node's "
                    + here
                    + ": use "
                    + (type.q35() ? "q35" : "pc")
                    + ", or a newer QEMU"))
        : Optional.empty();
  }

  private boolean isIommu(String kind) {
    return parts.get("viommu").filter(kind::equals).isPresent();
  }

  /** For the machine itself. */
  String machine() {
    return isIommu("intel") && kvm ? ",kernel-irqchip=split" : "";
  }

  void add(CommandLine line) {
    for (int state = 3; state <= 4; state++) {
      String chip = type.q35() ? "ICH9-LPC" : "PIIX4_PM";
      int sleep = state;
      parts
          .get("enable-s" + state)
          .ifPresent(
              on ->
                  line.add("-global", chip + ".disable_s" + sleep + "=" + (Flag.isOn(on) ? 0 : 1)));
    }
    String width = parts.get("aw-bits").map(bits -> ",aw-bits=" + bits).orElse("");
    if (isIommu("intel")) {
      line.before("intel-iommu,intremap=on,caching-mode=on" + width);
    } else if (isIommu("virtio")) {
      line.before("virtio-iommu-pci,id=iommu,bus=" + line.bus() + width);
    }
  }
}
