package org.quorate.migration.replication.loss;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.StorageId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.StorageContents;
import org.quorate.storage.node.Storages;
import org.quorate.storage.process.BoundedQueries;
import org.quorate.tree.replication.LocalData;

/** Reads {@link StorageContents}; returns even if a storage hangs. */
final class StorageReadings {
  /** How long a reading waits for all its storages; LVM and ZFS take seconds on a busy host. */
  private static final Duration LIMIT = Duration.ofSeconds(20);

  /**
   * At least two minutes of surveys: a busy host must not lose its replicas, but a hung one must.
   */
  static final int SILENT_ROUNDS_MAX = 12;

  /** As {@link StorageContents#read}. */
  @FunctionalInterface
  interface Reader {
    StorageContents read(StorageId storage, Set<VolumeId> volumes) throws IOException;
  }

  private record Query(StorageId storage, Set<VolumeId> volumes) {}

  /**
   * The contents of the storages that are available.
   *
   * @param silent the volumes about which no answer came in time, and in how many successive rounds
   */
  record Reading(Map<StorageId, StorageContents> storages, Map<VolumeId, Integer> silent) {
    static final Reading NONE = new Reading(Map.of(), Map.of());

    Optional<StorageContents> of(String volume) {
      return parse(volume)
          .filter(id -> !silent.containsKey(id))
          .map(id -> storages.get(id.storage()));
    }

    /** Whether the last finding about the volume still stands, for lack of an answer. */
    boolean isAwaited(String volume) {
      return parse(volume)
          .map(silent::get)
          .filter(rounds -> rounds <= SILENT_ROUNDS_MAX)
          .isPresent();
    }

    boolean has(String volume) {
      return of(volume)
          .filter(there -> there.present().contains(VolumeId.parse(volume)))
          .isPresent();
    }

    LocalData.Disk update(LocalData.Disk before, LocalData published) {
      LocalData.Disk disk = has(before.volume()) ? before : published.withLastStorage(before);
      return of(disk.volume())
          .map(there -> disk.seen(there.identity().orElse(LocalData.UNKNOWN), has(disk.volume())))
          .orElseGet(disk::unavailable);
    }
  }

  private final Reader reader;
  private final Duration limit;
  private final BoundedQueries<Query, Optional<StorageContents>> queries = new BoundedQueries<>();

  /** The last answer of each storage; set by its query, and taken by the next reading that ends. */
  private final Map<StorageId, StorageContents> latest = new ConcurrentHashMap<>();

  StorageReadings(Storages storages) {
    this((id, volumes) -> StorageContents.read(storages, id, volumes), LIMIT);
  }

  StorageReadings(Reader reader, Duration limit) {
    this.reader = reader;
    this.limit = limit;
  }

  /** Reads the storages of these volumes; only answers that come in time count. */
  Reading read(Collection<String> volumes) throws InterruptedException {
    return read(volumes, List.of(), Reading.NONE);
  }

  /**
   * Reads the storages of these volumes, and some more, all at once. An answer that came too late
   * for the previous round confirms the volumes that it lists. It proves no loss, because a volume
   * may have been created since.
   */
  Reading read(Collection<String> volumes, Collection<StorageId> more, Reading previous)
      throws InterruptedException {
    Map<StorageId, Set<VolumeId>> wanted = new HashMap<>();
    more.forEach(id -> wanted.put(id, new HashSet<>()));
    for (String volume : volumes) {
      parse(volume)
          .ifPresent(id -> wanted.computeIfAbsent(id.storage(), _ -> new HashSet<>()).add(id));
    }
    Map<Query, BoundedQueries.Pending<Optional<StorageContents>>> started = new HashMap<>();
    wanted.forEach((storage, ids) -> {
      Query query = new Query(storage, ids);
      queries.forget(query);
      started.put(query, queries.start(storage, query, limit, () -> ask(query)));
    });
    Map<StorageId, StorageContents> found = new HashMap<>();
    Map<VolumeId, Integer> silent = new HashMap<>();
    for (var pending : started.entrySet()) {
      Query query = pending.getKey();
      Optional<Optional<StorageContents>> answer = pending.getValue().get();
      Optional<StorageContents> late =
          Optional.ofNullable(latest.remove(query.storage()))
              .filter(_ -> !previous.equals(Reading.NONE));
      answer.orElse(late).ifPresent(contents -> found.put(query.storage(), contents));
      if (answer.isEmpty()) {
        Set<VolumeId> confirmed = late.map(StorageContents::present).orElse(Set.of());
        query.volumes().stream()
            .filter(id -> !confirmed.contains(id))
            .forEach(id -> silent.put(id, previous.silent().getOrDefault(id, 0) + 1));
      }
    }
    return new Reading(found, silent);
  }

  private Optional<StorageContents> ask(Query query) {
    try {
      StorageContents contents = reader.read(query.storage(), query.volumes());
      latest.put(query.storage(), contents);
      return Optional.of(contents);
    } catch (IOException | UncheckedIOException | InvalidInput unavailable) {
      return Optional.empty(); // the storage's status has the reason
    }
  }

  private static Optional<VolumeId> parse(String volume) {
    try {
      return Optional.of(VolumeId.parse(volume));
    } catch (InvalidInput malformed) {
      return Optional.empty();
    }
  }
}
