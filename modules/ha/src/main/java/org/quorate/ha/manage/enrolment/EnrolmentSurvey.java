package org.quorate.ha.manage.enrolment;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.status.NodeFeature;
import org.quorate.ha.files.DefaultsFile;
import org.quorate.ha.files.DefaultsFile.Mark;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.TieFiles;
import org.quorate.ha.manage.config.ServiceLimit;
import org.quorate.ha.manage.enrolment.Standing.State;
import org.quorate.ha.manage.live.LiveCluster;
import org.quorate.ha.manage.report.Downtimes;
import org.quorate.ha.placement.HostConstraints;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.StartReport;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.model.config.GuestSummary;
import org.quorate.model.config.SectionConfig;
import org.quorate.tree.StoredGuest;
import org.quorate.tree.StoredGuests;
import org.quorate.tree.remote.GuestCopies;
import org.quorate.tree.replication.GuestReplicas;
import org.quorate.tree.replication.ReplicaLookup;
import org.quorate.tree.replication.ReplicaState;

/**
 * One reading of which guests HA by default concerns, for the enrolment, its listing and the health
 * check.
 */
public final class EnrolmentSurvey {

  /** Reads the pool of each guest that is in one, by VMID. */
  @FunctionalInterface
  public interface Pools {
    Map<String, String> read() throws IOException;
  }

  private final HaFiles files;
  private final ClusterView cluster;
  private final DefaultsFile defaults;
  private final Map<String, String> pools;
  private final Map<String, String> resourceTypes = new HashMap<>();
  private final List<NodeName> members;
  private final boolean full;
  private final ManagerStatus status;
  private final Downtimes downtimes;
  private final LiveCluster live;

  public EnrolmentSurvey(HaFiles files, ClusterView cluster, Pools pools, Instant now)
      throws IOException {
    this.files = files;
    this.cluster = cluster;
    this.defaults = DefaultsFile.read(files);
    this.pools = defaults.pools().isEmpty() ? Map.of() : pools.read();
    this.members = cluster.info().nodes().stream().map(ClusterNode::name).toList();
    SectionConfig resources = files.resourcesConfig();
    resources.sections().forEach(section -> resourceTypes.put(section.id(), section.type()));
    this.full = ServiceLimit.isReached(resources, members);
    this.status = files.managerStatus();
    this.downtimes = new Downtimes(files, cluster, now);
    this.live = new LiveCluster(cluster);
  }

  /**
   * Of these guests, by their nodes, those that are in scope, enrolled or opted out. Templates and
   * the copies of a recovery plan's test are in no scope.
   */
  public List<Standing> of(Map<ServiceId, NodeName> guests) throws IOException {
    List<Standing> all = new ArrayList<>();
    Map<ServiceId, ServiceConfig> open = new HashMap<>();
    guests.forEach((sid, node) -> {
      Mark mark = defaults.mark(sid);
      boolean covered = defaults.covers(Optional.ofNullable(pools.get(sid.name())));
      if (sid.type().equals(resourceTypes.get(sid.name()))) {
        if (covered || mark.isAutomatic()) {
          all.add(
              new Standing(
                  sid, node, mark.isAutomatic() ? State.ENROLLED : State.MANUAL, Message.EMPTY));
        }
      } else if (mark == Mark.EXCLUDED || mark == Mark.ENROLLED) {
        all.add(
            new Standing(
                sid,
                node,
                State.EXCLUDED,
                Message.of("enrolment.excluded", "it was excluded, or its resource was removed")));
      } else if (covered) {
        open.put(sid, ServiceConfig.of(RequestedState.STOPPED, node));
      }
    });
    if (!open.isEmpty()) {
      all.addAll(unmanaged(open));
    }
    all.sort(Comparator.comparing(Standing::sid));
    return all;
  }

