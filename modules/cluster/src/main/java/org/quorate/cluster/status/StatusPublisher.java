package org.quorate.cluster.status;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.quorate.clusterfs.client.ClusterDaemon;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.clusterfs.client.status.GuestState;
import org.quorate.clusterfs.client.status.NodeFeature;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.json.CodedText;
import org.quorate.model.json.JsonData;
import org.quorate.operations.schedule.Job;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.operations.tasks.StartTasks;
import org.quorate.operations.tasks.TaskSummary;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/** Publishes this node's status to the other nodes every few seconds and at each change. */
public final class StatusPublisher {
  /**
   * Lists show within this time that a guest has exited by itself. Statistics take twice as long,
   * as in Proxmox VE.
   */
  public static final Duration PERIOD = Duration.ofSeconds(5);

  /** Changes come in bursts; one message covers all of them. */
  private static final Duration SETTLE = Duration.ofMillis(50);

  /**
   * A publication reads all guests. While several of them are starting or migrating, the publisher
   * rests for this many times as long as it has worked.
   */
  private static final int REST_FACTOR = 20;

  private static final Duration REST_MAX = Duration.ofSeconds(2);

  /** The cluster status store's limit. */
  private static final int VALUE_BYTES_MAX = 32 << 10;

  /** Beyond this, details are left out. */
  private static final int MAX_BYTES = 30_000;

  private static final List<Set<String>> LESS =
      List.of(
          Set.of(
              "status",
              "cpu",
              "mem",
              "uptime",
              GuestState.QMP_STATUS,
              GuestState.REASON,
              GuestState.HELD,
              GuestState.LOCK_TASK),
          Set.of(
              "status",
              GuestState.QMP_STATUS,
              GuestState.REASON,
              GuestState.HELD,
              GuestState.LOCK_TASK),
          Set.of("status", GuestState.QMP_STATUS),
          Set.of("status"));

  private static final byte[] NO_GUESTS = {'{', '}'};

  private static final Logger LOG = LoggerFactory.getLogger(StatusPublisher.class);
  private static final JsonMapper JSON = JsonMapper.shared();

  /**
   * The sources of the published status.
   *
   * @param monitored whether a monitoring system computes rates from the counters, which it
   *     timestamps when it gets them; no round is skipped then
   */
  public record Sources(
      Supplier<Map<String, Object>> node,
      GuestStates guests,
      Supplier<List<ReportedStorage>> storages,
      Supplier<List<TaskSummary>> tasks,
      BooleanSupplier monitored) {}

  private final ClusterDaemon client;
  private final Sources sources;

  /** Set by {@link #wake}; reset when the burst of changes has settled. */
  private final AtomicBoolean changed = new AtomicBoolean(true);

  private final Map<String, byte[]> told = new HashMap<>();
  private final CountDownLatch first = new CountDownLatch(1);
  private final QuietRounds quiet = new QuietRounds();
  private final Job job;

  /** The tasks of the last publication, and their JSON. */
  private List<TaskSummary> lastTasks = List.of();

  private byte[] lastTasksValue = encoded(lastTasks);

  /** No change is published before this time; set after each publication. */
  private long restUntilNanos = System.nanoTime();

  /** Starts publishing; it ends when the scheduler is closed. */
  public StatusPublisher(Scheduler scheduler, ClusterDaemon client, Sources sources) {
    this.client = client;
    this.sources = sources;
    job = scheduler.every("status-publisher", PERIOD, this::publish);
  }

  /** Publishes a change immediately. */
  public void wake() {
    if (!changed.getAndSet(true)) {
      job.wake();
    }
  }

  /** Publishes everything again, after the daemon behind the client was restarted and lost it. */
  public void republish() {
    synchronized (told) {
      told.clear();
    }
    wake();
  }

  /**
   * Whether this daemon has replaced the status from before its start, which the other nodes keep
   * even across a reboot. Waits for at most one period.
   */
  public boolean awaitFirst() throws InterruptedException {
    return first.await(PERIOD.toMillis(), TimeUnit.MILLISECONDS);
  }

  void publish() throws IOException, InterruptedException {
    boolean woken = changed.get();
    boolean required = woken || sources.monitored().getAsBoolean();
    if (quiet.skips(
        required, () -> polledState(sources.guests().polledState(), sources.storages().get()))) {
      return;
    }
    if (woken) {
      Thread.sleep(
          Duration.ofNanos(Math.max(SETTLE.toNanos(), restUntilNanos - System.nanoTime())));
      changed.set(false);
    }
    long beganNanos = System.nanoTime();
    Optional<Object> guests = required ? Optional.empty() : sources.guests().polledState();
    // Everything is read first, so that its history is recorded even while publishing fails.
    Map<String, byte[]> state = new LinkedHashMap<>(guestValues(sources.guests()));
    state.putAll(NodeFeature.all());
    List<TaskSummary> tasks = sources.tasks().get();
    if (!tasks.equals(lastTasks)) {
      lastTasksValue = encoded(tasks);
      lastTasks = tasks;
    }
    state.put(PublishedStatus.TASKS, lastTasksValue);
    List<ReportedStorage> storages = sources.storages().get();
    state.put(PublishedStatus.STORAGES, encoded(storages));
    state.put(PublishedStatus.NODE, JSON.writeValueAsBytes(sources.node().get()));
    for (Map.Entry<String, byte[]> one : state.entrySet()) {
      tell(one.getKey(), one.getValue());
    }
    first.countDown();
    if (Arrays.equals(state.get(PublishedStatus.WAITING), NO_GUESTS)
        && tasks.stream().allMatch(task -> task.endtime().isPresent())) {
      quiet.published(required, polledState(guests, storages));
    }
    long now = System.nanoTime();
    restUntilNanos = now + rest(tasks, Duration.ofNanos(now - beganNanos)).toNanos();
  }

