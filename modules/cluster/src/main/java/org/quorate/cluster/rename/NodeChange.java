package org.quorate.cluster.rename;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import org.quorate.cluster.config.ClusterState;
import org.quorate.cluster.config.CorosyncConfiguration;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.ha.files.HaFiles;
import org.quorate.host.system.Services;
import org.quorate.linux.process.Deadline;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.config.FirewallPaths;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.PendingOperation;
import org.quorate.operations.journal.Recovery;
import org.quorate.tree.FileLock;
import org.quorate.tree.Mount;
import org.quorate.tree.Tree;
import org.quorate.tree.reference.ReferenceTable;

/**
 * The node whose name or address changes, and the steps that both changes share.
 *
 * @param self the name under which this process was started
 */
public record NodeChange(
    NodeName self,
    Tree tree,
    FileLock lock,
    ClusterState state,
    CorosyncConfiguration configuration,
    Services services,
    HostNames host,
    Journal journal,
    NodeDaemon daemon) {
  /** Daemons restart, and a new HA master takes over, well within this time. */
  static final Duration LIMIT = Duration.ofSeconds(150);

  /** A node has one such operation at a time. */
  static final String SUBJECT = "node";

  /** Holds the ID of the node that is being changed: a second change would re-arm HA too early. */
  private static final String CLAIM = "priv/quorate-node-change";

  /** A new certificate is loaded within seconds. */
  private static final int ANNOUNCEMENTS = 15;

  /** An edit of /etc/hosts that another node has missed; the subject is that node's ID. */
  static final OperationKind ANNOUNCEMENT =
      OperationKind.persistent("node-announcement", "due").retriedEvery(Duration.ofSeconds(10));

  enum Announced {
    NAME,
    ADDRESS
  }

  HaPause ha() {
    return new HaPause(new HaFiles(tree), lock, state);
  }

  /** What prevents any change, each with its remedy. */
  List<Message> obstacles(ClusterInfo info) throws IOException {
    List<Message> found = new ArrayList<>();
    if (!info.quorate() || !info.synced()) {
      throw new Refused(
          Message.of(
              "node-change.no-quorum",
              "this node has no quorum: see 'pvecm status'. If its previous addresses are gone, add them again until the change is complete"));
    }
    for (ClusterNode node : others(info)) {
      NodeName other = node.name();
      if (!info.storing().contains(other)) {
        found.add(
            Message.of(
                "node-change.node-offline",
                "node {node} is offline: bring it back, or remove it with 'pvecm delnode'",
                other));
        continue;
      }
      try {
        daemon.announceName(other, self, self);
      } catch (IOException failed) {
        found.add(
            Message.of(
                "node-change.node-unable",
                "node {node} cannot take part ({cause}): check its quorate-api, and upgrade it if it runs 0.3.0 or earlier",
                other,
                ErrorText.message(failed)));
      }
    }
    daemon
        .otherTasks()
        .forEach(task ->
            found.add(
                Message.of(
                    "node-change.task-running",
                    "{task} is running: wait until it has ended",
                    task)));
    journal
        .pending()
        .forEach(one ->
            found.add(
                Message.of(
                    "node-change.operation-unfinished",
                    "operation {id} is unfinished: see 'quorate operations'",
                    one.operation().id())));
    ha().obstacle().ifPresent(found::add);
    return found;
  }

  static void refuse(Message action, List<Message> obstacles) {
    if (!obstacles.isEmpty()) {
      List<Message> all = new ArrayList<>(obstacles);
      all.subList(1, all.size())
          .replaceAll(next -> Message.of("node-change.also", "Also, {obstacle}", next));
      throw new Refused(
          Message.of(
              "node-change.refused",
              "cannot {action}: {obstacles}",
              action,
              Message.joined(". ", all)));
    }
  }

  private static List<ClusterNode> others(ClusterInfo info) {
    return info.nodes().stream().filter(node -> node.nodeid() != info.nodeid()).toList();
  }

  /** The address that this node announces; empty if it is unknown. */
  static String address(ClusterInfo info) {
    return info.node(info.node()).map(ClusterNode::ip).orElse("");
  }

  void claim() throws IOException {
    ClusterInfo info = state.now();
    lock.edit(
        CLAIM,
        () -> {
          for (ClusterNode node : info.nodes()) {
            if (node.nodeid() != info.nodeid() && isClaimedBy(node.nodeid())) {
              throw new Refused(
                  Message.of(
                      "node-change.in-progress",
                      "the name or an address of node {node} is being changed: wait for that, see 'quorate operations' there. If it lists no such operation, remove /etc/pve/{file}",
                      node.name(),
                      CLAIM));
            }
          }
          tree.directories("priv");
          tree.write(CLAIM, info.nodeid() + "\n");
        });
  }

  private boolean isClaimedBy(int nodeid) throws IOException {
    return tree.read(CLAIM).orElse("").strip().equals(Integer.toString(nodeid));
  }

  /** Arms HA if the operation was to disarm it, and admits the next change. */
  void release(Operation operation, Progress log) throws IOException, InterruptedException {
    if (isClaimedBy(state.now().nodeid())) {
      ha().end(operation, log);
      tree.remove(CLAIM);
    }
  }

  void awaitWritable(Progress log) throws IOException, InterruptedException {
    state.await(
        "/etc/pve is writable",
        LIMIT,
        log,
        info -> Mount.isAt(tree.root()) && (!info.clustered() || state.isMember()));
  }

  /**
   * A node that has failed meanwhile must not keep HA disarmed, so the journal tells it later.
   *
   * @param from the previous value of what has changed
   */
  void announce(Announced what, String from, String to, Progress log)
      throws IOException, InterruptedException {
    int left = ANNOUNCEMENTS;
    for (ClusterNode other : others(state.now())) {
      Operation announcement =
          ANNOUNCEMENT
              .of(Integer.toUnsignedString(other.nodeid()))
              .with("what", what.name())
              .with("from", from)
              .with("to", to);
      while (true) {
        try {
          deliver(announcement, other.name());
          break;
        } catch (IOException failed) {
          if (!other.member() || --left <= 0) {
            journal.write(announcement);
            log.line(
                "cannot update /etc/hosts of node %s yet: %s"
                    .formatted(other.name(), ErrorText.describe(failed)));
            break;
          }
          Thread.sleep(Duration.ofSeconds(1));
        }
      }
    }
  }

  private void deliver(Operation announcement, NodeName other) throws IOException {
    String from = announcement.detail("from");
    String to = announcement.detail("to");
    switch (Announced.valueOf(announcement.detail("what"))) {
      case NAME -> daemon.announceName(other, new NodeName(from), new NodeName(to));
      case ADDRESS -> daemon.announceAddress(other, from, to);
    }
  }

  /** A node that was removed meanwhile needs no announcement. */
  Recovery.Outcome recoverAnnouncement(Operation announcement) throws IOException {
    if (!state.isMember()) {
      return Recovery.Outcome.RETRY;
    }
    for (ClusterNode other : state.now().nodes()) {
      if (Integer.toUnsignedString(other.nodeid()).equals(announcement.subject())) {
        deliver(announcement, other.name());
      }
    }
    return Recovery.Outcome.DONE;
  }

  /** Fails the command while another node has not learned of its change. */
  void requireAnnounced() throws IOException {
    if (!journal.list(ANNOUNCEMENT).isEmpty()) {
      throw new IOException(
          "node %s was changed, but /etc/hosts of another node was not. That follows when it responds: see 'quorate operations'"
              .formatted(self));
    }
  }

  /** Waits for the recovery of an interrupted change, and fails with its error. */
  void awaitRecovery(OperationKind kind, Progress log) throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(LIMIT.multipliedBy(2));
    String shown = "";
    while (true) {
      PendingOperation pending =
          journal.pending().stream()
              .filter(one -> one.operation().kind().equals(kind))
              .findFirst()
              .orElse(null);
      if (pending == null) {
        return;
      }
      String line =
          "waiting for operation "
              + kind.name()
              + pending.lastError().map(error -> ": " + error).orElse("");
      if (deadline.hasPassed()) {
        throw new IOException("timed out " + line + ". It continues: see 'quorate operations'");
      }
      if (!line.equals(shown)) {
        log.line(line);
        shown = line;
      }
      Thread.sleep(Duration.ofMillis(200));
    }
  }

  /** Warns of the files in which a name or address remains after an edit of their text. */
  void warnOfMentions(String word, BinaryOperator<String> edit, Progress log) throws IOException {
    Pattern mention =
        Pattern.compile("(?m)^[^#\\n]*(?<![\\w.-])" + Pattern.quote(word) + "(?![\\w-])");
    Set<String> files = new TreeSet<>(ReferenceTable.sharedFiles());
    files.addAll(
        List.of("ceph.conf", "datacenter.cfg", "quorate.cfg", "status.cfg", FirewallPaths.CLUSTER));
    for (String file : files) {
      if (mention.matcher(edit.apply(file, tree.read(file).orElse(""))).find()) {
        log.warn(
            "/etc/pve/%s has a setting with '%s' that is not changed: check it"
                .formatted(file, word));
      }
    }
    if (tree.exists("nodes/" + self + "/pveproxy-ssl.pem")) {
      log.warn(
          "the custom certificate is kept: if it is for '%s', replace it with 'pvenode cert set'"
              .formatted(word));
    }
  }
}
