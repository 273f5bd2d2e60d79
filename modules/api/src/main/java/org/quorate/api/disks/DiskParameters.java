package org.quorate.api.disks;

import org.quorate.api.Call;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.host.disks.DiskCleanup;
import org.quorate.host.disks.DiskOperation;

/** The common parameters for creating and removing storage on local disks. */
final class DiskParameters {
  static final Permission MAY_CREATE = withStorage("add_storage");
  static final Permission MAY_REMOVE = withStorage("cleanup-config");

  private DiskParameters() {}

  private static Permission withStorage(String parameter) {
    return Permission.on("/", "Sys.Modify")
        .and(Permission.on("/storage", "Datastore.Allocate").ifGiven(parameter));
  }

  static Parameters.Builder creating() {
    return Parameters.builder()
        .required("name", Type.STORAGE, "Name of the volume group, pool or directory")
        .optional("add_storage", Type.BOOLEAN, "Also add a storage with the same name");
  }

  static Parameters.Builder removing() {
    return Parameters.builder()
        .optional(
            "cleanup-config", Type.BOOLEAN, "Also remove this node from the storage's node list")
        .optional("cleanup-disks", Type.BOOLEAN, "Also wipe the disks");
  }

  static boolean addsStorage(Call call) {
    return call.flag("add_storage", false);
  }

  static DiskCleanup cleanup(Call call) {
    return new DiskCleanup(call.flag("cleanup-config", false), call.flag("cleanup-disks", false));
  }

  /** Runs the operation as a task of the caller, and returns its UPID. */
  static String start(Call call, DiskOperation operation) {
    return call.tasks()
        .start(operation.type(), operation.subject(), call.user(), operation.steps()::run)
        .toString();
  }
}