  private List<Standing> unmanaged(Map<ServiceId, ServiceConfig> guests) throws IOException {
    StoredGuests stored = files.tree().guests();
    Map<ServiceId, HostConstraints> ties = new TieFiles(files, stored).read(guests, _ -> true);
    ReplicaLookup replicas = new ReplicaLookup(files.tree()::read, stored);

    Set<VmId> copies = GuestCopies.all(files.tree());
    List<Standing> all = new ArrayList<>();
    for (Map.Entry<ServiceId, ServiceConfig> guest : guests.entrySet()) {
      ServiceId sid = guest.getKey();
      NodeName node = guest.getValue().home();
      GuestSummary config =
          stored.at(HaFiles.guestPath(sid, node)).map(StoredGuest::config).orElse(null);
      if (config == null || config.isTemplate() || copies.contains(VmId.parse(sid.name()))) {
        continue;
      }
      Optional<Message> obstacle =
          failoverObstacle(
              sid, ties.getOrDefault(sid, new HostConstraints(node, List.of())), replicas);
      if (obstacle.isEmpty()) {
        obstacle = managerObstacle(sid, node);
      }
      all.add(
          obstacle.isPresent()
              ? new Standing(sid, node, State.BLOCKED, obstacle.get())
              : new Standing(
                  sid,
                  node,
                  State.WAITING,
                  delay(sid, node, config, live.running(sid, node).orElse(false))
                      .orElse(
                          Message.of(
                              "enrolment.when-idle", "its node adds it when it has no task"))));
    }
    return all;
  }

  Optional<GuestSummary> config(ServiceId sid, NodeName node) throws IOException {
    return files.tree().read(HaFiles.guestPath(sid, node)).map(GuestSummary::parse);
  }

  private Optional<Message> failoverObstacle(
      ServiceId sid, HostConstraints ties, ReplicaLookup lookup) throws IOException {
    List<NodeName> others = members.stream().filter(node -> !node.equals(ties.home())).toList();
    if (others.isEmpty()) {
      return Optional.of(Message.of("placement.no-other-node", "there is no other node"));
    }
    List<NodeName> targets = others.stream().filter(node -> ties.barrier(node).isEmpty()).toList();
    if (targets.isEmpty()) {
      return ties.barrier(others.getFirst());
    }
    VmId vmid = VmId.parse(sid.name());
    return lookup.jobs(vmid).isEmpty()
        ? Optional.empty()
        : lookup
            .of(vmid, ties.home())
            .filter(GuestReplicas::needsReplica)
            .filter(replicas ->
                targets.stream()
                    .flatMap(node -> replicas.on(node).stream())
                    .noneMatch(ReplicaState::canStart))
            .map(_ ->
                Message.of(
                    "enrolment.no-replica", "no other node has a complete replica of its disks"));
  }

  /** An HA guest on a node without a working LRM would get that node fenced. */
  private Optional<Message> managerObstacle(ServiceId sid, NodeName node) throws IOException {
    if (resourceTypes.containsKey(sid.name())) {
      return Optional.of(
          Message.of("enrolment.id-taken", "an HA resource of another type has its ID"));
    }
    if (full) {
      return Optional.of(
          Message.of("enrolment.resource-limit", "HA has reached its limit of resources"));
    }
    if (status.disarm() != null) {
      return Optional.of(Message.of("evacuation.disarmed", "HA is disarmed"));
    }
    if (!live.online(node).orElse(false)) {
      return Optional.of(Message.of("enrolment.node-offline", "its node {node} is offline", node));
    }
    if (downtimes.isSilent(node)
        || live.starts(node).filter(StartReport::withoutLock).isPresent()) {
      return Optional.of(
          Message.of("enrolment.node-silent", "quorate-ha does not respond on node {node}", node));
    }
    return NodeFeature.ENROLMENT.isOn(cluster, node)
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "enrolment.older-node", "node {node} runs a release without HA by default", node));
  }

  /** What a guest that can be enrolled has to wait for. */
  Optional<Message> delay(ServiceId sid, NodeName node, GuestSummary config, boolean running)
      throws IOException {
    ClusterInfo info = cluster.info();
    Optional<String> lock = config.get("lock");
    if (lock.isPresent()) {
      return Optional.of(
          Message.of("enrolment.locked", "its configuration is locked ({lock})", lock.get()));
    }
    if (!running && config.flag("onboot")) {
      return Optional.of(
          Message.of(
              "enrolment.when-running",
              "it is added when it runs, because HA would not start it at boot"));
    }
    // The state in a former resource's record would be applied to the guest.
    if (status.services().containsKey(sid)) {
      return Optional.of(
          Message.of(
              "enrolment.former-resource",
              "the HA manager has not dropped its former resource yet"));
    }
    boolean ready =
        info.quorate()
            && !info.stalled().contains(node)
            && !status.maintenanceRequests().contains(node)
            && status.nodes().get(node) != NodeState.FENCE
            && files.lrmStatus(node).filter(lrm -> lrm.mode() == LrmMode.ACTIVE).isPresent();
    return ready
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "enrolment.node-not-ready", "node {node} is in maintenance or not ready", node));
  }
}
