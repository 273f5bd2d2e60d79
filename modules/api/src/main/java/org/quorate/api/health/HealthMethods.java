package org.quorate.api.health;

import java.io.IOException;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.PlainText;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.ClusterFileView;
import org.quorate.api.disclosure.SettingView;
import org.quorate.cluster.clock.ClockMonitor;
import org.quorate.health.Finding;
import org.quorate.health.HealthAnswer;
import org.quorate.health.HealthReport;
import org.quorate.health.events.IncidentLoop;
import org.quorate.health.incident.ImpairmentIncidentText;
import org.quorate.health.incident.IncidentReport;
import org.quorate.health.incident.IncidentText;
import org.quorate.health.incident.Incidents;
import org.quorate.health.metrics.ClusterMetrics;
import org.quorate.health.run.HealthMonitor;
import org.quorate.metrics.prometheus.Exposition;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;

/** The cluster's health, its incidents, and both as Prometheus metrics. */
public final class HealthMethods implements MethodSet {
  private static final Permission MAY_AUDIT =
      Permission.on("/", "Sys.Audit")
          .and(Permission.partial("only the guests and storages that the caller may audit"));

  private final HealthMonitor monitor;
  private final ClockMonitor clocks;
  private final IncidentLoop incidents;
  private final ClusterMetrics metrics;

  public HealthMethods(
      HealthMonitor monitor, ClockMonitor clocks, IncidentLoop incidents, ClusterMetrics metrics) {
    this.monitor = monitor;
    this.clocks = clocks;
    this.incidents = incidents;
    this.metrics = metrics;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            "/cluster/quorate/health",
            "Run the health checks, and list their findings with a remedy for each.",
            Parameters.builder()
                .optional("check", Type.text(1, 64), "Run only this check, such as quorum.")
                .build(),
            MAY_AUDIT,
            Answering.with(HealthAnswer.class, this::health)),
        read(
            "/cluster/quorate/incidents",
            "List the node failures, losses of quorum, evacuations and quarantines, newest first,"
                + " with their evidence, phases and guest downtimes.",
            Answering.withList(IncidentReport.class, call -> rows(call, _ -> true))),
        read(
            "/cluster/quorate/incidents/{number}",
            "Get one incident.",
            Answering.with(
                IncidentReport.class,
                call ->
                    rows(call, number -> Integer.toString(number).equals(call.path("number")))
                        .stream()
                        .findFirst()
                        .orElseThrow(() ->
                            new Refused(
                                Refused.Reason.NOT_FOUND,
                                Message.of(
                                    "incident.missing",
                                    "incident '{number}' does not exist: see 'quorate incidents'",
                                    Quoted.of(call.path("number"))))))),
        read(
            "/cluster/quorate/metrics",
            "Get the cluster's metrics in the text format of Prometheus; also served as /metrics.",
            call ->
                new PlainText(
                    metrics.collect(subject -> maySee(call, subject))::writeTo,
                    Optional.of(Exposition.CONTENT_TYPE))));
  }

  private HealthAnswer health(Call call) throws InterruptedException {
    Optional<String> check = call.optional("check");
    if (check.map(HealthMonitor.CLOCKS::equals).orElse(true) && clocks.refresh()) {
      monitor.expire(HealthMonitor.CLOCKS);
    }
    HealthReport report = check.isPresent() ? monitor.current(check.get()) : monitor.current();
    return report.data(subject -> maySee(call, subject));
  }

  private static Method read(String path, String description, Handler handler) {
    return new Method(Verb.GET, path, description, Parameters.none(), MAY_AUDIT, handler);
  }

  /** Newest first. */
  private List<IncidentReport> rows(Call call, IntPredicate numbers) throws IOException {
    IntPredicate shown = vmid -> call.may("/vms/" + vmid, "VM.Audit");
    ZoneId zone = ZoneId.systemDefault();
    Incidents recorded = incidents.recorded();
    Map<Integer, IncidentReport> rows = new TreeMap<>(Comparator.reverseOrder());
    recorded.confirmed().stream()
        .filter(one -> numbers.test(one.number()))
        .forEach(one -> rows.put(one.number(), new IncidentText(one, zone).data(shown)));
    recorded.impairments().stream()
        .filter(one -> numbers.test(one.number()))
        .forEach(one -> rows.put(one.number(), new ImpairmentIncidentText(one, zone).data(shown)));
    return List.copyOf(rows.values());
  }

  private static boolean maySee(Call call, Map<String, String> subject) {
    String vmid = subject.get(Finding.VMID);
    String storage = subject.get(Finding.STORAGE);
    String node = subject.get(Finding.NODE);
    String paths = subject.get(Finding.ACCESS);
    if (paths != null) {
      return SettingView.maySee(call, List.of(paths.split(" ")));
    }
    if (vmid != null) {
      return call.may("/vms/" + vmid, "VM.Audit");
    }
    return storage != null
        ? ClusterFileView.mayAuditStorage(call, storage)
        : node == null || call.may("/nodes/" + node, "Sys.Audit");
  }
}
