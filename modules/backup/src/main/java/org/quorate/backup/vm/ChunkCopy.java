package org.quorate.backup.vm;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.quorate.datastore.IndexReader;
import org.quorate.datastore.StoredBackup;
import org.quorate.datastore.format.ChunkIndex;
import org.quorate.datastore.format.DamagedData;
import org.quorate.model.Message;
import org.quorate.storage.vma.VmaDevice;
import org.quorate.storage.vma.VmaExtent;

/**
 * Passes a disk of a backup to a sink in order, while other threads read and check the next chunks.
 */
public record ChunkCopy(StoredBackup backup, VmaDevice device, VmaExtent.Sink sink) {
  /** Enough for about 2 GiB/s of SHA-256 and zstd, and to hide a file server's latency. */
  private static final int READERS = 4;

  /** The smallest run of zeros that is left unallocated: a cluster of qcow2. */
  private static final ByteBuffer ZEROS =
      ByteBuffer.allocate(VmaDevice.CLUSTER_BYTES).asReadOnlyBuffer();

  private static final Duration POLL = Duration.ofMillis(100);

  /** Follows a copy, and can end it by an exception. */
  @FunctionalInterface
  public interface Supervisor {
    /** The sink has everything before this offset. */
    void reached(long offset) throws IOException, InterruptedException;

    /** Called repeatedly while the datastore does not answer. */
    default void waiting() throws IOException, InterruptedException {}

    /** If this returns, the chunk is passed on as zeros. */
    default void damaged(long offset, int length, DamagedData cause)
        throws IOException, InterruptedException {
      throw new DamagedData(
          Message.of(
              "restore.damaged-chunk",
              "{cause}. Restore a synced copy of this backup, or run 'pvesm verify' to find an intact one",
              cause.message()));
    }
  }

  /** Begins with the chunk that contains the offset. */
  public void run(ChunkIndex index, long offset, Supervisor supervisor)
      throws IOException, InterruptedException {
    List<IndexReader> readers = new ArrayList<>();
    ThreadFactory factory = Thread.ofPlatform().daemon().name("restore-read").factory();
    ExecutorService threads = Executors.newFixedThreadPool(READERS, factory);
    try {
      while (readers.size() < READERS) {
        readers.add(backup.reader(index));
      }
      Deque<Future<Optional<ByteBuffer>>> ahead = new ArrayDeque<>();
      int first = offset < index.bytes() ? index.chunkAt(offset) : index.count();
      for (int chunk = first; chunk < index.count(); chunk++) {
        while (ahead.size() < READERS && chunk + ahead.size() < index.count()) {
          int next = chunk + ahead.size();
          IndexReader reader = readers.get(next % READERS);
          ahead.add(
              reader.isZero(next)
                  ? CompletableFuture.completedFuture(Optional.empty())
                  : threads.submit(() -> Optional.of(reader.chunk(next))));
        }
        pass(ahead.remove(), index.start(chunk), index.length(chunk), supervisor);
        supervisor.reached(index.end(chunk));
      }
    } finally { // a read from a hung datastore still uses its reader's memory
      factory
          .newThread(() -> {
            threads.close();
            readers.forEach(IndexReader::close);
          })
          .start();
    }
  }

  private void pass(
      Future<Optional<ByteBuffer>> read, long offset, int length, Supervisor supervisor)
      throws IOException, InterruptedException {
    Optional<ByteBuffer> data = Optional.empty();
    try {
      data = result(read, supervisor);
    } catch (DamagedData damaged) {
      supervisor.damaged(offset, length, damaged);
    }
    if (data.isPresent()) {
      write(offset, data.get().slice());
    } else {
      sink.zeros(device, offset, length);
    }
  }

  private static <T> T result(Future<T> read, Supervisor supervisor)
      throws IOException, InterruptedException {
    try {
      while (!Thread.interrupted()) {
        try {
          return read.get(POLL.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException slow) {
          supervisor.waiting();
        }
      }
      throw new InterruptedException();
    } catch (ExecutionException failed) {
      switch (failed.getCause()) {
        case IOException unreadable -> throw unreadable;
        case RuntimeException refused -> throw refused;
        case null, default -> throw new IllegalStateException(failed);
      }
    }
  }

  private void write(long offset, ByteBuffer data) throws IOException, InterruptedException {
    for (int from = 0; from < data.limit(); ) {
      boolean zeros = isZero(data, from);
      int to = from;
      do {
        to = Math.min(data.limit(), to + ZEROS.capacity());
      } while (to < data.limit() && isZero(data, to) == zeros);
      if (zeros) {
        sink.zeros(device, offset + from, to - from);
      } else {
        sink.data(device, offset + from, data.slice(from, to - from));
      }
      from = to;
    }
  }

  private static boolean isZero(ByteBuffer data, int at) {
    int length = Math.min(ZEROS.capacity(), data.limit() - at);
    return data.slice(at, length).equals(ZEROS.slice(0, length));
  }
}
