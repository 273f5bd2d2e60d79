package org.quorate.api;

import java.util.List;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.operations.tasks.TaskBody;
import org.quorate.operations.tasks.Tasks;

/**
 * Runs a task's body on the calling thread.
 *
 * @param log receives the task's output and exit status
 */
public record TasksAtOnce(NodeName node, List<String> log) implements Tasks {
  /** A task's log as a list. */
  public record Lines(List<String> log) implements Progress {
    @Override
    public void line(String text) {
      log.add(text);
    }

    @Override
    public void warn(String text) {
      log.add("WARN: " + text);
    }
  }

  @Override
  public Upid start(String type, String id, UserId user, TaskBody body) {
    try {
      body.run(new Lines(log));
      log.add("TASK OK");
    } catch (Exception failed) {
      log.add("TASK ERROR: " + failed.getMessage());
    }
    return new Upid(node, 1, 1, 1, type, id, user.toString());
  }
}
