package org.quorate.health.checks;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.cluster.status.ClusterResources;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.Words;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.remote.pairing.ProbeResult;
import org.quorate.remote.pairing.RemoteStatus;
import org.quorate.tree.Tree;

/** The check {@code remotes}: what the nodes found when they last called the other clusters. */
public record RemoteCheck(ClusterFacts cluster) {
  /** A link between sites has short interruptions, and the other cluster's nodes reboot. */
  private static final Duration LASTS = Duration.ofMinutes(3);

  /** From the nodes' status values. */
  public static List<RemoteStatus> statuses(Tree tree, ClusterView view, Instant now)
      throws IOException {
    ClusterInfo info = view.info();
    List<byte[]> published =
        info.nodes().stream()
            .filter(node -> ClusterResources.isOnline(info, node))
            .flatMap(node -> view.current(node.name(), ProbeResult.KEY).stream())
            .toList();
    return RemoteStatus.all(tree, published, now);
  }

  public CheckOutcome run() throws IOException {
    List<RemoteStatus> remotes =
        statuses(cluster.ha().tree(), cluster.view(), cluster.clock().instant()).stream()
            .filter(RemoteStatus::sends)
            .toList();
    if (remotes.isEmpty()) {
      return CheckOutcome.unused(
          Message.of("health.remotes.unused", "this cluster sends to no other cluster"));
    }
    List<Finding> findings = new ArrayList<>();
    Set<NodeName> unchecked = new TreeSet<>();
    for (RemoteStatus remote : remotes) {
      unchecked.addAll(cluster.except(remote.probes().stream().map(ProbeResult::node).toList()));
      unreachable(remote).ifPresent(findings::add);
      unusable(remote).ifPresent(findings::add);
      otherRelease(remote).ifPresent(findings::add);
    }
    return CheckOutcome.of(
            Message.of(
                "health.remotes.ok",
                "{count} {count|remote is|remotes are} reachable and {count|runs|run} the same release",
                remotes.size()),
            findings)
        .without(unchecked);
  }

  private static List<ProbeResult> inState(RemoteStatus remote, ProbeResult.State state) {
    return remote.probes().stream().filter(probe -> probe.state() == state).toList();
  }

  private static Optional<Finding> unreachable(RemoteStatus remote) {
    List<ProbeResult> failed = inState(remote, ProbeResult.State.UNREACHABLE);
    return failed.stream()
        .findFirst()
        .map(_ ->
            Finding.warning(
                    "remotes/unreachable:" + remote.remote(),
                    Message.of(
                        "finding.remotes.unreachable",
                        "remote '{remote}' is unreachable from {nodes}",
                        remote.remote(),
                        Words.listed(failed.stream().map(ProbeResult::node).toList())),
                    Message.of(
                        "remedy.remotes.unreachable",
                        "See the cause with 'quorate remote status'. Check the link, quorate-api on the remote's nodes, and that their firewall admits this cluster on the API port."))
                .notifiedAfter(LASTS));
  }

  private static Optional<Finding> unusable(RemoteStatus remote) {
    return inState(remote, ProbeResult.State.UNUSABLE).stream()
        .findFirst()
        .map(probe ->
            Finding.warning(
                    "remotes/unusable:" + remote.remote(),
                    Message.of(
                        "finding.remotes.unusable",
                        "guests cannot be sent to remote '{remote}'",
                        remote.remote()),
                    Message.of(
                        "remedy.remotes.unusable",
                        "Correct the cause: {cause}.",
                        probe.error().orElse(Message.EMPTY)))
                .notifiedAfter(LASTS));
  }

  /** Compares with the release of the node that probed, which differs during an update. */
  private static Optional<Finding> otherRelease(RemoteStatus remote) {
    return inState(remote, ProbeResult.State.OK).stream()
        .filter(probe -> !probe.version().equals(Optional.of(probe.ownVersion())))
        .findFirst()
        .map(probe ->
            Finding.warning(
                    "remotes/release:" + remote.remote(),
                    Message.of(
                        "finding.remotes.release",
                        "remote '{remote}' runs Quorate {version}, but {node} runs {own}",
                        remote.remote(),
                        probe.version().orElse(""),
                        probe.node(),
                        probe.ownVersion()),
                    Message.of(
                        "remedy.remotes.release",
                        "Update the older cluster. The releases are compatible, but the older one may refuse guests that use newer options."))
                .notifiedAfter(Duration.ofDays(1)));
  }
}
