package org.quorate.corosync.cpg;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** A {@code struct iovec}, followed by the room for its data. */
final class Iovec {
  private static final int STRUCT_BYTES = 16; // struct iovec { void *base; size_t len; }

  private final ByteBuffer bytes;
  private final long address;

  Iovec(Arena arena, int capacity) {
    MemorySegment memory = arena.allocate((long) STRUCT_BYTES + capacity, 8);
    address = memory.address();
    bytes = memory.asByteBuffer().order(ByteOrder.nativeOrder()).putLong(0, address + STRUCT_BYTES);
  }

  /** Replaces the data, and returns the structure's address. */
  long fill(byte[] data) {
    bytes.putLong(Long.BYTES, data.length).put(STRUCT_BYTES, data);
    return address;
  }
}
