package org.quorate.api.guests;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.GuestView;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.config.EditableConfig;
import org.quorate.guest.snapshot.GuestSnapshots;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.replication.source.Replication;
import org.quorate.model.GuestType;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.json.OptionValue;
import org.quorate.operations.tasks.TaskBody;

/**
 * The methods for the snapshots of one type of guest.
 *
 * @param json the configuration of a snapshot as an answer
 */
public record SnapshotMethods<C extends EditableConfig<C>>(
    GuestDriver driver,
    ConfigStore<C> configs,
    GuestSnapshots<C> snapshots,
    GuestStarter starter,
    HaGuestRules ha,
    Replication replication,
    Permission mayRollBack,
    BiFunction<C, String, Map<String, OptionValue>> json)
    implements MethodSet {
  private static final String NAME = "snapname";
  private static final String DESCRIPTION = "description";
  private static final String MEMORY = "vmstate";
  private static final Permission MAY_TAKE = Permission.on("/vms/{vmid}", "VM.Snapshot");

  @Override
  public List<Method> methods() {
    String all = "/nodes/{node}/" + driver.type().apiName() + "/{vmid}/snapshot";
    String one = all + "/{snapname}";
    String guest = isVm() ? "VM" : "container";
    String disk = isVm() ? "disk" : "volume";
    Parameters.Builder take =
        described(Parameters.builder().required(NAME, Type.text(40), "Snapshot name"));
    List<Method> methods = new ArrayList<>();
    if (isVm()) {
      take = take.optional(MEMORY, Type.BOOLEAN, "Include the RAM of a running VM");
      methods.add(
          new Method(
              Verb.GET,
              one,
              "Directory index.",
              Parameters.none(),
              Permission.anyUser(),
              call -> List.of(Map.of("cmd", "rollback"), Map.of("cmd", "config"))));
    }
    Collections.addAll(
        methods,
        new Method(
            Verb.GET,
            all,
            "List the " + guest + "'s snapshots, including its present state as 'current'.",
            Parameters.none(),
            Permission.on("/vms/{vmid}", "VM.Audit"),
            Answering.withList(
                SnapshotRow.class,
                call -> SnapshotRow.of(configs.require(call.vmid()), driver.running(call.vmid())))),
        new Method(
                Verb.POST,
                all,
                "Create a snapshot of the " + guest + "'s " + disk + "s and configuration.",
                take.build(),
                MAY_TAKE,
                call -> task(call, "qmsnapshot", "vzsnapshot", log -> take(call, log)))
            .growing(Method.Growth.ALWAYS),
        new Method(
            Verb.DELETE,
            one,
            "Delete a snapshot.",
            Parameters.builder()
                .optional(
                    "force",
                    Type.BOOLEAN,
                    "Remove the snapshot from the configuration even if a %s snapshot cannot be deleted"
                        .formatted(isVm() ? "disk" : "volume's"))
                .build(),
            MAY_TAKE,
            call -> task(call, "qmdelsnapshot", "vzdelsnapshot", log -> delete(call, log))),
        new Method(
            Verb.GET,
            one + "/config",
            "Get a snapshot's configuration.",
            Parameters.none(),
            Permission.anyOn("/vms/{vmid}", "VM.Snapshot", "VM.Snapshot.Rollback", "VM.Audit"),
            Answering.with(
                ConfigParameters.OPTIONS,
                call ->
                    GuestView.options(
                        call, json.apply(configs.require(call.vmid()), call.path(NAME))))),
        new Method(
                Verb.PUT,
                one + "/config",
                "Update a snapshot's description.",
                described(Parameters.builder()).build(),
                MAY_TAKE,
                this::describe)
            .growing(Method.Growth.ALWAYS),
        new Method(
                Verb.POST,
                one + "/rollback",
                isVm()
                    ? "Roll the VM back to a snapshot. If the snapshot includes RAM, the VM resumes from it."
                    : "Stop the container and roll it back to a snapshot.",
                Parameters.builder()
                    .optional("start", Type.BOOLEAN, "Start the " + guest + " after the rollback")
                    .build(),
                mayRollBack,
                call -> task(call, "qmrollback", "vzrollback", log -> rollback(call, log)))
            .changing(ChangeScope.of(driver.type()))
            .growing(Method.Growth.ALWAYS));
    return methods;
  }

  private static Parameters.Builder described(Parameters.Builder to) {
    return to.optional(DESCRIPTION, Type.text(8192), "Snapshot description");
  }

  private void take(Call call, Progress log) throws IOException, InterruptedException {
    String description = call.optional(DESCRIPTION).orElse("");
    snapshots.take(call.vmid(), call.string(NAME), description, call.flag(MEMORY, false), log);
    replication.snapshotWarning(call.vmid()).ifPresent(log::warn);
  }

  private void delete(Call call, Progress log) throws IOException, InterruptedException {
    snapshots.delete(call.vmid(), call.path(NAME), call.flag("force", false), log);
  }

  private @Nullable Object describe(Call call) throws IOException, InterruptedException {
    snapshots.describe(call.vmid(), call.path(NAME), call.optional(DESCRIPTION).orElse(""));
    return null;
  }

  private void rollback(Call call, Progress log) throws IOException, InterruptedException {
    VmId vmid = call.vmid();
    Uninterruptible.Action work =
        () -> {
          snapshots.rollback(
              vmid, call.path(NAME), () -> RepeatedRights.require(call, mayRollBack), log);
          if (startsAfterRollback(call)) {
            starter.start(vmid, log);
          }
        };
    if (startsAfterRollback(call) && driver.running(vmid)) {
      driver.requireMayRestart(vmid);
      ha.requireMayRestart(vmid);
      snapshots.restarting(vmid, work);
    } else {
      work.run();
    }
  }

  private boolean startsAfterRollback(Call call) throws IOException {
    var saved = configs.require(call.vmid()).snapshot(call.path(NAME));
    return call.flag("start", false)
        || (isVm() && saved.filter(values -> values.containsKey(MEMORY)).isPresent());
  }

  private Object task(Call call, String ofVm, String ofContainer, TaskBody body)
      throws IOException {
    configs.require(call.vmid());
    return GuestTasks.start(call, isVm() ? ofVm : ofContainer, body);
  }

  private boolean isVm() {
    return driver.type() == GuestType.VM;
  }
}
