package org.quorate.api.console;

import org.jspecify.annotations.Nullable;
import org.quorate.model.UserId;

/**
 * A ticket for a console's WebSocket, and the task that lasts while the console is open.
 *
 * @param cert the cluster's CA certificate, for a VM
 * @param password for VNC clients that ask for one
 */
public record ConsoleOffer(
    int port,
    String ticket,
    UserId user,
    String upid,
    @Nullable String cert,
    @Nullable String password) {
  public ConsoleOffer withCertificate(String pem) {
    return new ConsoleOffer(port, ticket, user, upid, pem, password);
  }

  /** VNC takes eight characters, here those after the ticket's prefix. */
  public ConsoleOffer withPassword() {
    return new ConsoleOffer(port, ticket, user, upid, cert, ticket.substring(7, 15));
  }

  /** Without the secrets. */
  @Override
  public String toString() {
    return "console on port " + port;
  }
}
