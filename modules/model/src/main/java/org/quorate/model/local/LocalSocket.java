package org.quorate.model.local;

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

  /**
   * Connects, and waits for its turn where others are in the listener's queue. A listener that
   * hangs never accepts, and connect(2) has no time limit of its own: it waits for ever once the
   * queue is full.
   *
   * @throws IOException when nobody listens, or the listener's queue stays full for so long:
   *     nothing was said to it then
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
      // Its queue may be full; any other reason is told by the second try.
    }
    channel.close();
    return connectInTurn(socket, limit);
  }

  private static SocketChannel connectInTurn(Path socket, Duration limit) throws IOException {
    SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    CompletableFuture<Boolean> connected = new CompletableFuture<>();
    // Not on a virtual thread: there a full queue is refused at once instead of waited for.
    Thread.ofPlatform()
        .daemon()
        .name("connect")
        .start(
            () -> {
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
