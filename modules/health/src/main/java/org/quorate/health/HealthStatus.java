package org.quorate.health;

import java.util.Locale;

/** The verdict of a check, in ascending order of urgency. */
public enum HealthStatus {
  OK(0),
  /** Nothing was found, but something was never tested. Only a check has it, not the cluster. */
  UNTESTED(0),
  /** It could not be checked, or not on every node. */
  UNKNOWN(3),
  WARNING(1),
  CRITICAL(2);

  private final int exitCode;

  HealthStatus(int exitCode) {
    this.exitCode = exitCode;
  }

  /** By the Monitoring Plugins Development Guidelines. */
  public int exitCode() {
    return exitCode;
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public HealthStatus worse(HealthStatus other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
