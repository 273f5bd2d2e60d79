package org.quorate.api.rest;

import java.net.Socket;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Limits the open connections per client, so that an unauthenticated one cannot exhaust them. */
final class ClientConnections {
  /** Half of the server's limit: a reverse proxy or another node serves many users. */
  static final int MAX_PER_CLIENT = RestServer.MAX_CONNECTIONS / 2;

  /**
   * @param tls the layer above the socket
   */
  record Admitted(Socket socket, Socket tls, String client) {}

  private final ClientNetworks networks = new ClientNetworks();

  /** Closed ones are dropped at the next admission. */
  private final List<Admitted> open = new ArrayList<>();

  /** Counts an accepted socket; false if its client is at the limit. */
  synchronized boolean admit(Socket accepted, Socket tls) {
    open.removeIf(one -> one.socket().isClosed());
    String client = networks.client(accepted.getInetAddress());
    if (open.stream().filter(one -> one.client().equals(client)).count() >= MAX_PER_CLIENT) {
      return false;
    }
    open.add(new Admitted(accepted, tls, client));
    return true;
  }

  /** The open connection between these addresses. */
  synchronized Optional<Admitted> find(SocketAddress client, SocketAddress server) {
    return open.stream()
        .filter(one -> !one.socket().isClosed())
        .filter(one -> client.equals(one.socket().getRemoteSocketAddress()))
        .filter(one -> server.equals(one.socket().getLocalSocketAddress()))
        .findFirst();
  }
}
