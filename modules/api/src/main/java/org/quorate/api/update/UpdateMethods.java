package org.quorate.api.update;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.update.UpdateOptions;
import org.quorate.update.leader.UpdateControl;
import org.quorate.update.leader.UpdatePlan;
import org.quorate.update.leader.UpdateProgress;

/** {@code /cluster/quorate/update}: the rolling update and the rolling reboot. */
public final class UpdateMethods implements MethodSet {
  static final Type FILE = Type.matching("/[^\\p{Cntrl}]{1,1000}\\.deb");
  static final String FILE_DESCRIPTION =
      "Install this package file instead of the available upgrades: an absolute path that exists on every node";

  private static final String UPDATE = "/cluster/quorate/update";

  private final UpdateControl control;

  public UpdateMethods(UpdateControl control) {
    this.control = control;
  }

  @Override
  public List<Method> methods() {
    Permission root = Permission.rootOnly();
    return List.of(
        new Method(
            Verb.GET,
            UPDATE,
            "Get the progress of the current or last rolling update on each node.",
            Parameters.none(),
            Permission.on("/", "Sys.Audit")
                .and(Permission.partial("reasons and notes only with VM.Audit on /vms")),
            Answering.with(
                UpdateProgress.class, call -> control.status(call.may("/vms", "VM.Audit")))),
        new Method(
            Verb.GET,
            UPDATE + "/plan",
            "Show what a rolling update would do: the order of the nodes, their packages and reboots, and the guests that cannot migrate.",
            packages(common()).build(),
            root,
            Answering.with(
                UpdatePlan.class, call -> control.plan(options(call, true), call.list("nodes")))),
        new Method(
            Verb.POST,
            UPDATE,
            "Start a rolling update: one node at a time is emptied, updated, rebooted if needed, and gets its guests back.",
            scheduled(packages(common())).build(),
            root,
            Answering.with(UpdateProgress.class, call -> start(call, true))),
        new Method(
            Verb.POST,
            UPDATE + "/reboot",
            "Start a rolling reboot: as a rolling update, without installing packages.",
            scheduled(common()).build(),
            root,
            Answering.with(UpdateProgress.class, call -> start(call, false))),
        new Method(
            Verb.POST,
            UPDATE + "/pause",
            "Pause the rolling update when the current node is done.",
            Parameters.none(),
            root,
            Answering.with(UpdateProgress.class, call -> control.pause(call.user()))),
        new Method(
            Verb.POST,
            UPDATE + "/resume",
            "Continue a paused rolling update, or retry the step at which it failed.",
            Parameters.none(),
            root,
            Answering.with(UpdateProgress.class, call -> control.resume(call.user()))),
        new Method(
            Verb.POST,
            UPDATE + "/abort",
            "End the rolling update. A running installation or reboot finishes, and the node gets its guests back.",
            Parameters.none(),
            root,
            Answering.with(UpdateProgress.class, call -> control.abort(call.user()))));
  }

  private static Parameters.Builder common() {
    return Parameters.builder()
        .optional("nodes", Type.LIST, "Only these nodes (default: all)")
        .optional(
            "unmovable",
            Type.oneOf("refuse", "stop"),
            "For guests that cannot migrate: refuse the run (default), or shut them down and start them again afterwards")
        .optional(
            "ignore",
            Type.LIST,
            "Health checks that do not hold the run up: ceph, links, space, storages");
  }

  private static Parameters.Builder packages(Parameters.Builder to) {
    return to.optional("file", FILE, FILE_DESCRIPTION)
        .optional(
            "reboot",
            Type.oneOf("auto", "always", "never"),
            "When to reboot a node (default: auto, if its packages need that)");
  }

  private static Parameters.Builder scheduled(Parameters.Builder to) {
    return to.optional(
            "at",
            Type.text(128),
            "Begin at the next occurrence of this calendar event, such as 'sat 02:00' (default: now)")
        .optional(
            "timeout",
            Type.integer(1, 1440),
            "Minutes after which a wait fails the run; migrations get four times as long (default: 30)");
  }

  private static UpdateOptions options(Call call, boolean packages) {
    String reboot = packages ? call.optional("reboot").orElse("auto") : "always";
    return new UpdateOptions(
        packages,
        call.optional("file").orElse(""),
        UpdateOptions.Reboot.valueOf(reboot.toUpperCase(Locale.ROOT)),
        call.optional("unmovable").equals(Optional.of("stop")),
        Set.copyOf(call.list("ignore")),
        call.integer("timeout", 30));
  }

  private UpdateProgress start(Call call, boolean packages)
      throws IOException, InterruptedException {
    return control.start(
        options(call, packages), call.list("nodes"), call.optional("at"), call.user());
  }
}
