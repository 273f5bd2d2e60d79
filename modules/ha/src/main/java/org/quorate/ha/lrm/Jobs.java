package org.quorate.ha.lrm;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.AnswerNeeded;
import org.quorate.ha.Answers;
import org.quorate.ha.HaEvent;
import org.quorate.ha.JobAnswer;
import org.quorate.ha.Question;
import org.quorate.ha.status.Displacement;
import org.quorate.ha.status.ExitCode;
import org.quorate.ha.status.Importance;
import org.quorate.ha.status.JobResult;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.ha.status.Values;
import org.quorate.model.GuestType;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Workers;

/** An LRM's queued, running and finished jobs. At most one job runs per service. */
final class Jobs {
  /** The guest types; fa is the failing resource used by test scenarios. */
  private static final Set<String> TYPES = Set.of("vm", "ct", "fa");

  private static final Set<ServiceState> MOVES =
      EnumSet.of(ServiceState.MIGRATE, ServiceState.RELOCATE, ServiceState.REQUEST_START_BALANCE);

  /** The start that follows the stop of an unhealthy guest does not count as a retry. */
  private static final int BEFORE_THE_FIRST_TRY = -1;

  private final LrmReading reading;
  private final Answers answers;
  private final List<LrmCommand> commands;

  /**
   * The number of jobs executed within this round, if the reading requests that; the index of the
   * next answer.
   */
  private int done;

  /** Jobs that wait for a worker, one per service; requeued in each round. */
  final TreeMap<ServiceId, LrmJob> queue;

  /**
   * How often a queued service waited because all workers were busy; removed when its job starts.
   */
  final Map<ServiceId, Integer> passedOver;

  /** Running jobs; a job is removed when its result arrives. */
  final TreeMap<ServiceId, LrmJob> running;

  /** Job results by requesting uid, for the master; kept while its status has that uid. */
  private Map<String, JobResult> results;

  /** Whether {@link #results} is a copy that may be changed; most rounds need none. */
  private boolean copied;

  /** Consecutive failed starts; reset when a start succeeds or the master drops the service. */
  final Map<ServiceId, Integer> startTries;

  /** Stops that failed during the daemon's shutdown. */
  int shutdownErrors;

  /** The services for which outdated results were last dropped in this round. */
  private @Nullable Map<ServiceId, ServiceRecord> droppedFor;

  Jobs(LrmMemory memory, LrmReading reading, Answers answers, List<LrmCommand> commands) {
    this.reading = reading;
    this.answers = answers;
    this.commands = commands;
    this.queue = new TreeMap<>(memory.queue());
    this.passedOver = new HashMap<>(memory.passedOver());
    this.running = new TreeMap<>(memory.running());
    this.results = memory.results();
    this.startTries = new HashMap<>(memory.startTries());
    this.shutdownErrors = memory.shutdownErrors();
  }

  Map<String, JobResult> results() {
    results = Values.sorted(results);
    copied = false;
    return results;
  }

  private Map<String, JobResult> changedResults() {
    results = copied ? results : new LinkedHashMap<>(results);
    copied = true;
    return results;
  }

  boolean noneLeft() {
    return queue.isEmpty() && running.isEmpty();
  }

  void takeFinished(ManagerStatus seen) {
    for (FinishedJob finished : reading.finished()) {
      LrmJob job = finished.job();
      if (!running.remove(job.service(), job)) {
        continue;
      }
      if (finished.deferred()) {
        report(HaEvent.of("start_deferred", "service", job.service()));
      } else {
        report(end(job, finished.ok()));
        ended(job, finished.ok() ? ExitCode.SUCCESS : ExitCode.ERROR, seen);
      }
    }
  }

  void queueAndRun(ManagerStatus seen) {
    startTries.keySet().retainAll(seen.services().keySet());
    queue.values().removeIf(job -> job.uid() != null); // jobs that have not started are requeued
    for (Map.Entry<ServiceId, ServiceRecord> entry : seen.servicesOn(reading.self())) {
      ServiceRecord service = entry.getValue();
      if (isConfirmed(entry.getKey(), service)) {
        passedOver.remove(entry.getKey());
        dropOutdated(seen);
      } else if (!service.uid().isEmpty()
          && isWork(service.state())
          && !isLeftAlone(seen, service.state())
          && isOpen(service)
          && !waits(entry.getKey(), service)
          && !awaitsMemory(service, seen)
          && !isInOtherHands(entry.getKey(), service)
          && !reading.held().contains(entry.getKey())
          && !running.containsKey(entry.getKey())) {
        queue.put(
            entry.getKey(),
            new LrmJob(
                entry.getKey(),
                service.uid(),
                service.state(),
                service.target(),
                seconds(service.timeout())));
      }
    }
    run(seen);
  }

