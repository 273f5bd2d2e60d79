package org.quorate.cluster.rekey;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.cluster.config.ClusterLock;
import org.quorate.cluster.config.ClusterState;
import org.quorate.cluster.config.ExposedKey;
import org.quorate.cluster.config.QuorumGuard;
import org.quorate.cluster.membership.PendingJoins;
import org.quorate.cluster.resync.AddressedQuery;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.corosync.conf.ConfNode;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.io.ErrorText;

/**
 * Replaces Corosync's key while the cluster runs. At a reload, each member reads its own key file.
 * If all files are equal, the ring stays as it is; one that differs breaks it for all members. So:
 *
 * <ol>
 *   <li>Every configured node must answer, have the same key, and pass a reload with it.
 *   <li>The new key goes to each node over TLS, not through Corosync, whose key is exposed.
 *   <li>Corosync reloads only when all of its members have the key.
 *   <li>Until all nodes have it, each node that does repeats steps 2 and 3. That needs no quorum,
 *       so it also reunites the nodes after a power failure.
 * </ol>
 */
public final class CorosyncKeyRenewal {
  /** Sends a request to a node at one of its addresses. */
  @FunctionalInterface
  public interface Transport {
    KeyReport send(String host, NodeName node, KeyRequest request) throws IOException;
  }

  private final ClusterFiles files;
  private final ClusterState state;
  private final LocalCorosyncKey local;
  private final LocalCorosyncKey.Daemon corosync;
  private final Transport transport;
  private final ReentrantLock running = new ReentrantLock();

  /** The key and members of the last reload, which is not repeated while a node is offline. */
  private List<?> reloaded = List.of();

  /** The nodes' answers, and why the others gave none. */
  private record Answers(
      SortedMap<NodeName, KeyReport> reports, SortedMap<NodeName, String> errors) {
    void requireAll(String consequence) throws IOException {
      if (!errors.isEmpty()) {
        throw new IOException(
            consequence
                + ": "
                + errors.entrySet().stream()
                    .map(error -> "node " + error.getKey() + ": " + error.getValue())
                    .collect(Collectors.joining("; ")));
      }
    }
  }

  public CorosyncKeyRenewal(
      ClusterFiles files,
      ClusterState state,
      LocalCorosyncKey.Daemon corosync,
      Transport transport) {
    this.files = files;
    this.state = state;
    this.local = new LocalCorosyncKey(files, corosync);
    this.corosync = corosync;
    this.transport = transport;
  }

  public LocalCorosyncKey local() {
    return local;
  }

  /**
   * Replaces the key if a removed node has it.
   *
   * @throws IOException if that is not possible now, or not complete
   */
  void renewIfExposed(Progress log) throws IOException, InterruptedException {
    renew(false, log);
  }

  /** As {@link #renewIfExposed}, in any case. A standalone node has no such key. */
  void renew(Progress log) throws IOException, InterruptedException {
    if (files.localCluster().isPresent()) {
      renew(true, log);
    }
  }

  private void renew(boolean wanted, Progress log) throws IOException, InterruptedException {
    running.lockInterruptibly();
    try {
      finish();
      if (!wanted && ExposedKey.COROSYNC.removal(files.etcPve()).isEmpty()) {
        return;
      }
      requireAllOnline();
      // No node joins meanwhile, and nothing else makes Corosync reload.
      try (ClusterLock _ = ClusterLock.take(files.etcPve(), QuorumGuard.LOCK)) {
        Optional<String> removal = ExposedKey.COROSYNC.removal(files.etcPve());
        if (wanted || removal.isPresent()) {
          var unused = commonKey(KeyRequest.Action.CHECK);
          corosync.reload();
          String present = commonKey(KeyRequest.Action.RECHECK);
          var installed =
              local.answer(LocalCorosyncKey.installing(present, ClusterFiles.newAuthKey()));
          finish();
          ExposedKey.COROSYNC.replacedAfter(files.etcPve(), removal);
          log.line("replaced Corosync's key on all nodes");
        }
      }
    } finally {
      running.unlock();
    }
  }

