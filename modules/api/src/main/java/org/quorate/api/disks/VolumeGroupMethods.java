package org.quorate.api.disks;

import java.io.IOException;
import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.host.disks.LvmTree;
import org.quorate.host.disks.ThinPoolUsage;
import org.quorate.host.disks.VolumeGroups;

/** {@code /nodes/{node}/disks/lvm} and {@code …/lvmthin}: volume groups and their thin pools. */
final class VolumeGroupMethods implements MethodSet {
  private static final String GROUPS = LocalDiskMethods.DISKS + "/lvm";
  private static final String POOLS = LocalDiskMethods.DISKS + "/lvmthin";
  private static final Type GROUP = Type.matching("[A-Za-z0-9+_.][A-Za-z0-9+_.-]{0,126}");

  private final VolumeGroups groups;

  VolumeGroupMethods(VolumeGroups groups) {
    this.groups = groups;
  }

  @Override
  public List<Method> methods() {
    Permission look = Permission.on("/", "Sys.Audit");
    Parameters device =
        DiskParameters.creating().required("device", LocalDiskMethods.DEVICE, "/dev/sdb").build();
    return List.of(
        new Method(
            Verb.GET,
            GROUPS,
            "List the node's LVM volume groups and their physical volumes.",
            Parameters.none(),
            look,
            Answering.with(LvmTree.class, call -> groups.list())),
        new Method(
            Verb.POST,
            GROUPS,
            "Create a volume group on an empty disk.",
            device,
            DiskParameters.MAY_CREATE,
            call -> create(call, false)),
        new Method(
                Verb.DELETE,
                GROUPS + "/{name}",
                "Remove an empty volume group.",
                DiskParameters.removing().build(),
                DiskParameters.MAY_REMOVE,
                call ->
                    DiskParameters.start(
                        call, groups.remove(call.path("name"), DiskParameters.cleanup(call))))
            .changing(ChangeScope.CLUSTER),
        new Method(
            Verb.GET,
            POOLS,
            "List the node's LVM thin pools and their usage.",
            Parameters.none(),
            look,
            Answering.withList(ThinPoolUsage.class, call -> groups.thinPools())),
        new Method(
            Verb.POST,
            POOLS,
            "Create a volume group on an empty disk, with a thin pool that uses nearly all of its space.",
            device,
            DiskParameters.MAY_CREATE,
            call -> create(call, true)),
        new Method(
                Verb.DELETE,
                POOLS + "/{name}",
                "Remove an empty thin pool; wiping its disks also removes its volume group.",
                DiskParameters.removing()
                    .required("volume-group", GROUP, "Volume group of the thin pool")
                    .build(),
                DiskParameters.MAY_REMOVE,
                call ->
                    DiskParameters.start(
                        call,
                        groups.removeThinPool(
                            call.string("volume-group"),
                            call.path("name"),
                            DiskParameters.cleanup(call))))
            .changing(ChangeScope.CLUSTER));
  }

  private Object create(Call call, boolean thin) throws IOException, InterruptedException {
    return DiskParameters.start(
        call,
        groups.create(
            call.string("name"), call.string("device"), thin, DiskParameters.addsStorage(call)));
  }
}