  /** Whether the recheck of a running guest would only repeat its result, and so needs no job. */
  private boolean isConfirmed(ServiceId sid, ServiceRecord service) {
    JobResult known = results.get(service.uid());
    if (known == null) {
      return false;
    }
    ServiceConfig config = reading.services() == null ? null : reading.services().get(sid);
    return reading.rechecks()
        && reading.fresh()
        && service.state() == ServiceState.STARTED
        && known.exitCode() == ExitCode.SUCCESS
        && config != null
        && config.home().equals(reading.self())
        && reading.runningGuests().contains(sid)
        && !reading.unhealthy().containsKey(sid)
        && !startTries.containsKey(sid)
        && !queue.containsKey(sid);
  }

  private static boolean isWork(ServiceState state) {
    return switch (state) {
      case RECOVERY, FREEZE, REQUEST_START -> false;
      case REQUEST_START_BALANCE, STARTED, REQUEST_STOP, STOPPED, MIGRATE, RELOCATE, FENCE, ERROR ->
          true;
    };
  }

  /**
   * In disarm mode ignore, administrators control the services from the moment of the request: a
   * guest that they stop is not restarted. Only migrations that disarming waits for continue. In
   * scenarios the LRM keeps working until it releases its lock, as Proxmox VE's does.
   */
  private boolean isLeftAlone(ManagerStatus seen, ServiceState state) {
    return reading.armsFirst()
        && seen.leavesAlone()
        && state != ServiceState.MIGRATE
        && state != ServiceState.RELOCATE;
  }

  /** The wait also ends without the master, whose successor may not know the mark. */
  private boolean awaitsMemory(ServiceRecord service, ManagerStatus seen) {
    return service.isMarked(Displacement.AWAITS_MEMORY)
        && seen.servicesOn(reading.self()).stream()
            .filter(other -> other.getValue().state() == ServiceState.REQUEST_STOP)
            .anyMatch(other ->
                Displacement.of(seen, other.getKey())
                    .filter(entry -> entry.isAwaited(other.getValue(), reading.wallSeconds()))
                    .isPresent());
  }

  /** The start order does not apply to a guest that is already running. */
  private boolean waits(ServiceId sid, ServiceRecord service) {
    return service.state() == ServiceState.STARTED
        && reading.waiting().contains(sid)
        && !reading.runningGuests().contains(sid);
  }

  /**
   * A guest that is being backed up, cloned or moved is left to that operation until it is
   * unlocked: an HA start, stop or migration would break the operation, and waiting costs nothing.
   * Only a hard stop is meant to interrupt it. A guest already in its target state needs no job.
   */
  private boolean isInOtherHands(ServiceId sid, ServiceRecord service) {
    boolean runs = reading.runningGuests().contains(sid);
    boolean work =
        switch (service.state()) {
          case STARTED -> !runs;
          case REQUEST_STOP, STOPPED -> runs && !"0".equals(service.timeout());
          case MIGRATE, RELOCATE, REQUEST_START_BALANCE -> true;
          case REQUEST_START, FENCE, RECOVERY, FREEZE, ERROR -> false;
        };
    return work && reading.locked().contains(sid);
  }

  private boolean isOpen(ServiceRecord service) {
    JobResult known = results.get(service.uid());
    return known == null
        || service.state() == ServiceState.STOPPED
        || reading.rechecks()
            && service.state() == ServiceState.STARTED
            && known.exitCode() == ExitCode.SUCCESS;
  }

  private static @Nullable Integer seconds(@Nullable String timeout) {
    return timeout != null && timeout.matches("[0-9]{1,6}") ? Integer.valueOf(timeout) : null;
  }

  /** The stop jobs of a node's shutdown: every service here, whatever its state. */
  void queueStopsOfAll(ManagerStatus seen) {
    seen.services()
        .forEach((sid, service) -> {
          if (service.node().equals(reading.self())) {
            queue.put(sid, new LrmJob(sid, null, ServiceState.REQUEST_STOP, null, null));
          }
        });
  }

