package org.quorate.bench;

import java.util.EnumSet;
import java.util.Set;
import org.quorate.bench.size.SizeBench;
import org.quorate.bench.size.SizeBench.Part;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.setup.Requirements;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "size",
    description =
        "Measure a cluster of 16 nodes with 5,000 guests: joining, writing and losing a node,"
            + " compared with Corosync alone; explanations, forecasts and /metrics; and the memory of the three daemons, compared with"
            + " their heap limits. It needs 8 GiB of free memory.",
    footerHeading = "%nExamples:%n",
    footer = {"  ./bench size", "  ./bench size --only writes", "  ./bench size --only memory"})
final class SizeCommand extends BenchCommand {
  @Option(
      names = "--only",
      split = ",",
      paramLabel = "PART",
      description = "Run only these parts: ${COMPLETION-CANDIDATES}.")
  Set<Part> only = EnumSet.allOf(Part.class);

  @Override
  public Integer call() throws Exception {
    Requirements.checkMachine();
    new SizeBench(LabPaths.fromProperties().product(), out).run(only);
    return 0;
  }
}
