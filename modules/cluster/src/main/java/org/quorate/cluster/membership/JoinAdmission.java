package org.quorate.cluster.membership;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.quorate.cluster.config.AppliedVotes;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.cluster.config.ClusterLock;
import org.quorate.cluster.config.ClusterState;
import org.quorate.cluster.config.ExposedKey;
import org.quorate.cluster.config.QuorumGuard;
import org.quorate.cluster.config.ReloadRetry;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.cluster.pki.Fingerprint;
import org.quorate.cluster.qdevice.QDeviceStandby;
import org.quorate.cluster.removal.NodeCleanup;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.corosync.conf.ConfNode;
import org.quorate.corosync.conf.ConfSettings;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.config.FileDigest;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;

/** The cluster's side of a join: provides the join information and admits the new node. */
public final class JoinAdmission {

  /** Corosync notifies the other nodes immediately when it stops. */
  private static final Duration LEAVE_LIMIT = Duration.ofSeconds(10);

  private final ClusterFiles files;
  private final ClusterState state;
  private final ClusterKeys keys;
  private final PendingJoins pendingJoins;
  private final NodeCleanup cleanup;
  private final QDeviceStandby qdevice;
  private final QuorumGuard guard;
  private final AppliedVotes applied;

  public JoinAdmission(
      ClusterFiles files, ClusterState state, ClusterKeys keys, NodeCleanup cleanup) {
    this(files, state, keys, cleanup, AppliedVotes.OF_THIS_NODE);
  }

  JoinAdmission(
      ClusterFiles files,
      ClusterState state,
      ClusterKeys keys,
      NodeCleanup cleanup,
      AppliedVotes applied) {
    this.applied = applied;
    this.cleanup = cleanup;
    this.qdevice = new QDeviceStandby(files.etcPve());
    this.guard = new QuorumGuard(files, state);
    this.files = files;
    this.state = state;
    this.keys = keys;
    this.pendingJoins = new PendingJoins(files.etcPve());
  }

  /** {@code GET /cluster/config/join}. */
  public Map<String, Object> information(NodeName self) throws IOException {
    CorosyncConf conf = requireCluster();
    ClusterInfo info = state.now();
    List<Map<String, Object>> nodes =
        conf.nodes().stream().map(node -> describe(node, info.node(node.name()))).toList();
    Map<String, Object> answer = new LinkedHashMap<>();
    answer.put("config_digest", FileDigest.of(conf.bytes()));
    answer.put("nodelist", nodes);
    answer.put("preferred_node", self.value());
    answer.put("totem", totem(conf));
    answer.put("quorate", 1); // recognizes returning nodes by their secret
    return answer;
  }

