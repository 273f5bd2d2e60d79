package org.quorate.container.disks;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.ContainerOption;
import org.quorate.container.config.MountPoint;
import org.quorate.container.edit.LxcVolumes;
import org.quorate.container.volume.ContainerMounts;
import org.quorate.guest.config.PendingChanges;
import org.quorate.guest.disk.DriveSlot;
import org.quorate.guest.disk.ReassignmentRecord;
import org.quorate.guest.disk.VolumeHandover;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;

/** Gives a volume to another container of this node. */
public final class ContainerReassignment extends VolumeHandover<ContainerConfig> {
  private final ContainerMounts mounts;

  public ContainerReassignment(LxcVolumes node) {
    super(ReassignmentRecord.CONTAINER_KIND, node);
    mounts = node.mounts();
  }

  @Override
  protected VolumeId givable(
      DriveSlot from, ContainerConfig giver, DriveSlot to, ContainerConfig taker, Progress progress)
      throws IOException {
    VolumeId id = VolumeOptions.volume(from.vmid(), giver, from.key());
    if (from.key().equals(MountPoint.ROOTFS)) {
      throw new InvalidInput(
          Message.of(
              "ct.reassign.rootfs",
              "CT {vmid} cannot exist without its rootfs: clone the container instead",
              from.vmid()));
    }
    boolean unused = isUnused(to.key());
    if (ContainerOption.of(to.key()).isEmpty() || !(unused || to.key().startsWith("mp"))) {
      throw new InvalidInput(
          Message.of(
              "ct.reassign.key",
              "{key} cannot be reassigned as '{target}': specify a key such as mp1 or unused0",
              from.key(),
              Quoted.of(to.key())));
    }
    if (!unused && isUnused(from.key())) {
      throw new InvalidInput(
          Message.of(
              "ct.reassign.no-path",
              "{key} has no path: reassign it as unusedN, then mount it with 'pct set'",
              from.key()));
    }
    if (!unused) {
      requireFreePath(VolumeOptions.mountPoint(from.vmid(), giver, from.key()), to.vmid(), taker);
    }
    mounts.requireUnmounted(id, true);
    if (!giver.idMap().equals(taker.idMap())) {
      progress.warn(
          "CT %s and CT %s have different ID maps: the files keep their owners on disk"
              .formatted(from.vmid(), to.vmid()));
    }
    return id;
  }

  private static void requireFreePath(MountPoint given, VmId vmid, ContainerConfig taker) {
    for (Map<String, String> values : List.of(taker.values(), taker.pending().values())) {
      values.forEach((key, value) -> {
        if (MountPoint.of(key, value).map(MountPoint::path).equals(Optional.of(given.path()))) {
          throw new Refused(
              Message.of(
                  "ct.reassign.same-path",
                  "{key} of CT {vmid} already has the path '{path}': change it, or reassign {source} as unusedN",
                  key,
                  vmid,
                  given.path(),
                  given.key()));
        }
      });
    }
  }

  @Override
  protected ContainerConfig with(ContainerConfig config, String key, String before, Volume given) {
    return isUnused(key)
        ? config.with(key, given.id().toString())
        : config.with(MountPoint.parse(key, before).allocated(given.id(), given.size()));
  }

  @Override
  protected ContainerConfig without(ContainerConfig config, String key) {
    return config.without(key);
  }

  @Override
  protected PendingChanges pending(ContainerConfig config) {
    return config.pending();
  }
}
