package org.quorate.vm.qemu;

import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.config.Flag;
import org.quorate.model.config.PropertyString;
import org.quorate.vm.config.MachineType;

/** The properties of the option {@code machine} other than the type. */
final class MachineFeatures {
  private final PropertyString parts;
  private final MachineType type;
  private final boolean kvm;

  MachineFeatures(Options options, MachineType type, boolean kvm) {
    parts = MachineType.parts(options.get("machine").orElse(""));
    this.type = type;
    this.kvm = kvm;
    if (isIommu("intel") && !type.q35()) {
      throw new InvalidInput(
          Message.of("option.machine.viommu", "machine: viommu=intel needs the type q35"));
    }
    if (parts.get("aw-bits").isPresent() && parts.get("viommu").isEmpty()) {
      throw new InvalidInput(Message.of("option.machine.aw-bits", "machine: aw-bits needs viommu"));
    }
  }

  private boolean isIommu(String kind) {
    return parts.get("viommu").filter(kind::equals).isPresent();
  }

  /** Whether KVM emulates the interval timer; with a split interrupt controller QEMU does. */
  boolean hasKernelTimer() {
    return kvm && !isIommu("intel");
  }

  /** The properties for {@code -machine}. */
  String machine() {
    return isIommu("intel") && kvm ? ",kernel-irqchip=split" : "";
  }

  void add(CommandLine line) {
    for (int state = 3; state <= 4; state++) {
      String chip = type.q35() ? "ICH9-LPC" : "PIIX4_PM";
      int sleep = state;
      parts
          .get("enable-s" + state)
          .ifPresent(on ->
              line.add("-global", chip + ".disable_s" + sleep + "=" + (Flag.isOn(on) ? 0 : 1)));
    }
    String width = parts.get("aw-bits").map(bits -> ",aw-bits=" + bits).orElse("");
    if (isIommu("intel")) {
      line.before("intel-iommu,intremap=on,caching-mode=on" + width);
    } else if (isIommu("virtio")) {
      String address = line.standardAddress("iommu").orElse(",bus=" + line.bus());
      line.before("virtio-iommu-pci,id=iommu" + address + width);
    }
  }
}
