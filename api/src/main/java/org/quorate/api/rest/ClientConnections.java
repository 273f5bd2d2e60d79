package org.quorate.api.rest;

import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Limits the open connections of one address, so that no client without a login takes them all. */
final class ClientConnections {
  /** Half of the server's: a reverse proxy or another node speaks for many users. */
  static final int MAX_PER_ADDRESS = RestServer.MAX_CONNECTIONS / 2;

  /** The admitted sockets; closed ones are dropped at the next admission. */
  private final List<Socket> open = new ArrayList<>();

  /** Counts an accepted socket; false if its address is at the limit. */
  synchronized boolean admit(Socket accepted) {
    open.removeIf(Socket::isClosed);
    InetAddress client = accepted.getInetAddress();
    if (open.stream().filter(one -> one.getInetAddress().equals(client)).count()
        >= MAX_PER_ADDRESS) {
      return false;
    }
    open.add(accepted);
    return true;
  }
}