  /** An unavailable storage counts with its whole row, which has the duration of its absence. */
  private static Optional<?> polledState(Optional<Object> guests, List<ReportedStorage> storages) {
    return guests.map(state ->
        List.of(
            state,
            storages.stream().<Object>map(row -> row.available() ? row.storage() : row).toList()));
  }

  /** The JSON of rows; without their messages' codes if those do not fit. */
  static byte[] encoded(List<?> rows) {
    Object json = JsonData.of(rows);
    byte[] value = JSON.writeValueAsBytes(json);
    return value.length <= MAX_BYTES ? value : JSON.writeValueAsBytes(CodedText.omit(json));
  }

  /** A single start gets none: clients expect the guest's state as soon as its task has ended. */
  static Duration rest(List<TaskSummary> tasks, Duration worked) {
    List<String> running =
        tasks.stream().filter(task -> task.endtime().isEmpty()).map(TaskSummary::type).toList();
    boolean starting = StartTasks.areSeveral(running.stream());
    boolean evacuating = running.size() > 1 && running.stream().allMatch("qmigrate"::equals);
    Duration rest = starting || evacuating ? worked.multipliedBy(REST_FACTOR) : Duration.ZERO;
    return rest.compareTo(REST_MAX) < 0 ? rest : REST_MAX;
  }

  /**
   * The status values of the guests. If they cannot be listed, the values are empty, which removes
   * the keys: other nodes then treat the guests as unknown, not as stopped.
   */
  static Map<String, byte[]> guestValues(GuestStates source) throws InterruptedException {
    Map<String, byte[]> values = new LinkedHashMap<>();
    try {
      Map<VmId, Map<String, Object>> guests = source.now();
      Map<String, Map<String, Object>> running = byId(guests, false);
      byte[] plain = JSON.writeValueAsBytes(running);
      boolean fits = plain.length <= MAX_BYTES;
      values.put(
          PublishedStatus.GUESTS, fits && !hasCodes(running) ? plain : guests(guests, false));
      values.put(PublishedStatus.WAITING, guests(guests, true));
      values.put(
          PublishedStatus.MANY_GUESTS, fits ? new byte[0] : fitted(running, CompressedJson::bytes));

    } catch (IOException unreadable) {
      LOG.debug("cannot list the guests: {}", ErrorText.describe(unreadable));
      values.put(PublishedStatus.GUESTS, new byte[0]);
      values.put(PublishedStatus.WAITING, new byte[0]);
      values.put(PublishedStatus.MANY_GUESTS, new byte[0]);
    }
    return values;
  }

  private static Map<String, Map<String, Object>> byId(
      Map<VmId, Map<String, Object>> guests, boolean stopped) {
    Map<String, Map<String, Object>> out = new TreeMap<>();
    guests.forEach((id, state) -> out.put(id.toString(), state));
    out.values().removeIf(state -> "stopped".equals(state.get("status")) != stopped);
    return out;
  }

  private static boolean hasCodes(Map<String, Map<String, Object>> states) {
    return states.values().stream()
        .anyMatch(state -> state.get(GuestState.REASON) instanceof Message);
  }

  private static byte[] guests(Map<VmId, Map<String, Object>> guests, boolean stopped) {
    return fitted(byId(guests, stopped), JSON::writeValueAsBytes);
  }

  /**
   * The more guests there are, the less detail is published for each. A list is never cut, because
   * a guest that it lacks counts as stopped: it is empty if not even the least detail fits.
   */
  private static byte[] fitted(
      Map<String, Map<String, Object>> states, Function<Object, byte[]> encoding) {
    if (hasCodes(states)) {
      byte[] coded = encoding.apply(Objects.requireNonNull(JsonData.of(states)));
      if (coded.length <= MAX_BYTES) {
        return coded;
      }
    }
    byte[] value = encoding.apply(states);
    for (Set<String> told : LESS) {
      if (value.length > MAX_BYTES) {
        states.replaceAll((id, state) -> only(told, state));
        value = encoding.apply(states);
      }
    }
    return value.length <= VALUE_BYTES_MAX ? value : new byte[0];
  }

  private static Map<String, Object> only(Set<String> told, Map<String, Object> state) {
    Map<String, Object> out = new LinkedHashMap<>(state);
    out.keySet().retainAll(told);
    return out;
  }

  private void tell(String key, byte[] value) throws IOException {
    synchronized (told) {
      byte[] last = told.get(key);
      if (last != null && Arrays.equals(last, value)) {
        return;
      }
    }
    client.statusSet(key, value);
    synchronized (told) {
      told.put(key, value);
    }
  }
}
