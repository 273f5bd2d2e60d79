package org.quorate.api.rest;

import io.helidon.common.socket.SocketOptions;
import io.helidon.http.DirectHandler;
import io.helidon.http.ServerResponseHeaders;
import io.helidon.http.Status;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.http.DirectHandlers;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http1.Http1Config;
import io.helidon.webserver.http1.Http1ConnectionSelector;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.quorate.access.session.Sessions;
import org.quorate.api.Dispatcher;
import org.quorate.api.console.ConsoleOpener;
import org.quorate.api.remote.link.TunnelOpener;
import org.quorate.cluster.pki.NodeTls;
import org.quorate.model.io.ErrorText;

/**
 * The HTTPS server: the API below {@code /api2/}, the console at {@code /}, the manual at {@code
 * /docs}.
 */
public final class RestServer implements AutoCloseable {
  /** The limits of Proxmox VE's server; its clients never come near. */
  static final int MAX_HEADERS = 64;

  static final int MAX_HEADER_BYTES = 8 * 1024;
  static final int MAX_REQUEST_LINE_BYTES = 4 * 1024;
  static final int MAX_BODY_BYTES = 512 * 1024;

  /** Without a login. The largest, a WebAuthn login, has 20 KiB before percent-encoding. */
  static final int MAX_OPEN_BODY_BYTES = 64 * 1024;

  /** How much of a body that is too large is read, so that the client sees the refusal. */
  static final int MAX_DISCARDED_BYTES = 16 * 1024 * 1024;

  /** Enough for every browser and tool of a large site; beyond, new ones wait in the backlog. */
  static final int MAX_CONNECTIONS = 1000;

  /** Otherwise the end of a long response waits for the client's delayed ACK, which takes 40 ms. */
  private static final SocketOptions AT_ONCE = SocketOptions.builder().tcpNoDelay(true).build();

  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);

  private final WebServer server;

  /**
   * Settings of one server.
   *
   * @param port 0 for any free one
   * @param refusalDelay how long after its request a 401 is sent
   */
  public record Listen(InetAddress address, int port, Duration refusalDelay) {
    public static final int PORT = 8006;
    public static final Duration REFUSAL_DELAY = Duration.ofSeconds(3);
  }

  private RestServer(WebServer server) {
    this.server = server;
  }

  /**
   * Starts listening.
   *
   * @param consoles opens what a request for a console names
   * @param tls knows this node's certificate and those of the others
   * @throws IOException one sentence, when the port is in use
   */
  public static RestServer start(
      Listen listen, NodeTls tls, Dispatcher dispatcher, Sessions sessions, ConsoleOpener consoles)
      throws IOException {
    return start(listen, tls, dispatcher, sessions, consoles, TunnelOpener.NONE);
  }

  /** A server that also accepts tunnels from other clusters. */
  public static RestServer start(
      Listen listen,
      NodeTls tls,
      Dispatcher dispatcher,
      Sessions sessions,
      ConsoleOpener consoles,
      TunnelOpener tunnels)
      throws IOException {
    ClientConnections connections = new ClientConnections();
    requireFree(listen);
    RequestAuthenticator identification = new RequestAuthenticator(sessions, tls::isNode);
    RestHandler handler = new RestHandler(dispatcher, identification, listen.refusalDelay());
    WebConsoleFiles console = new WebConsoleFiles();
    ManualFiles manual = ManualFiles.installed();
    WebServer server =
        ServerTls.configure(WebServer.builder(), tls.serving(), connections)
            .address(listen.address())
            .port(listen.port())
            .maxTcpConnections(MAX_CONNECTIONS)
            .idleConnectionTimeout(IDLE_TIMEOUT)
            .shutdownHook(false)
            .connectionOptions(AT_ONCE)
            .shutdownGracePeriod(Duration.ofMillis(300))
            .directHandlers(
                DirectHandlers.builder()
                    .addHandler(DirectHandler.EventType.BAD_REQUEST, RestServer::unparsed)
                    .build())
            .protocolsDiscoverServices(false)
            .addConnectionSelector(
                Http1ConnectionSelector.builder()
                    .config(
                        Http1Config.builder()
                            .maxHeadersSize(MAX_HEADER_BYTES)
                            .maxPrologueLength(MAX_REQUEST_LINE_BYTES)
                            .build())
                    .addUpgrader(new ConsoleUpgrade(dispatcher, identification, consoles))
                    .addUpgrader(
                        new TunnelUpgrade(dispatcher, identification, connections, tunnels))
                    .build())
            .routing((HttpRouting.Builder routing) ->
                routing
                    .get("/", console)
                    .get(WebConsoleFiles.BASE + "*", console)
                    .get(ManualFiles.BASE, manual)
                    .get(ManualFiles.BASE + "/*", manual)
                    .any(handler))
            .build();
    server.start();
    if (!server.isRunning()) {
      throw new IOException("cannot listen on port " + listen.port() + ": see the log");
    }
    return new RestServer(server);
  }

  /** Helidon does not say which limit a request has exceeded, so all are named. */
  private static DirectHandler.TransportResponse unparsed(
      DirectHandler.TransportRequest request,
      DirectHandler.EventType event,
      Status status,
      ServerResponseHeaders headers,
      @Nullable String message) {
    String reason =
        "The request is malformed, or exceeds the limit of %d KiB for its header or of %d KiB for its first line"
            .formatted(MAX_HEADER_BYTES / 1024, MAX_REQUEST_LINE_BYTES / 1024);
    return DirectHandler.TransportResponse.builder()
        .status(Status.create(status.code(), reason))
        .headers(headers)
        .entity(reason + "\n")
        .build();
  }

  /** Helidon only logs why it could not bind; this finds out before. */
  private static void requireFree(Listen listen) throws IOException {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(listen.address(), listen.port()));
    } catch (BindException inUse) {
      throw new IOException(
          "cannot listen on port "
              + listen.port()
              + " ("
              + ErrorText.describe(inUse)
              + "): stop the program that uses it, see 'ss -ltnp'",
          inUse);
    }
  }

  public int port() {
    return server.port();
  }

  @Override
  public void close() {
    server.stop();
  }
}
