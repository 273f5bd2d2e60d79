package org.quorate.firewall.overview;

import java.util.List;
import java.util.function.Predicate;
import org.quorate.firewall.node.FirewallStatus;
import org.quorate.model.NodeName;

/**
 * The firewall of a node.
 *
 * @param enable the cluster's switch
 * @param guests how many have rules in the kernel
 */
public record NodeFirewallStatus(
    NodeName node,
    boolean enable,
    FirewallStatus.State state,
    boolean hostFiltered,
    int guests,
    List<FirewallFinding> problems) {
  /** Without the details of the files that the caller may not audit. */
  public NodeFirewallStatus shownTo(Predicate<String> mayAudit) {
    return new NodeFirewallStatus(
        node,
        enable,
        state,
        hostFiltered,
        guests,
        problems.stream().map(problem -> problem.shownTo(mayAudit)).distinct().toList());
  }
}
