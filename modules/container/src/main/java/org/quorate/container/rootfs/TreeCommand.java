package org.quorate.container.rootfs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.quorate.blocks.compression.StreamProcess;
import org.quorate.container.config.IdMap;
import org.quorate.linux.process.Uninterruptible;

/**
 * Runs programs in the jail of {@link ConfinedTar}. In their input and output, a character stands
 * for one byte.
 *
 * @param failure what failed, for the error message
 * @param remedy ends the error message
 * @param goOn is run repeatedly, and throws to end the program
 */
record TreeCommand(
    Path root,
    Optional<Path> copy,
    IdMap ids,
    String failure,
    String remedy,
    Uninterruptible.Action goOn) {
  /** find, du and stat exit with 1 if a file vanishes or cannot be read. */
  static final Set<Integer> SURVEYED = Set.of(0, 1);

  private static final Duration POLL = Duration.ofMillis(100);

  /** A program that uses no CPU time for this long is blocked on its storage. */
  private static final Duration STALL_LIMIT = Duration.ofMinutes(30);

  /** Takes the records of a program's output, on another thread. */
  interface Output {
    void accept(String record) throws IOException;
  }

  /**
   * A find(1) command that skips what tar excludes with the same patterns.
   *
   * @param top begins with {@code .}
   * @param expression words that are separated by blanks
   */
  static List<String> find(String top, List<String> excludes, String expression) {
    List<String> argv = new ArrayList<>(List.of("find", top, "-mindepth", "1"));
    for (String pattern : excludes) {
      argv.addAll(List.of("-path", Exclusions.wholePath(pattern), "-prune", "-o"));
    }
    argv.addAll(List.of(expression.split(" ")));
    return argv;
  }

  /** Runs a program without input, whose records end with NUL. */
  void run(List<String> argv, Set<Integer> accepted, Output output)
      throws IOException, InterruptedException {
    run(argv, "", "\0", accepted, output);
  }

  void run(List<String> argv, String input, String separator, Set<Integer> accepted, Output output)
      throws IOException, InterruptedException {
    goOn.run();
    try (StreamProcess program = ConfinedTar.confine(root, copy, ids, argv)) {
      FutureTask<Boolean> exchanged =
          new FutureTask<>(() -> {
            exchange(program, input, separator, output);
            return true;
          });
      Thread.ofPlatform().daemon().name("tree-output").start(exchanged);
      await(program, accepted);
      var unused = Uninterruptible.resultOf(exchanged);
    }
  }

  /** Throws unless the program ends with one of these exit codes. */
  void await(StreamProcess program, Set<Integer> accepted)
      throws IOException, InterruptedException {
    while (!program.endsWithin(POLL)) {
      goOn.run();
      if (program.isStalled(STALL_LIMIT)) {
        throw new IOException(
            "%s: no progress for %d minutes. Check that the storage responds"
                .formatted(failure, STALL_LIMIT.toMinutes()));
      }
    }
    int code = program.await();
    if (!accepted.contains(code)) {
      throw new IOException(
          "%s (exit code %d): %s. %s"
              .formatted(
                  failure,
                  code,
                  String.join("; ", program.messages().stream().limit(3).toList()),
                  remedy));
    }
  }

  private static void exchange(StreamProcess program, String input, String separator, Output output)
      throws IOException {
    try (OutputStream out = program.input()) {
      out.write(input.getBytes(ISO_8859_1));
    } catch (IOException ended) {
      // The exit code decides.
    }
    try (Scanner records = new Scanner(program.output(), ISO_8859_1)) {
      records.useDelimiter(separator);
      while (records.hasNext()) {
        output.accept(records.next());
      }
    }
  }
}
