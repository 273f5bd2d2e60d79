package org.quorate.vm.volume;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.usage.Reference;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;

/**
 * Detects disks that two guests would write to, which only a cluster file system survives. The
 * names of LUNs and host devices do not identify an owner, and no image lock protects them. A disk
 * with {@code shared=1} is shared on purpose.
 */
public final class SharedDiskCheck {
  private final GuestSettings settings;
  private final VmConfigStore store;
  private final Storages storages;

  public SharedDiskCheck(GuestSettings settings, VmConfigStore store, Storages storages) {
    this.settings = settings;
    this.store = store;
    this.storages = storages;
  }

  /** A message for each disk of the guest that another guest also uses. */
  public List<String> of(VmId vmid, VmConfig config) throws IOException {
    List<String> shared = new ArrayList<>();
    for (Drive drive : Drive.seen(config.values())) {
      other(vmid, drive)
          .ifPresent(other ->
              shared.add(
                  drive.key()
                      + ": VM "
                      + other
                      + " also uses this disk, and concurrent writes can corrupt it. If the guests"
                      + " coordinate their access, set shared=1"));
    }
    return shared;
  }

  /** The same check for a disk being added; a disk that the guest already has may be changed. */
  public Optional<VmId> otherThanOfNew(VmId vmid, Optional<VmConfig> before, Drive drive)
      throws IOException {
    if (isAttached(before, drive)) {
      return Optional.empty();
    }
    Optional<VolumeId> owned = drive.volume().filter(volume -> volume.owner().isPresent());
    if (owned.isEmpty()) {
      return other(vmid, drive);
    }
    // Linked clones refer to a base, but do not write to it.
    if (drive.cdrom() || owned.get().isBase() || drive.properties().flag("shared", false)) {
      return Optional.empty();
    }
    // An unused disk, a pending change, a snapshot and a container count too, under any alias.
    return storages
        .usage()
        .first(owned.get(), reference -> reference.guest().equals(vmid))
        .map(Reference::guest);
  }

  /** Whether the guest has the drive's disk attached, under any key. */
  public static boolean isAttached(Optional<VmConfig> config, Drive drive) {
    return config.isPresent() && names(config.get(), drive);
  }

  /** Another guest that has the disk. */
  Optional<VmId> other(VmId vmid, Drive drive) throws IOException {
    boolean own = drive.volume().flatMap(volume -> volume.owner()).filter(vmid::equals).isPresent();
    boolean fresh = drive.volume().isEmpty() && drive.device().isEmpty();
    if (own || fresh || drive.cdrom() || drive.properties().flag("shared", false)) {
      return Optional.empty();
    }
    for (Map.Entry<VmId, NodeName> guest : store.everywhere().entrySet()) {
      if (!guest.getKey().equals(vmid)) {
        Optional<VmConfig> config = store.read(guest.getValue(), guest.getKey());
        boolean near = guest.getValue().equals(settings.node()) || isSameOnAllNodes(drive);
        if (near && config.isPresent() && names(config.get(), drive)) {
          return Optional.of(guest.getKey());
        }
      }
    }
    return Optional.empty();
  }

  /** {@code /dev/sdb} is a different disk on each node; a path with a serial number is not. */
  private boolean isSameOnAllNodes(Drive drive) throws IOException {
    return drive.volume().isPresent()
        ? storages
            .config()
            .storage(drive.volume().get().storage())
            .filter(storage -> storage.shared())
            .isPresent()
        : drive.device().filter(device -> device.startsWith("/dev/disk/by-id/")).isPresent();
  }

  private static boolean names(VmConfig config, Drive wanted) {
    return config.values().entrySet().stream()
        .flatMap(entry -> ConfiguredDisks.drive(entry.getKey(), entry.getValue()).stream())
        .filter(drive -> !drive.cdrom())
        .anyMatch(drive ->
            drive.volume().equals(wanted.volume()) && drive.device().equals(wanted.device()));
  }
}
