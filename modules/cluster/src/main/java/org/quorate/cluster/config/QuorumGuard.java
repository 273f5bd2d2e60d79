package org.quorate.cluster.config;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.corosync.conf.ConfNode;
import org.quorate.corosync.conf.ConfiguredVotes;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.QuorumRules;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.tree.Tree;

/**
 * Writes every change of a running cluster's corosync.conf, and refuses one after which the nodes
 * that are online have no quorum. A witness counts only if it votes now and is kept, and a node
 * only if it stores changes.
 *
 * <p>Two changes cannot be made without losing quorum for a while: adding a node that votes before
 * it has joined, when no other node is missing, and any change while quorum rests on 'pvecm
 * expected'. They are allowed unless HA guests would be killed.
 */
public final class QuorumGuard {
  /** The cluster lock for changes of corosync.conf. */
  public static final String LOCK = "file-corosync_conf";

  private final ClusterFiles files;
  private final ClusterState state;
  private final BooleanSupplier qdeviceVotes;

  public QuorumGuard(ClusterFiles files, ClusterState state) {
    this(files, state, () -> QDeviceVote.ofThisNode().orElse(false));
  }

  public QuorumGuard(ClusterFiles files, ClusterState state, BooleanSupplier qdeviceVotes) {
    this.files = files;
    this.state = state;
    this.qdeviceVotes = qdeviceVotes;
  }

  /**
   * Replaces the shared configuration. Call it with the configuration's lock held.
   *
   * @return a warning if quorum is lost for a while
   * @throws Refused if the change is refused; nothing was written then
   */
  public Optional<String> write(CorosyncConf changed) throws IOException {
    // With a node offline, the members have reloaded, and its removal must remain possible.
    if (Files.exists(files.keySwitch())
        && state.now().nodes().stream().allMatch(ClusterNode::member)) {
      throw new Refused(
          Message.of(
              "cluster.key-switch",
              "cannot change corosync.conf while Corosync's key is being replaced: check that quorate-api runs on all nodes, then repeat the command"));
    }
    Optional<String> warning = check(files.conf().orElse(changed), changed);
    files.writeShared(changed);
    return warning;
  }

  private Optional<String> check(CorosyncConf before, CorosyncConf after) throws IOException {
    ClusterInfo info = state.now();
    List<NodeName> online =
        info.nodes().stream().filter(ClusterNode::member).map(ClusterNode::name).toList();
    ConfiguredVotes votes = ConfiguredVotes.parse(after.text());
    List<NodeName> storing = info.storing();
    if (votes.count(storing, false).isQuorate()) {
      return Optional.empty();
    }
    boolean voting = before.deviceVotes() > 0 && qdeviceVotes.getAsBoolean();
    boolean counted = voting && before.witness().equals(after.witness());
    if (votes.count(storing, counted).isQuorate()) {
      return Optional.empty();
    }
    QuorumRules.Count count = votes.count(online, counted);
    if (count.isQuorate()) {
      throw new Refused(
          Message.of(
              "cluster.votes.unresponsive",
              "cannot change corosync.conf: quorum would depend on {nodes}, where quorate-clusterfs or its disk does not respond. Run 'quorate doctor', and repair that first",
              online.stream().filter(node -> !storing.contains(node)).toList()));
    }
    Message loss =
        Message.of(
            "cluster.votes.too-few",
            "the nodes that are online ({nodes}) would have {votes} of the {quorum} votes needed for quorum",
            online,
            count.votes(),
            count.quorum());
    List<NodeName> offline =
        before.nodes().stream().map(ConfNode::name).filter(n -> !online.contains(n)).toList();
    boolean overridden = !ConfiguredVotes.parse(before.text()).count(online, voting).isQuorate();
    if (!offline.isEmpty() && !overridden) {
      throw new Refused(
          Message.of(
              "cluster.votes.offline",
              "cannot change the cluster's votes: {loss}. Bring {offline} back online first; remove a permanently failed node with 'pvecm delnode {node}'",
              loss,
              offline,
              offline.getFirst()));
    }
    if (hasHaGuests(online)) {
      throw new Refused(
          Message.of(
              "cluster.votes.ha-armed",
              "cannot change the cluster's votes: {loss}. Without quorum, their HA guests would be stopped. Run 'ha-manager crm-command disarm-ha freeze' first",
              loss));
    }
    return Optional.of(
        overridden
            ? ("this change resets the expected votes that were set manually: run 'pvecm expected"
                    + " %d' again to keep quorum")
                .formatted(votes.count(online, false).votes())
            : "the cluster has no quorum until the new node has joined");
  }

  private boolean hasHaGuests(List<NodeName> online) throws IOException {
    try (Tree tree = new Tree(files.etcPve(), Tree.LIMIT)) {
      ManagerStatus status = new HaFiles(tree).managerStatus();
      return !status.isDisarmed() && online.stream().anyMatch(node -> status.active(node) > 0);
    }
  }
}
