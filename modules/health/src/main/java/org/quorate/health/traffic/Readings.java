package org.quorate.health.traffic;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One pass over the sources. A source that fails keeps its earlier reading. */
final class Readings {
  private static final Logger LOG = LoggerFactory.getLogger(Readings.class);

  /** A failure that took this long was a timeout, which every further source would repeat. */
  private static final Duration STALL = Duration.ofSeconds(2);

  @FunctionalInterface
  interface Source {
    Reading read() throws IOException;
  }

  private final Map<String, Reading> before;
  private final LongSupplier nanoTime;
  private final Map<String, Reading> now = new LinkedHashMap<>();

  /** Set for the rest of the pass by the first slow, incomplete source. */
  private boolean stalled;

  Readings(Map<String, Reading> before, LongSupplier nanoTime) {
    this.before = before;
    this.nanoTime = nanoTime;
  }

  Reading read(String name, Source source) {
    Reading earlier = before.getOrDefault(name, Reading.NOTHING);
    long beganNs = nanoTime.getAsLong();
    Reading reading;
    try {
      reading = stalled ? Reading.UNKNOWN : source.read();
    } catch (IOException | RuntimeException unreadable) {
      if (earlier.complete()) {
        LOG.warn(
            "cannot read {}, so the firewall keeps its last exceptions: {}",
            name,
            ErrorText.describe(unreadable));
      }
      reading = Reading.UNKNOWN;
    }
    stalled |= !reading.complete() && nanoTime.getAsLong() - beganNs >= STALL.toNanos();
    Reading result = reading.after(earlier);
    now.put(name, result);
    return result;
  }

  Map<String, Reading> all() {
    return now;
  }
}
