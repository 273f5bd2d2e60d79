package org.quorate.offsite.source;

import static org.quorate.blocks.StreamedCopy.CLUSTER_BYTES;
import static org.quorate.blocks.stream.BlockTransfer.BLOCK_BYTES;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.quorate.blocks.BlockLayer;
import org.quorate.blocks.ChunkBitmaps;
import org.quorate.blocks.StreamedCopy;
import org.quorate.blocks.stream.BlockReader;
import org.quorate.blocks.stream.Connection;
import org.quorate.linux.process.OperationGuard;
import org.quorate.linux.process.Uninterruptible;

/**
 * Reads selected blocks of a block node, once and in ascending order, through jobs of {@link
 * StreamedCopy}. QEMU waits for all its requests when a guest is paused or resets a device. A job
 * is therefore ended when the link is too slow for its open requests, and another one continues
 * later.
 */
final class PushedBlocks implements BlockReader {
  /** What a job's parallel requests can carry. */
  private static final int LOW_CLUSTERS = (8 << 20) / CLUSTER_BYTES;

  private static final int HIGH_CLUSTERS = 2 * LOW_CLUSTERS;

  /** While the reader waits for a request that later ones have overtaken. */
  private static final int MAX_CLUSTERS = 2 * HIGH_CLUSTERS;

  private static final Duration MAX_WAIT = Duration.ofSeconds(1);
  private static final Duration POLL = Duration.ofMillis(100);

  /** Queries of a job take CPU time from the copy. */
  private static final Duration QUERY_INTERVAL = Duration.ofMillis(500);

  private static final byte[] ZEROS = new byte[CLUSTER_BYTES];

  private final ChunkBitmaps bitmaps;
  private final String node;
  private final Connection connection;
  private final FutureTask<Boolean> jobs;

  /** Guards the fields below. */
  private final ReentrantLock lock = new ReentrantLock();

  private final Condition arrival = lock.newCondition();
  private final Condition room = lock.newCondition();
  private final Condition jobEnded = lock.newCondition();

  /** The selected clusters that have not arrived. */
  private final BitSet missing = new BitSet();

  /** The clusters that have arrived and are not read yet, except those of zeros. */
  private final Map<Integer, byte[]> buffered = new HashMap<>();

  /** The cluster after the highest one that has arrived. */
  private int front;

  /** Whether the reader waits for a cluster. */
  private boolean starved;

  /** Set when a job is ended because the link is slow; reset for the next one. */
  private boolean congested;

  private boolean closed;

  PushedBlocks(BlockLayer blocks, String node, BitSet selected, Connection connection)
      throws IOException, InterruptedException {
    this.bitmaps = new ChunkBitmaps(blocks, BLOCK_BYTES);
    this.node = node;
    this.connection = connection;
    int perBlock = BLOCK_BYTES / CLUSTER_BYTES;
    selected.stream().forEach(block -> missing.set(block * perBlock, (block + 1) * perBlock));
    missing.clear(
        Math.toIntExact(Math.ceilDiv(blocks.size(node), CLUSTER_BYTES)), Integer.MAX_VALUE);
    jobs = new FutureTask<>(OperationGuard.inherited(this::runJobs));
    Thread.ofPlatform().daemon().name("remote-sync-reader").start(jobs);
  }

  private boolean runJobs() throws IOException, InterruptedException {
    for (BitSet blocks = nextJob(); !blocks.isEmpty(); blocks = nextJob()) {
      try {
        StreamedCopy.chunks(bitmaps, node, blocks, 0, new Receiver(), _ -> awaitNextQuery());
        if (!locked(missing::isEmpty)) {
          throw new IOException("QEMU has not sent all blocks");
        }
      } catch (IOException | CancellationException failed) {
        if (!locked(() -> congested || closed)) {
          throw failed;
        }
      }
    }
    return true;
  }

  private <T> T locked(Uninterruptible.Work<T> work) throws IOException, InterruptedException {
    lock.lock();
    try {
      return work.run();
    } finally {
      lock.unlock();
    }
  }

