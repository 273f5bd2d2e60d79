package org.quorate.cluster.membership;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.cluster.join.JoinCheck;
import org.quorate.cluster.join.OneTimeSecret;
import org.quorate.cluster.link.HostNetwork;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.corosync.conf.OwnLinks;
import org.quorate.corosync.status.IsolationReason;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import tools.jackson.databind.JsonNode;

/**
 * This node's side of a join. All checks run before either side is changed; if a later step fails,
 * the node becomes standalone again and the cluster removes it.
 */
public final class ClusterJoin {

  private final ClusterFiles files;
  private final NodeName self;
  private final HostNetwork host;
  private final int peerPort;
  private final LocalMembership membership;
  private final FormationState formation;
  private final IsolationReason isolation;

  ClusterJoin(
      ClusterFiles files,
      NodeName self,
      HostNetwork host,
      int peerPort,
      LocalMembership membership,
      FormationState formation,
      IsolationReason isolation) {
    this.isolation = isolation;
    this.files = files;
    this.self = self;
    this.host = host;
    this.peerPort = peerPort;
    this.membership = membership;
    this.formation = formation;
  }

  /** Refuses an impossible join before any password prompt or request. */
  void requireCanJoin() throws IOException {
    Optional<CorosyncConf> present = files.conf();
    if (present.isPresent()
        && !isolation.isRemoved()
        && formation.work(FormationState.Kind.JOIN).isEmpty()) {
      throw new Refused(
          Message.of(
              "join.already-member",
              "this node is already a member of cluster '{cluster}': see 'pvecm status'",
              present.get().clusterName()));
    }
  }

  void run(JoinRequest request, Progress log) throws IOException, InterruptedException {
    formation.lock.lockInterruptibly();
    try {
      Optional<FormationState.Work> before = formation.work(FormationState.Kind.JOIN);
      if (before.isPresent() && resume(before.get(), log)) {
        return;
      }
      join(
          request,
          before.map(FormationState.Work::secret).orElseGet(() -> Secret.of(OneTimeSecret.make())),
          log);
    } finally {
      formation.lock.unlock();
    }
  }

  /**
   * Completes an earlier attempt that got far enough, or rolls it back; returns whether it
   * completed.
   */
  private boolean resume(FormationState.Work before, Progress log)
      throws IOException, InterruptedException {
    log.line("an earlier '" + before + "' was interrupted");
    if (!before.backup().isEmpty() && membership.isMember()) {
      membership.complete(before, log);
      return true;
    }
    if (!membership.undo(before, log)) {
      throw new ExplainedIOException(
          Message.of(
              "join.rollback-pending",
              "the interrupted 'pvecm create' or 'pvecm add' must be rolled back first; see the instructions above"));
    }
    return false;
  }

  private void join(JoinRequest request, Secret secret, Progress log)
      throws IOException, InterruptedException {
    log.line("Establishing API connection with host '" + request.host() + "'");
    PeerClient peer = new PeerClient(request.host(), peerPort, request.fingerprint());
    if (request.token().isEmpty()) {
      peer.logIn(request.password());
      log.line("Login succeeded.");
    }
    JoinClient client = new JoinClient(peer, self, request.token(), secret);
    JoinCheck.Cluster cluster = client.describe();
    boolean known =
        formation
            .work(FormationState.Kind.JOIN)
            .isPresent(); // the cluster may have admitted it already
    SortedMap<Integer, LinkAddress> links =
        request.links().isEmpty()
            ? OwnLinks.choose(cluster.links(), host.addresses())
            : request.links();
    check(request, links, cluster, peer, known, log);

    FormationState.Work work =
        new FormationState.Work(
            FormationState.Kind.JOIN, request.host(), secret, request.votes(), "");
    formation.begin(work);
    log.line("Request addition of this node");
    try {
      JsonNode admitted = client.enter(parameters(request, links));
      byte[] conf = admitted.path("corosync_conf").asString("").getBytes(StandardCharsets.UTF_8);
      byte[] authKey = authKey(admitted);
      var unused = CorosyncConf.parse(conf);
      log.line("Join request OK, finishing setup locally");
      membership.enter(work, conf, authKey, log);
    } catch (LocalMembership.VoteNotApplied joined) {
      throw joined;
    } catch (IOException | RuntimeException failed) {
      throw new ExplainedIOException(
          ErrorText.message(failed).then(". ", undone(request, client, log)), failed);
    }
  }

