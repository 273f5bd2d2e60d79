package org.quorate.offsite.source;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.blocks.changes.BackupSeries;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.MountPoint;
import org.quorate.guest.GuestConfig;
import org.quorate.migration.replication.source.ReplicatedDisks;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.DriveKeys;
import org.quorate.model.config.PropertyString;
import org.quorate.offsite.store.ReplicaIntake;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.usage.Reference;
import org.quorate.storage.usage.VolumeUsage;
import org.quorate.tree.replication.LocalDisks;
import org.quorate.vm.config.BootOrder;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;

/**
 * A guest as its recovery points have it. The configuration starts without what stays behind:
 * drives with {@code replicate=0} and unused disks are left out, and CD drives are empty.
 *
 * @param generation as {@link LocalDisks#generation}
 * @param inUse whether this node may be writing to its disks
 */
record SentGuest(
    GuestType type, String config, String generation, List<Disk> disks, boolean inUse) {
  /**
   * A replicated disk, with the option that names it.
   *
   * @param bytes the size of what is sent
   */
  record Disk(String key, Volume volume, long bytes) {
    /** Whether an image of its files is sent. */
    boolean isTree() {
      return volume.id().isSubvolume();
    }
  }

  /** Call with the guest's lock held. */
  static SentGuest read(RemoteSyncSource.Node node, VmId vmid, GuestConfig config, boolean inUse)
      throws IOException {
    requireSupported(vmid, config);
    SortedMap<String, Message> shared = sharedDisks(node.storages(), vmid, config);
    for (LocalDisks.Disk disk : replicated(config)) {
      if (shared.containsKey(disk.key())) { // a later sync must find what the other user writes
        node.storages().changeTracking().shared(vmid, disk.key(), VolumeId.parse(disk.volume()));
      }
    }
    refuseFirst(shared);
    LocalDisks all = LocalDisks.of(config.text(), _ -> false);
    List<Disk> disks = new ArrayList<>();
    for (LocalDisks.Disk disk : replicated(config)) {
      Volume volume = ReplicatedDisks.find(node.storages(), disk).orElseThrow();
      long bytes =
          volume.id().isSubvolume()
              ? node.image(vmid, volume).bytes()
              : DiskSize.inSectors(volume.size().bytes()).bytes();
      // A TPM state file is only as long as the data stored so far, but a device cannot grow.
      boolean tpm = Drive.of(disk.key(), disk.volume()).filter(Drive::isRawOnly).isPresent();
      disks.add(new Disk(disk.key(), volume, Math.max(bytes, tpm ? Drive.TPM_SIZE.bytes() : 0)));
    }
    return new SentGuest(config.type(), text(config), all.generation(), disks, inUse);
  }

  static List<LocalDisks.Disk> replicated(GuestConfig config) {
    return LocalDisks.of(config.text(), _ -> false).disks().stream()
        .filter(disk -> disk.use() == LocalDisks.Use.DRIVE)
        .toList();
  }

  /** Decides from the configurations alone, so also for another node's guest. */
  static void requireSupported(VmId vmid, GuestConfig config) {
    String guest = config.type().label(vmid);
    if (config.isTemplate()) {
      throw new Refused(
          Message.of(
              "remote.sync.template",
              "cannot replicate {guest} to a remote: it is a template. Restore a backup of it there",
              guest));
    }
    for (Map.Entry<String, PropertyString> drive : drives(config).entrySet()) {
      String key = drive.getKey();
      if (key.equals(MountPoint.ROOTFS) && isExcluded(drive.getValue())) {
        throw new Refused(
            Message.of(
                "remote.sync.root-excluded",
                "cannot replicate {guest} to a remote: it could not start there, because rootfs has replicate=0",
                guest));
      } else if (source(drive.getValue()).startsWith("/")
          && !isExcluded(drive.getValue())
          && !isCd(drive.getValue())) {
        throw new Refused(
            Message.of(
                "remote.sync.host-path",
                "cannot replicate {guest} to a remote: {key} is a device or directory of the host. Set replicate=0 for it",
                guest,
                key));
      }
    }
  }

  /** Each drive becomes a volume of its own there, so no two that are one may be written. */
  static void requireUnshared(Storages storages, VmId vmid, GuestConfig config) throws IOException {
    refuseFirst(sharedDisks(storages, vmid, config));
  }

  private static void refuseFirst(SortedMap<String, Message> refusals) {
    if (!refusals.isEmpty()) {
      throw new Refused(refusals.firstEntry().getValue());
    }
  }

  /** The refusal for each such drive. */
  private static SortedMap<String, Message> sharedDisks(
      Storages storages, VmId vmid, GuestConfig config) throws IOException {
    SortedMap<String, Message> refusals = new TreeMap<>();
    List<LocalDisks.Disk> disks = replicated(config);
    if (disks.isEmpty()) {
      return refusals;
    }
    VolumeUsage usage = storages.usage();
    SortedMap<String, PropertyString> drives = drives(config);
    for (LocalDisks.Disk disk : disks) {
      if (Objects.requireNonNull(drives.get(disk.key())).flag("ro", false)) {
        continue;
      }
      for (Reference other : usage.of(VolumeId.parse(disk.volume()))) {
        if (other.section().isEmpty()
            && !other.isMedium()
            && !DriveKeys.UNUSED.matcher(other.key()).matches()
            && !(other.guest().equals(vmid) && other.key().equals(disk.key()))) {
          refusals.putIfAbsent(
              disk.key(),
              Message.of(
                  "remote.sync.shared-disk",
                  "cannot replicate {guest} to a remote: {key} is also {other}, and each would get a copy of its own there. Set replicate=0 for it",
                  config.type().label(vmid),
                  disk.key(),
                  other.message()));
        }
      }
    }
    return refusals;
  }

  private static SortedMap<String, PropertyString> drives(GuestConfig config) {
    SortedMap<String, PropertyString> drives = new TreeMap<>();
    config
        .values()
        .forEach((key, value) -> {
          if (DriveKeys.DRIVE.matcher(key).matches() || MountPoint.isKey(key)) {
            drives.put(key, PropertyString.parse(value, "file"));
          }
        });
    return drives;
  }

  private static String source(PropertyString drive) {
    return drive.get("file").or(() -> drive.get("volume")).orElse("");
  }

  private static boolean isExcluded(PropertyString drive) {
    return !drive.flag("replicate", true);
  }

  private static boolean isCd(PropertyString drive) {
    return drive.get("media").filter("cdrom"::equals).isPresent();
  }

  private static String text(GuestConfig config) {
    SortedMap<String, String> values = new TreeMap<>(config.values());
    values
        .keySet()
        .removeIf(key ->
            key.equals("parent") || key.equals("lock") || DriveKeys.UNUSED.matcher(key).matches());
    Set<String> excluded = new HashSet<>();
    drives(config)
        .forEach((key, drive) -> {
          if (!isCd(drive) && isExcluded(drive)) {
            excluded.add(key);
          } else if (isCd(drive)
              && Drive.of(key, drive.toString()).filter(Drive::isSeed).isEmpty()) {
            values.put(key, "none,media=cdrom");
          }
        });
    values.keySet().removeAll(excluded);
    if (config instanceof ContainerConfig container) {
      return container.current().withValues(values).text();
    }
    BootOrder.remove(values, excluded);
    VmConfig vm = (VmConfig) config;
    return VmConfig.empty().withValues(values).withDescription(vm.description()).text();
  }

  List<ReplicaIntake.Disk> proposed() {
    return disks.stream()
        .map(disk ->
            new ReplicaIntake.Disk(
                disk.key(), BackupSeries.identity(generation, disk.key()), disk.bytes()))
        .toList();
  }

  /** Whether a proposal of that one holds for this one. */
  boolean matches(SentGuest other) {
    return config.equals(other.config)
        && inUse == other.inUse
        && proposed().equals(other.proposed());
  }
}
