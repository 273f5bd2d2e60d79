package org.quorate.bench;

import java.util.List;
import org.quorate.bench.migrate.MigrateBench;
import org.quorate.bench.migrate.ReplicatedBench;
import org.quorate.lab.plan.LabPaths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "migrate",
    description =
        "Measure live migration between two nodes, with guests of 128 MiB and 1 GiB that are"
            + " idle or dirty 50 MB of memory per second, and one of 4 GiB with used memory."
            + " Results are compared with a plain QMP"
            + " migration of the same QEMU and with libvirt.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  ./bench migrate --rounds 10",
      "  ./bench migrate --targets --skip 4 --rounds 3   only the guest with 3 GiB in use",
      "  ./bench migrate --rounds 1 --guests 1   a quick smoke test"
    })
final class MigrateCommand extends BenchCommand {
  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "6",
      description = "Number of migrations of each guest (default: ${DEFAULT-VALUE}).")
  int rounds;

  @Option(
      names = "--guests",
      paramLabel = "N",
      defaultValue = "5",
      description = "Use only the first N guests; the small idle guest is first.")
  int guests;

  @Option(names = "--skip", paramLabel = "N", description = "Leave out the first N guests.")
  int skipped;

  @Option(names = "--targets", description = "Measure only the methods that the targets compare.")
  boolean targetsOnly;

  @Option(names = "--each", description = "Also print the figures of each migration.")
  boolean each;

  @Option(
      names = "--connections",
      paramLabel = "N",
      split = ",",
      defaultValue = "1,2,4",
      description =
          "Numbers of TLS connections for libvirt; the fastest is the peer (default: ${DEFAULT-VALUE}).")
  List<Integer> connections = List.of();

  @Option(
      names = "--replicated",
      description =
          "Instead, measure the downtime with a replicated disk and with a local one, compared"
              + " with shared storage.")
  boolean replicated;

  @Override
  public Integer call() throws Exception {
    if (replicated) {
      new ReplicatedBench(LabPaths.fromProperties().home(), Math.max(1, rounds), out).run();
      return 0;
    }
    new MigrateBench(
            LabPaths.fromProperties().home(),
            Math.max(1, rounds),
            new MigrateBench.Selection(guests, skipped, targetsOnly, each, connections),
            out)
        .run();
    return 0;
  }
}
