package org.quorate.cluster.rename;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.corosync.conf.ConfNode;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.host.system.Services;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery;
import org.quorate.operations.journal.RunningOperation;

/**
 * Renames this node. It keeps its node ID, so Corosync's membership does not change.
 *
 * <p>The new name in the cluster's corosync.conf commits the operation; on a standalone node, its
 * phase does. An interrupted one is rolled back before that and completed after it. The daemon of
 * the old name only renames the host. Its successor moves the files, as the operation's recovery.
 */
public final class NodeRename {
  private static final String COMMITTED = "committed";
  static final OperationKind KIND =
      OperationKind.persistent("node-rename", "preparing", COMMITTED)
          .retriedEvery(Duration.ofSeconds(2));

  /** For a node that lost power before its own corosync.conf had the new name. */
  public interface Adoption {
    /** Takes the other nodes' corosync.conf if it lists this node under that name. */
    void adopt(NodeName name) throws IOException, InterruptedException;
  }

  private final NodeChange node;
  private final ClusterFiles files;
  private final Adoption adoption;

  public NodeRename(NodeChange node, ClusterFiles files, Adoption adoption) {
    this.node = node;
    this.files = files;
    this.adoption = adoption;
  }

  public void registerRecovery() {
    node.journal().register(KIND, this::recover);
    node.journal().register(NodeChange.ANNOUNCEMENT, (due, _) -> node.recoverAnnouncement(due));
  }

  /**
   * Under the old name, returns just before the daemon restarts; under the new one, when the rename
   * is complete.
   */
  public void run(NodeName to, Progress log) throws IOException, InterruptedException {
    node.awaitRecovery(KIND, log);
    NodeName from = node.self();
    if (from.equals(to)) {
      node.requireAnnounced();
      log.line("this node is named " + to);
      return;
    }
    ClusterInfo info = node.state().now();
    RenamedFiles renamed = new RenamedFiles(node.tree(), node.lock(), from, to);
    Message action = Message.of("rename.action", "rename node {from} to {to}", from, to);
    NodeChange.refuse(action, obstacles(info, renamed));
    node.warnOfMentions(from.value(), renamed::references, log);
    Operation planned =
        KIND.of(NodeChange.SUBJECT)
            .with("from", from)
            .with("to", to)
            .with("address", NodeChange.address(info));
    try (RunningOperation running = node.journal().begin(planned)) {
      node.claim();
      Operation recorded = node.ha().recorded(planned, log);
      running.update(earlier -> recorded);
      node.ha().begin(log);
      node.services().stop(Services.HA);
      NodeChange.refuse(action, runningGuests());
      if (info.clustered()) {
        log.line("renaming the node in corosync.conf");
        node.configuration().change(conf -> conf.withNodeRenamed(from, to));
      }
      running.advance(COMMITTED);
      if (info.clustered()) {
        long version = node.configuration().read().configVersion();
        node.state()
            .await(
                "Corosync has loaded the new name",
                NodeChange.LIMIT,
                log,
                now -> Long.compareUnsigned(now.configVersion(), version) >= 0);
      }
      renameHost(recorded, log);
      log.line("restarting quorate-api, which then moves the node's guests and settings");
      node.daemon().restart();
    }
  }

