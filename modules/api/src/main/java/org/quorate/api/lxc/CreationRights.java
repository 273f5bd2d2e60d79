package org.quorate.api.lxc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.quorate.api.Call;
import org.quorate.api.Permission;
import org.quorate.api.guests.AllocationRights;
import org.quorate.api.guests.GuestRegistrations;
import org.quorate.api.rights.TagRights;
import org.quorate.api.rights.VolumeRights;
import org.quorate.backup.container.ContainerRestores;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.driver.LxcDriver;
import org.quorate.container.files.ContainerStore;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;

/** The permission rules of the three ways to a new container: create, restore and clone. */
record CreationRights(
    ContainerStore configs,
    LxcDriver driver,
    ContainerRestores restoring,
    GuestRegistrations registrations) {
  Permission create() {
    return AllocationRights.CREATE.and(
        Permission.guarded(
            "[further conditions](permissions.md#creating-containers) for the VMID, the options, the archive and the storages",
            this::requireCreate));
  }

  Permission copy() {
    return AllocationRights.CLONE.and(
        Permission.guarded(
            "Datastore.AllocateSpace on the target storages; "
                + OptionRights.TEXT
                + ", for the clone's network interfaces and host resources",
            call -> {
              var unused = allocation().requireAllocation(call, VmId.parse(call.string("newid")));
              requireClone(call, configs.require(call.vmid()));
            }));
  }

  private void requireClone(Call call, ContainerConfig source) {
    ContainerConfig copied =
        call.optional("snapname").flatMap(source::atSnapshot).orElse(source.current());
    OptionRights.of(call, configs).requireCopy(copied);
    tags().requireChange(call, Map.of(), copied.values());
    Optional<StorageId> chosen = call.optional("storage").map(StorageId::new);
    for (VolumeId volume : copied.mountedVolumes().values()) {
      VolumeRights.requireSpace(call, chosen.orElse(volume.storage()));
    }
  }

  private TagRights tags() {
    return new TagRights(configs.root());
  }

  private AllocationRights allocation() {
    return new AllocationRights(configs, driver, registrations);
  }

  private void requireCreate(Call call) throws IOException {
    boolean restores = CreationParameters.isRestore(call);
    boolean replaces =
        (restores || CreationParameters.overwrites(call)) && allocation().replaces(call);
    OptionRights options =
        new OptionRights(
            call, call.vmid(), allocation().requireCreation(call, replaces), configs.root());
    VolumeId archive = AllocationRights.archive(call, CreationParameters.ARCHIVE);
    options.requireNew(ContainerParameters.givenAtCreation(call));
    if (restores) {
      requireBackup(call, archive);
      return;
    }
    ContainerConfig present = configs.read(call.vmid()).orElse(ContainerConfig.empty());
    tags().requireChange(call, present.values(), ContainerParameters.givenAtCreation(call));
    VolumeRights.require(call, archive, new VolumeRights.Use.Template());
    Map<String, String> volumes = CreationParameters.creation(call, 0).volumeOptions();
    volumes.forEach(options::requireVolume);
    options.requireOwnImages(present, volumes);
  }

  private void requireBackup(Call call, VolumeId backup) throws IOException {
    ContainerRestores restores = restoring;
    Path file = AllocationRights.requireBackup(call, restores, backup);
    // Planned as for root, so that a refusal comes from these rules and has their status.
    requireRestore(
        call, restores.check(file, call.vmid(), CreationParameters.restore(call, 0, true)));
  }

  /**
   * Repeated under the container's lock.
   *
   * @param planned the restored configuration, with its new volumes as {@code STORAGE:SIZE}
   */
  void requireRestore(Call call, ContainerConfig planned) {
    if (call.isRoot()) {
      return;
    }
    OptionRights options = OptionRights.of(call, configs);
    options.requireCopy(planned);
    planned.values().forEach(options::requireVolume);
    try {
      ContainerConfig present = configs.read(call.vmid()).orElse(ContainerConfig.empty());
      tags().requireChange(call, present.values(), planned.values());
      if (present.rootfs().isPresent()) { // a file without a root only reserves the ID
        options.requireReturn(present, planned);
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