  /** Takes these services' jobs out of the queue, until {@link #requeue}. */
  List<LrmJob> withhold(Set<ServiceId> services) {
    List<LrmJob> held =
        queue.values().stream().filter(job -> services.contains(job.service())).toList();
    queue.keySet().removeAll(services);
    return held;
  }

  void requeue(List<LrmJob> held) {
    held.forEach(job -> queue.put(job.service(), job));
  }

  /** Drops the jobs that have not begun, and the count of failed stops. */
  void forgetQueue() {
    queue.clear();
    passedOver.clear();
    shutdownErrors = 0;
  }

  /** Queues a stop for each running guest that has no job; nothing more once a stop has failed. */
  void queueStopsOfRunning() {
    for (ServiceId sid : reading.runningGuests()) {
      ServiceConfig config = reading.services() == null ? null : reading.services().get(sid);
      boolean managed = config != null && config.requested() != RequestedState.IGNORED;
      if (managed && shutdownErrors == 0 && !running.containsKey(sid)) {
        queue.putIfAbsent(sid, new LrmJob(sid, null, ServiceState.REQUEST_STOP, null, null));
      }
    }
  }

  /**
   * Starts queued jobs while workers are free; the most important service comes first, and among
   * equals the one that was skipped most often.
   */
  void run(ManagerStatus seen) {
    queue.values().removeIf(this::lacksInput); // a later round queues them again
    List<LrmJob> waiting = new ArrayList<>(queue.values());
    waiting.removeIf(job -> running.containsKey(job.service()));
    waiting.sort(
        Comparator.comparingInt((LrmJob job) -> -passedOver.getOrDefault(job.service(), 0))
            .thenComparing(LrmJob::service));
    Map<ServiceId, ServiceConfig> configs = reading.services();
    if (configs != null && Importance.isUsed(configs)) {
      waiting.sort(
          Comparator.comparing(job -> importance(job, configs, seen), Importance.HIGHEST_FIRST));
    }
    for (LrmJob job : waiting) {
      if (!withinTheRound() && (lacksWorker(job, seen) || exceedsMigrations(job))) {
        passedOver.merge(job.service(), 1, Integer::sum);
        continue;
      }
      passedOver.remove(job.service());
      queue.remove(job.service());
      Integer code = begin(job);
      if (code == null) {
        running.put(job.service(), job);
      } else {
        ended(job, code, seen);
      }
    }
  }

  /**
   * A stop that makes room is as important as the guest that waits for it; other stops are equal.
   */
  private static Importance importance(
      LrmJob job, Map<ServiceId, ServiceConfig> configs, ManagerStatus seen) {
    Optional<ServiceId> served =
        job.command() == ServiceState.REQUEST_STOP
            ? Displacement.waiting(seen, job.service()).flatMap(Displacement::roomFor)
            : Optional.of(job.service());
    return Importance.of(served.map(configs::get).orElse(null));
  }

  /** An order needs the guest's configuration and lock; the stops of a shutdown cannot wait. */
  private boolean lacksInput(LrmJob job) {
    return reading.armsFirst()
        && job.uid() != null
        && (!reading.fresh() || reading.services() == null);
  }

  private boolean lacksResources() {
    return reading.armsFirst() && reading.services() == null;
  }

  /**
   * A migration may take hours, so neither a start nor a stop that makes room for one counts it.
   */
  private long busyWorkers(LrmJob job, ManagerStatus seen) {
    boolean urgent =
        job.command() == ServiceState.STARTED
            || job.command() == ServiceState.REQUEST_STOP
                && Displacement.waiting(seen, job.service()).isPresent();
    long busy = 0;
    for (LrmJob other : running.values()) {
      busy += urgent && MOVES.contains(other.command()) ? 0 : 1;
    }
    return busy;
  }

  private int workers(LrmJob job) {
    Workers limits = reading.workers();
    return job.command() == ServiceState.STARTED ? limits.starts() : limits.others();
  }

  private boolean lacksWorker(LrmJob job, ManagerStatus seen) {
    return running.size() >= workers(job) && busyWorkers(job, seen) >= workers(job);
  }

