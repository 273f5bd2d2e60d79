package org.quorate.ha.takeover;

import java.io.IOException;

/** The host's service units; every method blocks until it is done, and throws on failure. */
public interface Units {
  boolean isActive(String unit) throws IOException, InterruptedException;

  /** Whether the unit is kept from starting. */
  boolean isMasked(String unit) throws IOException, InterruptedException;

  void stop(String unit) throws IOException, InterruptedException;

  void start(String unit) throws IOException, InterruptedException;

  /** Keeps the unit from starting, also at boot and when its package is upgraded. */
  void mask(String unit) throws IOException, InterruptedException;

  void unmask(String unit) throws IOException, InterruptedException;
}
