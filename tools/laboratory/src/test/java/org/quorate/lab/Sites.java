package org.quorate.lab;

import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Network;
import org.quorate.lab.plan.Pdu;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.Waiting;

/** The links between the sites of a lab, on all networks at once. */
final class Sites {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Pattern DROPPED = Pattern.compile("counter packets [1-9]");

  private Sites() {}

  /**
   * Cuts all traffic between two sites, including that to the other site's fence devices. The lab's
   * PDUs feed all nodes, so neither site reaches them. Returns when the switch has dropped a frame
   * between the sites.
   */
  static void part(List<LabNode> here, List<LabNode> there) {
    apply(rules(here, there) + rules(there, here));
    new Waiting("a dropped frame between the sites", "the switch's nftables", LIMIT)
        .until(() -> DROPPED.matcher(nft("list", "table", "bridge", "sites").check()).find());
  }

  /** Restores all connectivity. */
  static void join() {
    apply("");
  }

  private static String rules(List<LabNode> from, List<LabNode> to) {
    return """
        iifname { %s } oifname { %s } counter drop
        iifname { %s } ip daddr { %s } drop
    """
        .formatted(
            ports(from, List.of(Network.values())),
            ports(to, List.of(Network.values())),
            ports(from, List.of(Network.MANAGEMENT)),
            Stream.concat(
                    to.stream().map(LabNode::bmcAddress), Stream.of(Pdu.values()).map(Pdu::address))
                .collect(Collectors.joining(", ")));
  }

  private static String ports(List<LabNode> nodes, List<Network> networks) {
    return nodes.stream()
        .flatMap(node -> networks.stream().map(node::switchPort))
        .map(port -> '"' + port + '"')
        .collect(Collectors.joining(", "));
  }

  private static void apply(String rules) {
    String script =
        """
        table bridge sites
        delete table bridge sites
        table bridge sites {
          chain cut {
            type filter hook forward priority 0; policy accept;
        %s
          }
        }
        """
            .formatted(rules);
    var unused = nft("-f", "-").reading(script).check();
  }

  private static Command nft(String... arguments) {
    return Command.of(Stream.concat(Stream.of("nft"), Stream.of(arguments)).toList())
        .by(Namespaces.enter(LabPlan.SWITCH_NAMESPACE), " in the switch");
  }
}
