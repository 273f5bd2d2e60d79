package org.quorate.container.rootfs;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.List;
import org.quorate.linux.kernel.SystemCalls;

/** Matches paths against tar's patterns, with the fnmatch(3) that find(1) also uses. */
final class Exclusions {
  private static final MethodHandle FNMATCH =
      SystemCalls.call("fnmatch", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, JAVA_INT));

  private final List<MemorySegment> patterns;
  private final MemorySegment state;
  private final MemorySegment subject;

  Exclusions(List<String> excludes, Arena arena) {
    patterns = excludes.stream().map(pattern -> arena.allocateFrom(wholePath(pattern))).toList();
    state = arena.allocate(Linker.Option.captureStateLayout());
    subject = arena.allocate(2L * TreeFile.MAX_PATH);
  }

  /** The same pattern for a whole path that begins with {@code ./}. */
  static String wholePath(String pattern) {
    String relative = pattern.startsWith("/") ? "." + pattern : pattern;
    return relative.startsWith("./") ? relative : "*/" + relative;
  }

  /** Whether the path, or a directory above it, matches. */
  boolean cover(String path) {
    for (int end = 1; end <= Math.min(path.length(), TreeFile.MAX_PATH); end++) {
      if ((end == path.length() || path.charAt(end) == '/') && match(path.substring(0, end))) {
        return true;
      }
    }
    return false;
  }

  boolean match(String path) {
    subject.setString(0, "." + path, ISO_8859_1);
    try {
      for (MemorySegment pattern : patterns) {
        if ((int) FNMATCH.invokeExact(state, pattern, subject, 0) == 0) {
          return true;
        }
      }
      return false;
    } catch (Throwable t) {
      throw SystemCalls.impossible(t);
    }
  }
}
