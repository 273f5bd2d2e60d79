package org.quorate.health.metrics;

import java.util.List;
import java.util.function.Function;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.cluster.status.ReportedNode;
import org.quorate.cluster.status.ReportedStorage;
import org.quorate.cluster.status.ReportedUsage;
import org.quorate.metrics.prometheus.Exposition;
import org.quorate.metrics.prometheus.Exposition.Column;
import org.quorate.metrics.prometheus.Exposition.Table;

/** The rows of {@code /cluster/resources} under the names of prometheus-pve-exporter. */
record ResourceMetrics(Exposition out) {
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

  /**
   * @param haState empty text if HA does not know the node
   */
  record Node(ReportedNode row, int nodeId, String haState) {}

  /**
   * @param current whether its node reports; otherwise its usage is unknown, and is left out
   * @param online whether its node is a member; if it is and does not report, so is its state
   * @param haState empty text if HA does not manage it
   */
  record Guest(
      ReportedGuest row,
      ReportedUsage usage,
      boolean current,
      boolean online,
      boolean onboot,
      String haState) {}

  void cluster(String id, boolean quorate) {
    up(out.table(List.of(id), same -> same), _ -> flag(quorate));
  }

  void nodes(List<Node> nodes) {
    Table<Node> table = out.table(nodes, node -> node.row().id());
    up(table, node -> flag(node.row().online()));
    table.gauge(
        "pve_node_info",
        "A node.",
        _ -> 1,
        node -> List.of("name", node.row().node(), "level", "", "nodeid", node.nodeId()));
    sizes(table, node -> node.row().usage());
    usage(table, node -> node.row().usage());
    haState(table, NODE_HA_STATES, Node::haState);
  }

  void guests(List<Guest> guests) {
    Table<Guest> table = out.table(guests, guest -> guest.row().id());
    up(table, guest -> guest.current() || !guest.online() ? flag(guest.row().isRunning()) : null);
    table.gauge("pve_guest_info", "A guest.", _ -> 1, guest -> labels(guest.row()));
    table.gauge(
        "pve_onboot_status",
        "Whether the guest starts when its node boots.",
        guest -> flag(guest.onboot()),
        guest -> List.of("node", guest.row().node(), "type", guest.row().type().apiName()));
    sizes(table, Guest::usage);
    Function<Guest, ReportedUsage> known =
        guest -> guest.current() ? guest.usage() : ReportedUsage.UNKNOWN;
    usage(table, known);
    traffic(
        table,
        guest -> known.apply(guest).netout(),
        "pve_network_transmit_bytes_total",
        "pve_network_transmit_bytes",
        "sent to the network");
    traffic(
        table,
        guest -> known.apply(guest).netin(),
        "pve_network_receive_bytes_total",
        "pve_network_receive_bytes",
        "received from the network");
    traffic(
        table,
        guest -> known.apply(guest).diskread(),
        "pve_disk_read_bytes_total",
        "pve_disk_read_bytes",
        "read from its disks");
    traffic(
        table,
        guest -> known.apply(guest).diskwrite(),
        "pve_disk_written_bytes_total",
        "pve_disk_write_bytes",
        "written to its disks");
    haState(table, GUEST_HA_STATES, Guest::haState);
    table.states(
        "pve_lock_state", "Whether the guest has this lock.", LOCKS, guest -> guest.row().lock());
  }

  private static List<?> labels(ReportedGuest row) {
    return List.of(
        "node",
        row.node(),
        "name",
        row.name(),
        "type",
        row.type().apiName(),
        "template",
        flag(row.template()),
        "tags",
        row.tags());
  }

  void storages(List<ReportedStorage> storages) {
    Table<ReportedStorage> table = out.table(storages, ReportedStorage::id);
    up(table, row -> flag(row.available()));
    table.gauge(
        "pve_storage_info",
        "A storage on one node.",
        _ -> 1,
        row ->
            List.of(
                "node",
                row.node(),
                "storage",
                row.storage(),
                "plugintype",
                row.plugintype(),
                "content",
                row.content()));
    table.gauge(
        "pve_storage_shared",
        "Whether the storage is shared by the nodes.",
        row -> flag(row.shared()));
    Function<ReportedStorage, ReportedUsage> known =
        row -> row.available() ? row.usage() : ReportedUsage.UNKNOWN;
    sizes(table, known);
    usage(table, known);
  }

  private static <T> void up(Table<T> table, Column<T> up) {
    table.gauge(
        "pve_up",
        "Whether the cluster is quorate, the node online, the guest running or the storage available.",
        up);
  }

  private static <T> void sizes(Table<T> table, Function<T, ReportedUsage> usage) {
    table.gauge("pve_cpu_usage_limit", "The number of CPUs.", row -> usage.apply(row).maxcpu());
    table.gauge(
        "pve_memory_size_bytes", "The size of the memory.", row -> usage.apply(row).maxmem());
    table.gauge(
        "pve_disk_size_bytes",
        "The size of the storage, root disk or first guest disk.",
        row -> usage.apply(row).maxdisk());
  }

  private static <T> void usage(Table<T> table, Function<T, ReportedUsage> usage) {
    table.gauge(
        "pve_cpu_usage_ratio", "The CPU usage, from 0 to 1.", row -> usage.apply(row).cpu());
    table.gauge("pve_memory_usage_bytes", "The used memory.", row -> usage.apply(row).mem());
    table.gauge(
        "pve_disk_usage_bytes",
        "The used space of the storage or root disk.",
        row -> usage.apply(row).disk());
    table.gauge(
        "pve_uptime_seconds", "The time since the start.", row -> usage.apply(row).uptime());
  }

  private static void traffic(
      Table<Guest> table, Column<Guest> bytes, String counter, String gauge, String what) {
    table.counter(counter, "The bytes that the guest has " + what + ".", bytes);
    table.gauge(gauge, "Deprecated: use " + counter + ".", bytes);
  }

  private static <T> void haState(
      Table<T> table, List<String> states, Function<T, String> current) {
    table.states("pve_ha_state", "Whether the guest or node is in this HA state.", states, current);
  }

  private static int flag(boolean set) {
    return set ? 1 : 0;
  }
}
