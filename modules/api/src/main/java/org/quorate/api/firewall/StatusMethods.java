package org.quorate.api.firewall;

import java.util.List;
import java.util.function.Predicate;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.firewall.overview.ClusterFirewallStatus;
import org.quorate.firewall.overview.CompiledFirewall;
import org.quorate.firewall.overview.FirewallNetworks;
import org.quorate.firewall.overview.FirewallOverview;
import org.quorate.firewall.overview.GuestFirewallStatus;
import org.quorate.firewall.overview.NodeFirewallStatus;
import org.quorate.firewall.reachability.FirewallSimulation;
import org.quorate.firewall.reachability.PacketQuery;
import org.quorate.firewall.reachability.Reachability;
import org.quorate.model.GuestType;

/** Shows what the firewall does. */
record StatusMethods(FirewallOverview overview) implements MethodSet {
  private static final Permission NODE = Permission.on("/nodes/{node}", "Sys.Audit");
  private static final Permission CLUSTER = Permission.on("/", "Sys.Audit");
  private static final Permission LINES =
      Permission.partial("lines only of the firewall files that the caller may read");

  @Override
  public List<Method> methods() {
    return List.of(
        get(
            FileScope.CLUSTER + "/status",
            "Get the firewall status of all nodes.",
            CLUSTER.and(LINES),
            Answering.with(ClusterFirewallStatus.class, call -> overview.cluster(readable(call)))),
        get(
            FileScope.NODE + "/status",
            "Get the node's firewall status.",
            NODE.and(LINES),
            Answering.with(
                NodeFirewallStatus.class,
                call -> overview.node(call.node()).shownTo(readable(call)))),
        guest(GuestType.VM),
        guest(GuestType.CONTAINER),
        get(
            FileScope.NODE + "/compile",
            "Show the nftables ruleset that the firewall files give for the node and its guests.",
            NODE.and(CLUSTER, Permission.on("/vms", "VM.Audit")),
            Answering.with(
                CompiledFirewall.class, _ -> new CompiledFirewall(overview.firewall().compile()))),
        get(
            FileScope.NODE + "/localnet",
            "Show the local network, the management addresses and the traffic that always passes.",
            NODE.and(CLUSTER),
            Answering.with(
                FirewallNetworks.class, _ -> FirewallNetworks.of(overview.firewall().localnet()))),
        simulate());
  }

  private Method guest(GuestType type) {
    return get(
        FileScope.baseOf(type) + "/status",
        "Show whether the guest is filtered, and the problems of its rules.",
        Permission.on("/vms/{vmid}", "VM.Audit").and(LINES),
        Answering.with(
            GuestFirewallStatus.class, call -> overview.guest(type, call.vmid(), readable(call))));
  }

  private Method simulate() {
    Type word = FirewallParameters.NAME;
    return new Method(
        Verb.GET,
        FileScope.NODE + "/simulate",
        "Show whether the firewall accepts a new connection, and which line decides.",
        Parameters.builder()
            .optional(
                "from",
                word,
                "The sender: outside (default), outside/INTERFACE, host, host/NODE, vmID, ctID or"
                    + " vmID/netN")
            .optional("to", word, "The receiver, in the same form; default: host")
            .optional("via", word, "A node that routes the packet: host or host/NODE")
            .optional("source", word, "The source address; default: the sender's")
            .optional("dest", word, "The destination address; default: the receiver's")
            .optional("protocol", word, "The IP protocol's name or number; default: tcp")
            .optional("sport", word, "The source port; default: 49152")
            .optional(
                "dport", word, "The destination port's number or service name; default: 49152")
            .optional("icmp-type", word, "The ICMP type; default: echo-request")
            .build(),
        FirewallRights.SIMULATION.and(LINES),
        Answering.with(
            FirewallSimulation.class,
            call ->
                new Reachability(overview)
                    .simulate(
                        Reachability.Route.of(call.all(), call.node()),
                        PacketQuery.of(call.all()),
                        readable(call))));
  }

  private static Method get(String path, String description, Permission may, Handler handler) {
    return new Method(Verb.GET, path, description, Parameters.none(), may, handler);
  }

  private static Predicate<String> readable(Call call) {
    return file -> FirewallRights.mayRead(call, file);
  }
}
