package org.quorate.notifications.config;

import jakarta.mail.internet.AddressException;
import jakarta.mail.internet.InternetAddress;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** Validates mail addresses, which also become arguments of {@code sendmail}. */
public final class MailAddress {
  private MailAddress() {}

  /**
   * Parses an address, or the name of a local user.
   *
   * @throws InvalidInput if it is neither
   */
  public static InternetAddress parse(String text) {
    // To sendmail, a leading '-' is an option, '|' a command and '/' a file.
    if (text.matches("[A-Za-z0-9_][A-Za-z0-9_.+=%#&'-]{0,63}(@[A-Za-z0-9.-]{1,253})?")) {
      try {
        return new InternetAddress(text, false);
      } catch (AddressException invalid) {
        throw invalid(text);
      }
    }
    throw invalid(text);
  }

  private static InvalidInput invalid(String text) {
    return new InvalidInput(
        Message.of(
            "notification.invalid-address",
            "'{value}' is not a valid email address",
            Quoted.of(text)));
  }
}
