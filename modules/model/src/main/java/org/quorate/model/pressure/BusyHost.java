package org.quorate.model.pressure;

import java.nio.file.Path;
import java.time.Duration;

/** A host that is short of processor time makes an operation slow, but must not make it fail. */
public final class BusyHost {
  /** What a timeout is extended by, at most. */
  public static final Duration ALLOWANCE = Duration.ofSeconds(60);

  /** From this share of time in which tasks wait for a processor, a host is busy. */
  private static final double BUSY_PERCENT = 50;

  private BusyHost() {}

  /** The timeout for a program that starts now. */
  public static Duration limit(Duration usual) {
    return limit(usual, Pressure.ofHost(Path.of("/proc")));
  }

  static Duration limit(Duration usual, Pressure pressure) {
    return pressure.percentages().getOrDefault("pressurecpusome", 0.0) >= BUSY_PERCENT
        ? usual.plus(ALLOWANCE)
        : usual;
  }
}
