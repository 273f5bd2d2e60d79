package org.quorate.cluster.resync;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.SSLHandshakeException;
import org.quorate.cluster.pki.NodeTls;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.corosync.conf.ConfNode;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.renewal.RenewalReport;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queries the other nodes for their corosync.conf in parallel: first those in this node's file,
 * then those that only a newer one lists. Each is tried at all of its known addresses.
 */
final class MemberPoll {
  private static final Logger LOG = LoggerFactory.getLogger(MemberPoll.class);

  private final AddressedQuery query;

  /** Reset by each poll. */
  private final Map<NodeName, String> untrusted = new ConcurrentHashMap<>();

  /** Reset by each poll. */
  private final Set<NodeName> renewed = ConcurrentHashMap.newKeySet();

  MemberPoll(AddressedQuery query) {
    this.query = query;
  }

  /** The reports of the nodes that responded. */
  List<RenewalReport> ask(CorosyncConf own, ClusterInfo info) throws InterruptedException {
    untrusted.clear();
    renewed.clear();
    Set<NodeName> asked = new HashSet<>(Set.of(info.node()));
    List<RenewalReport> reports = new ArrayList<>(askNew(own.nodes(), asked, info));
    List<ConfNode> added =
        reports.stream().flatMap(report -> report.conf().nodes().stream()).toList();
    reports.addAll(askNew(added, asked, info));
    return reports;
  }

  private List<RenewalReport> askNew(List<ConfNode> nodes, Set<NodeName> asked, ClusterInfo info)
      throws InterruptedException {
    Map<NodeName, Set<String>> hosts = new TreeMap<>();
    for (ConfNode node : nodes) {
      if (!asked.contains(node.name())) {
        hosts
            .computeIfAbsent(node.name(), name -> new LinkedHashSet<>())
            .addAll(AddressedQuery.hosts(node, info));
      }
    }
    asked.addAll(hosts.keySet());
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Optional<RenewalReport>>> answers =
          threads.invokeAll(
              hosts.entrySet().stream()
                  .map(node ->
                      (Callable<Optional<RenewalReport>>)
                          () -> first(node.getKey(), node.getValue()))
                  .toList());
      return answers.stream().flatMap(answer -> answer.resultNow().stream()).toList();
    }
  }

  /** The nodes that the last poll has reached without a trusted connection, and why. */
  Map<NodeName, String> untrusted() {
    return new TreeMap<>(untrusted);
  }

  /** A node that has shown the last poll a certificate from a successor of this node's CA. */
  Optional<NodeName> withLaterAuthority() {
    return renewed.stream().sorted().findFirst();
  }

  private Optional<RenewalReport> first(NodeName node, Set<String> hosts) {
    for (String host : hosts) {
      try {
        Object answer = query.ask(host, node);
        untrusted.remove(node);
        if (answer != null) {
          return MemberConfiguration.read(node, answer);
        }
      } catch (IOException | IllegalArgumentException away) {
        LOG.debug("{} at {}: {}", node, host, ErrorText.describe(away));
        for (Throwable cause = away; cause != null; cause = cause.getCause()) {
          if (cause instanceof NodeTls.LaterAuthority) {
            renewed.add(node);
          }
          if (cause instanceof SSLHandshakeException refused) {
            untrusted.put(node, ErrorText.describe(ErrorText.innermost(refused)));
          }
        }
      }
    }
    return Optional.empty();
  }
}
