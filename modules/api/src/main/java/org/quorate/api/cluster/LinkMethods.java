package org.quorate.api.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Caller;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.NodeForwarder;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Request;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.cluster.join.OwnAddress;
import org.quorate.api.cluster.link.LinkChange;
import org.quorate.api.cluster.link.LinkReport;
import org.quorate.corosync.CorosyncUnavailable;
import org.quorate.corosync.cfg.Cfg;
import org.quorate.corosync.cfg.LinkStatus;
import org.quorate.corosync.cmap.Cmap;
import org.quorate.corosync.cmap.CmapNode;
import org.quorate.corosync.conf.ConfNode;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The networks on which the nodes' Corosyncs talk to each other. */
public final class LinkMethods implements MethodSet {
  private static final Logger LOG = LoggerFactory.getLogger(LinkMethods.class);
  private static final String LINKS = "/cluster/quorate/links";
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** Looks at this node's own Corosync. */
  interface Here {
    LinkReport look() throws IOException;
  }

  private final SharedConfiguration configuration;
  private final NodeForwarder others;
  private final NodeName self;
  private final Here here;
  private final LinkChange change;

  public LinkMethods(SharedConfiguration configuration, NodeForwarder others, NodeName self) {
    this(configuration, others, self, LinkMethods::own);
  }

  LinkMethods(SharedConfiguration configuration, NodeForwarder others, NodeName self, Here here) {
    this.here = here;
    this.configuration = configuration;
    this.others = others;
    this.self = self;
    this.change = new LinkChange(configuration, this::report, PAUSE);
  }

  @Override
  public List<Method> methods() {
    Type number = Type.integer(0, ConfNode.LINK_NUMBER_MAX);
    Parameters network =
        Parameters.builder()
            .required("network", Type.text(64), "Where each node has an address: 10.0.2.0/24")
            .build();
    return List.of(
        new Method(
            Verb.GET,
            "/nodes/{node}/quorate/links",
            "A node's addresses, and whether its Corosync reaches all others on each link.",
            Parameters.none(),
            Permission.on("/nodes/{node}", "Sys.Audit"),
            call -> here.look().answer()),
        new Method(
            Verb.GET,
            LINKS,
            "The links of the cluster.",
            Parameters.none(),
            Permission.on("/", "Sys.Audit"),
            call -> list()),
        root(
            Verb.POST,
            LINKS,
            "Add a link to the running cluster.",
            Parameters.builder()
                .required("link", number, "Its number")
                .required("network", Type.text(64), "Where each node has an address: 10.0.2.0/24")
                .build(),
            (call, log) -> change.add(call.integer("link", 0), network(call), log)),
        root(
            Verb.PUT,
            LINKS + "/{link}",
            "Move a link of the running cluster to another network.",
            network,
            (call, log) -> change.change(link(call), network(call), log)),
        root(
            Verb.DELETE,
            LINKS + "/{link}",
            "Remove a link of the running cluster.",
            Parameters.none(),
            (call, log) -> change.remove(link(call), log)));
  }

  private interface Work {
    void run(Call call, Progress log) throws IOException, InterruptedException;
  }

  private static Method root(
      Verb verb, String path, String description, Parameters parameters, Work work) {
    return new Method(
        verb,
        path,
        description,
        parameters,
        Permission.rootOnly(),
        call ->
            call.tasks()
                .start("clusterlink", "", call.user(), log -> work.run(call, log))
                .toString());
  }

  private static OwnAddress network(Call call) {
    return OwnAddress.parse(call.string("network"));
  }

  private static int link(Call call) {
    String text = call.path("link");
    if (!text.matches("[0-" + ConfNode.LINK_NUMBER_MAX + "]")) {
      throw ApiException.parameter("link", "links are numbered 0 to " + ConfNode.LINK_NUMBER_MAX);
    }
    return Integer.parseInt(text);
  }

  /** A row for each node on each link. */
  private List<Map<String, Object>> list() throws IOException {
    List<Map<String, Object>> rows = new ArrayList<>();
    for (ConfNode node : configuration.read().nodes()) {
      SortedMap<Integer, Boolean> connected = new TreeMap<>();
      SortedMap<Integer, Double> latencies = new TreeMap<>();
      try {
        LinkReport report = report(node.name());
        connected = report.links();
        latencies = report.latenciesMs();
      } catch (ApiException away) {
        LOG.debug("the links of {}: {}", node.name(), away.getMessage());
      }
      for (var link : node.links().entrySet()) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("link", link.getKey());
        row.put("node", node.name().value());
        row.put("address", link.getValue().value());
        row.put("connected", connected.getOrDefault(link.getKey(), false) ? 1 : 0);
        if (latencies.containsKey(link.getKey())) {
          row.put("latency-ms", latencies.get(link.getKey()));
        }
        rows.add(row);
      }
    }
    return rows;
  }

  private LinkReport report(NodeName node) {
    if (node.equals(self)) {
      try {
        return here.look();
      } catch (IOException away) {
        throw ApiException.failed(self + ": " + away.getMessage());
      }
    }
    Object answer =
        others.ask(
            node,
            new Request(
                Verb.GET, "/nodes/" + node + "/quorate/links", Map.of(), Caller.LOCAL_ROOT));
    return LinkReport.read(node, answer == null ? "" : answer);
  }

  private static LinkReport own() throws IOException {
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
          links.replaceAll(
              (link, before) ->
                  before && seen.stream().anyMatch(one -> one.number() == link && one.connected()));
        }
      }
      return new LinkReport(
          HostLinks.OF_THIS_HOST.addresses(), cmap.configVersion(), links, latencies);
    } catch (CorosyncUnavailable down) {
      throw ApiException.failed(String.valueOf(down.getMessage()));
    }
  }
}
