package org.quorate.health.checks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.guest.firewall.UnenforcedFirewall;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.node.NodeReport;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.GuestConfig;
import org.quorate.model.io.ErrorText;
import org.quorate.model.reference.NamedObject;
import org.quorate.model.tree.StoredGuest;

/** The check {@code firewall}: rules of Proxmox VE's firewall that are enabled and not enforced. */
public record FirewallCheck(ClusterFacts cluster) {
  public CheckOutcome run() throws IOException {
    UnenforcedFirewall firewall = new UnenforcedFirewall(cluster.ha().tree().root());
    // A node that has never published a report runs Proxmox VE, which enforces the rules.
    List<NodeName> nodes =
        cluster.nodes().stream()
            .filter(node -> cluster.view().published(node, NodeReport.KEY).isPresent())
            .toList();
    List<Finding> findings = new ArrayList<>();
    for (StoredGuest guest : cluster.ha().tree().guests().all()) {
      if (nodes.contains(guest.node())) {
        guest(firewall, guest).ifPresent(findings::add);
      }
    }
    for (NodeName node : nodes) {
      host(firewall, node).ifPresent(findings::add);
    }
    return CheckOutcome.of(
        Message.of("health.firewall.ok", "no guest or host relies on firewall rules"), findings);
  }

  private static Optional<Finding> guest(UnenforcedFirewall firewall, StoredGuest guest) {
    GuestType type = guest.type();
    VmId vmid = guest.id();
    String id = "firewall/" + vmid;
    Optional<Finding> finding;
    try {
      GuestConfig config = guest.config();
      finding =
          config.isTemplate()
              ? Optional.empty()
              : firewall
                  .ofGuest(type, vmid, config.settings())
                  .map(gap -> Finding.critical(id, gap.problem(), gap.remedy()));
    } catch (IOException | InvalidInput unreadable) {
      finding = Optional.of(unknown(id, Message.verbatim(type.label(vmid)), unreadable));
    }
    return finding.map(found -> found.about(Finding.VMID, vmid));
  }

  private static Optional<Finding> host(UnenforcedFirewall firewall, NodeName node) {
    String id = "firewall/node:" + node;
    Optional<Finding> finding;
    try {
      finding = firewall.ofHost(node).map(gap -> Finding.warning(id, gap.problem(), gap.remedy()));
    } catch (IOException unreadable) {
      finding =
          Optional.of(unknown(id, NamedObject.Kind.NODE.named(node.value()).label(), unreadable));
    }
    return finding.map(found -> found.about(Finding.NODE, node));
  }

  private static Finding unknown(String id, Message subject, Exception unreadable) {
    return Finding.warning(
        id,
        Message.of(
            "finding.firewall.unreadable",
            "{subject} may have firewall rules, which are not enforced: {reason}",
            subject,
            ErrorText.message(unreadable)),
        Message.of("remedy.firewall.unreadable", "Repair or remove the file."));
  }
}
