package org.quorate.api.lxc;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.guests.GuestStarter;
import org.quorate.api.guests.GuestTasks;
import org.quorate.api.guests.SnapshotRows;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.lxc.driver.Containers;
import org.quorate.guest.replication.source.Replication;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.operations.tasks.TaskBody;

/** The methods for a container's snapshots. */
record SnapshotMethods(Containers containers, HaGuestRules ha, Replication replication)
    implements MethodSet {
  private static final String SNAPSHOTS = ContainerParameters.CONTAINER + "/snapshot";
  private static final String SNAPSHOT = SNAPSHOTS + "/{snapname}";
  private static final String NAME = "snapname";
  private static final String DESCRIPTION = "description";
  private static final Permission TAKE = Permission.on(ContainerMethods.PATH, "VM.Snapshot");

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            SNAPSHOTS,
            "List the container's snapshots, including its present state as 'current'.",
            Parameters.none(),
            ContainerMethods.AUDIT,
            this::list),
        new Method(
            Verb.POST,
            SNAPSHOTS,
            "Create a snapshot of the container's volumes and configuration.",
            described().required(NAME, ContainerParameters.SNAPSHOT, "Snapshot name").build(),
            TAKE,
            this::take),
        new Method(
            Verb.DELETE,
            SNAPSHOT,
            "Delete a snapshot.",
            Parameters.builder()
                .optional(
                    "force",
                    Type.BOOLEAN,
                    "Remove the snapshot from the configuration even if a volume's snapshot cannot be deleted")
                .build(),
            TAKE,
            call ->
                task(
                    call,
                    "vzdelsnapshot",
                    log ->
                        containers
                            .snapshots()
                            .delete(call.vmid(), call.path(NAME), call.flag("force", false), log))),
        new Method(
            Verb.GET,
            SNAPSHOT + "/config",
            "Get a snapshot's configuration.",
            Parameters.none(),
            Permission.anyOn(
                ContainerMethods.PATH, "VM.Snapshot", "VM.Snapshot.Rollback", "VM.Audit"),
            call -> ContainerParameters.snapshot(containers.config(call.vmid()), call.path(NAME))),
        new Method(
            Verb.PUT,
            SNAPSHOT + "/config",
            "Update a snapshot's description.",
            described().build(),
            TAKE,
            this::describe),
        new Method(
            Verb.POST,
            SNAPSHOT + "/rollback",
            "Stop the container and roll it back to a snapshot.",
            Parameters.builder()
                .optional("start", Type.BOOLEAN, "Start the container after the rollback")
                .build(),
            Permission.anyOn(ContainerMethods.PATH, "VM.Snapshot", "VM.Snapshot.Rollback")
                .and(
                    Permission.on(ContainerMethods.PATH, "VM.PowerMgmt").ifGiven("start"),
                    Permission.guarded(
                        OptionRights.TEXT
                            + ", for the network interfaces and host resources that the rollback changes",
                        call -> requireRollback(call, containers.config(call.vmid())))),
            this::rollback));
  }

  private static Parameters.Builder described() {
    return Parameters.builder()
        .optional(DESCRIPTION, ContainerParameters.NOTES, "Snapshot description");
  }

  private static void requireRollback(Call call, ContainerConfig config) {
    config
        .atSnapshot(call.path(NAME))
        .ifPresent(saved -> OptionRights.of(call).requireReturn(config, saved));
  }

  private Object list(Call call) throws IOException {
    ContainerConfig config = containers.config(call.vmid());
    return SnapshotRows.of(
        config, config::snapshotDescription, containers.driver().running(call.vmid()));
  }

  private Object take(Call call) throws IOException {
    return task(
        call,
        "vzsnapshot",
        log -> {
          containers
              .snapshots()
              .take(call.vmid(), call.string(NAME), call.optional(DESCRIPTION).orElse(""), log);
          replication.snapshotWarning(call.vmid()).ifPresent(log::warn);
        });
  }

  private @Nullable Object describe(Call call) throws IOException, InterruptedException {
    containers
        .snapshots()
        .describe(call.vmid(), call.path(NAME), call.optional(DESCRIPTION).orElse(""));
    return null;
  }

  private Object rollback(Call call) throws IOException {
    return task(
        call,
        "vzrollback",
        log -> {
          if (call.flag("start", false) && containers.driver().running(call.vmid())) {
            ha.requireMayRestart(call.vmid());
          }
          containers
              .snapshots()
              .rollback(
                  call.vmid(),
                  call.path(NAME),
                  (present, saved) -> OptionRights.of(call).requireReturn(present, saved),
                  log);
          if (call.flag("start", false)) {
            GuestStarter.of(containers, ha).start(call.vmid(), log);
          }
        });
  }

  private Object task(Call call, String type, TaskBody body) throws IOException {
    containers.config(call.vmid());
    return GuestTasks.start(call, type, body);
  }
}
