package org.quorate.api.cluster;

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
import java.util.stream.Collectors;
import org.quorate.api.ApiException;
import org.quorate.api.cluster.join.JoinCheck;
import org.quorate.api.cluster.join.OneTimeSecret;
import org.quorate.api.cluster.join.OwnAddress;
import org.quorate.api.pki.Fingerprint;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.corosync.status.IsolationReason;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Secret;
import tools.jackson.databind.JsonNode;

/**
 * This node's side of a join. Everything is checked before anything is changed, here or there; when
 * a later step fails, the node stands alone again and the cluster forgets it.
 */
final class Joining {
  /**
   * What {@code pvecm add} was given.
   *
   * @param host any member, by name or address
   * @param password of root there; empty with a token
   * @param links this host's addresses; none to choose those in the members' networks
   * @param force takes the place of a node of this name that is gone
   */
  record Wish(
      String host,
      Fingerprint fingerprint,
      Secret password,
      Optional<Secret> token,
      SortedMap<Integer, LinkAddress> links,
      Optional<Integer> nodeId,
      int votes,
      boolean force) {}

  private final ClusterFiles files;
  private final NodeName self;
  private final HostLinks host;
  private final int peerPort;
  private final Membership membership;
  private final Unfinished unfinished;
  private final IsolationReason outside;

  Joining(
      ClusterFiles files,
      NodeName self,
      HostLinks host,
      int peerPort,
      Membership membership,
      Unfinished unfinished,
      IsolationReason outside) {
    this.outside = outside;
    this.files = files;
    this.self = self;
    this.host = host;
    this.peerPort = peerPort;
    this.membership = membership;
    this.unfinished = unfinished;
  }

  /** What speaks against joining at all, before anyone types a password or is asked. */
  void requireAlone() throws IOException {
    Optional<CorosyncConf> present = files.conf();
    if (present.isPresent()
        && !outside.isRemoved()
        && unfinished.work(Unfinished.Kind.JOIN).isEmpty()) {
      throw ApiException.failed(
          "this node is in the cluster '"
              + present.get().clusterName()
              + "' already: 'pvecm status' shows it");
    }
  }

  void run(Wish wish, Progress log) throws IOException, InterruptedException {
    unfinished.turn.lockInterruptibly();
    try {
      Optional<Unfinished.Work> before = unfinished.work(Unfinished.Kind.JOIN);
      if (before.isPresent() && resume(before.get(), log)) {
        return;
      }
      join(
          wish,
          before.map(Unfinished.Work::secret).orElseGet(() -> Secret.of(OneTimeSecret.make())),
          log);
    } finally {
      unfinished.turn.unlock();
    }
  }

  /** Whether an earlier attempt got so far that it could be ended; else it is undone. */
  private boolean resume(Unfinished.Work before, Progress log)
      throws IOException, InterruptedException {
    log.line("an earlier '" + before + "' did not end");
    if (!before.backup().isEmpty() && membership.isThere()) {
      membership.complete(before, log);
      return true;
    }
    if (!membership.undo(before, log)) {
      throw new IOException("the earlier attempt must be taken back first, as said above");
    }
    return false;
  }

  private void join(Wish wish, Secret secret, Progress log)
      throws IOException, InterruptedException {
    log.line("Establishing API connection with host '" + wish.host() + "'");
    Peer peer = new Peer(wish.host(), peerPort, wish.fingerprint());
    if (wish.token().isEmpty()) {
      peer.logIn(wish.password());
      log.line("Login succeeded.");
    }
    Entrance entrance = new Entrance(peer, self, wish.token(), secret);
    JoinCheck.Cluster cluster = entrance.look();
    boolean known =
        unfinished.work(Unfinished.Kind.JOIN).isPresent(); // the cluster may have let it in already
    SortedMap<Integer, LinkAddress> links =
        wish.links().isEmpty()
            ? OwnAddress.choose(cluster.links(), host.addresses())
            : wish.links();
    check(wish, links, cluster, peer, known, log);

    Unfinished.Work work =
        new Unfinished.Work(Unfinished.Kind.JOIN, wish.host(), secret, wish.votes(), "");
    unfinished.begin(work);
    log.line("Request addition of this node");
    try {
      JsonNode admitted = entrance.enter(parameters(wish, links));
      byte[] conf = admitted.path("corosync_conf").asString("").getBytes(StandardCharsets.UTF_8);
      byte[] authKey = authKey(admitted);
      var unused = CorosyncConf.parse(conf);
      log.line("Join request OK, finishing setup locally");
      membership.enter(work, conf, authKey, log);
    } catch (IOException | RuntimeException failed) {
      throw new IOException(failed.getMessage() + ". " + undone(wish, entrance, log), failed);
    }
  }

