package org.quorate.validation.survey;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.quorate.ha.observed.NodeObservation;
import org.quorate.ha.observed.NodeObservation.Identity;
import org.quorate.ha.observed.StorageComparison;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.node.SharedIdentities;
import org.quorate.storage.node.Storages;
import org.quorate.storage.process.BoundedQueries;
import org.quorate.tree.TextDigest;

/** Reads the identities of this node's shared storages when they are due. For one thread. */
final class IdentitySurvey {
  private static final Duration LIMIT = Duration.ofSeconds(5);
  private static final Duration FILES_VALID = Duration.ofMinutes(1);

  /** The programs that ask the other types cost more. */
  private static final Duration OTHERS_VALID = Duration.ofMinutes(5);

  /** A storage that does not answer is asked again after this time. */
  private static final Duration RETRY = Duration.ofSeconds(20);

  private record Reading(Map<String, Identity> identities, long beganNanos) {}

  private final Storages storages;
  private final LongSupplier nanos;
  private final BoundedQueries<StorageDefinition, Reading> queries = new BoundedQueries<>();

  /** The last of each storage; replaced by each call. */
  private Map<StorageDefinition, Reading> readings = Map.of();

  IdentitySurvey(Storages storages, LongSupplier nanos) {
    this.storages = storages;
    this.nanos = nanos;
  }

  /**
   * @param others what the other nodes have published
   * @return the identities that are known
   */
  Map<String, Identity> read(List<StorageDefinition> shared, Map<NodeName, NodeObservation> others)
      throws IOException, InterruptedException {
    Map<StorageDefinition, Reading> next = new HashMap<>();
    Map<StorageDefinition, BoundedQueries.Pending<Reading>> pending = new HashMap<>();
    for (StorageDefinition storage : shared) {
      Reading last = readings.get(storage);
      if (last != null && !isDue(storage, last, others)) {
        next.put(storage, last);
      } else {
        queries.forget(storage);
        pending.put(storage, queries.start(storage, storage, LIMIT, () -> query(storage, others)));
      }
    }
    for (var query : pending.entrySet()) {
      next.put(
          query.getKey(),
          query.getValue().get().orElseGet(() -> new Reading(Map.of(), nanos.getAsLong())));
    }
    readings = next;
    Map<String, Identity> all = new TreeMap<>();
    next.values().forEach(reading -> all.putAll(reading.identities()));
    return all;
  }

  private boolean isDue(
      StorageDefinition storage, Reading last, Map<NodeName, NodeObservation> others)
      throws IOException {
    boolean differs = last.identities().values().stream().anyMatch(one -> !one.despite().isEmpty());
    Duration valid =
        last.identities().isEmpty() || differs
            ? RETRY
            : storages.hasFiles(storage) ? FILES_VALID : OTHERS_VALID;
    return nanos.getAsLong() - last.beganNanos() >= valid.toNanos()
        || last.identities().entrySet().stream()
            .anyMatch(one ->
                !one.getValue()
                    .despite()
                    .equals(foreign(one.getKey(), one.getValue().value(), others)));
  }

  private Reading query(StorageDefinition storage, Map<NodeName, NodeObservation> others) {
    long began = nanos.getAsLong();
    Map<String, Identity> identities = new HashMap<>();
    try {
      new SharedIdentities(storages)
          .of(storage)
          .forEach((id, value) -> {
            String digest = TextDigest.of(value).substring(0, 16);
            identities.put(id, new Identity(digest, foreign(id, digest, others), false));
          });
    } catch (IOException | UncheckedIOException | InvalidInput | Refused unknown) {
      // The check of its reachability reports that.
    }
    return new Reading(identities, began);
  }

  private static Set<String> foreign(String id, String own, Map<NodeName, NodeObservation> others) {
    Set<String> values = new HashSet<>(StorageComparison.of(id, others).values());
    values.remove(own);
    return values;
  }
}
