package org.quorate.cluster.link;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.quorate.cluster.config.CorosyncConfiguration;
import org.quorate.corosync.conf.ConfNode;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.linux.process.Deadline;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.net.Cidr;

/**
 * Adds, changes and removes links of a running cluster. All nodes must be online. A link is changed
 * only while another one connects all nodes; each step waits until all nodes have applied it, and a
 * link that does not come up is rolled back.
 */
public final class LinkChange {
  /** Every node reloads within seconds; a busy one may take longer. */
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** Queries a node. */
  public interface Nodes {
    /**
     * @throws IOException when it does not answer
     */
    LinkReport report(NodeName node) throws IOException;
  }

  private final CorosyncConfiguration configuration;
  private final Nodes nodes;
  private final Duration pause;

  /**
   * @param pause the interval between two polls of the nodes
   */
  public LinkChange(CorosyncConfiguration configuration, Nodes nodes, Duration pause) {
    this.configuration = configuration;
    this.nodes = nodes;
    this.pause = pause;
  }

  /** Adds a link, using each node's address in the network. */
  public void add(int link, Cidr network, Progress log) throws IOException, InterruptedException {
    if (links().contains(link)) {
      throw new Refused(
          Message.of(
              "link.exists", "link {link} already exists: change it, or use another number", link));
    }
    SortedMap<NodeName, LinkAddress> addresses = addresses(network, reports());
    requireFree(addresses);
    put(link, addresses, Map.of(), log);
  }

  /** The link moves to another network, while another link carries the cluster. */
  public void change(int link, Cidr network, Progress log)
      throws IOException, InterruptedException {
    SortedMap<NodeName, LinkAddress> before = of(link);
    Map<NodeName, LinkReport> reports = reports();
    SortedMap<NodeName, LinkAddress> after = addresses(network, reports);
    if (after.equals(before)) {
      log.line("link " + link + " already uses that network");
      return;
    }
    requireFree(after);
    requireOther(link, reports);
    Map<String, String> settings = configuration.read().linkSettings(link);
    take(link, log);
    try {
      put(link, after, settings, log);
    } catch (IOException | RuntimeException failed) {
      log.warn("reverting link " + link + " to its previous addresses");
      put(link, before, settings, log);
      throw failed;
    }
  }

  /**
   * Another address for one node. Corosync cannot change an address of a running link, so the link
   * is removed and added again, while a spare link with the new addresses connects the nodes.
   *
   * @param spare an unused link number
   * @param settings of the link's {@code interface} section
   */
  public record Move(
      NodeName node, int link, LinkAddress address, int spare, Map<String, String> settings) {}

  /** The old address is given up only when this link has connected. */
  public void addSpare(Move move, Progress log) throws IOException, InterruptedException {
    SortedMap<NodeName, LinkAddress> addresses = of(move.link());
    addresses.put(move.node(), move.address());
    log.line("link " + move.spare() + " temporarily replaces link " + move.link());
    configuration.change(conf -> conf.withLink(move.spare(), addresses));
  }

  /**
   * Continues from any point after {@link #addSpare} has begun; nothing is left to do without the
   * spare link.
   */
  public void moveFromSpare(Move move, Progress log) throws IOException, InterruptedException {
    if (!links().contains(move.spare())) {
      return;
    }
    int link = move.link();
    SortedMap<NodeName, LinkAddress> addresses = of(move.spare());
    if (links().contains(link) && !of(link).equals(addresses)) {
      awaitOrTake(move.spare(), log);
      take(link, log);
    }
    if (!links().contains(link)) {
      await("no node uses link " + link, report -> !report.links().containsKey(link));
      log.line("link " + link + ": " + addresses);
      configuration.change(conf -> conf.withLink(link, addresses, move.settings()));
    }
    await("all nodes are connected on link " + link, report -> report.isConnected(link));
    take(move.spare(), log);
  }

  public void remove(int link, Progress log) throws IOException, InterruptedException {
    var unused = of(link);
    requireOther(link, reports());
    take(link, log);
  }

  private void put(
      int link,
      SortedMap<NodeName, LinkAddress> addresses,
      Map<String, String> settings,
      Progress log)
      throws IOException, InterruptedException {
    log.line("link " + link + ": " + addresses);
    configuration.change(conf -> conf.withLink(link, addresses, settings));
    awaitOrTake(link, log);
  }

  private void awaitOrTake(int link, Progress log) throws IOException, InterruptedException {
    try {
      await("all nodes are connected on link " + link, report -> report.isConnected(link));
    } catch (IOException silent) {
      take(link, log);
      throw new ExplainedIOException(
          Message.of(
              "link.rolled-back",
              "{cause}. The change was rolled back: check cables and firewalls (UDP ports 5405 to 5412)",
              ErrorText.message(silent)),
          silent);
    }
    log.line("all nodes are connected on link " + link);
  }

