package org.quorate.vm.qemu;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.vm.config.Cpu;
import org.quorate.vm.config.CreationVersion;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.MachineType;

/** What a host's QEMU, kernel and processor cannot give a guest, known without starting it. */
record HostLimits(VmId vmid, Options options, Host host) {
  private static final String CPU_DEVICE = "-x86_64-cpu";

  /** Why a guest that wants KVM is not started; empty if it has KVM or may be emulated. */
  Optional<Message> accelerator() {
    if (!options.flag("kvm", true) || host.kvm() || host.features().emulationAllowed()) {
      return Optional.empty();
    }
    return Optional.of(
        Message.of(
            "start.no-kvm",
            "KVM is not available on this node ({cause} enable virtualization in the firmware. To emulate the CPU, which is slow, use 'qm set {vmid} --kvm 0', or set {variable}=1 in /etc/default/quorate-api and restart quorate-api",
            (host.processor().virtualizes()
                ? Message.of(
                    "start.no-kvm.module",
                    "/dev/kvm cannot be opened): load the module kvm_intel or kvm_amd, or")
                : Message.of("start.no-kvm.cpu", "its CPU shows neither vmx nor svm):")),
            vmid,
            HostFeatures.ALLOW_EMULATION));
  }

  /** The other limits, as needs that the host cannot meet. */
  List<HostRequirement> needs(MachineType machine, boolean kvm, boolean arriving) {
    List<Message> unmet = new ArrayList<>();
    machine(machine, arriving).ifPresent(unmet::add);
    if (options.get(ForcedCpu.KEY).isEmpty()) {
      options.get("cpu").map(Cpu::parse).flatMap(cpu -> cpu(cpu, kvm)).ifPresent(unmet::add);
    }
    if (!host.features().ioUring()) {
      wantingIoUring()
          .forEach(key ->
              unmet.add(
                  Message.of(
                      "start.no-io-uring",
                      "{key}: io_uring is not available on this node: remove aio=io_uring",
                      key)));
    }
    return unmet.stream().map(reason -> new HostRequirement("", reason)).toList();
  }

  /**
   * With io_uring, QEMU 7.2 never completes a read that ends beyond the end of an image file if the
   * kernel answers it immediately. QEMU 10.0 does; the versions between them are untested.
   */
  boolean usesIoUring() {
    return host.features().ioUring() && !host.version().isBefore(10, 0);
  }

  /** A warning for each disk whose {@code aio=io_uring} is replaced. */
  List<String> ioUringWarnings() {
    if (!host.features().ioUring() || usesIoUring()) {
      return List.of();
    }
    String warning =
        ": aio=io_uring has no effect before QEMU 10.0, because it can hang QEMU 7.2: the disk"
            + " uses aio=threads";
    return wantingIoUring().stream().map(key -> key + warning).toList();
  }

  private List<String> wantingIoUring() {
    return Drive.seen(options.values()).stream()
        .filter(drive -> !drive.isEmpty())
        .filter(drive -> drive.properties().get("aio").filter("io_uring"::equals).isPresent())
        .map(Drive::key)
        .toList();
  }

  /** The series of QEMU that the guest was created with, unless this host's is older. */
  Optional<String> creationSeries() {
    return CreationVersion.of(options.values())
        .filter(created -> !host.version().isBefore(created.major(), created.minor()))
        .map(CreationVersion::series);
  }

  private Optional<Message> machine(MachineType type, boolean arriving) {
    List<Integer> wanted = type.version();
    QemuVersion here = host.version();
    if (wanted.isEmpty()) {
      return Optional.empty();
    }
    String newest = new MachineType(type.q35() ? "q35" : "pc").explicit(here.machine());
    Message remedy =
        Message.of(
            "start.machine.change",
            ": use 'qm set {vmid} --machine {newest}'{restart} (Windows may then detect new network devices and disks)",
            vmid,
            newest,
            arriving ? Message.of("start.machine.restart", " and restart the VM") : "");

    if (here.isBefore(wanted.get(0), wanted.get(1))) {
      return Optional.of(
          Message.of(
              "start.machine.newer",
              "machine type '{type}' is newer than this node's QEMU {version}{remedy}, or upgrade QEMU",
              type.type(),
              here,
              remedy));
    }
    return lacks(type.type(), newest)
        ? Optional.of(
            Message.of(
                "start.machine.unsupported",
                "machine type '{type}' is not supported by this node's QEMU {version}{remedy}",
                type.type(),
                here,
                remedy))
        : Optional.empty();
  }

  private Optional<Message> cpu(Cpu cpu, boolean kvm) {
    String model = cpu.forQemu().model();
    if (!model.equals("host") && lacks(model + CPU_DEVICE, "qemu64" + CPU_DEVICE)) {
      return Optional.of(
          Message.of(
              "start.cpu-model",
              "cpu: this node's QEMU {version} has no model '{model}': choose one of 'pvesh get /nodes/localhost/capabilities/qemu/cpu'",
              host.version(),
              model));
    }
    // An option that removes flags may well fit: QEMU decides that.
    if (!kvm || cpu.flags().stream().anyMatch(flag -> flag.startsWith("-"))) {
      return Optional.empty();
    }
    SortedSet<String> missing = CpuBaseline.missing(cpu.model(), host.processor().flags());
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "start.cpu-features",
                "cpu: this node's CPU lacks {missing}, which CPU type '{model}' requires: see 'quorate cpu-baseline'",
                missing,
                cpu.model()));
  }

  /**
   * @param usual a name of the same kind that every QEMU has; without it the list is not known
   */
  private boolean lacks(String name, String usual) {
    return host.parts().contains(usual) && !host.parts().contains(name);
  }
}
