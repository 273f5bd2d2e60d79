package org.quorate.migration.container;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.MountPoint;
import org.quorate.container.files.ContainerStore;
import org.quorate.container.lifecycle.ContainerProcesses;
import org.quorate.guest.MigrationVerdict;
import org.quorate.guest.StartObstacle;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.MigrationRequest;
import org.quorate.migration.TargetStorages;
import org.quorate.migration.check.MigrationPreconditions;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.replication.source.ReplicatedDisks;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.tree.replication.GuestReplicas;
import org.quorate.vm.snapshot.LostSnapshots;

/** Checks whether a container can migrate to another node, without changing anything. */
public record ContainerMigrationConditions(
    ContainerStore store,
    Storages storages,
    ClusterPeers cluster,
    ContainerProcesses processes,
    MigrationPreconditions nodes) {
  /** Whether a container of this node can migrate there. */
  public MigrationVerdict forecast(VmId vmid, NodeName target, TargetStorages mapping)
      throws IOException {
    return forecast(vmid, target, mapping, Optional.empty());
  }

  /**
   * @param noCopies why local volumes may not be copied; empty if they may
   */
  MigrationVerdict forecast(
      VmId vmid, NodeName target, TargetStorages mapping, Optional<Message> noCopies)
      throws IOException {
    ContainerConfig config = store.require(vmid);
    try {
      nodes.requireOnline(target);
    } catch (Refused offline) {
      return MigrationVerdict.refusing(List.of(ErrorText.message(offline)));
    }
    List<Message> refusals = nodes.commonRefusals(vmid, config, target);
    return refusals.isEmpty()
        ? verdict(vmid, config, target, route(vmid, config, target, mapping, noCopies))
        : MigrationVerdict.refusing(refusals);
  }

  /** What keeps HA from migrating a container of any node, according to the configurations. */
  public List<Message> haObstacles(VmId vmid, ContainerConfig config, NodeName target)
      throws IOException {
    List<Message> found =
        new ArrayList<>(
            route(
                    vmid,
                    config,
                    target,
                    TargetStorages.SAME,
                    noCopies(MigrationRequest.HaRole.CALLER))
                .obstacles());
    nodes.firewallObstacle(vmid, config, target).ifPresent(found::add);
    return found;
  }

  private static Optional<Message> noCopies(MigrationRequest.HaRole ha) {
    return ha == MigrationRequest.HaRole.NONE
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "ct.migration.ha-no-copies",
                "HA does not copy volumes. Move it to shared storage, or replicate it with 'pvesr create-local-job'"));
  }

  /**
   * The route of a request; refused with the first obstacle here or on the target.
   *
   * @param targetListens called only if the target has to be asked; false skips its checks
   */
  VolumeRoute require(
      ContainerMigrationRequest request,
      ContainerConfig config,
      Uninterruptible.Work<Boolean> targetListens)
      throws IOException, InterruptedException {
    VmId vmid = request.vmid();
    VolumeRoute route =
        route(vmid, config, request.target(), request.options().storages(), noCopies(request.ha()));
    // HA moves only the file of a stopped container, which needs no answer from the target.

    boolean movesFile =
        request.ha() == MigrationRequest.HaRole.CALLER
            && !route.sendsData()
            && !processes.isRunning(vmid);
    boolean asks = !movesFile && route.obstacles().isEmpty() && targetListens.run();
    List<Message> reasons =
        asks ? verdict(vmid, config, request.target(), route).all() : route.obstacles();
    if (!reasons.isEmpty()) {
      throw new Refused(
          Message.of(
              "ct.migration.refused",
              "cannot migrate CT {vmid} to node '{target}': {reason}",
              vmid,
              request.target(),
              reasons.getFirst()));
    }
    return route;
  }

  /**
   * A running container must be able to start there. A stopped one only needs a node that manages
   * containers. A hook script may provide bridges, devices and volumes, but no claim.
   */
  private MigrationVerdict verdict(
      VmId vmid, ContainerConfig config, NodeName target, VolumeRoute route) throws IOException {
    if (!route.obstacles().isEmpty()) {
      return MigrationVerdict.refusing(route.obstacles());
    }
    List<StartObstacle> obstacles;
    try {
      obstacles = Uninterruptible.get(() -> cluster.containers(target).obstacles(vmid));
    } catch (Refused | IOException silent) {
      return MigrationVerdict.unanswered(silent);
    }
    boolean running = processes.isRunning(vmid);
    Optional<String> script = config.get("hookscript");
    return MigrationVerdict.refusing(
        obstacles.stream()
            .filter(obstacle -> running && !route.resolves(obstacle))
            .filter(obstacle ->
                script.isEmpty()
                    || script.get().equals(obstacle.name())
                    || obstacle.kind() == StartObstacle.Kind.CLAIM
                    || !obstacle.kind().isTransient())
            .map(StartObstacle::message)
            .toList());
  }

  private VolumeRoute route(
      VmId vmid,
      ContainerConfig stored,
      NodeName target,
      TargetStorages mapping,
      Optional<Message> noCopies)
      throws IOException {
    ContainerConfig config = LostSnapshots.without(stored);
    StorageConfig known = storages.config();
    ReplicatedDisks synced = ReplicatedDisks.forMigration(store, storages, vmid, config, target);
    VolumeRoute route = new VolumeRoute(new TreeMap<>(), new TreeSet<>(), hostPaths(config));
    Set<VolumeId> seen = new HashSet<>();
    for (VolumeId volume : config.volumes()) {
      if (!seen.add(volume.own())) {
        continue;
      }
      StorageDefinition from = known.storage(volume.storage()).orElse(null);
      if (from == null) {
        route
            .obstacles()
            .add(
                Message.of(
                    "ct.migration.no-storage", "the storage of '{volume}' does not exist", volume));
        continue;
      }
      StorageId to = mapping.of(from.id(), from.shared()).orElse(null);
      if (to == null) {
        from.refusal(target).ifPresent(route.obstacles()::add);
      } else if (synced.contains(volume)) {
        route.replicated().add(volume);
        if (!to.equals(from.id())) {
          route
              .obstacles()
              .add(
                  Message.of(
                      "ct.migration.replica",
                      "'{volume}' has a replica on node '{target}', which the migration reuses: omit --target-storage, or remove the replica with 'pvesr delete'",
                      volume,
                      target));
        }
      } else {
        route.copied().put(volume, to);
        noCopies
            .map(why ->
                Message.of(
                    "ct.migration.local-volume",
                    "'{volume}' is on local storage: {remedy}",
                    volume,
                    why))
            .or(() -> copyObstacle(vmid, config, volume, known, to))
            .or(() ->
                storageObstacle(known, to, target)
                    .map(why ->
                        Message.of(
                            "ct.migration.target-storage",
                            "{reason}; choose another storage with --target-storage",
                            why)))
            .ifPresent(route.obstacles()::add);
      }
    }
    if (!route.replicated().isEmpty()) {
      GuestReplicas.snapshotObstacle(store.catalogs().lookup().disks(config.text()))
          .ifPresent(route.obstacles()::add);
    }
    return route;
  }

  private static List<Message> hostPaths(ContainerConfig config) {
    List<Message> obstacles = new ArrayList<>();
    try {
      for (Map<String, String> values :
          List.<Map<String, String>>of(config.values(), config.pending().values())) {
        for (MountPoint mount : MountPoint.in(values)) {
          if (mount.hostPath().isPresent() && !mount.shared()) {
            obstacles.add(
                Message.of(
                    "ct.migration.host-path",
                    "{key}: '{source}' is a path of this host: set shared=1 if every node has it, or remove the mount point",
                    mount.key(),
                    mount.source()));
          }
        }
      }
    } catch (InvalidInput invalid) {
      obstacles.add(ErrorText.message(invalid));
    }
    return obstacles;
  }

  private static Optional<Message> copyObstacle(
      VmId vmid, ContainerConfig config, VolumeId volume, StorageConfig known, StorageId to) {
    if (volume.own().isBase() || !volume.owner().equals(Optional.of(vmid))) {
      return Optional.of(
          Message.of(
              "ct.migration.owner",
              "'{volume}' belongs to {owner}, and is not copied: move it to shared storage first",
              volume,
              volume.own().isBase()
                  ? Message.of("ct.migration.owner.template", "a template")
                  : Message.of("ct.migration.owner.guest", "another guest")));
    }
    if (DirectoryLayout.format(volume) == DiskFormat.QCOW2) {
      return Optional.of(
          Message.of(
              "ct.migration.format",
              "'{volume}' is not a container's volume: remove its entry",
              volume));
    }
    return config.snapshotVolumes().stream().anyMatch(volume::isSameAs)
            && CopyMethod.of(known, volume, to) != CopyMethod.DATASET
        ? Optional.of(
            Message.of(
                "ct.migration.snapshots",
                "'{volume}' has snapshots, which are copied only between ZFS storages: delete them first with 'pct delsnapshot'",
                volume))
        : Optional.empty();
  }

  private static Optional<Message> storageObstacle(
      StorageConfig known, StorageId id, NodeName target) {
    StorageDefinition storage = known.storage(id).orElse(null);
    if (storage == null) {
      return Optional.of(known.absence(id));
    }
    return storage.holdsContainers()
        ? storage.refusal(target)
        : Optional.of(
            Message.of(
                "ct.migration.content",
                "storage '{storage}' does not have content type 'rootdir'",
                id));
  }
}
