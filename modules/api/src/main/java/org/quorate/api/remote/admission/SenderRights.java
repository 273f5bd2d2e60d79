package org.quorate.api.remote.admission;

import java.io.IOException;
import java.util.Optional;
import org.quorate.access.users.Privileges;
import org.quorate.api.Call;
import org.quorate.api.rights.VolumeRights;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;

/**
 * The privileges of another cluster's account for one arriving guest.
 *
 * @param path where its privileges for that guest count
 */
record SenderRights(Call call, String path) {
  private static final String ALLOCATE = "VM.Allocate";

  /**
   * Refuses unless the account may create the guest.
   *
   * @param pool that the guest may be created in
   */
  static SenderRights of(Privileges users, UserId account, VmId guest, Optional<String> pool) {
    Privileges.Held held =
        account.equals(UserId.ROOT)
            ? (_, _) -> true
            : users
                .of(account)
                .orElseThrow(() ->
                    new Refused(
                        Refused.Reason.FORBIDDEN,
                        Message.of(
                            "access.user-inactive",
                            "'{user}' does not exist, is disabled or has expired",
                            account)));
    String own = "/vms/" + guest;
    // Privileges on /vms let it choose an ID. They must not open the files of other guests.
    Call call =
        Call.about(
            guest,
            account,
            (path, privilege) ->
                (path.equals(own) || !path.startsWith("/vms")) && held.has(path, privilege));
    String path = call.may(own, ALLOCATE) ? own : pool.map(id -> "/pool/" + id).orElse(own);
    call.require(path, ALLOCATE);
    return new SenderRights(call, path);
  }

  boolean mayUse(VolumeId image) throws IOException {
    return VolumeRights.may(call, image, new VolumeRights.Use.Cd(call.vmid()));
  }

  void requireFirewall() {
    call.require(path, "VM.Config.Network");
  }
}