  private String undone(Wish wish, Entrance entrance, Progress log)
      throws IOException, InterruptedException {
    Optional<Unfinished.Work> begun = unfinished.work(Unfinished.Kind.JOIN);
    if (begun.isPresent() && !membership.undo(begun.get(), log)) {
      return "This node is between both; see above";
    }
    try {
      entrance.leave();
      unfinished.done();
      return "This node is as it was before, and the cluster does not know it";
    } catch (IOException | RuntimeException away) {
      return "This node is as it was before; type the same command again, or on "
          + wish.host()
          + " 'pvecm delnode "
          + self
          + "', for the cluster may wait for it ("
          + away.getMessage()
          + ")";
    }
  }

  private void check(
      Wish wish,
      SortedMap<Integer, LinkAddress> links,
      JoinCheck.Cluster cluster,
      Peer peer,
      boolean known,
      Progress log)
      throws IOException, InterruptedException {
    JoinCheck.Newcomer newcomer =
        new JoinCheck.Newcomer(
            self,
            links,
            wish.nodeId(),
            wish.force() || known,
            outside.isRemoved() ? Set.of() : new Belongings(files.etcPve(), self).guests());
    List<JoinCheck.Finding> findings =
        new JoinCheck(newcomer, cluster, peer.clock(), silent(links, cluster)).findings();
    findings.stream()
        .filter(finding -> !finding.refuses())
        .forEach(finding -> log.warn(finding.sentence()));
    String refusal =
        findings.stream()
            .filter(JoinCheck.Finding::refuses)
            .map(JoinCheck.Finding::sentence)
            .collect(Collectors.joining("; "));
    if (!refusal.isEmpty()) {
      throw ApiException.failed(refusal + ". Nothing was changed");
    }
  }

  /** Asks all members on all links at once. */
  private Map<Integer, Set<String>> silent(
      SortedMap<Integer, LinkAddress> links, JoinCheck.Cluster cluster)
      throws InterruptedException {
    Map<Integer, Set<String>> silent = new TreeMap<>();
    for (Reach reach : Reach.all(host, links, members(cluster))) {
      if (!reach.answers()) {
        silent
            .computeIfAbsent(reach.link(), none -> new java.util.TreeSet<>())
            .add(reach.address());
      }
    }
    return silent;
  }

  /** Without the node whose place is taken: it is off. */
  private SortedMap<Integer, List<String>> members(JoinCheck.Cluster cluster) {
    return new JoinCheck.Cluster(
            cluster.apiVersion(),
            cluster.members().stream()
                .filter(member -> !member.name().equals(self.value()))
                .toList(),
            Set.of())
        .links();
  }

  private static Map<String, String> parameters(Wish wish, SortedMap<Integer, LinkAddress> links) {
    Map<String, String> parameters = new LinkedHashMap<>();
    links.forEach((link, address) -> parameters.put("link" + link, address.value()));
    wish.nodeId().ifPresent(id -> parameters.put("nodeid", id.toString()));
    parameters.put("votes", Integer.toString(wish.votes()));
    if (wish.force()) {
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
      throw new IOException("the cluster's answer holds no Corosync key", garbled);
    }
    throw new IOException("the cluster's answer holds no Corosync key");
  }
}
