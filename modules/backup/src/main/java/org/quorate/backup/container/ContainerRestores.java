package org.quorate.backup.container;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.quorate.container.clone.ContainerClones;
import org.quorate.container.clone.ContainerTemplates;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.ContainerOption;
import org.quorate.container.config.MountPoint;
import org.quorate.container.config.RootOnly;
import org.quorate.container.edit.LxcVolumes;
import org.quorate.container.rootfs.ArchiveBudget;
import org.quorate.container.rootfs.RootArchive;
import org.quorate.container.rootfs.TarReader;
import org.quorate.container.rootfs.UnpackOptions;
import org.quorate.container.setup.Credentials;
import org.quorate.container.setup.GuestSetup;
import org.quorate.container.snapshot.SnapshotVolumes;
import org.quorate.container.volume.Access;
import org.quorate.container.volume.ContainerVolumes;
import org.quorate.container.volume.MountedTree;
import org.quorate.guest.restore.GuestRestores;
import org.quorate.guest.restore.RestoredRules;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.guest.volume.RecordedVolumes;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.OperationKind;
import org.quorate.storage.DiskSize;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;

/** Restores containers from backups. */
public final class ContainerRestores extends GuestRestores<ContainerConfig> {
  /** The subject is {@code VMID.UNIQUE}. */
  public static final OperationKind KIND =
      OperationKind.persistent("container-restore", "restoring");

  /** The default of {@code --storage} (pct(1)). */
  private static final StorageId LOCAL = new StorageId("local");

  private final LxcVolumes node;
  private final ContainerVolumes volumes;
  private final SnapshotVolumes snapshots;
  private final ContainerTemplates templates;

  public ContainerRestores(
      LxcVolumes node,
      ContainerVolumes volumes,
      SnapshotVolumes snapshots,
      ContainerTemplates templates) {
    super(KIND, node);
    this.node = node;
    this.volumes = volumes;
    this.snapshots = snapshots;
    this.templates = templates;
  }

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
   * @param replaceRules whether the caller may replace the firewall rules of an existing guest
   */
  public record Request(
      Map<String, String> options,
      Optional<StorageId> storage,
      boolean replace,
      boolean unique,
      Credentials credentials,
      boolean ignoreUnpackErrors,
      long bytesPerSecond,
      boolean byRoot,
      boolean replaceRules) {
    public Request {
      options = Map.copyOf(options);
    }
  }

  /** The configuration as it is archived. */
  public ContainerConfig config(Path archive) throws IOException {
    return ContainerBackup.of(storages, archive).config();
  }

  /**
   * Runs the checks of {@link #restore} that read only the start of the archive.
   *
   * @return the container's configuration, with each volume to create as {@code STORAGE:SIZE}
   */
  public ContainerConfig check(Path archive, VmId vmid, Request request) throws IOException {
    return planned(plan(archive, vmid, request), request, Progress.SILENT);
  }

  private RestorePlan plan(Path archive, VmId vmid, Request request) throws IOException {
    Map<String, String> options = new TreeMap<>();
    request.options().forEach((key, value) -> options.put(key, ContainerOption.normal(key, value)));
    options.remove("unprivileged", ""); // removing the option would make it privileged
    ContainerConfig old = replaceable(vmid, request.replace()).orElseGet(ContainerConfig::empty);
    RestorePlan plan = new RestorePlan(vmid, config(archive), old, options);
    if (!request.byRoot()) {
      plan.requireHarmless();
    }
    return plan;
  }

