package org.quorate.guest.lxc.disks;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.disk.Reassignment.DriveSlot;
import org.quorate.guest.disk.ReassignmentRecord;
import org.quorate.guest.disk.VolumeHandover;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.lxc.config.ContainerOption;
import org.quorate.guest.lxc.config.MountPoint;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.guest.volume.Protection;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;

/** Gives a volume to another container of this node. */
public final class ContainerReassignment extends VolumeHandover<ContainerConfig> {
  private final DiskContext node;

  public ContainerReassignment(
      DiskContext node, GuestLocks locks, Journal journal, Cluster cluster) {
    super(
        ReassignmentRecord.CONTAINER_KIND, node.store(), node.storages(), locks, journal, cluster);
    this.node = node;
  }

  /**
   * @param to a free {@code mpN} or {@code unusedN}
   */
  public void give(DriveSlot from, DriveSlot to, Progress progress)
      throws IOException, InterruptedException {
    if (from.vmid().equals(to.vmid())) {
      throw new InvalidInput(
          "CT " + to.vmid() + " already owns the volume: specify another container");
    }
    boolean ordered = from.vmid().value() < to.vmid().value();
    try (GuestLocks.Held first = node.locker().lock(ordered ? from.vmid() : to.vmid());
        GuestLocks.Held second = node.locker().lock(ordered ? to.vmid() : from.vmid())) {
      ContainerConfig giver = read(from);
      ContainerConfig taker = read(to);
      VolumeId id = DiskContext.volume(from.vmid(), giver, from.key());
      ContainerConfig without = giver.without(from.key());
      requireGivable(from, giver, without, id);
      requirePlace(from, to, taker);
      if (!ContainerConfig.isUnusedKey(to.key())) {
        requireFreePath(DiskContext.mountPoint(from.vmid(), giver, from.key()), to.vmid(), taker);
      }
      if (!giver.idMap().equals(taker.idMap())) {
        progress.warn(
            "CT %s and CT %s have different ID maps: the files keep their owners on disk"
                .formatted(from.vmid(), to.vmid()));
      }
      // Fails now if the option would be invalid.
      var unused =
          with(taker, to.key(), giver.get(from.key()).orElseThrow(), node.volumes().existing(id));
      node.mounts().requireUnmounted(id, true);
      handOver(from, giver, without, to, taker, id, progress);
    }
  }

  private ContainerConfig read(DriveSlot slot) throws IOException {
    ContainerConfig config = node.unlocked(slot.vmid(), slot.digest());
    if (!ContainerConfig.isUnusedKey(slot.key())) {
      node.requireStopped(slot.vmid(), "reassign " + Quoted.of(slot.key()));
    }
    return config;
  }

  private static void requireGivable(
      DriveSlot from, ContainerConfig giver, ContainerConfig without, VolumeId id) {
    if (from.key().equals(MountPoint.ROOTFS)) {
      throw new InvalidInput(
          "CT " + from.vmid() + " cannot exist without its rootfs: clone the container instead");
    }
    if (!id.owner().equals(Optional.of(from.vmid()))) {
      throw new InvalidInput("'" + id + "' is not owned by CT " + from.vmid());
    }
    if (id.isBase()) {
      throw new Refused(
          "'" + id + "' is a template's base volume and cannot be reassigned: clone the template");
    }
    Protection.requireOff(from.vmid(), giver, "reassign its volume '" + id + "'");
    if (without.volumes().stream().anyMatch(id::isSameAs)) {
      throw new Refused("'" + id + "' is used by snapshots or other options of CT " + from.vmid());
    }
  }

  private static void requirePlace(DriveSlot from, DriveSlot to, ContainerConfig taker) {
    boolean unused = ContainerConfig.isUnusedKey(to.key());
    if (ContainerOption.of(to.key()).isEmpty() || !(unused || to.key().startsWith("mp"))) {
      throw new InvalidInput(
          "%s cannot be reassigned as '%s': specify a key such as mp1 or unused0"
              .formatted(from.key(), Quoted.of(to.key())));
    }
    if (!unused && ContainerConfig.isUnusedKey(from.key())) {
      throw new InvalidInput(
          from.key() + " has no path: reassign it as unusedN, then mount it with 'pct set'");
    }
    if (taker.get(to.key()).isPresent() || taker.pending().concerns(to.key())) {
      throw new Refused(
          "CT %s already has a volume '%s': specify another key with --target-volume"
              .formatted(to.vmid(), to.key()));
    }
    if (taker.isTemplate()) {
      throw new Refused("CT " + to.vmid() + " is a template, so its volumes cannot be changed");
    }
  }

  private static void requireFreePath(MountPoint given, VmId vmid, ContainerConfig taker) {
    for (Map<String, String> values : List.of(taker.values(), taker.pending().values())) {
      values.forEach(
          (key, value) -> {
            if (MountPoint.of(key, value).map(MountPoint::path).equals(Optional.of(given.path()))) {
              throw new Refused(
                  "%s of CT %s already has the path '%s': change it, or reassign %s as unusedN"
                      .formatted(key, vmid, given.path(), given.key()));
            }
          });
    }
  }

  @Override
  protected ContainerConfig with(ContainerConfig config, String key, String before, Volume given) {
    return ContainerConfig.isUnusedKey(key)
        ? config.with(key, given.id().toString())
        : config.with(MountPoint.parse(key, before).allocated(given.id(), given.size()));
  }

  @Override
  protected ContainerConfig withUnused(ContainerConfig config, VolumeId volume) {
    return config.withUnused(volume);
  }

  @Override
  protected Collection<VolumeId> named(ContainerConfig config) {
    return config.volumes();
  }

  @Override
  protected Optional<VolumeId> volumeOf(String value) {
    return MountPoint.volumeIn(value);
  }

  @Override
  protected boolean isRunning(VmId vmid) throws IOException {
    return node.processes().isRunning(vmid);
  }
}
