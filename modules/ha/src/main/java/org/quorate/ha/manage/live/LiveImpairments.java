package org.quorate.ha.manage.live;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.ha.explain.ImpairmentText;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.ImpairmentFiles;
import org.quorate.ha.files.PlacementFiles;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentAction;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.placement.Eligibility;
import org.quorate.ha.placement.StartConstraints;
import org.quorate.ha.rules.Compilation;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.scheduling.SchedulerMode;
import org.quorate.ha.scheduling.SchedulerSettings;
import org.quorate.ha.situation.GuestText;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.tree.StoredGuest;
import org.quorate.tree.StoredGuests;

/** The nodes' impairments at one moment, for guests with and without HA. */
public final class LiveImpairments {
  /**
   * What speaks against a node as the target of a migration.
   *
   * @param barred the guest would lose a storage or its network there
   * @param avoided HA would choose the node only if no other will do
   */
  public record Objection(Message text, boolean barred, boolean avoided) {
    /** For a migration that an administrator has asked for. */
    public Message warning() {
      return Message.of("impairment.warning", "{fault}: see 'ha-manager impairments'", text);
    }
  }

  private final HaFiles files;
  private final ManagerStatus status;
  private final Impairments impairments;

  /** Null until the needs of a guest are asked for. */
  private @Nullable StoredGuests guests;

  public LiveImpairments(HaFiles files, ClusterView cluster) throws IOException {
    this.files = files;
    this.status = files.managerStatus();
    LiveCluster live = new LiveCluster(cluster);
    Map<NodeName, ImpairmentReport> reports = new HashMap<>();
    for (ClusterNode node : cluster.info().nodes()) {
      live.impairments(node.name()).ifPresent(report -> reports.put(node.name(), report));
    }
    this.impairments = new ImpairmentFiles(files).read(reports, status, Map.of());
  }

  public ManagerStatus status() {
    return status;
  }

  /** Without the needs of any guest. */
  public Impairments ofNodes() {
    return impairments;
  }

  /** The guest's storages and uplinks. */
  public Set<Facility> needs(ServiceId sid, NodeName home) throws IOException {
    if (guests == null) {
      guests = files.tree().guests();
    }
    StoredGuest guest = guests.at(HaFiles.guestPath(sid, home)).orElse(null);
    return guest == null ? Set.of() : GuestText.needs(guest.config());
  }

  /** A storage or uplink that the guest lacks on its own node. */
  public Optional<Impairment> lack(ServiceId sid, NodeName home) throws IOException {
    List<Impairment> outages =
        impairments.of(home).stream().filter(LiveImpairments::isOutage).toList();
    Set<Facility> needs = outages.isEmpty() ? Set.of() : needs(sid, home);
    return outages.stream().filter(one -> needs.contains(one.facility())).findFirst();
  }

  private static boolean isOutage(Impairment one) {
    return one.isActive() && !one.kind().concernsAllGuests();
  }

  /** Empty if no impairment of the target concerns the guest. Pressure is left to rebalancing. */
  public Optional<Objection> objection(ServiceId sid, NodeName target) throws IOException {
    NodeName home = impairments.of(target).isEmpty() ? null : files.homes().get(sid);
    if (home == null || home.equals(target)) {
      return Optional.empty();
    }
    Impairments its =
        new ImpairmentFiles(files)
            .read(impairments.reports(), status, Map.of(sid, needs(sid, home)));
    Set<Facility> lacking =
        its.of(sid, home)
            .filter(Impairment::isActive)
            .map(Impairment::facility)
            .collect(Collectors.toSet());
    Optional<Impairment> loss =
        its.of(sid, target)
            .filter(one -> isOutage(one) && !lacking.contains(one.facility()))
            .findFirst();
    CompiledRules noRules = Compilation.of(List.of(), Set.of()).compiled();
    boolean avoided =
        new Eligibility(StartConstraints.NONE, its).objection(sid, target, noRules).isPresent();
    return loss.or(() ->
            its.of(sid, target).filter(one -> one.kind() != ImpairmentKind.PRESSURE).findFirst())
        .map(one ->
            new Objection(
                Message.of(
                    "impairment.of-node",
                    "node {node} {fault}",
                    target,
                    one.isActive() ? one.faultMessage() : one.phrase()),
                loss.isPresent(),
                avoided));
  }

  /** Why settings have no effect, or not on all nodes. */
  public List<Message> limits() throws IOException {
    List<Message> notes = new ArrayList<>();
    if (files.isBesideProxmoxVe()) {
      notes.add(
          Message.of(
              "impairment.beside-proxmox-ve",
              "beside Proxmox VE, the nodes report no impairments, so only the quarantine has an effect"));
    }
    if (impairments.settings().action(ImpairmentKind.PRESSURE) != ImpairmentAction.REPORT
        && !rebalances()) {
      notes.add(
          Message.of(
              "impairment.needs-rebalancing",
              "'pressure=migrate' has no effect without automatic rebalancing: set 'ha-auto-rebalance=1' and 'ha=static' or 'ha=dynamic' in the datacenter option 'crs'"));
    }
    ImpairmentText.olderMaster(impairments, status).ifPresent(notes::add);
    new TreeMap<>(impairments.reports())
        .forEach((node, report) -> {
          if (report.storagesOnly()) {
            notes.add(
                Message.of(
                    "impairment.older-node",
                    "node {node} runs Quorate 0.3.0 or older, which ignores these settings",
                    node));
          }
        });
    return notes;
  }

  /** Whether automatic rebalancing is in effect. */
  public boolean rebalances() throws IOException {
    try {
      SchedulerSettings scheduler = new PlacementFiles(files).settings();
      return scheduler.autoRebalance() && scheduler.effectiveMode() != SchedulerMode.BASIC;
    } catch (InvalidInput broken) {
      return false; // the HA manager uses the defaults
    }
  }
}
