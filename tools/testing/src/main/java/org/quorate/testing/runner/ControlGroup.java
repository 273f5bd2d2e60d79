package org.quorate.testing.runner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/**
 * A job's cgroup. It counts the processor time of daemons and of nodes that were powered off, which
 * no parent waits for. It enables no controller, so it changes no priority.
 */
record ControlGroup(Path directory) {
  private static final String PREFIX = "check-";

  /** A job has entered its group long before. */
  private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

  /** Below this process's own; empty without root or cgroup v2. */
  static Optional<ControlGroup> create(String name) {
    try {
      Optional<String> mount =
          Files.readAllLines(Path.of("/proc/self/mounts")).stream()
              .map(line -> line.split(" "))
              .filter(fields -> fields[2].equals("cgroup2"))
              .map(fields -> fields[1])
              .reduce((_, later) -> later);
      Optional<String> own =
          Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
              .filter(line -> line.startsWith("0::"))
              .findFirst();
      if (mount.isEmpty() || own.isEmpty()) {
        return Optional.empty();
      }
      Path parent = Path.of(mount.get(), own.get().substring(3));
      removeAbandoned(parent);
      return Optional.of(new ControlGroup(Files.createDirectory(parent.resolve(PREFIX + name))));
    } catch (IOException notPermitted) {
      return Optional.empty();
    }
  }

  /**
   * A runner that was killed leaves its groups. The kernel refuses to remove one that is in use.
   */
  private static void removeAbandoned(Path parent) throws IOException {
    long before = System.currentTimeMillis() - ABANDONED_AFTER.toMillis();
    try (DirectoryStream<Path> groups = Files.newDirectoryStream(parent, PREFIX + "*")) {
      for (Path group : groups) {
        if (group.toFile().lastModified() < before) {
          var unused = group.toFile().delete();
        }
      }
    }
  }

  OptionalDouble cpuSeconds() {
    return lines(directory.resolve("cpu.stat")).stream()
        .filter(line -> line.startsWith("usage_usec "))
        .mapToDouble(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)) / 1e6)
        .findFirst();
  }

  List<ProcessHandle> processes() {
    return withChildren().stream()
        .flatMap(group -> lines(group.resolve("cgroup.procs")).stream())
        .mapToLong(Long::parseLong)
        .filter(pid -> pid > 0) // 0 stands for a process outside this PID namespace
        .mapToObj(ProcessHandle::of)
        .flatMap(Optional::stream)
        .toList();
  }

  /** Whether it is gone; it stays while it has processes. */
  boolean remove() {
    withChildren().forEach(group -> group.toFile().delete());
    return !Files.exists(directory);
  }

  private List<Path> withChildren() {
    try (Stream<Path> entries = Files.walk(directory)) {
      return entries.filter(Files::isDirectory).sorted(Comparator.reverseOrder()).toList();
    } catch (IOException | UncheckedIOException changing) {
      return List.of(directory);
    }
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException removed) {
      return List.of();
    }
  }
}
