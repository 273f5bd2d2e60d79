package org.quorate.bench;

import org.quorate.bench.failover.FailoverBench;
import org.quorate.bench.failover.Setting;
import org.quorate.lab.plan.LabPaths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "failover",
    description =
        "From a node's power cut to its guest's restart on another one, phase by phase, in a lab of"
            + " three nodes with fence devices.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  ./bench failover --runs 20",
      "  ./bench failover --runs 20 --token 500",
      "  ./bench failover --without-devices",
      "  ./bench failover --runs 1 --timeline   what happens when?"
    })
final class FailoverCommand extends BenchCommand {
  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "5",
      description = "How often power is cut (default: ${DEFAULT-VALUE}).")
  int runs;

  @Option(names = "--timeline", description = "Print the timeline of each cut, too.")
  boolean timeline;

  @Option(
      names = "--token",
      paramLabel = "MS",
      description = "Corosync's token, with a coefficient of 0 (default: a new cluster's).")
  int token;

  @Option(
      names = "--without-devices",
      description = "No node has a fence device: a lost one's lease is waited for.")
  boolean withoutDevices;

  @Override
  public Integer call() throws Exception {
    Setting setting = new Setting(token, !withoutDevices);
    new FailoverBench(LabPaths.fromProperties().home(), Math.max(1, runs), timeline, setting, out)
        .run();
    return 0;
  }
}
