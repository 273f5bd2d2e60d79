package org.quorate.storage.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.quorate.linux.process.ProbeRequests;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StorageUnavailable;
import org.quorate.storage.process.BoundedQueries;
import org.quorate.storage.process.QueryThreads;

/**
 * Verifies that this node reaches the data of shared storages, whether or not a guest uses them.
 */
final class DataPaths {
  /** A loaded storage answers within this time, and a path failover completes. */
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private static final Duration PAUSE = Duration.ofSeconds(10);

  /** An older result is unknown. It outlasts a pause and the two steps of a check. */
  private static final Duration VALID = Duration.ofSeconds(60);

  /** After a late success, silence is no fault for this long, or until a timely answer. */
  private static final Duration SLOW_VALID = Duration.ofMinutes(2);

  static final Reachability SLOW = Reachability.unknown(Message.of("storage.slow", "it is slow"));

  private static final Set<String> BLOCK_TYPES = Set.of("rbd", "lvm", "iscsi");

  private record Result(Reachability reachability, long beganNanos, long endedNanos) {
    boolean isOlderThan(Duration age) {
      return System.nanoTime() - endedNanos >= age.toNanos();
    }
  }

  /** The first step of a check, and the devices that the second one reads. */
  record Reached(Reachability reachability, List<Path> devices) {}

  private final Storages storages;
  private final NodeName node;
  private final BoundedQueries<StorageDefinition, Reached> queries = new BoundedQueries<>();

  /** A device completes its queued reads when it returns, so more threads would gain nothing. */
  private final BoundedQueries<Path, Reachability> reads = new BoundedQueries<>(1);

  /** When a storage or device last succeeded late; set by the queries, even abandoned ones. */
  private final Map<Object, Long> slowNanos = new ConcurrentHashMap<>();

  /** Each storage's devices; replaced whenever they have been listed. */
  private final Map<StorageId, List<Path>> listed = new ConcurrentHashMap<>();

  /** Set by each check, and removed when no longer valid. */
  private final Map<StorageDefinition, Result> results = new ConcurrentHashMap<>();

  /** The checks in progress; each removes itself. */
  private final Set<StorageDefinition> checking = ConcurrentHashMap.newKeySet();

  DataPaths(Storages storages, NodeName node) {
    this.storages = storages;
    this.node = node;
  }

  /** The others have no guest that could leave, or reconnect for each query of their usage. */
  boolean covers(StorageDefinition storage) throws IOException {
    return storage.shared()
        && storage.holdsVolumes()
        && storage.refusal(node).isEmpty()
        && (BLOCK_TYPES.contains(storage.type()) || storages.hasFiles(storage));
  }

  /**
   * The latest result. Starts the next check if it is due, and does not wait.
   *
   * @param ageMax a success counts only if its check began within this time
   */
  Reachability latest(StorageDefinition storage, Optional<Duration> ageMax) {
    results.values().removeIf(result -> result.isOlderThan(VALID));
    Result last = results.get(storage);
    if (last != null
        && last.reachability().equals(Reachability.REACHABLE)
        && ageMax.isPresent()
        && System.nanoTime() - last.beganNanos() > ageMax.get().toNanos()) {
      last = null;
    }
    if ((last == null || last.isOlderThan(PAUSE)) && checking.add(storage)) {
      QueryThreads.start("verify-" + storage.id(), () -> refresh(storage));
    }
    if (last == null) {
      return Reachability.unknown(Message.EMPTY);
    }
    return last.reachability().state() == Reachability.State.UNREACHABLE
            && succeededAfter(storage, last)
        ? SLOW
        : last.reachability();
  }

  private boolean succeededAfter(StorageDefinition storage, Result result) {
    return Stream.<Object>concat(
            Stream.of(storage), listed.getOrDefault(storage.id(), List.of()).stream())
        .anyMatch(probed ->
            slowNanos.getOrDefault(probed, result.beganNanos()) - result.beganNanos() > 0);
  }

  private void refresh(StorageDefinition storage) {
    long began = System.nanoTime();
    try {
      results.put(storage, new Result(check(storage, LIMIT), began, System.nanoTime()));
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    } finally {
      checking.remove(storage);
    }
  }

  /** Checks now, and returns within twice the limit. */
  Reachability check(StorageDefinition storage, Duration limit) throws InterruptedException {
    return check(storage, limit, () -> reach(storage));
  }

  Reachability check(StorageDefinition storage, Duration limit, Supplier<Reached> firstStep)
      throws InterruptedException {
    long began = System.nanoTime();
    slowNanos.values().removeIf(at -> began - at >= SLOW_VALID.toNanos());
    Supplier<Reached> query =
        () -> {
          Reached found = firstStep.get();
          if (found.devices().isEmpty()) {
            return new Reached(timed(storage, found.reachability(), began, limit), List.of());
          }
          listed.put(storage.id(), found.devices());
          return found;
        };
    queries.forget(storage);
    Reached reached =
        queries.start(new VolumeProbe.Group(storage), storage, limit, query).get().orElse(null);
    if (reached != null) {
      return reached.devices().isEmpty()
          ? reached.reachability()
          : readAll(reached.devices(), limit);
    }
    List<Path> devices = listed.get(storage.id());
    if (devices == null) {
      return silent(storage, StorageCapacities.SILENT);
    }
    Reachability data = readAll(devices, limit); // only their listing may hang
    return data.equals(Reachability.REACHABLE) ? SLOW : data;
  }

  private Reachability readAll(List<Path> devices, Duration limit) throws InterruptedException {
    long began = System.nanoTime();
    Map<Path, BoundedQueries.Pending<Reachability>> pending = new TreeMap<>();
    for (Path device : devices) {
      reads.forget(device);
      pending.put(
          device,
          reads.start(device, device, limit, () -> timed(device, read(device), began, limit)));
    }
    List<Reachability> found = new ArrayList<>();
    for (var read : pending.entrySet()) {
      found.add(
          read.getValue()
              .get()
              .orElseGet(() ->
                  silent(
                      read.getKey(),
                      Message.of(
                          "storage.device-silent",
                          "'{device}' is not responding",
                          read.getKey()))));
    }
    return Reachability.ofDevices(found);
  }

  /** Records a late success, for which nobody waits any more. */
  private Reachability timed(Object probed, Reachability found, long beganNanos, Duration limit) {
    long now = System.nanoTime();
    if (now - beganNanos < limit.toNanos()) {
      slowNanos.remove(probed);
    } else if (found.state() != Reachability.State.UNREACHABLE) {
      slowNanos.put(probed, now);
      return SLOW;
    }
    return found;
  }

  private Reachability silent(Object probed, Message reason) {
    return slowNanos.containsKey(probed) ? SLOW : Reachability.unreachable(reason);
  }

  private Reached reach(StorageDefinition definition) {
    try {
      Storage storage = storages.storage(definition);
      return storages.hasFiles(definition)
          ? new Reached(new ProbeFile(definition, node).verify(storage.space()), List.of())
          : new Reached(Reachability.REACHABLE, storage.verifyDataPath());
    } catch (IOException | UncheckedIOException failed) {
      return new Reached(
          Reachability.ofError(StorageUnavailable.reason(definition.id(), failed)), List.of());
    } catch (InvalidInput misconfigured) { // which harms no running guest
      return new Reached(Reachability.unknown(ErrorText.message(misconfigured)), List.of());
    }
  }

  private static Reachability read(Path device) {
    try {
      ProbeRequests.read(device);
      return Reachability.REACHABLE;
    } catch (IOException failed) {
      return Reachability.ofError(ErrorText.message(failed));
    }
  }
}
