package org.quorate.simulator.ha.world;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The true history of one fault on one node. It lasts while any of its causes does. */
public final class Outages {
  private static final long OPEN = Long.MAX_VALUE;

  private record Outage(long fromMs, long untilMs) {}

  private final Schedule schedule;
  private final Set<Object> causes = new HashSet<>();

  /** The oldest first; only the last one may be open. */
  private final List<Outage> all = new ArrayList<>();

  /** When the node first published the present state; {@link #OPEN} until then. */
  private long reportedMs = OPEN;

  Outages(Schedule schedule) {
    this.schedule = schedule;
  }

  /** Adds or removes a cause. */
  public void set(Object cause, boolean present) {
    if (present && causes.add(cause) && causes.size() == 1) {
      all.add(new Outage(schedule.nowMs(), OPEN));
      reportedMs = OPEN;
    } else if (!present && causes.remove(cause) && causes.isEmpty()) {
      all.add(new Outage(all.removeLast().fromMs(), schedule.nowMs()));
      reportedMs = OPEN;
    }
  }

  public boolean isPresent() {
    return !causes.isEmpty();
  }

  /** Whether it has been present throughout this time. */
  public boolean hasLasted(long ms) {
    return isPresent() && schedule.nowMs() - all.getLast().fromMs() >= ms;
  }

  boolean wasPresentAt(long atMs) {
    return all.stream().anyMatch(one -> one.fromMs() <= atMs && atMs < one.untilMs());
  }

  /** Whether it was present at any moment of this time. */
  public boolean occurredWithin(long ms) {
    return !all.isEmpty() && all.getLast().untilMs() >= schedule.nowMs() - ms;
  }

  /**
   * The length of the longest outage that reaches into this time, across gaps that a sensor may
   * miss; -1 = none.
   */
  public long longestWithin(long ms) {
    long longestMs = -1;
    long fromMs = 0;
    long untilMs = 0;
    for (Outage outage : all) {
      fromMs = outage.fromMs() - untilMs > ImpairmentLoop.PERIOD_MS ? outage.fromMs() : fromMs;
      untilMs = Math.min(outage.untilMs(), schedule.nowMs());
      if (untilMs >= schedule.nowMs() - ms) {
        longestMs = Math.max(longestMs, untilMs - fromMs);
      }
    }
    return longestMs;
  }

  int count() {
    return all.size();
  }

  /**
   * The ends of the outages since that time that had this length, and that a sensor can tell apart.
   */
  List<Long> ends(long sinceMs, long lengthMs) {
    List<Long> ends = new ArrayList<>();
    long previousMs = sinceMs;
    for (Outage outage : all) {
      if (outage.untilMs() != OPEN
          && outage.fromMs() - previousMs > ImpairmentLoop.PERIOD_MS
          && outage.untilMs() - outage.fromMs() >= lengthMs) {
        ends.add(outage.untilMs());
      }
      previousMs = Math.max(sinceMs, outage.untilMs());
    }
    return ends;
  }

  void reported() {
    reportedMs = Math.min(reportedMs, schedule.nowMs());
  }

  /** Whether it is present, and the node has published a report since, at least this long ago. */
  public boolean hasBeenReportedFor(long ms) {
    return isPresent() && reportedMs <= schedule.nowMs() - ms;
  }

  boolean endWasReportedBy(long atMs) {
    return all.isEmpty() || (!isPresent() && reportedMs <= atMs);
  }
}
