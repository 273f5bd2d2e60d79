package org.quorate.api.qemu;

import static org.quorate.api.qemu.GuestRights.OPTIONS;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Permission;
import org.quorate.api.guests.AllocationRights;
import org.quorate.api.guests.GuestRegistrations;
import org.quorate.api.rights.VolumeRights;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.vm.Guests;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;

/** The permission rules of the three ways to a new guest: create, restore and clone. */
record CreationRights(Guests guests, GuestRegistrations registrations) {

  Permission create() {
    return AllocationRights.CREATE.and(
        Permission.guarded(
            "VM.Allocate on the pool applies only to a free VMID, VM.Backup only to"
                + " a restore over an existing guest; with `start`: VM.PowerMgmt; "
                + OPTIONS
                + "; with `archive`: [access to the backup](../guide/access.md#volumes), and"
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
    return new AllocationRights(guests.configs(), guests.driver(), registrations);
  }

  private void requireCreate(Call call) throws IOException {
    VmId vmid = call.vmid();
    boolean restores = call.optional("archive").isPresent();
    boolean replaces = restores && allocation().replaces(call);
    String path = allocation().requireCreation(call, replaces);
    OptionRights options = new GuestRights(guests).options(call, vmid, path);
    if (restores) {
      boolean here = replaces && guests.driver().local().contains(vmid);
      requireRestore(call, options, here ? guests.config(vmid) : VmConfig.empty());
    } else {
      options.requireChange(VmConfig.empty());
    }
  }

  private void requireRestore(Call call, OptionRights options, VmConfig present)
      throws IOException {
    String archive = call.string("archive");
    if (archive.startsWith("/")) {
      throw ApiException.parameter("archive", "Only root can pass arbitrary filesystem paths.");
    }
    VolumeId backup = VolumeId.parse(archive);
    VolumeRights.require(
        call,
        backup,
        new VolumeRights.Use.Backup(
            () ->
                Files.getLastModifiedTime(guests.restores().file(backup))
                    .toInstant()
                    .getEpochSecond()));
    SortedMap<String, String> saved =
        guests.restores().config(guests.restores().file(backup)).values();
    requireCopy(call, saved, false);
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
    VmConfig source = guests.config(call.vmid());
    requireCopy(
        call,
        call.optional("snapname").flatMap(source::snapshot).orElse(source.values()),
        source.isTemplate());
  }

  private static void requireCopy(Call call, SortedMap<String, String> values, boolean template) {
    OptionRights.requireCopy(call, values, template);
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
