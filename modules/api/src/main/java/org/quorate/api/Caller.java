package org.quorate.api;

import org.jspecify.annotations.Nullable;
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
 */
public record Caller(
    @Nullable UserId user,
    String address,
    @Nullable Secret ticket,
    @Nullable Secret csrf,
    boolean forwarded,
    boolean fromNode) {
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

  public static Caller nobody(String address) {
    return new Caller(null, address, null, null, false);
  }
}
