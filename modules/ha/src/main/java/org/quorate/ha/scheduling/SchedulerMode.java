package org.quorate.ha.scheduling;

import java.util.Locale;
import java.util.Optional;

/** How a node's load is measured. */
public enum SchedulerMode {
  /** The number of services. */
  BASIC,
  /** The configured maximum demand of its services. */
  STATIC,
  /** The measured usage. */
  DYNAMIC;

  /** The value in {@code datacenter.cfg}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Parses the value; empty for an unknown one, for which the manager uses {@link #BASIC}. */
  public static Optional<SchedulerMode> parse(String text) {
    return switch (text) {
      case "basic" -> Optional.of(BASIC);
      case "static" -> Optional.of(STATIC);
      case "dynamic" -> Optional.of(DYNAMIC);
      default -> Optional.empty();
    };
  }
}
