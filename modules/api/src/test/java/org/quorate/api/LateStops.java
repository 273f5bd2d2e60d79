package org.quorate.api;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.operations.tasks.TaskBody;
import org.quorate.operations.tasks.Tasks;

/** Runs a guest's stop only when a call waits for it, and every other task at once. */
public final class LateStops implements Tasks {
  private final TasksAtOnce atOnce;
  private final Map<Upid, Runnable> stops = new HashMap<>();

  public LateStops(TasksAtOnce atOnce) {
    this.atOnce = atOnce;
  }

  @Override
  public Upid start(String type, String id, UserId user, TaskBody body) {
    if (!type.endsWith("stop")) {
      return atOnce.start(type, id, user, body);
    }
    Upid task = new Upid(atOnce.node(), 1, 1, 1, type, id, user.toString());
    stops.put(task, () -> atOnce.start(type, id, user, body));
    return task;
  }

  @Override
  public void awaitEnd(Set<String> types, String id, Duration limit) {
    for (Upid task : Set.copyOf(stops.keySet())) {
      if (types.contains(task.type()) && task.id().equals(id)) {
        stops.remove(task).run();
      }
    }
  }
}
