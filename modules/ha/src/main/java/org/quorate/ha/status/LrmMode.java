package org.quorate.ha.status;

import java.util.Locale;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** The mode of a local resource manager, which determines how the master handles its services. */
public enum LrmMode {
  ACTIVE,
  RESTART,
  SHUTDOWN,
  MAINTENANCE,
  DISARM;

  /** The value in the HA files. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Parses the value in the HA files.
   *
   * @throws InvalidInput for an unknown value
   */
  public static LrmMode parse(String text) {
    for (LrmMode value : values()) {
      if (value.text().equals(text)) {
        return value;
      }
    }
    throw new InvalidInput(
        Message.of(
            "ha.invalid-lrm-mode",
            "'{value}' is not a mode of the local resource manager",
            Quoted.of(text)));
  }
}
