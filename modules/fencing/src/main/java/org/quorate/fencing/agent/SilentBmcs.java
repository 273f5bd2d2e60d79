package org.quorate.fencing.agent;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Tells a BMC without power or link from one that is only slow. The probes begin when the node's
 * links fail, so the result is usually known by the time that the node is fenced. Silence proves
 * nothing: it only lets the next fence device start sooner.
 */
final class SilentBmcs {
  private static final Duration GAP = Duration.ofMillis(300);

  /** Unanswered probes in a row. Counting them, not the time, excuses a pause of this process. */
  private static final int MISSES = 3;

  /** After this many probes without a new request, the fallback has started anyway. */
  private static final int PROBES = 35;

  /** The probes of one BMC; guarded by the outer object. */
  private static final class Series {
    final List<Runnable> listeners = new ArrayList<>();
    int misses;
    int left;
  }

  /** An entry is removed when its series ends. */
  private final Map<BmcProbe, Series> running = new HashMap<>();

  /** The devices of the last call of {@link #expect}. */
  private Set<FenceSwitch> expected = Set.of();

  private final Predicate<BmcProbe> answers;
  private final Duration gap;

  SilentBmcs() {
    this(probe -> probe.answers(GAP), GAP);
  }

  SilentBmcs(Predicate<BmcProbe> answers, Duration gap) {
    this.answers = answers;
    this.gap = gap;
  }

  /** Begins to probe the devices that were not expected before, and ends all other probes. */
  synchronized void expect(Set<FenceSwitch> devices) {
    devices.stream().filter(one -> !expected.contains(one)).forEach(one -> watch(one, () -> {}));
    expected = devices;
    running.keySet().retainAll(devices.stream().flatMap(one -> BmcProbe.of(one).stream()).toList());
  }

  /** Calls {@code silent} at most once, if the device is silent now or in the next ten seconds. */
  synchronized void watch(FenceSwitch device, Runnable silent) {
    BmcProbe.of(device)
        .ifPresent(probe -> {
          Series series = running.computeIfAbsent(probe, this::begin);
          series.left = PROBES;
          series.listeners.add(silent);
          tellIfSilent(series);
        });
  }

  private Series begin(BmcProbe probe) {
    Series series = new Series();
    // A name lookup would block the carrier of a virtual thread.
    Thread.ofPlatform().daemon().name("probe " + probe.host()).start(() -> run(probe, series));
    return series;
  }

  private void run(BmcProbe probe, Series series) {
    long beganNs = System.nanoTime();
    while (count(probe, series, answers.test(probe))) {
      LockSupport.parkNanos(beganNs + gap.toNanos() - System.nanoTime());
      beganNs = System.nanoTime();
    }
  }

  /** Returns whether the series continues. */
  private synchronized boolean count(BmcProbe probe, Series series, boolean answered) {
    if (!series.equals(running.get(probe))) {
      return false;
    }
    series.misses = answered ? 0 : series.misses + 1;
    tellIfSilent(series);
    if (--series.left == 0) {
      running.remove(probe);
    }
    return series.left > 0;
  }

  private static void tellIfSilent(Series series) {
    if (series.misses >= MISSES) {
      series.listeners.forEach(Runnable::run);
      series.listeners.clear();
    }
  }
}
