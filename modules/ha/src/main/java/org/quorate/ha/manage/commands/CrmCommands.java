package org.quorate.ha.manage.commands;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.explain.ImpairmentText;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.PlacementFiles;
import org.quorate.ha.files.ReplicaFiles;
import org.quorate.ha.manage.config.HaResources;
import org.quorate.ha.manage.config.RearmTimer;
import org.quorate.ha.manage.live.Evacuation;
import org.quorate.ha.manage.live.LiveCluster;
import org.quorate.ha.manage.live.LiveImpairments;
import org.quorate.ha.manage.report.ServiceObservation;
import org.quorate.ha.placement.ReplicaPlacement;
import org.quorate.ha.rules.GroupsFile;
import org.quorate.ha.rules.LegacyGroups;
import org.quorate.ha.status.Disarm;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.ServiceId;
import org.quorate.model.io.ErrorText;

/** Queues users' commands for the master, and refuses those that cannot be executed now. */
public final class CrmCommands implements HaRequests {
  private final HaResources resources;
  private final ClusterView cluster;
  private final Evacuation evacuation;
  private final RearmTimer timer;

  public CrmCommands(HaResources resources, ClusterView cluster, Evacuation evacuation) {
    this.evacuation = evacuation;
    this.resources = resources;
    this.cluster = cluster;
    this.timer = new RearmTimer(resources.files(), InstantSource.system());
  }

  /** As {@link HaResources#resolve}. */
  public ServiceId resolve(String typed) throws IOException {
    return resources.resolve(typed);
  }

  @Override
  public boolean managed(ServiceId sid) {
    return resources.managed(sid);
  }

  @Override
  public void manage(ServiceId sid, boolean started) {
    resources.add(sid, Map.of("state", started ? "started" : "stopped"));
  }

  @Override
  public List<String> forget(ServiceId sid) throws IOException {
    return resources.defaults().release(sid);
  }

  @Override
  public boolean isEnrolled(ServiceId sid) throws IOException {
    return resources.defaults().isEnrolled(sid);
  }

  @Override
  public void destroyed(ServiceId sid) throws IOException {
    resources.defaults().forget(List.of(sid.name()));
  }

  @Override
  public boolean steered(ServiceId sid) throws IOException {
    resources.defaults().gate().pass(sid);
    ManagerStatus status = resources.files().managerStatus();
    return managed(sid) && (!status.leavesAlone() || underWay(status.services().get(sid)));
  }

  @Override
  public boolean wantsRunningHere(ServiceId sid) throws IOException {
    ManagerStatus status = resources.files().managerStatus();
    ServiceRecord record = status.services().get(sid);
    return record != null
        && (record.state() == ServiceState.STARTED
            || (record.state() == ServiceState.FREEZE && status.disarm() != null))
        && record.node().equals(cluster.info().node());
  }

