package org.quorate.health.datastore;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.tasks.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the jobs and surveys that are due on this node. A round reads only {@code /etc/pve}, so a
 * datastore that hangs delays no other.
 */
public final class MaintenanceRounds {
  private static final Logger LOG = LoggerFactory.getLogger(MaintenanceRounds.class);

  /** For the changes that no task of this cluster has made. */
  private static final Duration SURVEY_INTERVAL = Duration.ofMinutes(30);

  /** The delay before a failed survey is repeated. */
  private static final Duration SURVEY_RETRY = Duration.ofMinutes(1);

  private record Surveyed(Object inputs, Instant at, Duration lifetime) {}

  private final NodeName node;
  private final DatastoreStates states;
  private final DatastoreMaintenance maintenance;
  private final Tasks tasks;
  private final Supplier<?> changes;
  private final Executor threads;

  /** Replaced when a survey ends. */
  private final Map<StorageId, Surveyed> surveyed = new ConcurrentHashMap<>();

  /** The datastores whose survey has begun and not ended. */
  private final Set<StorageId> surveying = ConcurrentHashMap.newKeySet();

  /**
   * @param changes a value that differs after this node has made, tested or removed a backup
   * @param threads for surveys, which may hang
   */
  public MaintenanceRounds(
      NodeName node,
      DatastoreStates states,
      DatastoreMaintenance maintenance,
      Tasks tasks,
      Supplier<?> changes,
      Executor threads) {
    this.node = node;
    this.states = states;
    this.maintenance = maintenance;
    this.tasks = tasks;
    this.changes = changes;
    this.threads = threads;
  }

  /** Returns whether the cluster is known to have no enabled datastore. */
  public boolean run() throws IOException {
    if (!states.working().get().contains(node)) {
      return false;
    }
    maintenance.reconcile();
    List<DatastoreState> all = states.enabled();
    for (DatastoreState state : all) {
      if (state.nodes().contains(node)) {
        surveyIfDue(state);
        startDue(state);
      }
    }
    return all.isEmpty();
  }

  private void startDue(DatastoreState state) throws IOException {
    for (MaintenanceJob job : state.jobs()) {
      try {
        maintenance.startIfDue(tasks, state, job);
      } catch (Refused | InvalidInput later) {
        LOG.warn(
            "the {} of {} is postponed: {}",
            job.label(),
            state.instance().label(),
            ErrorText.describe(later));
      }
    }
  }

  private void surveyIfDue(DatastoreState state) {
    StorageId id = state.instance().id();
    Object inputs =
        List.of(
            changes.get(),
            state.instance(),
            state.record().survey().isPresent(),
            state.record().accessOf(node).isPresent());
    boolean periodic =
        state.runner(MaintenanceJob.GC).equals(Optional.of(node))
            || !state.record().isWritableOn(node)
            || state.record().unreadable().isPresent();
    Surveyed last = surveyed.get(id);
    boolean due =
        last == null
            || !last.inputs().equals(inputs)
            || (periodic
                && Duration.between(last.at(), state.now()).abs().compareTo(last.lifetime()) >= 0);
    if (due && surveying.add(id)) {
      threads.execute(() -> {
        Duration lifetime = SURVEY_RETRY;
        try {
          lifetime = maintenance.survey(state.instance()) ? SURVEY_INTERVAL : SURVEY_RETRY;
        } finally {
          surveyed.put(id, new Surveyed(inputs, states.clock().instant(), lifetime));
          surveying.remove(id);
        }
      });
    }
  }
}
