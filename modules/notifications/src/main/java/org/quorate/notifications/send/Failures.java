package org.quorate.notifications.send;

import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLException;
import org.quorate.model.Message;
import org.quorate.model.Secret;
import org.quorate.model.io.ErrorText;

/** Keeps a target's secrets out of the description of its failure. */
final class Failures {
  private static final int REASON_MAX = 200;

  /** Masking a shorter secret would garble the message, and thereby reveal the secret. */
  private static final int MASKED_MIN = 4;

  private Failures() {}

  static String masked(String text, Collection<String> secrets) {
    String masked = text;
    for (String secret : secrets) {
      if (secret.length() >= MASKED_MIN) {
        masked = masked.replace(secret, Secret.MASK);
      }
    }
    return masked;
  }

  /** The innermost cause, which names what went wrong on the connection. */
  static Message reason(Throwable failure, String... secrets) {
    Throwable cause = ErrorText.innermost(failure);
    if (cause instanceof java.net.UnknownHostException) {
      return Message.of("notification.send.unresolved", "cannot resolve the host name");
    }
    if (cause instanceof java.security.GeneralSecurityException) {
      return Message.of(
          "notification.send.untrusted",
          "the server's certificate is not trusted for this host name: add its CA with update-ca-certificates");
    }
    String text =
        masked(ErrorText.describe(cause), List.of(secrets)).replaceAll("\\p{Cntrl}+", " ").strip();
    Message reason = Message.verbatim(text).shortened(REASON_MAX);
    return cause instanceof SSLException
        ? Message.of(
            "notification.send.tls",
            "TLS failed ({cause}): check that the encryption matches the server's port",
            reason)
        : reason;
  }
}
