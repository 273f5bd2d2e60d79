package org.quorate.update;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.model.Message;
import org.quorate.update.NodeProgress.Step;
import org.quorate.update.UpdateRun.State;

/**
 * Advances a rolling update by one step. It acts on what it observes, not on what it remembers, so
 * any node can continue a stored run.
 *
 * <pre>
 * | step     | until                                                   | next
 * | DOWNLOAD | all nodes have their packages, in versions that agree   | PENDING, or DONE with nothing to do
 * | PENDING  | the node before it is done, and the run is not paused   | CHECK
 * | CHECK    | the cluster can spare it, and its guests can move       | EVACUATE
 * | EVACUATE | no guest runs on it, and the cluster can still spare it | INSTALL, or RECHECK without packages
 * | INSTALL  | its packages are installed                              | RECHECK, or VERIFY without a reboot
 * | RECHECK  | no guest runs on it, and the cluster can still spare it | REBOOT
 * | REBOOT   | it reports another boot ID                              | VERIFY, or RECHECK if it is needed first
 * | VERIFY   | it is back in service                                   | RETURN
 * | RETURN   | its guests are back, or run where they had to stay      | DONE
 * </pre>
 *
 * <p>A failed action or an expired wait fails the run. It is only a warning if a guest keeps
 * running on another node, or in the RETURN of an abort.
 */
public final class UpdateMachine {
  /** Migrations take as long as the guests are large. */
  private static final int MIGRATION_FACTOR = 4;

  private static final int WARNINGS_MAX = 100;

  /** The next state, to be stored before the commands are executed. */
  public record Result(UpdateRun run, List<UpdateCommand> commands) {}

  private final UpdateRun run;
  private final UpdateFacts facts;
  private final long nowMs;
  private final List<UpdateCommand> commands = new ArrayList<>();
  private final GuestMoves moves;

  // The parts of the next state; each begins as a copy.
  private final List<NodeProgress> nodes;
  private final Set<String> maintenance;
  private final Set<String> changed;
  private final List<Message> warnings;
  private boolean noout;
  private State state;
  private Message reason;

  private UpdateMachine(UpdateRun run, UpdateFacts facts, long nowMs) {
    this.run = run;
    this.facts = facts;
    this.nowMs = nowMs;
    moves = new GuestMoves(facts, commands, nowMs);
    nodes = new ArrayList<>(run.nodes());
    maintenance = new TreeSet<>(run.suspended().maintenance());
    changed = new TreeSet<>(run.suspended().changed());
    warnings = new ArrayList<>(run.warnings());
    noout = run.suspended().noout();
    state = run.state();
    reason = run.reason();
  }

  public static Result step(UpdateRun run, UpdateFacts facts, long nowMs) {
    UpdateMachine machine = new UpdateMachine(run, facts, nowMs);
    machine.restartRemainingGuests();
    if (!run.state().hasEnded()) {
      machine.advance();
    }
    machine.restoreOrSuspend();
    return machine.result();
  }

  private Result result() {
    // By their text, because a leader of release 0.3.0 drops the codes.
    Map<String, Message> distinct = new LinkedHashMap<>();
    warnings.forEach(warning -> distinct.putIfAbsent(warning.text(), warning));
    return new Result(
        new UpdateRun(
            run.id(),
            run.attempt(),
            run.options(),
            state,
            run.leader(),
            run.startMs(),
            nodes,
            new UpdateRun.Suspended(maintenance, changed, noout),
            reason,
            distinct.values().stream().limit(WARNINGS_MAX).toList()),
        List.copyOf(commands));
  }

  /** The stopped guests that no RETURN step will start. */
  private void restartRemainingGuests() {
    nodes.replaceAll(node ->
        state.hasEnded() || node.step() == Step.DONE
            ? warned(moves.restart(node)).progress()
            : node);
  }

  private void advance() {
    Optional<NodeProgress> current = run.current();
    Optional<NodeProgress> next =
        nodes.stream().filter(node -> node.step() == Step.PENDING).findFirst();
    if (current.isPresent()) {
      put(work(current.get()));
    } else if (state == State.ABORTING) {
      state = State.ABORTED;
    } else if (nodes.stream().anyMatch(node -> node.step() == Step.DOWNLOAD)) {
      download();
    } else if (next.isEmpty()) {
      state = State.DONE;
    } else if (state == State.RUNNING) {
      put(next.get().in(Step.CHECK, nowMs));
    }
  }

  private void put(NodeProgress next) {
    nodes.replaceAll(node -> node.node().equals(next.node()) ? next : node);
  }

