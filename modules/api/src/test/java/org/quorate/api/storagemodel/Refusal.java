package org.quorate.api.storagemodel;

import static org.quorate.api.storagemodel.Context.options;

import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.api.ApiException;
import org.quorate.api.Verb;

/**
 * Commands that both guest types must refuse, for the same reason, in the state that the name
 * gives.
 */
enum Refusal {
  REBOOT_STOPPED("not running", c -> post(c, "/status/reboot")),
  SUSPEND_STOPPED("not running", c -> post(c, "/status/suspend")),
  DESTROY_RUNNING("running", c -> c.qm("destroy", Verb.DELETE, "", options("purge", true))),
  TEMPLATE_RUNNING("running", c -> post(c, "/template")),
  RESTORE_RUNNING("running", c -> CopyOperations.restore(c, c.guest().node)),
  SHRINK(
      "cannot be shrunk",
      c -> c.qm("resize", Verb.PUT, "/resize", options("disk", "scsi0", "size", "512K"))),
  CLONE_TO_USED_ID(
      "already exists", c -> post(c, "/clone", "newid", c.command().other(), "full", true)),
  SNAPSHOT_WITH_USED_NAME("already", c -> post(c, "/snapshot", "snapname", "two")),
  ROLLBACK_TO_UNKNOWN("snapshot 'none'", c -> post(c, "/snapshot/none/rollback", "start", true)),
  DESTROY_PROTECTED("protected", c -> c.qm("destroy", Verb.DELETE, "", options("purge", true))),
  RESTORE_PROTECTED("protected", c -> CopyOperations.restore(c, c.guest().node)),
  START_TEMPLATE("template", c -> post(c, "/status/start")),
  DESTROY_MANAGED("managed by HA", c -> c.qm("destroy", Verb.DELETE, "", options())),
  REBOOT_WITHOUT_MANAGER("managed by HA", c -> withoutManager(c, post(c, "/status/reboot"))),
  ROLLBACK_DISARMED("disarmed", c -> post(c, "/snapshot/two/rollback", "start", true));

  private final Pattern reason;
  private final Function<Context, Plan> call;

  Refusal(String reason, Function<Context, Plan> call) {
    this.reason = Pattern.compile(reason);
    this.call = call;
  }

  private static Plan post(Context c, String path, Object... options) {
    return c.qm(path.substring(path.lastIndexOf('/') + 1), Verb.POST, path, options(options));
  }

  private static Plan withoutManager(Context c, Plan plan) {
    return new Plan(
        plan.node,
        plan.text + "  # while quorate-ha is stopped",
        () -> c.cluster().ha().orElseThrow().whileStopped(plan.node, plan.action));
  }

  Command step() {
    return Command.step(Operation.REFUSED).with(name());
  }

  static Optional<Plan> plan(Context c) {
    return Stream.of(values())
        .filter(one -> c.command().asks(one.name()))
        .findFirst()
        .map(one -> one.expected(c));
  }

  private Plan expected(Context c) {
    Plan plan = call.apply(c);
    return new Plan(
            plan.node,
            plan.text,
            () -> {
              try {
                plan.action.run();
              } catch (ApiException refused) {
                String message = refused.sentence() + refused.errors();
                throw reason.matcher(message).find()
                    ? refused
                    : new Invariant.Violation(
                        Invariant.MUST_REFUSE, "expected '" + reason + "' in: " + message);
              }
            })
        .mustBeRefusedIf(true);
  }
}
