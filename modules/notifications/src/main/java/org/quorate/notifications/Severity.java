package org.quorate.notifications;

import java.util.Locale;
import java.util.stream.Stream;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** The severity of a notification, as matchers name it. */
public enum Severity {
  INFO(6),
  NOTICE(5),
  WARNING(4),
  ERROR(3),
  UNKNOWN(5);

  private final int syslogPriority;

  Severity(int syslogPriority) {
    this.syslogPriority = syslogPriority;
  }

  public int syslogPriority() {
    return syslogPriority;
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Parses a severity in any letter case.
   *
   * @throws InvalidInput if there is no such severity
   */
  public static Severity parse(String text) {
    return Stream.of(values())
        .filter(severity -> severity.word().equalsIgnoreCase(text.strip()))
        .findFirst()
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "notification.invalid-severity",
                    "'{value}' is not a severity: use info, notice, warning, error or unknown",
                    Quoted.of(text))));
  }
}
