package org.quorate.remote.plan;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** The name of a recovery plan, which is the same in both clusters. */
public record PlanName(@JsonValue String value) {
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public PlanName {
    if (!isValid(value)) {
      throw new InvalidInput(
          Message.of(
              "recovery.invalid-name",
              "'{value}' is not a valid name for a recovery plan: use a letter, then up to 39 letters, digits, '-' or '_'",
              Quoted.of(value)));
    }
  }

  static boolean isValid(String value) {
    return value.matches("[A-Za-z][A-Za-z0-9_-]{0,39}");
  }

  @Override
  public String toString() {
    return value;
  }
}
