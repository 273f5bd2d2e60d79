package org.quorate.linux.local;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Connections to Unix sockets on this node. */
public final class LocalSocket {
  private LocalSocket() {}

  /** An exchange on an open channel. */
  public interface Exchange<T> {
    T on(SocketChannel channel) throws IOException;
  }

  /**
   * Runs an exchange and closes the channel. A blocking channel has no timeout of its own, so it is
   * closed early when the limit expires.
   *
   * @param late the message of the exception after a timeout
   */
  public static <T> T exchange(
      SocketChannel channel, Duration limit, String late, Exchange<T> exchange) throws IOException {
    try (channel) {
      return exchangeAndKeep(channel, limit, late, exchange);
    }
  }

  /** As {@link #exchange}, but only a timeout closes the channel. */
  public static <T> T exchangeAndKeep(
      SocketChannel channel, Duration limit, String late, Exchange<T> exchange) throws IOException {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    var unused =
        ended
            .orTimeout(Math.max(0, limit.toNanos()), TimeUnit.NANOSECONDS)
            .whenComplete((_, timeout) -> {
              if (timeout != null) {
                abort(channel);
              }
            });
    try {
      return exchange.on(channel);
    } catch (IOException failed) {
      throw ended.isCompletedExceptionally() ? new IOException(late, failed) : failed;
    } finally {
      ended.complete(null);
    }
  }

  private static void abort(SocketChannel channel) {
    try {
      channel.close();
    } catch (IOException ignored) {
      // It is closed for its reader either way.
    }
  }

  /**
   * Connects, waiting while the listener's backlog is full. connect(2) has no timeout of its own
   * and would block forever on a hung listener.
   *
   * @throws IOException if nothing listens, or the backlog stays full until the timeout; nothing
   *     was sent then
   */
  public static SocketChannel connect(Path socket, Duration limit) throws IOException {
    SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      channel.configureBlocking(false);
      if (channel.connect(UnixDomainSocketAddress.of(socket))) {
        channel.configureBlocking(true);
        return channel;
      }
    } catch (IOException notAtOnce) {
      // The backlog may be full; the second attempt reports any other error.
    }
    channel.close();
    return connectInTurn(socket, limit);
  }

  private static SocketChannel connectInTurn(Path socket, Duration limit) throws IOException {
    SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    CompletableFuture<Boolean> connected = new CompletableFuture<>();
    // Not on a virtual thread, where a full backlog fails immediately instead of blocking.
    Thread.ofPlatform()
        .daemon()
        .name("connect")
        .start(() -> {
          try {
            connected.complete(channel.connect(UnixDomainSocketAddress.of(socket)));
          } catch (IOException | RuntimeException failed) {
            connected.completeExceptionally(failed);
          }
        });
    boolean done = false;
    try {
      done = connected.get(limit.toMillis(), TimeUnit.MILLISECONDS);
      return channel;
    } catch (TimeoutException hangs) {
      throw new IOException(
          "connection to '" + socket + "' timed out after " + limit.toMillis() + " ms", hangs);
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof IOException refused
          ? refused
          : new IOException(failed.getCause());
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new ClosedByInterruptException();
    } finally {
      if (!done) {
        channel.close();
      }
    }
  }
}
