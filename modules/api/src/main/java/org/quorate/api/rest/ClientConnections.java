package org.quorate.api.rest;

import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Limits the open connections per client, so that an unauthenticated one cannot exhaust them. */
final class ClientConnections {
  /** Half of the server's limit: a reverse proxy or another node serves many users. */
  static final int MAX_PER_CLIENT = RestServer.MAX_CONNECTIONS / 2;

  private record Admitted(Socket socket, String client) {}

  private final ClientNetworks networks = new ClientNetworks();

  /** Closed ones are dropped at the next admission. */
  private final List<Admitted> open = new ArrayList<>();

  /** Counts an accepted socket; false if its client is at the limit. */
  synchronized boolean admit(Socket accepted) {
    open.removeIf(one -> one.socket().isClosed());
    String client = networks.client(accepted.getInetAddress());
    if (open.stream().filter(one -> one.client().equals(client)).count() >= MAX_PER_CLIENT) {
      return false;
    }
    open.add(new Admitted(accepted, client));
    return true;
  }
}
