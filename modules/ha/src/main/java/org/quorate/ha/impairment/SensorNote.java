package org.quorate.ha.impairment;

import org.quorate.model.Message;

/** A remark for the administrator in a node's report. It moves no guest. */
public record SensorNote(Kind kind, String text) {
  /** What the text says. */
  public enum Kind {
    /** What is not monitored, why, and the remedy. */
    UNMONITORED,
    /** A part that should be replaced, but does not endanger guests yet. */
    WORN_OUT,
    /** Why guests that cannot be stopped are still on the node. */
    BLOCKED_GUESTS
  }

  public static SensorNote unmonitored(String text) {
    return new SensorNote(Kind.UNMONITORED, text);
  }

  public static SensorNote wornOut(String part) {
    return new SensorNote(Kind.WORN_OUT, part);
  }

  public static SensorNote blockedGuests(String why) {
    return new SensorNote(Kind.BLOCKED_GUESTS, why);
  }

  /** For a list of notes of all kinds. */
  public Message line() {
    return switch (kind) {
      case WORN_OUT ->
          Message.of("impairment.worn-out", "worn out: {part}", SensorTexts.parse(text));
      case BLOCKED_GUESTS -> ResetTexts.parse(text);
      case UNMONITORED -> SensorTexts.parse(text);
    };
  }
}
