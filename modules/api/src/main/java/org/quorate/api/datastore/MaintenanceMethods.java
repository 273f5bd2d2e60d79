package org.quorate.api.datastore;

import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.health.datastore.DatastoreMaintenance;
import org.quorate.health.datastore.DatastoreStatus;
import org.quorate.health.datastore.DatastoreSync;
import org.quorate.model.StorageId;

/** A datastore's status, garbage collection, verification and sync. */
public final class MaintenanceMethods implements MethodSet {
  private static final String PATH = "/nodes/{node}/storage/{storage}/quorate/";
  private static final String STORAGE = "/storage/{storage}";

  /** It also grants access to every guest's backups on a storage. */
  private static final String ALLOCATE = "Datastore.Allocate";

  private final DatastoreMaintenance maintenance;

  public MaintenanceMethods(DatastoreMaintenance maintenance) {
    this.maintenance = maintenance;
  }

  @Override
  public List<Method> methods() {
    Permission administrator = Permission.on(STORAGE, ALLOCATE);
    return List.of(
        new Method(
            Verb.GET,
            PATH + "datastore",
            "Show a datastore's usage and deduplication, and the last and next runs of its jobs.",
            Parameters.none(),
            Permission.anyOn(STORAGE, "Datastore.Audit", ALLOCATE),
            Answering.with(DatastoreStatus.class, call -> maintenance.status(storage(call)))),
        new Method(
            Verb.POST,
            PATH + "gc",
            "Run a datastore's garbage collection, which removes the chunks that no backup uses.",
            Parameters.builder()
                .optional(
                    "abort-writer",
                    Type.matching("\\w[\\w.-]{0,254}"),
                    "First abort this unfinished backup of a host that is gone; the last collection's log names it")
                .optional(
                    "forget-missing",
                    Type.BOOLEAN,
                    "Give up the backups that have vanished without a removal, and delete their chunks")
                .build(),
            administrator,
            call ->
                maintenance
                    .collect(
                        call.tasks(),
                        call.user(),
                        storage(call),
                        call.optional("abort-writer"),
                        call.flag("forget-missing", false))
                    .toString()),
        new Method(
            Verb.POST,
            PATH + "verify",
            "Verify all backups in a datastore.",
            Parameters.none(),
            administrator,
            call -> maintenance.verify(call.tasks(), call.user(), storage(call)).toString()),
        new Method(
            Verb.POST,
            PATH + "sync",
            "Copy a datastore's new backups to another datastore, and apply the target's retention.",
            Parameters.builder()
                .required("target", Type.STORAGE, "The datastore to copy to")
                .optional(
                    "again",
                    Type.BOOLEAN,
                    "Also copy the backups that were removed from the target")
                .build(),
            administrator.and(
                Permission.on("/storage/{target}", ALLOCATE),
                Permission.partial(
                    "unencrypted backups of the cluster configuration to the target only for root@pam")),
            call ->
                maintenance
                    .sync(
                        call.tasks(),
                        call.user(),
                        new DatastoreSync(
                            storage(call),
                            new StorageId(call.string("target")),
                            call.flag("again", false),
                            call.isRoot()))
                    .toString()));
  }

  private static StorageId storage(Call call) {
    return new StorageId(call.path("storage"));
  }
}
