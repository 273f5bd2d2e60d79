package org.quorate.simulator;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.quorate.simulator.update.Run;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The command {@code simulate update}. */
@Command(
    name = "update",
    description = {
      "Runs rolling updates in simulated clusters of 2 to 5 nodes with faults.",
      "Stops at the first seed that violates an invariant."
    },
    footer = {
      "",
      "Exit 0: passed; 1: an invariant was violated.",
      "",
      "Examples:",
      "  ./quorate simulate update --seeds 2000",
      "  ./quorate simulate update --seed 46 --trace"
    },
    mixinStandardHelpOptions = true)
final class SimulateUpdate implements Callable<Integer> {
  private static final int SEEDS_PER_LINE = 2000;

  @Spec CommandSpec spec = CommandSpec.create();
  @Mixin Seeds seeds = new Seeds();

  /** Counts the runs by their last state. */
  private static final class Runs implements Seeds.Kind<Run.Report> {
    private final Map<String, Long> states = new TreeMap<>();

    @Override
    public int seedsPerLine() {
      return SEEDS_PER_LINE;
    }

    @Override
    public Seeds.Result result(Run.Report report) {
      return new Seeds.Result(
          report.seed(),
          report.violation(),
          report.checks(),
          report.faults(),
          report.settledMs(),
          report.replay());
    }

    @Override
    public Run.Report run(long seed) {
      return Run.of(seed, _ -> {});
    }

    /** These runs have only a full trace. */
    @Override
    public Run.Report told(long seed, boolean everything, Consumer<String> line) {
      return everything ? Run.of(seed, line) : run(seed);
    }

    @Override
    public List<String> story(long seed) {
      return List.of();
    }

    @Override
    public void add(Run.Report report) {
      states.merge(report.state().word(), 1L, Long::sum);
    }

    @Override
    public String progress() {
      return states.toString();
    }

    @Override
    public String sum() {
      return progress();
    }

    @Override
    public String seconds(long ms) {
      return Long.toString(ms / 1000);
    }
  }

  @Override
  public Integer call() {
    return seeds.run(new Runs(), spec.commandLine().getOut());
  }
}
