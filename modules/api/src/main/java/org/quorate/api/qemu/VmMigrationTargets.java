package org.quorate.api.qemu;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.guests.MigrationTargets;
import org.quorate.api.guests.MigrationTargets.MigrationReasons;
import org.quorate.vm.config.Drive;

/**
 * {@link MigrationTargets} with the keys that Proxmox VE uses for a VM, and what ties the VM to its
 * node.
 */
record VmMigrationTargets(
    boolean running,
    @JsonProperty("allowed_nodes") List<String> allowedNodes,
    @JsonProperty("not_allowed_nodes") Map<String, MigrationReasons> notAllowedNodes,
    @JsonProperty("unknown_nodes") @Nullable Map<String, MigrationReasons> unknownNodes,
    @JsonProperty("local_disks") List<LocalDrive> localDisks,
    @JsonProperty("local_resources") List<String> localResources,
    List<String> mappedResources,
    Map<String, String> mappedResourceInfo,
    boolean hasDbusVmstate) {
  /** The volume ID is empty for a host device. */
  record LocalDrive(String volid, String drivename, boolean cdrom) {}

  static VmMigrationTargets of(MigrationTargets targets, List<Drive> drives, List<String> devices) {
    List<LocalDrive> local =
        drives.stream()
            .map(drive ->
                new LocalDrive(
                    drive.volume().map(String::valueOf).orElse(""), drive.key(), drive.cdrom()))
            .toList();
    return new VmMigrationTargets(
        targets.running(),
        targets.allowedNodes(),
        targets.notAllowedNodes(),
        targets.unknownNodes(),
        local,
        devices,
        List.of(),
        Map.of(),
        false);
  }
}
