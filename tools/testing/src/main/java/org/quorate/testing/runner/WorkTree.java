package org.quorate.testing.runner;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The checkout, which may also be an unpacked archive without a repository. */
record WorkTree(Path root) {
  /** The standard output of a command that has succeeded. */
  Optional<String> output(String... command) {
    try {
      Process process =
          new ProcessBuilder(command)
              .directory(root.toFile())
              .redirectError(
                  command[0].equals("git")
                      ? ProcessBuilder.Redirect.DISCARD
                      : ProcessBuilder.Redirect.INHERIT)
              .start();
      String text = new String(process.getInputStream().readAllBytes(), UTF_8);
      return process.onExit().join().exitValue() == 0 ? Optional.of(text) : Optional.empty();
    } catch (IOException notInstalled) {
      return Optional.empty();
    }
  }

  /** Sorted, and relative to the root. */
  List<String> files() {
    String[] ignored = "-name .git -o -name target -o -name node_modules -o -name .lab".split(" ");
    String[] find =
        Stream.of(
                Stream.of("find", ".", "("),
                Stream.of(ignored),
                Stream.of(")", "-prune", "-o", "!", "-type", "d", "-printf", "%P\\0"))
            .flatMap(words -> words)
            .toArray(String[]::new);
    return names(
            output("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard")
                .or(() -> output(find)))
        .filter(file -> Files.exists(root.resolve(file), LinkOption.NOFOLLOW_LINKS))
        .sorted()
        .distinct()
        .toList();
  }

  /** One character for each byte; of a link, its target. */
  String text(String file) {
    Path path = root.resolve(file);
    try {
      return Files.isSymbolicLink(path)
          ? Files.readSymbolicLink(path).toString()
          : Files.readString(path, ISO_8859_1);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  boolean isProgram(String file) {
    return Files.isExecutable(root.resolve(file));
  }

  Optional<String> head() {
    return output("git", "rev-parse", "--short=9", "HEAD").map(String::strip);
  }

  /**
   * The files that differ from a commit, uncommitted ones included, but not the verdicts.
   *
   * @throws java.util.NoSuchElementException if git does not know the commit
   */
  List<String> changedSince(String commit) {
    return Stream.concat(
            names(output("git", "diff", "-z", "--name-only", "--no-renames", commit, "--")),
            names(output("git", "ls-files", "-z", "--others", "--exclude-standard")))
        .filter(file -> !file.equals(Verdicts.FILE))
        .toList();
  }

  private static Stream<String> names(Optional<String> separatedByNul) {
    return Stream.of(separatedByNul.orElseThrow().split("\0")).filter(name -> !name.isEmpty());
  }
}