  /** A relocation does not count, because it sends no memory. */
  private boolean exceedsMigrations(LrmJob job) {
    return job.command() == ServiceState.MIGRATE
        && running.values().stream()
                .filter(other -> other.command() == ServiceState.MIGRATE)
                .count()
            >= reading.workers().migrations();
  }

  private boolean withinTheRound() {
    return reading.workers().others() == LrmReading.WITHIN_THE_ROUND;
  }

  /**
   * Starts one job; returns an exit code if there is nothing to wait for, or null if it is running.
   */
  private @Nullable Integer begin(LrmJob job) {
    ServiceId sid = job.service();
    if (!TYPES.contains(sid.type())) {
      report(HaEvent.problem("unknown_service_type", "service", sid));
      return ExitCode.UNKNOWN_TYPE;
    }
    if (job.uid() == null && lacksResources()) {
      return stop(job); // the node goes down
    }
    ServiceConfig config = reading.services() == null ? null : reading.services().get(sid);
    if (config == null) {
      report(HaEvent.problem("missing_resource_config", "service", sid));
      return ExitCode.UNKNOWN_SERVICE;
    }
    if (job.command() == ServiceState.ERROR) {
      report(HaEvent.problem("error_state_reminder", "service", sid));
      return ExitCode.SUCCESS;
    }
    boolean runs = reading.runningGuests().contains(sid);
    if (MOVES.contains(job.command()) && config.home().equals(job.target())) {
      // An earlier process has moved it, and ended before it said so.
      if (runs && !config.home().equals(reading.self())) {
        report(HaEvent.problem("service_not_on_node", "service", sid));
        return ExitCode.TRY_AGAIN; // success would let the target start a second copy
      }
      return ExitCode.SUCCESS;
    }
    if (!config.home().equals(reading.self())) {
      report(HaEvent.problem("service_not_on_node", "service", sid));
      return ExitCode.WRONG_NODE;
    }
    return switch (job.command()) {
      case STARTED -> runs ? attend(job, config) : perform(new LrmCommand.StartGuest(job));
      case REQUEST_STOP, STOPPED -> stop(job);
      case MIGRATE, RELOCATE, REQUEST_START_BALANCE -> beginMove(job, runs);
      case REQUEST_START, FENCE, RECOVERY, FREEZE, ERROR -> {
        report(HaEvent.problem("unknown_lrm_command", "service", sid));
        yield ExitCode.UNKNOWN_COMMAND;
      }
    };
  }

  private @Nullable Integer stop(LrmJob job) {
    return reading.runningGuests().contains(job.service())
        ? perform(new LrmCommand.StopGuest(job))
        : (Integer) ExitCode.SUCCESS;
  }

  /**
   * A running guest needs no action unless it is unhealthy. Its stop then counts as a failed start,
   * and as the last attempt if it is to be relocated.
   */
  private @Nullable Integer attend(LrmJob job, ServiceConfig config) {
    Remedy remedy = reading.unhealthy().get(job.service());
    if (remedy == null || reading.locked().contains(job.service())) {
      return ExitCode.SUCCESS;
    }
    int tries =
        switch (remedy) {
          case RESTART -> BEFORE_THE_FIRST_TRY;
          case RELOCATE -> config.maxRestart();
        };
    startTries.put(job.service(), tries);
    return perform(new LrmCommand.StopUnhealthy(job));
  }

  private @Nullable Integer beginMove(LrmJob job, boolean runs) {
    ServiceId sid = job.service();
    String action = job.command().text();
    if (job.target() == null) {
      report(HaEvent.problem("motion_without_target", "service", sid, "action", action));
      report(HaEvent.problem("agent_failed", "service", sid, "reason", "not_executed"));
      return ExitCode.NOT_EXECUTED;
    }
    if (job.target().equals(reading.self())) {
      return ExitCode.SUCCESS;
    }
    if (job.command() == ServiceState.REQUEST_START_BALANCE && runs) {
      report(
          HaEvent.of(
              "action_skipped", "service", sid, "action", action, "reason", "already_running"));
      return ExitCode.IGNORED;
    }
    boolean live = job.command() == ServiceState.MIGRATE && !GuestType.CONTAINER.matches(sid);
    return perform(new LrmCommand.MoveGuest(job, live));
  }

