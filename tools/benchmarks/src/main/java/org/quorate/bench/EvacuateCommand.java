package org.quorate.bench;

import java.util.List;
import org.quorate.bench.evacuate.EvacuateBench;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.report.LabFailure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "evacuate",
    description =
        "Measure how long HA's maintenance mode takes to empty a node of its running guests,"
            + " compared with plain QMP migrations of the same guests with TLS.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  ./bench evacuate",
      "  ./bench evacuate --used 0 --parallel 2   shows the fixed cost of a migration"
    })
final class EvacuateCommand extends BenchCommand {
  @Option(
      names = "--guests",
      paramLabel = "N",
      defaultValue = "20",
      description = "Number of guests (default: ${DEFAULT-VALUE}).")
  int guests;

  @Option(
      names = "--used",
      paramLabel = "MIB",
      defaultValue = "384",
      description =
          "Memory that each guest fills, besides its kernel's (default: ${DEFAULT-VALUE}).")
  int used;

  @Option(
      names = "--parallel",
      paramLabel = "N",
      split = ",",
      defaultValue = "1,2,4",
      description = "Numbers of simultaneous plain migrations to try (default: ${DEFAULT-VALUE}).")
  List<Integer> parallel = List.of();

  @Override
  public Integer call() throws Exception {
    if (guests < 1 || used < 0 || parallel.stream().anyMatch(number -> number < 1)) {
      throw new LabFailure("--guests and --parallel must be at least 1, and --used at least 0.");
    }
    new EvacuateBench(LabPaths.fromProperties().home(), out).run(guests, used, parallel);
    return 0;
  }
}
