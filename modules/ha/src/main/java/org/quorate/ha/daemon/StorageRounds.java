package org.quorate.ha.daemon;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.ha.HaEvent;
import org.quorate.ha.NodeReading;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.ImpairmentJson;
import org.quorate.ha.files.PlacementFiles;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.lrm.Remedy;
import org.quorate.ha.placement.StartConstraints;
import org.quorate.ha.sensor.Sensor;
import org.quorate.ha.storage.ImpairedServices;
import org.quorate.ha.storage.StorageWatch;
import org.quorate.ha.watch.Cluster;
import org.quorate.ha.watch.Rounds;
import org.quorate.model.ServiceId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link StorageWatch}: restarts guests elsewhere that have lost a storage on this node. */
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
  }

  private final Node node;
  private final Look look;
  private final Supplier<Optional<LrmRounds.LastRound>> lrm;
  private final RemedyQueue remedies;
  private final Runnable wakeLrm;
  private final PlacementInput input;
  private final LogOnce once = new LogOnce(LOG);

  /** The state machine's memory; replaced by each step. */
  private StorageWatch.Memory memory = StorageWatch.Memory.NOTHING;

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
    this.input = new PlacementInput(node, new PlacementFiles(node.files()), once);
  }

  @Override
  public Duration run() {
    Optional<ClusterInfo> info = node.cluster().info().filter(ClusterInfo::clustered);
    if (info.isEmpty()) {
      return PERIOD;
    }
    Map<ServiceId, StorageWatch.Impaired> impaired =
        lacksStorage() && node.quorate() && node.synced()
            ? ImpairedServices.withProofs(impaired(info.get()), look::canEnd)
            : Map.of();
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

  private boolean lacksStorage() {
    return node
        .cluster()
        .published(node.self(), ImpairmentJson.KEY)
        .flatMap(ImpairmentJson::parse)
        .stream()
        .flatMap(report -> report.impairments().stream())
        .anyMatch(
            one ->
                one.kind() == ImpairmentKind.STORAGE && one.stage() == Impairment.Stage.CONFIRMED);
  }

  private Map<ServiceId, StorageWatch.Impaired> impaired(ClusterInfo info) {
    LrmRounds.LastRound last = lrm.get().orElse(null);
    if (last == null) {
      return Map.of();
    }
    Reader reader = new Reader(once);
    List<NodeReading> nodes = Cluster.nodes(info);
    StartConstraints starts =
        input.starts(reader, reader.read(HaFiles.RESOURCES, node.files()::resources), nodes);
    PlacementReading placement = input.placement(reader, nodes, last.memory().seen()).with(starts);
    return reader.fresh()
        ? ImpairedServices.of(placement, last.reading(), last.memory())
        : Map.of();
  }

  /** Called when a file has changed. */
  void changed(String path) {
    input.changed(path);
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
