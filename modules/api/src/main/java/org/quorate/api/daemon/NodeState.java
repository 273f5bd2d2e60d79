package org.quorate.api.daemon;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.quorate.api.overview.ClusterMethods;
import org.quorate.cluster.status.GuestStates;
import org.quorate.cluster.status.ReportedStorage;
import org.quorate.cluster.status.StatusPublisher;
import org.quorate.host.status.HostStatus;
import org.quorate.metrics.store.MetricStore;
import org.quorate.model.StorageId;
import org.quorate.operations.tasks.TaskList;
import org.quorate.operations.tasks.TaskSummary;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.node.StorageStatus;

/** The status that this node publishes; the metric history records the same readings. */
final class NodeState {
  private final HostStatus host;
  private final StorageStatus storages;
  private final TaskList tasks;
  private final MetricStore history;

  NodeState(HostStatus host, StorageStatus storages, TaskList tasks, MetricStore history) {
    this.host = host;
    this.storages = storages;
    this.tasks = tasks;
    this.history = history;
  }

  StatusPublisher.Sources with(GuestStates guests, BooleanSupplier monitored) {
    return new StatusPublisher.Sources(this::node, guests, this::storages, this::tasks, monitored);
  }

  private Map<String, Object> node() {
    host.sample();
    history.node(host.metrics());
    return host.summary();
  }

  private List<ReportedStorage> storages() {
    List<ReportedStorage> rows = storages.resources().stream().map(NodeState::row).toList();
    for (ReportedStorage row : rows) {
      if (row.available()) {
        history.storage(
            new StorageId(row.storage()),
            Map.of("total", row.totalBytes(), "used", row.usedBytes()));
      }
    }
    return rows;
  }

  private static ReportedStorage row(StorageStatus.Reading reading) {
    StorageDefinition storage = reading.storage();
    return new ReportedStorage(
        "storage/" + reading.node() + "/" + storage.id(),
        ReportedStorage.Kind.STORAGE,
        reading.node().value(),
        storage.id().value(),
        reading.space().total() > 0 ? "available" : "unknown",
        reading.space().used(),
        reading.space().total(),
        storage.shared(),
        storage.contentList(),
        storage.type(),
        reading.absence().map(Duration::toSeconds),
        reading.reason());
  }

  private List<TaskSummary> tasks() {
    return tasks.recent(ClusterMethods.RECENT_TASKS).stream().map(tasks::summary).toList();
  }
}
