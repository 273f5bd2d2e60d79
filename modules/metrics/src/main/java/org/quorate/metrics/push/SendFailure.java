package org.quorate.metrics.push;

import java.net.ConnectException;
import java.net.PortUnreachableException;
import java.nio.channels.UnresolvedAddressException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Says why metrics could not be sent. The JDK's network exceptions often have no message. */
final class SendFailure {
  private SendFailure() {}

  /** A clause, such as {@code nothing listens on its UDP port}. */
  static String reason(Exception failure) {
    List<Throwable> chain = new ArrayList<>();
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      chain.add(cause);
    }
    if (chain.stream().anyMatch(UnresolvedAddressException.class::isInstance)) {
      return "cannot resolve the server's name";
    }
    return chain.stream()
        .map(cause -> Objects.requireNonNullElse(cause.getMessage(), ""))
        .filter(message -> !message.isBlank())
        .findFirst()
        .orElseGet(
            () ->
                switch (failure) {
                  case PortUnreachableException _ -> "nothing listens on its UDP port";
                  case ConnectException _ ->
                      "the connection was refused, or the server is unreachable";
                  default -> chain.getLast().getClass().getSimpleName();
                });
  }
}
