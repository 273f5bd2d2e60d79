package org.quorate.vm.qemu;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The best CPU type that all nodes support, so that guests with it can migrate between them.
 *
 * @param type for the option {@code cpu}
 * @param next the next better type; empty if there is none
 * @param lacking what nodes lack for it
 */
public record CpuBaseline(String type, String next, SortedMap<String, SortedSet<String>> lacking) {
  /** One level of processors. */
  private record Level(String type, Set<String> flags) {}

  /** In ascending order; each level includes the previous ones. */
  private static final List<Level> LEVELS =
      List.of(
          new Level("x86-64-v2", Set.of("popcnt", "pni", "sse4_1", "sse4_2", "ssse3")),
          new Level("x86-64-v2-AES", Set.of("aes")),
          new Level(
              "x86-64-v3",
              Set.of("avx", "avx2", "bmi1", "bmi2", "f16c", "fma", "abm", "movbe", "xsave")),
          new Level(
              "x86-64-v4", Set.of("avx512f", "avx512bw", "avx512cd", "avx512dq", "avx512vl")));

  /**
   * @param nodes the flags of each node's CPU, as {@code /proc/cpuinfo} has them
   */
  public static CpuBaseline of(Map<String, Set<String>> nodes) {
    String type = "kvm64";
    for (Level level : LEVELS) {
      SortedMap<String, SortedSet<String>> lacking = new TreeMap<>();
      nodes.forEach((node, flags) -> {
        SortedSet<String> missing = new TreeSet<>(level.flags);
        missing.removeAll(flags);
        if (!missing.isEmpty()) {
          lacking.put(node, missing);
        }
      });
      if (!lacking.isEmpty()) {
        return new CpuBaseline(type, level.type, lacking);
      }
      type = level.type;
    }
    return new CpuBaseline(type, "", new TreeMap<>());
  }

  /** The flags of a type such as {@code x86-64-v3} that a CPU lacks; none for other types. */
  static SortedSet<String> missing(String type, Set<String> flags) {
    SortedSet<String> missing = new TreeSet<>();
    for (Level level : LEVELS) {
      level.flags.stream().filter(flag -> !flags.contains(flag)).forEach(missing::add);
      if (level.type.equals(type)) {
        return missing;
      }
    }
    return new TreeSet<>();
  }
}
