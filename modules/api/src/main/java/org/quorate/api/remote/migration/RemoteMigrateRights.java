package org.quorate.api.remote.migration;

import org.quorate.api.Permission;
import org.quorate.api.guests.GuestMigrateMethods;

/** Who may migrate a guest to another cluster. */
final class RemoteMigrateRights {
  /** The other cluster gets the guest's disks and memory, whether it is paired or not. */
  static final Permission MAY =
      GuestMigrateMethods.MAY.and(
          Permission.on("/", "Sys.Modify"),
          Permission.guarded(
              "'delete' needs VM.Allocate, and 'allow-unfiltered' VM.Config.Network",
              call -> {
                if (call.flag("delete", false)) {
                  call.require("/vms/" + call.vmid(), "VM.Allocate");
                }
                if (call.flag("allow-unfiltered", false)) {
                  call.require("/vms/" + call.vmid(), "VM.Config.Network");
                }
              }));

  private RemoteMigrateRights() {}
}
