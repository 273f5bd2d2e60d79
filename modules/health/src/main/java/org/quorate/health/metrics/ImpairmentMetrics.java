package org.quorate.health.metrics;

import java.io.IOException;
import java.util.Map;
import java.util.function.Predicate;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.manage.report.HaImpairments;
import org.quorate.ha.manage.report.ImpairmentOverview.Fault;
import org.quorate.ha.manage.report.ImpairmentOverview.NodeEntry;
import org.quorate.health.Finding;
import org.quorate.health.checks.ClusterFacts;
import org.quorate.metrics.prometheus.Exposition;

/**
 * The metrics of the nodes' impairments.
 *
 * @param shown as for {@link ClusterMetrics#collect}
 */
record ImpairmentMetrics(Exposition out, Predicate<Map<String, String>> shown) {
  void write(ClusterFacts cluster) throws IOException {
    new HaImpairments(cluster.ha(), cluster.view(), cluster.clock().instant())
        .withoutGuests().stream()
            .filter(node -> shown.test(Map.of(Finding.NODE, node.node())))
            .forEach(this::node);
  }

  private void node(NodeEntry node) {
    String id = "node/" + node.node();
    out.gauge(
        "quorate_impairments_monitored",
        "Whether the node reports its impairments.",
        node.monitored(),
        "id",
        id);
    for (Fault fault : node.impairments()) {
      ImpairmentKind kind = fault.impairment().kind();
      if (kind != ImpairmentKind.STORAGE || shown.test(Map.of(Finding.STORAGE, fault.name()))) {
        out.gauge(
            "quorate_impairment",
            "An impairment of the node.",
            1,
            "id",
            id,
            "kind",
            fault.kind(),
            "name",
            fault.name(),
            "stage",
            fault.stage(),
            "action",
            fault.action());
      }
      if (kind == ImpairmentKind.QUARANTINE) {
        out.gauge(
            "quorate_quarantine_remaining_seconds",
            "For how long the node must run until its quarantine ends.",
            fault.remaining(),
            "id",
            id);
      }
    }
  }
}
