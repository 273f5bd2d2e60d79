package org.quorate.clusterfs.client;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import tools.jackson.databind.node.ObjectNode;

/** One line-based connection to the daemon; every wait is bounded. */
final class Connection implements AutoCloseable {
  private static final int CHUNK = 64 << 10;
  private static final String CLOSED =
      "quorate-clusterfs closed the connection and may have been stopped or restarted: see"
          + " 'systemctl status quorate-clusterfs'";

  private final SocketChannel channel;
  private final Selector selector;
  private final ByteBuffer in = ByteBuffer.allocate(CHUNK).flip();

  private Connection(SocketChannel channel, Selector selector) {
    this.channel = channel;
    this.selector = selector;
  }

  static Connection open(Path socket) throws IOException {
    SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      channel.connect(UnixDomainSocketAddress.of(socket));
      channel.configureBlocking(false);
      Selector selector = Selector.open();
      channel.register(selector, SelectionKey.OP_READ);
      return new Connection(channel, selector);
    } catch (IOException failed) {
      channel.close();
      throw new ExplainedIOException(
          Message.of(
              "clusterfs.unreachable",
              "cannot connect to quorate-clusterfs at {socket} ({cause}): check that it is running with 'systemctl status quorate-clusterfs'",
              socket,
              ErrorText.message(failed)),
          failed);
    }
  }

  /** Whether the daemon is still connected and has sent no unsolicited data. */
  boolean isQuiet() {
    try {
      return !in.hasRemaining() && channel.read(ByteBuffer.allocate(1)) == 0;
    } catch (IOException ended) {
      return false;
    }
  }

  void send(ObjectNode line, Duration limit) throws IOException {
    byte[] bytes = Lines.bytes(line);
    if (bytes.length > Lines.MAX_LINE) {
      throw new InvalidInput(
          Message.of(
              "clusterfs.request-too-large",
              "a request of {length} bytes to quorate-clusterfs exceeds the limit of {max} bytes",
              bytes.length,
              Lines.MAX_LINE));
    }
    ByteBuffer out = ByteBuffer.wrap(bytes);
    long deadline = System.nanoTime() + limit.toNanos();
    while (out.hasRemaining()) {
      if (write(out) == 0) {
        await(SelectionKey.OP_WRITE, deadline);
      }
    }
  }

  /**
   * The next line.
   *
   * @param limit how long to wait for all of it; zero waits for ever
   */
  ObjectNode receive(Duration limit) throws IOException {
    long deadline = limit.isZero() ? Long.MAX_VALUE : System.nanoTime() + limit.toNanos();
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    while (true) {
      byte[] chunk = in.array();
      int filled = in.limit();
      int end = in.position();
      while (end < filled && chunk[end] != '\n') {
        end++;
      }
      line.write(chunk, in.position(), end - in.position());
      in.position(Math.min(end + 1, filled));
      if (line.size() > Lines.MAX_LINE) {
        throw new IOException("clusterfs sent a line longer than " + Lines.MAX_LINE + " bytes");
      }
      if (end < filled) {
        return parsed(line.toByteArray());
      }
      in.clear();
      int n = read();
      if (n < 0) {
        throw new IOException(CLOSED);
      }
      if (n == 0) {
        await(SelectionKey.OP_READ, deadline);
      }
    }
  }

  private int write(ByteBuffer out) throws IOException {
    try {
      return channel.write(out);
    } catch (IOException brokenPipe) {
      throw new IOException(CLOSED, brokenPipe);
    }
  }

  /** A daemon that ends with a request unread resets the connection instead of closing it. */
  private int read() throws IOException {
    try {
      return channel.read(in);
    } catch (IOException reset) {
      throw new IOException(CLOSED, reset);
    } finally {
      in.flip();
    }
  }

  private static ObjectNode parsed(byte[] line) throws IOException {
    try {
      return Lines.parse(line);
    } catch (InvalidInput broken) {
      throw new IOException("invalid response from clusterfs", broken);
    }
  }

  private void await(int operation, long deadline) throws IOException {
    SelectionKey key = channel.keyFor(selector);
    if (key == null) {
      throw new ExplainedIOException(
          Message.of("clusterfs.disconnected", "the connection to quorate-clusterfs was closed"));
    }
    key.interestOps(operation);
    if (deadline == Long.MAX_VALUE) {
      selector.select();
    } else {
      long millisLeft = (deadline - System.nanoTime()) / 1_000_000;
      if (millisLeft <= 0 || selector.select(millisLeft) == 0) {
        throw new ExplainedIOException(
            Message.of("clusterfs.timeout", "quorate-clusterfs did not respond in time"));
      }
    }
    selector.selectedKeys().clear();
    if (!channel.isOpen() || !selector.isOpen()) {
      throw new ExplainedIOException(
          Message.of("clusterfs.disconnected", "the connection to quorate-clusterfs was closed"));
    }
  }

  /** Also ends a wait of another thread. */
  @Override
  public void close() throws IOException {
    channel.close();
    selector.close();
  }
}
