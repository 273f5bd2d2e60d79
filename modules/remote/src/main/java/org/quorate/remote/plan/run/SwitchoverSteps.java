package org.quorate.remote.plan.run;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Plural;
import org.quorate.model.Refused;
import org.quorate.model.config.FirewallPaths;
import org.quorate.remote.plan.GuestResult;
import org.quorate.remote.plan.PlanContext;
import org.quorate.remote.plan.PlanExchange;
import org.quorate.remote.plan.PlanGuests;
import org.quorate.remote.plan.PlanLink;
import org.quorate.remote.plan.PlannedGuest;
import org.quorate.remote.plan.ReleasedDisks;
import org.quorate.remote.plan.ResolvedPlan;
import org.quorate.remote.plan.RunResult;
import org.quorate.tree.TextDigest;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.RemoteReplicas;
import org.quorate.tree.remote.RemoteSyncs;

/** The phases of a switchover or failback in the cluster that gives the guests up. */
final class SwitchoverSteps {
  private static final Duration POLL = Duration.ofSeconds(1);

  /** Failed polls in a row; the result then arrives with the regular exchange. */
  private static final int SILENT_POLLS_MAX = 10;

  /** Four hours. */
  private static final int POLLS_MAX = 14_400;

  private final Run run;
  private final PlanContext context;
  private final RunState state;
  private final PlanLink link;
  private final RemoteName remote;

  SwitchoverSteps(Run run) {
    this.run = run;
    this.context = run.context();
    this.state = run.state();
    this.link = new PlanLink(context, run.plan());
    this.remote = run.plan().remote();
  }

  void prepare() throws IOException, InterruptedException {
    if (run.plan().definedHere()) {
      new PlanExchange(context).deliver(run.plan());
    }
    if (!link.verify(handover(false, _ -> false)).reversePairing()) {
      run.log()
          .warn(
              "remote '"
                  + remote
                  + "' cannot replicate back to this cluster, which a failback needs: run 'quorate remote token' here and 'quorate remote add' there");
    }
    run.log().line("syncing while the guests run");
    sync(false);
    run.requireAll(state.guests, Run.PARALLEL, this::chooseGoal);
    report(link.verify(handover(false, guest -> guest.start)));
    state.guests.forEach(guest -> guest.hasGoal = true);
    run.save();
    state.downMs = run.nowMs();
  }

  private void report(PlanLink.Verified verified) {
    if (verified.warnings().isEmpty()) {
      run.log()
          .warn(
              "remote '"
                  + remote
                  + "' runs the preview of 0.4.0, which does not check whether the guests can start there, and whether it filters them");
    }
    verified.warnings().orElse(List.of()).stream()
        .limit(2L * state.guests.size())
        .forEach(warning -> run.log().warn(PlanExchange.untrusted(warning).text()));
  }

  /** A guest with an inherited goal may have been stopped by the interrupted run. */
  private void chooseGoal(RunGuest guest) throws IOException {
    Optional<Boolean> ha = context.guests().isStartedByHa(guest.vmid);
    boolean running = context.guests().isRunning(guest.vmid);
    if (guest.managed && ha.isEmpty()) { // HA still ignores it, which the last sync would pass on
      context.guests().manage(guest.vmid, running);
    }
    guest.managed = guest.managed || ha.isPresent();
    guest.start = (guest.hasGoal && guest.start) || running || ha.orElse(false);
  }

  private void sync(boolean stopped) throws IOException, InterruptedException {
    run.requireAll(
        state.guests,
        Run.PARALLEL,
        guest -> {
          RemoteSyncs.Synced synced = context.syncs().sync(guest.vmid, remote, run.log(guest));
          guest.point = synced.point();

          state.sent(synced.bytes());
        });
    run.log().line("sent " + state.bytes + " bytes" + (stopped ? " in total" : ""));
  }

