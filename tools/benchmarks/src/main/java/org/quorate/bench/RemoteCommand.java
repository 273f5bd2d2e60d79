package org.quorate.bench;

import java.util.OptionalInt;
import org.quorate.bench.remote.RemoteBench;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.report.LabFailure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "remote",
    description =
        "Measure the first sync of a running VM to another cluster, over a link with a round trip"
            + " of 40 ms, compared with a bare TLS stream of the same data.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  ./bench remote",
      "  ./bench remote --rate 100 --size 256   on a link of 100 Mbit/s"
    })
final class RemoteCommand extends BenchCommand {
  @Option(
      names = "--size",
      paramLabel = "MIB",
      defaultValue = "2048",
      description = "Random data on the VM's disk (default: ${DEFAULT-VALUE}).")
  int size;

  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of syncs and of streams (default: ${DEFAULT-VALUE}).")
  int runs;

  @Option(
      names = "--rate",
      paramLabel = "MBIT",
      defaultValue = "0",
      description = "Limit the link to that many Mbit/s (default: 0, no limit).")
  int rate;

  @Override
  public Integer call() throws Exception {
    if (size < 1 || runs < 1 || rate < 0) {
      throw new LabFailure("--size and --runs must be at least 1, and --rate at least 0.");
    }
    new RemoteBench(LabPaths.fromProperties().home(), out)
        .run(size, runs, rate == 0 ? OptionalInt.empty() : OptionalInt.of(rate));
    return 0;
  }
}
