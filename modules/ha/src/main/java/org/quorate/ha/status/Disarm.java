package org.quorate.ha.status;

import java.util.Locale;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * A request to release the HA watchdogs, for cluster maintenance that would look like failures
 * ({@code ha-manager crm-command disarm-ha}).
 */
public record Disarm(Mode mode, Phase phase) {

  /** How services are handled while HA is disarmed. */
  public enum Mode {
    /** Services keep their state; they are not started, stopped or migrated. */
    FREEZE,
    /** HA ignores the services; they may be migrated manually. */
    IGNORE;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Parses the value in the HA files.
     *
     * @throws InvalidInput for an unknown value
     */
    public static Mode parse(String text) {
      return switch (text) {
        case "freeze" -> FREEZE;
        case "ignore" -> IGNORE;
        default ->
            throw new InvalidInput(
                Message.of(
                    "ha.invalid-disarm-mode",
                    "'{value}' is not a disarm mode; use freeze or ignore",
                    Quoted.of(text)));
      };
    }
  }

  /** The progress of disarming. */
  public enum Phase {
    DISARMING,
    /** No node has an armed watchdog any more. */
    DISARMED;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public boolean complete() {
    return phase == Phase.DISARMED;
  }

  public Disarm completed() {
    return new Disarm(mode, Phase.DISARMED);
  }
}
