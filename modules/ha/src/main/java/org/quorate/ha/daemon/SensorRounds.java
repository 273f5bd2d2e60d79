package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.quorate.ha.impairment.Disturbances;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.ha.impairment.SensorTexts;
import org.quorate.ha.sensor.Sensor;
import org.quorate.ha.watch.Rounds;
import org.quorate.model.InvalidInput;
import org.quorate.model.io.ErrorText;

/** Runs one sensor, and keeps its latest reading. */
final class SensorRounds implements Rounds.Round {
  private record Taken(SensorReading reading, long beganMs, long atMs, int uplinkLosses) {}

  private final Sensor sensor;
  private final Supplier<Optional<ImpairmentSettings>> settings;
  private final LongSupplier monotonicMs;
  private final Runnable changed;
  private final Rounds rounds;

  /** Counts the uplink faults that have invalidated the sensor's readings. */
  private final AtomicInteger uplinkLosses = new AtomicInteger();

  /** The previous daemon's faults; set once, and cleared by a reading with the real settings. */
  private volatile Set<Facility> inherited = Set.of();

  /** Replaced by each round. */
  private volatile Taken last;

  /** Set by the first round. */
  private volatile boolean hasRun;

  /**
   * @param changed called when a reading differs from the one before
   */
  SensorRounds(
      Sensor sensor,
      Supplier<Optional<ImpairmentSettings>> settings,
      LongSupplier monotonicMs,
      Runnable changed) {
    this.changed = changed;
    this.sensor = sensor;
    this.settings = settings;
    this.monotonicMs = monotonicMs;
    this.last = new Taken(SensorReading.NOTHING, Long.MIN_VALUE, monotonicMs.getAsLong(), 0);
    this.rounds = new Rounds(sensor.name(), pause(ImpairmentSettings.REPORT_ONLY), this);
  }

  Rounds rounds() {
    return rounds;
  }

  /**
   * Reports those of the faults that may be this sensor's as unknown, until it has measured them.
   */
  void inherit(List<Impairment> faults) {
    inherited =
        faults.stream()
            .map(Impairment::facility)
            .filter(sensor::measures)
            .collect(Collectors.toUnmodifiableSet());
    rounds.wake();
  }

  /** See {@link Sensor#uplinkLost}. */
  void uplinkLost() {
    if (sensor.uplinkLost()) {
      uplinkLosses.incrementAndGet();
      rounds.wake();
    }
  }

  @Override
  public Duration run() throws InterruptedException {
    SensorReading before = last.reading();
    int losses = uplinkLosses.get();
    Optional<ImpairmentSettings> real = settings.get();
    boolean resumes = real.isPresent() && !inherited.isEmpty();
    if (resumes) {
      sensor.resume(inherited);
    }
    long beganMs = monotonicMs.getAsLong() - sensor.lag().toMillis();
    try {
      SensorReading reading = sensor.read(real.orElse(ImpairmentSettings.REPORT_ONLY));
      last = new Taken(reading, beganMs, monotonicMs.getAsLong(), losses);
      if (resumes) {
        inherited = Set.of();
      }
    } catch (IOException | InvalidInput failed) {
      SensorReading reading = last.reading().outdated(note(ErrorText.describe(failed)));
      last = new Taken(reading, beganMs, monotonicMs.getAsLong(), losses);
    }
    hasRun = true;
    if (!last.reading().equals(before)) {
      changed.run();
    }
    return pause(real.orElse(ImpairmentSettings.REPORT_ONLY));
  }

  /** A disabled sensor renews its reading when half of its validity has passed. */
  private Duration pause(ImpairmentSettings current) {
    return sensor.isEnabled(current)
        ? sensor.period()
        : sensor.period().plus(sensor.timeout()).dividedBy(2);
  }

  /** Ends the long pause of a sensor that the former settings had disabled. */
  void settingsReplaced(ImpairmentSettings former) {
    if (!sensor.isEnabled(former)) {
      rounds.wake();
    }
  }

  /** When the sensor counts as stalled, unless it delivers another reading. */
  long validUntilMs() {
    return validUntilMs(last);
  }

  private long validUntilMs(Taken taken) {
    return taken.atMs() + sensor.period().toMillis() + sensor.timeout().toMillis();
  }

  boolean hasRun() {
    return hasRun;
  }

  /** Never waits for the sensor. */
  SensorReading latest(Disturbances disturbances) {
    Set<Facility> unknown = new HashSet<>(inherited); // first, since a round clears it last
    Taken taken = last;
    if (taken.uplinkLosses() != uplinkLosses.get()) {
      unknown.addAll(taken.reading().working());
    }
    SensorReading reading =
        monotonicMs.getAsLong() > validUntilMs(taken)
            ? taken.reading().outdated(note(SensorTexts.TIMED_OUT.text()))
            : disturbances.filter(taken.reading(), taken.beganMs());
    return reading.and(new SensorReading(Map.of(), Set.of(), unknown, false, List.of()));
  }

  private String note(String why) {
    return SensorTexts.CANNOT_MONITOR.text(sensor.name(), why);
  }
}
