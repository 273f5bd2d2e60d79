package org.quorate.api.rest;

import io.helidon.common.tls.Tls;
import io.helidon.webserver.WebServerConfig;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.security.SecureRandom;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Makes Helidon serve TLS on the JDK's {@link SSLSocket}, with optional client certificates.
 *
 * <p>The default transport of Helidon 4.5.0 (NIO) does a reverse DNS lookup for every connection
 * and reports the result as the client's host. The API must answer while DNS is down, and it logs
 * and limits logins by address. Helidon's socket transport does no lookup, but it ignores the
 * setting for client certificates and leaves the TCP socket open after TLS is closed. The socket
 * factory here corrects both.
 */
public final class ServerTls {
  private ServerTls() {}

  /** Sets the transport and the TLS context of {@code server}, and returns it. */
  public static WebServerConfig.Builder configure(
      WebServerConfig.Builder server, SSLContext context) {
    return configure(server, context, new ClientConnections());
  }

  static WebServerConfig.Builder configure(
      WebServerConfig.Builder server, SSLContext context, ClientConnections connections) {
    SSLContext corrected =
        new SSLContext(
            new Context(context, connections), context.getProvider(), context.getProtocol()) {};
    return server.useNio(false).tls(Tls.builder().sslContext(corrected).build());
  }

  /** An initialized context with another socket factory. */
  private static final class Context extends SSLContextSpi {
    private final SSLContext delegate;
    private final ClientConnections connections;

    Context(SSLContext delegate, ClientConnections connections) {
      this.connections = connections;
      this.delegate = delegate;
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
      return new AcceptedSockets(delegate.getSocketFactory(), connections);
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
      throw new UnsupportedOperationException("the TLS context is already initialized");
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
      return delegate.getServerSocketFactory();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
      return delegate.createSSLEngine();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
      return delegate.createSSLEngine(host, port);
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
      return delegate.getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
      return delegate.getClientSessionContext();
    }
  }

  /** Layers TLS over accepted connections; it makes no client sockets. */
  private static final class AcceptedSockets extends SSLSocketFactory {
    private final SSLSocketFactory delegate;
    private final ClientConnections connections;

    AcceptedSockets(SSLSocketFactory delegate, ClientConnections connections) {
      this.connections = connections;
      this.delegate = delegate;
    }

    @Override
    public Socket createSocket(Socket accepted, @Nullable InputStream consumed, boolean autoClose)
        throws IOException {
      SSLSocket socket =
          (SSLSocket) delegate.createSocket(accepted, consumed, /* autoClose= */ true);
      socket.setWantClientAuth(true);
      if (!connections.admit(accepted, socket)) {
        // Helidon then ends the connection like any other that its client has closed.
        accepted.shutdownInput();
      }
      return socket;
    }

    @Override
    public Socket createSocket(Socket socket, String host, int port, boolean autoClose) {
      throw serverOnly();
    }

    @Override
    public Socket createSocket(String host, int port) {
      throw serverOnly();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) {
      throw serverOnly();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
      throw serverOnly();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
      throw serverOnly();
    }

    @Override
    public String[] getDefaultCipherSuites() {
      return delegate.getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
      return delegate.getSupportedCipherSuites();
    }

    private static UnsupportedOperationException serverOnly() {
      return new UnsupportedOperationException(
          "the server's TLS context cannot create client sockets");
    }
  }
}