  private Map<String, Object> describe(ConfNode node, Optional<ClusterNode> known) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("name", node.name().value());
    row.put("nodeid", Integer.toUnsignedString(node.nodeId()));
    row.put("quorum_votes", Integer.toString(node.votes()));
    node.links().forEach((link, address) -> row.put("ring" + link + "_addr", address.value()));
    known.map(ClusterNode::ip).filter(ip -> !ip.isEmpty()).ifPresent(ip -> row.put("pve_addr", ip));
    try {
      if (Files.exists(keys.certificate(node.name()))) {
        row.put("pve_fp", Fingerprint.of(keys.readShownCertificate(node.name())).value());
      }
    } catch (IOException | InvalidInput unreadable) {
      row.put("pve_fp_error", ErrorText.describe(unreadable));
    }
    return row;
  }

  /** {@code GET /cluster/config/totem}. */
  public Map<String, Object> totem(CorosyncConf conf) {
    Map<String, Object> totem = new LinkedHashMap<>();
    totem.put("cluster_name", conf.clusterName());
    totem.put("config_version", Long.toUnsignedString(conf.configVersion()));
    ConfSettings settings = ConfSettings.of(conf.text()).section("totem");
    for (String timeout : List.of("token", "token_coefficient", "consensus")) {
      settings.get(timeout).ifPresent(value -> totem.put(timeout, value));
    }
    Map<String, Object> interfaces = new TreeMap<>();
    conf.nodes().stream()
        .flatMap(node -> node.links().keySet().stream())
        .forEach(link -> interfaces.put(link.toString(), Map.of("linknumber", link.toString())));
    totem.put("interface", interfaces);
    return totem;
  }

  public CorosyncConf requireCluster() throws IOException {
    return files
        .conf()
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "join.no-cluster",
                    "this node is not in a cluster: create one with 'pvecm create NAME'")));
  }

  /**
   * The node to admit.
   *
   * @param force replaces a failed node of this name
   * @param secret identifies it on a repeated attempt; a Proxmox VE node has none
   */
  public record Applicant(
      NodeName name,
      SortedMap<Integer, LinkAddress> links,
      Optional<Integer> nodeId,
      int votes,
      boolean force,
      Optional<Secret> secret) {
    @Override
    public String toString() {
      return name.toString();
    }
  }

  /**
   * {@code POST /cluster/config/nodes/{node}}: adds the new node to the configuration on all
   * members. A node that is recognized by its secret is admitted again.
   */
  public Map<String, Object> admit(Applicant applicant) throws IOException, InterruptedException {
    var unused = requireCluster();
    if (!state.now().quorate()) {
      throw new Refused(
          Message.of(
              "join.no-quorum",
              "the cluster is not quorate: no node can be added until quorum is restored"));
    }
    try (ClusterLock lock = ClusterLock.take(files.etcPve(), QuorumGuard.LOCK)) {
      List<String> notes = new ArrayList<>();
      CorosyncConf changed = qdevice.fit(with(applicant, requireCluster()), notes);
      byte[] authKey = ReadLimit.DEFAULT.readBytes(files.authKey());
      if (applicant.secret().isPresent()) {
        pendingJoins.expect(applicant.name(), applicant.secret().get());
      }
      cleanup.endInstallation(applicant.name());
      guard.write(changed).ifPresent(notes::add);
      Map<String, Object> answer = new LinkedHashMap<>();
      answer.put("corosync_authkey", base64(authKey));
      answer.put("corosync_conf", changed.text());
      answer.put("warnings", notes);
      return answer;
    }
  }

  private CorosyncConf with(Applicant applicant, CorosyncConf conf) throws IOException {
    NodeName name = applicant.name();
    Optional<ConfNode> old = conf.node(name);
    boolean known = applicant.secret().isPresent() && isExpected(name, applicant.secret().get());
    CorosyncConf others = conf;
    if (old.isPresent() && (known || applicant.force())) {
      requireGone(name);
      others = conf.withoutNode(name);
    }
    // A node without a vote does not affect quorum if it never joins.
    int votes =
        applicant.secret().isPresent() && !conf.needsOneVotePerNode() ? 0 : applicant.votes();
    // The replaced node's ID is not reused: that node may still have its key.
    Set<Integer> avoided =
        old.filter(node -> !known).map(ConfNode::nodeId).stream().collect(Collectors.toSet());
    int id = applicant.nodeId().orElseGet(() -> conf.freeNodeId(avoided));
    CorosyncConf next = others.withNode(new ConfNode(name, id, votes, applicant.links()));
    if (old.isPresent() && !known) {
      // The old system disk keeps the cluster's keys. Their renewal waits for the end of the join.
      ExposedKey.markAll(files.etcPve(), name);
      cleanup.forgetIdentity(name);
    }
    return next;
  }

  /** Whether this is the node that was admitted under the name and has not joined yet. */
  boolean isExpected(NodeName name, Secret secret) throws IOException {
    return pendingJoins.isExpected(name, secret);
  }

  private void requireGone(NodeName name) throws IOException {
    if (state.now().node(name).filter(ClusterNode::member).isPresent()) {
      throw new Refused(
          Message.of(
              "cluster.removal.online",
              "node {node} is still online: shut it down first, and never start it again in this network",
              name));
    }
  }

  /** Withdraws an admission at the node's request. Nothing happens unless the secret matches. */
  public void withdraw(NodeName name, Secret secret) throws IOException, InterruptedException {
    if (pendingJoins.isExpected(name, secret)) {
      state.await(
          "node " + name + " was removed from the cluster",
          LEAVE_LIMIT,
          info -> info.node(name).filter(ClusterNode::member).isEmpty());
      requireQuorum();
      try (ClusterLock lock = ClusterLock.take(files.etcPve(), QuorumGuard.LOCK)) {
        var unused = guard.write(requireCluster().withoutNode(name)); // quorum only gets easier
      }
      pendingJoins.forget(name);
    }
  }

  /**
   * {@code DELETE /cluster/config/nodes/{node}}. Also removes the remains of an earlier attempt.
   *
   * @return what the administrator still has to decide, one sentence each
   */
  public List<String> remove(NodeName name) throws IOException, InterruptedException {
    requireQuorum();
    requireGone(name);
    List<String> notes = new ArrayList<>();
    boolean listed;
    try (ClusterLock lock = ClusterLock.take(files.etcPve(), QuorumGuard.LOCK)) {
      CorosyncConf conf = requireCluster();
      listed = conf.node(name).isPresent();
      if (listed || !cleanup.hasRemainingFiles(name)) {
        guard.write(qdevice.fit(conf.withoutNode(name), notes)).ifPresent(notes::add);
      }
    }
    Optional<String> late = applied.await(requireCluster());
    // corosync.conf no longer lists the node, so its keys must end in any case.
    notes.addAll(cleanUp(name, listed));
    if (late.isPresent()) {
      notes.addFirst("node " + name + " was removed, but " + late.get());
      throw new IOException(String.join("; ", notes));
    }
    return notes;
  }

  private List<String> cleanUp(NodeName name, boolean listed)
      throws IOException, InterruptedException {
    return ReloadRetry.run(
        state,
        ("node %s was removed from the cluster, but its files in /etc/pve cannot be removed"
                + " without quorum: restore quorum, then run 'pvecm delnode %s' again")
            .formatted(name, name),
        () -> {
          // An interrupted removal has left the node's key.
          if (listed || Files.exists(keys.key(name))) {
            ExposedKey.markAll(files.etcPve(), name);
          }
          pendingJoins.forget(name);
          return cleanup.clean(name);
        });
  }

  private void requireQuorum() throws IOException {
    if (!state.now().quorate()) {
      throw new Refused(
          Message.of(
              "cluster.removal.no-quorum",
              "the cluster is not quorate: no node can be removed until quorum is restored"));
    }
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
