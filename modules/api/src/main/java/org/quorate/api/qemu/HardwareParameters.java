package org.quorate.api.qemu;

import java.util.List;
import java.util.Set;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.model.Message;
import org.quorate.vm.qemu.DeviceTopology;
import org.quorate.vm.qemu.RunningHardware;

/** A running VM's hardware as the parameters of a call from a migration's source to its target. */
final class HardwareParameters {
  static final String MACHINE = "machine";

  private HardwareParameters() {}

  /** Adds the parameters that are left out when they have their usual values. */
  static Parameters.Builder details(Parameters.Builder parameters) {
    return parameters
        .optional("mtus", Type.text(512), "MTUs of the running network devices: net0=9000,net1=…")
        .optional(
            MigrationTargetMethods.EJECTED,
            Type.text(512),
            "CD-ROM drives whose image is ejected: ide2,sata1")
        .optional(
            "arrangement",
            Type.text(8192),
            "Device layout of the running VM: generation=2,dimms=512,scsihw1=pci.1/0x7.0");
  }

  static RunningHardware read(Call call) {
    return new RunningHardware(
        call.string(MACHINE),
        call.flag("kvm", false),
        call.optional("memory")
            .map(Long::parseLong)
            .orElseThrow(() ->
                ApiException.parameter(
                    "memory",
                    Message.of(
                        "migration.required-with-machine", "It is required with 'machine'."))),
        MigrationTargetMethods.mtus(call.optional("mtus").orElse("")),
        call.optional("arrangement").map(DeviceTopology::parse).orElse(DeviceTopology.FIRST),
        keys(call, MigrationTargetMethods.EJECTED));
  }

  /** The value of a parameter that lists drives. */
  static Set<String> keys(Call call, String parameter) {
    return call.optional(parameter)
        .map(keys -> Set.copyOf(List.of(keys.split(","))))
        .orElse(Set.of());
  }
}
