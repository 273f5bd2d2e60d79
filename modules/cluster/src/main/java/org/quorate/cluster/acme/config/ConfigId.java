package org.quorate.cluster.acme.config;

import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** The names of accounts, plugins and hooks, which are also file names. */
public final class ConfigId {
  public static final String PATTERN = "[A-Za-z0-9][A-Za-z0-9_-]{0,63}";

  private ConfigId() {}

  /** Returns the name, or throws {@link InvalidInput}. */
  public static String checked(String name) {
    if (!name.matches(PATTERN)) {
      throw new InvalidInput(
          Message.of(
              "acme.invalid-name",
              "'{name}' is not a valid name: use up to 64 letters, digits, '_' and '-'",
              Quoted.of(name)));
    }
    return name;
  }
}
