package org.quorate.lab.command;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Site;
import org.quorate.lab.report.Progress;
import org.quorate.lab.setup.BringUp;
import org.quorate.lab.setup.LabState;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "up",
    description =
        "Start the lab: namespaces, BMCs, nodes, and a cluster formed with pvecm. The disks"
            + " of an earlier lab are reused.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  ./lab up",
      "  ./lab up --nodes 5 --fresh",
      "  ./lab up --fresh --second-cluster",
      "  ./lab up --fresh --no-cluster   to form one in the console or with pvecm"
    })
final class UpCommand extends LabCommand {
  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of nodes, 1 to 9 (default: 3).")
  @Nullable Integer nodes;

  @Option(names = "--fresh", description = "Delete the nodes' disks and the shared storage first.")
  boolean fresh;

  @Option(
      names = "--no-cluster",
      description = "Leave the nodes standalone, as after installation.")
  boolean apart;

  @Option(
      names = "--containers",
      description =
          "Let the nodes run LXC containers from their next boot on; needs cgroup v1 on this host.")
  boolean containers;

  @Option(
      names = "--second-cluster",
      paramLabel = "N",
      arity = "0..1",
      fallbackValue = "2",
      description =
          "Add the cluster 'far' of N nodes (default: 2) to a new lab, behind a link with a round trip of 40 ms.")
  @Nullable Integer second;

  @Override
  public Integer call() throws Exception {
    long startNs = System.nanoTime();
    Progress progress = progress();
    if (containers) {
      paths.enableContainers();
    } else if (fresh) {
      Files.deleteIfExists(paths.containersMarker());
    }
    BringUp bringUp = new BringUp(paths, progress);
    if (second != null) {
      bringUp = bringUp.withSecondCluster(second);
    }
    LabPlan plan = bringUp.up(Optional.ofNullable(nodes), fresh, !apart);
    progress.say("The lab is up after %.1f s.".formatted((System.nanoTime() - startNs) / 1e9));
    showConsoles(plan, paths, progress);
    return 0;
  }

  static void showConsoles(LabPlan plan, LabPaths paths, Progress progress) {
    List<LabNode> nodes = new ArrayList<>(plan.nodes());
    LabState.load(paths, Site.SECOND).ifPresent(far -> nodes.addAll(far.nodes()));
    for (LabNode node : nodes) {
      progress.say("  %-5s  https://127.0.0.1:%d".formatted(node.name(), node.hostPort()));
    }
    progress.say("The root password is in " + paths.passwordFile() + ".");
  }
}
