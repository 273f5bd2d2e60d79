package org.quorate.guest.lxc.backup;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.lxc.clone.ContainerClones;
import org.quorate.guest.lxc.clone.ContainerTemplates;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.lxc.config.ContainerOption;
import org.quorate.guest.lxc.config.MountPoint;
import org.quorate.guest.lxc.config.RootOnly;
import org.quorate.guest.lxc.edit.NewVolumes;
import org.quorate.guest.lxc.files.ContainerStore;
import org.quorate.guest.lxc.lifecycle.ContainerProcesses;
import org.quorate.guest.lxc.rootfs.RootArchive;
import org.quorate.guest.lxc.rootfs.UnpackOptions;
import org.quorate.guest.lxc.setup.Credentials;
import org.quorate.guest.lxc.setup.GuestSetup;
import org.quorate.guest.lxc.snapshot.SnapshotVolumes;
import org.quorate.guest.lxc.volume.Access;
import org.quorate.guest.lxc.volume.ContainerMounts;
import org.quorate.guest.lxc.volume.ContainerVolumes;
import org.quorate.guest.lxc.volume.MountedTree;
import org.quorate.guest.vmfiles.GuestSettings;
import org.quorate.guest.volume.Protection;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;
import org.quorate.storage.archive.FileVersion;
import org.quorate.storage.node.Storages;

