package org.quorate.datastore.format;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A reusable direct buffer whose memory is freed on closing, and not by the garbage collector. */
public final class NativeBuffer implements AutoCloseable {
  private static final int GROWTH_BYTES = 256 << 10;

  /** Both are replaced when more memory is needed. */
  private @Nullable Arena arena;

  private MemorySegment memory = MemorySegment.NULL;

  /** A buffer with undefined content, which is valid until the next call. */
  @SuppressWarnings("MustBeClosedChecker") // close() frees the arena
  public ByteBuffer take(int bytes) {
    if (arena == null || memory.byteSize() < bytes) {
      close();
      arena = Arena.ofShared();
      memory = arena.allocate((bytes / GROWTH_BYTES + 1L) * GROWTH_BYTES);
    }
    return memory.asSlice(0, bytes).asByteBuffer();
  }

  @Override
  public void close() {
    if (arena != null) {
      arena.close();
      arena = null;
    }
  }
}
