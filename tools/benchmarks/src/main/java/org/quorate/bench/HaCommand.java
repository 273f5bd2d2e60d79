package org.quorate.bench;

import org.quorate.bench.ha.HaBench;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "ha",
    description =
        "Measure an HA manager round in steady state and after a node failure, for 20 nodes"
            + " with 2,000 services and 50 nodes with 10,000, compared with Proxmox VE's results"
            + " (from another machine), and its scaling up to 100 nodes with 50,000. Does not need"
            + " root; takes about 2 minutes.",
    footerHeading = "%nExamples:%n",
    footer = {"  ./bench ha", "  ./bench ha --rounds 100"})
final class HaCommand extends BenchCommand {
  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "25",
      description = "Number of measurements of each round (default: ${DEFAULT-VALUE}).")
  int rounds;

  @Override
  public Integer call() throws Exception {
    new HaBench(out, Math.max(1, rounds)).run();
    return 0;
  }
}
