package org.quorate.cluster.link;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.cluster.config.CorosyncConfiguration;
import org.quorate.cluster.remote.NodeQuery;
import org.quorate.corosync.CorosyncUnavailable;
import org.quorate.corosync.cfg.Cfg;
import org.quorate.corosync.cfg.LinkStatus;
import org.quorate.corosync.cmap.Cmap;
import org.quorate.corosync.cmap.CmapNode;
import org.quorate.corosync.conf.ConfNode;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state of Corosync's links on all nodes. */
public final class ClusterLinks {

  private static final Logger LOG = LoggerFactory.getLogger(ClusterLinks.class);

  private static final Duration PAUSE = Duration.ofMillis(500);

  /** Queries this node's Corosync. */
  @FunctionalInterface
  public interface Local {
    LinkReport report() throws IOException;
  }

  private final CorosyncConfiguration configuration;
  private final NodeQuery others;
  private final NodeName self;
  private final Local local;

  public ClusterLinks(
      CorosyncConfiguration configuration, NodeQuery others, NodeName self, Local local) {
    this.configuration = configuration;
    this.others = others;
    this.self = self;
    this.local = local;
  }

  public LinkReport localReport() throws IOException {
    return local.report();
  }

  /** Adds, changes and removes links. */
  public LinkChange change() {
    return new LinkChange(configuration, this::report, PAUSE);
  }

  /** A row for each node on each link. */
  public List<LinkEnd> list() throws IOException {
    List<LinkEnd> rows = new ArrayList<>();
    for (ConfNode node : configuration.read().nodes()) {
      SortedMap<Integer, Boolean> connected = new TreeMap<>();
      SortedMap<Integer, Double> latencies = new TreeMap<>();
      try {
        LinkReport report = report(node.name());
        connected = report.links();
        latencies = report.latenciesMs();
      } catch (IOException | Refused away) {
        LOG.debug("link status of {}: {}", node.name(), ErrorText.describe(away));
      }
      for (var link : node.links().entrySet()) {
        rows.add(
            new LinkEnd(
                link.getKey(),
                node.name(),
                link.getValue().value(),
                connected.getOrDefault(link.getKey(), false),
                latencies.get(link.getKey())));
      }
    }
    return rows;
  }

  /** Logs the {@link LinkAdvice} for a node that has just become a member; never fails. */
  public void advise(Progress log) {
    try {
      CorosyncConf conf = configuration.read();
      advise(
          conf.nodes().stream().map(ConfNode::name).toList(),
          LinkInterface.ofThisHost(conf, self),
          log);
    } catch (IOException | Refused | InvalidInput unknown) {
      log.line(
          "cannot check for further cluster links ("
              + ErrorText.describe(unknown)
              + "): run 'quorate doctor' later");
    }
  }

  void advise(List<NodeName> all, List<LinkInterface> interfaces, Progress log) throws IOException {
    SortedMap<NodeName, List<LinkInterface>> nodes = new TreeMap<>();
    nodes.put(self, interfaces);
    LinkAdvice own = new LinkAdvice(nodes);
    own.sharedDevices()
        .forEach(shared -> log.warn(shared.title() + ". " + LinkAdvice.SharedDevice.REMEDY));
    if (own.proposals(Set.of(self)).isEmpty()) {
      return; // without waiting for the other nodes
    }
    for (NodeName node : all) {
      if (!node.equals(self)) {
        nodes.put(
            node,
            report(node).addresses().stream()
                .map(address -> new LinkInterface(address, Set.of(), Set.of()))
                .toList());
      }
    }
    new LinkAdvice(nodes).proposals(nodes.keySet()).forEach(proposal -> log.line(proposal.text()));
  }

  private LinkReport report(NodeName node) throws IOException {
    if (node.equals(self)) {
      try {
        return local.report();
      } catch (IOException away) {
        throw new Refused(Message.verbatim(self.value()).then(": ", ErrorText.message(away)));
      }
    }
    Object answer = others.ask(node);
    return LinkReport.read(node, answer == null ? "" : answer);
  }

  /** The {@link Local} of a real node. */
  public static LinkReport queryCorosync() throws IOException {
    try (Cmap cmap = Cmap.connect();
        Cmap statistics = Cmap.connectToStatistics();
        Cfg cfg = Cfg.connect()) {
      SortedMap<Integer, Boolean> links = new TreeMap<>();
      SortedMap<Integer, Double> latencies = new TreeMap<>();
      int local = cfg.localNodeId();
      for (CmapNode node : cmap.nodes()) {
        node.links().keySet().forEach(link -> links.putIfAbsent(link, true));
        if (node.nodeId() != local) {
          for (int link : node.links().keySet()) {
            statistics
                .latencyMs(node.nodeId(), link)
                .ifPresent(ms -> latencies.merge(link, ms, Math::max));
          }
          List<LinkStatus> seen =
              cfg.nodeStatus(node.nodeId()).map(status -> status.links()).orElse(List.of());
          links.replaceAll((link, before) ->
              before && seen.stream().anyMatch(one -> one.number() == link && one.connected()));
        }
      }
      return new LinkReport(
          HostNetwork.OF_THIS_HOST.addresses(), cmap.configVersion(), links, latencies);
    } catch (CorosyncUnavailable down) {
      throw new Refused(ErrorText.message(down));
    }
  }
}
