package org.quorate.ha.status;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * The master's view of a service's state; {@link org.quorate.ha.crm.ServiceTable} has the
 * transitions.
 */
public enum ServiceState {
  REQUEST_START,
  REQUEST_START_BALANCE,
  STARTED,
  REQUEST_STOP,
  STOPPED,
  MIGRATE,
  RELOCATE,
  FENCE,
  RECOVERY,
  FREEZE,
  ERROR;

  private static final Map<String, ServiceState> BY_TEXT =
      Arrays.stream(values()).collect(Collectors.toMap(ServiceState::text, Function.identity()));

  private final String text = name().toLowerCase(Locale.ROOT);

  /** The value in the HA files. */
  public String text() {
    return text;
  }

  /**
   * Whether the state is transient and drops commands received during it; disarming waits for it
   * too.
   */
  public boolean isUnderWay() {
    return switch (this) {
      case FENCE, RECOVERY, MIGRATE, RELOCATE -> true;
      case REQUEST_START, REQUEST_START_BALANCE, STARTED, REQUEST_STOP, STOPPED, FREEZE, ERROR ->
          false;
    };
  }

  /**
   * Parses the value in the HA files.
   *
   * @throws InvalidInput for an unknown value
   */
  public static ServiceState parse(String text) {
    ServiceState state = BY_TEXT.get(text);
    if (state == null) {
      throw new InvalidInput(
          Message.of(
              "ha.invalid-service-state",
              "'{value}' is not a service state of the HA manager",
              Quoted.of(text)));
    }
    return state;
  }
}
