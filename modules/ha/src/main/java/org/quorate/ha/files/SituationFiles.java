package org.quorate.ha.files;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.corosync.conf.ConfiguredVotes;
import org.quorate.ha.NodePresence;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.forecast.FailoverTarget;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.order.OrderFile;
import org.quorate.ha.placement.HostConstraints;
import org.quorate.ha.placement.StartConstraints;
import org.quorate.ha.probe.HealthCheck;
import org.quorate.ha.scheduling.Demand;
import org.quorate.ha.scheduling.NodeLoad;
import org.quorate.ha.scheduling.SchedulerMode;
import org.quorate.ha.scheduling.SchedulerSettings;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.situation.StorageText;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.MapDraft;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.ha.status.StartReport;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.tree.StoredGuest;
import org.quorate.tree.StoredGuests;

/** Reads the state of a whole cluster from its files; the caller supplies the live state. */
public final class SituationFiles {
  private final HaFiles files;

  /** Live state that is not in the files. */
  public interface Live {
    /** Whether the node is online; empty = as the HA manager last saw it. */
    Optional<Boolean> online(NodeName node);

    /** As {@link #online}; a source that knows Corosync's members can tell more. */
    default Optional<NodePresence> presence(NodeName node) {
      return online(node).map(NodePresence::of);
    }

    /** The node's capacity, and its usage if known. */
    Optional<NodeLoad> load(NodeName node);

    /** The node's impairments; empty if it reported nothing. */
    default Optional<ImpairmentReport> impairments(NodeName node) {
      return Optional.empty();
    }

    /** See {@link StartConstraints#stalled}. */
    default Set<NodeName> stalled() {
      return Set.of();
    }

    /** What the node reported about guests that it cannot start. */
    default Optional<StartReport> starts(NodeName node) {
      return Optional.empty();
    }

    /**
     * Whether the quorum device, if there is one, gives its votes now; yes when that is unknown.
     */
    default boolean witnessVotes() {
      return true;
    }

    /** Whether the guest runs; empty = infer it from the HA manager and the configuration. */
    Optional<Boolean> running(ServiceId sid, NodeName home);
  }

  /** Nothing but the files. */
  public static final Live FILES_ONLY =
      new Live() {
        @Override
        public Optional<Boolean> online(NodeName node) {
          return Optional.empty();
        }

        @Override
        public Optional<NodeLoad> load(NodeName node) {
          return Optional.empty();
        }

        @Override
        public Optional<Boolean> running(ServiceId sid, NodeName home) {
          return Optional.empty();
        }
      };

  public SituationFiles(HaFiles files) {
    this.files = files;
  }

  /**
   * The configured number of node failures to tolerate.
   *
   * @throws InvalidInput naming the error in {@code quorate.cfg}
   */
  public FailoverTarget promise() throws IOException {
    return FailoverTarget.of(new ProfileFiles(files).line());
  }

  /**
   * Reads the situation.
   *
   * @throws IOException if the files cannot be read
   * @throws InvalidInput if the manager status or the resources are invalid
   */
  public Situation read(Live live) throws IOException {
    ManagerStatus status = files.managerStatus();
    Map<ServiceId, ServiceConfig> services = files.resources().managed();
    ConfiguredVotes votes = ConfiguredVotes.parse(files.tree().read("corosync.conf").orElse(""));
    SortedMap<NodeName, Situation.Member> members = members(votes, status, live);
    StoredGuests configs = files.tree().guests();
    PlacementFactsCache.Facts facts = files.placementFacts().read(files, configs, services);
    Map<ServiceId, Situation.Guest> guests =
        guests(facts.guests(), status, services, live, configs);
    StartConstraints starts = starts(members.keySet(), live, facts.ties());
    return new Situation(
        members,
        votes.rules().withDeviceVoting(live.witnessVotes()),
        status,
        lrms(members),
        services,
        placement(loads(members, guests, facts.sizes(), services, live), configs)
            .with(starts)
            .with(
                new ImpairmentFiles(files)
                    .read(reports(members.keySet(), live), status, facts.needs())),
        guests,
        StorageText.parse(files.tree().read("storage.cfg").orElse("")),
        OrderFile.parse(files.tree().read(OrderFile.PATH).orElse("")).rules(),
        probes(),
        files.workers().others());
  }

  private Map<ServiceId, HealthCheck> probes() throws IOException {
    Map<ServiceId, HealthCheck> enabled = new HashMap<>(files.probes().checks());
    enabled.values().removeIf(check -> !check.enabled());
    return enabled;
  }

