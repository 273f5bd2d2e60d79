package org.quorate.operations.tasks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.quorate.linux.process.Deadline;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.FileReserve;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the tasks of this node and lists finished ones, including those from before a restart. */
public final class TaskList implements Tasks {

  private static final String INTERRUPTED =
      "interrupted: quorate-api stopped while this task was running. The following state"
          + " was found when quorate-api started again; see 'journalctl -u quorate-api' for details";

  /** Task types that affect many guests and have no guest id. */
  private static final Set<String> ABOUT_MANY =
      Set.of("vzdump", "startall", "stopall", "suspendall", "migrateall");

  private static final Logger LOG = LoggerFactory.getLogger(TaskList.class);

  /** Clients ask for a result right after the task's end, so the newest are enough. */
  private static final int UNLOGGED_MAX = 1000;

  /** Parallel starts often end together, and the next ones follow after their checks. */
  private static final Duration BETWEEN_STARTS = Duration.ofSeconds(1);

  private record Entry(RunningTask task, Thread thread) {}

  private final NodeName node;
  private final InstantSource clock;
  private final TaskFiles files;
  private final Runnable changed;
  private final TaskScope scope;
  private final AtomicLong counter = new AtomicLong();
  private final Map<Upid, Entry> running = new ConcurrentHashMap<>();

  /** The tasks that the previous daemon left running; recovery still appends to their logs. */
  private final List<Upid> interrupted = new CopyOnWriteArrayList<>();

  /** The results of tasks whose logs could not be written, oldest first. */
  private final Map<Upid, String> unlogged = Collections.synchronizedMap(new LinkedHashMap<>());

  /** Replaced when a task ends during several starts. */
  private volatile Deadline nextStarts = Deadline.after(Duration.ZERO);

  private TaskList(
      NodeName node, InstantSource clock, TaskFiles files, Runnable changed, TaskScope scope) {
    this.node = node;
    this.clock = clock;
    this.files = files;
    this.changed = changed;
    this.scope = scope;
  }

  /**
   * Opens the files. Tasks that a dead daemon left running get "unexpected status".
   *
   * @param changed called after each start and end, quickly and on any thread
   */
  public static TaskList open(
      NodeName node, Path directory, InstantSource clock, Runnable changed, TaskScope scope)
      throws IOException {
    TaskList list = new TaskList(node, clock, new TaskFiles(directory), changed, scope);
    list.files.restrictAccess();
    list.closeLeftOver();
    return list;
  }

  @Override
  public Upid start(String type, String id, UserId user, TaskBody body) {
    synchronized (running) {
      TaskLimits.requireRoom(node, running.keySet(), user);

      Upid upid =
          new Upid(
              node,
              (int) ProcessHandle.current().pid(),
              counter.incrementAndGet(),
              clock.instant().getEpochSecond(),
              type,
              id,
              user.toString());
      RunningTask task = open(upid);
      Thread thread =
          Thread.ofPlatform()
              .daemon()
              .name(upid.toString())
              .unstarted(
                  FileReserve.inherited(
                      scope.around(user, () -> CurrentTask.run(upid, () -> run(task, body)))));
      running.put(upid, new Entry(task, thread));
      saveActive();
      thread.start();
      return upid;
    }
  }

  @Override
  public void awaitEnd(Set<String> types, String id, Duration limit) throws InterruptedException {
    Deadline deadline = Deadline.after(limit);
    for (Upid task : List.copyOf(running.keySet())) {
      if (types.contains(task.type()) && task.id().equals(id)) {
        awaitNews(task, Integer.MAX_VALUE, deadline.remaining());
      }
    }
  }

  /** Logs to a guest's interrupted tasks what recovery found or rolled back. */
  public void found(VmId vmid, String what) {
    String guest = "VM " + vmid;
    String line = what.startsWith(guest + " ") ? what : guest + ": " + what;
    for (Upid task : interrupted) {
      if (task.id().equals(vmid.toString())
          || task.id().isEmpty() && ABOUT_MANY.contains(task.type())) {
        addLine(task, line);
      }
    }
  }

  /** Adds a line to the log of a task that was interrupted; the log of any other task is kept. */
  public void report(Upid task, String line) {
    if (!isRunning(task) && exitStatus(task).filter(TaskEnd.UNEXPECTED::equals).isPresent()) {
      addLine(task, line);
    }
  }

  private void addLine(Upid task, String line) {
    try {
      files.addLine(task, line);
    } catch (IOException full) {
      LOG.warn("cannot write the task log of {}: {}", task, ErrorText.describe(full));
    }
  }

  /** Asks a task to stop; it ends as soon as its body notices. */
  public void stop(Upid upid) {
    Entry entry = running.get(upid);
    if (entry != null) {
      entry.thread().interrupt();
    }
  }

  public boolean isRunning(Upid upid) {
    return running.containsKey(upid);
  }

  /**
   * Waits until a task's log has more lines, or the task has ended.
   *
   * @param seen the number of lines already read
   */
  public void awaitNews(Upid upid, int seen, Duration limit) throws InterruptedException {
    Entry entry = running.get(upid);
    if (entry != null) {
      entry.task().awaitNews(seen, limit);
    }
  }

