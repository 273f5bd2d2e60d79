package org.quorate.ha.status;

import java.util.Locale;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** The master's view of a node's state. A node without an entry counts as unknown. */
public enum NodeState {
  ONLINE,
  MAINTENANCE,
  UNKNOWN,
  FENCE,
  GONE;

  /** Whether such a node takes part in the cluster's work. */
  public boolean isOperational() {
    return switch (this) {
      case ONLINE, MAINTENANCE -> true;
      case UNKNOWN, FENCE, GONE -> false;
    };
  }

  /** The value in the HA files. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Parses the value in the HA files.
   *
   * @throws InvalidInput for an unknown value
   */
  public static NodeState parse(String text) {
    for (NodeState value : values()) {
      if (value.text().equals(text)) {
        return value;
      }
    }
    throw new InvalidInput(
        Message.of(
            "ha.invalid-node-state",
            "'{value}' is not a node state of the HA manager",
            Quoted.of(text)));
  }
}
