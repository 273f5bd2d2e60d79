package org.quorate.api.forward;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** Relays one loopback address to a server, until it is pulled: then it answers nothing. */
final class Cable implements AutoCloseable {
  /** The bytes that it has carried. */
  final AtomicLong bytes = new AtomicLong();

  private final ServerSocket listener;
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final Thread acceptor;
  private volatile boolean pulled;

  Cable(String address, int port) throws IOException {
    listener = new ServerSocket(port, 16, InetAddress.ofLiteral(address));
    acceptor = Thread.startVirtualThread(this::accept);
  }

  private void accept() {
    try {
      while (!pulled) {
        Socket client = listener.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), listener.getLocalPort());
        sockets.addAll(List.of(client, server));
        Thread.startVirtualThread(() -> copy(client, server));
        Thread.startVirtualThread(() -> copy(server, client));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void copy(Socket from, Socket to) {
    try (from;
        to) {
      byte[] data = new byte[4096];
      for (int n; (n = from.getInputStream().read(data)) > 0; ) {
        if (!pulled) {
          bytes.addAndGet(n);
          to.getOutputStream().write(data, 0, n);
        }
      }
    } catch (IOException closed) {
      // The other direction has ended.
    }
  }

  /** Linux drops the SYNs for a listener whose backlog is full. */
  void pull() throws IOException, InterruptedException {
    pulled = true;
    connect(0);
    acceptor.join();
    try {
      for (int i = 0; i < 100; i++) {
        connect(50);
      }
      throw new AssertionError("the backlog has no limit");
    } catch (SocketTimeoutException full) {
      // It is silent now.
    }
  }

  private void connect(int limitMs) throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.connect(listener.getLocalSocketAddress(), limitMs);
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
