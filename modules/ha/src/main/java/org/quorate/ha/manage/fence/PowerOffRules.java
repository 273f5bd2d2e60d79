package org.quorate.ha.manage.fence;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.corosync.conf.ConfiguredVotes;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.ha.text.Wording;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.tree.TestVms;

/** The objections to powering off a node; "off", "cycle" and "drill" all check them. */
final class PowerOffRules {
  /** More guests are only counted. */
  private static final int NAMED_MAX = 8;

  /** The states in which the HA manager runs a guest, or is about to. */
  private static final Set<ServiceState> ACTIVE =
      Set.of(
          ServiceState.STARTED,
          ServiceState.REQUEST_START,
          ServiceState.REQUEST_START_BALANCE,
          ServiceState.MIGRATE,
          ServiceState.RELOCATE);

  private final HaFiles files;
  private final ClusterView cluster;

  /** On Proxmox VE hosts no daemon publishes the vote. An unknown vote is not counted. */
  private final IntPredicate hasDeviceVote;

  PowerOffRules(HaFiles files, ClusterView cluster, IntPredicate hasDeviceVote) {
    this.hasDeviceVote = hasDeviceVote;
    this.files = files;
    this.cluster = cluster;
  }

  /** One sentence for each objection. */
  List<Message> objections(ClusterInfo info, NodeName node) throws IOException {
    List<Message> objections = new ArrayList<>(guests(info, node));
    if (losesQuorum(info, node)) {
      objections.add(Message.of("fence.quorum-at-risk", "the cluster would lose quorum"));
    }
    return objections;
  }

  private List<Message> guests(ClusterInfo info, NodeName node) throws IOException {
    boolean online = info.node(node).filter(one -> one.member() && one.online()).isPresent();
    boolean reports = online && cluster.current(node, PublishedStatus.GUESTS).isPresent();

    Set<String> running = new TreeSet<>();
    Set<String> unknown = new TreeSet<>();
    if (reports) {
      PublishedStatus.current(cluster)
          .guests(node)
          .forEach((vmid, state) -> {
            if (!"stopped".equals(state.get("status"))) {
              running.add(vmid);
            }
          });
    }
    for (Map.Entry<ServiceId, NodeName> home : files.homes().entrySet()) {
      if (home.getValue().equals(node) && !reports) {
        unknown.add(home.getKey().name());
      }
    }
    for (Map.Entry<ServiceId, ServiceRecord> service :
        files.managerStatus().services().entrySet()) {
      ServiceRecord record = service.getValue();
      if (online
          && ACTIVE.contains(record.state())
          && (record.node().equals(node) || node.equals(record.target()))) {
        running.add(service.getKey().name());
      }
    }
    unknown.removeAll(running);
    for (VmId test : TestVms.all(files.tree())) { // whose failover is what a drill then measures
      running.remove(test.toString());
    }
    List<Message> objections = new ArrayList<>();
    if (!running.isEmpty()) {
      objections.add(
          Message.of(
              "fence.guests-running",
              "guests are running on it ({guests}): migrate or stop them",
              Wording.some(running, NAMED_MAX)));
    }
    if (!unknown.isEmpty()) {
      objections.add(
          Message.of(
              "fence.guests-unknown",
              "the state of its guests is unknown ({guests})",
              Wording.some(unknown, NAMED_MAX)));
    }
    return objections;
  }

  private boolean losesQuorum(ClusterInfo info, NodeName node) throws IOException {
    ConfiguredVotes votes =
        ConfiguredVotes.parse(files.tree().read("corosync.conf").orElse(""))
            .including(info.nodes().stream().map(ClusterNode::name).toList());
    Set<NodeName> members =
        info.nodes().stream()
            .filter(ClusterNode::member)
            .map(ClusterNode::name)
            .collect(Collectors.toSet());
    Set<NodeName> left = new HashSet<>(info.storing());
    left.remove(node);
    if (!info.working().contains(node)) {
      return false;
    }
    boolean voting = votes.rules().device().isEmpty() || quorumDeviceVotes(info);
    return !votes.count(members, left, voting).isQuorate();
  }

  private boolean quorumDeviceVotes(ClusterInfo info) {
    return cluster
        .published(info.node(), ConfiguredVotes.WITNESS_KEY)
        .map(value -> Flag.isOn(new String(value, StandardCharsets.UTF_8)))
        .orElseGet(() -> hasDeviceVote.test(info.nodeid()));
  }
}
