package org.quorate.api.metrics;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.ClusterFileView;
import org.quorate.metrics.query.MetricExport;

/** {@code /cluster/metrics/export}: all metrics at once, for programs that poll them. */
public final class ExportMethods implements MethodSet {
  static final String PATH = "/cluster/metrics/export";

  private final MetricExport export;
  private final Runnable scraped;

  /**
   * @param scraped called for each request
   */
  public ExportMethods(MetricExport export, Runnable scraped) {
    this.export = export;
    this.scraped = scraped;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            PATH,
            "Export the metrics of nodes, guests and storages as individual data points.",
            Parameters.builder()
                .optional("history", Type.BOOLEAN, "Return the last hour, at one-minute resolution")
                .optional("local-only", Type.BOOLEAN, "Only return the metrics of the local node")
                .optional("node-list", Type.LIST, "Only return the metrics of these nodes")
                .optional(
                    "start-time",
                    Type.integer(0, Long.MAX_VALUE / 2),
                    "Only return data points after this time, in seconds since the epoch")
                .build(),
            Permission.on("/", "Sys.Audit")
                .and(
                    Permission.partial(
                        "the metrics of the resources that the caller sees in /cluster/resources")),
            call -> {
              scraped.run();
              return Map.of("data", visible(call, export.points(query(call))));
            }));
  }

  /** The metrics of what the caller sees in {@code /cluster/resources}. */
  private static List<Object> visible(Call call, List<Object> points) {
    if (call.isRoot()) {
      return points;
    }
    Map<String, Boolean> known = new HashMap<>();
    return points.stream()
        .filter(point ->
            point instanceof Map<?, ?> row
                && known.computeIfAbsent(String.valueOf(row.get("id")), id -> mayAudit(call, id)))
        .toList();
  }

  private static boolean mayAudit(Call call, String id) {
    String name = id.substring(id.lastIndexOf('/') + 1);
    return switch (id.split("/", 2)[0]) {
      case "node" -> call.may("/nodes/" + name, "Sys.Audit");
      case "qemu", "lxc" -> call.may("/vms/" + name, "VM.Audit");
      case "storage" -> ClusterFileView.mayAuditStorage(call, name);
      default -> false;
    };
  }

  private static MetricExport.Query query(Call call) {
    return new MetricExport.Query(
        call.flag("history", false),
        call.flag("local-only", false),
        Set.copyOf(call.list("node-list")),
        Long.parseLong(call.optional("start-time").orElse("0")));
  }
}
