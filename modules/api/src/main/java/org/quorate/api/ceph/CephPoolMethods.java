package org.quorate.api.ceph;

import static org.quorate.api.ceph.CommonMethods.MAY_CHANGE;
import static org.quorate.api.ceph.CommonMethods.NODE;
import static org.quorate.api.ceph.CommonMethods.get;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.ceph.CephNode;
import org.quorate.ceph.ErasurePools;
import org.quorate.ceph.PoolStorages;
import org.quorate.ceph.Pools;
import org.quorate.ceph.status.CephFileSystem;
import org.quorate.ceph.status.CephPool;
import org.quorate.ceph.status.CephPoolSettings;
import org.quorate.ceph.status.PoolStatus;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.storage.config.StorageFile;

/** Pools and CephFS. */
final class CephPoolMethods {
  private static final String ALL = NODE + "/pool";
  private static final String ONE = ALL + "/{name}";
  private static final String FILE_SYSTEM = NODE + "/fs/{name}";
  private static final Type APPLICATION = Type.oneOf("rbd", "cephfs", "rgw");
  private static final int GROUPS = 128;

  private final CephNode place;
  private final PoolStorages storages;

  CephPoolMethods(CephNode place, StorageFile storages) {
    this.place = place;
    this.storages = new PoolStorages(place, storages);
  }

  private static Parameters.Builder settings(Parameters.Builder to) {
    return to.optional("size", Type.integer(1, 7), "Number of replicas per object (default: 3)")
        .optional(
            "min_size",
            Type.integer(1, 7),
            "Minimum number of replicas required for I/O (default: 2)")
        .optional("pg_num", Type.integer(1, 32_768), "Number of placement groups (default: 128)")
        .optional(
            "pg_num_min",
            Type.integer(1, 32_768),
            "Minimum number of placement groups for the autoscaler")
        .optional("pg_autoscale_mode", Type.oneOf("on", "off", "warn"), "PG autoscaler mode")
        .optional("crush_rule", Type.matching("[A-Za-z0-9_.-]{1,80}"), "CRUSH rule")
        .optional(
            "target_size",
            Type.matching("[0-9]+[KMGT]?"),
            "Expected size of the pool for the autoscaler, in bytes or with the suffix K, M, G or T")
        .optional(
            "target_size_ratio",
            Type.NUMBER,
            "Expected size relative to other pools, for the autoscaler")
        .optional("application", APPLICATION, "Pool application (default: rbd)");
  }