  /** Starts the operation, or executes it within the round and returns its exit code. */
  private @Nullable Integer perform(LrmCommand.Work work) {
    LrmJob job = work.job();
    boolean moves = work instanceof LrmCommand.MoveGuest;
    if (!withinTheRound()) {
      report(begun(work));
      commands.add(work);
      return null;
    }
    if (!moves) {
      report(begun(work));
    }
    if (done == answers.jobs().size()) {
      throw new AnswerNeeded(new Question.DoJob(work));
    }
    JobAnswer answer = answers.jobs().get(done++);
    answer.story().forEach(this::report);
    if (!moves) {
      report(end(job, answer.ok()));
    } else if (!answer.ok()) {
      report(HaEvent.of("action_end", "service", job.service(), "action", "move", "ok", false));
    }
    return answer.ok() ? ExitCode.SUCCESS : ExitCode.ERROR;
  }

  private static HaEvent begun(LrmCommand.Work work) {
    ServiceId sid = work.job().service();
    return switch (work) {
      case LrmCommand.StopUnhealthy ignored ->
          HaEvent.of("action_begin", "service", sid, "action", "stop", "reason", "unhealthy");
      case LrmCommand.StartGuest ignored ->
          HaEvent.of("action_begin", "service", sid, "action", "start");
      case LrmCommand.StopGuest(LrmJob job) ->
          job.timeoutSeconds() == null
              ? HaEvent.of("action_begin", "service", sid, "action", "stop")
              : HaEvent.of(
                  "action_begin",
                  "service",
                  sid,
                  "action",
                  "stop",
                  "timeout",
                  job.timeoutSeconds());
      case LrmCommand.MoveGuest(LrmJob job, boolean live) ->
          HaEvent.of(
              "action_begin",
              "service",
              sid,
              "action",
              live ? "migrate" : "relocate",
              "to",
              String.valueOf(job.target()));
    };
  }

  private static HaEvent end(LrmJob job, boolean ok) {
    String action =
        switch (job.command()) {
          case STARTED -> "start";
          case REQUEST_STOP, STOPPED -> "stop";
          case MIGRATE,
              RELOCATE,
              REQUEST_START_BALANCE,
              REQUEST_START,
              FENCE,
              RECOVERY,
              FREEZE,
              ERROR ->
              "move";
        };
    return HaEvent.of("action_end", "service", job.service(), "action", action, "ok", ok);
  }

  private void ended(LrmJob job, int code, ManagerStatus seen) {
    if (job.uid() == null) {
      shutdownErrors += code == ExitCode.SUCCESS ? 0 : 1;
      return;
    }
    int reported = job.command() == ServiceState.STARTED ? afterRestartPolicy(job, code) : code;
    JobResult result = new JobResult(job.service(), job.command(), reported);
    if (reported != ExitCode.TRY_AGAIN
        && seen.uids().contains(job.uid())
        && !result.equals(results.get(job.uid()))) {
      changedResults().put(job.uid(), result);
    }
    dropOutdated(seen);
  }

  /** Keeps the results whose uid is in the status. */
  private void dropOutdated(ManagerStatus seen) {
    if (!seen.services().equals(droppedFor) && !seen.uids().containsAll(results.keySet())) {
      changedResults().keySet().retainAll(seen.uids());
    }
    droppedFor = seen.services();
  }

  /**
   * Retries once per round, for at most 1 + max_restart attempts, before it reports the failure.
   */
  private int afterRestartPolicy(LrmJob job, int code) {
    ServiceId sid = job.service();
    if (code == ExitCode.SUCCESS) {
      startTries.remove(sid);
    }
    if (code != ExitCode.ERROR) {
      return code;
    }
    ServiceConfig config = reading.services() == null ? null : reading.services().get(sid);
    int tries = startTries.getOrDefault(sid, 0);
    if (config == null ? !lacksResources() : tries >= config.maxRestart()) {
      report(HaEvent.problem("restart_policy_exhausted", "service", sid, "retries", tries));
      startTries.remove(sid);
      return ExitCode.ERROR;
    }
    startTries.put(sid, tries + 1);
    report(HaEvent.problem("restart_policy_retry", "service", sid, "retry", tries + 1));
    return ExitCode.TRY_AGAIN;
  }

  private void report(HaEvent event) {
    commands.add(new LrmCommand.Report(event));
  }
}
