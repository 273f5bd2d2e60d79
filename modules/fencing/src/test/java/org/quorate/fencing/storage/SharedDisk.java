package org.quorate.fencing.storage;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A disk that several hosts reach, as sg_persist 1.46 shows Linux's own target: which host has
 * registered which key, and whose reservation is held.
 */
final class SharedDisk {
  /** Hosts are told apart by the path they use. */
  final Map<String, String> keys = new HashMap<>();

  @Nullable String holder;
  String type = "Write Exclusive, registrants only";
  int exitCode;

  boolean mayWrite(String path) {
    return holder == null || keys.containsKey(path);
  }

  /** The programs through which a host accesses the disk. */
  StoragePrograms from(String path) {
    return argv -> {
      UnaryOperator<String> option =
          name ->
              argv.stream()
                  .filter(word -> word.startsWith("--" + name + "="))
                  .map(word -> word.substring(name.length() + 3))
                  .findFirst()
                  .orElse("");
      if (!argv.getFirst().equals("sg_persist") || !argv.getLast().endsWith("/sdb")) {
        throw new IOException("unexpected: " + argv);
      }
      if (argv.contains("--in")) {
        return argv.contains("--read-keys") ? keys() : reservation();
      }
      boolean done = out(argv, path, option.apply("param-rk"), option.apply("param-sark"));
      if (exitCode != 0 || !done) {
        throw new StoragePrograms.Failed("sg_persist", exitCode == 0 ? 24 : exitCode);
      }
      return "";
    };
  }

  private boolean out(List<String> argv, String path, String own, String other) {
    if (argv.contains("--register-ignore")) {
      keys.put(path, other);
      return true;
    }
    if (!own.equals(keys.get(path))) {
      return false;
    }
    if (argv.contains("--reserve")) {
      holder = holder == null ? own : holder;
      return holder.equals(own);
    }
    if (argv.contains("--preempt-abort")) {
      keys.values().removeIf(other::equals);
      holder = other.equals(holder) ? own : holder;
    }
    return true;
  }

  private String keys() {
    return keys.isEmpty()
        ? "  PR generation=0x0, there are NO registered reservation keys\n"
        : "  PR generation=0x2, "
            + keys.size()
            + " registered reservation keys follow:\n"
            + keys.values().stream()
                .map(key -> "    " + key.replaceFirst("^0x0+", "0x") + "\n")
                .collect(Collectors.joining());
  }

  private String reservation() {
    return holder == null
        ? "  PR generation=0x2, there is NO reservation held\n"
        : "  PR generation=0x2, Reservation follows:\n    Key="
            + holder
            + "\n    scope: LU_SCOPE,  type: "
            + type
            + "\n";
  }
}