  List<Method> methods() {
    List<Method> methods = new ArrayList<>();
    methods.add(
        get(
            ALL,
            "Ceph's pools.",
            Answering.withList(CephPool.class, call -> new PoolStatus(place).pools())));
    methods.add(
        new Method(
            Verb.POST,
            ALL,
            "Create a pool.",
            settings(
                    Parameters.builder()
                        .required(
                            "name", Type.matching("[A-Za-z0-9_][A-Za-z0-9_.+-]*"), "Pool name"))
                .optional(
                    Pools.KIND,
                    Type.matching("[A-Za-z0-9_-]{1,40}"),
                    "Device class to store the replicas on: hdd, ssd, nvme, …")
                .optional("add_storages", Type.BOOLEAN, "Also add a storage with the same name")
                .optional(
                    "erasure-coding",
                    Type.text(200),
                    "Create an erasure-coded pool, such as k=4,m=2")
                .build(),
            MAY_CHANGE,
            this::create));
    methods.add(CommonMethods.index(ONE, CommonMethods.MAY_LOOK, "status"));
    methods.add(
        new Method(
            Verb.GET,
            ONE + "/status",
            "Get a pool's settings.",
            Parameters.builder()
                .optional(
                    "verbose", Type.BOOLEAN, "Include usage statistics and the autoscaler status")
                .build(),
            CommonMethods.MAY_LOOK,
            Answering.with(
                CephPoolSettings.class,
                call -> new PoolStatus(place).of(call.path("name"), call.flag("verbose", false)))));
    methods.add(
        new Method(
            Verb.PUT,
            ONE,
            "Change a pool.",
            settings(Parameters.builder()).build(),
            MAY_CHANGE,
            call ->
                task(
                    call,
                    "cephsetpool",
                    call.path("name"),
                    log -> {
                      new Pools(place)
                          .change(call.path("name"), given(call), call.optional("application"));
                    })));
    methods.add(
        new Method(
                Verb.DELETE,
                ONE,
                "Remove a pool.",
                Parameters.builder()
                    .optional(
                        "force", Type.BOOLEAN, "Remove the pool even if it contains disk images")
                    .optional(
                        "remove_storages",
                        Type.BOOLEAN,
                        "Also remove the storages that use the pool")
                    .optional(
                        "remove_ecprofile",
                        Type.BOOLEAN,
                        "Also remove the pool's erasure code profile (default: 1)")
                    .build(),
                MAY_CHANGE,
                call ->
                    task(
                        call,
                        "cephdestroypool",
                        call.path("name"),
                        log ->
                            storages.destroyPool(
                                call.path("name"),
                                call.flag("force", false),
                                call.flag("remove_storages", false),
                                call.flag("remove_ecprofile", true),
                                log)))
            .changing(ChangeScope.CLUSTER));
    methods.add(
        get(
            NODE + "/fs",
            "List the CephFS file systems.",
            Answering.withList(CephFileSystem.class, call -> new PoolStatus(place).fileSystems())));
    methods.add(
        new Method(
            Verb.POST,
            FILE_SYSTEM,
            "Create a CephFS file system.",
            Parameters.builder()
                .optional(
                    "pg_num", Type.integer(8, 32_768), "Number of placement groups (default: 128)")
                .optional("add-storage", Type.BOOLEAN, "Also add a storage with the same name")
                .build(),
            MAY_CHANGE,
            call ->
                task(
                    call,
                    "cephfscreate",
                    call.path("name"),
                    log ->
                        storages.createFileSystem(
                            call.path("name"),
                            call.integer("pg_num", GROUPS),
                            call.flag("add-storage", false),
                            log))));
    methods.add(
        new Method(
                Verb.DELETE,
                FILE_SYSTEM,
                "Remove a CephFS file system and its files.",
                Parameters.builder()
                    .optional("remove-pools", Type.BOOLEAN, "Also remove the file system's pools")
                    .optional(
                        "remove-storages",
                        Type.BOOLEAN,
                        "Also remove the storages that use the file system")
                    .build(),
                MAY_CHANGE,
                call ->
                    task(
                        call,
                        "cephfsdestroy",
                        call.path("name"),
                        log ->
                            storages.destroyFileSystem(
                                call.path("name"),
                                call.flag("remove-storages", false),
                                call.flag("remove-pools", false),
                                log)))
            .changing(ChangeScope.CLUSTER));
    return methods;
  }

  private interface Work {
    void run(Progress progress) throws IOException;
  }

  private static Object task(Call call, String type, String name, Work work) {
    String id = name.replaceAll("[^A-Za-z0-9_.+-]", "_");
    return call.tasks().start(type, id, call.user(), log -> work.run(log)).toString();
  }

  /** The given parameters of the pool itself. */
  private static Map<String, String> given(Call call) {
    Map<String, String> settings = new LinkedHashMap<>(call.all());
    settings.keySet().removeAll(List.of("name", "application", "add_storages", "erasure-coding"));
    return settings;
  }

  private Object create(Call call) throws IOException {
    String name = call.string("name");
    boolean storage = call.flag("add_storages", false);
    if (storage) {
      storages.requireFree(name);
    }
    String application = call.optional("application").orElse("rbd");
    Optional<ErasurePools.Code> code =
        call.optional("erasure-coding").map(ErasurePools.Code::parse);
    if (code.isPresent() && call.optional(Pools.KIND).isPresent()) {
      throw new InvalidInput(
          Message.of(
              "ceph.erasure.class-option",
              "'{option}' applies only to replicated pools: specify it in 'erasure-coding', such as k=2,m=2,device-class=ssd",
              Pools.KIND));
    }
    return task(
        call,
        "cephcreatepool",
        name,
        log -> storages.createPool(name, code, given(call), application, storage, log));
  }
}