  private List<Message> obstacles(ClusterInfo info, RenamedFiles renamed) throws IOException {
    NodeName to = renamed.to();
    if (to.value().matches("(?i)localhost|[0-9]+")
        || info.nodes().stream()
            .anyMatch(one ->
                one.nodeid() != info.nodeid() && one.name().value().equalsIgnoreCase(to.value()))) {
      return List.of(
          Message.of(
              "rename.name-taken",
              "that name is reserved, or in use by another node: choose another"));
    }
    List<Message> found = node.obstacles(info);
    found.addAll(runningGuests());
    found.addAll(renamed.obstacles());
    List<String> own = node.host().addresses(node.self());
    node.host().addresses(to).stream()
        .filter(address -> !own.contains(address) && !address.equals(NodeChange.address(info)))
        .forEach(address ->
            found.add(
                Message.of(
                    "rename.hosts-entry",
                    "/etc/hosts gives {name} the address {address}: remove that line",
                    to,
                    address)));
    List<String> ceph = node.host().cephDaemons();
    if (!ceph.isEmpty()) {
      found.add(
          Message.of(
              "rename.ceph-daemons",
              "its Ceph daemons ({daemons} in /var/lib/ceph) are bound to its name: destroy them with 'pveceph', and create them again afterwards",
              ceph));
    }
    if (info.clustered()) {
      SortedMap<Integer, LinkAddress> links =
          node.configuration()
              .read()
              .node(node.self())
              .map(ConfNode::links)
              .orElseGet(TreeMap::new);
      if (!links.containsKey(0)) {
        found.add(
            Message.of(
                "rename.no-link0",
                "Corosync needs the node's 'name' and link 0 in corosync.conf to recognize it meanwhile: see 'pvecm link add'"));
      }
      links.forEach((link, address) -> {
        if (!address.isIp()
            && address.value().split("\\.", 2)[0].equalsIgnoreCase(node.self().value())) {
          found.add(
              Message.of(
                  "rename.link-by-name",
                  "link {link} uses its host name: run 'pvecm readdress --link{link} IP' first",
                  link));
        }
      });
    }
    return found;
  }

  private List<Message> runningGuests() throws IOException {
    List<String> guests = node.daemon().runningGuests();
    return guests.isEmpty()
        ? List.of()
        : List.of(
            Message.of(
                "rename.guests-running",
                "guests run on it ({guests}): migrate them with 'pvenode migrateall', or shut them down",
                guests));
  }

  Recovery.Outcome recover(Operation operation, Progress log)
      throws IOException, InterruptedException {
    NodeName from = new NodeName(operation.detail("from"));
    NodeName to = new NodeName(operation.detail("to"));
    Optional<CorosyncConf> local = files.localCluster();
    if (!local.map(conf -> conf.node(to).isPresent()).orElse(operation.phase().equals(COMMITTED))) {
      if (local.isPresent() && !node.state().isMember()) {
        adoption.adopt(to);
        return Recovery.Outcome.RETRY;
      }
      node.awaitWritable(log);
      if (local.isPresent() && node.configuration().read().node(to).isPresent()) {
        throw new IOException(
            files.localConf()
                + " does not have the new name yet: see 'journalctl -u quorate-clusterfs'");
      }
      node.services().start(Services.HA);
      node.release(operation, log);
      log.line("rolled back: this node is still named " + from);
      return Recovery.Outcome.DONE;
    }
    renameHost(operation, log);
    if (!node.self().equals(to)) {
      node.daemon().restart();
      return Recovery.Outcome.RETRY;
    }
    node.services().start(Services.HA);
    node.awaitWritable(log);
    node.daemon().renewCertificate();
    node.announce(NodeChange.Announced.NAME, from.value(), to.value(), log);
    new RenamedFiles(node.tree(), node.lock(), from, to).apply(log);
    node.ha().rename(from, to, log);
    node.release(operation, log);
    log.line("renamed node " + from + " to " + to);
    return Recovery.Outcome.DONE;
  }

  /** Needs no /etc/pve: quorate-clusterfs does not start while the host has its old name. */
  private void renameHost(Operation operation, Progress log)
      throws IOException, InterruptedException {
    NodeName to = new NodeName(operation.detail("to"));
    if (isServedAs(to)) {
      return;
    }
    log.line("setting the host name, and restarting quorate-clusterfs");
    node.services().stop(Services.HA);
    node.host().rename(new NodeName(operation.detail("from")), to);
    node.host().include(to, operation.detail("address"));
    node.host().set(to);
    if (files.localCluster().isPresent()) {
      node.services().start(Services.COROSYNC);
    }
    node.services().restart(Services.CLUSTERFS);
    node.state()
        .await(
            "quorate-clusterfs has the new name",
            NodeChange.LIMIT,
            log,
            info -> info.node().equals(to));
  }

  private boolean isServedAs(NodeName name) {
    try {
      return node.state().now().node().equals(name);
    } catch (IOException down) {
      return false;
    }
  }
}
