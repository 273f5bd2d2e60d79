package org.quorate.api.rest;

import io.helidon.common.concurrency.limits.Limit;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.HttpPrologue;
import io.helidon.http.WritableHeaders;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.http1.spi.Http1Upgrader;
import io.helidon.webserver.spi.ServerConnection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Dispatcher;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.api.remote.link.FramedTunnel;
import org.quorate.api.remote.link.TunnelOpener;
import org.quorate.api.remote.link.TunnelRequest;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Upgrades another cluster's request for a tunnel. As with {@link ConsoleUpgrade}, the method
 * checks permission and ticket, and a refused request continues as an ordinary one.
 */
final class TunnelUpgrade implements Http1Upgrader {
  private static final Logger LOG = LoggerFactory.getLogger(TunnelUpgrade.class);
  private static final HeaderName PARAMETERS = HeaderNames.create(TunnelRequest.PARAMETERS);
  private static final Pattern PATH = Pattern.compile("/nodes/([^/]+)" + TunnelRequest.METHOD);
  private static final String ANSWER =
      "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: "
          + TunnelRequest.PROTOCOL
          + "\r\n\r\n";

  /** How long a tunnel outlives the revocation of its token. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

  private final Dispatcher dispatcher;
  private final RequestAuthenticator identification;
  private final ClientConnections connections;
  private final TunnelOpener opener;

  TunnelUpgrade(
      Dispatcher dispatcher,
      RequestAuthenticator identification,
      ClientConnections connections,
      TunnelOpener opener) {
    this.dispatcher = dispatcher;
    this.identification = identification;
    this.connections = connections;
    this.opener = opener;
  }

  @Override
  public String supportedProtocol() {
    return TunnelRequest.PROTOCOL;
  }

  @Override
  public @Nullable ServerConnection upgrade(
      ConnectionContext context, HttpPrologue prologue, WritableHeaders<?> headers) {
    // Anyone can send an upgrade, and its refusal is not delayed: that must not fill the journal.
    Level level = Level.DEBUG;
    try {
      Matcher path = PATH.matcher(ApiPath.of(prologue.uriPath().rawPath()).method());
      Optional<ClientConnections.Admitted> sockets =
          connections.find(context.remotePeer().address(), context.localPeer().address());
      if (!path.matches() || sockets.isEmpty()) {
        return null;
      }
      RequestAuthenticator.Evidence evidence = RestHandler.evidence(headers, context.remotePeer());
      Request request =
          new Request(
              Verb.GET,
              path.group(),
              RequestParameters.merge(headers.first(PARAMETERS).orElse(""), null, new byte[0]),
              identification.caller(Verb.GET, false, evidence));
      level = Level.INFO;
      var unused = dispatcher.answer(request);
      return new Upgraded(
          sockets.get(),
          opener.open(new NodeName(path.group(1)), request),
          () -> isRevoked(request, evidence));
    } catch (ApiException | Refused | InvalidInput | IOException refused) {
      LOG.atLevel(level).log("cannot open a tunnel: {}", ErrorText.describe(refused));
      return null;
    }
  }

  /** A tunnel outlives a restart of the cluster file system. */
  private boolean isRevoked(Request request, RequestAuthenticator.Evidence evidence) {
    try {
      var unused = identification.caller(Verb.GET, false, evidence);
      dispatcher.requireAdmitted(request);
      return false;
    } catch (ApiException | Refused failed) {
      ApiException error =
          failed instanceof Refused refused ? ApiException.of(refused) : (ApiException) failed;
      return error.status() == 401 || error.status() == 403;
    }
  }

  /** Uses the sockets directly: the client sends nothing until it has the answer. */
  private record Upgraded(
      ClientConnections.Admitted sockets, TunnelOpener.Backend backend, BooleanSupplier revoked)
      implements ServerConnection {
    @Override
    public void handle(Limit limit) throws InterruptedException {
      try (backend) {
        sockets.tls().getOutputStream().write(ANSWER.getBytes(StandardCharsets.US_ASCII));
        FramedTunnel tunnel = FramedTunnel.over(sockets.socket(), sockets.tls());
        Thread server = Thread.ofPlatform().daemon().name("tunnel").start(() -> serve(tunnel));
        try {
          while (!tunnel.awaitDisconnection(CHECK_INTERVAL)) {
            if (revoked.getAsBoolean()) {
              tunnel.abort(
                  Message.of("remote.tunnel-revoked", "the other cluster's token was revoked"));
            }
          }
        } finally {
          close(true);
        }
        server.join();
      } catch (IOException gone) {
        LOG.debug("tunnel closed: {}", ErrorText.describe(gone));
      }
    }

    private void serve(FramedTunnel tunnel) {
      try (tunnel) {
        backend.serve(tunnel);
      } catch (IOException | InterruptedException | Refused | InvalidInput failed) {
        LOG.info("tunnel from {} ended: {}", sockets.client(), ErrorText.describe(failed));
      }
    }

    /** Heartbeats detect a dead peer. */
    @Override
    public Duration idleTime() {
      return Duration.ZERO;
    }

    @Override
    public void close(boolean interrupt) {
      try {
        sockets.socket().close();
      } catch (IOException closed) {
        LOG.debug("tunnel closed: {}", ErrorText.describe(closed));
      }
    }
  }
}
