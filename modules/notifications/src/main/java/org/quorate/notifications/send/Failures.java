package org.quorate.notifications.send;

import java.util.Objects;

/** Describes the failures of the mail and HTTP libraries in one line. */
final class Failures {
  private static final int REASON_MAX = 200;

  private Failures() {}

  /** The innermost cause, which names what went wrong on the connection. */
  static String reason(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause instanceof java.net.UnknownHostException) {
      return "cannot resolve the host name";
    }
    if (cause instanceof java.security.GeneralSecurityException) {
      return "the server's certificate is not trusted for this host name: add its CA with update-ca-certificates";
    }
    String text =
        Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName())
            .replaceAll("\\p{Cntrl}+", " ")
            .strip();
    return text.substring(0, Math.min(text.length(), REASON_MAX));
  }
}
