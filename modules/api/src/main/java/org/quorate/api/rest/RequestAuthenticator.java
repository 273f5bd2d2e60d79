package org.quorate.api.rest;

import java.security.cert.Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.quorate.access.session.Sessions;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Verb;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.UserId;

/** Authenticates the sender of a request. */
final class RequestAuthenticator {
  /**
   * A request's credentials.
   *
   * @param certificates those that the client presented in the handshake
   * @param userHeader the user on whose behalf another node calls
   * @param forwarded the loop guard is set
   */
  record Evidence(
      List<String> cookies,
      Optional<String> authorization,
      Optional<String> csrf,
      Certificate[] certificates,
      Optional<String> userHeader,
      boolean forwarded,
      Optional<String> clientAddress,
      String peerAddress) {
    /** Without the credentials. */
    @Override
    public String toString() {
      return "request from " + peerAddress;
    }
  }

  private final Sessions sessions;
  private final Predicate<Certificate[]> nodes;

  /**
   * @param nodes whether certificates are those of a node of this cluster
   */
  RequestAuthenticator(Sessions sessions, Predicate<Certificate[]> nodes) {
    this.sessions = sessions;
    this.nodes = nodes;
  }

  /**
   * The caller; a method that is open needs no login.
   *
   * @throws ApiException status 401
   * @throws Refused when the ticket or token is not valid
   */
  Caller caller(Verb verb, boolean open, Evidence evidence) {
    // The user header is trusted only from another node; anyone can write headers.
    boolean trusted = nodes.test(evidence.certificates());
    String address =
        trusted ? evidence.clientAddress().orElse(evidence.peerAddress()) : evidence.peerAddress();
    if (open) {
      return new Caller(null, address, null, null, evidence.forwarded());
    }
    if (trusted && evidence.userHeader().isPresent()) {
      UserId user = named(evidence.userHeader().get());
      // Commands on a host and calls between nodes have no ticket, and work while root is disabled.
      if (Credentials.ticket(evidence.cookies(), evidence.authorization()).isPresent()) {
        sessions.requireActive(user);
      }
      return new Caller(user, address, null, null, evidence.forwarded(), true);
    }

    Optional<String> token = Credentials.apiToken(evidence.authorization());
    if (token.isPresent()) {
      // No browser sends this header automatically, so another site cannot abuse it.
      return new Caller(sessions.token(token.get()), address, null, null, evidence.forwarded());
    }
    String ticket =
        Credentials.ticket(evidence.cookies(), evidence.authorization())
            .orElseThrow(
                () -> new ApiException(401, Message.of("access.ticket-missing", "No ticket")));
    UserId user = sessions.user(ticket);
    if (verb == Verb.GET) {
      return new Caller(user, address, Secret.of(ticket), null, evidence.forwarded());
    }
    String csrf = evidence.csrf().orElse("");
    sessions.requireCsrf(user, csrf);
    return new Caller(user, address, Secret.of(ticket), Secret.of(csrf), evidence.forwarded());
  }

  /** Whether a caller who was identified earlier has since been disabled, removed or expired. */
  boolean isLockedOut(Caller caller) {
    UserId user = caller.user();
    try {
      if (user != null) {
        sessions.requireActive(user);
      }
      return false;
    } catch (Refused refused) {
      // An open console outlives a restart of the cluster file system.
      return refused.reason() == Refused.Reason.UNAUTHENTICATED;
    }
  }

  private static UserId named(String text) {
    try {
      return UserId.parseHeaderText(text);
    } catch (InvalidInput malformed) {
      throw new ApiException(
          401, Message.of("access.authentication-failed", "Authentication failed!"));
    }
  }
}
