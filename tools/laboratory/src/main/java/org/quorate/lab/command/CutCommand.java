package org.quorate.lab.command;

import java.util.List;
import java.util.Map;
import org.quorate.lab.network.ClusterLink;
import org.quorate.lab.network.Cut;
import org.quorate.lab.network.Cuts;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.Network;
import org.quorate.lab.plan.Site;
import org.quorate.lab.report.LabFailure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "cut",
    description =
        "Cut a node's Corosync links in the switch. The storage and management networks stay"
            + " up, so you can still observe the node.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  ./lab cut node1               isolate it: both Corosync links",
      "  ./lab cut node1 --link 0      only the first",
      "  ./lab cut node1 --one-way     it receives packets, but cannot send any",
      "  ./lab cut far                 the link between the two clusters"
    })
final class CutCommand extends LabCommand {
  private static final Map<String, List<Network>> LINKS =
      Map.of(
          "0", List.of(Network.LINK0),
          "1", List.of(Network.LINK1),
          "all", List.of(Network.LINK0, Network.LINK1));

  @Parameters(
      index = "0",
      paramLabel = "NODE",
      description = "For example node1; or far, for the link to the second cluster.")
  String node = "";

  @Option(
      names = "--link",
      paramLabel = "0|1|all",
      defaultValue = "all",
      description = "The Corosync link to cut (default: all).")
  String link = "all";

  @Option(names = "--one-way", description = "Drop only the packets that the node sends.")
  boolean oneWay;

  @Override
  public Integer call() {
    if (isLink(node)) {
      if (oneWay || !link.equals("all")) {
        throw new LabFailure(
            "--link and --one-way apply to a node, not to the link between the clusters.");
      }
      var up = supervisor().status(); // refuses when the lab is not up
      ClusterLink.cut();
      out.println("cut: the link between the clusters");
      return 0;
    }
    LabNode target = node(node);
    if (target.site() != Site.FIRST) {
      throw new LabFailure(
          "The links of %s cannot be cut: use './lab cut far' or './lab power %s'."
              .formatted(node, node));
    }
    List<Network> networks = LINKS.get(link);
    if (networks == null) {
      throw new LabFailure("Unknown link '%s': use --link 0, 1 or all.".formatted(link));
    }
    var unused = supervisor().status(); // refuses when the lab is not up
    List<Cut> cuts = networks.stream().map(network -> new Cut(target, network, oneWay)).toList();
    new Cuts(paths.cutsFile()).add(cuts);
    cuts.forEach(cut -> out.println("cut: " + cut.description()));
    return 0;
  }
}
