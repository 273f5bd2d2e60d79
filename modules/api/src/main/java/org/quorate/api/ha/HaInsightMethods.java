package org.quorate.api.ha;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.ha.manage.config.HaResources;
import org.quorate.ha.manage.live.AdmissionControl;
import org.quorate.ha.manage.live.Evacuation;
import org.quorate.ha.manage.report.HaInsights;

/**
 * {@code /cluster/ha/quorate}: explains guests' placement, and forecasts the effect of node
 * failures.
 */
public final class HaInsightMethods implements MethodSet {
  private final HaResources resources;
  private final HaInsights insights;
  private final Evacuation evacuation;
  private final AdmissionControl admission;

  public HaInsightMethods(
      HaResources resources, ClusterView cluster, InstantSource clock, Evacuation evacuation) {
    this.evacuation = evacuation;
    this.resources = resources;
    this.admission = resources.admission();
    this.insights = new HaInsights(resources.files(), cluster, clock);
  }

  @Override
  public List<Method> methods() {
    return List.of(
        HaMethod.read(
            HaMethod.OWN,
            "Directory index.",
            Parameters.none(),
            call ->
                Stream.of(
                        "why",
                        "forecast",
                        "capacity",
                        "fence",
                        "probes",
                        "order",
                        "stop",
                        "node-maintenance")
                    .map(id -> Map.of("id", id))
                    .toList()),
        HaMethod.read(
            HaMethod.OWN + "/why/{sid}",
            "Explain a guest's HA state: its placement, what it is waiting for, and the next action.",
            Parameters.none(),
            call -> insights.why(resources.resolve(call.path("sid")), evacuation)),
        HaMethod.read(
            HaMethod.OWN + "/forecast",
            "Simulate node failures: show where each guest would fail over, and which guests could not.",
            Parameters.builder()
                .optional(
                    "lose",
                    Type.LIST,
                    "Nodes whose simultaneous failure is simulated: a list (NODE,NODE) or a site name"
                        + " (default: each node in turn)")
                .build(),
            call -> insights.forecasts(call.list("lose"))),
        HaMethod.read(
            HaMethod.OWN + "/capacity",
            "Get the failover capacity: how many node failures the cluster tolerates with all HA"
                + " guests recovered, and the configured requirement.",
            Parameters.none(),
            call -> admission.data()));
  }
}
