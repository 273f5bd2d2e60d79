package org.quorate.api.storagemodel;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The errors of the nodes' wall clocks. The times of files stay right, as on a file server with a
 * clock of its own.
 */
final class Clocks {
  private static final List<Duration> ERRORS =
      List.of(Duration.ofDays(365), Duration.ofHours(1), Duration.ofDays(-3), Duration.ofHours(-1));

  /** For how many commands a clock stays wrong. */
  private static final List<Integer> COMMANDS = List.of(4, 2, 1, 1);

  private record Wrong(Duration error, int commandsLeft) {}

  /** By node; an entry ends with its last command. */
  private final Map<String, Wrong> wrong = new ConcurrentHashMap<>();

  Duration error(String node) {
    return wrong.getOrDefault(node, new Wrong(Duration.ZERO, 0)).error();
  }

  /** Mostly sets the clock of the node that runs the command. Returns a description. */
  String setWrong(Command command, String runsOn) {
    String node = command.chance("other clock", 20) ? command.node() : runsOn;
    Duration error = command.asks("ahead") ? ERRORS.getFirst() : command.pick("error", ERRORS);
    Wrong clock = new Wrong(error, command.pick("lasts", COMMANDS));
    wrong.put(node, clock);
    return "clock of %s %+d h for %d command(s)"
        .formatted(node, clock.error().toHours(), clock.commandsLeft());
  }

  void commandEnded() {
    wrong.replaceAll((_, clock) -> new Wrong(clock.error(), clock.commandsLeft() - 1));
    wrong.values().removeIf(clock -> clock.commandsLeft() == 0);
  }
}