  /** How a task ended; empty while it runs. */
  public Optional<String> exitStatus(Upid upid) {
    if (isRunning(upid)) {
      return Optional.empty();
    }
    String remembered = unlogged.get(upid);
    if (remembered != null) {
      return Optional.of(remembered);
    }
    try {
      return Optional.of(
          files
              .lastLine(upid)
              .flatMap(TaskEnd::ofLastLine)
              .orElseGet(TaskEnd.Unexpected::new)
              .status());
    } catch (IOException | UncheckedIOException unreadable) {
      return Optional.of(TaskEnd.UNEXPECTED);
    }
  }

  /** A task's exit status, with the code of its error if it has one. */
  public Message explained(Upid upid, String status) {
    return switch (TaskEnd.kind(status)) {
      case "error" -> files.codes().read(upid, status);
      case "unknown" -> Message.of("task.unexpected-status", "unexpected status");
      default -> Message.verbatim(status);
    };
  }

  /** Without end and status while the task runs. */
  public TaskSummary summary(TaskRow row) {
    return TaskSummary.of(
        row.upid(), row.endTime(), row.status().map(status -> explained(row.upid(), status)));
  }

  /** Whether the task has ended, and its log lacks lines or does not exist. */
  boolean hasIncompleteLog(Upid upid) {
    return unlogged.containsKey(upid);
  }

  /** The log's file. */
  public Path log(Upid upid) {
    return files.log(upid);
  }

  /** Whether several guests are starting, or were a moment ago. */
  public boolean isStartingSeveralGuests() {
    return runsSeveralStarts() || !nextStarts.hasPassed();
  }

  private boolean runsSeveralStarts() {
    return StartTasks.areSeveral(running.keySet().stream().map(Upid::type));
  }

  /** Running tasks, newest first. */
  public List<TaskRow> active() {
    return running.keySet().stream()
        .sorted(
            Comparator.comparingLong(Upid::startTime).thenComparingLong(Upid::pstart).reversed())
        .map(TaskRow::running)
        .toList();
  }

  /** Ended tasks, newest first. */
  public List<TaskRow> archive() {
    return archive(OptionalInt.empty());
  }

  private List<TaskRow> archive(OptionalInt max) {
    try {
      return max.isPresent() ? files.readNewest(max.getAsInt()) : files.readIndex();
    } catch (IOException e) {
      throw new Refused(
          Message.of(
              "task.index-unreadable", "cannot read the task index: {cause}", ErrorText.message(e)),
          e);
    }
  }

  /** Running tasks, then the newest of the ended ones. */
  public List<TaskRow> recent(int max) {
    List<TaskRow> out = new ArrayList<>(active());
    out.addAll(archive(OptionalInt.of(max)));
    return out.stream().limit(max).toList();
  }

  /** A task runs without a log, too: it may be the one that frees space on a full disk. */
  private RunningTask open(Upid upid) {
    try {
      return new RunningTask(upid, files.openLog(upid));
    } catch (IOException full) {
      RunningTask task = new RunningTask(upid, Writer.nullWriter());
      task.logFailed(full);
      return task;
    }
  }

  private void run(RunningTask task, TaskBody body) {
    TaskEnd end = task.run(body);
    if (end instanceof TaskEnd.Failed(Message error)) {
      files.codes().save(task.upid(), error);
    }
    synchronized (running) {
      if (task.hasIncompleteLog()) {
        unlogged.put(task.upid(), end.status());
        if (unlogged.size() > UNLOGGED_MAX) {
          unlogged.remove(unlogged.keySet().iterator().next());
        }
      }
      record(TaskRow.ended(task.upid(), clock.instant().getEpochSecond(), end.status()));
      if (runsSeveralStarts()) {
        nextStarts = Deadline.after(BETWEEN_STARTS);
      }
      running.remove(task.upid());
      saveActive();
    }
    task.leave();
  }

  private void closeLeftOver() throws IOException {
    for (TaskRow left : files.readActive()) {
      String status = exitStatus(left.upid()).orElse(TaskEnd.UNEXPECTED);
      if (status.equals(TaskEnd.UNEXPECTED)) {
        addLine(left.upid(), INTERRUPTED);
        interrupted.add(left.upid());
      }
      record(TaskRow.ended(left.upid(), clock.instant().getEpochSecond(), status));
    }
    writeActive();
  }

  private void record(TaskRow ended) {
    try {
      files.append(ended);
    } catch (IOException e) {
      LOG.warn(
          "cannot add task {} to the list of finished tasks: {}",
          ended.upid(),
          ErrorText.describe(e));
    }
  }

  private void saveActive() {
    writeActive();
    changed.run();
  }

  private void writeActive() {
    try {
      files.writeActive(running.keySet());
    } catch (IOException e) {
      LOG.warn("cannot write the list of active tasks: {}", ErrorText.describe(e));
    }
  }
}