  private void requireAllOnline() throws IOException {
    ClusterInfo info = state.now();
    List<NodeName> offline =
        nodes().stream()
            .map(ConfNode::name)
            .filter(node -> info.node(node).filter(ClusterNode::member).isEmpty())
            .toList();
    if (!offline.isEmpty()) {
      throw new IOException(
          "Corosync's key is kept while these nodes are offline: "
              + offline.stream().map(NodeName::value).collect(Collectors.joining(", ")));
    }
  }

  private String commonKey(KeyRequest.Action check) throws IOException, InterruptedException {
    requireAllOnline();
    // A joining node is online before it has its vote, and may still roll the join back.
    PendingJoins joins = new PendingJoins(files.etcPve());
    for (ConfNode node : nodes()) {
      if (joins.isJoining(node.name())) {
        throw new IOException("Corosync's key is kept until node " + node.name() + " has joined");
      }
    }
    Answers answers = askAll(nodes(), KeyRequest.asking(check));
    answers.requireAll(
        "Corosync's key is kept until every node can replace it, which needs this release of Quorate");
    Set<KeyReport> reports = Set.copyOf(answers.reports().values());
    if (reports.stream().anyMatch(KeyReport::switching)) {
      throw new IOException("an earlier change of Corosync's key is not complete yet");
    }
    if (reports.size() != 1) {
      throw new IOException(
          files.authKey()
              + " differs between the nodes: copy the one that Corosync uses to all of them");
    }
    return reports.iterator().next().key();
  }

  /** Whether this node has a new key that is not confirmed. */
  boolean isSwitching() throws IOException {
    return local.pending().isPresent();
  }

  /** Completes a change that has reached this node, unless another thread is at it. */
  void resume() throws IOException, InterruptedException {
    if (running.tryLock()) {
      try {
        finish();
      } finally {
        running.unlock();
      }
    }
  }

  private void finish() throws IOException, InterruptedException {
    KeyRequest install = local.pending().orElse(null);
    if (install == null) {
      return;
    }
    Answers installed = askAll(nodes(), install);
    ClusterInfo info = state.now();
    Set<NodeName> members = new HashSet<>(Set.of(info.node()));
    info.nodes().stream().filter(ClusterNode::member).forEach(node -> members.add(node.name()));
    if (!installed.reports().keySet().containsAll(members)) {
      installed.requireAll("Corosync keeps its old key until all members have the new one");
      throw new IOException("a member of the cluster is missing in " + files.localConf());
    }
    if (installed.errors().isEmpty() || !reloaded.equals(List.of(install, members))) {
      corosync.reload();
      reloaded = List.of(install, members);
    }
    installed.requireAll("Corosync has a new key, which these nodes get when they return");
    // The other nodes are in another ring, and must reload themselves.
    askAll(
            nodes().stream().filter(node -> members.contains(node.name())).toList(),
            new KeyRequest(KeyRequest.Action.CONFIRM, "", install.key()))
        .requireAll("Corosync's new key is not confirmed");
  }

  private List<ConfNode> nodes() throws IOException {
    return files.localCluster().map(CorosyncConf::nodes).orElse(List.of());
  }

  private Answers askAll(List<ConfNode> nodes, KeyRequest request)
      throws IOException, InterruptedException {
    ClusterInfo info = state.now();
    Answers answers = new Answers(new ConcurrentSkipListMap<>(), new ConcurrentSkipListMap<>());
    try (ExecutorService threads =
        Executors.newThreadPerTaskExecutor(
            Thread.ofPlatform().daemon().name("corosync-key").factory())) {
      threads.invokeAll(
          nodes.stream()
              .map(node -> Executors.callable(() -> ask(node, info, request, answers)))
              .toList());
    }
    return answers;
  }

  private void ask(ConfNode node, ClusterInfo info, KeyRequest request, Answers answers) {
    boolean self = node.name().equals(info.node());
    for (String host : self ? Set.of("") : AddressedQuery.hosts(node, info)) {
      try {
        answers
            .reports()
            .put(
                node.name(),
                self ? local.answer(request) : transport.send(host, node.name(), request));
        answers.errors().remove(node.name());
        return;
      } catch (IOException | RuntimeException failed) {
        answers.errors().putIfAbsent(node.name(), ErrorText.describe(failed));
      }
    }
  }
}
