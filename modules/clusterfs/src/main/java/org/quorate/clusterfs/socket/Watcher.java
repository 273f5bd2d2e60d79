package org.quorate.clusterfs.socket;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.quorate.clusterfs.client.Lines;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One watch stream: a bounded queue and the thread that writes it out. An urgent event is written
 * at once, after all that precede it. Other changes wait for one, or for a delay, so that they wake
 * the client once. Of several queued changes of a path, only the last is reported.
 */
final class Watcher implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(Watcher.class);

  /**
   * The number of events in a state transfer; a watcher that falls further behind is dropped and
   * must reconnect.
   */
  static final int BEHIND_MAX = 4096;

  /** Too short for a person at the web console to notice. */
  static final Duration DELAY = Duration.ofMillis(100);

  private final SocketChannel channel;
  private final Predicate<String> urgent;
  private final Duration delay;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition queued = lock.newCondition();

  /** The lines to write, oldest first; a change's key is its path, any other is unique. */
  private final Map<Object, Supplier<byte[]>> events = new LinkedHashMap<>();

  /** Whether the queue must be written now; cleared when it is taken. */
  private boolean due;

  Watcher(SocketChannel channel, Predicate<String> urgent, Duration delay) {
    this.channel = channel;
    this.urgent = urgent;
    this.delay = delay;
  }

  /**
   * Queues an urgent line. Never waits; false when the watcher is too far behind and was dropped.
   */
  boolean offer(byte[] line) {
    return offer(new Object(), () -> line, true);
  }

  /** As {@link #offer(byte[])}, for a change. */
  boolean changed(String path, long version) {
    return offer(path, () -> line(path, version), urgent.test(path));
  }

  private static byte[] line(String path, long version) {
    return Lines.bytes(
        Lines.object().put("event", "changed").put("path", path).put("version", version));
  }

  private boolean offer(Object key, Supplier<byte[]> line, boolean now) {
    lock.lock();
    try {
      boolean first = events.isEmpty();
      events.remove(key);
      if (events.size() < BEHIND_MAX) {
        events.put(key, line);
        due |= now || events.size() >= BEHIND_MAX / 16; // leaves room for the rest of a burst
        if (first || due) {
          queued.signal();
        }
        return true;
      }
    } finally {
      lock.unlock();
    }
    LOG.warn(
        "disconnecting a client that reads cluster events too slowly: it is {} events behind",
        BEHIND_MAX);
    drop();
    return false;
  }

  private List<Supplier<byte[]>> take() throws InterruptedException {
    lock.lock();
    try {
      while (events.isEmpty()) {
        queued.await();
      }
      long left = delay.toNanos();
      while (!due && left > 0) {
        left = queued.awaitNanos(left);
      }
      List<Supplier<byte[]>> taken = List.copyOf(events.values());
      events.clear();
      due = false;
      return taken;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void run() {
    try {
      while (true) {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        take().forEach(line -> lines.writeBytes(line.get()));
        ByteBuffer out = ByteBuffer.wrap(lines.toByteArray());
        while (out.hasRemaining()) {
          channel.write(out);
        }
      }
    } catch (IOException gone) {
      LOG.debug("a watcher disconnected", gone);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } finally {
      drop();
    }
  }

  private void drop() {
    try {
      channel.close();
    } catch (IOException alreadyGone) {
      LOG.debug("closing a watcher", alreadyGone);
    }
  }
}