  private PlanLink.Handover handover(boolean stopped, Predicate<RunGuest> starts) {
    long now = run.nowMs();
    return new PlanLink.Handover(
        state.id,
        state.kind,
        now - state.startedMs,
        now - state.downMs,
        state.bytes,
        stopped,
        state.allowUnfiltered,
        state.guests.stream()
            .map(guest ->
                new PlanLink.Released(
                    guest.identity, guest.point, guest.generation, starts.test(guest)))
            .toList());
  }

  void shutDown() throws IOException, InterruptedException {
    for (List<PlannedGuest> stage : run.plan().plan().stages().reversed()) {
      List<GuestIdentity> identities = stage.stream().map(PlannedGuest::identity).toList();
      List<RunGuest> guests =
          state.guests.stream().filter(guest -> identities.contains(guest.identity)).toList();
      run.requireAll(
          guests,
          ResolvedPlan.GUESTS_MAX,
          guest -> {
            if (guest.start) {
              shutDown(guest);
            }
            context.guests().lock(guest.vmid);
            guest.config = configDigest(guest);
            guest.lastStart = context.guests().lastStart(guest.vmid);
            requireStopped(guest);
          });
    }
  }

  private void shutDown(RunGuest guest) throws IOException, InterruptedException {
    run.log().line("shutting down " + guest);
    try {
      context
          .guests()
          .shutDown(
              guest.vmid,
              Duration.ofSeconds(state.shutdownSeconds),
              state.forceStop,
              run.log(guest));
    } catch (IOException failed) {
      if (!state.forceStop) {
        run.log(guest)
            .line("if it does not shut down in time, raise --shutdown-timeout or add --force-stop");
      }
      throw failed;
    }
  }

  private void requireStopped(RunGuest guest) throws IOException {
    if (context.guests().isRunning(guest.vmid)
        || !context.guests().lastStart(guest.vmid).equals(guest.lastStart)) {
      throw new Refused(
          Message.of(
              "recovery.started-meanwhile",
              "it was started during the switchover, so the remote would lack its last writes"));
    }
  }

  /** The lock does not cover the firewall file, and root can skip or remove it. */
  private void requireUnchanged(RunGuest guest) throws IOException {
    requireStopped(guest);
    if (!configDigest(guest).equals(guest.config)) {
      throw new Refused(
          Message.of(
              "recovery.changed-meanwhile",
              "its configuration was changed or unlocked during the switchover, so the remote may lack that change: repeat the run"));
    }
  }

  private String configDigest(RunGuest guest) throws IOException {
    return TextDigest.of(
        settings(guest) + context.files().tree().read(FirewallPaths.guest(guest.vmid)).orElse(""));
  }

  private Optional<PlanGuests.Guest> configured(RunGuest guest) throws IOException {
    return Optional.ofNullable(context.guests().all().get(guest.vmid));
  }

  private Map<String, String> settings(RunGuest guest) throws IOException {
    return new TreeMap<>(
        configured(guest).map(found -> found.config().settings()).orElse(Map.of()));
  }

  void finalSync() throws IOException, InterruptedException {
    run.log().line("syncing the stopped guests");
    sync(true);
    var unused = link.verify(handover(true, guest -> guest.start));
  }

  void release() throws IOException, InterruptedException {
    List<ReleasedDisks.Release> releases = new ArrayList<>();
    Map<GuestIdentity, RemoteReplicas.Replica> replicas = context.replicasFrom(remote);
    for (RunGuest guest : state.guests) {
      List<RemoteReplicas.Point> received =
          Optional.ofNullable(replicas.get(guest.identity))
              .map(RemoteReplicas.Replica::points)
              .orElse(List.of());
      configured(guest)
          .ifPresent(found ->
              releases.add(
                  ReleasedDisks.Release.of(
                      guest.identity, guest.point, run.nowMs(), found.node(), received)));
    }
    context.released().add(releases);
    run.requireAll(
        state.guests,
        Run.PARALLEL,
        guest -> {
          requireUnchanged(guest);
          guest.generation = context.ownership().release(guest.identity).generation();
          requireUnchanged(guest); // only the release keeps it from starting
        });
  }

