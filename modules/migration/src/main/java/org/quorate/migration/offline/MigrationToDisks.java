package org.quorate.migration.offline;

import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.volume.CurrentDisks;
import org.quorate.migration.MigrationOptions;
import org.quorate.migration.departure.SourceNode;
import org.quorate.migration.nodes.FoundVolume;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.DriveKeys;
import org.quorate.storage.DiskSize;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.VolumeProbe;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.snapshot.LostSnapshots;
import org.quorate.vm.volume.ConfiguredDisks;

/**
 * Lets a stopped guest whose node lacks some of its local disks go to the node that has them, as
 * after its configuration was moved without them. Local disks that are here are copied as usual.
 *
 * <p>A volume of the same name may hold old data. It is taken only if the target has recorded it
 * among the guest's {@link CurrentDisks}, and this node has not.
 */
record MigrationToDisks(SourceNode<VmConfig> node, CurrentDisks current) {
  /** A user is waiting, so a local storage that takes longer counts as having the disk. */
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** Block storages round a volume up, at most to an extent of LVM's default size. */
  private static final long ROUNDING_BYTES = 4 << 20;

  /**
   * Call with the guest's lock held.
   *
   * @return the options whose volumes are not copied; empty if this node has all of the guest's
   *     disks: then nothing was checked
   * @throws Refused if the target lacks one of the missing disks too, or has only a copy of it
   */
  Set<String> prepare(
      VmId vmid,
      VmConfig config,
      NodeName target,
      MigrationOptions options,
      boolean forHa,
      Progress progress)
      throws IOException, InterruptedException {
    Set<VolumeId> local = local(vmid, config);
    Set<VolumeId> absent = absent(local);
    List<Drive> away =
        Drive.in(config.values()).stream()
            .filter(drive -> drive.volume().filter(absent::contains).isPresent())
            .toList();
    List<Drive> disks = away.stream().filter(drive -> !drive.cdrom()).toList();
    if (disks.isEmpty()) {
      return Set.of();
    }
    if (forHa) {
      throw new Refused(
          Message.of(
              "migration.disk-absent-under-ha",
              "cannot migrate VM {vmid}: disk {key} ('{volume}') is not on node '{node}', and HA does not substitute a volume of the same name on another node. Mount its storage here, or run 'ha-manager set vm:{vmid} --state ignored' and migrate the VM to the node that has the disk",
              vmid,
              disks.getFirst().key(),
              disks.getFirst().volume().orElseThrow(),
              node.name()));
    }
    node.conditions().startup().await(target, progress);
    requireOnTarget(vmid, disks, target);
    List<String> taken = new ArrayList<>();
    for (Drive disk : disks) {
      taken.add(describe(disk, target, requireOriginal(vmid, disk, target)));
    }
    local.removeAll(absent);
    boolean copies = !local.stream().allMatch(Drive::isSeedVolume);
    VmConfig rest = without(config, copies ? absent : union(absent, local), !copies);
    if (copies && options.localDisks()) {
      node.conditions().requireCopiedDisks(vmid, rest, target, options.storages());
    } else {
      node.conditions().requireReachableDisks(vmid, rest, target);
    }
    taken.forEach(progress::line);

    if (copies) {
      return away.stream().map(Drive::key).collect(Collectors.toSet());
    }
    for (VolumeId seed : local) { // a failed start made it, and the next start makes it again
      node.storages().freeReplaced(seed, vmid);
    }
    return config.values().keySet();
  }

  private Set<VolumeId> local(VmId vmid, VmConfig config) throws IOException {
    StorageConfig storages = node.storages().config();
    Set<VolumeId> local = new HashSet<>(ConfiguredDisks.owned(vmid, LostSnapshots.without(config)));
    local.removeIf(volume -> storages.storage(volume.storage()).filter(s -> !s.shared()).isEmpty());
    return local;
  }

  /** Those that this node certainly lacks; a storage that is only down may well have its disks. */
  private Set<VolumeId> absent(Set<VolumeId> local) throws IOException, InterruptedException {
    StorageConfig storages = node.storages().config();
    Map<VolumeId, VolumeProbe.Access> asked = new HashMap<>();
    local.forEach(volume -> asked.put(volume, VolumeProbe.Access.READ));
    Set<VolumeId> absent = new HashSet<>();
    for (var probed : node.storages().probe().probeAfresh(asked, LIMIT).entrySet()) {
      var nodes = storages.storage(probed.getKey().storage()).orElseThrow().nodes();
      boolean notForThisNode = !nodes.isEmpty() && !nodes.contains(node.name());
      if (notForThisNode || probed.getValue().state() == VolumeProbe.State.MISSING) {
        absent.add(probed.getKey());
      }
    }
    return absent;
  }

