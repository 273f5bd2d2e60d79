package org.quorate.lab.command;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.quorate.lab.cluster.Formation;
import org.quorate.lab.cluster.Members;
import org.quorate.lab.network.ClusterLink;
import org.quorate.lab.network.Cut;
import org.quorate.lab.network.Cuts;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Pdu;
import org.quorate.lab.plan.Site;
import org.quorate.lab.supervisor.Reply.NodeStatus;
import picocli.CommandLine.Command;

@Command(
    name = "status",
    description = "Show the status of each node: power, BMC, PDU outlets, watchdog and quorum.",
    footerHeading = "%nExample:%n",
    footer = "  ./lab status")
final class StatusCommand extends LabCommand {
  @Override
  public Integer call() {
    LabPlan plan = plan();
    List<NodeStatus> nodes = supervisor().status().nodes();
    out.printf(
        "%-7s %-8s %-13s %-8s %-9s %-8s %s%n",
        "node", "power", "BMC", "outlets", "watchdog", "quorate", "sees");
    for (NodeStatus status : nodes) {
      LabNode node = node(status.name());
      boolean fenced = node.site() == Site.FIRST;
      Members members =
          status.on()
              ? new Formation(plan, paths, progress()).members(node)
              : new Members(false, java.util.Set.of());
      out.printf(
          "%-7s %-8s %-13s %-8s %-9s %-8s %s%n",
          status.name(),
          status.on() ? "on" : status.crashed() ? "crashed" : "off",
          !fenced ? "-" : status.bmc() ? node.bmcAddress() : "dead",
          !fenced
              ? "-"
              : Arrays.stream(Pdu.values())
                  .map(pdu -> status.outletsOn().contains(pdu) ? "on" : "off")
                  .collect(Collectors.joining("/")),
          status.watchdogArmed() ? "armed" : "-",
          status.on() ? (members.quorate() ? "yes" : "no") : "-",
          members.online().stream().sorted().toList());
    }
    List<Cut> cuts = new Cuts(paths.cutsFile()).all();
    cuts.forEach(cut -> out.println("cut: " + cut.description()));
    if (hasSecondCluster() && ClusterLink.isCut()) {
      out.println("cut: the link between the clusters");
    }
    return 0;
  }
}
