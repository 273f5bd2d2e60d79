package org.quorate.ha.guestcalls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.quorate.containment.container.VolumeRelease;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.containment.writes.PendingWrites;
import org.quorate.ha.files.PublishedGuests;
import org.quorate.ha.hold.driver.GuestHolds;
import org.quorate.ha.status.RecoveryProof;
import org.quorate.linux.process.Deadline;
import org.quorate.linux.process.GuestLockFiles;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.Upid;
import org.quorate.model.VmId;
import org.quorate.model.config.GuestSummary;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.json.CodedText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Controls this node's guests through quorate-api; a VM's process or a container's cgroup shows
 * whether it runs.
 */
public final class ApiGuests implements Guests {
  private static final Logger LOG = LoggerFactory.getLogger(ApiGuests.class);
  private static final Duration POLL = Duration.ofMillis(100);

  /** Covers a restart of quorate-api, which listens again within seconds. */
  private static final Duration ABSENT_MAX = Duration.ofSeconds(60);

  /** The allowance for a start or shutdown beyond its own timeout; a migration may take hours. */
  private static final Duration TASK_MARGIN = Duration.ofSeconds(240);

  /** The hold of a killed guest ends within a second or two if its storage works. */
  private static final Duration HOLD_END_MAX = Duration.ofSeconds(20);

  private static final Duration MOVE_MAX = Duration.ofHours(12);

  /** For a final sync that makes progress; quorate-api ends one that does not. */
  private static final Duration SYNC_MAX = Duration.ofHours(2);

  /** A daemon that takes over a migration finishes it within this time. */
  private static final Duration SETTLING_MAX = Duration.ofSeconds(120);

  /** QEMU run states from which a guest can resume. */
  private static final Set<String> PAUSED = Set.of("paused", "io-error");

  /** The interval between start attempts of a guest that has a hook script and an obstacle. */
  private static final Duration HOOK_PAUSE = Duration.ofSeconds(60);

  /** After a start that got no response; time for the master to find another node. */
  private static final Duration UNANSWERED_PAUSE = Duration.ofSeconds(30);

  private static final Message NO_RESPONSE =
      Message.of(
          "ha-start.api-silent",
          "quorate-api does not respond: see 'systemctl status quorate-api'");

  private static final String START = "/status/start";
  private static final String STOP = "/status/stop";
  private static final String SHUTDOWN = "/status/shutdown";
  private static final String MIGRATE = "/migrate";
  private static final String FINAL_SYNC = "/quorate/final-sync";

  private final LocalApi api;
  private final ApiCondition condition;
  private final RunningGuests processes;
  private final String node;
  private final TaskRecord tasks;
  private final Path nodes;
  private final NodeName self;
  private final LocalContainers containers;
  private final HoldRecords holds;
  private final Failures failures;
  private final Set<String> cancelled = ConcurrentHashMap.newKeySet();

  /** Each guest's start timeout in quorate-api, as of its last check; large guests take long. */
  private final Map<ServiceId, Duration> startLimits = new ConcurrentHashMap<>();

  /** When each guest's last start ended. */
  private final Map<ServiceId, Long> startedNs = new ConcurrentHashMap<>();

  /** Set once, when the daemon is wired. */
  private volatile Optional<GuestHolds> guestHolds = Optional.empty();

  /** Moves a stopped guest without quorate-api; false when that is not possible. */
  private final BiPredicate<ServiceId, NodeName> directMove;

  /** Receives the reason why a guest operation failed. */
  @FunctionalInterface
  public interface Failures {
    /**
     * Reports a failure.
     *
     * @param why the message from quorate-api
     */
    void failed(ServiceId sid, String why);
  }

  /**
   * @param run where guests' pid files are: {@code /run/qemu-server}
   * @param nodes one directory per node: {@code /etc/pve/nodes}
   * @param tasks survives this process but not a reboot: {@code /run/quorate/ha-tasks}
   */
  public ApiGuests(
      LocalApi api, Path run, NodeName self, Path nodes, Path tasks, Failures failures) {
    this(api, run, self, nodes, tasks, failures, (sid, target) -> false);
  }

