package org.quorate.lab.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.Waiting;

/**
 * A link with latency between two bridges of a namespace. wirefilter(1) delays the frames between
 * two instances of vde_switch(1), each of which has a port in one bridge.
 */
public final class DelayedLine implements AutoCloseable {
  private static final Duration START_LIMIT = Duration.ofSeconds(5);
  private static final Duration END_LIMIT = Duration.ofSeconds(5);

  private final List<String> entry;
  private final Path directory;
  private final List<Path> pids = new ArrayList<>();

  private DelayedLine(String namespace, Path directory) {
    this.entry = List.of("ip", "netns", "exec", namespace);
    this.directory = directory;
  }

  /**
   * Creates the link.
   *
   * @param wayMs the one-way latency
   */
  public static DelayedLine lay(String namespace, String near, String far, int wayMs) {
    try {
      DelayedLine line = new DelayedLine(namespace, Files.createTempDirectory("line"));
      boolean laid = false;
      try {
        line.plugInto(near);
        line.plugInto(far);
        String ends = line.directory.resolve(near) + ":" + line.directory.resolve(far);
        line.start("wire", "wirefilter", "-v", ends, "-d", Integer.toString(wayMs), "--daemon");
        laid = true;
        return line;
      } finally {
        if (!laid) {
          line.close();
        }
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private void plugInto(String bridge) {
    String port = "to-" + bridge;
    start(bridge, "vde_switch", "-s", directory.resolve(bridge).toString(), "-t", port, "-d");
    run("ip", "link", "set", port, "master", bridge, "up");
  }

  private void start(String name, String... argv) {
    Path pid = directory.resolve(name + ".pid");
    pids.add(pid);
    List<String> words = new ArrayList<>(List.of(argv));
    words.addAll(List.of("--pidfile", pid.toString()));
    run(words.toArray(String[]::new));
    new Waiting(argv[0], "its manual page", START_LIMIT).until(() -> process(pid) > 0);
  }

  private void run(String... argv) {
    var unused = Command.of(argv).by(entry, " in the switch").check();
  }

  private static long process(Path pid) {
    try {
      return Long.parseLong(Files.readString(pid).strip());
    } catch (IOException | NumberFormatException notYet) {
      return 0;
    }
  }

  /** Kills its processes, which removes its ports. */
  @Override
  public void close() {
    for (Path pid : pids.reversed()) {
      ProcessHandle.of(process(pid))
          .ifPresent(
              running -> {
                var unused = running.destroy();
                new Waiting(pid + " to exit", "ps", END_LIMIT).until(() -> !running.isAlive());
              });
    }
    var unused = Command.of("rm", "-rf", "--", directory.toString()).run();
  }
}
