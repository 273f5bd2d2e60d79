package org.quorate.bench;

import org.quorate.bench.idle.IdleBench;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.report.LabFailure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "idle",
    description =
        "Measure the CPU time and memory of the daemons on an idle HA master with 100 running"
            + " guests, in a three-node lab. It needs 8 GiB of free memory.",
    footerHeading = "%nExamples:%n",
    footer = {"  ./bench idle", "  ./bench idle --containers 40 --minutes 2"})
final class IdleCommand extends BenchCommand {
  /** Each needs one of the lab's 64 loop devices. */
  private static final int CONTAINERS_MAX = 50;

  @Option(
      names = "--containers",
      paramLabel = "N",
      defaultValue = "5",
      description = "How many of the guests are containers (default: ${DEFAULT-VALUE}).")
  int containers;

  @Option(
      names = "--minutes",
      paramLabel = "N",
      defaultValue = "15",
      description = "Measure N minutes, and judge the last ten (default: ${DEFAULT-VALUE}).")
  int minutes;

  @Override
  public Integer call() throws Exception {
    if (containers < 0 || containers > CONTAINERS_MAX) {
      throw new LabFailure("--containers takes 0 to " + CONTAINERS_MAX + ".");
    }
    new IdleBench(LabPaths.fromProperties().home(), out).run(containers, Math.max(1, minutes));
    return 0;
  }
}