  private void requireOnTarget(VmId vmid, List<Drive> disks, NodeName target) throws IOException {
    List<StartObstacle> obstacles = node.cluster().target(target).startObstacles(vmid);
    for (Drive disk : disks) {
      VolumeId volume = disk.volume().orElseThrow();
      for (StartObstacle obstacle : obstacles) {
        if (obstacle.concerns(volume)) {
          Message there =
              obstacle.kind() == StartObstacle.Kind.VOLUME
                  ? norOn(target)
                  : Message.of(
                      "migration.disk-blocked-on-target",
                      "and on node '{target}' {reason}",
                      target,
                      obstacle.message());
          throw new Refused(
              Message.of(
                  "migration.disk-absent",
                  "cannot migrate VM {vmid}: disk {key} ('{volume}') is not on node '{node}', {onTarget}. Migrate the VM to the node that has the disk, or detach it with 'qm set {vmid} --delete {key}'",
                  vmid,
                  disk.key(),
                  volume,
                  node.name(),
                  there));
        }
      }
    }
  }

  private FoundVolume requireOriginal(VmId vmid, Drive disk, NodeName target) throws IOException {
    VolumeId volume = disk.volume().orElseThrow();
    Function<Message, Refused> refusal =
        onTarget ->
            new Refused(
                Message.of(
                    "migration.original-not-found",
                    "cannot migrate VM {vmid}: disk {key} ('{volume}') is not on node '{node}', {onTarget}. Check that storage '{storage}' is mounted here, or migrate the VM to the node that has the disk",
                    vmid,
                    disk.key(),
                    volume,
                    node.name(),
                    onTarget,
                    volume.storage()));
    FoundVolume found =
        node.cluster()
            .target(target)
            .findVolume(vmid, volume)
            .orElseThrow(() -> refusal.apply(norOn(target)));
    if (found.copy().isPresent()) {
      throw refusal.apply(
          Message.of(
              "migration.target-has-copy",
              "and the volume of that name on node '{target}' is {copy}, which may hold old data",
              target,
              found.copy().get()));
    }
    if (current.contains(vmid, volume)) {
      throw refusal.apply(
          Message.of(
              "migration.disk-was-here",
              "but the VM has had it here, so the volume of that name on node '{target}' may hold old data",
              target));
    }
    Optional<DiskSize> size = disk.properties().get("size").map(DiskSize::parse);
    // The size of firmware state is nominal.
    boolean nominal = DriveKeys.FIRMWARE.matcher(disk.key()).matches();
    if (size.isPresent() && !nominal && !hasSize(volume, found, size.get())) {
      throw refusal.apply(
          Message.of(
              "migration.target-size-differs",
              "and the volume of that name on node '{target}' has size {size} instead of {expected}",
              target,
              found.size(),
              size.get()));
    }
    return found;
  }

  private boolean hasSize(VolumeId volume, FoundVolume found, DiskSize size) throws IOException {
    boolean file = storage(volume).isDirectory();
    long excess = found.size().bytes() - size.bytes();
    return excess == 0 || (!file && excess > 0 && excess < ROUNDING_BYTES);
  }

  private static String describe(Drive disk, NodeName target, FoundVolume found) {
    return ("%s: '%s' exists only on target node '%s', so nothing is copied. The VM will"
            + " use that volume (size %s, last change %s)")
        .formatted(
            disk.key(),
            disk.volume().orElseThrow(),
            target,
            found.size(),
            found
                .changed()
                .map(time -> time.truncatedTo(ChronoUnit.SECONDS).toString())
                .orElse("not recorded by its storage"));
  }

  private StorageDefinition storage(VolumeId volume) throws IOException {
    return node.storages().config().storage(volume.storage()).orElseThrow();
  }

  private static Set<VolumeId> union(Set<VolumeId> one, Set<VolumeId> other) {
    return Stream.concat(one.stream(), other.stream()).collect(Collectors.toSet());
  }

  /** What is left to check when these volumes need no transport, nor the snapshots in them. */
  private static VmConfig without(VmConfig config, Set<VolumeId> volumes, boolean snapshots) {
    VmConfig rest = config;
    for (Map.Entry<String, String> option : config.values().entrySet()) {
      if (ConfiguredDisks.volumeOf(option.getValue()).filter(volumes::contains).isPresent()) {
        rest = rest.without(option.getKey());
      }
    }
    for (String name : snapshots ? config.snapshots() : List.<String>of()) {
      rest = rest.withoutSnapshot(name);
    }
    return rest;
  }

  private static Message norOn(NodeName target) {
    return Message.of("migration.disk-absent-on-target", "nor on node '{target}'", target);
  }
}
