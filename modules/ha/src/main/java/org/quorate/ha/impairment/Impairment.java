package org.quorate.ha.impairment;

import java.util.Locale;

/**
 * A facility that a node does not provide, or has not provided for long enough.
 *
 * @param seconds since the fault began; while recovering, since it ended
 * @param detail the evidence, such as {@code no carrier on eno1}; may be empty
 */
public record Impairment(Facility facility, Stage stage, long seconds, String detail) {
  /** See {@link ImpairmentWatch} for the transitions. */
  public enum Stage {
    /** Within its grace period: the node gets no new guests. */
    SUSPECTED,
    /** Guests may leave. */
    CONFIRMED,
    /** The fault has ended, but guests do not return yet. */
    RECOVERING;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public ImpairmentKind kind() {
    return facility.kind();
  }

  /** Whether the fault lasts. */
  public boolean isActive() {
    return stage != Stage.RECOVERING;
  }

  /** A phrase whose subject is the node, with the duration and the evidence. */
  public String phrase() {
    if (!isActive()) {
      return "%s until %d s ago".formatted(pastFault(), seconds);
    }
    String duration = kind().concernsAllGuests() ? "" : " (for " + seconds + " s)";
    return fault() + duration + (detail.isEmpty() ? "" : ": " + detail);
  }

  /** A phrase whose subject is the node, and that stays the same while the fault lasts. */
  public String fault() {
    return switch (kind()) {
      case STORAGE -> "cannot reach storage '" + facility.name() + "'";
      case UPLINK -> "has no uplink on bridge '" + facility.name() + "'";
      case HARDWARE -> "has failing hardware (" + facility.name() + ")";
      case QUARANTINE -> "is quarantined";
      case PRESSURE -> "is under " + facility.name() + " pressure";
    };
  }

  private String pastFault() {
    return switch (kind()) {
      case STORAGE -> "could not reach storage '" + facility.name() + "'";
      case UPLINK -> "had no uplink on bridge '" + facility.name() + "'";
      case HARDWARE -> "had failing hardware (" + facility.name() + ")";
      case QUARANTINE -> "was quarantined";
      case PRESSURE -> "was under " + facility.name() + " pressure";
    };
  }
}
