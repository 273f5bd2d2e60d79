package org.quorate.guest.lxc.clone;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.security.SecureRandom;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.config.MacAddress;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.lxc.config.ContainerOption;
import org.quorate.guest.lxc.config.MountPoint;
import org.quorate.guest.lxc.edit.NewVolumes;
import org.quorate.guest.lxc.files.ContainerStore;
import org.quorate.guest.lxc.lifecycle.ContainerProcesses;
import org.quorate.guest.lxc.setup.GuestSetup;
import org.quorate.guest.lxc.snapshot.SnapshotSections;
import org.quorate.guest.lxc.volume.Access;
import org.quorate.guest.lxc.volume.ContainerMounts;
import org.quorate.guest.lxc.volume.ContainerVolumes;
import org.quorate.guest.lxc.volume.MountedTree;
import org.quorate.guest.vmfiles.GuestSettings;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/** Creates full and linked clones of containers. */
public record ContainerClones(
    GuestSettings settings,
    ContainerStore store,
    Storages storages,
    GuestLocker locker,
    ContainerProcesses processes,
    NewVolumes.Factory newVolumes,
    ContainerVolumes volumes,
    ContainerMounts mounts) {
  private static final SecureRandom RANDOM = new SecureRandom();

  /**
   * The options of a clone.
   *
   * @param hostname empty for the source's
   * @param description empty for the source's
   * @param snapshot the snapshot to clone; empty for the current state
   * @param storage for all volumes; empty for the source's storages
   * @param full whether to copy volumes even where a linked clone is possible
   * @param target the node of the clone; empty for this one
   * @param bytesPerSecond the bandwidth limit; 0 for none
   */
  public record Request(
      VmId vmid,
      Optional<String> hostname,
      Optional<String> description,
      Optional<String> snapshot,
      Optional<StorageId> storage,
      boolean full,
      Optional<NodeName> target,
      long bytesPerSecond) {}

  /**
   * Refuses what {@link #clone} would refuse, without doing anything.
   *
   * @return the part of the source's configuration that is copied
   */
  public ContainerConfig check(VmId vmid, Request request) throws IOException {
    ContainerConfig config = store.require(vmid);
    ConfigLock.requireUnlocked(vmid, config, false);
    if (store.everywhere().containsKey(request.vmid())) {
      throw taken(request.vmid());
    }
    if (request.snapshot().isEmpty() && processes.isRunning(vmid)) {
      throw new Refused(
          "CT " + vmid + " is running: shut it down, or clone a snapshot with --snapname");
    }
    request.hostname().ifPresent(name -> ContainerOption.normal("hostname", name));
    ContainerConfig source =
        SnapshotSections.plain(
                request
                    .snapshot()
                    .map(name -> SnapshotSections.requireComplete(vmid, config, name))
                    .orElse(config))
            .withDescription(config.description());
    if (source.rootfs().isEmpty()) {
      throw new Refused("CT " + vmid + " has no rootfs to clone");
    }
    for (MountPoint mount : source.mountPoints()) {
      if (!canCopy(mount)) {
        throw new Refused(
            mount.key()
                + " is not a storage volume, and two containers cannot share it: remove or replace it first");
      }
      if (mount.volume().isPresent()) {
        storages.requireContainers(request.storage().orElse(mount.volume().get().storage()));
      }
      if (request.target().filter(node -> !node.equals(settings.node())).isPresent()) {
        requireReachable(mount, request, request.target().get());
      }
    }
    return source;
  }

  /** The clone is created here and handed over complete. */
  private void requireReachable(MountPoint mount, Request request, NodeName target)
      throws IOException {
    if (mount.volume().isEmpty()) {
      if (!mount.shared()) {
        throw new Refused(
            mount.key()
                + " is a bind mount of this node: set its shared=1 if node '"
                + target
                + "' has the same directory, or clone without --target");
      }
      return;
    }
    StorageDefinition storage =
        storages.definition(request.storage().orElse(mount.volume().get().storage()));
    if (!storage.shared()) {
      throw new Refused(
          mount.key()
              + " would be on local storage '"
              + storage.id()
              + "': choose a shared storage with --storage, or clone without --target and migrate the clone with 'pct migrate'");
    }
    Optional<String> refusal = storage.refusal(target);
    if (refusal.isPresent()) {
      throw new Refused(mount.key() + ": " + refusal.get());
    }
  }

  private static Refused taken(VmId vmid) {
    return new Refused("a guest with ID " + vmid + " already exists: choose another ID");
  }

  /**
   * Clones a stopped container or a snapshot. The clone gets new MAC addresses, SSH host keys and a
   * new machine ID, and shares the source's bind mounts.
   *
   * @param rights gets the result of {@link #check} under the lock, and throws to refuse
   */
  public void clone(VmId vmid, Request request, Consumer<ContainerConfig> rights, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      ContainerConfig source = check(vmid, request);
      rights.accept(source);
      if (request.snapshot().isEmpty()) {
        mounts.requireReleased(vmid);
      }
      ContainerConfig made = identified(source, request);
      NewVolumes allocated = reserve(vmid, request.vmid());
      boolean done = false;
      try {
        for (MountPoint mount : source.mountPoints()) {
          if (mount.volume().isPresent()) {
            Volume copy = copy(mount, request, allocated, progress);
            made = made.with(mount.allocated(copy.id(), copy.size()));
          }
        }
        renewIdentity(request.vmid(), made, progress);
        allocated.name(made);
        done = true;
        allocated.keep();
      } finally {
        if (!done) {
          allocated.undoEvenIfCancelled();
        }
      }
      progress.line("CT " + request.vmid() + " is a clone of CT " + vmid);
      if (request.target().filter(node -> !node.equals(settings.node())).isPresent()) {
        store.handOver(request.vmid(), request.target().get());
        progress.line("the clone is on node '" + request.target().get() + "'");
      }
    }
  }

  private NewVolumes reserve(VmId original, VmId vmid) throws IOException, InterruptedException {
    try {
      return newVolumes.ofNew(vmid, "create", original);
    } catch (FileAlreadyExistsException meanwhile) {
      throw taken(vmid);
    }
  }

  private ContainerConfig identified(ContainerConfig source, Request request) {
    ContainerConfig made =
        source
            .without("template")
            .withMacs(() -> randomMac(settings), true)
            .withDescription(request.description().orElse(source.description()));
    return request
        .hostname()
        .map(name -> made.with("hostname", ContainerOption.normal("hostname", name)))
        .orElse(made);
  }

  /** A new address with the cluster's prefix. */
  public static MacAddress randomMac(GuestSettings settings) {
    return MacAddress.of(settings.macPrefix(), RANDOM.nextInt(1 << 24));
  }

  private Volume copy(MountPoint mount, Request request, NewVolumes allocated, Progress progress)
      throws IOException, InterruptedException {
    VolumeId volume = mount.volume().orElseThrow();
    if (!request.full()
        && request.storage().isEmpty()
        && request.snapshot().isEmpty()
        && volume.isBase()
        && storages.linksContainerVolume(volume)) {
      Volume linked = volumes.link(volume, request.vmid(), allocated::add);
      progress.line(mount.key() + ": '" + linked.id() + "' is a linked clone of '" + volume + "'");
      return linked;
    }
    return volumes.copy(
        volume,
        request.snapshot(),
        request.storage().orElse(volume.storage()),
        request.vmid(),
        request.bytesPerSecond(),
        allocated::add,
        progress);
  }

  /** Only the clone's own volumes are mounted, so nothing is written to a bind mount. */
  private void renewIdentity(VmId vmid, ContainerConfig config, Progress progress)
      throws IOException, InterruptedException {
    List<MountPoint> own =
        config.mountPoints().stream().filter(mount -> mount.volume().isPresent()).toList();
    try (MountedTree tree =
        mounts.mount(vmid, "clone", config.idMap(), own, Access.WRITE, progress)) {
      GuestSetup.afterClone(tree.root(), vmid, config, progress);
    }
  }

  /**
   * Whether a linked clone is possible: it is based on a template's volumes, never on a snapshot.
   */
  public static boolean canLink(ContainerConfig config, Optional<String> snapshot) {
    return config.isTemplate() && snapshot.isEmpty();
  }

  /** Whether a full clone is possible: neither a host's device nor its directory is copied. */
  public static boolean canCopy(ContainerConfig config) {
    return config.mountPoints().stream().allMatch(ContainerClones::canCopy);
  }

  private static boolean canCopy(MountPoint mount) {
    return mount.volume().isPresent() || (mount.kind() == MountPoint.Kind.BIND && !mount.isRoot());
  }

  /** The storages that a clone writes to, from the result of {@link #check}. */
  public static Set<StorageId> targetStorages(ContainerConfig source, Request request) {
    return source.mountedVolumes().values().stream()
        .map(volume -> request.storage().orElse(volume.storage()))
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** The storages that a clone reads from and writes to. */
  public static Set<StorageId> involvedStorages(ContainerConfig source, Request request) {
    Set<StorageId> involved = targetStorages(source, request);
    source.mountedVolumes().values().forEach(volume -> involved.add(volume.storage()));
    return involved;
  }
}
