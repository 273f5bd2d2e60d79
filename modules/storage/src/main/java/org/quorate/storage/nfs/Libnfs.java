package org.quorate.storage.nfs;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Bindings for the required functions of libnfs 4 and 5 (nfsc/libnfs.h). */
final class Libnfs {
  /** The versions in Debian 12 and 13; later ones change the argument order of reads. */
  private static final List<String> NAMES = List.of("libnfs.so.13", "libnfs.so.14");

  private static final Map<String, MethodHandle> FUNCTIONS = new ConcurrentHashMap<>();
  private static final Optional<SymbolLookup> LIBRARY = load();

  private Libnfs() {}

  private static Optional<SymbolLookup> load() {
    for (String name : NAMES) {
      try {
        return Optional.of(SymbolLookup.libraryLookup(name, Arena.global()));
      } catch (IllegalArgumentException absent) {
        continue;
      }
    }
    return Optional.empty();
  }

  static boolean isInstalled() {
    return LIBRARY.isPresent();
  }

  /**
   * Calls a function whose arguments are pointers, ints and longs.
   *
   * @param result its return type; arbitrary for a void function
   */
  static Object call(String name, ValueLayout result, List<Object> arguments) {
    MethodHandle function =
        FUNCTIONS.computeIfAbsent(
            name,
            first ->
                Linker.nativeLinker()
                    .downcallHandle(
                        LIBRARY.orElseThrow().findOrThrow(name),
                        FunctionDescriptor.of(
                            result,
                            arguments.stream().map(Libnfs::layout).toArray(ValueLayout[]::new))));
    try {
      return function.invokeWithArguments(arguments);
    } catch (Throwable impossible) { // a downcall throws only when its arguments have wrong types
      throw new AssertionError(name, impossible);
    }
  }

  private static ValueLayout layout(Object argument) {
    return switch (argument) {
      case Integer number -> ValueLayout.JAVA_INT;
      case Long number -> ValueLayout.JAVA_LONG;
      default -> ValueLayout.ADDRESS;
    };
  }
}
