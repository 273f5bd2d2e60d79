package org.quorate.remote.plan.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.remote.plan.PlanContext;
import org.quorate.remote.plan.PlanExchange;
import org.quorate.remote.plan.RunKind;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.RemoteName;

/** The phases in the cluster that takes guests over, with or without the other one. */
final class TakeoverSteps {
  private final Run run;
  private final PlanContext context;
  private final RunState state;

  TakeoverSteps(Run run) {
    this.run = run;
    this.context = run.context();
    this.state = run.state();
  }

  void acquire() throws IOException, InterruptedException {
    expireTestCopies();
    Map<RunGuest, Message> errors = run.attempt(state.pending(), Run.PARALLEL, this::acquire);
    for (var error : errors.entrySet()) {
      // A write that has failed may have taken effect.
      if (!run.has(error.getKey(), GuestOwnership.Role.OWNER)) {
        context.activations().set(error.getKey().identity, Optional.empty());
        error.getKey().fail(error.getValue());
      }
    }
  }

  /** They take as much memory as the guests need, but must not delay these. */
  private void expireTestCopies() {
    try {
      context.tests().expire(state.plan);
    } catch (IOException | Refused | InvalidInput failed) {
      run.log().warn("cannot end the kept test copies: " + ErrorText.describe(failed));
    }
  }

  private void acquire(RunGuest guest) throws IOException, InterruptedException {
    if (run.has(guest, GuestOwnership.Role.OWNER)) {
      if (state.kind == RunKind.FAILOVER) {
        // After a boot of this cluster, the claim waits for the lost site.
        var unused = context.ownership().takeOver(guest.identity);
      }
      return;
    }
    if (state.kind == RunKind.FAILOVER) {
      if (run.claim(guest).filter(claim -> claim.generation() == guest.generation).isEmpty()) {
        throw new Refused(
            Message.of(
                "recovery.owner-changed",
                "its owner has changed since the failover was confirmed: repeat the failover"));
      }
    }
    if (guest.inPlace) {
      context.replicas().leaveOfflineNode(guest.identity, true);
    } else {
      // After a disaster, only a guest that was taken over can be repaired.
      context
          .replicas()
          .requireUsable(guest.identity, guest.point, run.plan().bridges())
          .all()
          .forEach(risk -> run.log().warn(risk.text()));
    }
    // HA may be waiting for a guest that was here before, and would start it out of order.
    if (context.guests().isStartedByHa(guest.vmid).isPresent()) {
      guest.managed = true;
      run.save();
      context.guests().manage(guest.vmid, false);
    }
    context.activations().set(guest.identity, Optional.of(state.id));
    GuestOwnership.Claim claim =
        state.kind == RunKind.FAILOVER
            ? context.ownership().takeOver(guest.identity)
            : context.ownership().accept(guest.identity, run.plan().remote(), guest.generation);
    run.log().line(guest + " belongs to this cluster, in generation " + claim.generation());
  }

  void activate() throws IOException, InterruptedException {
    List<GuestIdentity> pending = context.activations().all();
    List<RunGuest> guests =
        state.pending().stream().filter(guest -> pending.contains(guest.identity)).toList();
    fail(run.attempt(guests, Run.PARALLEL, this::activate));
  }

  private void activate(RunGuest guest) throws IOException, InterruptedException {
    if (guest.inPlace) {
      run.log().line(guest + " continues with the disks that its switchover has left here");
      context.guests().unlock(guest.vmid);
    } else {
      run.log().line("activating recovery point " + guest.point + " of " + guest);
      context.released().remove(guest.identity::equals);
      String takeover = context.activations().takeover(guest.identity).orElseThrow(Run::displaced);
      adoptHaState(
          guest,
          context
              .replicas()
              .activate(guest.identity, guest.point, run.plan().bridges(), takeover, run.log(guest))
              .highlyAvailable());
    }
    run.save();
    context.activations().set(guest.identity, Optional.empty());
  }

  /**
   * The cluster that defines the plan keeps its resource as it is. In the other one, a resource
   * that an earlier visit has left follows the guest's present state.
   */
  private void adoptHaState(RunGuest guest, boolean managedThere) throws IOException {
    if (run.plan().definedHere()) {
      guest.managed =
          guest.managed || (managedThere && !context.guests().isIgnoredByHa(guest.vmid));
      return;
    }
    if (guest.managed && !managedThere) {
      run.log().line("HA ignores " + guest + ", which the other cluster's HA does not manage");
      context.guests().ignore(guest.vmid);
    }
    guest.managed = managedThere;
  }

  void start() throws IOException, InterruptedException {
    fail(OrderedStart.of(run).start(state.pending(), _ -> {}));
  }

  private void fail(Map<RunGuest, Message> errors) throws IOException {
    // A failover does not delay its other guests: the administrator who waits for it repeats it.
    if (run.recovering() || state.kind != RunKind.FAILOVER) {
      run.retry(errors);
    }
    errors.forEach(RunGuest::fail);
  }

  void protect() throws IOException, InterruptedException {
    List<GuestIdentity> inactive = context.activations().all();
    RemoteName remote = run.plan().remote();
    boolean reverse = context.canSendTo(remote);
    List<RunGuest> guests = new ArrayList<>();
    for (RunGuest guest : state.guests) {
      if (run.has(guest, GuestOwnership.Role.OWNER) && !inactive.contains(guest.identity)) {
        guests.add(guest);
      }
    }
    Map<RunGuest, Message> errors = new LinkedHashMap<>();
    errors.putAll(
        run.attempt(
            guests.stream().filter(guest -> guest.managed).toList(),
            1,
            guest -> context.guests().manage(guest.vmid, guest.start)));
    if (reverse) {
      errors.putAll(run.attempt(guests, 1, guest -> context.syncs().protect(guest.vmid, remote)));
    } else {
      run.log()
          .warn(
              "the guests are not replicated back, because this cluster has no token of remote '"
                  + remote
                  + "': run 'quorate remote token' there and 'quorate remote add' here");
    }
    run.retry(errors);
    errors.forEach((guest, why) ->
        guest.error =
            Objects.requireNonNullElse(
                guest.error,
                Message.of(
                        "recovery.not-protected",
                        "it could not be added to HA or to the reverse replication: {reason}",
                        why)
                    .shortened(PlanExchange.ERROR_CHARS_MAX)));
  }
}
