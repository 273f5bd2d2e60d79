package org.quorate.guest.volume;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/**
 * Volumes that a VM uses although their names have another VMID, such as the persistent volumes of
 * Kubernetes. The VM reads, writes and resizes them. It never frees, renames or replicates them,
 * and does not keep them as {@code unusedN}.
 */
public record BorrowedVolumes(NodeName node, VmConfigStore store, Storages storages) {
  /** Whether the volume has an owner, and that is not this guest. */
  public static boolean isBorrowed(VmId vmid, VolumeId volume) {
    return volume.owner().filter(owner -> !owner.equals(vmid)).isPresent();
  }

  /** The borrowed volumes of the disks among these options. */
  public static Set<VolumeId> in(VmId vmid, SortedMap<String, String> values) {
    Set<VolumeId> volumes = new TreeSet<>();
    drives(vmid, values).forEach(drive -> volumes.add(drive.volume().orElseThrow()));
    return volumes;
  }

  /** The borrowed disks with {@code backup=0}: their data is no part of the VM's state. */
  public static List<Drive> independent(VmId vmid, SortedMap<String, String> values) {
    return drives(vmid, values).stream()
        .filter(drive -> !drive.properties().flag("backup", true))
        .toList();
  }

  private static List<Drive> drives(VmId vmid, SortedMap<String, String> values) {
    return values.entrySet().stream()
        .flatMap(option -> GuestDisks.drive(option.getKey(), option.getValue()).stream())
        .filter(drive -> !drive.cdrom())
        .filter(drive -> drive.volume().filter(volume -> isBorrowed(vmid, volume)).isPresent())
        .toList();
  }

  /**
   * Refuses a volume that the VM must not borrow even with {@code shared=1}.
   *
   * @throws InvalidInput with the remedy
   */
  public void requireAttachable(Drive drive, VolumeId volume) throws IOException {
    VmId owner = volume.owner().orElseThrow();
    Optional<String> why = refusal(drive, volume, owner);
    if (why.isPresent()) {
      throw new InvalidInput(
          "%s: volume '%s' belongs to VMID %s and %s"
              .formatted(drive.key(), volume, owner, why.get()));
    }
  }

  private Optional<String> refusal(Drive drive, VolumeId volume, VmId owner) throws IOException {
    if (Drive.isSeedVolume(volume)) {
      return Optional.of("is its cloud-init drive: use STORAGE:cloudinit");
    }
    if (drive.cdrom()) {
      return Optional.of("cannot be a CD: remove media=cdrom, or use an ISO image");
    }
    if (volume.isBase()) {
      return Optional.of(
          "is a read-only base image: clone the template, or use STORAGE:0,import-from=" + volume);
    }
    NodeName home = store.everywhere().get(owner);
    if (home == null) {
      return Optional.empty();
    }
    if (!home.equals(node) && !storages.definition(volume.storage()).shared()) {
      return Optional.of(
          "may be a replica, because that guest is on node '%s': move the volume to a shared storage"
              .formatted(home));
    }
    // An operation records the disks that it is filling only when it ends.
    return store
        .read(home, owner)
        .filter(config -> GuestDisks.named(config).stream().noneMatch(volume::isSameAs))
        .flatMap((VmConfig config) -> config.get("lock"))
        .map(lock -> "that VM is locked (" + lock + "): wait for the operation to end");
  }
}
