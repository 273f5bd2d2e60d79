package org.quorate.api.daemon;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.quorate.firewall.config.FileProblem;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.References;
import org.quorate.firewall.config.RuleResolver;
import org.quorate.firewall.node.NodeFirewall;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.guest.firewall.GuestFirewall;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.tree.Tree;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.tree.reference.NamedObject;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's firewall as the guests see it. */
record FilteredGuests(NodeFirewall firewall, Tree tree) implements GuestFirewall {
  private static final Logger LOG = LoggerFactory.getLogger(FilteredGuests.class);

  static GuestInterface device(Port port) {
    return new GuestInterface(
        port.index(),
        port.name(),
        port.mac(),
        port.addresses().stream().flatMap(address -> Address.parse(address).stream()).toList(),
        port.segment());
  }

  @Override
  public void admit(VmId vmid, List<Port> ports) throws IOException, InterruptedException {
    try {
      firewall.log().begin(vmid, new GuestIdentities(tree.root()));
    } catch (IOException | Refused unrecorded) { // a full disk must not prevent a start
      LOG.warn(
          "cannot attribute the firewall log to guest {}: {}",
          vmid,
          ErrorText.describe(unrecorded));
    }
    try {
      firewall.admit(vmid, ports.stream().map(FilteredGuests::device).toList());
    } catch (Refused refused) {
      throw new ExplainedIOException(refused.message(), refused);
    }
  }

  @Override
  public void readmit(VmId vmid, List<Port> ports) throws IOException, InterruptedException {
    try {
      firewall.readmit(vmid, ports.stream().map(FilteredGuests::device).toList());
    } catch (Refused refused) {
      throw new ExplainedIOException(refused.message(), refused);
    }
  }

  @Override
  public void release(VmId vmid, String port) {
    firewall.release(vmid, port::equals);
  }

  @Override
  public void release(VmId vmid) {
    firewall.release(vmid, _ -> true);
  }

  @Override
  public Optional<Message> obstacle(VmId vmid) throws IOException {
    return firewall.obstacle(vmid);
  }

  @Override
  public boolean guards(VmId vmid) throws IOException {
    return firewall.guards(vmid);
  }

  @Override
  public Enforcement enforcement() throws IOException {
    if (!firewall.isEnforced()) {
      return Enforcement.OFF;
    }
    return firewall.isStopped() ? Enforcement.STOPPED : Enforcement.ENFORCED;
  }

  @Override
  public List<NamedObject> clusterNames(VmId vmid, String rules) {
    return References.clusterNames(FirewallFile.parse(FirewallPath.guest(vmid), rules));
  }

  @Override
  public Optional<Message> error(VmId vmid, String rules) throws IOException {
    FirewallPath cluster = FirewallPath.CLUSTER;
    return new RuleResolver(
            FirewallFile.parse(cluster, tree.read(cluster.path()).orElse("")), AddressSet.EMPTY)
        .check(FirewallFile.parse(FirewallPath.guest(vmid), rules)).stream()
            .filter(FileProblem::isError)
            .findFirst()
            .map(FileProblem::located);
  }

  @Override
  public Optional<Message> notice(VmId vmid) {
    try {
      return firewall.notice(vmid);
    } catch (IOException | Refused unknown) {
      return Optional.of(ErrorText.message(unknown).about("firewall"));
    }
  }
}
