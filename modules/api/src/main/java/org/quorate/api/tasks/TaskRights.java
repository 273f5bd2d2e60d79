package org.quorate.api.tasks;

import org.quorate.api.Call;
import org.quorate.api.Permission;
import org.quorate.model.Upid;

/** The permission rules of tasks. Users see and stop their own tasks and those of their tokens. */
final class TaskRights {
  static final Permission LIST =
      Permission.partial(
          "the caller's tasks, or all tasks if the caller has Sys.Audit on /nodes/{node}");

  static final Permission READ = ownOr("Sys.Audit");
  static final Permission STOP = ownOr("Sys.Modify");

  private TaskRights() {}

  static boolean isVisible(Call call, Upid task) {
    return call.owns(task.user()) || call.may("/nodes/" + call.node(), "Sys.Audit");
  }

  private static Permission ownOr(String privilege) {
    return Permission.guarded(
        "the task's owner, or " + privilege + " on /nodes/{node}",
        call -> {
          if (!call.owns(TaskMethods.upid(call).user())) {
            call.require("/nodes/" + call.node(), privilege);
          }
        });
  }
}