  private Message undone(JoinRequest request, JoinClient client, Progress log)
      throws IOException, InterruptedException {
    Optional<FormationState.Work> begun = formation.work(FormationState.Kind.JOIN);
    if (begun.isPresent() && !membership.undo(begun.get(), log)) {
      return Message.of(
          "join.partial", "This node is only partially joined; see the instructions above");
    }
    try {
      client.leave();
      formation.done();
      return Message.of(
          "join.rolled-back", "The join was rolled back on this node and in the cluster");
    } catch (IOException | RuntimeException away) {
      return Message.of(
          "join.rolled-back-here",
          "The join was rolled back on this node, but the cluster may still list it ({cause}); run the same command again, or run 'pvecm delnode {node}' on {host}",
          ErrorText.message(away),
          self,
          request.host());
    }
  }

  private void check(
      JoinRequest request,
      SortedMap<Integer, LinkAddress> links,
      JoinCheck.Cluster cluster,
      PeerClient peer,
      boolean known,
      Progress log)
      throws IOException, InterruptedException {
    JoinCheck.Newcomer newcomer =
        new JoinCheck.Newcomer(
            self,
            links,
            request.nodeId(),
            request.force() || known,
            isolation.isRemoved() ? Set.of() : new PreJoinConfigs(files.etcPve(), self).guests());
    List<JoinCheck.Finding> findings =
        new JoinCheck(newcomer, cluster, peer.clock(), silent(links, cluster)).findings();
    findings.stream()
        .filter(finding -> !finding.refuses())
        .forEach(finding -> log.warn(finding.sentence()));
    Message refusal =
        Message.joined(
            "; ",
            findings.stream()
                .filter(JoinCheck.Finding::refuses)
                .map(JoinCheck.Finding::message)
                .toList());
    if (!refusal.isEmpty()) {
      throw new Refused(Message.of("join.refused", "{reasons}. Nothing was changed", refusal));
    }
  }

  /** Probes all members on all links in parallel. */
  private Map<Integer, Set<String>> silent(
      SortedMap<Integer, LinkAddress> links, JoinCheck.Cluster cluster)
      throws InterruptedException {
    Map<Integer, Set<String>> silent = new TreeMap<>();
    for (LinkProbe reach : LinkProbe.all(host, links, members(cluster))) {
      if (!reach.answers()) {
        silent
            .computeIfAbsent(reach.link(), none -> new java.util.TreeSet<>())
            .add(reach.address());
      }
    }
    return silent;
  }

  /** Excludes the replaced node, which is off. */
  private SortedMap<Integer, List<String>> members(JoinCheck.Cluster cluster) {
    return new JoinCheck.Cluster(
            cluster.apiVersion(),
            cluster.members().stream()
                .filter(member -> !member.name().equals(self.value()))
                .toList(),
            Set.of())
        .links();
  }

  private static Map<String, String> parameters(
      JoinRequest request, SortedMap<Integer, LinkAddress> links) {
    Map<String, String> parameters = new LinkedHashMap<>();
    links.forEach((link, address) -> parameters.put("link" + link, address.value()));
    request.nodeId().ifPresent(id -> parameters.put("nodeid", id.toString()));
    parameters.put("votes", Integer.toString(request.votes()));
    if (request.force()) {
      parameters.put("force", "1");
    }
    return parameters;
  }

  private static byte[] authKey(JsonNode admitted) throws IOException {
    String text = admitted.path("corosync_authkey").asString("");
    try {
      byte[] key = Base64.getMimeDecoder().decode(text);
      if (key.length >= 128) {
        return key;
      }
    } catch (IllegalArgumentException garbled) {
      throw new IOException("the cluster's response contains no Corosync key", garbled);
    }
    throw new IOException("the cluster's response contains no Corosync key");
  }
}
