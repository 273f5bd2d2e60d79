package org.quorate.api.health;

import org.quorate.api.Permission;
import org.quorate.model.VmId;

/** Who may read recovery statements. */
final class ProtectionRights {
  static final Permission READ =
      Permission.on("/", "Sys.Audit")
          .and(
              Permission.guarded(
                  "vmid needs VM.Audit on that guest",
                  call ->
                      call.optional("vmid")
                          .map(VmId::parse)
                          .ifPresent(vmid -> call.require("/vms/" + vmid, "VM.Audit"))))
          .and(Permission.partial("only the guests that the caller may audit"));

  private ProtectionRights() {}
}
