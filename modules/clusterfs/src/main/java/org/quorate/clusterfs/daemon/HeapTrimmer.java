package org.quorate.clusterfs.daemon;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Returns the memory used by loading or a synchronization to the operating system. The serial
 * collector releases memory only after a full collection, which never occurs in an idle daemon. A
 * full collection pauses the program for about 50 ms with a full tree, so it runs only when the
 * heap has grown and then stabilized.
 */
final class HeapTrimmer implements AutoCloseable {
  private static final Duration LOOK_EVERY = Duration.ofSeconds(2);

  /** A smaller gain is not worth a pause. */
  private static final long WORTH_BYTES = 8L << 20;

  private final LongSupplier heapBytes;
  private final Runnable collection;
  private final Thread thread = Thread.ofPlatform().daemon().name("footprint").unstarted(this::run);
  private long last;
  private long settled;

  /**
   * @param heapBytes the heap's current size in host memory
   * @param collection shrinks the heap as far as possible
   */
  HeapTrimmer(LongSupplier heapBytes, Runnable collection) {
    this.heapBytes = heapBytes;
    this.collection = collection;
    this.last = heapBytes.getAsLong();
    this.settled = last;
  }

  static HeapTrimmer start() {
    HeapTrimmer footprint = new HeapTrimmer(Runtime.getRuntime()::totalMemory, System::gc);
    footprint.thread.start();
    return footprint;
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(LOOK_EVERY);
        look();
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /** Call periodically. */
  void look() {
    long now = heapBytes.getAsLong();
    if (now == last && now - settled >= WORTH_BYTES) {
      collection.run();
      now = heapBytes.getAsLong();
      settled = now;
    }
    last = now;
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
