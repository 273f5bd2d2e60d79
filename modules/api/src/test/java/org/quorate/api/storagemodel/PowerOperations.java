package org.quorate.api.storagemodel;

import static org.quorate.api.storagemodel.Context.options;

import java.util.Optional;
import org.quorate.api.Verb;

/** Hibernation, and the commands that a guest's operating system takes part in. */
final class PowerOperations {
  private PowerOperations() {}

  /** HA resumes a guest that it controls. */
  static Optional<Plan> hibernate(Context c) {
    if (!c.isAvailable() || c.isContainer() || !c.guest().running) {
      return Optional.empty();
    }
    return c.qm("suspend", Verb.POST, "/status/suspend", options("todisk", true))
        .onAttempt(c.invalidateReplicas())
        .effect(c.change(guest -> guest.running = guest.managed))
        .effect(c.change(guest -> guest.hibernated = !guest.managed))
        .mustSucceedIf(true)
        .planned();
  }

  static Optional<Plan> resume(Context c) {
    if (c.guest() == null || !c.guest().hibernated || !c.cluster().isOn(c.guest().node)) {
      return Optional.empty();
    }
    String command = c.command().chance("by start", 50) ? "start" : "resume";
    return c.qm(command, Verb.POST, "/status/" + command, options())
        .effect(c.change(guest -> guest.running = true))
        .effect(c.change(guest -> guest.hibernated = false))
        .mustSucceedIf(true)
        .planned();
  }

  /** Pauses the guest and resumes it. */
  static Optional<Plan> suspend(Context c) {
    Plan pause = c.qm("suspend", Verb.POST, "/status/suspend", options());
    Plan resume = c.qm("resume", Verb.POST, "/status/resume", options());
    Plan.Action action =
        () -> {
          pause.action.run();
          String status =
              Observation.of(c.cluster()).instances().get(c.vmid()).get(pause.node).status();
          if (!status.equals(c.isContainer() ? "frozen" : "paused")) {
            throw new Invariant.Violation(Invariant.RUN_STATE, "the suspended guest is " + status);
          }
          resume.action.run();
        };
    return new Plan(pause.node, pause.text + "; " + resume.text, action)
        .mustSucceedIf(true)
        .planned();
  }

  static Optional<Plan> shutDown(Context c) {
    if (!c.isAvailable() || !c.guest().running) {
      return Optional.empty();
    }
    return c.qm("shutdown", Verb.POST, "/status/shutdown", options())
        .effect(c.change(guest -> guest.running = false))
        .mustSucceedIf(true)
        .planned();
  }

  static Optional<Plan> reboot(Context c) {
    if (!c.isAvailable() || !c.guest().running) {
      return Optional.empty();
    }
    return c.qm("reboot", Verb.POST, "/status/reboot", options())
        .effect(c.change(guest -> guest.memory = 0))
        .mustSucceedIf(true)
        .planned();
  }
}
