package org.quorate.api.lxc;

import java.io.IOException;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Permission;
import org.quorate.api.guests.AllocationRights;
import org.quorate.api.guests.GuestRegistrations;
import org.quorate.api.rights.VolumeRights;
import org.quorate.guest.lxc.driver.Containers;
import org.quorate.storage.VolumeId;

/** The permission rules of the three ways to a new container: create, restore and clone. */
record CreationRights(Containers containers, GuestRegistrations registrations) {
  Permission create() {
    return AllocationRights.CREATE.and(
        Permission.guarded(
            "VM.Allocate on the pool applies only to a free VMID, VM.Backup only to a restore over an existing container; with `start`: VM.PowerMgmt; "
                + OptionRights.TEXT
                + ", also for what a backup contains; [access to the template or backup](../guide/access.md#volumes), and Datastore.AllocateSpace on the target storages",
            this::requireCreate));
  }

  private AllocationRights allocation() {
    return new AllocationRights(containers.configs(), containers.driver(), registrations);
  }

  private void requireCreate(Call call) throws IOException {
    boolean restores = CreationParameters.isRestore(call);
    boolean replaces =
        (restores || CreationParameters.overwrites(call)) && allocation().replaces(call);
    OptionRights options =
        new OptionRights(call, call.vmid(), allocation().requireCreation(call, replaces));
    String archive = call.string(CreationParameters.ARCHIVE);
    if (archive.startsWith("/")) {
      throw ApiException.parameter(
          CreationParameters.ARCHIVE, "Only root can pass arbitrary filesystem paths.");
    }
    options.requireNew(ContainerParameters.givenAtCreation(call));
    VolumeRights.require(call, VolumeId.parse(archive), new VolumeRights.Use.Template());
    CreationParameters.creation(call, 0).volumeOptions().forEach(options::requireVolume);
  }
}
