package org.quorate.bench;

import org.quorate.bench.failover.FailoverBench;
import org.quorate.bench.failover.Scenario;
import org.quorate.bench.failover.Setting;
import org.quorate.lab.plan.LabPaths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "failover",
    description =
        "From a node's failure to its guest's restart on another one, phase by phase, in a lab of"
            + " three nodes with fence devices.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  ./bench failover --runs 20",
      "  ./bench failover --runs 20 --fault power",
      "  ./bench failover --fault power-bmc-only",
      "  ./bench failover --runs 20 --token 500",
      "  ./bench failover --without-devices",
      "  ./bench failover --runs 1 --timeline   what happens when?"
    })
final class FailoverCommand extends BenchCommand {
  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "5",
      description = "How many failovers (default: ${DEFAULT-VALUE}).")
  int runs;

  @Option(
      names = "--fault",
      paramLabel = "FAULT",
      description = {
        "crash (default): the host hangs, and its BMC proves it off.",
        "power: host and BMC lose power, and the PDUs prove it off.",
        "power-bmc-only: the same without PDUs, so the lease has to expire."
      })
  Scenario scenario = Scenario.CRASH;

  @Option(names = "--timeline", description = "Print the timeline of each failover, too.")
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
    Setting setting = new Setting(token, !withoutDevices, scenario);
    new FailoverBench(LabPaths.fromProperties().home(), Math.max(1, runs), timeline, setting, out)
        .run();
    return 0;
  }
}