  @Override
  public Optional<Message> obstacle(ServiceId sid) throws IOException {
    if (!managed(sid)) {
      return Optional.empty();
    }
    NodeName self = cluster.info().node();
    if (!cluster.info().quorate()) {
      return Optional.of(
          Message.of(
              "ha.node-without-quorum", "node '{node}' has no quorum: see 'pvecm status'", self));
    }
    boolean known = resources.files().lrmStatus(self).filter(LrmStatus::unguarded).isPresent();
    return known
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "ha.disarm-not-announced",
                "HA is disarmed, and quorate-ha on node '{node}' has not yet notified the cluster that this node may run guests: see 'systemctl status quorate-ha', and try again",
                self));
  }

  @Override
  public void announceRunOutsideHa(ServiceId sid) throws IOException {
    if (!managed(sid) && resources.files().managerStatus().services().containsKey(sid)) {
      resources.edits().invalidateRecord(sid);
    }
  }

  @Override
  public void request(ServiceId sid, RequestedState state) {
    resources.request(sid, state);
  }

  @Override
  public void stop(ServiceId sid, int timeoutSeconds) throws IOException {
    ServiceRecord record = resources.files().managerStatus().services().get(sid);
    if (record != null && record.state() == ServiceState.STARTED) {
      orderStop(sid, timeoutSeconds);
    } else {
      request(sid, RequestedState.STOPPED); // nothing is running, so a timeout does not apply
    }
  }

  @Override
  public void await(ServiceId sid, HaGoal goal, Progress log)
      throws IOException, InterruptedException {
    follower(() -> false).await(sid, goal, log);
  }

  @Override
  public void awaitStart(ServiceId sid, StoppedHere stopped, Progress log)
      throws IOException, InterruptedException {
    follower(stopped).await(sid, new HaGoal.Started(), log);
  }

  private RequestFollower follower(StoppedHere stopped) {
    return new RequestFollower(
        (sid, now) -> stopped.test() ? observe(sid, now).stopped() : observe(sid, now),
        InstantSource.system(),
        System::nanoTime,
        Thread::sleep);
  }

  @Override
  public void requireReady(ServiceId sid) throws IOException {
    refuseUnlessSteered(sid, resources.files().managerStatus());
  }

  private ServiceObservation observe(ServiceId sid, Instant now) throws IOException {
    if (!cluster.info().quorate()) {
      throw new IOException("node '" + cluster.info().node() + "' has no quorum");
    }
    return ServiceObservation.read(resources.files(), cluster, sid, now);
  }

  @Override
  public Optional<Message> warning(NodeName target) throws IOException {
    ManagerStatus status = resources.files().managerStatus();
    boolean emptied =
        status.node(target) == NodeState.MAINTENANCE
            || status.maintenanceRequests().contains(target);
    return emptied
        ? Optional.of(
            Message.of(
                "ha.unmanaged-to-maintenance",
                "node '{target}' is in maintenance mode, and guests that are not managed by HA are not migrated automatically: migrate this guest before the node goes down",
                target))
        : Optional.empty();
  }

  @Override
  public Optional<LiveImpairments.Objection> objection(ServiceId sid, NodeName target)
      throws IOException {
    return new LiveImpairments(resources.files(), cluster).objection(sid, target);
  }

  /** Ends a node's quarantine, and forgets its failures. */
  public void release(NodeName node) throws IOException {
    resources.refuseUnknown(node, "node");
    LiveImpairments now = new LiveImpairments(resources.files(), cluster);
    if (!now.ofNodes().quarantined().contains(node)) {
      throw new Refused(
          Message.of(
              "ha.not-quarantined",
              "node '{node}' is not quarantined: see 'ha-manager impairments'",
              node));
    }
    Optional<Message> older = ImpairmentText.olderMaster(now.ofNodes(), now.status());
    if (older.isPresent()) {
      throw new Refused(
          Message.of(
              "ha.cannot-release",
              "cannot release node '{node}': {why}. Update the master first",
              node,
              older.get()));
    }
    resources.edits().queue("release-node " + node);
  }

  @Override
  public List<ServiceId> move(ServiceId sid, NodeName target) throws IOException {
    MigrationImpact migration = order(sid, "migrate", target);
    if (migration.refusal().isPresent()) {
      throw new Refused(migration.refusal().get());
    }
    return migration.followers();
  }

  @Override
  public MoveCheck checkMove(ServiceId sid, NodeName target) throws IOException {
    MigrationImpact impact = impact(sid, target, resources.files().managerStatus());
    Optional<Message> refusal;
    try {
      refusal = examine(sid, "migrate", target).refusal();
    } catch (Refused refused) {
      refusal = Optional.of(ErrorText.message(refused));
    }
    return new MoveCheck(refusal, impact.blocking());
  }

  /**
   * Migrates a service and its positive affinity partners.
   *
   * @param how migrate or relocate
   */
  public MigrationImpact order(ServiceId sid, String how, NodeName target) throws IOException {
    MigrationImpact migration = examine(sid, how, target);
    if (migration.isFree()) {
      resources.edits().queue(how + " " + sid + " " + target);
    }
    return migration;
  }

  /** By the master's rules, which include the groups that it has not converted yet. */
  private MigrationImpact impact(ServiceId sid, NodeName target, ManagerStatus status)
      throws IOException {
    HaFiles files = resources.files();
    GroupsFile groups = GroupsFile.parse(files.tree().read(PlacementFiles.GROUPS).orElse(""));
    LegacyGroups members = PlacementReading.legacy(groups, files.resources().managed());
    return MigrationImpact.of(
        sid, target, status, resources.rules().compiled(members, status.nodes().keySet()));
  }

  private MigrationImpact examine(ServiceId sid, String how, NodeName target) throws IOException {
    ManagerStatus status = resources.files().managerStatus();
    refuseUnlessSteered(sid, status);
    resources.refuseUnknown(target, "node");
    refuseUnlessReady(status, target);
    MigrationImpact migration = impact(sid, target, status);
    refuseUnlessReplicated(migration, how);
    List<Message> obstacles = evacuation.migrationObstacles(sid, target, how.equals("migrate"));
    if (!obstacles.isEmpty()) {
      throw cannotMove(how, sid, target, Message.joined(", ", obstacles));
    }
    return migration;
  }

  /**
   * Stops a service and keeps it stopped.
   *
   * @param timeoutSeconds for the shutdown before a hard stop; 0 = immediate hard stop
   */
  public void orderStop(ServiceId sid, int timeoutSeconds) throws IOException {
    refuseUnlessSteered(sid, resources.files().managerStatus());
    resources.edits().queue("stop " + sid + " " + timeoutSeconds);
  }

  /** The node's running guests, and what maintenance mode would do with each. */
  public List<Evacuation.Guest> runningOn(NodeName node) throws IOException {
    resources.refuseUnknown(node, "node");
    return evacuation.left(node);
  }

  /**
   * Evacuates a node for maintenance, or lets its services return.
   *
   * @return guests that will not leave it automatically
   */
  public List<Evacuation.Guest> maintenance(NodeName node, boolean enable) throws IOException {
    resources.refuseUnknown(node, "node");
    ManagerStatus status = resources.files().managerStatus();
    if (enable && status.disarm() != null) {
      throw new Refused(
          Message.of(
              "ha.maintenance-while-disarmed",
              "the HA manager is disarmed: run 'ha-manager crm-command arm-ha' before maintenance"));
    }
    if (enable && !isThere(node)) {
      throw new Refused(
          Message.of(
              "ha.maintenance-while-offline",
              "node '{node}' is not online: only an online node can enter maintenance mode",
              node));
    }
    List<Evacuation.Guest> staying =
        enable
            ? evacuation.left(node).stream().filter(Evacuation.Guest::stays).toList()
            : List.of();
    resources.edits().queue((enable ? "enable" : "disable") + "-node-maintenance " + node);
    return staying;
  }

  /**
   * Disarms HA, which releases the watchdogs.
   *
   * @param wait the time until HA is re-armed automatically; empty = only on request
   */
  public void disarm(Disarm.Mode mode, Optional<Duration> wait) throws IOException {
    Disarm now = resources.files().managerStatus().disarm();
    if (now != null && now.mode() != mode) {
      throw new Refused(
          Message.of(
              "ha.already-disarmed",
              "HA is already disarmed in mode {mode}: run 'ha-manager crm-command arm-ha' before changing the mode",
              now.mode().text()));
    }
    // Done first, so that HA is never disarmed for longer than requested.
    if (wait.isPresent()) {
      resources.files().tree().directories("ha");
      timer.set(wait.get());
    } else {
      timer.clear();
    }
    resources.edits().queue("disarm-ha " + mode.text());
  }

  public void arm() throws IOException {
    resources.edits().queue("arm-ha");
    timer.clear();
  }

  /** Re-arms HA when the disarm period has expired. */
  public boolean armIfDue() throws IOException {
    boolean due = timer.isOver();
    if (due) {
      arm();
    }
    return due;
  }

  /** Refuses a command that would currently be lost or not executed. */
  private void refuseUnlessSteered(ServiceId sid, ManagerStatus status) {
    resources.refuseUnmanaged(sid);
    ServiceRecord record = status.services().get(sid);
    if (status.leavesAlone() && !underWay(record)) {
      throw new Refused(
          Message.of(
              "ha.ignored-while-disarmed",
              "'{sid}' is not under HA management while HA is disarmed in mode ignore: use '{program}', or run 'ha-manager crm-command arm-ha' first",
              sid,
              (GuestType.CONTAINER.matches(sid) ? "pct" : "qm")));
    }
    if (status.disarm() != null) {
      throw new Refused(
          Message.of(
              "ha.disarmed",
              "HA is disarmed in mode {mode} and does not process commands: run 'ha-manager crm-command arm-ha' first",
              status.disarm().mode().text()));
    }
    resources.refuseInError(sid);
    if (record != null && (underWay(record) || record.state() == ServiceState.FREEZE)) {
      throw new Refused(
          Message.of(
              "ha.transient-state",
              "'{sid}' is in the transient state {state}: try again later, see 'ha-manager why {sid}'",
              sid,
              record.state().text()));
    }
  }

  /**
   * A guest with replicated disks migrates only to a node with a replica; the same applies to its
   * followers.
   */
  private void refuseUnlessReplicated(MigrationImpact migration, String how) throws IOException {
    ReplicaPlacement replicas = new ReplicaFiles(resources.files()).read();
    NodeName target = migration.target();
    Optional<Message> error = replicas.migrationError(migration.sid(), target);
    for (ServiceId follower : migration.followers()) {
      if (error.isEmpty()) {
        error =
            replicas
                .migrationError(follower, target)
                .map(why ->
                    Message.of(
                        "ha.follower-stays",
                        "a positive affinity rule ties it to {follower}, which cannot be migrated with it: {why}",
                        follower,
                        why));
      }
    }
    if (error.isPresent()) {
      throw cannotMove(how, migration.sid(), target, error.get());
    }
  }

  private static boolean underWay(@Nullable ServiceRecord record) {
    return record != null && record.state().isUnderWay();
  }

  private void refuseUnlessReady(ManagerStatus status, NodeName target) {
    if (!isThere(target)) {
      throw new Refused(
          Message.of(
              "ha.target-offline",
              "node '{target}' is not online: choose one that 'pvecm nodes' shows",
              target));
    }
    NodeState state = status.nodes().getOrDefault(target, NodeState.ONLINE);
    if (state == NodeState.MAINTENANCE || status.maintenanceRequests().contains(target)) {
      throw new Refused(
          Message.of(
              "ha.target-in-maintenance",
              "node '{target}' is in maintenance mode: run 'ha-manager crm-command node-maintenance disable {target}' first",
              target));
    }
    if (state != NodeState.ONLINE) {
      throw new Refused(
          Message.of(
              "ha.target-not-ready",
              "node '{target}' is in state {state}: see 'ha-manager status'",
              target,
              state.text()));
    }
  }

  private boolean isThere(NodeName node) {
    return new LiveCluster(cluster).online(node).orElse(false);
  }

  private static Refused cannotMove(String how, ServiceId sid, NodeName target, Message why) {
    return new Refused(
        how.equals("migrate")
            ? Message.of(
                "ha.cannot-migrate",
                "cannot migrate {sid} to node '{target}': {why}",
                sid,
                target,
                why)
            : Message.of(
                "ha.cannot-relocate",
                "cannot relocate {sid} to node '{target}': {why}",
                sid,
                target,
                why));
  }
}
