package org.quorate.cluster.status;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.Durability;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.Mount;
import org.quorate.tree.Quorum;
import org.quorate.tree.Tree;

/**
 * Decides whether this node may start guests: only while its /etc/pve is in sync with a majority.
 * It queries quorate-clusterfs without caching.
 */
public final class StartQuorum implements Quorum {
  private static final Message NO_QUORUM =
      Message.of(
          "start.quorum.missing",
          "cluster not ready - no quorum? The VM may be running on another node, and a second"
              + " instance would corrupt its disks. 'pvecm status' shows which nodes are missing; in"
              + " an emergency, if they are certain to be off and to stay off, 'pvecm expected 1'"
              + " makes this node quorate on its own");

  private static final Message APART =
      Message.of(
          "start.quorum.local-mode",
          "quorate-clusterfs is running in local mode (--local, or not restarted since the"
              + " node joined), so the VM may be running on another node: stop that process and run"
              + " 'systemctl start quorate-clusterfs'");

  private static final Message SETTLING =
      Message.of(
          "start.quorum.settling",
          "the cluster membership is still forming, try again: see 'quorate clusterfs status'");

  private static final View PRESENT = new View(State.PRESENT, Message.EMPTY);

  private static final View NOT_MOUNTED =
      new View(
          State.SETTLING,
          Message.of(
              "start.quorum.not-mounted",
              "/etc/pve is not mounted: see 'systemctl status quorate-clusterfs'"));

  private final ClusterFsClient client;
  private final Path etcPve;
  private final PublishedStatus published;
  private final ClusterView cluster;

  public StartQuorum(ClusterFsClient client, ClusterView cluster, Path etcPve) {
    this.client = client;
    this.cluster = cluster;
    this.published = new PublishedStatus(cluster);
    this.etcPve = etcPve;
  }

  @Override
  public View look() {
    try {
      // In this order: an epoch that is open after the members were counted is theirs.
      ClusterInfo info = client.info();
      Durability durability = client.durability();
      return Mount.isAt(etcPve)
          ? view(info, durability, Files.exists(etcPve.resolve("corosync.conf")))
          : NOT_MOUNTED;
    } catch (IOException silent) {
      return new View(State.SETTLING, ErrorText.message(silent));
    }
  }

  @Override
  public Optional<Long> settingsVersion() {
    return cluster.settingsVersion();
  }

  @Override
  public Optional<NodeName> runsOn(VmId vmid) {
    try {
      ClusterInfo info = cluster.info();
      return info.nodes().stream()
          .filter(node -> node.member() && !node.name().equals(info.node()))
          .map(ClusterNode::name)
          .filter(node -> published.guests(node).containsKey(vmid.toString()))
          .filter(node -> !(info.unresponsive().contains(node) && hasFailedOver(vmid, node)))
          .findFirst();
    } catch (Refused away) {
      return Optional.empty();
    }
  }

  /**
   * A member without its cluster file system cannot correct its list of running guests. Those of HA
   * have ended with its lease, and all others still run there.
   */
  private boolean hasFailedOver(VmId vmid, NodeName from) {
    try (Tree tree = new Tree(etcPve, Tree.LIMIT)) {
      ManagerStatus status = new HaFiles(tree).managerStatus();
      return status.unresponsive().contains(from)
          && status.services().entrySet().stream()
              .anyMatch(service ->
                  service.getKey().name().equals(vmid.toString())
                      && !service.getValue().node().equals(from));
    } catch (IOException | InvalidInput unknown) {
      return false;
    }
  }

  /**
   * A node that has just rejoined is quorate but still shows its old files. They are in sync once
   * the members have opened an epoch together or, if a member does not support epochs, have
   * exchanged their files.
   *
   * @param member whether the files say that this node belongs to a cluster
   */
  static View view(ClusterInfo info, Durability durability, boolean member) {
    if (!info.clustered()) {
      return member ? new View(State.MISSING, APART) : PRESENT;
    }
    if (!info.quorate()) {
      return new View(State.MISSING, NO_QUORUM);
    }
    boolean together = durability.epoch() > 0 || !durability.foreign().isEmpty();
    if (info.synced() && durability.writable() && together) {
      return PRESENT;
    }
    boolean known = !durability.writable() && !durability.because().isEmpty();
    return new View(State.SETTLING, known ? Message.verbatim(durability.because()) : SETTLING);
  }
}
