package org.quorate.cluster.membership;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.quorate.cluster.config.AppliedVotes;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.cluster.config.ClusterLock;
import org.quorate.cluster.config.ClusterState;
import org.quorate.cluster.config.QuorumGuard;
import org.quorate.cluster.link.HostNetwork;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.corosync.conf.ConfNode;
import org.quorate.corosync.conf.ConfiguredVotes;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.host.system.Services;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;

/**
 * Gives the remaining nodes lasting quorum after the others are lost. The lost nodes stay listed
 * without votes, so HA fences them as usual, and each can be replaced with its guests and rules, or
 * removed. The shared corosync.conf is written last, so an interrupted run can be repeated.
 */
public record ClusterRebuild(
    ClusterFiles files,
    Services services,
    ClusterState state,
    HostNetwork network,
    AppliedVotes applied) {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  /**
   * @param lost the nodes that the administrator knows to be powered off permanently
   */
  public void run(Set<NodeName> lost, Progress log) throws IOException, InterruptedException {
    CorosyncConf conf = shared();
    ClusterInfo info = state.now();
    List<NodeName> remaining =
        conf.nodes().stream()
            .map(ConfNode::name)
            .filter(name ->
                name.equals(info.node()) || info.node(name).filter(ClusterNode::member).isPresent())
            .toList();
    if (ConfiguredVotes.parse(conf.text()).count(remaining, false).isQuorate()) {
      applied.require(conf); // an earlier run may have failed there
      log.line("nothing to rebuild: the votes of " + names(remaining) + " are a quorum");
    } else {
      requireLost(conf, info.node(), remaining, lost);
      CorosyncConf next = without(conf, lost);
      if (!ConfiguredVotes.parse(next.text()).count(remaining, false).isQuorate()) {
        throw new Refused(
            Message.of(
                "cluster.rebuild.no-quorum",
                "cannot rebuild the cluster: the remaining nodes would have no quorum. Check quorum_votes and expected_votes in corosync.conf"));
      }
      if (!state.isMember()) {
        regainQuorum(conf, next, remaining, log);
      }
      try (ClusterLock lock = ClusterLock.take(files.etcPve(), QuorumGuard.LOCK)) {
        new QuorumGuard(files, state).write(without(shared(), lost)).ifPresent(log::warn);
      }
      applied.require(shared());
      state.awaitMember("the cluster is quorate", LIMIT, log);
      log.line("the cluster is quorate; these nodes have no vote any more: " + names(lost));
      if (conf.deviceVotes() > 0) {
        log.line("the QDevice was removed: run 'pvecm qdevice setup' when the nodes are replaced");
      }
    }
    log.line(
        "replace a lost node with 'pvecm add --force' on a new host of its name, or remove it with 'pvecm delnode'");
  }

  private CorosyncConf shared() throws IOException {
    return files
        .conf()
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "cluster.rebuild.standalone",
                    "this node is not in a cluster: run 'pvecm create', then 'quorate config restore'")));
  }

  private static CorosyncConf without(CorosyncConf conf, Set<NodeName> lost) {
    CorosyncConf next = conf.deviceVotes() > 0 ? conf.withoutWitness() : conf;
    for (NodeName node : lost) {
      next = next.withVotes(node, 0);
    }
    return next.withoutTwoNode();
  }

  private void requireLost(
      CorosyncConf conf, NodeName self, List<NodeName> remaining, Set<NodeName> lost)
      throws InterruptedException {
    List<ConfNode> absent =
        conf.nodes().stream().filter(node -> !remaining.contains(node.name())).toList();
    Set<NodeName> names = absent.stream().map(ConfNode::name).collect(Collectors.toSet());
    if (!names.equals(lost)) {
      throw new Refused(
          Message.of(
              "cluster.rebuild.unconfirmed",
              "cannot rebuild the cluster: if a missing node still runs, its guests may run twice. Make sure that exactly these nodes are off and stay off, and confirm that with --powered-off {nodes}",
              names(names)));
    }
    SortedMap<Integer, List<String>> addresses = new TreeMap<>();
    absent.forEach(node ->
        node.links()
            .forEach((link, address) ->
                addresses.computeIfAbsent(link, _ -> new ArrayList<>()).add(address.value())));
    ConfNode own =
        conf.node(self)
            .orElseThrow(() ->
                new Refused(
                    Message.of(
                        "cluster.rebuild.removed", "this node was removed from the cluster")));
    for (LinkProbe probe : LinkProbe.all(network, own.links(), addresses)) {
      if (probe.answers()) {
        throw new Refused(
            Message.of(
                "cluster.rebuild.responds",
                "cannot rebuild the cluster: {address}, the address of a missing node, still responds. Repair its Corosync, or power it off",
                probe.address()));
      }
    }
  }

  private void regainQuorum(
      CorosyncConf conf, CorosyncConf next, List<NodeName> remaining, Progress log)
      throws IOException, InterruptedException {
    if (remaining.size() > 1) {
      throw new Refused(
          Message.of(
              "cluster.rebuild.several-nodes",
              "cannot rebuild the cluster: several nodes remain, so run 'pvecm expected {votes}' first",
              ConfiguredVotes.parse(conf.text()).count(remaining, false).votes()));
    }
    if (!Arrays.equals(files.local().orElse(null), next.bytes())) {
      log.line(
          "the former corosync.conf is kept as "
              + files.replaceLocal(conf.configVersion(), next.bytes()));
    }
    log.line("restarting Corosync with this node's vote alone");
    services.restart(Services.COROSYNC);
    state.awaitMember("this node is quorate", LIMIT, log);
  }

  private static String names(Collection<NodeName> nodes) {
    return nodes.stream().map(NodeName::value).sorted().collect(Collectors.joining(","));
  }
}
