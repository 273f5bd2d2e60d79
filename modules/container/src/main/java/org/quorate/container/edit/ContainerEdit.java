package org.quorate.container.edit;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.ContainerNet;
import org.quorate.container.config.ContainerOption;
import org.quorate.container.config.MountPoint;
import org.quorate.container.files.ContainerStore;
import org.quorate.container.volume.ContainerVolumes;
import org.quorate.guest.config.MacAddress;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.guest.volume.VolumeRecorder;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/**
 * Converts user input to stored options: validates values, allocates volumes and generates MAC
 * addresses.
 */
public record ContainerEdit(
    GuestSettings settings, ContainerStore store, Storages storages, ContainerVolumes volumes) {
  private static final SecureRandom RANDOM = new SecureRandom();

  /**
   * The values in their stored form, with volumes not yet allocated. An empty value removes its
   * option.
   *
   * @throws InvalidInput if one is invalid; nothing was changed
   */
  public SortedMap<String, String> checked(VmId vmid, Map<String, String> given)
      throws IOException {
    SortedMap<String, String> values = new TreeMap<>();
    given.forEach((key, value) -> values.put(key, ContainerOption.normal(key, value)));
    for (MountPoint mount : MountPoint.in(values)) {
      Optional<MountPoint.NewVolume> fresh = mount.newVolume();
      if (fresh.isPresent()) {
        var unused = storages.containerFormat(fresh.get().storage(), fresh.get().size());
      }
    }
    for (Map.Entry<String, VolumeId> named : ContainerConfig.volumesIn(values).entrySet()) {
      check(vmid, named.getKey(), named.getValue());
    }
    return values;
  }

  private void check(VmId vmid, String key, VolumeId volume) throws IOException {
    if (volume.owner().isEmpty() || DirectoryLayout.format(volume) == DiskFormat.QCOW2) {
      throw new InvalidInput(
          Message.of(
              "ct.volume.format",
              "{key}: '{volume}' cannot be a container's volume: use a raw image or a subvolume, or STORAGE:SIZE for a new one",
              key,
              volume));
    }
    if (!volume.owner().get().equals(vmid)) {
      throw new InvalidInput(
          Message.of(
              "ct.volume.other-owner",
              "{key}: volume '{volume}' belongs to guest {owner}: reassign it with 'pct move-volume --target-vmid'",
              key,
              volume,
              volume.owner().get()));
    }
    boolean known =
        store.read(vmid).filter(config -> config.volumes().contains(volume)).isPresent();
    if (!known) {
      storages.requireContainers(volume.storage());
      storages.reservations().requireIdle(volume);
    }
    if (storages.find(volume).isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "ct.volume.missing",
              "{key}: volume '{volume}' does not exist: use STORAGE:SIZE to allocate a new volume",
              key,
              volume));
    }
    if (!known) {
      storages.requireRealBase(volume);
    }
  }

  /**
   * Allocates and formats the new volumes among checked values, and adds the sizes of existing ones
   * and missing MAC addresses.
   *
   * @param config has the ID map, and the interfaces whose addresses are kept
   * @param recorder receives each volume before it is allocated
   */
  public SortedMap<String, String> withAllocations(
      VmId vmid,
      ContainerConfig config,
      Map<String, String> values,
      VolumeRecorder recorder,
      Progress progress)
      throws IOException, InterruptedException {
    SortedMap<String, String> complete = new TreeMap<>(values);
    Map<String, String> present = new TreeMap<>(config.values());
    present.putAll(config.pending().values());
    for (MountPoint asked : MountPoint.in(values)) {
      MountPoint mount = asked.withBackupDefault(present);
      if (mount.kind() == MountPoint.Kind.NEW) {
        MountPoint made = volumes.allocate(vmid, mount, config.idMap(), recorder, progress);
        complete.put(mount.key(), ContainerOption.normal(mount.key(), made.toString()));
        if (mount
            .size()
            .filter(given -> !given.equals(mount.newVolume().orElseThrow().size()))
            .isPresent()) {
          progress.line(
              "%s: 'size' has no effect on a new volume: its size in GiB is the number in '%s'"
                  .formatted(mount.key(), mount.source()));
        }
      } else if (mount.kind() == MountPoint.Kind.VOLUME) {
        complete.put(
            mount.key(),
            ContainerOption.normal(mount.key(), sized(vmid, mount, progress).toString()));
      }
    }
    for (ContainerNet net : ContainerNet.in(values)) {
      if (net.mac().isEmpty()) {
        MacAddress mac = formerMac(config, net.key()).orElseGet(this::newMac);
        complete.put(net.key(), net.with(mac).toString());
      }
    }
    return complete;
  }

  /** An address with the cluster's prefix. */
  public MacAddress newMac() {
    return MacAddress.of(settings.macPrefix(), RANDOM.nextInt(1 << 24));
  }

  private MountPoint sized(VmId vmid, MountPoint mount, Progress progress) throws IOException {
    Optional<DiskSize> real = storages.find(mount.volume().orElseThrow()).map(Volume::size);
    if (real.isPresent() && mount.size().filter(given -> !given.equals(real.get())).isPresent()) {
      progress.line(
          "%s: 'size' has no effect on an existing volume: enlarge it with '%s %s SIZE'"
              .formatted(mount.key(), GuestType.CONTAINER.command("resize", vmid), mount.key()));
    }
    return real.map(mount::withSize).orElse(mount);
  }

  /** A new address would cost the container its DHCP lease, and the change its hotplug. */
  private static Optional<MacAddress> formerMac(ContainerConfig config, String key) {
    try {
      return Optional.ofNullable(config.pending().values().get(key))
          .or(() -> config.get(key))
          .flatMap(value -> ContainerNet.parse(key, value).mac());
    } catch (InvalidInput replacedAnyway) {
      return Optional.empty();
    }
  }
}
