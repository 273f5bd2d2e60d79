package org.quorate.api.ha;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.ProbeView;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.ha.manage.config.HaProbeConfig;
import org.quorate.ha.manage.config.HaProbes;
import org.quorate.ha.manage.config.HaResources;
import org.quorate.ha.probe.HealthCheck;

/** {@code /cluster/ha/quorate/probes}: the guests' health probes and their results. */
public final class HaProbeMethods implements MethodSet {
  private static final String PROBES = HaMethod.OWN + "/probes";
  private static final String PROBE = PROBES + "/{sid}";
  private static final Set<String> NOT_PROPERTIES = Set.of("sid", "delete", "digest");
  private static final String CHECK =
      "Probe: agent, tcp:HOST:PORT, or http://HOST[:PORT]/PATH (or https)";

  private final HaResources resources;
  private final HaProbes probes;

  public HaProbeMethods(HaResources resources, ClusterView cluster) {
    this.resources = resources;
    this.probes = new HaProbes(resources, cluster);
  }

  @Override
  public List<Method> methods() {
    return ChangeScope.CLUSTER.methods(
        HaMethod.read(
            PROBES,
            "List the guests' health probes.",
            Parameters.none(),
            Answering.withList(HaProbeConfig.class, call -> probes.list(mask(call)))),
        HaMethod.write(
            Verb.POST, PROBES, "Add a health probe to a guest.", creation(), this::create),
        HaMethod.read(
            PROBE,
            "Get a guest's health probe.",
            Parameters.none(),
            Answering.with(
                HaProbeConfig.class,
                call -> probes.one(mask(call), resources.resolve(call.path("sid"))))),
        HaMethod.write(Verb.PUT, PROBE, "Update a guest's health probe.", update(), this::change),
        HaMethod.write(
            Verb.DELETE, PROBE, "Remove a guest's health probe.", Parameters.none(), this::remove));
  }

  private static Parameters creation() {
    return properties(
            Parameters.builder()
                .required("sid", Type.text(80), "Resource ID: vm:ID or ct:ID")
                .required("check", Type.text(500), CHECK))
        .build();
  }

  private static Parameters update() {
    return properties(Parameters.builder().optional("check", Type.text(500), CHECK))
        .optional("delete", Type.LIST, "Settings to reset to their defaults")
        .optional(
            "digest",
            Type.text(64),
            "Reject the change if the configuration no longer has this digest")
        .build();
  }

  private static Parameters.Builder properties(Parameters.Builder builder) {
    return builder
        .optional(
            "interval",
            Type.integer(HealthCheck.INTERVAL_MIN, HealthCheck.INTERVAL_MAX),
            "Probe interval in seconds for a healthy guest (default: 10)")
        .optional(
            "timeout",
            Type.integer(HealthCheck.TIMEOUT_MIN, HealthCheck.TIMEOUT_MAX),
            "Probe timeout in seconds (default: 3)")
        .optional(
            "strikes",
            Type.integer(HealthCheck.STRIKES_MIN, HealthCheck.STRIKES_MAX),
            "Number of consecutive failures before HA takes action (default: 3)")
        .optional(
            "grace",
            Type.integer(HealthCheck.GRACE_MIN, HealthCheck.GRACE_MAX),
            "Grace period in seconds after a start or migration, during which failures are"
                + " ignored (default: 120)")
        .optional(
            "restarts",
            Type.integer(HealthCheck.RESTARTS_MIN, HealthCheck.RESTARTS_MAX),
            "Maximum number of restarts per hour before the guest is relocated (default: its max_restart)")
        .optional("disable", Type.BOOLEAN, "Disable the probe")
        .optional("comment", Type.text(4096), "Comment");
  }

  private static Map<String, String> given(Call call) {
    Map<String, String> properties = new LinkedHashMap<>(call.all());
    properties.keySet().removeAll(NOT_PROPERTIES);
    return properties;
  }

  private @Nullable Object create(Call call) throws IOException {
    probes.add(resources.resolve(call.string("sid")), given(call));
    return null;
  }

  private @Nullable Object change(Call call) throws IOException {
    probes.change(
        resources.resolve(call.path("sid")),
        given(call),
        call.list("delete"),
        call.optional("digest"));
    return null;
  }

  private @Nullable Object remove(Call call) throws IOException {
    probes.remove(resources.resolve(call.path("sid")));
    return null;
  }

  private static UnaryOperator<String> mask(Call call) {
    return text -> ProbeView.text(call, text);
  }
}
