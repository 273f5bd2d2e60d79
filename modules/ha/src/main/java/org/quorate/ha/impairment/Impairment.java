package org.quorate.ha.impairment;

import java.util.Locale;
import org.quorate.model.Message;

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
  public Message phrase() {
    if (!isActive()) {
      return Message.of("fault.ended", "{fault} until {seconds} s ago", pastFault(), seconds);
    }
    Message fault =
        kind().concernsAllGuests()
            ? faultMessage()
            : Message.of("fault.lasting", "{fault} (for {seconds} s)", faultMessage(), seconds);
    return fault.then(": ", SensorTexts.parse(detail));
  }

  /** A phrase whose subject is the node, and that stays the same while the fault lasts. */
  public String fault() {
    return faultMessage().text();
  }

  public Message faultMessage() {
    return switch (kind()) {
      case STORAGE -> FaultTexts.STORAGE.message(facility.name());
      case UPLINK -> FaultTexts.UPLINK.message(facility.name());
      case HARDWARE -> FaultTexts.HARDWARE.message(facility.name());
      case QUARANTINE -> FaultTexts.QUARANTINE.message();
      case PRESSURE -> FaultTexts.PRESSURE.message(facility.name());
    };
  }

  private Message pastFault() {
    return switch (kind()) {
      case STORAGE ->
          Message.of("fault.past-storage", "could not reach storage '{storage}'", facility.name());
      case UPLINK ->
          Message.of("fault.past-uplink", "had no uplink on bridge '{bridge}'", facility.name());
      case HARDWARE ->
          Message.of(
              "fault.past-hardware",
              "had failing hardware ({part})",
              SensorTexts.parse(facility.name()));
      case QUARANTINE -> Message.of("fault.past-quarantine", "was quarantined");
      case PRESSURE ->
          Message.of("fault.past-pressure", "was under {resource} pressure", facility.name());
    };
  }
}
