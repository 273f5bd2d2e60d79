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
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * What statvfs(3) reports of a file system. The JDK's FileStore lacks the number of files, and
 * reads the mount table.
 */
public record FileSystemSpace(
    long bytes, long freeBytes, long usableBytes, long files, long freeFiles) {
  private static final KernelCall STATVFS = new KernelCall("statvfs");
  private static final int EINTR = 4;
  private static final int EACCES = 13;

  // struct statvfs of 64-bit Linux, in words of 8 bytes.
  private static final int WORDS = 14;
  private static final int F_FRSIZE = 1;
  private static final int F_BLOCKS = 2;
  private static final int F_BFREE = 3;
  private static final int F_BAVAIL = 4;
  private static final int F_FILES = 5;
  private static final int F_FFREE = 6;

  /** Of the file system that holds the path. Fails with the same exceptions as the JDK. */
  public static FileSystemSpace of(Path path) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment struct = arena.allocate(JAVA_LONG, WORDS);
      long name = arena.allocateFrom(path.toString()).address();
      int result;
      do {
        result = STATVFS.invoke(name, struct.address());
      } while (result == -EINTR);
      if (result < 0) {
        throw failure(path.toString(), -result);
      }
      long[] words = struct.toArray(JAVA_LONG);
      long block = words[F_FRSIZE];
      return new FileSystemSpace(
          words[F_BLOCKS] * block,
          words[F_BFREE] * block,
          words[F_BAVAIL] * block,
          words[F_FILES],
          words[F_FFREE]);
    }
  }

  private static IOException failure(String path, int errno) {
    return switch (errno) {
      case KernelException.ENOENT -> new NoSuchFileException(path);
      case EACCES -> new AccessDeniedException(path);
      default -> new FileSystemException(path, null, strerror(errno));
    };
  }

  /** The C library's text, by which a storage's outage is recognized. */
  private static String strerror(int errno) {
    Linker linker = Linker.nativeLinker();
    MethodHandle strerror =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("strerror"),
            FunctionDescriptor.of(ADDRESS, JAVA_INT));
    try {
      return ((MemorySegment) strerror.invokeExact(errno))
          .reinterpret(Integer.MAX_VALUE)
          .getString(0);
    } catch (Throwable t) {
      throw SystemCalls.impossible(t);
    }
  }
}
