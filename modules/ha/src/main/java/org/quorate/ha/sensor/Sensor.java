package org.quorate.ha.sensor;

import java.io.IOException;
import java.time.Duration;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.SensorReading;

/** One source of readings. Each has a thread of its own, so one that hangs delays no other. */
public interface Sensor {
  /** What it monitors, for messages: {@code uplinks}. */
  String name();

  /** The pause between two readings. */
  Duration period();

  /** How long a reading may take before the one before it no longer counts. */
  Duration timeout();

  /**
   * @throws IOException if nothing could be measured
   */
  SensorReading read(ImpairmentSettings settings) throws IOException, InterruptedException;
}
