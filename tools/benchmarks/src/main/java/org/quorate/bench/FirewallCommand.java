package org.quorate.bench;

import org.quorate.bench.firewall.FirewallBench;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "firewall",
    description =
        "Measure the firewall in network namespaces: loading the rules of 1,000 guests compared"
            + " with nft alone, changing one guest's rules, and traffic with and without the"
            + " filter. Takes about 2 minutes.",
    footerHeading = "%nExamples:%n",
    footer = {"  ./bench firewall", "  ./bench firewall --runs 1"})
final class FirewallCommand extends BenchCommand {
  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "5",
      description = "How often each figure is measured (default: ${DEFAULT-VALUE}).")
  int runs;

  @Override
  public Integer call() throws Exception {
    return FirewallBench.runIsolated(Math.max(1, runs));
  }
}
