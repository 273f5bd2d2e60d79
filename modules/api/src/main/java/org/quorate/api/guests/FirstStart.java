package org.quorate.api.guests;

import java.io.IOException;
import org.quorate.api.Call;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.model.Progress;
import org.quorate.model.VmId;

/**
 * The actions after a guest was created.
 *
 * @param start whether to start it immediately
 * @param managed whether to add it to HA
 */
public record FirstStart(boolean start, boolean managed) {
  private static final String MANAGED = "ha-managed";

  /**
   * @param noun what the descriptions call the guest
   */
  public static Parameters.Builder declare(Parameters.Builder to, String noun) {
    return to.optional("start", Type.BOOLEAN, "Start the " + noun + " after it is created")
        .optional(
            MANAGED, Type.BOOLEAN, "Add the " + noun + " as an HA resource after it is created");
  }

  public static FirstStart of(Call call) {
    return new FirstStart(call.flag("start", false), call.flag(MANAGED, false));
  }

  public void begin(GuestStarter starter, HaGuestRules ha, VmId vmid, Progress log)
      throws IOException, InterruptedException {
    if (managed) {
      ha.manage(vmid, start, log);
    } else if (start) {
      starter.start(vmid, log);
    }
  }
}
