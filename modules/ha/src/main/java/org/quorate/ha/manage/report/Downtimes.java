package org.quorate.ha.manage.report;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.status.GuestState;
import org.quorate.containment.hold.HoldText;
import org.quorate.ha.NodePresence;
import org.quorate.ha.explain.Downtime;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.TieFiles;
import org.quorate.ha.manage.live.LiveCluster;
import org.quorate.ha.placement.HostConstraints;
import org.quorate.ha.placement.StartConstraints;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.ha.status.StartReport;
import org.quorate.ha.watch.HaHeartbeat;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Finds guests whose published state contradicts their HA record. */
public final class Downtimes {

  private final HaFiles files;
  private final ClusterView cluster;
  private final LiveCluster live;
  private final long nowSeconds;
  private final Map<NodeName, StartReport> reports = new HashMap<>();

  /** Whether each node's LRM is unresponsive; filled on demand. */
  private final Map<NodeName, Boolean> silent = new HashMap<>();

  /** Uses the current state. */
  /** Null until a service in recovery needs them. */
  private @Nullable Map<ServiceId, HostConstraints> allTies;

  public Downtimes(HaFiles files, ClusterView cluster, Instant now) {
    this.files = files;
    this.cluster = cluster;
    this.live = new LiveCluster(cluster);
    this.nowSeconds = now.getEpochSecond();
    cluster
        .info()
        .nodes()
        .forEach(
            node -> live.starts(node.name()).ifPresent(report -> reports.put(node.name(), report)));
  }

  Optional<Downtime> of(ServiceId sid, ManagerStatus status, @Nullable ServiceConfig config)
      throws IOException {
    ServiceRecord record = status.services().get(sid);
    if (record == null || config == null) {
      return Optional.empty();
    }
    NodeName node = record.node();
    Map<ServiceId, HostConstraints> ties =
        record.state() == ServiceState.RECOVERY ? ties() : Map.of();
    Optional<GuestState> state = live.state(sid, node);
    Optional<Message> hold =
        state.flatMap(GuestState::reason).filter(reason -> reason.text().startsWith(HoldText.HELD));
    // A node knows its own guests even without Corosync.
    if (hold.isPresent()
        && (node.equals(cluster.info().node()) || live.online(node).orElse(false))) {
      return Optional.of(new Downtime(Downtime.HELD, Downtime.is(hold.get())));
    }
    Downtime.Observed observed =
        new Downtime.Observed(
            live.presence(node).orElse(NodePresence.OFFLINE),
            isSilent(node),
            state.map(guest -> guest.status().equals("running")),
            state
                .filter(guest -> !guest.executes())
                .map(guest ->
                    guest
                        .reason()
                        .orElse(
                            Message.of(
                                "downtime.qemu-state",
                                "QEMU reports '{state}'",
                                guest.qmpStatus()))));
    return Downtime.ofUncovered(
            sid, node, config, observed.online() ? Set.of() : status.uncovered())
        .or(() -> Downtime.of(sid, record, config, new StartConstraints(ties, reports), observed))
        .or(() -> Downtime.ofMemory(sid, status, config));
  }

  /** Whether the node's LRM has given no sign of life lately. */
  public boolean isSilent(NodeName node) throws IOException {
    Boolean known = silent.get(node);
    if (known == null) {
      long seen =
          HaHeartbeat.latest(
              writtenSeconds(node), cluster.published(node, HaHeartbeat.AGENT.key()));
      known = nowSeconds - seen > HaStatus.STALE_SECONDS;
      silent.put(node, known);
    }
    return known;
  }

  private long writtenSeconds(NodeName node) throws IOException {
    try {
      return files.lrmStatus(node).map(LrmStatus::timestampSeconds).orElse(0L);
    } catch (InvalidInput broken) {
      return 0; // that LRM's status row reports the error
    }
  }

  private Map<ServiceId, HostConstraints> ties() throws IOException {
    if (allTies == null) {
      allTies =
          Map.copyOf(
              new TieFiles(files, files.tree().guests())
                  .read(files.resources().managed(), _ -> true));
    }
    return allTies;
  }
}
