package org.quorate.guest.backup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import org.quorate.datastore.IndexReader;
import org.quorate.datastore.StoredBackup;
import org.quorate.datastore.format.Index;
import org.quorate.storage.vma.VmaDevice;
import org.quorate.storage.vma.VmaExtent;

/**
 * Passes a disk of a backup to a sink in order, while other threads read and check the next chunks.
 */
record ChunkCopy(StoredBackup backup, VmaDevice device, VmaExtent.Sink sink) {
  /** Enough for about 2 GiB/s of SHA-256 and zstd, and to hide a file server's latency. */
  private static final int READERS = 4;

  /** The smallest run of zeros that is left unallocated: a cluster of qcow2. */
  private static final ByteBuffer ZEROS =
      ByteBuffer.allocate(VmaDevice.CLUSTER_BYTES).asReadOnlyBuffer();

  void run(Index index, IntConsumer percent) throws IOException, InterruptedException {
    List<IndexReader> readers = new ArrayList<>();
    try (ExecutorService threads =
        Executors.newFixedThreadPool(
            READERS, Thread.ofPlatform().daemon().name("restore-read").factory())) {
      while (readers.size() < READERS) {
        readers.add(backup.reader(index));
      }
      Deque<Future<Optional<ByteBuffer>>> ahead = new ArrayDeque<>();
      for (int chunk = 0; chunk < index.count(); chunk++) {
        while (ahead.size() < READERS && chunk + ahead.size() < index.count()) {
          int next = chunk + ahead.size();
          IndexReader reader = readers.get(next % READERS);
          ahead.add(
              threads.submit(
                  () -> reader.isZero(next) ? Optional.empty() : Optional.of(reader.chunk(next))));
        }
        Optional<ByteBuffer> data = result(ahead.remove());
        if (data.isPresent()) {
          write(index.start(chunk), data.get().slice());
        } else {
          sink.zeros(device, index.start(chunk), index.length(chunk));
        }
        percent.accept((int) ((chunk + 1L) * 100 / index.count()));
      }
    } finally {
      readers.forEach(IndexReader::close);
    }
  }

  private static <T> T result(Future<T> read) throws IOException, InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    try {
      return read.get();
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
