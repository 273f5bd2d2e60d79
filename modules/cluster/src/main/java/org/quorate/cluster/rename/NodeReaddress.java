package org.quorate.cluster.rename;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.quorate.cluster.link.HostNetwork;
import org.quorate.cluster.link.LinkChange;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.corosync.conf.ConfNode;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.host.system.Services;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.config.CephConfig;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery;
import org.quorate.operations.journal.RunningOperation;

/**
 * Moves this node to addresses that its host already has: first each Corosync link, then the
 * management address. Its guests keep running. The recovery completes the link or address that was
 * being changed; a repeated command does the rest.
 */
public final class NodeReaddress {
  private static final String LINK = "link";
  private static final String ADDRESS = "address";
  private static final String PREVIOUS = "previous";
  private static final String SPARE = "spare";

  /** Precedes the details that hold the link's {@code interface} section. */
  private static final String SETTING = "interface.";

  static final OperationKind KIND =
      OperationKind.persistent("node-readdress", "preparing", LINK, ADDRESS);

  private final NodeChange node;
  private final LinkChange links;
  private final HostNetwork network;

  public NodeReaddress(NodeChange node, LinkChange links, HostNetwork network) {
    this.node = node;
    this.links = links;
    this.network = network;
  }

  public void registerRecovery() {
    node.journal().register(KIND, this::recover);
  }

