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
import org.quorate.host.disks.ZfsPoolUsage;
import org.quorate.host.disks.ZfsPools;

/** {@code /nodes/{node}/disks/zfs}: ZFS pools. */
final class ZfsMethods implements MethodSet {
  private static final String ALL = LocalDiskMethods.DISKS + "/zfs";
  private static final String ONE = ALL + "/{name}";

  private final ZfsPools pools;

  ZfsMethods(ZfsPools pools) {
    this.pools = pools;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            ALL,
            "List the node's ZFS pools.",
            Parameters.none(),
            Permission.on("/", "Sys.Audit"),
            Answering.withList(ZfsPoolUsage.class, call -> pools.list())),
        new Method(
            Verb.GET,
            ONE,
            "Get the status of a ZFS pool and its disks.",
            Parameters.none(),
            Permission.on("/", "Sys.Audit"),
            call -> pools.status(call.path("name"))),
        new Method(
            Verb.POST,
            ALL,
            "Create a ZFS pool on empty disks.",
            DiskParameters.creating()
                .required("devices", Type.LIST, "/dev/sdb,/dev/sdc")
                .required(
                    "raidlevel",
                    Type.oneOf(ZfsPools.RAID_LEVELS.toArray(String[]::new)),
                    "RAID level: mirror, raidz, …")
                .optional(
                    "ashift", Type.integer(9, 16), "Sector size as a power of two (default: 12)")
                .optional(
                    "compression",
                    Type.oneOf("on", "off", "gzip", "lz4", "lzjb", "zle", "zstd"),
                    "Compression algorithm (default: on)")
                .optional(
                    "draid-config",
                    Type.matching("(?:data|spares)=[0-9]{1,3}(?:,(?:data|spares)=[0-9]{1,3})?"),
                    "dRAID layout: data=DISKS,spares=DISKS")
                .build(),
            DiskParameters.MAY_CREATE,
            this::create),
        new Method(
                Verb.DELETE,
                ONE,
                "Destroy an empty ZFS pool.",
                DiskParameters.removing().build(),
                DiskParameters.MAY_REMOVE,
                call ->
                    DiskParameters.start(
                        call, pools.destroy(call.path("name"), DiskParameters.cleanup(call))))
            .changing(ChangeScope.CLUSTER));
  }

  private Object create(Call call) throws IOException, InterruptedException {
    ZfsPools.NewPool pool =
        new ZfsPools.NewPool(
            call.string("name"),
            call.list("devices"),
            call.string("raidlevel"),
            call.optional("draid-config").orElse(""),
            call.integer("ashift", 12),
            call.optional("compression").orElse("on"));
    return DiskParameters.start(call, pools.create(pool, DiskParameters.addsStorage(call)));
  }
}
