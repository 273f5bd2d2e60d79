package org.quorate.api.tasks;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.PendingOperation;
import org.quorate.operations.schedule.JobStatus;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.operations.tasks.TaskList;

/** Lists a node's unfinished operations and scheduled jobs. */
public final class OperationMethods implements MethodSet {
  private final Journal journal;
  private final Scheduler scheduler;
  private final TaskList tasks;

  public OperationMethods(Journal journal, Scheduler scheduler, TaskList tasks) {
    this.journal = journal;
    this.scheduler = scheduler;
    this.tasks = tasks;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            "/nodes/{node}/quorate/operations",
            "List the unfinished operations and the scheduled jobs of a node.",
            Parameters.none(),
            // Records and errors name the volumes of all guests, as the system log does.
            Permission.on("/nodes/{node}", "Sys.Syslog"),
            call -> list()));
  }

  private Map<String, Object> list() throws IOException {
    Map<String, Object> answer = new LinkedHashMap<>();
    answer.put("operations", journal.pending().stream().map(this::row).toList());
    answer.put("jobs", scheduler.status().stream().map(OperationMethods::row).toList());
    return answer;
  }

  private Map<String, Object> row(PendingOperation pending) {
    Operation operation = pending.operation();
    boolean taskRuns = operation.task().filter(tasks::isRunning).isPresent();
    PendingOperation.State state = taskRuns ? PendingOperation.State.RUNNING : pending.state();
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("kind", operation.kind().name());
    row.put("subject", operation.subject());
    row.put("phase", operation.phase());
    row.put("state", state.name().toLowerCase(Locale.ROOT));
    row.put("persistent", operation.kind().lifetime() == OperationKind.Lifetime.PERSISTENT ? 1 : 0);
    row.put("allocated", operation.allocated());
    operation.task().ifPresent(task -> row.put("upid", task.toString()));
    pending.lastError().ifPresent(error -> row.put("error", error));
    return row;
  }

  private static Map<String, Object> row(JobStatus job) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("name", job.name());
    row.put("interval_ms", job.interval().toMillis());
    job.runningSince().ifPresent(time -> row.put("running_since", time.getEpochSecond()));
    job.lastRun().ifPresent(time -> row.put("last_run", time.getEpochSecond()));
    job.lastError().ifPresent(error -> row.put("error", error));
    return row;
  }
}