  private ContainerConfig planned(RestorePlan plan, Request request, Progress progress)
      throws IOException {
    Optional<StorageId> fallback =
        storages
            .config()
            .storage(LOCAL)
            .filter(local -> local.holdsContainers() && local.refusal(settings.node()).isEmpty())
            .map(StorageDefinition::id);
    ContainerConfig config =
        plan.config((mount, was) -> {
          DiskSize size = mount.size().orElse(RestorePlan.DEFAULT_SIZE);
          StorageCheck usable = storage -> storages.containerFormat(storage, size);
          return request.storage().isPresent()
              ? request.storage().get()
              : defaultStorage(
                  mount.key(), plan.presentStorage(mount), fallback.orElse(was), usable, progress);
        });

    for (MountPoint mount : config.mountPoints()) {
      MountPoint.NewVolume wanted = mount.newVolume().orElse(null);
      try {
        if (wanted != null) {
          var supported = storages.containerFormat(wanted.storage(), wanted.size());
        }
      } catch (InvalidInput unusable) {
        throw new Refused(
            Message.of(
                "ct.restore.storage",
                "{key}: {cause}; see --storage and --{key}",
                mount.key(),
                ErrorText.message(unusable)));
      }
    }
    return config.withMacs(() -> ContainerClones.randomMac(settings), request.unique());
  }

  /**
   * Verifies the archive and creates the container.
   *
   * @param rights gets the result of {@link #check} under the lock, and throws to refuse
   */
  public void restore(
      Path archive,
      VmId vmid,
      Request request,
      Consumer<ContainerConfig> rights,
      GuestPlacement placement,
      Progress progress)
      throws IOException, InterruptedException {
    Planner<ContainerConfig> planner =
        () -> {
          RestorePlan plan = plan(archive, vmid, request);
          ContainerConfig planned = planned(plan, request, progress);
          rights.accept(planned);
          node.mounts().requireReleased(vmid);
          return allocated -> {
            ContainerBackup backup = ContainerBackup.of(storages, archive);
            backup.verify(progress);
            warn(plan, progress);
            ContainerConfig config = fill(backup, plan, planned, request, allocated, progress);
            return new Restored<>(
                config.isTemplate() ? ContainerTemplates.begun(config) : config,
                plan.replacedBy(config),
                new RestoredRules(backup.firewallRules(), request.replaceRules()));
          };
        };
    run(archive, vmid, planner, placement, progress);
    progress.line("restored CT " + vmid);
  }

  @Override
  protected String savedConfig(Path archive) throws IOException {
    return ContainerBackup.of(storages, archive).config().text();
  }

  @Override
  protected void deleteSnapshot(VmId vmid, VolumeId volume, String name) throws IOException {
    snapshots.delete(volume, name);
  }

  @Override
  protected void finish(VmId vmid, ContainerConfig config, Progress progress)
      throws IOException, InterruptedException {
    templates.resume(vmid, config, progress);
  }

  private static void warn(RestorePlan plan, Progress progress) {
    plan.saved()
        .problems()
        .forEach(problem -> progress.warn("configuration in the backup: " + problem));
    List<Message> reaching = RootOnly.inConfig(plan.inherited());
    if (!reaching.isEmpty()) {
      progress.line(
          "the backup gives the container access to the host: " + Message.joined(", ", reaching));
    }
  }

  /** Creates the new volumes and unpacks into them; nothing else is mounted. */
  private ContainerConfig fill(
      ContainerBackup backup,
      RestorePlan plan,
      ContainerConfig planned,
      Request request,
      RecordedVolumes<ContainerConfig> allocated,
      Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = plan.vmid();
    ContainerConfig config = planned;
    List<MountPoint> fresh = new ArrayList<>();
    for (MountPoint mount : planned.mountPoints()) {
      if (mount.newVolume().isPresent()) {
        MountPoint made = volumes.allocate(vmid, mount, planned.idMap(), allocated, progress);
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
        node.mounts().mount(vmid, "restore", config.idMap(), fresh, Access.WRITE, progress)) {
      ContainerConfig complete = config;
      backup.read(
          tar -> {
            try (TarReader entries = new TarReader(tar, new ArchiveBudget(how))) {
              RootArchive.unpack(
                  entries, ContainerArchive::canUnpack, tree.root(), complete, how, progress);
            }
          },
          progress);
      GuestSetup.afterRestore(tree.root(), vmid, config, request.credentials(), progress);
    }
    return config;
  }
}
