package org.quorate.ha.manage.report;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.ha.explain.PastDecision;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.manage.live.LiveCluster;
import org.quorate.ha.situation.GuestText;
import org.quorate.ha.status.Disarm;
import org.quorate.ha.status.Displacement;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.StartReport;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * What the HA files and the nodes say about one service at one time.
 *
 * @param commandQueued the master has yet to process a command for it
 * @param config null = it is not managed
 * @param record null = the master does not list it
 * @param disarm null = HA is armed
 * @param history its recent decisions and failures, oldest first
 */
public record ServiceObservation(
    boolean commandQueued,
    @Nullable ServiceConfig config,
    @Nullable ServiceRecord record,
    @Nullable Disarm disarm,
    boolean masterActive,
    OnNode node,
    List<PastDecision> history) {

  /**
   * The state on the service's node.
   *
   * @param lrmActive its LRM sends heartbeats, and holds its lock if it has work
   * @param running whether the guest runs; empty = unknown
   * @param lock the guest's property {@code lock}; empty = none
   * @param startOrder the guests that its start waits for, in words
   * @param obstacle what else its start waits for, such as a storage
   */
  public record OnNode(
      boolean online,
      boolean lrmActive,
      Optional<Boolean> running,
      String lock,
      Optional<String> startOrder,
      Optional<String> obstacle) {
    /** For a service without a node. */
    static final OnNode UNKNOWN =
        new OnNode(true, true, Optional.empty(), "", Optional.empty(), Optional.empty());
  }

  public ServiceObservation {
    history = List.copyOf(history);
  }

  /** A copy for a guest that is known not to run, whatever its node last published. */
  public ServiceObservation stopped() {
    OnNode now =
        new OnNode(
            node.online(),
            node.lrmActive(),
            Optional.of(false),
            node.lock(),
            node.startOrder(),
            node.obstacle());
    return new ServiceObservation(
        commandQueued, config, record, disarm, masterActive, now, history);
  }

  /**
   * Reads the current state. The queue is read first: the master removes a command only after it
   * has written its effect.
   */
  public static ServiceObservation read(
      HaFiles files, ClusterView cluster, ServiceId sid, Instant now) throws IOException {
    boolean queued = files.isCommandQueued(sid);
    ManagerStatus status = files.managerStatus();
    ServiceRecord record = status.services().get(sid);
    HaInsights insights = new HaInsights(files, cluster, InstantSource.fixed(now));
    return new ServiceObservation(
        queued,
        files.resources().managed().get(sid),
        record,
        status.disarm(),
        insights.masterIsActive(status),
        record == null ? OnNode.UNKNOWN : onNode(files, cluster, sid, record.node(), status, now),
        insights.past(sid));
  }

  private static OnNode onNode(
      HaFiles files,
      ClusterView cluster,
      ServiceId sid,
      NodeName node,
      ManagerStatus status,
      Instant now)
      throws IOException {
    LiveCluster live = new LiveCluster(cluster);
    StartReport starts = live.starts(node).orElse(StartReport.EMPTY);
    return new OnNode(
        live.online(node).orElse(false),
        !starts.withoutLock() && !new Downtimes(files, cluster, now).isSilent(node),
        live.running(sid, node),
        GuestText.lock(files.tree().read(HaFiles.guestPath(sid, node)).orElse("")),
        StartWaits.seen(cluster, status).stream()
            .map(StartWaits.Observation::start)
            .filter(wait -> wait.service().equals(sid))
            .map(wait -> wait.sentence(now.toEpochMilli()).text())
            .findFirst(),
        Optional.ofNullable(starts.obstacles().get(sid))
            .filter(_ -> starts.waiting().contains(sid))
            .map(Message::text)
            .or(() -> Displacement.waiting(status, sid).map(_ -> "it " + Displacement.WAITS)));
  }
}
