package org.quorate.datastore.format;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;

/** A compression context of the system's libzstd, for one thread at a time. */
final class Zstd implements AutoCloseable {
  /** Higher levels would limit a backup's speed. */
  private static final int LEVEL = 1;

  private static final SymbolLookup LIBRARY =
      SymbolLookup.libraryLookup("libzstd.so.1", Arena.global());
  private static final MethodHandle CREATE =
      function("ZSTD_createCCtx", FunctionDescriptor.of(ADDRESS));
  private static final MethodHandle FREE =
      function("ZSTD_freeCCtx", FunctionDescriptor.ofVoid(ADDRESS));
  private static final MethodHandle COMPRESS =
      function(
          "ZSTD_compressCCtx",
          FunctionDescriptor.of(
              JAVA_LONG, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS, JAVA_LONG, JAVA_INT));
  private static final MethodHandle DECOMPRESS =
      function(
          "ZSTD_decompress",
          FunctionDescriptor.of(JAVA_LONG, ADDRESS, JAVA_LONG, ADDRESS, JAVA_LONG));

  private static final MethodHandle CONTENT_SIZE =
      function("ZSTD_getFrameContentSize", FunctionDescriptor.of(JAVA_LONG, ADDRESS, JAVA_LONG));

  /** Created by the first compression. */
  private MemorySegment context = MemorySegment.NULL;

  private static MethodHandle function(String name, FunctionDescriptor signature) {
    return Linker.nativeLinker().downcallHandle(LIBRARY.findOrThrow(name), signature);
  }

  /** Both buffers are direct. Returns the result's length; negative if it does not fit. */
  int compress(ByteBuffer from, ByteBuffer to) {
    try {
      if (context.address() == 0) {
        context = (MemorySegment) CREATE.invokeExact();
      }
      return context.address() == 0
          ? -1
          : (int)
              (long)
                  COMPRESS.invokeExact(
                      context,
                      MemorySegment.ofBuffer(to),
                      (long) to.remaining(),
                      MemorySegment.ofBuffer(from),
                      (long) from.remaining(),
                      LEVEL);
    } catch (Throwable failed) {
      throw new IllegalStateException(failed);
    }
  }

  /** The room that a frame's content needs; the limit if that is less, or if it does not say. */
  static int contentBytes(ByteBuffer frame, int maxBytes) {
    try {
      long bytes =
          (long) CONTENT_SIZE.invokeExact(MemorySegment.ofBuffer(frame), (long) frame.remaining());
      return bytes < 0 ? maxBytes : (int) Math.min(bytes, maxBytes);
    } catch (Throwable failed) {
      throw new IllegalStateException(failed);
    }
  }

  /** As {@link #compress}; also negative for invalid input. */
  static int decompress(ByteBuffer from, ByteBuffer to) {
    try {
      return (int)
          (long)
              DECOMPRESS.invokeExact(
                  MemorySegment.ofBuffer(to),
                  (long) to.remaining(),
                  MemorySegment.ofBuffer(from),
                  (long) from.remaining());
    } catch (Throwable failed) {
      throw new IllegalStateException(failed);
    }
  }

  @Override
  public void close() {
    try {
      FREE.invokeExact(context);
      context = MemorySegment.NULL;
    } catch (Throwable failed) {
      throw new IllegalStateException(failed);
    }
  }
}
