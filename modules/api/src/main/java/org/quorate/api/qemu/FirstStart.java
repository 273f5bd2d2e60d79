package org.quorate.api.qemu;

import java.io.IOException;
import org.quorate.api.Call;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.guest.StartOptions;
import org.quorate.guest.vm.Guests;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.model.Progress;
import org.quorate.model.VmId;

/**
 * The actions after a guest was created.
 *
 * @param start whether to start it immediately
 * @param managed whether to add it to HA
 */
record FirstStart(boolean start, boolean managed) {
  private static final String MANAGED = "ha-managed";

  static Parameters.Builder declare(Parameters.Builder to) {
    return to.optional("start", Type.BOOLEAN, "Start the VM after it is created")
        .optional(MANAGED, Type.BOOLEAN, "Add the VM as an HA resource after it is created");
  }

  static FirstStart of(Call call) {
    return new FirstStart(call.flag("start", false), call.flag(MANAGED, false));
  }

  void begin(Guests guests, HaGuestRules ha, VmId vmid, Progress log)
      throws IOException, InterruptedException {
    if (managed) {
      ha.manage(vmid, start, log);
    } else if (start) {
      guests.driver().start(vmid, StartOptions.DEFAULT, log);
    }
  }
}
