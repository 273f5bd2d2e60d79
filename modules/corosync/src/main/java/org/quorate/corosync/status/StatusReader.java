package org.quorate.corosync.status;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.quorate.corosync.CorosyncUnavailable;
import org.quorate.corosync.cfg.Cfg;
import org.quorate.corosync.cmap.Cmap;
import org.quorate.corosync.cmap.CmapNode;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.quorum.QuorumListener;
import org.quorate.corosync.quorum.QuorumState;
import org.quorate.corosync.quorum.QuorumWatch;
import org.quorate.corosync.quorum.VoteFlag;
import org.quorate.corosync.quorum.VoteInfo;
import org.quorate.corosync.quorum.VoteQuorum;
import org.quorate.model.InvalidInput;
import org.quorate.model.io.ReadLimit;

/** Asks the local corosync for a {@link ClusterStatus}. */
public final class StatusReader {
  /** Corosync answers at once, except during a vote of the quorum device (12 s were seen). */
  private static final long PATIENCE_SECONDS = 15;

  private static final Path CONFIGURATION = Path.of("/etc/corosync/corosync.conf");

  private StatusReader() {}

  /**
   * @throws CorosyncUnavailable when Corosync is not running, with the cause as far as it is known;
   *     not installed; or does not answer
   */
  public static ClusterStatus read() throws CorosyncUnavailable {
    try {
      return ask();
    } catch (CorosyncUnavailable failed) {
      throw failed.isDown()
          ? new CorosyncUnavailable("Corosync is not running on this node: " + cause(), true)
          : failed;
    }
  }

  private static String cause() {
    if (standsAlone()) {
      return "the node is not in a cluster; create one with 'pvecm create NAME' or join one with"
          + " 'pvecm add HOST'";
    }
    return IsolationReason.ofThisNode()
        .why()
        .or(() -> ExitLog.of(CorosyncLog.end()))
        .orElse(
            "start it with 'systemctl start corosync'; if it exits again, see 'journalctl -u corosync'");
  }

  /** Whether the node has no configuration, or only the example from Debian's package. */
  private static boolean standsAlone() {
    try {
      return CorosyncConf.parse(ReadLimit.DEFAULT.readBytes(CONFIGURATION)).isExample();
    } catch (NoSuchFileException none) {
      return true;
    } catch (IOException | InvalidInput broken) {
      return false; // Corosync's log says what is wrong with it
    }
  }

  private static ClusterStatus ask() throws CorosyncUnavailable {
    QuorumState quorum = quorum();
    try (Cmap cmap = Cmap.connect();
        Cfg cfg = Cfg.connect();
        VoteQuorum voteQuorum = VoteQuorum.connect()) {
      int local = cfg.localNodeId();
      VoteInfo votes =
          voteQuorum
              .info(local)
              .orElseThrow(() ->
                  new CorosyncUnavailable(
                      "Corosync has no quorum provider: set 'provider: corosync_votequorum' in the quorum"
                          + " section of corosync.conf"));
      return new ClusterStatus(
          cmap.clusterName(),
          cmap.configVersion(),
          cmap.get("totem.transport").orElse("knet"),
          secure(
              cmap.get("totem.secauth").orElse("off"),
              cmap.get("totem.crypto_cipher"),
              cmap.get("totem.crypto_hash")),
          LocalDateTime.now(),
          cmap.get("quorum.provider").orElse(""),
          local,
          quorum,
          votes,
          members(cmap.nodes(), quorum.members(), local, voteQuorum, votes),
          cmap.nodes().stream()
              .filter(node -> !quorum.members().contains(node.nodeId()))
              .map(CmapNode::name)
              .toList());
    }
  }

  /**
   * Whether packets are encrypted or authenticated: {@code secauth} only stands for a cipher and a
   * hash, which may be set themselves (corosync.conf(5)).
   */
  static boolean secure(String secauth, Optional<String> cipher, Optional<String> hash) {
    String usual = secauth.equals("on") ? "usual" : "none";
    return !cipher.orElse(usual).equals("none") || !hash.orElse(usual).equals("none");
  }

  private static List<ClusterStatus.Member> members(
      List<CmapNode> nodes, List<Integer> up, int local, VoteQuorum voteQuorum, VoteInfo votes)
      throws CorosyncUnavailable {
    List<ClusterStatus.Member> members = new ArrayList<>();
    for (int id : up) {
      Optional<VoteInfo> info = voteQuorum.info(id);
      Optional<CmapNode> node = nodes.stream().filter(n -> n.nodeId() == id).findFirst();
      String name = node.map(CmapNode::name).orElse("");
      members.add(
          new ClusterStatus.Member(
              id,
              info.map(VoteInfo::nodeVotes).orElse(0),
              name,
              node.flatMap(n -> n.links().values().stream().findFirst()).orElse(name),
              id == local,
              info.map(StatusReader::device).orElse("")));
    }
    if (votes.has(VoteFlag.DEVICE_REGISTERED)) {
      members.add(deviceMember(votes));
    }
    return members;
  }

  private static ClusterStatus.Member deviceMember(VoteInfo votes) {
    String name = votes.has(VoteFlag.DEVICE_CAST_VOTE) ? "Qdevice" : "Qdevice (votes %d)";
    name = name.formatted(votes.deviceVotes());
    int counted = votes.has(VoteFlag.DEVICE_CAST_VOTE) ? votes.deviceVotes() : 0;
    return new ClusterStatus.Member(VoteQuorum.DEVICE_NODE_ID, counted, name, name, false, "");
  }

  /** A node's quorum device flags. */
  static String device(VoteInfo info) {
    if (!info.has(VoteFlag.DEVICE_REGISTERED)) {
      return "NR";
    }
    return (info.has(VoteFlag.DEVICE_ALIVE) ? "A" : "NA")
        + (info.has(VoteFlag.DEVICE_CAST_VOTE) ? ",V" : ",NV")
        + (info.has(VoteFlag.DEVICE_MASTER_WINS) ? ",MW" : ",NMW");
  }

  private static QuorumState quorum() throws CorosyncUnavailable {
    CompletableFuture<QuorumState> first = new CompletableFuture<>();
    try (QuorumWatch watch =
        QuorumWatch.connect(
            new QuorumListener() {
              @Override
              public void changed(QuorumState state) {
                first.complete(state);
              }

              @Override
              public void lost(String why) {
                first.completeExceptionally(new CorosyncUnavailable(why));
              }
            })) {
      watch.start();
      return first.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException silent) {
      throw new CorosyncUnavailable(
          "Corosync did not report its status: check its log (journalctl -u corosync)");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CorosyncUnavailable("Interrupted while querying the status of corosync");
    }
  }
}
