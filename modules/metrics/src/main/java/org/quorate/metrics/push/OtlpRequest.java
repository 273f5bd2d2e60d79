package org.quorate.metrics.push;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.GuestType;

/** Builds an {@code ExportMetricsServiceRequest} of OTLP, with the names that Proxmox VE sends. */
final class OtlpRequest {
  private static final int CUMULATIVE = 2;

  /**
   * @param field of a row of {@code /cluster/resources}
   * @param unit Prometheus appends it to the name, so dashboards depend on it
   */
  private record Metric(String type, String field, String name, String unit) {}

  private static final List<Metric> METRICS =
      """
      node uptime node_uptime s
      node cpu node_cpustat_cpu %
      node maxcpu node_cpustat_cpus 1
      node loadavg node_cpustat_avg1 1
      node iowait node_cpustat_wait %
      node maxmem node_memory_memtotal By
      node mem node_memory_memused By
      node swaptotal node_memory_swaptotal By
      node swapused node_memory_swapused By
      node maxdisk node_blockstat_blocks By
      node disk node_blockstat_used By
      node netin node_network_receive_total By
      node netout node_network_transmit_total By
      guest uptime vm_uptime s
      guest cpu vm_cpu %
      guest maxcpu vm_cpus 1
      guest mem vm_mem By
      guest maxmem vm_maxmem By
      guest maxdisk vm_maxdisk By
      guest netin vm_netin_total By
      guest netout vm_netout_total By
      guest diskread vm_diskread_total By
      guest diskwrite vm_diskwrite_total By
      storage active storage_active 1
      storage shared storage_shared 1
      storage disk storage_used By
      storage maxdisk storage_total By
      """
          .lines()
          .map(line -> line.split(" ", 4))
          .map(words -> new Metric(words[0], words[1], "proxmox_" + words[2], words[3]))
          .toList();

  private OtlpRequest() {}

  static Map<String, Object> of(
      List<Map<String, Object>> rows, Map<String, String> resource, Instant now) {
    List<Map<String, Object>> metrics = new ArrayList<>();
    for (Metric metric : METRICS) {
      List<Map<String, Object>> points =
          rows.stream()
              .filter(row -> metric.type().equals(type(row)))
              .flatMap(row -> point(metric, row, now).stream())
              .toList();
      if (!points.isEmpty()) {
        metrics.add(
            isCounter(metric)
                ? Map.of(
                    "name",
                    metric.name(),
                    "unit",
                    metric.unit(),
                    "sum",
                    Map.of(
                        "aggregationTemporality",
                        CUMULATIVE,
                        "isMonotonic",
                        true,
                        "dataPoints",
                        points))
                : Map.of(
                    "name",
                    metric.name(),
                    "unit",
                    metric.unit(),
                    "gauge",
                    Map.of("dataPoints", points)));
      }
    }
    return Map.of(
        "resourceMetrics",
        List.of(
            Map.of(
                "resource", Map.of("attributes", attributes(resource)),
                "scopeMetrics",
                    List.of(Map.of("scope", Map.of("name", "quorate"), "metrics", metrics)))));
  }

  /** VMs and containers share their metrics, which have the label {@code type}. */
  private static String type(Map<String, Object> row) {
    String type = String.valueOf(row.get("type"));
    return GuestType.ofApiName(type).isPresent() ? "guest" : type;
  }

  /** The total size of a storage is no counter. */
  private static boolean isCounter(Metric metric) {
    return metric.name().endsWith("_total") && !metric.type().equals("storage");
  }

  private static Optional<Map<String, Object>> point(
      Metric metric, Map<String, Object> row, Instant now) {
    boolean available = "available".equals(row.get("status"));
    Object value =
        metric.field().equals("active")
            ? Integer.valueOf(available ? 1 : 0)
            : row.get(metric.field());
    if (!(value instanceof Number number)
        || (metric.type().equals("storage") && metric.unit().equals("By") && !available)) {
      return Optional.empty();
    }
    Map<String, String> labels = new LinkedHashMap<>();
    for (String key :
        metric.type().equals("guest")
            ? List.of("node", "vmid", "name", "type")
            : List.of("node", "storage")) {
      if (row.containsKey(key)) {
        labels.put(key, String.valueOf(row.get(key)));
      }
    }
    // The JSON encoding of Protocol Buffers writes 64-bit integers as text.
    return Optional.of(
        Map.of(
            "attributes",
            attributes(labels),
            "timeUnixNano",
            now.toEpochMilli() + "000000",
            "asDouble",
            number.doubleValue()));
  }

  private static List<Map<String, Object>> attributes(Map<String, String> values) {
    return values.entrySet().stream()
        .map(entry ->
            Map.<String, Object>of(
                "key", entry.getKey(), "value", Map.of("stringValue", entry.getValue())))
        .toList();
  }
}
