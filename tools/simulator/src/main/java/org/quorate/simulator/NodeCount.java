package org.quorate.simulator;

import java.util.OptionalInt;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option {@code --nodes}, which gives all runs one cluster size. */
final class NodeCount {
  /** The smallest cluster that has a majority after a node failure. */
  private static final int MIN = 3;

  /** Twice the size of the largest cluster that is tested with real nodes. */
  private static final int MAX = 32;

  @Spec(Spec.Target.MIXEE)
  CommandSpec command = CommandSpec.create();

  /** Set by the option; empty while each seed draws its own size. */
  private OptionalInt nodes = OptionalInt.empty();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "number of nodes, " + MIN + " to " + MAX + " (default: a few, by the seed)")
  void set(int count) {
    if (count < MIN || count > MAX) {
      throw new ParameterException(
          command.commandLine(), "--nodes must be %d to %d, not %d".formatted(MIN, MAX, count));
    }
    nodes = OptionalInt.of(count);
  }

  OptionalInt value() {
    return nodes;
  }

  /** Adds the option to the command that repeats a run. */
  String addedTo(String replay) {
    return nodes.isPresent() ? replay + " --nodes " + nodes.getAsInt() : replay;
  }
}