  private void download() {
    if (!run.hasBegun(nowMs)) {
      return;
    }
    SortedMap<String, AgentStatus> ready = new TreeMap<>();
    for (NodeProgress node : run.nodes()) {
      Optional<AgentStatus> answer = answer(node);
      if (answer.filter(status -> !status.error().isEmpty()).isPresent()) {
        put(fail(node, answer.get().error()));
      } else if (answer.filter(status -> status.done() == NodeOrder.DOWNLOAD).isPresent()) {
        ready.put(node.node(), answer.get());
        put(node.waiting(Message.of("update.wait.other-downloads", "the other nodes' downloads")));
      } else {
        put(
            await(
                node,
                facts.agent(node.node()).isPresent()
                    ? Message.of("update.wait.download", "its download")
                    : Message.of("update.wait.report", "the node to report")));
      }
    }
    if (ready.size() == nodes.size() && haveSameVersions(ready)) {
      nodes.replaceAll(node -> planned(node, Objects.requireNonNull(ready.get(node.node()))));
    }
  }

  private boolean haveSameVersions(SortedMap<String, AgentStatus> downloads) {
    VersionComparison versions = VersionComparison.of(downloads);
    warnings.addAll(versions.warnings());
    if (versions.conflict().isPresent()) {
      state = State.FAILED;
      reason = versions.conflict().get();
    }
    return state != State.FAILED;
  }

  private NodeProgress planned(NodeProgress node, AgentStatus status) {
    boolean reboot = run.options().reboots(status.rebootNeeded());
    boolean hasGuestsAway = !node.migrated().isEmpty() || !node.stopped().isEmpty();
    return node.planned(status.packages().size(), reboot)
        .in(
            reboot || hasGuestsAway || changed.contains(node.node()) || !status.packages().isEmpty()
                ? Step.PENDING
                : Step.DONE,
            nowMs);
  }

  private Optional<AgentStatus> answer(NodeProgress node) {
    return facts.agent(node.node()).filter(status -> status.attemptId().equals(run.attemptId()));
  }

  private NodeProgress work(NodeProgress node) {
    boolean aborting = state == State.ABORTING;
    return switch (node.step()) {
      case CHECK -> aborting ? node.in(Step.RETURN, nowMs) : check(node);
      case EVACUATE ->
          aborting
              ? node.in(Step.RETURN, nowMs)
              : evacuate(
                  node,
                  node.packages() > 0 ? Step.INSTALL : node.reboot() ? Step.RECHECK : Step.VERIFY);
      case INSTALL -> install(node);
      case RECHECK -> aborting ? node.in(Step.VERIFY, nowMs) : recheck(node);
      case REBOOT -> reboot(node);
      case VERIFY -> verify(node);
      case RETURN -> giveBack(node);
      case DOWNLOAD, PENDING, DONE -> throw new IllegalStateException(node.toString());
    };
  }

  /** Guests that are to return are recorded before the maintenance mode moves them. */
  private NodeProgress check(NodeProgress node) {
    List<Message> obstacles = new ArrayList<>(facts.obstacles(node.node()));
    if (!obstacles.isEmpty()) {
      return await(node, Message.joined("; ", obstacles));
    }
    Set<Integer> migrated = new HashSet<>(node.migrated());
    new TreeMap<>(facts.destinations(node.node()))
        .forEach((vmid, to) -> {
          if (to.obstacle().isEmpty()) {
            migrated.add(vmid);
          } else if (run.options().stopGuests()) {
            migrated.remove(vmid);
          } else {
            obstacles.add(
                Message.of(
                    "update.guest.unmovable",
                    "{guest} cannot migrate: {reason}",
                    facts.type(vmid).label() + " " + vmid,
                    to.obstacle()));
          }
        });
    facts.guests().stream()
        .filter(guest -> guest.busy() && guest.node().equals(node.node()))
        .forEach(guest ->
            obstacles.add(
                Message.of(
                    "update.guest.busy",
                    "{guest} is locked, paused or migrating (see 'quorate update plan')",
                    guest.label())));
    return obstacles.isEmpty()
        ? node.withGuests(migrated, node.stopped()).in(Step.EVACUATE, nowMs)
        : await(node, Message.joined("; ", obstacles));
  }

