package org.quorate.simulator;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.quorate.simulator.ha.ImpairedRun;
import org.quorate.simulator.ha.Run;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code simulate ha}. */
@Command(
    name = "ha",
    description = {
      "Runs the HA manager in simulated clusters of 3 to 5 nodes with faults, and checks"
          + " that no guest",
      "runs twice or stays down. An invariant violation is printed with the events that led to it.",
      "Negative seeds have containers beside the VMs."
    },
    footer = {
      "",
      "Exit 0: passed; 1: an invariant was violated.",
      "",
      "Examples:",
      "  ./quorate simulate ha --seeds 5000",
      "  ./quorate simulate ha --seeds 100000 --from 1000000",
      "  ./quorate simulate ha --seeds 200 --from -200",
      "  ./quorate simulate ha --seeds 20 --nodes 32",
      "  ./quorate simulate ha --seeds 500 --impairments",
      "  ./quorate simulate ha --seed 46 --trace"
    },
    mixinStandardHelpOptions = true)
final class SimulateHa implements Callable<Integer> {
  private static final int SEEDS_PER_LINE = 1000;

  @Spec CommandSpec spec = CommandSpec.create();

  @Mixin Seeds seeds = new Seeds();
  @Mixin NodeCount nodes = new NodeCount();

  @Option(
      names = "--impairments",
      description = "add lost uplinks, failing hardware and other impairments")
  boolean impairments;

  private final class Runs extends HaRuns {

    @Override
    public int seedsPerLine() {
      return SEEDS_PER_LINE;
    }

    @Override
    String replay(Run.Report report) {
      return nodes.addedTo(impairments ? ImpairedRun.replay(report) : report.replay());
    }

    @Override
    public Run.Report run(long seed) {
      return run(seed, terms -> terms);
    }

    private Run.Report run(long seed, UnaryOperator<Run.Terms> options) {
      return impairments
          ? ImpairedRun.of(seed, nodes.value(), options.apply(ImpairedRun.terms()))
          : Run.of(seed, nodes.value(), options.apply(Run.Terms.usual()));
    }

    @Override
    public Run.Report told(long seed, boolean everything, Consumer<String> line) {
      return run(seed, usual -> everything ? usual.traced(line) : usual.told(line));
    }

    @Override
    public List<String> story(long seed) {
      return impairments ? ImpairedRun.story(seed, nodes.value()) : Run.story(seed, nodes.value());
    }
  }

  @Override
  public Integer call() {
    return seeds.run(new Runs(), spec.commandLine().getOut());
  }
}
