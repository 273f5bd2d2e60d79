package org.quorate.api.qemu;

import static org.quorate.api.qemu.GuestRights.OPTIONS;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.quorate.api.Call;
import org.quorate.api.Permission;
import org.quorate.api.guests.AllocationRights;
import org.quorate.api.guests.GuestRegistrations;
import org.quorate.api.rights.VolumeRights;
import org.quorate.backup.liverestore.LiveRestores;
import org.quorate.backup.vm.Restores;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.driver.QemuDriver;
import org.quorate.vm.files.VmConfigStore;

/** The permission rules of the three ways to a new guest: create, restore and clone. */
record CreationRights(
    VmConfigStore configs,
    QemuDriver driver,
    LiveRestores liveRestores,
    Restores restores,
    GuestRegistrations registrations) {

  Permission create() {
    return AllocationRights.CREATE.and(
        Permission.guarded(
            "VM.Allocate on the pool applies only to a free VMID, VM.Backup only to"
                + " a restore over an existing guest; with `start` or a live restore: VM.PowerMgmt; "
                + OPTIONS
                + "; with `archive`: [access to the backup](permissions.md#volumes), and"
                + " Datastore.AllocateSpace on the target storages",
            this::requireCreate));
  }

  Permission copy() {
    return AllocationRights.CLONE.and(
        Permission.guarded(
            "Datastore.AllocateSpace on the target storages; "
                + OPTIONS
                + ", for the clone's network devices and host resources",
            this::requireClone));
  }

  private AllocationRights allocation() {
    return new AllocationRights(configs, driver, registrations);
  }

  private void requireCreate(Call call) throws IOException {
    VmId vmid = call.vmid();
    boolean restoring = call.optional("archive").isPresent();
    boolean replaces = restoring && allocation().replaces(call);
    String path = allocation().requireCreation(call, replaces);
    if (restoring) {
      VolumeId backup = AllocationRights.archive(call, "archive");

      Path archive = AllocationRights.requireBackup(call, restores, backup);
      VmConfig saved = restores.config(archive);
      if (RestoreHandler.isLive(call, liveRestores, archive)) {
        call.require(path, "VM.PowerMgmt");
      }
      requireRestore(
          call, saved, restores.targetStorages(saved, vmid, RestoreHandler.request(call)));
    } else {
      new GuestRights(configs).requireChange(call, path, VmConfig.empty());
    }
  }

  /** Repeated under the VM's lock, because its disks may have moved since the call. */
  void requireRestore(Call call, VmConfig backup, Collection<StorageId> targets)
      throws IOException {
    if (call.isRoot()) {
      return;
    }
    OptionRights options =
        new GuestRights(configs).options(call, call.vmid(), "/vms/" + call.vmid());
    VmConfig present = configs.read(call.vmid()).orElse(VmConfig.empty());
    SortedMap<String, String> saved = backup.values();
    OptionRights.requireCopy(call, saved, false);
    new GuestRights(configs).tags().requireChange(call, present.values(), saved);
    targets.forEach(storage -> VolumeRights.requireSpace(call, storage));
    if (!present.values().isEmpty()) {
      OptionRights.requireReturn(call, present.values(), saved);
    }
    for (Map.Entry<String, String> option : saved.entrySet()) {
      String key = option.getKey();
      boolean recreated = Drive.of(key, option.getValue()).filter(Drive::isSeed).isPresent();
      if (!recreated && !present.get(key).equals(Optional.of(option.getValue()))) {
        options.requireReferences(key, option.getValue());
      }
    }
  }

  private void requireClone(Call call) throws IOException {
    var unused = allocation().requireAllocation(call, VmId.parse(call.string("newid")));
    VmConfig source = configs.require(call.vmid());
    requireCopy(
        call,
        call.optional("snapname").flatMap(source::snapshot).orElse(source.values()),
        source.isTemplate());
  }

  private void requireCopy(Call call, SortedMap<String, String> values, boolean template) {
    OptionRights.requireCopy(call, values, template);
    new GuestRights(configs).tags().requireChange(call, Map.of(), values);
    Optional<StorageId> chosen = call.optional("storage").map(StorageId::new);
    for (Drive drive : Drive.in(values)) {
      if (!drive.cdrom() || drive.isSeed()) {
        chosen
            .or(() -> drive.volume().map(VolumeId::storage))
            .ifPresent(storage -> VolumeRights.requireSpace(call, storage));
      }
    }
  }
}