  private NodeProgress evacuate(NodeProgress before, Step next) {
    Optional<AgentStatus> agent = facts.agent(before.node());
    if (agent.isEmpty()) {
      return await(before, Message.of("update.wait.report", "the node to report"));
    }
    UpdateFacts.Maintenance ha = facts.maintenance();
    if (ha.needed() && !(ha.settled() && ha.nodes().contains(before.node()))) {
      return await(before, Message.of("update.wait.maintenance", "HA's maintenance mode"));
    }
    // While the cluster is disturbed, a guest may seem to have no place to go.
    List<Message> obstacles = facts.obstacles(before.node());
    if (!obstacles.isEmpty()) {
      return await(before, Message.joined("; ", obstacles));
    }
    GuestMoves.Result result = moves.evacuate(before, run.options().stopGuests());
    NodeProgress node = result.progress();
    if (!result.errors().isEmpty()) {
      return fail(node, result.errors().getFirst());
    }
    if (!result.waitingFor().isEmpty()) {
      return await(node, result.waitingFor());
    }
    if (facts.hasCeph() && !facts.noout().orElse(false)) {
      return await(node, Message.of("update.wait.noout", "Ceph's flag noout"));
    }
    return node.booted(agent.get().bootId()).in(next, nowMs);
  }

  private NodeProgress install(NodeProgress node) {
    Optional<AgentStatus> answer = answer(node);
    if (answer.filter(status -> !status.error().isEmpty()).isPresent()) {
      return fail(node, answer.get().error());
    }
    if (answer.filter(status -> status.done() == NodeOrder.INSTALL).isEmpty()) {
      return await(
          node, withGuests(node, Message.of("update.wait.installation", "the installation")));
    }
    boolean reboot = node.reboot() || run.options().reboots(answer.get().rebootNeeded());
    return node.planned(node.packages(), reboot)
        .booted(answer.get().bootId())
        .in(reboot ? Step.RECHECK : Step.VERIFY, nowMs);
  }

  /** A node that returned only after the run had failed is not rebooted again. */
  private NodeProgress recheck(NodeProgress node) {
    return hasRebooted(node) ? node.in(Step.VERIFY, nowMs) : evacuate(node, Step.REBOOT);
  }

  private boolean hasRebooted(NodeProgress node) {
    return facts
        .agent(node.node())
        .filter(status -> !status.bootId().equals(node.bootId()))
        .isPresent();
  }

  private NodeProgress reboot(NodeProgress node) {
    Optional<AgentStatus> agent = facts.agent(node.node());
    if (hasRebooted(node)) {
      return node.in(Step.VERIFY, nowMs);
    }
    Optional<Message> error = answer(node).map(AgentStatus::error).filter(text -> !text.isEmpty());
    if (error.isPresent()) {
      return fail(node, error.get());
    }
    // The node may obey much later, so the order is withdrawn when the cluster needs the node.
    if (answer(node).filter(status -> status.done() != NodeOrder.REBOOT).isPresent()
        && !hasExpired(node)
        && !facts.obstacles(node.node()).isEmpty()) {
      return node.in(Step.RECHECK, nowMs);
    }
    return await(
        node,
        agent.isPresent()
            ? withGuests(node, Message.of("update.wait.shutdown", "the node to shut down"))
            : Message.of("update.wait.boot", "the node to boot"));
  }

  /** A node does not obey while a guest runs on it that somebody has started meanwhile. */
  private Message withGuests(NodeProgress node, Message awaited) {
    return facts.guests().stream()
        .filter(guest -> guest.running() && guest.node().equals(node.node()))
        .findFirst()
        .map(guest ->
            Message.of(
                "update.wait.started-guest",
                "{guest}, which was started on the emptied node, to be migrated or stopped",
                guest.label()))
        .orElse(awaited);
  }

  private NodeProgress verify(NodeProgress node) {
    List<Message> defects = facts.defects(node.node());
    return defects.isEmpty()
        ? node.in(Step.RETURN, nowMs)
        : await(node, Message.joined("; ", defects));
  }

