package org.quorate.api.tasks;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Page;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.PlainText;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Upid;
import org.quorate.operations.tasks.TaskEnd;
import org.quorate.operations.tasks.TaskList;
import org.quorate.operations.tasks.TaskLog;
import org.quorate.operations.tasks.TaskRow;
import org.quorate.operations.tasks.TaskSummary;

/** The tasks of a node: list, state, log, stop. */
public final class TaskMethods implements MethodSet {
  private static final int DEFAULT_LIMIT = 50;

  private static final Type COUNT = Type.integer(0, Integer.MAX_VALUE);
  private static final Type TIME = Type.integer(0, 0xFFFF_FFFFL);

  private static final Parameters FILTER =
      Parameters.builder()
          .optional("start", COUNT, "Number of tasks to skip")
          .optional("limit", COUNT, "Maximum number of tasks (default: 50)")
          .optional(
              "source",
              Type.oneOf("archive", "active", "all"),
              "List finished tasks, active tasks or both")
          .optional(
              "userfilter", Type.text(64), "Only list tasks of users whose ID contains this text")
          .optional("typefilter", Type.text(64), "Only tasks of this type")
          .optional("vmid", Type.VMID, "Only tasks of this guest")
          .optional("errors", Type.BOOLEAN, "Only tasks that failed")
          .optional(
              "statusfilter",
              Type.LIST,
              "Only list tasks with these statuses: ok, warning, error, unknown")
          .optional(
              "since",
              TIME,
              "Only list tasks started at or after this time, in seconds since the epoch")
          .optional(
              "until",
              TIME,
              "Only list tasks started at or before this time, in seconds since the epoch")
          .build();
  private static final Parameters LINES =
      Parameters.builder()
          .optional("start", COUNT, "First line to return, starting at 0")
          .optional("limit", COUNT, "Maximum number of lines (default: 50); 0 returns all")
          .optional("download", Type.BOOLEAN, "Download the whole log as a text file")
          .optional(
              "wait",
              Type.integer(0, 10_000),
              "Time in milliseconds to wait for a new log line after line 'start', or for the task"
                  + " to finish")
          .build();

  private final TaskList tasks;

  public TaskMethods(TaskList tasks) {
    this.tasks = tasks;
  }

  @Override
  public List<Method> methods() {
    String task = "/nodes/{node}/tasks/{upid}";
    return List.of(
        method(
            Verb.GET,
            "/nodes/{node}/tasks",
            "List a node's tasks.",
            FILTER,
            TaskRights.LIST,
            Answering.withRowsOf(TaskSummary.class, this::list)),
        method(
            Verb.GET,
            task,
            "Directory index.",
            Parameters.none(),
            Permission.anyUser(),
            this::index),
        method(
            Verb.GET,
            task + "/status",
            "A task's state.",
            Parameters.none(),
            TaskRights.READ,
            Answering.with(TaskState.class, this::status)),
        method(
            Verb.GET,
            task + "/log",
            "A task's log.",
            LINES,
            TaskRights.READ,
            Answering.withRowsOf(TaskLogLine.class, this::log)),
        new Method(
            Verb.DELETE, task, "Stop a task.", Parameters.none(), TaskRights.STOP, this::stop));
  }

  private static Method method(
      Verb verb,
      String path,
      String description,
      Parameters parameters,
      Permission permission,
      Handler handler) {
    return new Method(verb, path, description, parameters, permission, handler);
  }

  private Object list(Call call) {
    String source = call.optional("source").orElse("archive");
    List<TaskRow> rows = new ArrayList<>();
    if (!source.equals("archive")) {
      rows.addAll(tasks.active());
    }
    if (!source.equals("active")) {
      rows.addAll(tasks.archive());
    }
    List<TaskRow> fitting =
        rows.stream()
            .filter(row -> TaskRights.isVisible(call, row.upid()) && fits(call, row))
            .toList();
    return new Page(
        fitting.stream()
            .skip(call.integer("start", 0))
            .limit(call.integer("limit", DEFAULT_LIMIT))
            .map(this::row)
            .toList(),
        fitting.size());
  }

  private static boolean fits(Call call, TaskRow row) {
    Upid upid = row.upid();
    String kind = row.status().map(TaskEnd::kind).orElse("");
    List<String> kinds = call.list("statusfilter");
    return call.optional("typefilter").map(upid.type()::equals).orElse(true)
        && call.optional("userfilter").map(upid.user()::contains).orElse(true)
        && call.optional("vmid").map(upid.id()::equals).orElse(true)
        && call.optional("since").map(t -> upid.startTime() >= Long.parseLong(t)).orElse(true)
        && call.optional("until").map(t -> upid.startTime() <= Long.parseLong(t)).orElse(true)
        && (!call.flag("errors", false) || kind.equals("error") || kind.equals("unknown"))
        && (kinds.isEmpty() || kinds.contains(kind));
  }

  /** A task as the lists show it. */
  private TaskSummary row(TaskRow row) {
    return row.status().isPresent()
        ? tasks.summary(row)
        : TaskSummary.of(row.upid(), row.endTime(), Optional.of(Message.verbatim("RUNNING")));
  }

  private Object index(Call call) {
    upid(call);
    return List.of(Map.of("name", "log"), Map.of("name", "status"));
  }

  private TaskState status(Call call) {
    Upid upid = upid(call);
    Optional<String> exit = tasks.exitStatus(upid);
    if (exit.isPresent()) {
      requireKnown(upid);
    }
    return TaskState.of(upid, exit.map(status -> tasks.explained(upid, status)));
  }

  private Object log(Call call) throws IOException, InterruptedException {
    Upid upid = upid(call);
    if (call.flag("download", false)) {
      requireKnown(upid);
      return new PlainText(new TaskLog(tasks, upid).text());
    }
    int start = call.integer("start", 0);
    int limit = call.integer("limit", DEFAULT_LIMIT);
    tasks.awaitNews(upid, start, Duration.ofMillis(call.integer("wait", 0)));
    if (!tasks.isRunning(upid)) {
      requireKnown(upid);
    }
    TaskLog.Excerpt excerpt = new TaskLog(tasks, upid).read(start, limit);
    if (excerpt.total() == 0) {
      return new Page(List.of(new TaskLogLine(1, "no content")), 1);
    }
    List<TaskLogLine> rows = new ArrayList<>();
    for (String text : excerpt.lines()) {
      rows.add(new TaskLogLine(start + 1L + rows.size(), text));
    }
    return new Page(rows, excerpt.total());
  }

  private @Nullable Object stop(Call call) {
    Upid upid = upid(call);
    if (!tasks.isRunning(upid)) {
      requireKnown(upid);
    }
    tasks.stop(upid);
    return null;
  }

  private void requireKnown(Upid upid) {
    if (!new TaskLog(tasks, upid).exists()) {
      throw noSuch(upid);
    }
  }

  private static ApiException noSuch(Upid upid) {
    return ApiException.of(ObjectKind.TASK.missing(upid));
  }

  /** The task that the path names. */
  static Upid upid(Call call) {
    try {
      return Upid.parse(call.path("upid"));
    } catch (InvalidInput malformed) {
      throw ApiException.parameter(
          "upid", Message.of("task.invalid-upid", "unable to parse worker upid"));
    }
  }
}