  private SortedMap<NodeName, Situation.Member> members(
      ConfiguredVotes votes, ManagerStatus status, Live live) throws IOException {
    SortedMap<NodeName, Integer> all = new TreeMap<>(votes.nodes());
    if (all.isEmpty()) {
      for (String name : files.tree().list("nodes")) {
        NodeName.of(name).ifPresent(node -> all.put(node, 1));
      }
    }
    FenceStates fence = FenceStates.read(files);
    long voteWaitMs = new ProfileFiles(files).ring().deviceWaitMs();
    SortedMap<NodeName, Situation.Member> members = new TreeMap<>();
    all.forEach((node, count) ->
        members.put(
            node,
            new Situation.Member(
                count,
                live.presence(node).orElseGet(() -> NodePresence.of(seemsOnline(node, status))),
                fence.canFence(node),
                live.load(node).map(NodeLoad::maxMemoryBytes).orElse(null),
                voteWaitMs + fence.delayMs(node),
                fence.warnings(node))));
    return members;
  }

  private static boolean seemsOnline(NodeName node, ManagerStatus status) {
    if (!status.nodes().containsKey(node)) {
      return true;
    }
    return switch (status.node(node)) {
      case ONLINE, MAINTENANCE -> true;
      case UNKNOWN, FENCE, GONE -> false;
    };
  }

  private Map<NodeName, LrmStatus> lrms(SortedMap<NodeName, Situation.Member> members)
      throws IOException {
    Map<NodeName, LrmStatus> lrms = new TreeMap<>();
    for (NodeName node : members.keySet()) {
      try {
        files.lrmStatus(node).ifPresent(lrm -> lrms.put(node, lrm));
      } catch (InvalidInput broken) {
        continue; // as if it had not been written yet
      }
    }
    return lrms;
  }

  private static Map<ServiceId, Situation.Guest> guests(
      Map<ServiceId, Situation.Guest> allRunning,
      ManagerStatus status,
      Map<ServiceId, ServiceConfig> services,
      Live live,
      StoredGuests configs) {
    Map<ServiceId, Situation.Guest> guests = new MapDraft<>(allRunning);
    allRunning.forEach((sid, guest) -> {
      Optional<Boolean> reported = live.running(sid, guest.home());
      boolean running =
          reported.isPresent()
              ? reported.get()
              : seemsToRun(
                  status.services().get(sid),
                  services.get(sid),
                  () -> configs.at(HaFiles.guestPath(sid, guest.home())).orElseThrow());
      if (!running) {
        guests.put(sid, guest.withRunning(false));
      }
    });
    return guests;
  }

  /**
   * A service that the HA manager has not picked up yet counts as running if it is requested to
   * run.
   */
  private static boolean seemsToRun(
      @Nullable ServiceRecord record, @Nullable ServiceConfig config, Supplier<StoredGuest> guest) {
    if (record != null) {
      return record.state() == ServiceState.STARTED && record.failedNodes().isEmpty();
    }
    return config == null
        ? guest.get().config().flag("onboot")
        : config.requested() == RequestedState.STARTED;
  }

  private static PlacementReading.Loads loads(
      SortedMap<NodeName, Situation.Member> members,
      Map<ServiceId, Situation.Guest> guests,
      Map<ServiceId, Demand> maxima,
      Map<ServiceId, ServiceConfig> services,
      Live live) {
    SortedMap<NodeName, NodeLoad> measured = new TreeMap<>();
    members.keySet().forEach(node -> live.load(node).ifPresent(load -> measured.put(node, load)));

    SortedMap<ServiceId, PlacementReading.Guest> others = new TreeMap<>();
    guests.forEach((sid, guest) -> {
      if (!services.containsKey(sid)) {
        others.put(sid, new PlacementReading.Guest(guest.home(), guest.running()));
      }
    });
    return PlacementReading.Loads.of(measured, maxima, maxima, others);
  }

  private static Map<NodeName, ImpairmentReport> reports(Set<NodeName> nodes, Live live) {
    Map<NodeName, ImpairmentReport> all = new TreeMap<>();
    nodes.forEach(node -> live.impairments(node).ifPresent(report -> all.put(node, report)));
    return all;
  }

  private static StartConstraints starts(
      Set<NodeName> nodes, Live live, Map<ServiceId, HostConstraints> ties) {
    Map<NodeName, StartReport> reports = new TreeMap<>();
    nodes.forEach(node -> live.starts(node).ifPresent(report -> reports.put(node, report)));
    return new StartConstraints(ties, reports, live.stalled());
  }

  private PlacementReading placement(PlacementReading.Loads loads, StoredGuests configs)
      throws IOException {
    PlacementFiles placement = new PlacementFiles(files);
    SchedulerSettings settings;
    try {
      settings = placement.settings();
    } catch (InvalidInput broken) {
      settings = SchedulerSettings.DEFAULTS; // as the HA manager does
    }
    // Like the HA manager, count only HA guests in mode basic, but check replicas against memory.
    return placement.read(
        settings,
        settings.effectiveMode() == SchedulerMode.BASIC ? PlacementReading.Loads.none() : loads,
        Map.of(),
        new ReplicaFiles(files, configs).read().with(loads.memory()));
  }
}