  /** As above, but a stopped guest can be relocated while quorate-api is down or hangs. */
  public ApiGuests(
      LocalApi api,
      Path run,
      NodeName self,
      Path nodes,
      Path tasks,
      Failures failures,
      BiPredicate<ServiceId, NodeName> directMove) {
    this(api, run, LocalContainers.ofThisHost(), self, nodes, tasks, failures, directMove);
  }

  ApiGuests(
      LocalApi api,
      Path run,
      LocalContainers containers,
      NodeName self,
      Path nodes,
      Path tasks,
      Failures failures,
      BiPredicate<ServiceId, NodeName> directMove) {
    this.containers = containers;
    this.directMove = directMove;
    this.nodes = nodes;
    this.self = self;
    this.failures = failures;
    this.api = api;
    this.condition = new ApiCondition(api, run.resolveSibling(GuestLockFiles.DIRECTORY));
    this.processes = new RunningGuests(run, Path.of("/proc"));
    this.node = "/nodes/" + self;
    this.tasks = new TaskRecord(tasks);
    this.holds = new HoldRecords(tasks.resolveSibling(HoldRecords.NAME));
  }

  @Override
  public void heldBy(GuestHolds held) {
    guestHolds = Optional.of(held);
  }

  private boolean isAbandoned(ServiceId sid) {
    return guestHolds.filter(held -> held.isAbandoned(sid)).isPresent();
  }

