package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.ha.sensor.Sensor;
import org.quorate.ha.watch.Rounds;
import org.quorate.model.InvalidInput;

/** Runs one sensor, and keeps its latest reading. */
final class SensorRounds implements Rounds.Round {
  private record Taken(SensorReading reading, long atMs) {}

  private final Sensor sensor;
  private final Supplier<ImpairmentSettings> settings;
  private final LongSupplier monotonicMs;

  /** Replaced by each round. */
  private volatile Taken last;

  SensorRounds(Sensor sensor, Supplier<ImpairmentSettings> settings, LongSupplier monotonicMs) {
    this.sensor = sensor;
    this.settings = settings;
    this.monotonicMs = monotonicMs;
    this.last = new Taken(SensorReading.NOTHING, monotonicMs.getAsLong());
  }

  Rounds rounds() {
    return new Rounds(sensor.name(), sensor.period(), this);
  }

  @Override
  public Duration run() throws InterruptedException {
    SensorReading reading;
    try {
      reading = sensor.read(settings.get());
    } catch (IOException | InvalidInput failed) {
      reading = last.reading().outdated(note(String.valueOf(failed.getMessage())));
    }
    last = new Taken(reading, monotonicMs.getAsLong());
    return sensor.period();
  }

  /** Never waits for the sensor. */
  SensorReading latest() {
    Taken taken = last;
    return monotonicMs.getAsLong() - taken.atMs()
            > sensor.period().plus(sensor.timeout()).toMillis()
        ? taken.reading().outdated(note("the check has timed out"))
        : taken.reading();
  }

  private String note(String why) {
    return "cannot monitor " + sensor.name() + ": " + why;
  }
}
