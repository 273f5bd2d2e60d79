package org.quorate.api.disks;

import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.host.disks.DirectoryMount;
import org.quorate.host.disks.DirectoryMounts;

/**
 * {@code /nodes/{node}/disks/directory}: disks with a file system that a systemd unit mounts at
 * {@code /mnt/pve/NAME}.
 */
final class DirectoryMethods implements MethodSet {
  private static final String ALL = LocalDiskMethods.DISKS + "/directory";

  private final DirectoryMounts mounts;

  DirectoryMethods(DirectoryMounts mounts) {
    this.mounts = mounts;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            ALL,
            "List the node's disks that are mounted as directory storages.",
            Parameters.none(),
            Permission.on("/", "Sys.Audit"),
            Answering.withList(DirectoryMount.class, call -> mounts.list())),
        new Method(
            Verb.POST,
            ALL,
            "Create a file system on an empty disk and mount it at /mnt/pve/NAME.",
            DiskParameters.creating()
                .required("device", LocalDiskMethods.DEVICE, "/dev/sdb")
                .optional(
                    "filesystem", Type.oneOf("ext4", "xfs"), "File system type (default: ext4)")
                .build(),
            DiskParameters.MAY_CREATE,
            call ->
                DiskParameters.start(
                    call,
                    mounts.create(
                        call.string("name"),
                        call.string("device"),
                        call.optional("filesystem").orElse("ext4"),
                        DiskParameters.addsStorage(call)))),
        new Method(
                Verb.DELETE,
                ALL + "/{name}",
                "Unmount a directory storage's disk. Its data is kept unless the disk is wiped.",
                DiskParameters.removing().build(),
                DiskParameters.MAY_REMOVE,
                call ->
                    DiskParameters.start(
                        call, mounts.remove(call.path("name"), DiskParameters.cleanup(call))))
            .changing(ChangeScope.CLUSTER));
  }
}
