package org.quorate.simulator.ha.world;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.LockName;
import org.quorate.ha.PresenceHistory;
import org.quorate.ha.round.NodeWatch;
import org.quorate.ha.status.LrmStatus;
import org.quorate.model.NodeName;

/** Watches absences and locks, modelled on {@code ha.daemon.WatchedNodes}. */
final class WatchLoop {
  private static final long PERIOD_MS = 2_000;

  private final HaProcess process;
  private final World world;
  private final SimNode self;
  private final Runnable wakeCrm;
  private final NodeWatch watch = new NodeWatch();
  private @Nullable PresenceHistory attendance;

  WatchLoop(HaProcess process, Runnable wakeCrm) {
    this.process = process;
    this.world = process.world;
    this.self = process.node;
    this.wakeCrm = wakeCrm;
  }

  /** A foreign daemon watches nothing. */
  void start() {
    if (process.profile == Profile.FAST) {
      round();
    }
  }

  PresenceHistory attendance() {
    if (process.profile != Profile.FAST) {
      return PresenceHistory.UNKNOWN;
    }
    return world.brokenRules.attendance(
        attendance != null
            ? attendance
            : new PresenceHistory(Map.of(), self.tree.managerStatus().unresponsive()));
  }

  private void round() {
    Set<NodeName> before = attendance().unresponsive();
    if (!self.quorate()) {
      watch.interrupt();
      attendance = null;
    } else if (self.filesFail()
        || !self.synced()
        || world.cluster.access(self) != Cluster.Access.ANSWERED) {
      attendance = null;
    } else {
      NodeWatch.Verdict verdict = watch.observe(reading());
      attendance = verdict.attendance();
      verdict.lapsed().forEach(this::breakLock);
    }
    if (!attendance().unresponsive().equals(before)) {
      wakeCrm.run();
    }
    process.later(PERIOD_MS, this::round);
  }

  private NodeWatch.Reading reading() {
    Map<LockName, NodeWatch.HeldLock> locks = new HashMap<>();
    self.tree
        .locks()
        .forEach((name, lock) ->
            locks.put(name, new NodeWatch.HeldLock(lock.holder(), Long.toString(lock.digest()))));
    Map<NodeName, LrmStatus> lrms = new HashMap<>(self.tree.lrmStatuses());
    lrms.replaceAll((node, lrm) -> world.brokenRules.promiseOfAMember(lrm));
    long nowMs = self.clock.monotonicMs();
    long ageMs =
        Math.min(
            process.locks.ageMs(LockName.MANAGER), process.locks.ageMs(LockName.agent(self.name)));
    return new NodeWatch.Reading(
        nowMs,
        ageMs > World.LOCK_LIFETIME_MS ? OptionalLong.empty() : OptionalLong.of(nowMs - ageMs),
        self.views,
        self.name,
        self.readNodes(),
        self.tree.managerStatus(),
        lrms,
        locks,
        !self.seesForeigners());
  }

  private void breakLock(NodeWatch.Lapsed lapsed) {
    process.write(
        new Tree.Write.BreakLock(lapsed.lock(), Long.parseLong(lapsed.held().digest())),
        broken -> {
          if (broken) {
            world.tell(() -> self.name + " breaks the lapsed lock " + lapsed.lock().directory());
            wakeCrm.run();
          }
        });
  }
}
