package org.quorate.dist.remote;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/** Relays a loopback port to a cluster's API, as the link between two sites does. */
public final class Link implements Closeable {
  private enum State {
    UP,
    CUT,
    SILENT
  }

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final IntSupplier target;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong connections = new AtomicLong();
  private volatile State state = State.UP;
  private volatile long cutAt = Long.MAX_VALUE;
  private volatile Callable<Boolean> cutWhen = () -> false;

  /**
   * @param target the API's current port
   */
  Link(IntSupplier target) throws IOException {
    this.target = target;
    Thread.ofVirtual().start(this::accept);
  }

  /** {@code HOST:PORT}. */
  public String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  /** The bytes that it has carried to the cluster. */
  public long bytes() {
    return sent.get();
  }

  /** How many connections it has accepted. */
  public long connections() {
    return connections.get();
  }

  /** Closes all connections, and each new one at once. */
  public void cut() {
    state = State.CUT;
    sockets.forEach(this::drop);
  }

  /** As {@link #cut}, once that many more bytes have gone to the cluster. */
  public void cutAfter(long bytes) {
    cutAt = sent.get() + bytes;
  }

  /**
   * As {@link #cut}, instead of carrying the first data, in any direction, for which this holds.
   */
  public void cutWhen(Callable<Boolean> condition) {
    cutWhen = condition;
  }

  private synchronized void cutIfDue() {
    try {
      if (state == State.UP && cutWhen.call()) {
        cut();
      }
    } catch (Exception failed) {
      throw new AssertionError(failed);
    }
  }

  /** Discards everything, so that both sides have to wait for their limits. */
  public void silence() {
    state = State.SILENT;
  }

  public boolean isUp() {
    return state == State.UP;
  }

  public void heal() {
    if (state != State.UP) {
      sockets.forEach(this::drop);
    }
    cutAt = Long.MAX_VALUE;
    cutWhen = () -> false;
    state = State.UP;
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        connections.incrementAndGet();
        Thread.ofVirtual().start(() -> relay(client));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void relay(Socket client) {
    Socket server = new Socket();
    sockets.addAll(List.of(client, server));
    try {
      if (state != State.CUT) {
        server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target.getAsInt()));
        client.setTcpNoDelay(true);
        server.setTcpNoDelay(true);
        Thread back = Thread.ofVirtual().start(() -> copy(server, client, new AtomicLong()));
        copy(client, server, sent);
        back.join();
      }
    } catch (IOException | InterruptedException down) {
      // The daemon is stopped.
    } finally {
      drop(client);
      drop(server);
    }
  }

  private void copy(Socket from, Socket to, AtomicLong counter) {
    try {
      byte[] data = new byte[64 << 10];
      for (int count; (count = from.getInputStream().read(data)) > 0; ) {
        cutIfDue();
        if (state == State.UP && counter == sent && sent.get() + count > cutAt) {
          cut();
        } else if (state == State.UP) {
          counter.addAndGet(count);
          to.getOutputStream().write(data, 0, count);
        }
      }
      if (state != State.SILENT) {
        to.shutdownOutput();
      }
    } catch (IOException broken) {
      drop(from);
      if (state != State.SILENT) {
        drop(to);
      }
    }
  }

  private void drop(Socket socket) {
    sockets.remove(socket);
    try {
      socket.close();
    } catch (IOException closed) {
      // It is gone either way.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    cut();
  }
}
