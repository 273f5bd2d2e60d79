package org.quorate.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.quorate.bench.clusterfs.ClusterFsBench;
import org.quorate.bench.clusterfs.ClusterFsBench.Part;
import org.quorate.bench.clusterfs.OtherBuild;
import org.quorate.bench.clusterfs.Report;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.report.LabFailure;
import org.quorate.lab.setup.Requirements;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "clusterfs",
    description =
        "Measure quorate-clusterfs on three real nodes with Corosync: file operations"
            + " through the mount, node join time, write stalls during membership changes, and"
            + " memory use. Results are compared with pmxcfs (from a separate run) and with this"
            + " machine's limits.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  ./bench clusterfs --quick",
      "  ./bench clusterfs --only reads --against /usr/lib/quorate",
      "  ./bench clusterfs --only operations,memory --json result.json"
    })
final class ClusterFsCommand extends BenchCommand {
  private static final double SECONDS = 5;
  private static final double QUICK_SECONDS = 1.5;

  @Option(names = "--quick", description = "Use short rounds and skip the 128 MiB tree.")
  boolean quick;

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "PART",
      description = "Run only these parts: ${COMPLETION-CANDIDATES}.")
  Set<Part> only = new LinkedHashSet<>(List.of(Part.values()));

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Also write the results to this JSON file.")
  Path json = Path.of("");

  /** The default is no release: it is the baseline of the results in the manual. */
  @Option(
      names = "--against",
      paramLabel = "BUILD",
      description =
          "Compare reads with this build: a git revision, or the directory of an installation"
              + " (default: ${DEFAULT-VALUE}, a build between 0.2.0 and 0.3.0).")
  String against = "5089ce71";

  @Override
  public Integer call() throws Exception {
    Requirements.checkMachine();
    boolean wanted = !json.toString().isEmpty();
    if (wanted && (Files.isDirectory(json) || !Files.isDirectory(json.resolveSibling(".")))) {
      throw new LabFailure(
          "cannot write %s: specify a file in an existing directory.".formatted(json));
    }
    Report report =
        new ClusterFsBench(
                LabPaths.fromProperties().product(),
                quick ? QUICK_SECONDS : SECONDS,
                quick,
                only,
                out)
            .run(new OtherBuild(LabPaths.fromProperties().home(), against));
    if (wanted) {
      Files.writeString(json, report.json());
    }
    return 0;
  }
}
