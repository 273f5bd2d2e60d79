package org.quorate.model.kernel;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/** What statvfs(3) reports of a file system. The JDK's FileStore lacks the number of files. */
public record FileSystemSpace(long bytes, long freeBytes, long files, long freeFiles) {
  private static final MethodHandle STATVFS =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("statvfs"),
              FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));

  // struct statvfs of 64-bit Linux, in words of 8 bytes.
  private static final int WORDS = 14;
  private static final int F_FRSIZE = 1;
  private static final int F_BLOCKS = 2;
  private static final int F_BFREE = 3;
  private static final int F_FILES = 5;
  private static final int F_FFREE = 6;

  /** Of the file system that holds the path. */
  public static FileSystemSpace of(Path path) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment struct = arena.allocate(JAVA_LONG, WORDS);
      if (statvfs(arena.allocateFrom(path.toString()), struct) != 0) {
        throw new IOException("cannot read the free space of " + path + ": statvfs failed");
      }
      long[] words = struct.toArray(JAVA_LONG);
      long block = words[F_FRSIZE];
      return new FileSystemSpace(
          words[F_BLOCKS] * block, words[F_BFREE] * block, words[F_FILES], words[F_FFREE]);
    }
  }

  private static int statvfs(MemorySegment path, MemorySegment struct) {
    try {
      return (int) STATVFS.invokeExact(path, struct);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call statvfs: " + e, e);
    }
  }
}
