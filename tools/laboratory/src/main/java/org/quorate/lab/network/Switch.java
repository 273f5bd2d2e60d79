package org.quorate.lab.network;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Network;
import org.quorate.lab.plan.Pdu;
import org.quorate.lab.plan.Site;
import org.quorate.lab.process.Command;

/**
 * The switch that connects nodes, BMCs and PDUs: a namespace with a bridge for each network.
 * Nothing of it appears in the host's namespace.
 */
public final class Switch {
  private static final String PREFIX_24 = "/24";

  /** The same on both sites, so that a migrated guest's neighbour entry stays valid. */
  private static final String GATEWAY_HARDWARE_ADDRESS = "02:70:00:00:03:fe";

  /** Creates the switch and the BMCs' namespace unless they exist. */
  public void create(LabPlan plan) {
    if (Namespaces.existing().contains(LabPlan.BMC_NAMESPACE)) {
      return; // created last, so everything else exists
    }
    Namespaces.delete(LabPlan.SWITCH_NAMESPACE);
    createBridges(Site.FIRST);
    createBmcNetwork(plan);
  }

  /** Creates the second cluster's switch and its link to the first, unless they exist. */
  public void createSecond(LabPaths paths) {
    if (!Namespaces.existing().contains(Site.SECOND.switchNamespace())) {
      createBridges(Site.SECOND);
    }
    ClusterLink.create(paths);
  }

  private static void createBridges(Site site) {
    Namespaces.create(site.switchNamespace());
    List<String> lines = new ArrayList<>(List.of("link set lo up"));
    for (Network network : Network.values()) {
      lines.add("link add " + network.bridge() + " type bridge forward_delay 0 mcast_snooping 0");
      lines.add("link set " + network.bridge() + " up");
    }
    String management = Network.MANAGEMENT.bridge();
    lines.add("link set " + management + " address " + GATEWAY_HARDWARE_ADDRESS);
    lines.add("addr add " + site.gateway() + PREFIX_24 + " dev " + management);
    Namespaces.ip(site.switchNamespace(), lines);
  }

  private static void createBmcNetwork(LabPlan plan) {
    Namespaces.create(LabPlan.BMC_NAMESPACE);
    cable(Site.FIRST, "bmc", LabPlan.BMC_NAMESPACE, "eth0", "02:70:00:00:03:ff");
    Namespaces.ip(
        LabPlan.SWITCH_NAMESPACE,
        List.of("link set bmc master " + Network.MANAGEMENT.bridge() + " up"));
    List<String> lines = new ArrayList<>(List.of("link set lo up", "link set eth0 up"));
    // The PDUs first: Linux removes all addresses of a subnet with the first one.
    for (Pdu pdu : Pdu.values()) {
      lines.add("addr add " + pdu.address() + PREFIX_24 + " dev eth0");
    }
    plan.nodes().forEach(node -> lines.add("addr add " + bmcAddress(node)));
    Namespaces.ip(LabPlan.BMC_NAMESPACE, lines);
  }

  /** Adds or removes the address of the BMC of {@code node}; without it, the BMC is unreachable. */
  public void connectBmc(LabNode node, boolean connected) {
    if (node.site() != Site.FIRST) {
      return; // it has none
    }
    String present = "addr replace " + bmcAddress(node); // deleting a missing address would fail
    Namespaces.ip(
        LabPlan.BMC_NAMESPACE,
        connected ? List.of(present) : List.of(present, "addr delete " + bmcAddress(node)));
  }

  private static String bmcAddress(LabNode node) {
    return node.bmcAddress() + PREFIX_24 + " dev eth0";
  }

  /**
   * Gives {@code node} a fresh network namespace with a link to every bridge, like a machine after
   * power-on. No state from its previous boot remains.
   */
  public void connect(LabNode node) {
    disconnect(node);
    Namespaces.create(node.namespace());
    List<String> ports = new ArrayList<>();
    List<String> interfaces = new ArrayList<>(List.of("link set lo up"));
    for (Network network : Network.values()) {
      String port = node.switchPort(network);
      String inside = network.interfaceName();
      cable(node.site(), port, node.namespace(), inside, node.hardwareAddress(network));
      ports.add("link set " + port + " master " + network.bridge() + " up");
      interfaces.add("link set " + inside + " up");
      if (network != Network.MANAGEMENT) {
        interfaces.add("addr add " + node.address(network) + PREFIX_24 + " dev " + inside);
      }
    }
    String management = Network.MANAGEMENT.interfaceName();
    String bridge = node.site().bridge();
    interfaces.add("link add " + bridge + " type bridge forward_delay 0 mcast_snooping 0");
    interfaces.add(
        "link set " + bridge + " address " + node.hardwareAddress(Network.MANAGEMENT) + " up");
    interfaces.add("link set " + management + " master " + bridge);
    interfaces.add("addr add " + node.address(Network.MANAGEMENT) + PREFIX_24 + " dev " + bridge);
    interfaces.add(
        "route add %s via %s"
            .formatted(node.site().other().managementNetwork(), node.site().gateway()));
    Namespaces.ip(node.namespace(), interfaces);
    Namespaces.ip(node.site().switchNamespace(), ports);
  }

  private static void cable(
      Site site, String port, String namespace, String inside, String address) {
    var unused =
        Command.of(
                "ip",
                "link",
                "add",
                port,
                "netns",
                site.switchNamespace(),
                "type",
                "veth",
                "peer",
                "name",
                inside,
                "address",
                address,
                "netns",
                namespace)
            .check();
  }

  /** Takes all ports of {@code node} down, so that it is unreachable. */
  public void portsDown(LabNode node) {
    Namespaces.ip(
        node.site().switchNamespace(),
        Arrays.stream(Network.values())
            .map(network -> "link set " + node.switchPort(network) + " down")
            .toList());
  }

  /** Removes the links and the namespace of {@code node}, as far as they exist. */
  public void disconnect(LabNode node) {
    for (Network network : Network.values()) {
      // Deleted by name first, because deleting a namespace removes its links only after a delay.
      var unused =
          Command.of(
                  "ip",
                  "-n",
                  node.site().switchNamespace(),
                  "link",
                  "delete",
                  node.switchPort(network))
              .run();
    }
    Namespaces.delete(node.namespace());
  }

  /** Removes every namespace of a lab. */
  public void delete() {
    Namespaces.existing().forEach(Namespaces::delete);
  }
}
