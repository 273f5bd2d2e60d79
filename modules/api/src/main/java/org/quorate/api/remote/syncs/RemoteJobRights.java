package org.quorate.api.remote.syncs;

import org.quorate.api.Permission;
import org.quorate.guest.remote.job.RemoteCoverage;
import org.quorate.guest.remote.job.RemoteJob;
import org.quorate.model.VmId;

/** A job sends guests' data off the site, so it takes the rights of both. */
final class RemoteJobRights {
  static final Permission READ = Permission.on("/", "Sys.Audit");
  static final Permission STATUS = Permission.rows("/vms/{guest}", "VM.Audit");
  static final Permission LOG = Permission.on("/vms/{vmid}", "VM.Audit");

  static final Permission CHANGE =
      Permission.guarded(
          "Sys.Modify on /, and VM.Replicate on the given guests or pool",
          call -> {
            call.require("/", "Sys.Modify");
            for (String guest : call.list("guests")) {
              call.require("/vms/" + VmId.parse(guest), "VM.Replicate");
            }
            call.optional("pool").ifPresent(pool -> call.require("/pool/" + pool, "VM.Replicate"));
          });

  private RemoteJobRights() {}

  static Permission sync(RemoteCoverage coverage) {
    return Permission.guarded(
        "VM.Replicate on the guest; without an enabled job for it, also Sys.Modify on /",
        call -> {
          call.require("/vms/" + call.vmid(), "VM.Replicate");
          if (coverage.jobOf(call.vmid()).filter(RemoteJob::enabled).isEmpty()) {
            call.require("/", "Sys.Modify");
          }
        });
  }
}
