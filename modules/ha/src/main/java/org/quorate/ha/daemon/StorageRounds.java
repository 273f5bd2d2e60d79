package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.ha.HaEvent;
import org.quorate.ha.NodeReading;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.ImpairmentJson;
import org.quorate.ha.files.PlacementFiles;
import org.quorate.ha.hold.driver.GuestHolds;
import org.quorate.ha.impairment.Disturbances;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ResetTexts;
import org.quorate.ha.impairment.SensorNote;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.ha.lrm.Remedy;
import org.quorate.ha.placement.StartConstraints;
import org.quorate.ha.probe.SteadyServices;
import org.quorate.ha.profile.ProfileSettings;
import org.quorate.ha.sensor.Sensor;
import org.quorate.ha.shutdown.ShutdownView;
import org.quorate.ha.storage.BlockedGuests;
import org.quorate.ha.storage.ImpairedServices;
import org.quorate.ha.storage.NodeReset;
import org.quorate.ha.storage.StorageWatch;
import org.quorate.ha.watch.Cluster;
import org.quorate.ha.watch.Rounds;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@link BlockedGuests} and {@link StorageWatch}: restarts guests elsewhere that have lost a
 * storage on this node.
 */
final class StorageRounds implements Rounds.Round {
  private static final Logger LOG = LoggerFactory.getLogger("storages");
  private static final Duration PERIOD = Duration.ofSeconds(5);

  /** What the host can tell about itself. */
  interface Look {
    List<Sensor> sensors();

    /** Whether a stop of this running guest could be proven now. */
    default boolean canEnd(ServiceId sid) {
      return true;
    }

    /** What a reset of the host would interrupt. */
    default NodeReset.Workload workload() throws IOException {
      throw new IOException("this host does not list them");
    }
  }

  /**
   * What this daemon knows about its own node.
   *
   * @param confirmed see {@link ImpairmentRounds#confirmsStorageFault}; the published report may be
   *     older
   */
  record Own(GuestHolds holds, Supplier<Disturbances> disturbances, BooleanSupplier confirmed) {}

  /** One reading of the cluster, and the guests that are impaired according to it. */
  private record Input(
      PlacementReading placement,
      LrmRounds.LastRound lrm,
      Map<ServiceId, StorageWatch.Impaired> impaired) {
    Input(PlacementReading placement, LrmRounds.LastRound lrm) {
      this(placement, lrm, ImpairedServices.all(placement, lrm.reading(), lrm.memory()));
    }

    Set<ServiceId> steady() {
      return SteadyServices.of(impaired.keySet(), lrm.reading(), lrm.memory()).keySet();
    }
  }

  private final Node node;
  private final Look look;
  private final Own own;
  private final Supplier<Optional<LrmRounds.LastRound>> lrm;
  private final RemedyQueue remedies;
  private final Runnable wakeLrm;
  private final BooleanSupplier leasesCount;
  private final ShutdownPeers peers;
  private final PlacementInput input;
  private final LogOnce once = new LogOnce(LOG);

  /** The state machine's memory; replaced by each step. */
  private StorageWatch.Memory memory = StorageWatch.Memory.NOTHING;

  /** Replaced by each step. */
  private BlockedGuests blocked = BlockedGuests.NONE;

  /** Replaced by each step. */
  private volatile Optional<String> note = Optional.empty();

  StorageRounds(
      Node node,
      Look look,
      Own own,
      Supplier<Optional<LrmRounds.LastRound>> lrm,
      RemedyQueue remedies,
      Runnable wakeLrm,
      BooleanSupplier leasesCount) {
    this.node = node;
    this.look = look;
    this.own = own;
    this.lrm = lrm;
    this.remedies = remedies;
    this.wakeLrm = wakeLrm;
    this.leasesCount = leasesCount;
    this.peers = new ShutdownPeers(node);
    this.input = new PlacementInput(node, new PlacementFiles(node.files()), once);
  }

