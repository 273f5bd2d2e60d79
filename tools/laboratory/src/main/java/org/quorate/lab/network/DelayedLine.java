package org.quorate.lab.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.process.Programs;
import org.quorate.lab.process.Waiting;

/** A link with latency between two tap devices, whose frames the program in delay.c passes on. */
public final class DelayedLine implements AutoCloseable {
  private static final Duration COMPILE_LIMIT = Duration.ofMinutes(1);
  private static final Duration END_LIMIT = Duration.ofSeconds(5);

  private final ProcessId process;

  private DelayedLine(ProcessId process) {
    this.process = process;
  }

  /**
   * Creates a link between two bridges of a namespace.
   *
   * @param wayMs the one-way latency
   */
  public static DelayedLine lay(String namespace, String near, String far, int wayMs) {
    DelayedLine line = start(Namespaces.enter(namespace), "to-" + near, "to-" + far, wayMs);
    boolean laid = false;
    try {
      Namespaces.ip(namespace, List.of(plugInto(near), plugInto(far)));
      laid = true;
      return line;
    } finally {
      if (!laid) {
        line.close();
      }
    }
  }

  private static String plugInto(String bridge) {
    return "link set to-%s master %s up".formatted(bridge, bridge);
  }

  /**
   * Creates the two devices, which are down. The link outlives the calling process.
   *
   * @param entry the command prefix that enters their namespace
   */
  static DelayedLine start(List<String> entry, String near, String far, int wayMs) {
    try {
      Path directory = Files.createTempDirectory("line");
      Path source = directory.resolve("delay.c");
      Path program = directory.resolve("delay");
      try {
        Programs.extract("network/delay.c", source);
        var unused =
            Command.of("gcc", "-O2", "-Wall", "-o", program.toString(), source.toString())
                .within(COMPILE_LIMIT)
                .check();
        String pid =
            Command.of(program.toString(), near, far, Integer.toString(wayMs))
                .by(entry, " in the switch")
                .check();
        return new DelayedLine(ProcessId.running(Long.parseLong(pid.strip())).orElseThrow());
      } finally {
        for (Path file : List.of(program, source, directory)) {
          Files.deleteIfExists(file);
        }
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Kills its process, which removes its devices. */
  @Override
  public void close() {
    process.kill();
    new Waiting("the delayed line to exit", "ps", END_LIMIT).until(() -> !process.alive());
  }
}
