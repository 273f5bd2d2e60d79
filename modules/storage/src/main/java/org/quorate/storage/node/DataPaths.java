package org.quorate.storage.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.kernel.PathHandle;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.process.BoundedQueries;

/**
 * Verifies that this node reaches the data of shared storages, whether or not a guest uses them.
 */
final class DataPaths {
  /** A loaded storage answers within this time, and a path failover completes. */
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private static final Duration PAUSE = Duration.ofSeconds(10);

  /** An older result is unknown. It outlasts a pause and the two steps of a check. */
  private static final Duration VALID = Duration.ofSeconds(60);

  private static final Set<String> BLOCK_TYPES = Set.of("rbd", "lvm", "iscsi");

  private record Result(Reachability reachability, long endedNanos) {
    boolean isOlderThan(Duration age) {
      return System.nanoTime() - endedNanos >= age.toNanos();
    }
  }

  /** The first step of a check, and the devices that the second one reads. */
  private record Reached(Reachability reachability, List<Path> devices) {}

  private final Storages storages;
  private final NodeName node;
  private final BoundedQueries<StorageDefinition, Reached> queries = new BoundedQueries<>();
  private final BoundedQueries<Path, Reachability> reads = new BoundedQueries<>();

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

  /** The latest result. Starts the next check if it is due, and does not wait. */
  Reachability latest(StorageDefinition storage) {
    results.values().removeIf(result -> result.isOlderThan(VALID));
    Result last = results.get(storage);
    if ((last == null || last.isOlderThan(PAUSE)) && checking.add(storage)) {
      Thread.ofVirtual().name("verify-" + storage.id()).start(() -> refresh(storage));
    }
    return last == null ? Reachability.unknown("") : last.reachability();
  }

  private void refresh(StorageDefinition storage) {
    try {
      results.put(storage, new Result(check(storage, LIMIT), System.nanoTime()));
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    } finally {
      checking.remove(storage);
    }
  }

  /** Checks now, and returns within twice the limit. */
  Reachability check(StorageDefinition storage, Duration limit) throws InterruptedException {
    Reached reached =
        queries
            .start(new VolumeProbe.Group(storage), storage, limit, () -> reach(storage))
            .get()
            .orElse(new Reached(Reachability.unreachable(StorageCapacities.SILENT), List.of()));
    Map<Path, BoundedQueries.Pending<Reachability>> pending = new TreeMap<>();
    reached
        .devices()
        .forEach(
            device -> pending.put(device, reads.start(device, device, limit, () -> read(device))));
    List<Reachability> devices = new ArrayList<>();
    for (var read : pending.entrySet()) {
      devices.add(
          read.getValue()
              .get()
              .orElse(Reachability.unreachable("'" + read.getKey() + "' is not responding")));
    }
    return devices.isEmpty() ? reached.reachability() : Reachability.ofDevices(devices);
  }

  private Reached reach(StorageDefinition definition) {
    try {
      Storage storage = storages.storage(definition);
      return storages.hasFiles(definition)
          ? new Reached(new ProbeFile(definition, node).verify(storage.space()), List.of())
          : new Reached(Reachability.REACHABLE, storage.verifyDataPath());
    } catch (IOException | UncheckedIOException failed) {
      return new Reached(
          Reachability.unreachable(
              String.valueOf(failed.getMessage())
                  .replace("storage '" + definition.id() + "': ", "")),
          List.of());
    } catch (InvalidInput misconfigured) { // which harms no running guest
      return new Reached(
          Reachability.unknown(String.valueOf(misconfigured.getMessage())), List.of());
    }
  }

  private static Reachability read(Path device) {
    try (PathHandle disk = PathHandle.open(device, PathHandle.DIRECT)) {
      var unused = disk.readDirect(0, 1);
      return Reachability.REACHABLE;
    } catch (IOException failed) {
      return Reachability.unreachable(String.valueOf(failed.getMessage()));
    }
  }
}
