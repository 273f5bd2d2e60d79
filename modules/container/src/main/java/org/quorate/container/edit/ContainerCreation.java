package org.quorate.container.edit;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.MountPoint;
import org.quorate.container.files.ContainerStore;
import org.quorate.container.rootfs.UnpackOptions;
import org.quorate.container.setup.GuestSetup;
import org.quorate.container.template.TemplateInstallation;
import org.quorate.container.volume.Access;
import org.quorate.container.volume.ContainerMounts;
import org.quorate.container.volume.MountedTree;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.storage.Content;
import org.quorate.storage.VolumeId;
import org.quorate.storage.directory.DirectoryFiles;
import org.quorate.storage.node.Storages;

/**
 * Creates containers: reserves the ID, allocates the volumes, unpacks the template and sets up the
 * guest, then writes the configuration. After a failure nothing is left, and a container that was
 * to be replaced is unchanged.
 */
public record ContainerCreation(
    ContainerStore store,
    Storages storages,
    GuestLocker locker,
    ContainerMounts mounts,
    NewVolumes.Factory newVolumes,
    ContainerEdit edit,
    ContainerRemoval removal) {
  private static final String CREATE = "create";
  private static final String DEFAULT_MIB = "512";

  /**
   * A request that passed the checks.
   *
   * @param replaced the container that has the ID now
   */
  private record Plan(
      Path template, SortedMap<String, String> values, Optional<ContainerConfig> replaced) {}

  /** Refuses what {@link #create} would refuse, without changing anything. */
  public void check(CreationRequest request) throws IOException {
    var unused = plan(request);
  }

  public void create(CreationRequest request, GuestPlacement placement, Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = request.vmid();
    try (GuestLocks.Held held = locker.lock(vmid);
        GuestPlacement.Pending placing = placement.begin(newVolumes.context(), vmid)) {
      Plan plan = plan(request);
      NewVolumes made = plan.replaced.isPresent() ? newVolumes.of(vmid) : reserve(vmid);
      boolean created = false;
      try {
        ContainerConfig asked = configuration(plan.values);
        ContainerConfig allocated =
            configuration(edit.withAllocations(vmid, asked, plan.values, made, progress));
        ContainerConfig config = install(request, plan, allocated, progress);
        if (plan.replaced.isPresent()) {
          List<VolumeId> old = new ArrayList<>(removal.owned(vmid, plan.replaced.get()));
          old.removeIf(volume -> config.volumes().stream().anyMatch(volume::isSameAs));
          made.replace(old);
        }
        placing.record(config);
        made.name(config);
        created = true;
      } finally {
        if (!created) {
          made.undo();
        }
      }
      made.keepAndFree(progress);
      placing.complete(progress);
    }
  }

  private Plan plan(CreationRequest request) throws IOException {
    VmId vmid = request.vmid();
    Optional<ContainerConfig> replaced = request.force() ? store.read(vmid) : Optional.empty();
    if (replaced.isPresent()) {
      removal.check(vmid, false, false);
    } else if (store.everywhere().containsKey(vmid)) {
      throw exists(vmid);
    }
    SortedMap<String, String> values = edit.checked(vmid, request.volumeOptions());
    values.values().removeIf(String::isEmpty);
    MountPoint.in(values)
        .forEach(mount -> values.put(mount.key(), mount.withBackupDefault(Map.of()).toString()));
    values.putIfAbsent("unprivileged", Flag.text(true));
    values.putIfAbsent("hostname", ContainerConfig.empty().hostname(vmid));
    values.putIfAbsent("memory", DEFAULT_MIB);
    values.putIfAbsent("swap", DEFAULT_MIB);
    ChangeRules.requireNoConflict(values, values.keySet());
    Optional<VolumeId> root =
        Optional.ofNullable(ContainerConfig.volumesIn(values).get(MountPoint.ROOTFS));
    if (root.isPresent()
        && replaced.stream()
            .flatMap(old -> old.volumes().stream())
            .anyMatch(root.get()::isSameAs)) {
      throw new InvalidInput(
          Message.of(
              "ct.create.replaced-rootfs",
              "rootfs: '{volume}' belongs to the container that is replaced: use STORAGE:SIZE",
              root.get()));
    }
    return new Plan(template(request.template()), values, replaced);
  }

  private Path template(String name) throws IOException {
    if (name.startsWith("/")) {
      if (name.contains("\0") || !Files.isRegularFile(Path.of(name))) {
        throw new InvalidInput(
            Message.of(
                "ct.create.not-file",
                "template '{name}' is not a file on this node",
                Quoted.line(name)));
      }
      return Path.of(name);
    }
    VolumeId volume = VolumeId.parse(name);
    if (volume.content() != Content.TEMPLATES) {
      throw new InvalidInput(
          Message.of(
              "ct.create.not-template",
              "'{volume}' is not a container template: use STORAGE:vztmpl/NAME, or 'pct restore' for a backup",
              volume));
    }
    DirectoryFiles files = storages.files(volume.storage());
    files.requireContent(Content.TEMPLATES);
    if (files.find(volume).isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "ct.create.template-missing",
              "template '{volume}' does not exist: see 'pveam list {storage}'",
              volume,
              volume.storage()));
    }
    return storages.path(volume);
  }

  private NewVolumes reserve(VmId vmid) throws IOException, InterruptedException {
    try {
      return newVolumes.ofNew(vmid, CREATE, vmid);
    } catch (FileAlreadyExistsException taken) {
      throw exists(vmid);
    }
  }

  private Refused exists(VmId vmid) throws IOException {
    NodeName owner = store.everywhere().get(vmid);
    boolean vm = owner != null && store.read(owner, vmid).isEmpty();
    return ConfigStore.exists(vm ? GuestType.VM : GuestType.CONTAINER, vmid, owner);
  }

  private static ContainerConfig configuration(Map<String, String> values) {
    ContainerConfig config = ContainerConfig.empty();
    for (Map.Entry<String, String> option : values.entrySet()) {
      config = config.withOption(option.getKey(), option.getValue());
    }
    return config;
  }

  /** Fills the root and the new volumes; other mount points have data of their own. */
  private ContainerConfig install(
      CreationRequest request, Plan plan, ContainerConfig allocated, Progress progress)
      throws IOException, InterruptedException {
    List<MountPoint> filled =
        MountPoint.in(plan.values).stream()
            .filter(mount -> mount.isRoot() || mount.kind() == MountPoint.Kind.NEW)
            .map(mount -> allocated.mountPoint(mount.key()).orElseThrow())
            .toList();
    UnpackOptions options =
        UnpackOptions.TEMPLATE
            .ignoringErrors(request.ignoreUnpackErrors())
            .limitedTo(request.bytesPerSecond());
    try (MountedTree tree =
        mounts.mount(request.vmid(), CREATE, allocated.idMap(), filled, Access.WRITE, progress)) {
      progress.line("extracting archive '" + plan.template + "'");
      ContainerConfig config =
          TemplateInstallation.install(plan.template, tree.root(), allocated, options, progress);
      GuestSetup.atCreation(tree.root(), request.vmid(), config, request.credentials(), progress);
      return config;
    }
  }
}
