package org.quorate.simulator.ha.world;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.files.StartReportJson;
import org.quorate.ha.lrm.LrmMemory;
import org.quorate.ha.placement.HostConstraints;
import org.quorate.ha.placement.StartConstraints;
import org.quorate.ha.round.StartWatch;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.StartReport;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Checks guests that cannot start, modelled on {@code ha.daemon.StartRounds}. */
final class StartLoop {
  private static final long PERIOD_MS = 4_000;

  private final HaProcess process;
  private final World world;
  private final SimNode self;
  private final LrmLoop lrm;
  private final StartWatch watch;
  private @Nullable StartReport shown;

  StartLoop(HaProcess process, LrmLoop lrm) {
    this.process = process;
    this.world = process.world;
    this.self = process.node;
    this.lrm = lrm;
    this.watch = new StartWatch(self.name);
  }

  /** A foreign daemon tries every start. */
  void start() {
    if (process.profile == Profile.FAST) {
      round();
    }
  }

  Set<ServiceId> blocked() {
    return watch.blocked();
  }

  boolean isBlocked(ServiceId sid) {
    boolean blocked =
        process.profile == Profile.FAST
            && world.brokenRules.findsObstacle(self.hasObstacle(sid) || self.api.isPaused());
    var unused =
        watch.checked(
            sid,
            blocked
                ? Optional.of(Message.verbatim("its disks or the API are not usable"))
                : Optional.empty());
    return blocked;
  }

  private void round() {
    lrm.lastRound().ifPresent(last -> check(last.after()));
    process.later(PERIOD_MS, this::round);
  }

  private void check(LrmMemory memory) {
    Map<NodeName, StartReport> reports = reports(self);
    Set<ServiceId> blocked = watch.blocked();
    for (ServiceId sid : watch.due(memory.seen(), self.running, reports)) {
      if (world.brokenRules.checksAgain() && !isBlocked(sid) && blocked.contains(sid)) {
        lrm.wake();
      }
    }
    StartReport report = watch.report(memory, reports);
    if (!report.equals(shown) && self.startValues.show(text(report))) {
      shown = report;
    }
  }

  /** Most runs have nothing to report; not parsing that keeps them fast. */
  private static String text(StartReport report) {
    return report.obstacles().isEmpty() && report.ready().isEmpty()
        ? ""
        : StartReportJson.text(report);
  }

  private static Map<NodeName, StartReport> reports(SimNode by) {
    return StartReportJson.shown(
        by.members(),
        (node, key) ->
            by.startValues
                .of(node)
                .filter(text -> !text.isEmpty() && by.world.node(node).profile() == Profile.FAST)
                .map(text -> text.getBytes(StandardCharsets.UTF_8)));
  }

  /** Where guests cannot start, as that node knows. */
  static StartConstraints places(SimNode by) {
    Map<ServiceId, HostConstraints> ties = new HashMap<>();
    for (ServiceId sid : by.world.demands.localDisks().keySet()) {
      ServiceConfig config = by.tree.services().get(sid);
      if (config != null) {
        ties.put(
            sid,
            new HostConstraints(
                config.home(),
                List.of(
                    new HostConstraints.Tie(
                        Message.verbatim("its disk is on 'local'"), Set.of()))));
      }
    }
    return by.world.brokenRules.starts(new StartConstraints(ties, reports(by)));
  }
}
