package org.quorate.api.access;

import java.io.IOException;
import org.quorate.api.Call;
import org.quorate.api.Permission;

/** The permission rules of realm synchronization, which creates users and fills groups. */
final class SyncRights {
  private static final Permission GROUPS = Permission.on("/access/groups", "User.Modify");

  static final Permission OF_REALM =
      Permission.on("/access/realm/{realm}", "Realm.AllocateUser").and(GROUPS);

  /** Finds the realm of the job that a call names. */
  @FunctionalInterface
  interface JobRealm {
    String of(Call call) throws IOException;
  }

  private SyncRights() {}

  static Permission ofJob(JobRealm realm) {
    return GROUPS.and(
        Permission.guarded(
            "Realm.AllocateUser on the job's realm",
            call -> call.require("/access/realm/" + realm.of(call), "Realm.AllocateUser")));
  }
}
