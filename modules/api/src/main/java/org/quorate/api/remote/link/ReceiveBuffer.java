package org.quorate.api.remote.link;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;

/** A ring buffer between the thread that receives a tunnel's frames and the tunnel's reader. */
final class ReceiveBuffer extends InputStream {
  private final byte[] ring;

  /** The bytes that were added and taken so far. All fields are guarded by {@code this}. */
  private long added;

  private long taken;

  /** Set when no more data follows. */
  private boolean ended;

  /** Set when the link broke; thrown after the buffered data, unless the data is complete. */
  private @Nullable IOException failure;

  /** Set when the reader is gone; data is discarded from then on. */
  private boolean closed;

  ReceiveBuffer(int bytes) {
    ring = new byte[bytes];
  }

  /** Waits for room, and adds {@code count} bytes. Only one thread may call it. */
  void fill(DataInputStream from, int count) throws IOException {
    int start;
    synchronized (this) {
      while (!closed && ring.length - (added - taken) < count) {
        awaitChange();
      }
      start = (int) (added % ring.length);
    }
    int first = Math.min(count, ring.length - start);
    from.readFully(ring, start, first);
    from.readFully(ring, 0, count - first);
    synchronized (this) {
      added += count;
      notifyAll();
    }
  }

  synchronized void end() {
    ended = true;
    notifyAll();
  }

  synchronized void fail(IOException cause) {
    failure = cause;
    notifyAll();
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public synchronized int read(byte[] into, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, into.length);
    while (!closed && added == taken && length > 0) {
      if (ended) {
        return -1;
      } else if (failure != null) {
        throw new ExplainedIOException(ErrorText.message(failure), failure);
      }
      awaitChange();
    }
    if (closed) {
      throw new ExplainedIOException(FramedTunnel.CLOSED);
    }
    int start = (int) (taken % ring.length);
    int count = (int) Math.min(Math.min(length, added - taken), ring.length - start);
    System.arraycopy(ring, start, into, offset, count);
    taken += count;
    notifyAll();
    return count;
  }

  @Override
  public synchronized int available() {
    return closed ? 0 : (int) (added - taken);
  }

  @SuppressWarnings("WaitNotInLoop") // its callers loop
  private void awaitChange() throws InterruptedIOException {
    try {
      wait();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    notifyAll();
  }
}