  @Override
  public Duration run() throws InterruptedException {
    if (node.watchdog().state().over()) {
      return PERIOD;
    }
    Optional<Input> first = read();
    Set<ServiceId> asked = first.map(Input::impaired).orElse(Map.of()).keySet();
    Set<ServiceId> unprovable = unprovable(first.map(this::needProof).orElse(Set.of()));
    Disturbances past = asked.isEmpty() ? Disturbances.NONE : own.disturbances().get();
    Optional<Input> now = asked.isEmpty() ? Optional.empty() : read(); // seconds may have passed
    Map<ServiceId, StorageWatch.Impaired> impaired =
        new TreeMap<>(now.map(Input::impaired).orElse(Map.of()));
    impaired.keySet().retainAll(asked);
    impaired.replaceAll((sid, how) -> own.holds().contains(sid) ? how.asHeld() : how);
    long nowMs = node.monotonicMs().getAsLong();
    BlockedGuests.Stepped checked =
        blocked.step(impaired, unprovable, () -> mayReset(now.orElseThrow()), nowMs);
    blocked = checked.memory();
    note = checked.note();
    if (checked.resets()) {
      reset(impaired);
      return PERIOD;
    }
    Map<ServiceId, StorageWatch.Impaired> running = new TreeMap<>(checked.impaired());
    running.keySet().retainAll(now.map(Input::steady).orElse(Set.of()));
    StorageWatch.Stepped stepped =
        StorageWatch.step(memory, running, remedies.takeTaken(RemedyQueue.Watch.STORAGES), nowMs);
    memory = stepped.memory();
    stepped.commands().forEach(command -> carryOut(command, impaired, past));
    for (var migration : checked.migrations().entrySet()) {
      migrate(migration.getKey(), migration.getValue(), causeOfReset(impaired, unprovable));
    }
    return PERIOD;
  }

  /** What the node's report says about guests that cannot be stopped. */
  SensorReading notes() {
    return new SensorReading(
        Map.of(), Set.of(), Set.of(), false, note.map(SensorNote::blockedGuests).stream().toList());
  }

  /** A held guest whose writes have drained has its proof, but the LRM stops no locked guest. */
  private Set<ServiceId> needProof(Input read) {
    Set<ServiceId> guests = new TreeSet<>(read.impaired().keySet());
    guests.removeIf(
        sid -> own.holds().canAbandon(sid) && !read.lrm().reading().locked().contains(sid));
    return guests;
  }

