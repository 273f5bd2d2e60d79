package org.quorate.api.daemon;

import java.util.List;
import java.util.Map;
import org.quorate.api.overview.ClusterMethods;
import org.quorate.cluster.status.GuestStates;
import org.quorate.cluster.status.StatusPublisher;
import org.quorate.host.status.HostStatus;
import org.quorate.metrics.store.MetricStore;
import org.quorate.model.StorageId;
import org.quorate.operations.tasks.TaskList;
import org.quorate.operations.tasks.TaskSummary;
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

  StatusPublisher.Sources with(GuestStates guests) {
    return new StatusPublisher.Sources(this::node, guests, this::storages, this::tasks);
  }

  private Map<String, Object> node() {
    host.sample();
    history.node(host.metrics());
    return host.summary();
  }

  private List<Map<String, Object>> storages() {
    List<Map<String, Object>> rows = storages.resources();
    for (Map<String, Object> row : rows) {
      if ("available".equals(row.get("status"))) {
        history.storage(
            new StorageId(String.valueOf(row.get("storage"))),
            Map.of("total", row.getOrDefault("maxdisk", 0), "used", row.getOrDefault("disk", 0)));
      }
    }
    return rows;
  }

  private List<TaskSummary> tasks() {
    return tasks.recent(ClusterMethods.RECENT_TASKS).stream().map(tasks::summary).toList();
  }
}
