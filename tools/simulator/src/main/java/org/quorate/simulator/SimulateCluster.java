package org.quorate.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.quorate.simulator.cluster.ClusterRun;
import org.quorate.simulator.ha.Run;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The command {@code simulate cluster}. */
@Command(
    name = "cluster",
    description = {
      "Runs the cluster file system, the leases and the HA manager together in",
      "simulated clusters of 2 to 5 nodes with faults. Checks that no guest runs",
      "twice, and that faults on a minority of the nodes stop nothing elsewhere and",
      "prevent no failover."
    },
    footer = {
      "",
      "Exit 0: passed; 1: an invariant was violated.",
      "",
      "Examples:",
      "  ./quorate simulate cluster --seeds 200",
      "  ./quorate simulate cluster --seeds 5000 --from 1000000 --all",
      "  ./quorate simulate cluster --seeds 20 --nodes 7",
      "  ./quorate simulate cluster --seed 46 --trace"
    },
    mixinStandardHelpOptions = true)
final class SimulateCluster implements Callable<Integer> {
  private static final int SEEDS_PER_LINE = 50;

  @Spec CommandSpec spec = CommandSpec.create();
  @Mixin Seeds seeds = new Seeds();
  @Mixin NodeCount nodes = new NodeCount();

  private final class Runs extends HaRuns {
    @Override
    public int seedsPerLine() {
      return SEEDS_PER_LINE;
    }

    @Override
    String replay(Run.Report report) {
      return nodes.addedTo(ClusterRun.replay(report.seed()));
    }

    @Override
    public Run.Report run(long seed) {
      return ClusterRun.of(seed, nodes.value(), null, null);
    }

    @Override
    public Run.Report told(long seed, boolean everything, Consumer<String> line) {
      return ClusterRun.of(seed, nodes.value(), everything ? line : null, everything ? null : line);
    }

    @Override
    public List<String> story(long seed) {
      List<String> lines = new ArrayList<>();
      told(seed, false, lines::add);
      return lines;
    }
  }

  @Override
  public Integer call() {
    return seeds.run(new Runs(), spec.commandLine().getOut());
  }
}
