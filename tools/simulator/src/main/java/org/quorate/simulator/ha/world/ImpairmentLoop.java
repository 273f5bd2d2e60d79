package org.quorate.simulator.ha.world;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.files.ImpairmentJson;
import org.quorate.ha.impairment.Disturbances;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.ImpairmentWatch;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Publishes a node's impairments, modelled on {@code ha.daemon.ImpairmentRounds}. */
final class ImpairmentLoop {
  static final long PERIOD_MS = 1_000;
  private static final long SHOWN_AGAIN_MS = 30_000;
  private static final long IMPAIRED_AGAIN_MS = 5_000;

  private final HaProcess process;
  private final World world;
  private final SimNode self;
  private ImpairmentWatch watch = ImpairmentWatch.INITIAL;

  /** The last published report without its durations; null = none. */
  private @Nullable ImpairmentReport shown;

  private long shownMs;

  /** As of the last round. */
  private Disturbances past = Disturbances.NONE;

  ImpairmentLoop(HaProcess process) {
    this.process = process;
    this.world = process.world;
    this.self = process.node;
  }

  void start() {
    round(false);
    process.later(PERIOD_MS, this::start);
  }

  /**
   * @param refreshes publishes even an unchanged report
   */
  void round(boolean refreshes) {
    long nowMs = self.clock.monotonicMs();
    past = process.holds.disturbances();
    SensorReading reading =
        past.filter(
            world.brokenRules.sensorReading(self.facilities.read()),
            nowMs - self.facilities.readingAgeMs());
    self.facilities.doubts.set(
        self, !reading.provisional().isEmpty() || !reading.unknown().isEmpty());
    watch = watch.step(reading, world.demands.monitoring().settings(), nowMs);
    ImpairmentReport report = watch.report(reading, nowMs);
    long againMs = report.impairments().isEmpty() ? SHOWN_AGAIN_MS : IMPAIRED_AGAIN_MS;
    if (refreshes || !report.undated().equals(shown) || nowMs - shownMs >= againMs) {
      world.trace(() -> self.name + " reports " + report.impairments());
      shown = self.impairmentValues.show(ImpairmentJson.text(report)) ? report.undated() : null;
      shownMs = nowMs;
    }
    if (shown != null && self.quorate()) {
      self.facilities.reported();
    }
  }

  /** As {@code ImpairmentRounds.confirmsStorageFault}. */
  boolean confirmsStorageFault() {
    if (watch.tracked().isEmpty() || !past.equals(process.holds.disturbances())) {
      return false;
    }
    ImpairmentReport own = watch.report(SensorReading.NOTHING, self.clock.monotonicMs());
    return world
        .brokenRules
        .impairments(Impairments.NONE.with(Map.of(self.name, own)))
        .of(self.name)
        .stream()
        .anyMatch(one ->
            one.kind() == ImpairmentKind.STORAGE && one.stage() == Impairment.Stage.CONFIRMED);
  }

  /** The impairments, as that node knows them. */
  static Impairments known(SimNode by) {
    Monitoring monitoring = by.world.demands.monitoring();
    Map<NodeName, ImpairmentReport> reports = new TreeMap<>();
    for (NodeName node : by.members()) {
      if (!monitoring.isEnabled() || by.world.node(node).profile() == Profile.FAST) {
        by.impairmentValues
            .of(node)
            .flatMap(text -> by.world.parsedReports.computeIfAbsent(text, ImpairmentLoop::parse))
            .ifPresent(report -> reports.put(node, report));
      }
    }
    if (reports.isEmpty() && !monitoring.isEnabled()) {
      return Impairments.NONE;
    }
    Map<ServiceId, Set<Facility>> needs = new TreeMap<>();
    by.tree.services().keySet().forEach(sid -> needs.put(sid, Set.copyOf(monitoring.needs(sid))));
    return by.world.brokenRules.impairments(
        new Impairments(
            monitoring.settings(),
            reports,
            Impairments.quarantined(by.tree.managerStatus()),
            needs,
            by.world.demands.storage()));
  }

  private static Optional<ImpairmentReport> parse(String text) {
    return ImpairmentJson.parse(text.getBytes(StandardCharsets.UTF_8));
  }
}
