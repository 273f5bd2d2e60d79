package org.quorate.update.leader;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.Upid;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.tasks.TaskEnd;

/** Starts the guests' tasks for one step of a run, and follows them. A new leader starts again. */
final class GuestActions {
  /** A task for an HA guest ends when the request is queued, and its effect shows later. */
  private static final Duration SETTLE = Duration.ofSeconds(30);

  /**
   * @param upid empty text once the task has ended
   * @param error empty text unless it failed
   */
  private record Action(String node, String upid, long changedMs, Message error) {}

  private final NodeCalls nodes;
  private final LongSupplier monotonicMs;

  /** By VMID; emptied when the step changes. */
  private final Map<Integer, Action> actions = new HashMap<>();

  /** The step that the actions belong to. */
  private String step = "";

  GuestActions(NodeCalls nodes, LongSupplier monotonicMs) {
    this.nodes = nodes;
    this.monotonicMs = monotonicMs;
  }

  /** Asks for the state of the running tasks. */
  void refresh(String currentStep) {
    if (!currentStep.equals(step)) {
      step = currentStep;
      actions.clear();
    }
    actions.replaceAll((_, action) -> action.upid().isEmpty() ? action : polled(action));
  }

  private Action polled(Action action) {
    try {
      if (nodes.get(action.node(), "tasks/" + Upid.pathSegment(action.upid()) + "/status", Map.of())
              instanceof Map<?, ?> task
          && "stopped".equals(task.get("status"))) {
        String result = String.valueOf(task.get("exitstatus"));
        return new Action(
            action.node(),
            "",
            monotonicMs.getAsLong(),
            TaskEnd.isSuccess(result) ? Message.EMPTY : Message.verbatim(result));
      }
    } catch (IOException unreachable) {
      // The step's time limit applies.
    }
    return action;
  }

  boolean isPending(int vmid) {
    Action action = actions.get(vmid);
    return action != null
        && action.error().isEmpty()
        && (!action.upid().isEmpty()
            || monotonicMs.getAsLong() - action.changedMs() < SETTLE.toMillis());
  }

  boolean isRunning(int vmid) {
    Action action = actions.get(vmid);
    return action != null && !action.upid().isEmpty();
  }

  Optional<Message> failure(int vmid) {
    return Optional.ofNullable(actions.get(vmid))
        .map(Action::error)
        .filter(error -> !error.isEmpty());
  }

  /** Records that the guest's action is not attempted. */
  void refuse(int vmid, String node, Message why) {
    actions.put(vmid, new Action(node, "", monotonicMs.getAsLong(), why));
  }

  /** A VM migrates live, and a container with a restart. */
  void migrate(GuestType type, int vmid, String from, String to) {
    String running = type == GuestType.VM ? "online" : "restart";
    start(type, vmid, from, "migrate", Map.of("target", to, running, "1"));
  }

  /** Each guest gets one attempt in a step: being asked again means that it had no effect. */
  void start(GuestType type, int vmid, String node, String method, Map<String, String> parameters) {
    if (actions.containsKey(vmid)) {
      actions.put(
          vmid,
          new Action(
              node,
              "",
              monotonicMs.getAsLong(),
              Message.of(
                  "update.guest.no-effect", "the request had no effect; see the guest's tasks")));
      return;
    }
    try {
      actions.put(
          vmid,
          new Action(
              node,
              String.valueOf(
                  nodes.post(node, type.apiName() + "/" + vmid + "/" + method, parameters)),
              monotonicMs.getAsLong(),
              Message.EMPTY));
    } catch (IOException refused) {
      actions.put(vmid, new Action(node, "", monotonicMs.getAsLong(), ErrorText.message(refused)));
    }
  }
}