  /** Ends a held guest without its storage, for which quorate-api would wait. */
  private boolean abandon(ServiceId sid) {
    try {
      GuestHolds held = guestHolds.orElse(null);
      return held != null && held.abandon(sid);
    } catch (IOException failed) {
      LOG.warn("{}: cannot end its hold: {}", sid, ErrorText.describe(failed));
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  @Override
  public Set<ServiceId> running(Set<ServiceId> services) {
    Set<ServiceId> running = new HashSet<>(processes.running(services));
    services.stream().filter(sid -> isContainer(sid) && runs(sid)).forEach(running::add);
    running.removeIf(this::isAbandoned);
    return running;
  }

  @Override
  public Set<ServiceId> attached(Set<ServiceId> services) {
    Set<ServiceId> attached = new HashSet<>(processes.writing(services));
    services.stream().filter(sid -> isContainer(sid) && mayWrite(sid)).forEach(attached::add);
    attached.removeIf(this::isAbandoned);
    return attached;
  }

  private static boolean isContainer(ServiceId sid) {
    return LocalContainers.id(sid).isPresent();
  }

  private boolean runs(ServiceId sid) {
    return isContainer(sid) ? containers.runs(VmId.parse(sid.name())) : processes.runs(sid);
  }

  private boolean mayWrite(ServiceId sid) {
    return isContainer(sid) ? containers.mayWrite(VmId.parse(sid.name())) : processes.mayWrite(sid);
  }

  private static GuestType type(ServiceId sid) {
    return GuestType.of(sid).orElse(GuestType.VM);
  }

  /** The guest's REST path. */
  private String path(ServiceId sid) {
    return node + "/" + type(sid).apiName() + "/" + sid.name();
  }

  private Path configFile(ServiceId sid, NodeName home) {
    return nodes.resolve(home.value()).resolve(type(sid).directory()).resolve(sid.name() + ".conf");
  }

  @Override
  public Set<ServiceId> arriving(Set<ServiceId> services) {
    return processes.arriving(services);
  }

  @Override
  public Optional<Message> obstacle(ServiceId sid) throws IOException {
    if (GuestType.of(sid).isEmpty()) {
      return Optional.empty();
    }
    Optional<JsonNode> response;
    try {
      response = startHangs(sid) ? Optional.empty() : condition.query(path(sid) + "/start-check");
    } catch (LocalApi.Absent absent) {
      return Optional.of(
          Message.of(
              "ha-start.api-absent",
              "quorate-api is not running: see 'systemctl status quorate-api'"));
    }
    if (response.isEmpty()) {
      return Optional.of(NO_RESPONSE);
    }
    JsonNode check = response.get();
    if (!check.path("obstacles").isArray()) {
      throw new IOException("unexpected response from quorate-api");
    }
    startLimits.put(sid, Duration.ofSeconds(check.path("timeout").asLong(0)));
    List<Message> texts = new ArrayList<>();
    check.path("obstacles").forEach(obstacle -> texts.add(CodedText.get(obstacle, "text")));
    boolean claimed =
        check
            .path("obstacles")
            .valueStream()
            .anyMatch(obstacle -> obstacle.path("kind").asString("").matches("claim|remote"));
    return texts.isEmpty() || (!claimed && isHookDue(sid))
        ? Optional.empty()
        : Optional.of(Message.joined("; ", texts));
  }

  /** A hook script may mount or create what is missing, and only a start runs it. */
  private boolean isHookDue(ServiceId sid) {
    return !wasStartedWithin(sid, HOOK_PAUSE)
        && GuestSummary.parse(config(sid)).get("hookscript").isPresent();
  }

  private boolean wasStartedWithin(ServiceId sid, Duration time) {
    Long last = startedNs.get(sid);
    return last != null && System.nanoTime() - last < time.toNanos();
  }

  @Override
  public boolean isPaused(ServiceId sid) {
    if (holds.isHeld(sid)) {
      return true;
    }
    return isContainer(sid)
        ? containers.isFrozen(VmId.parse(sid.name()))
        : PAUSED.contains(qmpStatus(sid));
  }

  @Override
  public Optional<String> haltedState(ServiceId sid) {
    return isContainer(sid)
        ? Optional.empty()
        : Optional.of(qmpStatus(sid)).filter(PublishedGuests.HALTED::contains);
  }

  /** Empty when it is not known. */
  private String qmpStatus(ServiceId sid) {
    try {
      return api.call("GET", path(sid) + "/status/current", Map.of())
          .path("qmpstatus")
          .asString("");
    } catch (IOException unknown) {
      LOG.debug("{}: cannot determine its state: {}", sid, ErrorText.describe(unknown));
      return "";
    }
  }

  @Override
  public boolean start(ServiceId sid) {
    return startWith(sid, Map.of());
  }

  @Override
  public boolean start(ServiceId sid, RecoveryProof proof) {
    if (!isContainer(sid)) {
      return startWith(sid, Map.of("recovered", "1"));
    }
    // Without the name, the start waits for the protection.
    return startWith(
        sid,
        proof
            .fencedNode()
            .map(fenced -> Map.of("recovered", "1", "recovered-from", fenced.value()))
            .orElse(Map.of()));
  }

  private boolean startWith(ServiceId sid, Map<String, String> parameters) {
    Duration limit = TASK_MARGIN.plus(startLimits.getOrDefault(sid, Duration.ZERO));
    var earlier = awaitEarlier(sid, START, limit);
    if (earlier.isEmpty() || !runs(sid)) {
      var unused = task(sid, START, parameters, limit);
    }
    startedNs.put(sid, System.nanoTime());
    return runs(sid);
  }

  @Override
  public boolean stop(ServiceId sid, @Nullable Integer timeoutSeconds) {
    if (abandon(sid)) {
      return true;
    }
    boolean onlyVolumes = !runs(sid) && (isContainer(sid) || mayWrite(sid));
    if (onlyVolumes && !apiResponds()) {
      return isContainer(sid)
          ? condition.insteadOfApi(sid, () -> release(sid))
          : awaitWrites(sid, STOP) && !mayWrite(sid);
    }
    boolean force =
        onlyVolumes || holds.isHeld(sid) || (timeoutSeconds != null && timeoutSeconds == 0);
    int seconds = timeoutSeconds == null ? GuestTimes.shutdownSeconds(config(sid)) : timeoutSeconds;
    String action = force ? STOP : SHUTDOWN;
    Duration limit = TASK_MARGIN.plusSeconds(seconds);
    var earlier = awaitEarlier(sid, action, limit);
    if (earlier.isEmpty() || mayWrite(sid)) {
      Map<String, String> parameters =
          force ? Map.of() : Map.of("timeout", Integer.toString(seconds), "forceStop", "1");
      var unused = task(sid, action, parameters, limit);
    }
    return awaitWrites(sid, action) && !mayWrite(sid);
  }

  /** Whether no writes of an exited QEMU are pending; reports the reason otherwise. */
  private boolean awaitWrites(ServiceId sid, String action) {
    Optional<String> pending = processes.awaitWrites(sid);
    pending.ifPresent(why -> tell(sid, action, why + ". " + PendingWrites.REMEDY));
    return pending.isEmpty();
  }

  /** Only under the guest's lock, since an operation of quorate-api may be using the volumes. */
  private boolean release(ServiceId sid) {
    if (mayWrite(sid)) {
      var outcome =
          containers.release(VmId.parse(sid.name()), VolumeRelease.Mode.ORDERLY, TASK_MARGIN);
      if (!outcome.released()) {
        tell(sid, STOP, "its volumes are not released: " + outcome.reason());
      }
    }
    return !mayWrite(sid);
  }

  /** A daemon whose disk hangs still answers queries, but no request for a task. */
  private boolean startHangs(ServiceId sid) {
    boolean unanswered = tasks.of(sid, START).filter(TaskRecord.UNKNOWN::equals).isPresent();
    return unanswered && wasStartedWithin(sid, UNANSWERED_PAUSE) && !runs(sid);
  }

  private boolean apiResponds() {
    return condition.state() == ApiCondition.State.RESPONDS;
  }

  /**
   * Moves a stopped guest that quorate-api could not move. Any request without a response is reason
   * enough, however old: unlike {@link #startHangs}, this refuses nothing.
   */
  private boolean movedDirectly(ServiceId sid, NodeName target) {
    BooleanSupplier ended = () -> !mayWrite(sid) && !processes.arrives(sid);
    boolean moved =
        ended.getAsBoolean()
            && (tasks.isUnanswered(sid) || !apiResponds())
            && condition.insteadOfApi(
                sid, () -> ended.getAsBoolean() && directMove.test(sid, target));
    if (moved) { // a request that is executed later finds no configuration
      List.of(START, MIGRATE, STOP, SHUTDOWN).forEach(action -> tasks.ended(sid, action));
    }
    return moved;
  }

  /** The guest's configuration; empty if it cannot be read. */
  private String config(ServiceId sid) {
    try {
      return ReadLimit.DEFAULT.readString(configFile(sid, self));
    } catch (IOException unreadable) {
      return "";
    }
  }

  @Override
  public boolean move(ServiceId sid, NodeName target, boolean live) {
    if (holds.isHeld(sid) && (!live || isAbandoned(sid) || !runs(sid))) {
      // As in a failover, without the guest's lock: its cleanup may hold that while it waits for
      // the storage, and the record of the hold keeps quorate-api from any other operation.
      if (abandon(sid) && directMove.test(sid, target)) {
        return true;
      }
      if (!stop(sid, 0) || !awaitEndOfHold(sid)) {
        return false;
      }
    }
    if (tasks.isUnanswered(sid) && movedDirectly(sid, target)) {
      return true;
    }
    Optional<Boolean> earlier = awaitEarlier(sid, MIGRATE, MOVE_MAX);
    if (earlier.isPresent()) {
      return earlier.get() || arrived(sid, target);
    }
    if (isContainer(sid)) {
      return moveContainer(sid, target);
    }
    if (live && runs(sid)) {
      Map<String, String> online = Map.of("target", target.value(), "online", "1");
      return acceptsMove(sid) && (task(sid, MIGRATE, online, MOVE_MAX) || arrived(sid, target));
    }
    if (!awaitWrites(sid, MIGRATE)) {
      return false;
    }
    if (movedDirectly(sid, target)) {
      return true;
    }
    Map<String, String> there = Map.of("target", target.value());
    return acceptsMove(sid)
        && (!runs(sid) || stop(sid, null))
        && task(sid, MIGRATE, there, MOVE_MAX);
  }

  /** Until then, quorate-api refuses to migrate the guest. */
  private boolean awaitEndOfHold(ServiceId sid) {
    Deadline deadline = Deadline.after(HOLD_END_MAX);
    try {
      while (holds.isHeld(sid)) {
        if (deadline.hasPassed()) {
          tell(sid, MIGRATE, "the held guest was killed, and can move when its storage responds");
          return false;
        }
        Thread.sleep(POLL);
      }
      return true;
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public boolean syncReplicas(ServiceId sid) {
    AtomicReference<String> upid = new AtomicReference<>("");
    Callable<String> begin =
        () -> {
          String started =
              whenPresent("POST", node + FINAL_SYNC, Map.of("guest", sid.name())).asString("");
          upid.set(started);
          return started;
        };
    boolean synced =
        awaitWrites(sid, FINAL_SYNC)
            && (attempt(sid, FINAL_SYNC, SYNC_MAX, begin)
                || (endedWithItsDaemon(String.valueOf(upid.get()))
                    && attempt(sid, FINAL_SYNC, SYNC_MAX, begin)));
    String task = String.valueOf(upid.get());
    if (Thread.currentThread().isInterrupted() && !task.isEmpty()) {
      Thread.ofVirtual().start(() -> cancelTask(sid, FINAL_SYNC, task));
    }
    return synced;
  }

  private static boolean endedWithItsDaemon(String upid) {
    return !upid.isEmpty() && ProcessHandle.of(Upid.parse(upid).pid()).isEmpty();
  }

  /** A daemon that hangs would execute the request later, when the master expects no move. */
  private boolean acceptsMove(ServiceId sid) {
    boolean hangs = startHangs(sid) || condition.state() == ApiCondition.State.SILENT;
    if (hangs) {
      tell(sid, MIGRATE, NO_RESPONSE.text());
    }
    return !hangs;
  }

  /**
   * A restart migration: quorate-api shuts the container down after its checks, and the target's
   * LRM starts it.
   */
  private boolean moveContainer(ServiceId sid, NodeName target) {
    if (!runs(sid) && mayWrite(sid) && !stop(sid, 0)) {
      return false;
    }
    if (movedDirectly(sid, target)) {
      return true;
    }
    String seconds = Integer.toString(GuestTimes.shutdownSeconds(config(sid)));
    Map<String, String> restart =
        Map.of("target", target.value(), "restart", "1", "timeout", seconds);
    return acceptsMove(sid) && (task(sid, MIGRATE, restart, MOVE_MAX) || arrived(sid, target));
  }

  /**
   * Whether the guest arrived although its task failed. A task ends with the daemon that runs it,
   * and the next daemon completes or aborts the migration. The guest's absence here is no proof,
   * because /etc/pve may be unavailable: it has arrived only when its configuration is seen on the
   * target.
   */
  private boolean arrived(ServiceId sid, NodeName target) {
    Path there = configFile(sid, target);
    Deadline deadline = Deadline.after(SETTLING_MAX);
    try {
      while (!deadline.hasPassed()) {
        if (Files.exists(there) && !mayWrite(sid)) {
          LOG.info("{}{}: the guest is on {}", sid, MIGRATE, target);
          return true;
        }
        if (stays(sid)) {
          return false;
        }
        Thread.sleep(POLL);
      }
      LOG.warn("{}{}: the guest was not found on {}", sid, MIGRATE, target);
    } catch (IOException unknown) {
      LOG.warn(
          "{}{}: cannot determine the guest's node: {}", sid, MIGRATE, ErrorText.describe(unknown));
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  private boolean stays(ServiceId sid) throws IOException, InterruptedException {
    String path = path(sid) + "/config";
    try {
      return !whenPresent("GET", path, Map.of()).path("lock").asString("").equals("migrate");
    } catch (LocalApi.Refused notHere) {
      return false;
    }
  }

  @Override
  public boolean startUnderWay(ServiceId sid) {
    return tasks.of(sid, START).isPresent();
  }

  @Override
  public boolean anyStartUnderWay() {
    return anyStartUnderWay(Set.of());
  }

  @Override
  public boolean anyStartUnderWay(Set<ServiceId> held) {
    return tasks.any(Set.of(START, MIGRATE), held);
  }

  @Override
  public void cancel(ServiceId sid) {
    for (String action : List.of(START, MIGRATE)) {
      tasks
          .of(sid, action)
          .filter(upid -> !upid.equals(TaskRecord.UNKNOWN) && cancelled.add(upid))
          .ifPresent(upid -> Thread.ofVirtual().start(() -> cancelTask(sid, action, upid)));
    }
  }

  private void cancelTask(ServiceId sid, String action, String upid) {
    try {
      LOG.info("{}{}: cancellation requested", sid, action);
      var unused = api.call("DELETE", node + "/tasks/" + Upid.pathSegment(upid), Map.of());
    } catch (IOException failed) {
      LOG.warn("{}{}: cannot cancel the task: {}", sid, action, ErrorText.describe(failed));
    }
  }

  /**
   * Waits for an unfinished task of this kind, including one started by an earlier daemon; empty if
   * there is none.
   */
  private Optional<Boolean> awaitEarlier(ServiceId sid, String action, Duration limit) {
    return tasks
        .of(sid, action)
        .map(upid ->
            attempt(
                sid,
                action,
                limit,
                () -> upid.equals(TaskRecord.UNKNOWN) ? active(sid, action) : upid));
  }

  /** Starts a task and waits for it; returns true on success. */
  private boolean task(ServiceId sid, String action, Map<String, String> given, Duration limit) {
    Map<String, String> parameters = new LinkedHashMap<>(given);
    parameters.put("skiplock", "1");
    parameters.put("ha", "1");
    return attempt(
        sid,
        action,
        limit,
        () -> {
          tasks.begun(sid, action, TaskRecord.UNKNOWN);
          String upid = whenPresent("POST", path(sid) + action, parameters).asString("");
          tasks.begun(sid, action, upid);
          return upid;
        });
  }

  /**
   * Removes the record of a task that has definitely ended; any other task stays recorded as
   * possibly running.
   */
  private boolean attempt(ServiceId sid, String action, Duration limit, Callable<String> begin) {
    try {
      String upid = begin.call();
      if (upid.isEmpty()) {
        tasks.ended(sid, action);
        return false;
      }
      return awaitEnd(sid, action, upid, limit);
    } catch (LocalApi.Refused refused) {
      LOG.warn("{}{}: {}", sid, action, ErrorText.describe(refused));
      tell(sid, action, ErrorText.describe(refused));
      tasks.ended(sid, action);
    } catch (LocalApi.Absent over) {
      LOG.warn("{}{}: {}", sid, action, ErrorText.describe(over));
      tell(sid, action, ErrorText.describe(over));
      tasks.ended(sid, action);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } catch (Exception unknown) {
      LOG.warn(
          "{}{}: cannot determine the task's result: {}", sid, action, ErrorText.describe(unknown));
    }
    return false;
  }

  private void tell(ServiceId sid, String action, String why) {
    failures.failed(sid, action.substring(action.lastIndexOf('/') + 1) + " failed: " + why);
  }

  /** Asks a task to stop when it exceeds its timeout. */
  private boolean awaitEnd(ServiceId sid, String action, String upid, Duration limit)
      throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(limit);
    String task = node + "/tasks/" + Upid.pathSegment(upid);
    while (!deadline.hasPassed()) {
      long asked = System.nanoTime();
      api.awaitTask(task);
      JsonNode status = whenPresent("GET", task + "/status", Map.of());
      if (!status.path("status").asString("").equals("running")) {
        String end = status.path("exitstatus").asString("unexpected status");
        LOG.info("{}{}: {}", sid, action, end);
        tasks.ended(sid, action);
        cancelled.remove(upid);
        boolean ok = end.equals("OK") || end.startsWith("WARNINGS");
        if (!ok) {
          tell(sid, action, end);
        }
        return ok;
      }
      Thread.sleep(POLL.minusNanos(System.nanoTime() - asked));
    }
    tell(sid, action, "timed out after " + limit.toSeconds() + " s");
    LOG.warn("{}{}: timed out after {} s", sid, action, limit.toSeconds());
    cancelTask(sid, action, upid);
    return false;
  }

  /**
   * The running task of this kind whose start request got no response; an empty string if none
   * runs.
   */
  private String active(ServiceId sid, String action) throws IOException, InterruptedException {
    Map<String, String> filter = Map.of("source", "active", "vmid", sid.name());
    for (JsonNode row : whenPresent("GET", node + "/tasks", filter)) {
      if (action.endsWith(row.path("type").asString("").replaceFirst("^(qm|vz)", ""))) {
        return row.path("upid").asString("");
      }
    }
    return "";
  }

  private JsonNode whenPresent(String method, String path, Map<String, String> parameters)
      throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(ABSENT_MAX);
    while (true) {
      try {
        return api.call(method, path, parameters);
      } catch (LocalApi.Absent absent) {
        if (deadline.hasPassed()) {
          throw absent;
        }
        Thread.sleep(POLL);
      }
    }
  }
}
