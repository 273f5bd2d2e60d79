package org.quorate.offsite.live;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.quorate.tree.remote.Tunnel;
import org.quorate.tree.remote.Tunnels;

/** Tunnels in memory, whose answers can be withheld. They never time out. */
final class MemoryLink {
  /** The bytes that were sent to the target. */
  final AtomicLong sent = new AtomicLong();

  private final List<Wire> wires = new CopyOnWriteArrayList<>();

  /** The first byte of the tunnels whose answers are withheld, from {@link #withheldFrom} on. */
  private volatile int withheld = -1;

  private volatile long withheldFrom;

  /** Withholds the answers on these tunnels, once that many bytes were sent. */
  void withhold(char channel, long bytes) {
    withheldFrom = bytes;
    withheld = channel;
  }

  void cut() {
    wires.forEach(Wire::cut);
  }

  void heal() {
    withheld = -1;
    sent.set(0);
  }

  Tunnel connect(Tunnels.Server server) {
    Wire there = new Wire(sent, () -> false);
    Wire back =
        new Wire(new AtomicLong(), () -> there.first == withheld && sent.get() >= withheldFrom);
    wires.addAll(List.of(there, back));
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try (Tunnel tunnel = new End(there, back)) {
            server.serve(tunnel);
          } catch (IOException | InterruptedException broken) {
            // The source sees that the tunnel has ended.
          }
        });
    return new End(back, there);
  }

  private record End(Wire input, Wire out) implements Tunnel {
    @Override
    public OutputStream output() {
      return new OutputStream() {
        @Override
        public void write(int one) throws IOException {
          out.add(new byte[] {(byte) one});
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
          out.add(Arrays.copyOfRange(bytes, offset, offset + length));
        }

        @Override
        public void close() {
          out.end();
        }
      };
    }

    @Override
    public void close() {
      out.end();
      input.cut();
    }
  }

  /** One direction, without a limit. */
  private static final class Wire extends InputStream {
    private final AtomicLong counter;
    private final BooleanSupplier held;
    private final Deque<byte[]> chunks = new ArrayDeque<>();
    private volatile int first;
    private boolean ended;
    private boolean broken;

    Wire(AtomicLong counter, BooleanSupplier held) {
      this.counter = counter;
      this.held = held;
    }

    synchronized void add(byte[] chunk) throws IOException {
      if (broken || ended) {
        throw new IOException("the link is down");
      }
      first = first == 0 ? chunk[0] : first;
      counter.addAndGet(chunk.length);
      chunks.add(chunk);
      notifyAll();
    }

    synchronized void end() {
      ended = true;
      notifyAll();
    }

    synchronized void cut() {
      broken = true;
      notifyAll();
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public synchronized int read(byte[] bytes, int offset, int length) throws IOException {
      try {
        while (!broken && (held.getAsBoolean() || (chunks.isEmpty() && !ended))) {
          wait();
        }
      } catch (InterruptedException stopped) {
        throw new InterruptedIOException();
      }
      if (broken) {
        throw new IOException("the link is down");
      }
      byte[] chunk = chunks.poll();
      if (chunk == null) {
        return -1;
      }
      int count = Math.min(length, chunk.length);
      System.arraycopy(chunk, 0, bytes, offset, count);
      if (count < chunk.length) {
        chunks.addFirst(Arrays.copyOfRange(chunk, count, chunk.length));
      }
      return count;
    }
  }
}