  public void run(
      Optional<LinkAddress> management, SortedMap<Integer, LinkAddress> wanted, Progress log)
      throws IOException, InterruptedException {
    if (management.isEmpty() && wanted.isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "readdress.no-address",
              "no new address: give --address, or one of --link0 to --link7"));
    }
    node.awaitRecovery(KIND, log);
    ClusterInfo info = node.state().now();
    SortedMap<Integer, LinkAddress> before = ownLinks(info);
    String previous = NodeChange.address(info);
    Set<String> replaced = new TreeSet<>();
    management
        .filter(address -> LinkAddress.isUnicast(previous) && !same(address.value(), previous))
        .ifPresent(address -> replaced.add(previous));
    before.forEach((link, old) -> {
      if (!wanted.getOrDefault(link, old).equals(old)) {
        replaced.add(old.value());
      }
    });
    List<Message> obstacles = node.obstacles(info);
    checkMonitors(replaced, obstacles);
    checkLinks(info, wanted, obstacles);
    if (management.isPresent()) {
      checkManagement(info, management.get(), obstacles);
    }
    NodeChange.refuse(
        Message.of("readdress.action", "change the addresses of node {node}", node.self()),
        obstacles);
    Operation planned = KIND.of(NodeChange.SUBJECT);
    try (RunningOperation running = node.journal().begin(planned)) {
      node.claim();
      for (Map.Entry<Integer, LinkAddress> link : wanted.entrySet()) {
        if (!link.getValue().equals(before.get(link.getKey()))) {
          Operation step =
              linkStep(planned, link.getKey(), link.getValue(), spare(before).orElseThrow());
          running.update(earlier -> step);
          links.addSpare(move(step), log);
          links.moveFromSpare(move(step), log);
        }
      }
      node.daemon().renewCertificate();
      if (management.isPresent()) {
        Operation step =
            node.ha()
                .recorded(planned, log)
                .with(ADDRESS, management.get())
                .with(PREVIOUS, previous);
        running.update(earlier -> step);
        if (!same(management.get().value(), previous)) {
          node.ha().begin(log);
        }
        running.advance(ADDRESS);
        announce(step, log);
      }
      node.release(running.operation(), log);
      running.finish();
    }
    report(management, replaced, log);
    node.requireAnnounced();
  }

  private void report(Optional<LinkAddress> management, Set<String> replaced, Progress log)
      throws IOException {
    ClusterInfo info = node.state().now();
    String announced = NodeChange.address(info);
    if (management.filter(address -> !same(address.value(), announced)).isPresent()) {
      throw new IOException(
          "node %s still announces %s, to which its name resolves first: correct /etc/hosts or /etc/nsswitch.conf, and repeat the command"
              .formatted(node.self(), announced));
    }
    for (String old : replaced) {
      node.warnOfMentions(old, (file, text) -> text, log);
      if (same(old, announced)
          || ownLinks(info).values().stream().anyMatch(one -> same(one.value(), old))) {
        log.warn(
            "keep " + old + " on this host: it is still its management address or that of a link");
      }
    }
    if (!replaced.isEmpty() && !node.host().cephDaemons().isEmpty()) {
      log.warn(
          "Ceph daemons keep their addresses until they restart: check 'ceph osd dump' before you remove an old address");
    }
    log.line("node " + node.self() + " uses the new addresses");
  }

  private SortedMap<Integer, LinkAddress> ownLinks(ClusterInfo info) throws IOException {
    return info.clustered()
        ? node.configuration().read().node(node.self()).map(ConfNode::links).orElseGet(TreeMap::new)
        : new TreeMap<>();
  }

  private static OptionalInt spare(Map<Integer, LinkAddress> used) {
    return IntStream.rangeClosed(0, ConfNode.LINK_NUMBER_MAX)
        .filter(link -> !used.containsKey(link))
        .findFirst();
  }

  private void checkMonitors(Set<String> replaced, List<Message> found) throws IOException {
    String monitors =
        CephConfig.parse(node.tree().read("ceph.conf").orElse("")).global("mon_host").orElse("");
    for (String monitor : monitors.replaceAll("v[12]:", "").split("[\\s,;\\[\\]/]+", -1)) {
      String address = monitor.contains(".") ? monitor.replaceFirst(":.*", "") : monitor;
      if (replaced.stream().anyMatch(old -> same(old, address))) {
        found.add(
            Message.of(
                "readdress.ceph-monitor",
                "a Ceph monitor is bound to {address}: destroy it with 'pveceph mon destroy', and create it again afterwards",
                address));
        return;
      }
    }
  }

  private void checkLinks(
      ClusterInfo info, SortedMap<Integer, LinkAddress> wanted, List<Message> found)
      throws IOException {
    SortedMap<Integer, LinkAddress> own = ownLinks(info);
    for (Map.Entry<Integer, LinkAddress> link : wanted.entrySet()) {
      if (!own.containsKey(link.getKey())) {
        found.add(
            Message.of(
                "readdress.no-link",
                "it has no link {link}: see 'pvecm link list'",
                link.getKey()));
      } else if (!node.configuration().read().transport().equals("knet") || spare(own).isEmpty()) {
        found.add(
            Message.of(
                "readdress.no-spare-link",
                "a link can only move with the transport knet and one unused link number: change corosync.conf first"));
      } else {
        check(
            link.getValue(),
            node.configuration().read().nodes().stream()
                .filter(other -> !other.name().equals(node.self()))
                .map(other -> String.valueOf(other.links().get(link.getKey())))
                .toList(),
            found);
      }
    }
  }

  private void checkManagement(ClusterInfo info, LinkAddress address, List<Message> found)
      throws IOException {
    String listening = node.daemon().listenAddress();
    if (LinkAddress.isUnicast(listening) && !same(listening, address.value())) {
      found.add(
          Message.of(
              "readdress.api-bound",
              "quorate-api listens only on {address}: remove QUORATE_API_ADDRESS from /etc/default/quorate-api, and restart it",
              listening));
    }
    check(
        address,
        info.nodes().stream()
            .filter(other -> other.member() && other.nodeid() != info.nodeid())
            .map(ClusterNode::ip)
            .toList(),
        found);
  }

  /**
   * @param peers the other nodes' addresses for the same purpose
   */
  private void check(LinkAddress address, List<String> peers, List<Message> found)
      throws IOException {
    if (network.addresses().stream().noneMatch(own -> same(own.text(), address.value()))) {
      found.add(
          Message.of(
              "readdress.not-local",
              "{address} is not an IP address of this host: add it beside the old one first",
              address));
      return;
    }
    for (String peer : peers) {
      if (same(peer, address.value())) {
        found.add(
            Message.of(
                "readdress.address-used",
                "another node uses {address}: choose another address",
                address));
      } else if (!network.reaches(address, peer)) {
        found.add(
            Message.of(
                "readdress.unreachable",
                "{peer} is unreachable from {address}: check routes and firewalls",
                peer,
                address));
      }
    }
  }

  /** An IPv6 address has many spellings. */
  private static boolean same(String one, String other) {
    return LinkAddress.isUnicast(one)
        && LinkAddress.isUnicast(other)
        && InetAddress.ofLiteral(one).equals(InetAddress.ofLiteral(other));
  }

  private Operation linkStep(Operation planned, int link, LinkAddress address, int spare)
      throws IOException {
    Operation step =
        planned.inPhase(LINK).with(LINK, link).with(ADDRESS, address).with(SPARE, spare);
    for (Map.Entry<String, String> setting :
        node.configuration().read().linkSettings(link).entrySet()) {
      step = step.with(SETTING + setting.getKey(), setting.getValue());
    }
    return step;
  }

  private LinkChange.Move move(Operation step) {
    Map<String, String> settings = new TreeMap<>();
    step.details()
        .forEach((key, value) -> {
          if (key.startsWith(SETTING)) {
            settings.put(key.substring(SETTING.length()), value);
          }
        });
    return new LinkChange.Move(
        node.self(),
        Integer.parseInt(step.detail(LINK)),
        new LinkAddress(step.detail(ADDRESS)),
        Integer.parseInt(step.detail(SPARE)),
        settings);
  }

  /** quorate-clusterfs looks up the node's address when it starts. */
  private void announce(Operation step, Progress log) throws IOException, InterruptedException {
    String address = step.detail(ADDRESS);
    node.host().readdress(node.self(), step.detail(PREVIOUS), address);
    node.host().include(node.self(), address);
    if (!same(address, NodeChange.address(node.state().now()))) {
      node.ha().begin(log);
      log.line("restarting quorate-clusterfs with the address " + address);
      node.services().restart(Services.CLUSTERFS);
      node.awaitWritable(log);
    }
    node.announce(NodeChange.Announced.ADDRESS, step.detail(PREVIOUS), address, log);
  }

  Recovery.Outcome recover(Operation operation, Progress log)
      throws IOException, InterruptedException {
    node.services().start(Services.CLUSTERFS);
    node.awaitWritable(log);
    if (operation.phase().equals(LINK)) {
      links.moveFromSpare(move(operation), log);
    } else if (operation.phase().equals(ADDRESS)) {
      node.claim();
      announce(operation, log);
    }
    node.release(operation, log);
    return Recovery.Outcome.DONE;
  }
}
