package org.quorate.vm.volume;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;

/**
 * Volumes that a VM uses although their names have another VMID, such as the persistent volumes of
 * Kubernetes. The VM reads, writes and resizes them. It never frees, renames or replicates them,
 * and does not keep them as {@code unusedN}.
 */
public record BorrowedVolumes(NodeName node, VmConfigStore store, Storages storages) {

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
        .flatMap(option -> ConfiguredDisks.drive(option.getKey(), option.getValue()).stream())
        .filter(drive -> !drive.cdrom())
        .filter(drive -> drive.volume().filter(volume -> volume.isBorrowedBy(vmid)).isPresent())
        .toList();
  }

  /**
   * Refuses a volume that the VM must not borrow even with {@code shared=1}.
   *
   * @throws InvalidInput with the remedy
   */
  public void requireAttachable(Drive drive, VolumeId volume) throws IOException {
    VmId owner = volume.owner().orElseThrow();
    Optional<Message> why = refusal(drive, volume, owner);
    if (why.isPresent()) {
      throw new InvalidInput(
          Message.of(
              "drive.borrowed",
              "{key}: volume '{volume}' belongs to VMID {owner} and {problem}",
              drive.key(),
              volume,
              owner,
              why.get()));
    }
  }

  private Optional<Message> refusal(Drive drive, VolumeId volume, VmId owner) throws IOException {
    if (Drive.isSeedVolume(volume)) {
      return Optional.of(
          Message.of("drive.borrowed.cloudinit", "is its cloud-init drive: use STORAGE:cloudinit"));
    }
    if (drive.cdrom()) {
      return Optional.of(
          Message.of(
              "drive.borrowed.cdrom", "cannot be a CD: remove media=cdrom, or use an ISO image"));
    }
    if (volume.isBase()) {
      return Optional.of(
          Message.of(
              "drive.borrowed.base",
              "is a read-only base image: clone the template, or use STORAGE:0,import-from={volume}",
              volume));
    }
    NodeName home = store.everywhere().get(owner);
    if (home == null) {
      return Optional.empty();
    }
    if (!home.equals(node) && !storages.definition(volume.storage()).shared()) {
      return Optional.of(
          Message.of(
              "drive.borrowed.replica",
              "may be a replica, because that guest is on node '{node}': move the volume to a shared storage",
              home));
    }
    // An operation records the disks that it is filling only when it ends.
    return store
        .read(home, owner)
        .filter(config -> ConfiguredDisks.named(config).stream().noneMatch(volume::isSameAs))
        .flatMap((VmConfig config) -> config.get("lock"))
        .map(lock ->
            Message.of(
                "drive.borrowed.locked",
                "that VM is locked ({lock}): wait for the operation to end",
                lock));
  }
}
