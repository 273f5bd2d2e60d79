package org.quorate.api.overview;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.clusterfs.client.status.GuestState;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.model.VmId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/** Tells the other nodes every few seconds, and at each change, how this one is. */
public final class Publisher implements AutoCloseable {
  /** Half of Proxmox VE's period: lists follow a guest that ended by itself within this. */
  public static final Duration PERIOD = Duration.ofSeconds(5);

  /** Changes come in bursts; one message tells of all of them. */
  private static final Duration SETTLE = Duration.ofMillis(50);

  /** Of the 32 KiB that the cluster's status store takes. */
  private static final int MAX_BYTES = 30_000;

  private static final List<Set<String>> LESS =
      List.of(
          Set.of("status", "cpu", "mem", "uptime", GuestState.QMP_STATUS, GuestState.REASON),
          Set.of("status", GuestState.QMP_STATUS, GuestState.REASON),
          Set.of("status", GuestState.QMP_STATUS),
          Set.of("status"));

  private static final Logger LOG = LoggerFactory.getLogger(Publisher.class);
  private static final JsonMapper JSON = JsonMapper.shared();

  /** What is told. */
  public record Sources(
      Supplier<Map<String, Object>> node,
      GuestStates guests,
      Supplier<List<Map<String, Object>>> storages,
      Supplier<List<Map<String, Object>>> tasks) {}

  private final ClusterFsClient client;
  private final Sources sources;
  private final Semaphore wanted = new Semaphore(1);
  private final Map<String, byte[]> told = new HashMap<>();
  private final Thread thread;
  private volatile boolean closed;

  private Publisher(ClusterFsClient client, Sources sources) {
    this.client = client;
    this.sources = sources;
    thread = Thread.ofPlatform().daemon().name("publisher").unstarted(this::run);
  }

  public static Publisher start(ClusterFsClient client, Sources sources) {
    Publisher out = new Publisher(client, sources);
    out.thread.start();
    return out;
  }

  /** Something changed: tell it now. */
  public void wake() {
    wanted.release();
  }

  /** The daemon behind the client was restarted and knows nothing of us. */
  public void tellAll() {
    synchronized (told) {
      told.clear();
    }
    wake();
  }

  private void run() {
    boolean failing = false;
    while (!closed) {
      try {
        boolean early = wanted.tryAcquire(PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        if (early) {
          Thread.sleep(SETTLE);
          wanted.drainPermits();
        }
        publish();
        failing = false;
      } catch (InterruptedException stop) {
        return;
      } catch (IOException | RuntimeException e) {
        if (!failing) {
          LOG.info("this node's state is not published: {}", e.getMessage());
        }
        failing = true;
      }
    }
  }

  private void publish() throws IOException {
    // All is read first: its history is kept while there is nobody to tell.
    Map<String, byte[]> state = new LinkedHashMap<>();
    Map<VmId, Map<String, Object>> guests = sources.guests().now();
    state.put(PublishedStatus.GUESTS, guests(guests, false));
    state.put(PublishedStatus.WAITING, guests(guests, true));
    state.put(PublishedStatus.TASKS, JSON.writeValueAsBytes(sources.tasks().get()));
    state.put(PublishedStatus.STORAGES, JSON.writeValueAsBytes(sources.storages().get()));
    state.put(PublishedStatus.NODE, JSON.writeValueAsBytes(sources.node().get()));
    for (Map.Entry<String, byte[]> one : state.entrySet()) {
      tell(one.getKey(), one.getValue());
    }
  }

  private static byte[] guests(Map<VmId, Map<String, Object>> guests, boolean stopped) {
    Map<String, Map<String, Object>> out = new TreeMap<>();
    guests.forEach((id, state) -> out.put(id.toString(), state));
    out.values().removeIf(state -> "stopped".equals(state.get("status")) != stopped);
    byte[] json = JSON.writeValueAsBytes(out);
    // The more guests there are, the less is told of each.
    for (Set<String> told : LESS) {
      if (json.length > MAX_BYTES) {
        out.replaceAll((id, state) -> only(told, state));
        json = JSON.writeValueAsBytes(out);
      }
    }
    return json;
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

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