/** Restores containers from backups. */
public record ContainerRestores(
    GuestSettings settings,
    ContainerStore store,
    Storages storages,
    GuestLocker locker,
    ContainerProcesses processes,
    NewVolumes.Factory newVolumes,
    ContainerVolumes volumes,
    ContainerMounts mounts,
    SnapshotVolumes snapshots,
    ContainerTemplates templates) {
  /** The default of {@code --storage} (pct(1)). */
  private static final StorageId LOCAL = new StorageId("local");

  /**
   * The options of a restore.
   *
   * @param options override the archive's; with {@code rootfs}, none of its mount points is used
   * @param storage for the archive's volumes; empty for those of the replaced container, else for
   *     {@code local} if that holds containers, and else for their original storages
   * @param replace whether to overwrite a container with that ID
   * @param unique whether to generate new MAC addresses
   * @param bytesPerSecond the bandwidth limit; 0 for none
   * @param byRoot whether the caller is root@pam, who alone may take {@link RootOnly} parts and a
   *     privileged container from an archive
   */
  public record Request(
      Map<String, String> options,
      Optional<StorageId> storage,
      boolean replace,
      boolean unique,
      Credentials credentials,
      boolean ignoreUnpackErrors,
      long bytesPerSecond,
      boolean byRoot) {
    public Request {
      options = Map.copyOf(options);
    }
  }

  /** The path of a backup on this node. */
  public Path file(VolumeId backup) throws IOException {
    return storages.path(backup);
  }

  /** As {@link ContainerArchive#config}. */
  public ContainerConfig config(Path archive) throws IOException {
    return ContainerArchive.config(archive);
  }

  /**
   * Runs the checks of {@link #restore} that read only the start of the archive.
   *
   * @return the container's configuration, with each volume to create as {@code STORAGE:SIZE}
   */
  public ContainerConfig check(Path archive, VmId vmid, Request request) throws IOException {
    return planned(plan(archive, vmid, request), request);
  }

  private RestorePlan plan(Path archive, VmId vmid, Request request) throws IOException {
    Map<String, String> options = new TreeMap<>();
    request.options().forEach((key, value) -> options.put(key, ContainerOption.normal(key, value)));
    options.remove("unprivileged", ""); // removing the option would make it privileged
    ContainerConfig old =
        store.everywhere().containsKey(vmid) ? replaceable(vmid, request) : ContainerConfig.empty();
    RestorePlan plan = new RestorePlan(vmid, config(archive), old, options);
    if (!request.byRoot()) {
      plan.requireHarmless();
    }
    for (VolumeId volume : plan.oldVolumes()) {
      Optional<String> clones = volume.isBase() ? storages.need(volume) : Optional.empty();
      if (clones.isPresent()) {
        throw new Refused(clones.get());
      }
    }
    return plan;
  }

  private ContainerConfig replaceable(VmId vmid, Request request) throws IOException {
    if (store.readOnAnyNode(vmid).isEmpty()) {
      throw new Refused(
          "VM " + vmid + " already exists, and a container cannot replace it: choose another ID");
    }
    if (!request.replace()) {
      throw new Refused(
          "CT " + vmid + " already exists: choose another ID, or use --force 1 to replace it");
    }
    ContainerConfig old = store.require(vmid);
    ConfigLock.requireUnlocked(vmid, old, false);
    Protection.requireOff(vmid, old, "replace it");
    processes.requireStopped(vmid, "cannot replace CT " + vmid);
    return old;
  }

  private ContainerConfig planned(RestorePlan plan, Request request) throws IOException {
    Optional<StorageId> fallback =
        storages
            .config()
            .storage(LOCAL)
            .filter(local -> local.holdsContainers() && local.refusal(settings.node()).isEmpty())
            .map(StorageDefinition::id);
    ContainerConfig config =
        plan.config(
            (mount, was) ->
                request
                    .storage()
                    .or(() -> plan.presentStorage(mount))
                    .or(() -> fallback)
                    .orElse(was));
    List<String> invalid = config.invalidOptions();
    if (!invalid.isEmpty()) {
      throw new InvalidInput(
          "the configuration in the backup is invalid: "
              + invalid.getFirst()
              + ". Override the option on the command line");
    }
    for (MountPoint mount : config.mountPoints()) {
      MountPoint.NewVolume wanted = mount.newVolume().orElse(null);
      try {
        if (wanted != null) {
          var supported = storages.containerFormat(wanted.storage(), wanted.size());
        }
      } catch (InvalidInput unusable) {
        throw new Refused(
            mount.key() + ": " + unusable.getMessage() + "; see --storage and --" + mount.key());
      }
    }
    return config.withMacs(() -> ContainerClones.randomMac(settings), request.unique());
  }

  /**
   * Verifies the archive and creates the container. An existing one is changed only after all new
   * volumes are durable; if the restore fails before that, it stays as it was.
   *
   * @param rights gets the result of {@link #check} under the lock, and throws to refuse
   */
  public void restore(
      Path archive, VmId vmid, Request request, Consumer<ContainerConfig> rights, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      FileVersion verified = FileVersion.of(archive);
      RestorePlan plan = plan(archive, vmid, request);
      ContainerConfig config = planned(plan, request);
      rights.accept(config);
      mounts.requireReleased(vmid);
      NewVolumes allocated =
          request.replace() && store.read(vmid).isPresent() ? newVolumes.of(vmid) : reserve(vmid);
      boolean done = false;
      try {
        progress.line("archive: " + ContainerArchive.verify(archive, progress).text());
        warn(archive, plan, progress);
        config = fill(archive, plan, config, request, allocated, progress);
        if (!FileVersion.of(archive).equals(verified)) {
          throw new IOException(
              "cannot restore CT %s: '%s' changed during the restore. Try again when nothing writes to it"
                  .formatted(vmid, archive));
        }
        allocated.replace(plan.replacedBy(config));
        ContainerConfig whole = plan.withRemainingVolumes(config);
        allocated.name(whole.isTemplate() ? ContainerTemplates.begun(whole) : whole);
        done = true;
      } finally {
        if (!done) {
          allocated.undoEvenIfCancelled();
        }
      }
      try {
        allocated.keepAndFree(progress);
      } finally {
        deleteOldSnapshots(plan, plan.replacedBy(config), progress);
        templates.recover(vmid, store.require(vmid), progress);
      }
      progress.line("restored CT " + vmid);
    }
  }

  private NewVolumes reserve(VmId vmid) throws IOException, InterruptedException {
    try {
      return newVolumes.ofNew(vmid, "create", vmid);
    } catch (FileAlreadyExistsException meanwhile) {
      throw new Refused("a guest with ID " + vmid + " already exists: choose another ID");
    }
  }

  private static void warn(Path archive, RestorePlan plan, Progress progress) throws IOException {
    plan.saved()
        .problems()
        .forEach(problem -> progress.warn("configuration in the backup: " + problem));
    List<String> reaching = RootOnly.inConfig(plan.inherited());
    if (!reaching.isEmpty()) {
      progress.line(
          "the backup gives the container access to the host: " + String.join(", ", reaching));
    }
    if (ContainerArchive.hasFirewallRules(archive)) {
      progress.warn("the firewall rules in the backup are not restored: Quorate has no firewall");
    }
  }

  /** Creates the new volumes and unpacks into them; nothing else is mounted. */
  private ContainerConfig fill(
      Path archive,
      RestorePlan plan,
      ContainerConfig planned,
      Request request,
      NewVolumes allocated,
      Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = plan.vmid();
    ContainerConfig config = planned;
    List<MountPoint> fresh = new ArrayList<>();
    for (MountPoint mount : planned.mountPoints()) {
      if (mount.newVolume().isPresent()) {
        MountPoint made = volumes.allocate(vmid, mount, planned.idMap(), allocated::add, progress);
        config = config.with(made);
        fresh.add(made);
        if (!plan.hasFilesOf(mount) && !plan.options().containsKey(mount.key())) {
          progress.warn(
              mount.key()
                  + " ('"
                  + mount.path()
                  + "') is not in the backup: its new volume is empty");
        }
      } else if (mount.volume().isPresent()) {
        progress.line(mount.key() + ": '" + mount.source() + "' stays as it is");
      }
    }
    UnpackOptions how =
        UnpackOptions.BACKUP
            .ignoringErrors(request.ignoreUnpackErrors())
            .limitedTo(request.bytesPerSecond());
    try (MountedTree tree =
        mounts.mount(vmid, "restore", config.idMap(), fresh, Access.WRITE, progress)) {
      RootArchive.unpack(archive, tree.root(), config, how, progress);
      GuestSetup.afterRestore(tree.root(), vmid, config, request.credentials(), progress);
    }
    return config;
  }

  /** Nothing references them any more. */
  private void deleteOldSnapshots(RestorePlan plan, Set<VolumeId> freed, Progress progress) {
    for (String name : plan.old().snapshots()) {
      for (VolumeId volume : SnapshotVolumes.in(plan.old().snapshot(name).orElseThrow()).values()) {
        try {
          if (plan.oldVolumes().contains(volume) && !freed.contains(volume)) {
            snapshots.delete(volume, name);
          }
        } catch (IOException | InvalidInput | Refused failed) {
          progress.warn(
              "cannot delete the former snapshot '%s' of '%s': %s. Remove it with the storage's own tools"
                  .formatted(name, volume, failed.getMessage()));
        }
      }
    }
  }
}
