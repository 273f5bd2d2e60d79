package org.quorate.ha.sensor;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import org.quorate.ha.impairment.Facility;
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

  /** How long before a reading the measurements that it returns may have begun. */
  default Duration lag() {
    return Duration.ZERO;
  }

  /** False if these settings give it nothing to measure. */
  default boolean isEnabled(ImpairmentSettings settings) {
    return true;
  }

  /** Whether a fault of this facility can come from this sensor. */
  default boolean measures(Facility facility) {
    return true;
  }

  /** Passes those of its faults that lasted when the daemon was restarted; a reading follows. */
  default void resume(Set<Facility> faults) {}

  /**
   * Called from another thread when an uplink fault begins.
   *
   * @return whether what has worked so far must be verified again
   */
  default boolean uplinkLost() {
    return false;
  }
}
