package org.quorate.metrics.prometheus;

import java.util.List;
import java.util.Map;

/** The rows of {@code /cluster/resources} under the names of prometheus-pve-exporter. */
public record ResourceMetrics(Exposition out) {
  private static final List<String> GUEST_HA_STATES =
      List.of(
          "stopped",
          "request_stop",
          "request_start",
          "request_start_balance",
          "started",
          "fence",
          "recovery",
          "migrate",
          "relocate",
          "freeze",
          "error");
  private static final List<String> NODE_HA_STATES =
      List.of("online", "maintenance", "unknown", "fence", "gone");
  private static final List<String> LOCKS =
      List.of(
          "backup",
          "clone",
          "create",
          "migrate",
          "rollback",
          "snapshot",
          "snapshot-delete",
          "suspended",
          "suspending");

  private static String text(Map<String, Object> row, String key) {
    return String.valueOf(row.getOrDefault(key, ""));
  }

  public void up(String id, boolean up) {
    out.gauge(
        "pve_up",
        "Whether the cluster is quorate, the node online, the guest running or the storage available.",
        up ? 1 : 0,
        "id",
        id);
  }

  /**
   * @param haState empty text if HA does not know the node
   */
  public void node(Map<String, Object> row, int nodeId, String haState) {
    String id = text(row, "id");
    up(id, text(row, "status").equals("online"));
    out.gauge(
        "pve_node_info",
        "A node.",
        1,
        "id",
        id,
        "name",
        text(row, "node"),
        "level",
        "",
        "nodeid",
        nodeId);
    sizes(row);
    usage(row);
    haState(id, NODE_HA_STATES, haState);
  }

  /**
   * @param current whether its node reports; otherwise its usage is unknown, and is left out
   * @param online whether its node is a member; if it is and does not report, so is its state
   * @param haState empty text if HA does not manage it
   */
  public void guest(
      Map<String, Object> row, boolean current, boolean online, boolean onboot, String haState) {
    String id = text(row, "id");
    boolean running = text(row, "status").equals("running");
    if (current || !online) {
      up(id, running);
    }
    out.gauge(
        "pve_guest_info",
        "A guest.",
        1,
        "id",
        id,
        "node",
        text(row, "node"),
        "name",
        text(row, "name"),
        "type",
        text(row, "type"),
        "template",
        text(row, "template"),
        "tags",
        text(row, "tags"));
    out.gauge(
        "pve_onboot_status",
        "Whether the guest starts when its node boots.",
        onboot ? 1 : 0,
        "id",
        id,
        "node",
        text(row, "node"),
        "type",
        text(row, "type"));
    sizes(row);
    if (current) {
      usage(row);
      traffic(
          row,
          "netout",
          "pve_network_transmit_bytes_total",
          "pve_network_transmit_bytes",
          "sent to the network");
      traffic(
          row,
          "netin",
          "pve_network_receive_bytes_total",
          "pve_network_receive_bytes",
          "received from the network");
      traffic(
          row,
          "diskread",
          "pve_disk_read_bytes_total",
          "pve_disk_read_bytes",
          "read from its disks");
      traffic(
          row,
          "diskwrite",
          "pve_disk_written_bytes_total",
          "pve_disk_write_bytes",
          "written to its disks");
    }
    haState(id, GUEST_HA_STATES, haState);
    LOCKS.forEach(
        lock ->
            out.gauge(
                "pve_lock_state",
                "Whether the guest has this lock.",
                lock.equals(row.get("lock")) ? 1 : 0,
                "id",
                id,
                "state",
                lock));
  }

  public void storage(Map<String, Object> row) {
    String id = text(row, "id");
    boolean available = text(row, "status").equals("available");
    up(id, available);
    out.gauge(
        "pve_storage_info",
        "A storage on one node.",
        1,
        "id",
        id,
        "node",
        text(row, "node"),
        "storage",
        text(row, "storage"),
        "plugintype",
        text(row, "plugintype"),
        "content",
        text(row, "content"));
    field(row, "shared", "pve_storage_shared", "Whether the storage is shared by the nodes.");
    if (available) {
      sizes(row);
      usage(row);
    }
  }

  private void sizes(Map<String, Object> row) {
    field(row, "maxcpu", "pve_cpu_usage_limit", "The number of CPUs.");
    field(row, "maxmem", "pve_memory_size_bytes", "The size of the memory.");
    field(
        row,
        "maxdisk",
        "pve_disk_size_bytes",
        "The size of the storage, root disk or first guest disk.");
  }

  private void usage(Map<String, Object> row) {
    field(row, "cpu", "pve_cpu_usage_ratio", "The CPU usage, from 0 to 1.");
    field(row, "mem", "pve_memory_usage_bytes", "The used memory.");
    field(row, "disk", "pve_disk_usage_bytes", "The used space of the storage or root disk.");
    field(row, "uptime", "pve_uptime_seconds", "The time since the start.");
  }

  private void field(Map<String, Object> row, String key, String name, String help) {
    if (row.get(key) instanceof Number value) {
      out.gauge(name, help, value, "id", text(row, "id"));
    }
  }

  private void traffic(
      Map<String, Object> row, String key, String counter, String gauge, String what) {
    if (row.get(key) instanceof Number value) {
      out.counter(
          counter, "The bytes that the guest has " + what + ".", value, "id", text(row, "id"));
      out.gauge(gauge, "Deprecated: use " + counter + ".", value, "id", text(row, "id"));
    }
  }

  private void haState(String id, List<String> states, String current) {
    states.forEach(
        state ->
            out.gauge(
                "pve_ha_state",
                "Whether the guest or node is in this HA state.",
                state.equals(current) ? 1 : 0,
                "id",
                id,
                "state",
                state));
  }
}
