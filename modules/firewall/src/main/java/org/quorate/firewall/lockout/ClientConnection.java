package org.quorate.firewall.lockout;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The TCP connection over which a call reached this node. */
public record ClientConnection(InetSocketAddress client, InetSocketAddress server) {
  /** ssh(1): the client's address and port, then the server's. An address may have a zone. */
  private static final Pattern SSH =
      Pattern.compile("([^ %]+)(?:%\\S+)? ([0-9]{1,5}) ([^ %]+)(?:%\\S+)? ([0-9]{1,5})");

  /** Reads the variable {@code SSH_CONNECTION}; empty if it is malformed. */
  public static Optional<ClientConnection> ofSsh(String variable) {
    Matcher parts = SSH.matcher(variable);
    try {
      return parts.matches()
          ? Optional.of(new ClientConnection(end(parts, 1), end(parts, 3)))
          : Optional.empty();
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  private static InetSocketAddress end(Matcher parts, int group) {
    return new InetSocketAddress(
        InetAddress.ofLiteral(parts.group(group)), Integer.parseInt(parts.group(group + 1)));
  }
}