  private void take(int link, Progress log) throws IOException, InterruptedException {
    configuration.change(conf -> conf.withoutLink(link));
    await("no node uses link " + link, report -> !report.links().containsKey(link));
    log.line("link " + link + " is removed on all nodes");
  }

  /** Waits until the condition holds on all nodes, with the newest configuration. */
  private void await(String what, Predicate<LinkReport> condition)
      throws IOException, InterruptedException {
    long version = configuration.read().configVersion();
    Deadline deadline = Deadline.after(LIMIT);
    while (true) {
      List<String> missing = new ArrayList<>();
      for (ConfNode node : configuration.read().nodes()) {
        if (!isSo(node.name(), version, condition)) {
          missing.add(node.name().value());
        }
      }
      if (missing.isEmpty()) {
        return;
      }
      if (deadline.hasPassed()) {
        throw new IOException(
            "timed out after "
                + LIMIT.toSeconds()
                + " s waiting until "
                + what
                + "; missing: "
                + String.join(", ", missing));
      }
      Thread.sleep(pause);
    }
  }

  private boolean isSo(NodeName node, long version, Predicate<LinkReport> condition) {
    try {
      LinkReport report = nodes.report(node);
      return Long.compareUnsigned(report.version(), version) >= 0 && condition.test(report);
    } catch (IOException | Refused away) {
      return false;
    }
  }

  private Map<NodeName, LinkReport> reports() throws IOException {
    Map<NodeName, LinkReport> reports = new TreeMap<>();
    for (ConfNode node : configuration.read().nodes()) {
      try {
        reports.put(node.name(), nodes.report(node.name()));
      } catch (IOException | Refused away) {
        throw new Refused(
            Message.of(
                "link.node-offline",
                "all nodes must be online to change links: {cause}",
                ErrorText.message(away)));
      }
    }
    return reports;
  }

  /** Each node's only address in the network. */
  private static SortedMap<NodeName, LinkAddress> addresses(
      Cidr network, Map<NodeName, LinkReport> reports) {
    SortedMap<NodeName, LinkAddress> addresses = new TreeMap<>();
    reports.forEach((node, report) -> {
      List<String> fitting =
          report.addresses().stream()
              .map(Cidr::text)
              .filter(network::isInSameNetwork)
              .distinct()
              .toList();
      if (fitting.size() != 1) {
        throw new Refused(
            Message.of(
                "link.not-one-address",
                "{node} has {addresses} in {network}: configure exactly one address per node in that network",
                node,
                fitting.isEmpty()
                    ? Message.of("link.has-no-address", "no address")
                    : Message.of("link.has-several-addresses", "several addresses"),
                network));
      }
      addresses.put(node, new LinkAddress(fitting.getFirst()));
    });
    return addresses;
  }

  private void requireFree(SortedMap<NodeName, LinkAddress> addresses) throws IOException {
    for (ConfNode node : configuration.read().nodes()) {
      for (Map.Entry<Integer, LinkAddress> link : node.links().entrySet()) {
        if (addresses.containsValue(link.getValue())) {
          throw new Refused(
              Message.of(
                  "link.address-used",
                  "link {link} already uses address {address} of {node}",
                  link.getKey(),
                  link.getValue(),
                  node.name()));
        }
      }
    }
  }

  private static void requireOther(int link, Map<NodeName, LinkReport> reports) {
    boolean carried =
        reports.values().iterator().next().links().keySet().stream()
            .filter(other -> other != link)
            .anyMatch(other -> reports.values().stream().allMatch(r -> r.isConnected(other)));
    if (!carried) {
      throw new Refused(
          Message.of(
              "link.would-partition",
              "no other link connects all nodes: removing link {link} would partition the cluster. Add another link first, with 'pvecm link add'",
              link));
    }
  }

  private List<Integer> links() throws IOException {
    return configuration.read().nodes().stream()
        .flatMap(node -> node.links().keySet().stream())
        .distinct()
        .toList();
  }

  private SortedMap<NodeName, LinkAddress> of(int link) throws IOException {
    CorosyncConf conf = configuration.read();
    SortedMap<NodeName, LinkAddress> addresses = new TreeMap<>();
    for (ConfNode node : conf.nodes()) {
      LinkAddress address = node.links().get(link);
      if (address == null) {
        throw new Refused(
            Message.of(
                "link.missing",
                "link {link} does not exist: the cluster's links are [{links}]",
                link,
                links()));
      }
      addresses.put(node.name(), address);
    }
    return addresses;
  }
}
