package org.quorate.api;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.firewall.lockout.ClientConnection;
import org.quorate.model.Secret;
import org.quorate.model.UserId;

/**
 * The caller and its credentials.
 *
 * @param user null if nobody is logged in
 * @param address where the request came from, for logs
 * @param ticket the user's ticket, passed on when the request is forwarded
 * @param csrf the token that came with the ticket
 * @param forwarded another node sent the request here, so it must be answered here
 * @param fromNode the request came with a certificate of a node of this cluster
 * @param connection by which the request reached this node: HTTPS, or the SSH session of a command
 */
public record Caller(
    @Nullable UserId user,
    String address,
    @Nullable Secret ticket,
    @Nullable Secret csrf,
    boolean forwarded,
    boolean fromNode,
    Optional<ClientConnection> connection) {
  /** root on this machine: the commands, the HA daemon. */
  public static final Caller LOCAL_ROOT = new Caller(UserId.ROOT, "127.0.0.1", null, null, false);

  /** A user whose request was not forwarded by another node. */
  public Caller(
      @Nullable UserId user,
      String address,
      @Nullable Secret ticket,
      @Nullable Secret csrf,
      boolean forwarded) {
    this(user, address, ticket, csrf, forwarded, false);
  }

  /** A caller whose connection is not known. */
  public Caller(
      @Nullable UserId user,
      String address,
      @Nullable Secret ticket,
      @Nullable Secret csrf,
      boolean forwarded,
      boolean fromNode) {
    this(user, address, ticket, csrf, forwarded, fromNode, Optional.empty());
  }

  public Caller over(Optional<ClientConnection> used) {
    return new Caller(user, address, ticket, csrf, forwarded, fromNode, used);
  }

  public static Caller nobody(String address) {
    return new Caller(null, address, null, null, false);
  }
}