  private NodeProgress giveBack(NodeProgress before) {
    if (facts.agent(before.node()).isEmpty()) {
      if (state == State.ABORTING) {
        warnings.add(
            Message.of(
                "update.node-offline",
                "node {node} is offline, so its guests stay where they are",
                before.node()));
        return before.withGuests(Set.of(), before.stopped()).in(Step.DONE, nowMs);
      }
      return await(before, Message.of("update.wait.report", "the node to report"));
    }
    if (maintenance.contains(before.node())) {
      Message end = Message.of("update.wait.maintenance-end", "the end of HA's maintenance mode");
      if (state == State.ABORTING && hasExpired(before)) {
        // After a failure the run could be resumed, and this node would count as updated.
        warnings.add(gaveUp(before, end));
        return before.withGuests(Set.of(), before.stopped()).in(Step.DONE, nowMs);
      }
      return await(before, end);
    }
    GuestMoves.Result started = moves.restart(before);
    List<Message> down = new ArrayList<>(started.errors());
    GuestMoves.Result returned = moves.bringBack(started.progress(), down);
    NodeProgress node = returned.progress();
    Message awaited =
        returned.waitingFor().isEmpty() ? started.waitingFor() : returned.waitingFor();
    boolean aborting = state == State.ABORTING;
    if (!aborting && !down.isEmpty()) {
      return fail(node, Message.joined("; ", down));
    }
    warnings.addAll(down);
    if (!awaited.isEmpty() && !(aborting && hasExpired(node))) {
      return await(node, awaited);
    }
    warnings.addAll(returned.errors());
    if (!awaited.isEmpty()) {
      warnings.add(gaveUp(node, awaited));
    }
    return node.withGuests(Set.of(), node.stopped()).in(Step.DONE, nowMs);
  }

  private static Message gaveUp(NodeProgress node, Message awaited) {
    return Message.of(
        "update.wait-ended", "node {node}: timed out waiting for {awaited}", node.node(), awaited);
  }

  private GuestMoves.Result warned(GuestMoves.Result result) {
    warnings.addAll(result.errors());
    return result;
  }

  private NodeProgress await(NodeProgress node, Message what) {
    return hasExpired(node)
        ? fail(node, Message.of("update.timeout", "timed out waiting for: {awaited}", what))
        : node.waiting(what);
  }

  private boolean hasExpired(NodeProgress node) {
    long minutes =
        (long) run.options().timeoutMinutes()
            * (node.step() == Step.EVACUATE || node.step() == Step.RETURN ? MIGRATION_FACTOR : 1);
    return facts.ageMs(node.sinceMs()) >= minutes * 60_000;
  }

  private NodeProgress fail(NodeProgress node, Message why) {
    if (state != State.FAILED) {
      state = State.FAILED;
      reason =
          Message.of(
              "update.step-failed",
              "node {node}, step {step}: {reason}",
              node.node(),
              node.step().word(),
              why);
    }
    return node.waiting(Message.EMPTY);
  }

  /** After a failure, a node whose software may be half changed stays in maintenance mode. */
  private void restoreOrSuspend() {
    for (NodeProgress node : nodes) {
      if (node.step().isChanging()) {
        changed.add(node.node());
      } else if (node.step().compareTo(Step.RETURN) >= 0
          || state == State.ABORTING
          || state == State.ABORTED) {
        changed.remove(node.node());
      }
    }
    Optional<NodeProgress> current =
        nodes.stream().filter(node -> node.step().isEmptied()).findFirst();
    Optional<String> emptied = current.filter(_ -> !state.hasEnded()).map(NodeProgress::node);
    Set<String> kept = new HashSet<>(changed);
    if (!state.hasEnded() && state != State.ABORTING) {
      // A resumed run does not send guests back to a node that it empties next.
      nodes.stream()
          .filter(node -> node.step() == Step.CHECK)
          .forEach(node -> kept.add(node.node()));
    }
    if (emptied.isPresent() || !maintenance.isEmpty()) {
      setMaintenance(emptied, kept);
    }
    boolean wanted = current.isPresent() && !state.hasEnded();
    if ((wanted || noout) && facts.hasCeph()) {
      facts.noout().ifPresent(set -> setNoout(wanted, set));
    }
  }

  private void setMaintenance(Optional<String> emptied, Set<String> kept) {
    UpdateFacts.Maintenance ha = facts.maintenance();
    if (!ha.settled()) {
      return;
    }
    for (String node : List.copyOf(maintenance)) {
      if (!emptied.equals(Optional.of(node)) && !kept.contains(node)) {
        if (ha.nodes().contains(node)) {
          commands.add(new UpdateCommand.SetMaintenance(node, false));
        } else {
          maintenance.remove(node);
        }
      }
    }
    emptied
        .filter(node -> ha.needed() && !ha.nodes().contains(node) && facts.agent(node).isPresent())
        .ifPresent(node -> {
          maintenance.add(node);
          commands.add(new UpdateCommand.SetMaintenance(node, true));
        });
  }

  private void setNoout(boolean wanted, boolean set) {
    if (wanted != set) {
      noout = true;
      commands.add(new UpdateCommand.SetNoout(wanted));
    } else if (!wanted) {
      noout = false;
    }
  }
}
