package org.quorate.api.guests;

import java.io.IOException;
import org.quorate.api.Call;
import org.quorate.api.Permission;

/** A task may wait for its guest's lock, while the configuration that was checked changes. */
public final class RepeatedRights {
  private RepeatedRights() {}

  /** Checks a method's {@link Permission.Guarded} rules again. Call with the guest's lock held. */
  public static void require(Call call, Permission permission) throws IOException {
    for (Permission rule : permission.parts()) {
      if (!call.isRoot() && rule instanceof Permission.Guarded guarded) {
        guarded.guard().check(call);
      }
    }
  }
}
