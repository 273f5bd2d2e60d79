package org.quorate.guest;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.migration.Terms;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.guest.start.StartObstacle;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.VolumeProbe;

/**
 * Moves a stopped guest whose node lacks some of its local disks to the node that has them, as
 * after its configuration was moved without them. Local disks that are here are copied as usual.
 */
record MoveToDisks(Workplace at, MigrationConditions conditions, Cluster cluster) {
  /** A person waits, and a local storage that takes longer counts as having the disk. */
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /**
   * Call with the guest's lock held.
   *
   * @return false if this node has all of the guest's disks: then nothing was done
   * @throws Refused if the target lacks one of the missing disks too
   */
  boolean run(VmId vmid, VmConfig config, NodeName target, Terms terms, Progress progress)
      throws IOException, InterruptedException {
    Set<VolumeId> local = local(vmid, config);
    Set<VolumeId> absent = absent(local);
    List<Drive> away =
        Drive.in(config.values()).stream()
            .filter(drive -> drive.volume().filter(absent::contains).isPresent())
            .toList();
    List<Drive> disks = away.stream().filter(drive -> !drive.cdrom()).toList();
    if (disks.isEmpty() || conditions.syncsReplica(vmid, config, target)) {
      return false;
    }
    requireOnTarget(vmid, disks, target);
    local.removeAll(absent);
    boolean copies = !local.stream().allMatch(Drive::isSeedVolume);
    VmConfig rest = without(config, copies ? absent : union(absent, local), !copies);
    if (copies && terms.localDisks()) {
      conditions.requireCopiedDisks(vmid, rest, target, terms.storages());
    } else {
      conditions.requireReachableDisks(vmid, rest, target);
    }
    for (Drive disk : disks) {
      progress.line(
          "%s: '%s' is on node '%s' and not on this one: it is not copied"
              .formatted(disk.key(), disk.volume().orElseThrow(), target));
    }
    if (copies) {
      Set<String> keys = away.stream().map(Drive::key).collect(Collectors.toSet());
      new StoppedCopy(at, cluster, new CopiedDisks(at, terms.storages(), keys), terms)
          .run(vmid, config, target, progress);
    } else {
      for (VolumeId seed : local) { // a failed start made it, and the next start makes it again
        at.storages().freeReplaced(seed, vmid);
      }
      at.store().handOver(vmid, target);
      at.tidy(vmid);
    }
    return true;
  }

  private Set<VolumeId> local(VmId vmid, VmConfig config) throws IOException {
    StorageConfig storages = at.storages().config();
    Set<VolumeId> local = new HashSet<>(GuestDisks.owned(vmid, LostSnapshots.without(config)));
    local.removeIf(volume -> storages.storage(volume.storage()).filter(s -> !s.shared()).isEmpty());
    return local;
  }

  /** Those that this node certainly lacks; a storage that is only down may well have its disks. */
  private Set<VolumeId> absent(Set<VolumeId> local) throws IOException, InterruptedException {
    StorageConfig storages = at.storages().config();
    Map<VolumeId, VolumeProbe.Access> asked = new HashMap<>();
    local.forEach(volume -> asked.put(volume, VolumeProbe.Access.READ));
    Set<VolumeId> absent = new HashSet<>();
    for (var probed : at.storages().probe().probeAfresh(asked, LIMIT).entrySet()) {
      var nodes = storages.storage(probed.getKey().storage()).orElseThrow().nodes();
      boolean notForThisNode = !nodes.isEmpty() && !nodes.contains(at.settings().node());
      if (notForThisNode || probed.getValue().state() == VolumeProbe.State.MISSING) {
        absent.add(probed.getKey());
      }
    }
    return absent;
  }

  private void requireOnTarget(VmId vmid, List<Drive> disks, NodeName target) throws IOException {
    List<StartObstacle> obstacles = cluster.target(target).startObstacles(vmid);
    for (Drive disk : disks) {
      VolumeId volume = disk.volume().orElseThrow();
      for (StartObstacle obstacle : obstacles) {
        if (obstacle.concerns(volume)) {
          String there =
              obstacle.kind() == StartObstacle.Kind.VOLUME
                  ? "nor on node '" + target + "'"
                  : "and on node '" + target + "' " + obstacle.text();
          throw new Refused(
              ("cannot migrate VM %s: disk %s ('%s') is not on node '%s', %s. Migrate the VM to the"
                      + " node that has the disk, or detach it with 'qm set %s --delete %s'")
                  .formatted(
                      vmid, disk.key(), volume, at.settings().node(), there, vmid, disk.key()));
        }
      }
    }
  }

  private static Set<VolumeId> union(Set<VolumeId> one, Set<VolumeId> other) {
    return Stream.concat(one.stream(), other.stream()).collect(Collectors.toSet());
  }

  /** What is left to check when these volumes need no transport, nor the snapshots in them. */
  private static VmConfig without(VmConfig config, Set<VolumeId> volumes, boolean snapshots) {
    VmConfig rest = config;
    for (Map.Entry<String, String> option : config.values().entrySet()) {
      if (GuestDisks.volumeOf(option.getValue()).filter(volumes::contains).isPresent()) {
        rest = rest.without(option.getKey());
      }
    }
    for (String name : snapshots ? config.snapshots() : List.<String>of()) {
      rest = rest.withoutSnapshot(name);
    }
    return rest;
  }
}
