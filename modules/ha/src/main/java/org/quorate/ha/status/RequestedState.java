package org.quorate.ha.status;

import java.util.Locale;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** The state that the administrator requests for a service (resources.cfg). */
public enum RequestedState {
  STARTED,
  STOPPED,
  DISABLED,
  IGNORED;

  /** The value in the HA files. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Parses the value in the HA files.
   *
   * @throws InvalidInput for an unknown value
   */
  public static RequestedState parse(String text) {
    if (text.equals("enabled")) {
      return STARTED; // Proxmox VE's older name for it
    }
    for (RequestedState value : values()) {
      if (value.text().equals(text)) {
        return value;
      }
    }
    throw new InvalidInput(
        Message.of(
            "ha.invalid-requested-state",
            "'{value}' is not a requested state; use started, stopped, disabled or ignored",
            Quoted.of(text)));
  }
}