  /** Waits for room, and returns the blocks that are still needed. */
  private BitSet nextJob() throws IOException, InterruptedException {
    return locked(() -> {
      while (isFull(LOW_CLUSTERS) && !missing.isEmpty()) {
        room.await();
      }
      congested = false;
      BitSet blocks = new BitSet();
      if (!closed) {
        missing.stream().forEach(one -> blocks.set(one / (BLOCK_BYTES / CLUSTER_BYTES)));
      }
      return blocks;
    });
  }

  private boolean isFull(int clusters) {
    return buffered.size() > clusters && !starved && !closed;
  }

  private void awaitNextQuery() {
    lock.lock();
    try {
      long left = QUERY_INTERVAL.toNanos();
      while (left > 0 && !closed && !congested && !missing.isEmpty()) {
        left = jobEnded.awaitNanos(left);
      }
      if (closed) {
        throw new CancellationException();
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    } finally {
      lock.unlock();
    }
  }

  /** Takes the clusters of one job. */
  private final class Receiver implements StreamedCopy.Sink {
    /** Of the cluster that is being received. */
    private byte[] content = ZEROS;

    @Override
    public ByteBuffer buffer(long cluster) {
      content = new byte[CLUSTER_BYTES];
      return ByteBuffer.wrap(content);
    }

    @Override
    public void data(long cluster) throws IOException {
      arrived(Math.toIntExact(cluster), Arrays.equals(content, ZEROS) ? null : content);
    }

    @Override
    public void zeros(long cluster) throws IOException {
      arrived(Math.toIntExact(cluster), null);
    }
  }

  private void arrived(int cluster, byte @Nullable [] content) throws IOException {
    lock.lock();
    try {
      if (missing.get(cluster) && content != null) {
        buffered.put(cluster, content);
      }
      missing.clear(cluster);
      front = Math.max(front, cluster + 1);
      arrival.signal();
      if (missing.isEmpty()) {
        jobEnded.signal();
      } else if (cluster + 1 == front && content != null && buffered.size() >= HIGH_CLUSTERS) {
        long left = MAX_WAIT.toNanos();
        while (isFull(LOW_CLUSTERS) && left > 0) {
          left = room.awaitNanos(left);
        }
        congested = left <= 0 || buffered.size() >= MAX_CLUSTERS;
      }
      if (congested || closed) {
        jobEnded.signal();
        throw new IOException("the link is slow");
      }
    } catch (InterruptedException stopped) {
      throw new IOException("the copy was cancelled", stopped);
    } finally {
      lock.unlock();
    }
  }

  /** Call with the lock held. */
  private void await(int cluster) throws IOException {
    try {
      while (missing.get(cluster)) {
        connection.requireOpen();
        if (jobs.isDone()) {
          var failed = Uninterruptible.resultOf(jobs);
          throw new IOException("the copy was cancelled");
        }
        starved = true;
        room.signalAll();
        var orTimeout = arrival.await(POLL.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new IOException("the copy was cancelled", stopped);
    } finally {
      starved = false;
    }
  }

  @Override
  public void read(long offset, ByteBuffer into) throws IOException {
    for (int cluster = Math.toIntExact(offset / CLUSTER_BYTES); into.hasRemaining(); cluster++) {
      into.put(take(cluster), 0, Math.min(CLUSTER_BYTES, into.remaining()));
    }
  }

  private byte[] take(int cluster) throws IOException {
    lock.lock();
    try {
      await(cluster);
      byte[] content = buffered.remove(cluster);
      if (buffered.size() <= LOW_CLUSTERS) {
        room.signalAll();
      }
      return content == null ? ZEROS : content;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean isHole(long offset, int length) throws IOException {
    lock.lock();
    try {
      for (long at = offset; at < offset + length; at += CLUSTER_BYTES) {
        int cluster = Math.toIntExact(at / CLUSTER_BYTES);
        await(cluster);
        if (buffered.containsKey(cluster)) {
          return false;
        }
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Returns when QEMU has no job left. After the last block, it reports a job that failed. */
  @Override
  public void close() throws IOException {
    lock.lock();
    try {
      closed = !missing.isEmpty();
      room.signalAll();
      jobEnded.signal();
    } finally {
      lock.unlock();
    }
    var ended = Uninterruptible.get(() -> Uninterruptible.resultOf(jobs));
  }
}
