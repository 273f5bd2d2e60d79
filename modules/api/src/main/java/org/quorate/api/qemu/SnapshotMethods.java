package org.quorate.api.qemu;

import java.io.IOException;
import java.util.List;
import java.util.Map;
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
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.vm.Guests;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.model.ObjectKind;
import org.quorate.model.VmId;
import org.quorate.operations.tasks.TaskBody;

/** The methods for a guest's snapshots. */
final class SnapshotMethods implements MethodSet {
  private static final String SNAPSHOTS = QemuMethods.GUEST + "/snapshot";
  private static final String SNAPSHOT = SNAPSHOTS + "/{snapname}";
  private static final int MAX_DESCRIPTION = 8192;
  private static final Permission MAY_TAKE = Permission.on("/vms/{vmid}", "VM.Snapshot");

  private final Guests guests;
  private final HaGuestRules ha;

  SnapshotMethods(Guests guests, HaGuestRules ha) {
    this.guests = guests;
    this.ha = ha;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            SNAPSHOTS,
            "List the VM's snapshots, including its present state as 'current'.",
            Parameters.none(),
            Permission.on("/vms/{vmid}", "VM.Audit"),
            this::list),
        new Method(
            Verb.POST,
            SNAPSHOTS,
            "Create a snapshot of the VM's disks and configuration.",
            Parameters.builder()
                .required("snapname", Type.text(40), "Snapshot name")
                .optional("description", Type.text(MAX_DESCRIPTION), "Snapshot description")
                .optional("vmstate", Type.BOOLEAN, "Include the RAM of a running VM")
                .build(),
            MAY_TAKE,
            this::take),
        new Method(
            Verb.GET,
            SNAPSHOT,
            "Directory index.",
            Parameters.none(),
            Permission.anyUser(),
            call -> List.of(Map.of("cmd", "rollback"), Map.of("cmd", "config"))),
        new Method(
            Verb.DELETE,
            SNAPSHOT,
            "Delete a snapshot.",
            Parameters.builder()
                .optional(
                    "force",
                    Type.BOOLEAN,
                    "Remove the snapshot from the configuration even if a disk snapshot cannot be deleted")
                .build(),
            MAY_TAKE,
            this::delete),
        new Method(
            Verb.GET,
            SNAPSHOT + "/config",
            "Get a snapshot's configuration.",
            Parameters.none(),
            Permission.anyOn("/vms/{vmid}", "VM.Snapshot", "VM.Snapshot.Rollback", "VM.Audit"),
            this::config),
        new Method(
            Verb.PUT,
            SNAPSHOT + "/config",
            "Update a snapshot's description.",
            Parameters.builder()
                .optional("description", Type.text(MAX_DESCRIPTION), "Snapshot description")
                .build(),
            MAY_TAKE,
            this::describe),
        new Method(
            Verb.POST,
            SNAPSHOT + "/rollback",
            "Roll the VM back to a snapshot. If the snapshot includes RAM, the VM resumes from it.",
            Parameters.builder()
                .optional("start", Type.BOOLEAN, "Start the VM after the rollback")
                .build(),
            new GuestRights(guests).rollback(),
            this::rollback));
  }

  private Object list(Call call) throws IOException {
    VmConfig config = guests.config(call.vmid());
    return SnapshotRows.of(
        config, config::snapshotDescription, guests.driver().running(call.vmid()));
  }

  private Object config(Call call) throws IOException {
    VmConfig config = guests.config(call.vmid());
    String name = call.path("snapname");
    return GuestOptions.json(
        config.snapshot(name).orElseThrow(() -> ObjectKind.SNAPSHOT.missing(name)),
        config.snapshotDescription(name),
        config);
  }

  private @Nullable Object describe(Call call) throws IOException, InterruptedException {
    String description = call.optional("description").orElse("");
    guests.snapshots().describe(call.vmid(), call.path("snapname"), description);
    return null;
  }

  private Object take(Call call) throws IOException {
    VmId vmid = call.vmid();
    String name = call.string("snapname");
    String description = call.optional("description").orElse("");
    boolean memory = call.flag("vmstate", false);
    return task(
        call,
        "qmsnapshot",
        log -> {
          guests.snapshots().take(vmid, name, description, memory, log);
          guests.replication().snapshotWarning(vmid).ifPresent(log::warn);
        });
  }

  private Object delete(Call call) throws IOException {
    VmId vmid = call.vmid();
    String name = call.path("snapname");
    boolean force = call.flag("force", false);
    return task(call, "qmdelsnapshot", log -> guests.snapshots().delete(vmid, name, force, log));
  }

  private Object rollback(Call call) throws IOException {
    VmId vmid = call.vmid();
    String name = call.path("snapname");
    boolean start = call.flag("start", false);
    return task(
        call,
        "qmrollback",
        log -> {
          boolean memory =
              guests
                  .config(vmid)
                  .snapshot(name)
                  .filter(saved -> saved.containsKey("vmstate"))
                  .isPresent();
          if ((start || memory) && guests.driver().running(vmid)) {
            ha.requireMayRestart(vmid);
          }
          guests.snapshots().rollback(vmid, name, log);
          if (start || guests.driver().isHibernated(vmid)) {
            GuestStarter.of(guests, ha).start(vmid, log);
          }
        });
  }

  private Object task(Call call, String type, TaskBody body) throws IOException {
    guests.config(call.vmid());
    return GuestTasks.start(call, type, body);
  }
}
