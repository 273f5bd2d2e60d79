package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.ha.HaEvent;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.files.PlacementFiles;
import org.quorate.ha.files.StorageOutages;
import org.quorate.ha.lrm.Remedy;
import org.quorate.ha.placement.StartConstraints;
import org.quorate.ha.scheduling.SchedulerSettings;
import org.quorate.ha.storage.ImpairedServices;
import org.quorate.ha.storage.StorageWatch;
import org.quorate.ha.watch.Rounds;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes the storages that are unreachable from this node, and runs {@link StorageWatch}. */
final class StorageRounds implements Rounds.Round {
  private static final Logger LOG = LoggerFactory.getLogger("storages");
  private static final Duration PERIOD = Duration.ofSeconds(5);

  /** The maximum age of the published value. */
  private static final long SHOWN_AGAIN_MS = 30_000;

  /** The maximum age while a storage is unreachable, since users see the duration of the outage. */
  private static final long AWAY_AGAIN_MS = 10_000;

  /**
   * Queries which storages are unreachable from this node, and for how many seconds; empty =
   * unknown.
   */
  interface Look {
    Optional<Map<String, Long>> away() throws IOException;

    /** Whether a stop of this running guest could be proven now. */
    default boolean canEnd(ServiceId sid) {
      return true;
    }
  }

  private final Node node;
  private final Look look;
  private final Supplier<Optional<LrmRounds.LastRound>> lrm;
  private final RemedyQueue remedies;
  private final Runnable wakeLrm;
  private final PlacementFiles placementFiles;
  private final LogOnce once = new LogOnce(LOG);

  /** The state machine's memory; replaced by each step. */
  private StorageWatch.Memory memory = StorageWatch.Memory.NOTHING;

  /** The last published storage names; null = nothing yet. */
  private @Nullable Set<String> shown;

  /** When {@link #shown} was published. */
  private long shownMs;

  StorageRounds(
      Node node,
      Look look,
      Supplier<Optional<LrmRounds.LastRound>> lrm,
      RemedyQueue remedies,
      Runnable wakeLrm) {
    this.node = node;
    this.look = look;
    this.lrm = lrm;
    this.remedies = remedies;
    this.wakeLrm = wakeLrm;
    this.placementFiles = new PlacementFiles(node.files());
  }

  @Override
  public Duration run() {
    Optional<ClusterInfo> info = node.cluster().info().filter(ClusterInfo::clustered);
    if (info.isEmpty()) {
      return PERIOD;
    }
    Map<ServiceId, StorageWatch.Impaired> impaired = Map.of();
    try {
      Optional<Map<String, Long>> away = look.away();
      away.ifPresent(this::show);
      if (away.filter(some -> !some.isEmpty()).isPresent() && node.quorate() && node.synced()) {
        impaired = ImpairedServices.withProofs(impaired(info.get()), look::canEnd);
      }
      once.over("look");
    } catch (IOException | InvalidInput unknown) {
      // Take no action while storage reachability is unknown.
      once.warn("look", "cannot determine which storages are unreachable: " + unknown.getMessage());
    }
    StorageWatch.Stepped stepped =
        StorageWatch.step(
            memory,
            impaired,
            remedies.takeTaken(RemedyQueue.Watch.STORAGES),
            node.monotonicMs().getAsLong());
    memory = stepped.memory();
    stepped.commands().forEach(this::carryOut);
    return PERIOD;
  }

  private void show(Map<String, Long> away) {
    long now = node.monotonicMs().getAsLong();
    if (away.keySet().equals(shown)
        && now - shownMs < (away.isEmpty() ? SHOWN_AGAIN_MS : AWAY_AGAIN_MS)) {
      return;
    }
    if (node.cluster().publish(StorageOutages.KEY, new StorageOutages(away).text())) {
      shown = Set.copyOf(away.keySet());
      shownMs = now;
    }
  }

  private Map<ServiceId, StorageWatch.Impaired> impaired(ClusterInfo info) throws IOException {
    Optional<LrmRounds.LastRound> last = lrm.get();
    if (last.isEmpty()) {
      return Map.of();
    }
    Map<NodeName, StorageOutages> told =
        StorageOutages.shown(info.working(), node.cluster()::published);
    PlacementReading placement =
        placementFiles
            .read(SchedulerSettings.DEFAULTS, PlacementReading.Loads.none(), Map.of(), told)
            .with(new StartConstraints(Map.of(), Map.of(), info.stalled()));
    return ImpairedServices.of(placement, last.get().reading(), last.get().memory(), told.keySet());
  }

  private void carryOut(StorageWatch.Command command) {
    switch (command) {
      case StorageWatch.Command.Relocate(ServiceId sid, String reason) -> {
        remedies.give(RemedyQueue.Watch.STORAGES, sid, Remedy.RELOCATE);
        report(
            HaEvent.of("health_order", "service", sid, "order", "relocate", "reason", reason),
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

  private void report(HaEvent event, String line) {
    LOG.warn("{}", line);
    node.cluster().remember(event, Instant.now().getEpochSecond());
    node.cluster().log(line);
  }
}
