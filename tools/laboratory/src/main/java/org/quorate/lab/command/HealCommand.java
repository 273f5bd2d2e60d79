package org.quorate.lab.command;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.lab.network.ClusterLink;
import org.quorate.lab.network.Cuts;
import org.quorate.lab.plan.LabNode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "heal",
    description = "Restore the links of a node, or all links if none is given.",
    footerHeading = "%nExamples:%n",
    footer = {"  ./lab heal", "  ./lab heal node1"})
final class HealCommand extends LabCommand {
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "NODE",
      description = "For example node1; or far, for the link to the second cluster.")
  @Nullable String node;

  @Override
  public Integer call() {
    boolean link = node != null && isLink(node);
    Optional<LabNode> target = link ? Optional.empty() : Optional.ofNullable(node).map(this::node);
    var unused = supervisor().status(); // refuses when the lab is not up
    if (target.isEmpty() && hasSecondCluster()) {
      ClusterLink.heal();
      out.println("mended: the link between the clusters");
    }
    if (link) {
      return 0;
    }
    new Cuts(paths.cutsFile()).heal(target);
    out.println("mended: " + target.map(LabNode::name).orElse("all nodes"));
    return 0;
  }
}
