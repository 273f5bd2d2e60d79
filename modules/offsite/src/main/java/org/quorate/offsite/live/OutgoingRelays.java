package org.quorate.offsite.live;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.quorate.blocks.SendRateLimiter;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.remote.Tunnel;
import org.quorate.tree.remote.TunnelPump;

/** Leads each connection of the source's QEMU to a Unix socket through a tunnel of its own. */
final class OutgoingRelays implements ObservedTunnel.Observer {
  private final Uninterruptible.Work<Tunnel> tunnels;

  /** Shared by all connections; empty without a bandwidth limit. */
  private final Optional<SendRateLimiter> pace;

  /** Listeners, connections and tunnels, until {@link #cut}. */
  private final List<Closeable> open = new ArrayList<>();

  /** Why the connections have ended; set once, by {@link #cut}. */
  private volatile Optional<String> end = Optional.empty();

  /** Why the memory's connection broke, if it did. */
  private volatile Optional<String> memoryFailure = Optional.empty();

  /** Whether the limit is lifted, because the VM waits for what is being sent. */
  private volatile boolean urgent;

  /** When a byte last passed. */
  private volatile long movedMs = now();

  /**
   * @param bytesPerSecond the limit for all connections together; 0 for none
   */
  OutgoingRelays(Uninterruptible.Work<Tunnel> tunnels, long bytesPerSecond) {
    this.tunnels = tunnels;
    this.pace =
        bytesPerSecond > 0
            ? Optional.of(new SendRateLimiter(bytesPerSecond, System.nanoTime()))
            : Optional.empty();
  }

  static long now() {
    return System.nanoTime() / 1_000_000;
  }

  void listen(Channel channel, Path socket) throws IOException {
    ServerSocketChannel listener = keep(ServerSocketChannel.open(StandardProtocolFamily.UNIX));
    listener.bind(UnixDomainSocketAddress.of(socket));
    Closeable file = () -> Files.deleteIfExists(socket);
    keep(file);
    start(
        channel,
        () -> {
          while (true) {
            SocketChannel qemu = keep(listener.accept());
            start(channel, () -> join(channel, qemu));
          }
        });
  }

  private void join(Channel channel, SocketChannel qemu) throws IOException, InterruptedException {
    Tunnel tunnel = keep(tunnels.run());
    channel.announce(tunnel);
    try {
      TunnelPump.run(new ObservedTunnel(tunnel, this), qemu);
    } catch (IOException broken) {
      if (channel == Channel.DISK) {
        throw broken;
      }
      memoryFailure = Optional.of(ErrorText.describe(broken)); // the stream may be complete
    }
    if (channel == Channel.DISK) { // QEMU would reconnect, and hide that writes were lost
      throw new IOException("it was closed");
    }
  }

  @Override
  public void beforeSending(int bytes) throws IOException {
    if (pace.isPresent() && !urgent) {
      try {
        TimeUnit.NANOSECONDS.sleep(pace.get().pause(bytes, System.nanoTime()));
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException();
      }
    }
    movedMs = now();
  }

  @Override
  public void received() {
    movedMs = now();
  }

  private void start(Channel channel, Uninterruptible.Action work) {
    Thread.ofVirtual()
        .name("tunnel-relay")
        .start(() -> {
          try {
            work.run();
          } catch (IOException | InterruptedException | RuntimeException broken) {
            String what = channel == Channel.DISK ? "a disk" : "the memory";
            cut("the connection for " + what + " failed: " + ErrorText.describe(broken));
          }
        });
  }

  private <T extends Closeable> T keep(T closeable) throws IOException {
    synchronized (open) {
      if (end.isEmpty()) {
        open.add(closeable);
        return closeable;
      }
    }
    closeable.close();
    throw new IOException(end.orElseThrow());
  }

  void setUrgent(boolean waits) {
    urgent = waits;
  }

  long movedMs() {
    return movedMs;
  }

  /** Why the connections have ended, if they have. */
  Optional<String> end() {
    return end;
  }

  /** What is known about a failure that QEMU reports. */
  Optional<String> cause() {
    return end.or(() -> memoryFailure);
  }

  /**
   * Ends all connections permanently, which fails whatever QEMU waits for. The first reason stays.
   */
  void cut(String why) {
    List<Closeable> ends;
    synchronized (open) {
      end = end.or(() -> Optional.of(why));
      ends = List.copyOf(open);
      open.clear();
    }
    // QEMU comes first: closing a tunnel may take time.
    ends.stream().filter(one -> !(one instanceof Tunnel)).forEach(OutgoingRelays::close);
    ends.stream().filter(one -> one instanceof Tunnel).forEach(OutgoingRelays::close);
  }

  private static void close(Closeable end) {
    try {
      end.close();
    } catch (IOException broken) {
      // It is closed nevertheless.
    }
  }
}
