package org.quorate.model.kernel;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** utimensat(2). The JDK opens the file instead, which costs a FUSE daemon two more requests. */
public final class FileTimes {
  private static final KernelCall SET = new KernelCall("utimensat");
  private static final int AT_FDCWD = -100;
  private static final int EINTR = 4;
  private static final int EACCES = 13;

  private FileTimes() {}

  /** Sets the access and modification times, and throws the same types as the JDK. */
  public static void set(Path file, long epochSeconds) throws FileSystemException {
    String name = file.toString();
    int errno;
    try (Arena arena = Arena.ofConfined()) {
      long path = arena.allocateFrom(name).address();
      long times = arena.allocateFrom(JAVA_LONG, epochSeconds, 0, epochSeconds, 0).address();
      do {
        errno = -SET.invoke(AT_FDCWD, path, times, 0);
      } while (errno == EINTR);
    }
    if (errno != 0) {
      String reason = KernelException.text(errno);
      throw switch (errno) {
        case KernelException.ENOENT -> new NoSuchFileException(name);
        case EACCES -> new AccessDeniedException(name);
        default ->
            new FileSystemException(
                name, null, Character.toUpperCase(reason.charAt(0)) + reason.substring(1));
      };
    }
  }
}
