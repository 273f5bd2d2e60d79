package org.quorate.bench;

import org.quorate.bench.api.ApiBench;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.setup.Requirements;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "api",
    description =
        "Measure quorate-api on a real node: reads compared with a minimal server that sends"
            + " the same bytes, logins, guest configuration changes, and whether failed logins"
            + " delay other requests. Takes about 2 minutes.",
    footerHeading = "%nExamples:%n",
    footer = {"  ./bench api", "  ./bench api --seconds 1"})
final class ApiCommand extends BenchCommand {
  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "4",
      description = "How long each request is repeated (default: ${DEFAULT-VALUE}).")
  double seconds;

  @Override
  public Integer call() throws Exception {
    Requirements.checkMachine();
    new ApiBench(LabPaths.fromProperties().product(), Math.max(0.1, seconds), out).run();
    return 0;
  }
}
