package org.quorate.ha.status;

import java.util.Locale;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** State of a node's local resource manager; {@link org.quorate.ha.lrm.Lrm} has the transitions. */
public enum LrmState {
  WAIT_FOR_AGENT_LOCK,
  ACTIVE,
  MAINTENANCE,
  LOST_AGENT_LOCK;

  /** The value in the HA files. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Parses the value in the HA files.
   *
   * @throws InvalidInput for an unknown value
   */
  public static LrmState parse(String text) {
    for (LrmState value : values()) {
      if (value.text().equals(text)) {
        return value;
      }
    }
    throw new InvalidInput(
        Message.of(
            "ha.invalid-lrm-state",
            "'{value}' is not a state of the local resource manager",
            Quoted.of(text)));
  }
}