  private Set<ServiceId> unprovable(Set<ServiceId> guests) throws InterruptedException {
    Set<ServiceId> unprovable = new ConcurrentSkipListSet<>(guests);
    List<Thread> threads = new ArrayList<>();
    for (ServiceId sid : guests) {
      Runnable ask =
          () -> {
            if (look.canEnd(sid)) {
              unprovable.remove(sid);
            }
          };
      threads.add(Thread.ofVirtual().start(ask));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    return unprovable;
  }

  private NodeReset.Verdict mayReset(Input now) {
    ShutdownView view = peers.view().filter(ShutdownView::quorate).orElse(null);
    if (view == null) {
      return new NodeReset.Forbidden(ResetTexts.NO_QUORUM.text());
    }
    boolean hasLease =
        leasesCount.getAsBoolean()
            && node.watchdog().lease().isPresent()
            && !node.watchdog().state().driver().equals(ProfileSettings.WATCHDOG_NONE);
    try {
      return new NodeReset(
              now.placement(),
              node.files().managerStatus(),
              Objects.requireNonNullElse(now.lrm().reading().services(), Map.of()),
              view,
              hasLease,
              look.workload())
          .decide();
    } catch (IOException | InvalidInput unknown) {
      return new NodeReset.Forbidden(ResetTexts.GUESTS_UNKNOWN.text(ErrorText.describe(unknown)));
    }
  }

  /** The reports come last, since the decision must not age while they wait for the cluster. */
  private void reset(Map<ServiceId, StorageWatch.Impaired> impaired) {
    try {
      node.watchdog().resetHost();
    } catch (IOException failed) {
      once.warn("reset", "cannot reset this node: " + ErrorText.describe(failed));
      return;
    }
    impaired.forEach((sid, how) -> {
      String reason = "its node " + how.lack() + ", and is reset to discard its queued writes";
      report(
          order(sid, "fail over", reason, how),
          "the watchdog will reset %s for %s: %s".formatted(node.self(), sid, reason));
    });
  }

  /** The first guest that needs the reset. */
  private static StorageWatch.Impaired causeOfReset(
      Map<ServiceId, StorageWatch.Impaired> impaired, Set<ServiceId> unprovable) {
    return impaired.entrySet().stream()
        .filter(guest -> guest.getValue().leaves() && unprovable.contains(guest.getKey()))
        .findFirst()
        .orElseThrow()
        .getValue();
  }

  private void migrate(ServiceId sid, NodeName target, StorageWatch.Impaired cause)
      throws InterruptedException {
    try {
      var unused =
          node.edits()
              .hold(
                  node.id(),
                  () -> {
                    node.files().queueCommand("migrate " + sid + " " + target);
                    return sid;
                  });
      String reason = "its node has to be reset for guests that have lost their storage";
      report(
          order(sid, "migrate", reason, cause),
          "migrating %s from %s to %s: %s".formatted(sid, node.self(), target, reason));
    } catch (InterruptedException stop) {
      throw stop;
    } catch (Exception failed) {
      blocked = blocked.notRequested(sid);
      once.warn("migrate", "cannot request a migration, will retry: " + ErrorText.describe(failed));
    }
  }

  private boolean lacksStorage() {
    return own.confirmed().getAsBoolean()
        && node
            .cluster()
            .published(node.self(), ImpairmentJson.KEY)
            .flatMap(ImpairmentJson::parse)
            .stream()
            .flatMap(report -> report.impairments().stream())
            .anyMatch(one ->
                one.kind() == ImpairmentKind.STORAGE && one.stage() == Impairment.Stage.CONFIRMED);
  }

  /** Empty unless this node has a confirmed storage fault, and may act on it. */
  private Optional<Input> read() {
    ClusterInfo info = node.cluster().info().filter(ClusterInfo::clustered).orElse(null);
    LrmRounds.LastRound last = lrm.get().orElse(null);
    if (info == null || last == null || !lacksStorage() || !node.quorate() || !node.synced()) {
      return Optional.empty();
    }
    Reader reader = new Reader(once);
    List<NodeReading> nodes = Cluster.nodes(info);
    StartConstraints starts =
        input.starts(reader, reader.read(HaFiles.RESOURCES, node.files()::resources), nodes);
    PlacementReading placement = input.placement(reader, nodes, last.memory().seen()).with(starts);
    return reader.fresh() ? Optional.of(new Input(placement, last)) : Optional.empty();
  }

  /** Called when a file has changed. */
  void changed(String path) {
    input.changed(path);
  }

  private void carryOut(
      StorageWatch.Command command,
      Map<ServiceId, StorageWatch.Impaired> impaired,
      Disturbances past) {
    switch (command) {
      case StorageWatch.Command.Relocate(ServiceId sid, String reason) -> {
        remedies.give(RemedyQueue.Watch.STORAGES, sid, Remedy.RELOCATE, past);
        report(
            order(sid, "relocate", reason, Objects.requireNonNull(impaired.get(sid))),
            "relocating %s from %s: %s".formatted(sid, node.self(), reason));
        wakeLrm.run();
      }
      case StorageWatch.Command.Withdraw(ServiceId sid) ->
          remedies.withdraw(RemedyQueue.Watch.STORAGES, sid);
      case StorageWatch.Command.Tell(ServiceId sid, String sentence) ->
          report(
              HaEvent.of("health_brake", "service", sid, "text", sentence),
              sid + " on " + node.self() + " " + sentence);
    }
  }

  private HaEvent order(ServiceId sid, String order, String reason, StorageWatch.Impaired cause) {
    return HaEvent.of(
        "health_order",
        "service",
        sid,
        "order",
        order,
        "reason",
        reason,
        "from",
        node.self(),
        "why",
        cause.fault());
  }

  private void report(HaEvent event, String line) {
    LOG.warn("{}", line);
    node.cluster().remember(event, Instant.now().getEpochSecond());
    node.cluster().log(line);
  }
}
