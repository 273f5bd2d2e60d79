package org.quorate.update;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.quorate.model.Message;
import org.quorate.model.Refused;

/**
 * A rolling update or reboot, as {@code /etc/pve} stores it. Each change that the run makes to the
 * cluster is recorded here before it is made.
 *
 * @param attempt counts the resumptions after a failure
 * @param leader the node that advances the run; another takes over when it stops reporting
 * @param startMs when it began, or is to begin, in milliseconds since 1970
 * @param nodes in the order in which they are updated
 * @param reason why it failed; empty text otherwise
 */
public record UpdateRun(
    String id,
    int attempt,
    UpdateOptions options,
    State state,
    String leader,
    long startMs,
    List<NodeProgress> nodes,
    Suspended suspended,
    Message reason,
    List<Message> warnings) {
  /** The state of the whole run. */
  public enum State {
    RUNNING,
    /** The current node is finished, and the next is not begun. */
    PAUSED,
    /** The current node gets its guests back, and no further change is made. */
    ABORTING,
    FAILED,
    ABORTED,
    DONE;

    public boolean hasEnded() {
      return compareTo(FAILED) >= 0;
    }

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * What the run has changed and must restore. What the administrator had set before is not here.
   *
   * @param maintenance the nodes that it put in HA's maintenance mode
   * @param changed the nodes whose software may be half changed; they get no guests until they are
   *     verified, or the run is aborted
   * @param noout whether it set Ceph's flag
   */
  public record Suspended(Set<String> maintenance, Set<String> changed, boolean noout) {
    public static final Suspended NOTHING = new Suspended(Set.of(), Set.of(), false);

    public Suspended {
      maintenance = Collections.unmodifiableSet(new TreeSet<>(maintenance));
      changed = Collections.unmodifiableSet(new TreeSet<>(changed));
    }

    /**
     * A half changed node that a new run leaves out stays in maintenance mode, for the
     * administrator.
     */
    private Suspended inheritedBy(List<String> nodes) {
      return new Suspended(
          maintenance.stream()
              .filter(node -> nodes.contains(node) || !changed.contains(node))
              .collect(Collectors.toSet()),
          changed.stream().filter(nodes::contains).collect(Collectors.toSet()),
          noout);
    }
  }

  public UpdateRun {
    nodes = List.copyOf(nodes);
    warnings = List.copyOf(warnings);
  }

  /**
   * Begins a run.
   *
   * @param previous an ended run, whose changes the new one restores
   */
  public static UpdateRun begin(
      String id,
      UpdateOptions options,
      String leader,
      List<String> nodes,
      long startMs,
      Optional<UpdateRun> previous) {
    List<NodeProgress> progress = new ArrayList<>();
    for (String node : nodes) {
      NodeProgress fresh = NodeProgress.of(node, startMs);
      progress.add(
          previous.stream()
              .flatMap(old -> old.nodes().stream())
              .filter(old -> old.node().equals(node))
              .findFirst()
              .map(old ->
                  fresh.withGuests(old.migrated(), old.stopped()).withStopping(old.stopping()))
              .orElse(fresh));
    }
    // A node that is still in maintenance mode can take no guests until it has had its turn.
    Suspended suspended =
        previous.map(UpdateRun::suspended).orElse(Suspended.NOTHING).inheritedBy(nodes);
    progress.sort(Comparator.comparing(node -> !suspended.maintenance().contains(node.node())));
    return new UpdateRun(
        id,
        1,
        options,
        State.RUNNING,
        leader,
        startMs,
        progress,
        suspended,
        Message.EMPTY,
        List.of());
  }

  /** Once the leader has begun, no clock that is behind makes the run a scheduled one again. */
  public boolean hasBegun(long nowMs) {
    return nowMs >= startMs
        || attempt > 1
        || nodes.stream()
            .anyMatch(
                node -> node.step() != NodeProgress.Step.DOWNLOAD || !node.waitingFor().isEmpty());
  }

  /** The node that is being worked on. */
  public Optional<NodeProgress> current() {
    return nodes.stream().filter(node -> node.step().isActive()).findFirst();
  }

  /** Identifies this attempt in the nodes' answers. */
  public String attemptId() {
    return id + "-" + attempt;
  }

  /** Whether the leader has nothing left to do. */
  public boolean isSettled() {
    return state.hasEnded()
        && suspended.equals(Suspended.NOTHING)
        && nodes.stream().allMatch(node -> node.stopped().isEmpty());
  }

  public UpdateRun ledBy(String node) {
    return new UpdateRun(
        id, attempt, options, state, node, startMs, nodes, suspended, reason, warnings);
  }

  /**
   * @throws Refused unless it is running
   */
  public UpdateRun paused() {
    require(Message.of("update.action.pause", "pause"), State.RUNNING, State.PAUSED);
    return in(State.PAUSED, attempt, nodes);
  }

  /**
   * Continues a paused run, or repeats the step at which it failed.
   *
   * @throws Refused in any other state
   */
  public UpdateRun resumed(long nowMs) {
    require(Message.of("update.action.resume", "resume"), State.PAUSED, State.FAILED);
    if (state == State.PAUSED) {
      return in(State.RUNNING, attempt, nodes);
    }
    return in(
        State.RUNNING,
        attempt + 1,
        nodes.stream()
            .map(node ->
                node.in(
                    switch (node.step()) {
                      case EVACUATE, INSTALL -> NodeProgress.Step.CHECK;
                      case REBOOT -> NodeProgress.Step.RECHECK;
                      // An abort may have skipped the reboot.
                      case VERIFY -> node.reboot() ? NodeProgress.Step.RECHECK : node.step();
                      case DOWNLOAD, PENDING, CHECK, RECHECK, RETURN, DONE -> node.step();
                    },
                    nowMs))
            .toList());
  }

  /**
   * @throws Refused if it is already done or aborted
   */
  public UpdateRun aborted(long nowMs) {
    require(
        Message.of("update.action.abort", "abort"),
        State.RUNNING,
        State.PAUSED,
        State.FAILED,
        State.ABORTING);
    return in(
        State.ABORTING,
        state == State.FAILED ? attempt + 1 : attempt,
        nodes.stream()
            .map(node ->
                state == State.FAILED && node.step().isActive()
                    ? node.in(NodeProgress.Step.RETURN, nowMs)
                    : node)
            .toList());
  }

  private void require(Message action, State... allowed) {
    if (!List.of(allowed).contains(state)) {
      throw new Refused(
          Message.of(
              "update.wrong-state",
              "cannot {action} the {kind}: its state is '{state}'. See 'quorate update status'",
              action,
              options.noun(),
              state.word()));
    }
  }

  private UpdateRun in(State next, int nextAttempt, List<NodeProgress> nextNodes) {
    return new UpdateRun(
        id,
        nextAttempt,
        options,
        next,
        leader,
        startMs,
        nextNodes,
        suspended,
        Message.EMPTY,
        warnings);
  }
}