  void handOver() throws IOException, InterruptedException {
    run.log().line("released the guests; handing them over to remote '" + remote + "'");
    link.handOver(handover(true, guest -> guest.start));
  }

  void settle() throws IOException, InterruptedException {
    Map<RunGuest, Message> unsettled =
        run.attempt(
            affected(),
            Run.PARALLEL,
            guest -> {
              if (run.has(guest, GuestOwnership.Role.RELEASED)
                  && context.ownership().settle(guest.identity) == GuestOwnership.Outcome.UNKNOWN) {
                throw new Refused(
                    Message.of(
                        "recovery.unsettled",
                        "it stays stopped until remote '{remote}' says whether it has accepted it",
                        remote));
              }
              if (!run.has(guest, GuestOwnership.Role.OWNER)) {
                guest.state = GuestResult.State.UNKNOWN;
              } else if (configured(guest).filter(PlanGuests.Guest::isSwitchingOver).isPresent()) {
                context.guests().unlock(guest.vmid);
              }
            });
    restart(affected().stream().filter(guest -> !unsettled.containsKey(guest)).toList());
    Run.throwFirst(unsettled);
    if (state.guests.stream().allMatch(guest -> guest.state == GuestResult.State.UNKNOWN)) {
      state.error = null; // only an answer was lost
    }
  }

  private List<RunGuest> affected() {
    return state.pending().stream().filter(guest -> guest.hasGoal).toList();
  }

  private void restart(List<RunGuest> guests) throws IOException, InterruptedException {
    if (guests.isEmpty()) {
      return;
    }
    run.log()
        .line(
            "the guests "
                + guests.stream().map(guest -> guest.vmid).toList()
                + " stay in this cluster");
    Map<RunGuest, Message> errors;
    try {
      errors =
          OrderedStart.of(run)
              .start(
                  guests,
                  guest -> {
                    if (guest.managed && guest.start) {
                      context.guests().manage(guest.vmid, true);
                    }
                  });
    } finally {
      guests.stream()
          .filter(guest -> !guest.pending())
          .forEach(guest ->
              guest.fail(
                  Objects.requireNonNullElse(
                      guest.error, Message.of("recovery.stays-here", "it was not handed over"))));
    }
    run.retry(errors);
    errors.forEach((guest, why) ->
        guest.fail(
            Message.of(
                "recovery.not-restarted",
                "it was not handed over, and cannot be started again: {reason}",
                why)));
  }

  void await() throws IOException, InterruptedException {
    List<RunGuest> there =
        state.guests.stream().filter(guest -> guest.state == GuestResult.State.UNKNOWN).toList();
    if (there.isEmpty()) {
      return;
    }
    run.log()
        .line(
            "remote '"
                + remote
                + "' has accepted "
                + Plural.of(there.size(), "guest")
                + "; waiting until it has started them");
    int silent = 0;
    for (int poll = 0; poll < POLLS_MAX && silent < SILENT_POLLS_MAX; poll++) {
      try {
        PlanExchange.Answer answer = new PlanExchange(context).ask(run.plan(), state.id);
        if (answer.result().isPresent()) {
          there.forEach(guest -> adopt(guest, answer.result().get()));
          return;
        }
        silent = answer.running() ? 0 : silent + 1;
      } catch (IOException | Refused | InvalidInput unreachable) {
        silent++;
      }
      run.sleeper().sleep(POLL);
    }
  }

  private static void adopt(RunGuest guest, RunResult result) {
    for (GuestResult theirs : result.guests()) {
      if (theirs.identity().equals(guest.identity)) {
        guest.state = theirs.state();
        guest.elapsedMs = theirs.elapsedMs().orElse(null);
        guest.pointAge = 0L;
        guest.error = theirs.error().orElse(null);
      }
    }
  }
}
