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

/** The functions of libnfs that are used, as its versions 4 and 5 have them (nfsc/libnfs.h). */
final class Libnfs {
  /** Debian 12's and 13's; later ones take the arguments of a read in another order. */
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
   * Calls one whose arguments are pointers, ints and longs.
   *
   * @param result what it returns; any for one that returns nothing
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
